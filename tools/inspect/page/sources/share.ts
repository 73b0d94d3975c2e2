/** Copies a link to the shown run, or its script, and opens such links. */

import { Playground } from '../../playground/playground.ts';
import { currentStep } from '../tours/tour-state.ts';
import { editedSpec, shownMoment, source, timeline, view } from '../view-state.ts';
import { openSimulation, simulate } from './open-simulation.ts';

const script = () => source.value?.playground?.script() ?? '';

export const copyScenario = () => copy(script());

export async function share(): Promise<void> {
  const fragment = await shownFragment();
  if (fragment === null) return save(script());
  history.replaceState(null, '', `#${fragment}${view.value === 'time' ? '&view=time' : ''}`);
  await copy(location.href);
}

/** Saves a file if the page may not use the clipboard. */
async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
  } catch {
    save(text);
  }
}

function save(text: string): void {
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  link.download = 'run.scenario.txt';
  link.click();
  URL.revokeObjectURL(link.href);
}

/** Some applications truncate longer links. */
const MAX_CHARACTERS = 6_000;

/** The URL fragment for the shown run and moment: 'run=…&at=120'. Null if the run is too long for a link. */
async function shownFragment(): Promise<string | null> {
  const { playground, kind, tour } = source.value ?? {};
  if (kind === 'tour') return `tour=${tour?.name}&step=${currentStep.value + 1}`;
  const inputs = new Blob([playground?.inputs.join('\n') ?? '']).stream();
  const packed = await new Response(inputs.pipeThrough(new CompressionStream('deflate-raw'))).arrayBuffer();
  const bytes = String.fromCharCode(...new Uint8Array(packed));
  const text = btoa(bytes).replaceAll('+', '-').replaceAll('/', '_');
  if (text.length > MAX_CHARACTERS) return null;
  // The newest moment is the default.
  return `run=${text}${shownMoment.value < timeline.value.last ? `&at=${shownMoment.value}` : ''}`;
}

/** Decodes the payload of a link. Rejects with advice if it is truncated or corrupt. */
export async function commandsIn(text: string): Promise<readonly string[]> {
  try {
    const bytes = atob(text.replaceAll('-', '+').replaceAll('_', '/'));
    const packed = new Blob([Uint8Array.from(bytes, (character) => character.charCodeAt(0))]).stream();
    return (await new Response(packed.pipeThrough(new DecompressionStream('deflate-raw'))).text()).split(
      '\n',
    );
  } catch (cause) {
    throw new Error('it is incomplete or was changed. Copy the whole link again.', { cause });
  }
}

/** The link contains a playground's inputs, or its commands if an older version created it. */
export async function openSharedRun(packed: string): Promise<void> {
  const lines = await commandsIn(packed);
  if (!lines.some((line) => /^\d+@/.test(line))) return simulate(lines);
  const spec = editedSpec.value;
  openSimulation({ spec }, (onMoment) => (spec?.Playground ?? Playground).repeat(lines, { onMoment }));
}

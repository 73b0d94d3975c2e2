/** Copies a link to the shown run, or its script, and opens such links. */

import { bytesOf, toBase64 } from '../../../trace/base64.ts';
import { Playground } from '../../playground/playground.ts';
import { currentStep } from '../tours/tour-state.ts';
import { editedSpec, explainedServer, shownMoment, source, view } from '../view-state.ts';
import { openSimulation, simulate } from './open-simulation.ts';

/** Resolves with what has happened, for the button. Saves a file if the page may not use the clipboard. */
export async function copyScenario(): Promise<string> {
  const script = source.value?.playground?.script() ?? '';
  if (await copy(script)) return 'Copied';
  const link = document.createElement('a');
  link.href = URL.createObjectURL(new Blob([script], { type: 'text/plain' }));
  link.download = 'run.scenario.txt';
  link.click();
  URL.revokeObjectURL(link.href);
  return 'Saved';
}

/** Some applications truncate longer links. */
const SAFE_CHARACTERS = 6_000;
/** Browsers do not open links that are much longer. */
const MAX_CHARACTERS = 500_000;
/** Larger traces never compress to the length of a link. */
const MAX_TRACE_BYTES = 20_000_000;
const TOO_LONG = 'Cannot share this run: it is too long for a link. Send its trace files or its scenario.';

/** Resolves with what has happened, for the button. Rejects if the run is too long. */
export async function share(): Promise<string> {
  const fragment = await shownFragment();
  if (fragment.length > MAX_CHARACTERS) throw new Error(TOO_LONG);
  history.replaceState(null, '', `#${fragment}`);
  // The token of a live inspector is a secret, and no other inspector knows that path.
  if (!(await copy(location.href.replace(/\/token-[0-9a-f]{32}\//, '/'))))
    return 'The link is in the address bar';
  return fragment.length > SAFE_CHARACTERS ? 'Copied. Some apps truncate such a long link' : 'Copied';
}

/** False if the page may not use the clipboard. */
async function copy(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return false;
  }
}

/** The URL fragment for what is shown: 'run=…&at=120&server=n2&view=now'. */
async function shownFragment(): Promise<string> {
  const { playground, kind, tour, files = [] } = source.value ?? {};
  if (kind === 'tour') return `tour=${tour?.name}&step=${currentStep.value + 1}&view=${view.value}`;
  // Read before the first `await`, because the run may be playing.
  const server = explainedServer.value === null ? '' : `&server=${encodeURIComponent(explainedServer.value)}`;
  const selection = `at=${shownMoment.value}${server}&view=${view.value}`;
  if (playground != null) return `run=${await packed(new Blob([playground.inputs.join('\n')]))}&${selection}`;
  if (files.reduce((bytes, { size }) => bytes + size, 0) > MAX_TRACE_BYTES) throw new Error(TOO_LONG);
  const traces = await Promise.all(files.map(packed));
  return [...traces.map((trace) => `trace=${trace}`), selection].join('&');
}

async function packed(content: Blob): Promise<string> {
  const stream = content.stream().pipeThrough(new CompressionStream('deflate-raw'));
  const bytes = new Uint8Array(await new Response(stream).arrayBuffer());
  return toBase64(bytes).replaceAll('+', '-').replaceAll('/', '_');
}

/** Decodes the payload of a link. Rejects with advice if it is truncated or corrupt. */
export async function unpacked(text: string): Promise<Blob> {
  try {
    const bytes = bytesOf(text.replaceAll('-', '+').replaceAll('_', '/'));
    const stream = new Blob([bytes.slice()]).stream().pipeThrough(new DecompressionStream('deflate-raw'));
    return await new Response(stream).blob();
  } catch (cause) {
    throw new Error('it is incomplete or was changed. Copy the whole link again.', { cause });
  }
}

/** The link contains a playground's inputs, or its commands if an older version created it. */
export async function openSharedRun(text: string): Promise<void> {
  const lines = (await (await unpacked(text)).text()).split('\n');
  if (!lines.some((line) => /^\d+@/.test(line))) return simulate(lines);
  const spec = editedSpec.value;
  openSimulation({ spec }, (onMoment) => (spec?.Playground ?? Playground).repeat(lines, { onMoment }));
}

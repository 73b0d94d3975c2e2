/**
 * Compares two specifications in a worker, so that neither the search nor an endless loop in a rule blocks
 * the page. The page ends the worker when the next edit comes.
 */

import { findHarm } from '../../compare/find-harm.ts';
import type { Findings } from '../../compare/findings.ts';
import { findDifferentRun, type Player, playRun, type Run } from '../../compare/played-run.ts';
import { readTour } from '../../playground/tours.ts';

/**
 * First the address of the baseline's module, on which the worker plays the runs while there is no edit yet.
 * Then that of the edited module, with the run that the user has open, which is compared first.
 */
export type ComparisonRequest = string | { readonly edited: string; readonly shown: readonly Run[] };

/** What is new. */
export type ComparisonReport = Partial<Findings> | { readonly failure: string };

const files = import.meta.glob<string>('../../../../test/scenarios/*.scenario.txt', {
  query: '?raw',
  import: 'default',
  eager: true,
});

/**
 * Each is about another part of the protocol, and most are short. They come first, because edited code is
 * slow in its first runs.
 */
const varied = [
  ...['late-votes', 'new-leader-read', 'lease-read', 'unaware-voter'],
  ...['replication', 'snapshot-kept-entries', 'figure-8', 'leader-in-minority'],
];

const tours = Object.entries(files).map(([path, text]) => readTour(path, text));
const first = varied.flatMap((name) => tours.filter((tour) => tour.name === name));
const runs = [...new Set([...first, ...tours])].map(({ name, steps }) => ({
  title: `the scenario "${name.replaceAll('-', ' ')}"`,
  seed: 1,
  commands: steps.flatMap(({ commands }) => commands),
}));

const send = (report: ComparisonReport) => postMessage(report);
const load = (address: string): Promise<Player> => import(/* @vite-ignore */ address);

let baseline: ReturnType<typeof prepare>;

addEventListener('message', ({ data }: MessageEvent<ComparisonRequest>) => {
  if (typeof data === 'string') {
    baseline = prepare(data);
    // The comparison reports it.
    baseline.catch(() => undefined);
  } else compare(data.edited, data.shown).catch((cause) => send({ failure: String(cause) }));
});

async function prepare(address: string) {
  const old = await load(address);
  return { old, known: new Map(runs.map((run) => [run.title, playRun(old, run)])) };
}

async function compare(address: string, shown: readonly Run[]): Promise<void> {
  const [{ old, known }, edited] = await Promise.all([baseline, load(address)]);
  let compared = 0;
  const onRun = (current: string) => send({ current, compared: compared++ });
  const different = findDifferentRun({ old, edited }, [...shown, ...runs], { known, onRun });
  send({ different, compared, current: 'a random run' });
  const result = await findHarm({ old, edited }, { onProgress: (phases) => send({ phases }) });
  send({ phases: result.phases, result });
}

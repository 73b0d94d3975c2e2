import { expect, it } from 'vitest';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { silentSince } from '../../../tools/inspect/run/silence.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';

const DOWN_MS = 3_000;
const LED_MS = 3_000;

/** How long n1 has heard no leader before its last election. */
function silenceAfter(run: (playground: Playground) => void): number {
  const timeline = new Timeline();
  const playground = new Playground({ onMoment: (message) => timeline.take(message) });
  for (const command of ['cluster n1 n2 n3', 'elect n2', 'settle', 'heartbeat n2', 'settle'])
    playground.perform(command);
  run(playground);
  const history = new RunHistory(timeline);
  history.update();
  const election = history.periodsOf('n1').findLast(({ role }) => role === 'preCandidate')?.since ?? -1;
  return history.timeAt(election) - history.timeAt(silentSince(history, 'n1', election) ?? election);
}

it('a silence does not include the time in which the server was down', () => {
  const silenceMs = silenceAfter((playground) => {
    playground.perform('crash n1');
    playground.advance(DOWN_MS);
    playground.perform('partition n1 | n2 n3');
    playground.perform('restart n1');
    playground.advance(1_500);
  });

  expect(silenceMs).toBeGreaterThan(0);
  expect(silenceMs).toBeLessThan(DOWN_MS);
});

it('a silence does not include the time in which the server led', () => {
  const silenceMs = silenceAfter((playground) => {
    for (const command of ['transfer n2 n1', 'settle']) playground.perform(command);
    playground.advance(LED_MS);
    playground.perform('partition n1 | n2 n3');
    playground.advance(1_500);
  });

  expect(silenceMs).toBeGreaterThan(0);
  expect(silenceMs).toBeLessThan(LED_MS);
});

import { expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { counterexampleOf } from '../../../tools/inspect/watch/spec-watch.ts';
import { replayLine } from '../../../tools/verification/simulate/command-line.ts';
import { judgeSimulation } from '../../../tools/verification/verify/safety/judge-simulation.ts';

it('--watch records the trace of a violation that verify has found with the simulator', async () => {
  const failure = {
    id: 'I1',
    atTick: 5,
    server: null,
    seen: '',
    replay: replayLine(3, 50, { only: [1] }, null),
  };
  const output = JSON.stringify({ failures: [failure], shrunk: null });
  const verdict = judgeSimulation({ name: 'simulation', isPassed: false, seconds: 1, output });

  const text = Object.values(verdict).flat().join('\n');
  const trace = await counterexampleOf(repository, text, new AbortController().signal);

  expect(JSON.parse(trace?.split('\n')[0] ?? '')).toMatchObject({ kind: 'cluster', writer: 'simulator' });
});

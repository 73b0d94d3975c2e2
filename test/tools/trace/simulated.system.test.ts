/** Thousands of steps under every kind of fault, replayed on the chart. */

import { describe, expect, it } from 'vitest';
import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterCheck } from '../../../tools/trace/cluster-check.ts';
import { IllegalTrace } from '../../../tools/trace/malformed.ts';
import { TraceValidator } from '../../../tools/trace/trace-validator.ts';
import { drawPlan } from '../../../tools/verification/simulate/plan.ts';
import { type SimulationOptions, simulate } from '../../../tools/verification/simulate/simulation.ts';

interface ValidatedSeed {
  /** Number of steps that the chart has taken. */
  readonly steps: number;
  readonly lives: number;
  /** The first difference, with the line of the trace. Null if every step is legal. */
  readonly report: string | null;
}

/**
 * Runs one seed, and replays each step of its servers on the chart. Rejects if the simulator writes a trace
 * that cannot be judged.
 */
async function validatedSeed(
  seed: number,
  ticks: number,
  options: SimulationOptions = {},
): Promise<ValidatedSeed> {
  const path = `seed ${seed}`;
  const validator = new TraceValidator(path, new ClusterCheck());
  let lines = 0;
  let problem: unknown = null;
  const trace = (line: string) => {
    if (problem !== null) return;
    lines += 1;
    try {
      validator.take(JSON.parse(line), lines);
    } catch (thrown) {
      problem = thrown;
    }
  };
  await simulate(drawPlan(seed, ticks), { ...options, trace });
  const { steps, lives } = validator.figures;
  if (problem === null) return { steps, lives, report: null };
  if (!(problem instanceof IllegalTrace)) throw problem;
  const report = [`${path}:${lines}: ${problem.message}`, ...problem.details].join('\n  ');
  return { steps, lives, report };
}

describe('simulated servers', () => {
  it('take no step that the chart does not take', async () => {
    const seeds = await Promise.all([2, 5, 6, 7, 8, 9].map((seed) => validatedSeed(seed, 1000)));

    expect(seeds.map(({ report }) => report).filter((report) => report !== null)).toEqual([]);
    expect(seeds.reduce((sum, { steps }) => sum + steps, 0)).toBeGreaterThan(5000);
    expect(seeds.reduce((sum, { lives }) => sum + lives, 0)).toBeGreaterThan(40);
  });

  it('that forget what they should know are found by the next step in their traces', async () => {
    const forgetful: ServerCore = {
      ...generatedCore,
      step(server, event, effects) {
        if (event.type === 'AppendEntriesRequest') server.votedFor = null;
        generatedCore.step(server, event, effects);
      },
    };

    const { report } = await validatedSeed(1, 500, { makeCore: () => forgetful });

    expect(report).toMatch(/^seed 1:\d+: step \d+ of n\d in life \d+, .* × AppendEntriesRequest\n/);
    expect(report).toMatch(/votedFor: the chart has "n\d", the trace null/);
  });
});

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { describe, expect, it } from 'vitest';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { simulatedBug } from '../../../../tools/verification/bugs/all-bugs.ts';
import { editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { readCommandLine, replayLine } from '../../../../tools/verification/simulate/command-line.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { Shrinker } from '../../../../tools/verification/simulate/shrink.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';
import { firstFailure } from './first-failure.ts';
import { runOne } from './seeds.ts';

const program = join(import.meta.dirname, '../../../../dist/tools/verification/simulate/main.js');

/** The trace that another process writes. */
function foreignTrace(seed: number, ticks: number): string {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-simulate-'));
  const path = join(folder, 'trace.ndjson');
  const given = [program, '--seed', String(seed), '--ticks', String(ticks), '--trace', path];
  try {
    execFileSync(process.execPath, given, { stdio: 'pipe' });
    return readFileSync(path, 'utf8');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

async function ownTrace(seed: number, ticks: number): Promise<string> {
  const lines: string[] = [];
  await simulate(drawPlan(seed, ticks), { trace: (line) => lines.push(line) });
  return `${lines.join('\n')}\n`;
}

describe('a simulated run', () => {
  it('has the same trace in another process, byte by byte', async () => {
    const trace = await ownTrace(7, 800);

    expect(trace.split('\n').length).toBeGreaterThan(200);
    expect(foreignTrace(7, 800) === trace).toBe(true);
  });

  it('is another one with another seed', async () => {
    expect((await runOne(7, { ticks: 300 })).digest).not.toBe((await runOne(8, { ticks: 300 })).digest);
  });

  it('leaves none of its servers in memory', async () => {
    setFlagsFromString('--expose-gc');
    const collectGarbage: () => void = runInNewContext('gc');
    const cores: WeakRef<ServerCore>[] = [];
    const makeCore = () => {
      const core = { ...generatedCore };
      cores.push(new WeakRef(core));
      return core;
    };

    // In some of these a server dies while it writes, and waits for the end of the write for ever.
    for (const seed of [1, 2, 3, 4, 5]) await simulate(drawPlan(seed, 2000), { makeCore });
    // What ran last may still be on the stack.
    await simulate(drawPlan(6, 2000));
    await nextTurn();
    collectGarbage();

    expect(cores.length).toBeGreaterThan(20);
    expect(cores.filter((core) => core.deref() !== undefined)).toHaveLength(0);
  });

  it('that fails is made smaller, and the line that it prints repeats the failure', async () => {
    const injectedBug = 'no-up-to-date-check';
    const { simulate: run } = await editSimulator(simulatedBug(injectedBug));
    // Seed 6 is the first one that finds this bug.
    const seeds = Array.from({ length: 40 }, (_, offset) => 6 + offset);
    const { outcome } = await firstFailure(seeds, { ticks: 3000, run });
    if (outcome === null || outcome.failure === null) throw new Error('No seed finds the bug.');
    const { seed, failure } = outcome;

    const small = await new Shrinker({ seed, ticks: 3000, limits: {}, failure }, run, 300_000).shrink();
    const line = replayLine(small.seed, small.ticks, small.limits, injectedBug);
    const settings = readCommandLine(line.replaceAll("'", '').split(' ').slice(4));
    const again = await run(drawPlan(settings.seed, settings.ticks, settings.limits));

    expect(settings.injectedBug).toBe(injectedBug);
    expect(small.ticks).toBeLessThan(3000);
    expect(again.failure).toEqual(small.failure);
    expect(again.failure?.id).toBe(failure.id);
  });
});

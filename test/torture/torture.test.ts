/** Short runs with real processes: some must find no violation, the others must find an injected bug. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import type { ScheduledFault, Targets } from '../../tools/check/torture/schedule.ts';
import {
  type InjectedBug,
  type TortureOptions,
  torture,
  writeEvidence,
} from '../../tools/check/torture/torture.ts';
import { readHistory } from '../../tools/judge/formats/read-history.ts';
import { newDirectory } from '../new-directory.ts';
import { HUNG_MS } from '../server/eventually.ts';
import { oneOf, printedSeed, seededRandom } from '../server/seeded-random.ts';
import { PROGRAM } from '../server/server-process.ts';

function fault(
  kind: ScheduledFault['kind'],
  targets: Targets,
  [atMs, forMs]: [atMs: number, forMs: number],
): ScheduledFault {
  return { number: 0, kind, targets, atMs, forMs, strength: 30, draw: 1 };
}

let directory: string;

beforeEach(() => {
  directory = newDirectory();
});

function optionsFor(schedule: readonly ScheduledFault[], injectedBug: InjectedBug | null): TortureOptions {
  return {
    seed: 1,
    serverCount: 3,
    clientCount: 6,
    schedule,
    forMs: 0,
    longTimeoutMs: HUNG_MS,
    minCalls: 100,
    memoryCheckMs: 0,
    injectedBug,
    traces: injectedBug === null,
    ...(injectedBug !== null && { program: PROGRAM }),
    directory,
    printProgress: () => undefined,
    signal: new AbortController().signal,
  };
}

/** Runs one round for each element of `targets`, and expects no violation. */
async function expectSafeRounds(kind: 'kill' | 'pause', targets: readonly Targets[], seed: number) {
  const schedule = targets.map((each, i) => ({
    ...fault(kind, each, [0, 0]),
    number: i + 1,
    draw: seed + i,
  }));
  const options = { ...optionsFor(schedule, null), seed, inRounds: true, traces: false, program: PROGRAM };

  const result = await torture(options);

  expect(result.violations).toEqual([]);
  expect(result.verdict.verdict).toBe('ok');
  expect(result.injected).toHaveLength(schedule.length);
}

describe('three servers', () => {
  // Each round has its own deadline to detect a hang. On a busy machine, together they exceed a test's
  // timeout.
  it('lose or duplicate no acknowledged write in 30 kills under load', {
    timeout: 8 * HUNG_MS,
  }, async () => {
    const seed = printedSeed('30 kills');
    const choose = seededRandom(seed);
    const choices = ['leader', 'leader', 'follower', 'follower', 'all'] as const;

    await expectSafeRounds(
      'kill',
      Array.from({ length: 30 }, () => oneOf(choices, choose)),
      seed,
    );
  });

  it('replace a paused leader, which serves no stale read and loses no write when it resumes', async () => {
    await expectSafeRounds('pause', ['leader', 'leader', 'leader', 'leader'], printedSeed('Paused leaders'));
  });

  it('stay linearizable and lose no write under process, network, disk and membership faults', async () => {
    const options = optionsFor(
      [
        fault('slow-disk', 'all', [0, 500]),
        fault('kill', 'leader', [100, 500]),
        fault('failed-sync', 'leader', [700, 300]),
        fault('isolate-leader', 'leader', [900, 700]),
        fault('pause', 'leader', [1300, 400]),
        fault('full-disk', 'one', [1600, 300]),
        fault('new-member', 'one', [0, 1500]),
        fault('hand-over', 'one', [1700, 100]),
      ],
      null,
    );

    const result = await torture(options);

    expect(result.violations).toEqual([]);
    expect(result.verdict.verdict).toBe('ok');
    expect(result.injected).toHaveLength(options.schedule.length);
    expect(result.watches.revisions).toBeGreaterThan(100);
    expect(result.traces.length).toBeGreaterThanOrEqual(options.serverCount);
    writeEvidence(options, result);
    const written = readHistory(readFileSync(join(directory, 'history.ndjson'), 'utf8'));
    expect(written.judge({})).toMatchObject({ verdict: 'ok', operations: result.history.calls.length });
  });

  it('keep large values, users and backups intact with authentication and mutual TLS', async () => {
    const schedule = [
      fault('backup', 'one', [0, 0]),
      fault('new-member', 'one', [0, 1000]),
      fault('kill', 'leader', [500, 100]),
    ];
    const features = {
      usesAuth: true,
      usesTls: true,
      largeBytesPerSecond: 1e6,
      traces: false,
      program: PROGRAM,
    };

    const result = await torture({ ...optionsFor(schedule, null), ...features });

    expect(result).toMatchObject({ violations: [], data: { undecided: 0 }, auth: { undecided: 0 } });
    expect(result.data?.writtenBytes).toBeGreaterThan(4e6);
    expect(result.auth?.denied).toBeGreaterThan(0);
  });

  it('lose acknowledged writes when syncs save nothing, and the checks detect it', async () => {
    const result = await torture(optionsFor([fault('kill', 'all', [0, 100])], 'lying-disk'));

    expect(result.violations.join('\n')).toMatch(/is lost|was put \d+ times|is not linearizable/);
  });

  it('send every event to watchers: the checks detect a response that is lost in transit', async () => {
    const result = await torture(optionsFor([], 'lost-events'));

    expect(result.violations.join('\n')).toMatch(/Watcher \d received revision \d+, but not \d+/);
  });
});

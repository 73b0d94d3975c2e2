/** Short runs with real processes: some must find no violation, the others must find an injected bug. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readHistory } from '../../../../tools/judge/formats/read-history.ts';
import { torture } from '../../../../tools/verification/torture/torture.ts';
import { printedSeed } from '../../../product/server/seeded-random.ts';
import { expectSafeRounds, fault } from './fault-rounds.ts';
import { serverRun } from './run-options.ts';

describe('three servers', () => {
  it('lose or duplicate no acknowledged write when the leader, a follower or all are killed', async () => {
    await expectSafeRounds('kill', ['leader', 'follower', 'all'], printedSeed('3 kills'));
  });

  it('replace a paused leader, which serves no stale read and loses no write when it resumes', async () => {
    await expectSafeRounds('pause', ['leader', 'leader'], printedSeed('Paused leaders'));
  });

  it('stay linearizable and lose no write under process, network, disk and membership faults', async () => {
    const { program: _bundle, ...options } = serverRun([
      fault('slow-disk', 'all', [0, 500]),
      fault('kill', 'leader', [100, 500]),
      fault('failed-sync', 'leader', [700, 300]),
      fault('isolate-leader', 'leader', [900, 700]),
      fault('pause', 'leader', [1300, 400]),
      fault('full-disk', 'one', [1600, 300]),
      fault('new-member', 'one', [0, 1500]),
      fault('hand-over', 'one', [1700, 100]),
    ]);

    const result = await torture({ ...options, traces: true });

    expect(result.violations).toEqual([]);
    expect(result.history.verdict).toBe('ok');
    expect(Object.keys(result.faults)).toHaveLength(options.schedule.length);
    expect(result.watches.revisions).toBeGreaterThan(100);
    expect(result.traces.length).toBeGreaterThanOrEqual(options.serverCount);
    const written = readHistory(readFileSync(join(options.directory, 'history.ndjson'), 'utf8'));
    expect(written.judge({})).toMatchObject({ verdict: 'ok', operations: result.history.operations });
  });

  it('keep large values, users and backups intact with authentication and mutual TLS', async () => {
    const schedule = [
      fault('backup', 'one', [0, 0]),
      fault('new-member', 'one', [0, 1000]),
      fault('kill', 'leader', [500, 100]),
    ];

    const result = await torture({
      ...serverRun(schedule),
      usesAuth: true,
      usesTls: true,
      largeBytesPerSecond: 1e6,
    });

    expect(result).toMatchObject({ violations: [], data: { undecided: 0 }, auth: { undecided: 0 } });
    expect(result.data?.writtenBytes).toBeGreaterThan(4e6);
    expect(result.auth?.denied).toBeGreaterThan(0);
  });
});

describe('the checks detect', () => {
  it('that a server loses acknowledged writes when its syncs save nothing', async () => {
    const result = await torture({
      ...serverRun([fault('kill', 'all', [0, 100])]),
      // Peers may notice the loss first and reject the server. The checks would then wait for it in vain.
      serverCount: 1,
      injectedBug: 'lying-disk',
    });

    expect(result.violations.join('\n')).toMatch(/is lost|was put \d+ times|is not linearizable/);
  });

  it('that a response to a watcher is lost in transit', async () => {
    const result = await torture({ ...serverRun([]), serverCount: 1, injectedBug: 'lost-events' });

    expect(result.violations.join('\n')).toMatch(/Watcher \d received revision \d+, but not \d+/);
  });
});

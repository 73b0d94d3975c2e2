/** Servers of the released version and of the current one form a cluster of real processes. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import type { ScheduledFault } from '../../tools/check/torture/schedule.ts';
import { torture } from '../../tools/check/torture/torture.ts';
import { HUNG_MS } from '../server/eventually.ts';
import { PROGRAM } from '../server/server-process.ts';
import { releasedSource } from './released-source.ts';

const changes = (kind: ScheduledFault['kind'], atMs: number, draw: number): ScheduledFault => {
  return { number: 0, kind, targets: 'one', atMs, forMs: 300, strength: 0, draw };
};

it('a cluster of commit 81d82b8 is upgraded server by server, and loses no write', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'raftchart-upgrade-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));

  const result = await torture({
    seed: 1,
    serverCount: 3,
    clientCount: 4,
    schedule: [changes('other-version', 0, 1), changes('hand-over', 0, 1), changes('hand-over', 500, 2)],
    forMs: 0,
    minCalls: 50,
    longTimeoutMs: HUNG_MS,
    memoryCheckMs: 0,
    injectedBug: null,
    traces: false,
    program: PROGRAM,
    from: releasedSource,
    directory,
    printProgress: () => undefined,
    signal: new AbortController().signal,
  });

  expect(result.violations).toEqual([]);
  expect(result.verdict.verdict).toBe('ok');
});

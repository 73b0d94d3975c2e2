/** How a server logs the problems that its node reports. */

import { expect, it, vi } from 'vitest';
import { logProblem } from '../../../runtime/server/command-line/serve/problem-log.ts';

it.each([
  ['slowStateMachine', 'debug', 'machineProblem'],
  ['snapshotRefused', 'warn', 'machineProblem'],
  ['acceptFailed', 'warn', 'peerProblem'],
  ['diskFull', 'warn', 'diskProblem'],
  ['slowDisk', 'warn', 'diskProblem'],
  ['diskHasRoom', 'info', 'diskProblem'],
] as const)('%s is logged at the level %s', (kind, level, event) => {
  const log = { debug: vi.fn(), info: vi.fn(), warn: vi.fn() };

  logProblem({ kind, peer: null, detail: 'Facts.' }, log);

  expect(log[level]).toHaveBeenCalledWith({ event, kind, peer: null }, 'Facts.');
  expect(Object.values(log).flatMap(({ mock }) => mock.calls)).toHaveLength(1);
});

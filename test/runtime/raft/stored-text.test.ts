/** Stored text with control characters must stay text in errors and warnings. */

import { afterEach, expect, it, vi } from 'vitest';
import { ActorStuckError, NotDurableError } from '../../../runtime/actors/actor-errors.ts';
import { CommandRefusedError, LockLostError, UnsupportedVersionError } from '../../../runtime/base/errors.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { progressOnStderr, warnOfProblem } from '../../../runtime/node/transport/default-callbacks.ts';
import { ForeignStorageError } from '../../../runtime/raft/storage/storage-errors.ts';
import * as commandLine from '../../../runtime/server/command-line/command-errors.ts';

const STORED = 'é\u001b[2J\u009b\u202e\r\nforged';
const SHOWN = 'é\\u001b[2J\\u009b\\u202e\\r\\nforged';

afterEach(() => void vi.restoreAllMocks());

it.each([
  new CommandRefusedError('bank.pay', { reason: STORED }),
  new LockLostError(STORED),
  new UnsupportedVersionError(2, [{ id: STORED, supported: 1 }]),
  new ForeignStorageError({ path: 'data', expected: 'n1', actual: STORED }),
  new ActorStuckError('order/1', STORED),
])('the message and the stack of $name escape it', (error) => {
  expect(error.message).toContain(SHOWN);
  expect(error.stack).not.toContain(STORED);
});

it('the reason of a refusal is data, and stays as it was thrown', () => {
  expect(new CommandRefusedError('bank.pay', { reason: STORED }).reason).toBe(STORED);
});

it.each([commandLine.CommandLineError, NotDurableError])(
  'an error of several lines keeps them (%#)',
  (Class) => {
    expect(new Class('Cannot use \u001b[2J:\n- a reason').message).toBe('Cannot use \\u001b[2J:\n- a reason');
  },
);

it('a default warning escapes it', () => {
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});

  warnOfProblem({ kind: 'damagedPart', detail: STORED });

  expect(emitWarning.mock.calls[0]?.[0]).toBe(SHOWN);
});

it('the progress of a restore escapes it', () => {
  const printError = vi.fn();
  const nowMs = vi.fn().mockReturnValueOnce(0).mockReturnValue(5000);
  const clock = { ...systemEnvironment.clock, nowMs };

  progressOnStderr({ ...systemEnvironment, clock, printError })(STORED);

  expect(printError).toHaveBeenCalledWith(`raftchart: ${SHOWN}`);
});

it('a command escapes it on stderr', () => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  commandLine.say('The user \u001b[2J needs a password.\nSet one.');

  expect(write).toHaveBeenCalledWith('raftchart: The user \\u001b[2J needs a password.\nSet one.\n');
});

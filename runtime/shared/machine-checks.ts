/** Detects a state machine that is incomplete, or is not the one for which the log was written. */

import type { LogEntry } from '../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../raft/errors.ts';
import { decodeCommand, encodeAnswer as encodeSessionAnswer, isAnswer } from '../raft/sessions/envelope.ts';
import { sessionsOf } from '../raft/sessions/session-machine.ts';
import type { StateMachine } from '../raft/state-machine.ts';
import type { DiskImage } from '../raft/storage/storage.ts';
import { encodeAnswer } from '../store/answer-encoding.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';
import { isSame } from './maps/map-values.ts';
import { hasPrefix, isForStore, withoutMark } from './store-prefix.ts';

/** A message for each optional feature of which the program has only one half. */
export function missingHalves(machine: StateMachine, machineVersion: number): readonly string[] {
  const wrapped = sessionsOf(machine)?.machine;
  if (wrapped !== undefined) return missingHalves(wrapped, machineVersion);
  const missing: string[] = [];
  if ((machine.snapshot === undefined) !== (machine.restore === undefined)) {
    const [present, absent] = machine.snapshot ? ['snapshot', 'restore'] : ['restore', 'snapshot'];
    missing.push(
      `The state machine has ${present}() but no ${absent}(), so its log is never compacted and grows without ` +
        `a limit. Add ${absent}().`,
    );
  }
  if (machineVersion > 1 && machine.onVersion === undefined)
    missing.push(
      `machineVersion is ${machineVersion}, but the state machine has no onVersion(), so it cannot learn at which ` +
        'command a version begins. Add onVersion(); it may be empty if apply() does not depend on the version.',
    );
  return missing;
}

/** The command of an entry, if it is for the state machine of the program. */
export function machineCommandOf(entry: LogEntry): Uint8Array | null {
  if (entry.kind !== 'command') return null;
  const { command } = entry;
  if (!hasPrefix(command)) return command;
  return isForStore(command) ? null : withoutMark(command);
}

/**
 * Throws InvalidOptionsError if the log was written without sessions: a SessionMachine would skip its
 * commands. A log with a session call has had sessions. It must open, although it may also contain invalid
 * commands, which the first release accepted.
 */
export function refuseLogWithoutSessions(log: readonly LogEntry[]): void {
  let foreign: LogEntry | undefined;
  for (const entry of log) {
    const command = machineCommandOf(entry);
    if (command === null) continue;
    const decoded = decodeCommand(command);
    if (decoded?.kind === 'call') return;
    if (decoded === null) foreign ??= entry;
  }
  if (foreign === undefined) return;
  throw new InvalidOptionsError(
    `Cannot start with a SessionMachine: entry ${foreign.index} of the log was written without one, so its command ` +
      'would be lost. Start without SessionMachine. To add sessions, copy the state into a new cluster.',
  );
}

/**
 * Whether the log has a session call, and only commands for a SessionMachine. One other command disproves it,
 * so a client that tries sessions on a machine without them cannot keep the servers from starting.
 */
export function isLogOfSessions({ snapshot, log }: Pick<DiskImage, 'snapshot' | 'log'>): boolean {
  let hasCall = false;
  for (const entry of snapshot === null ? log : []) {
    const command = machineCommandOf(entry);
    if (command === null) continue;
    const decoded = decodeCommand(command);
    if (decoded === null) return false;
    hasCall ||= decoded.kind === 'call';
  }
  return hasCall;
}

/** For a log of sessions. Throws InvalidOptionsError if the machine has not opened the session. */
export function refuseAnswerWithoutSessions(command: Uint8Array, answer: Uint8Array): void {
  const isOpened = answer[0] === 0 && answer.length === 1 + Float64Array.BYTES_PER_ELEMENT;
  if (isOpened || decodeCommand(command)?.kind !== 'open') return;
  throw new InvalidOptionsError(
    'Cannot apply the log: it was written for a SessionMachine, and this state machine would misread its commands. ' +
      'Wrap it in SessionMachine again. To remove sessions, copy the state into a new cluster.',
  );
}

const invalidForSessions = encodeSessionAnswer({ status: 'malformed', payload: new Uint8Array(0) });
const invalidForKeys = encodeAnswer({ kind: 'refused', refusal: 'malformed' });

/** Why the answer shows that the machine has not understood a committed command; null if it has. */
export function misreadingOf(machine: StateMachine, command: Uint8Array, answer: Uint8Array): string | null {
  if (machine instanceof KeyValueMachine)
    return isSame(answer, invalidForKeys) ? 'the key-value store cannot decode it' : null;
  const wrapped = sessionsOf(machine)?.machine;
  if (wrapped === undefined) {
    // A wrapper of the program may hide a SessionMachine, so only the answer shows that there is none.
    const isMisread = !isAnswer(answer) && decodeCommand(command)?.kind === 'call';
    return isMisread ? 'it belongs to a session, but the state machine is not a SessionMachine' : null;
  }
  if (isSame(answer, invalidForSessions)) return 'it was not encoded for a SessionMachine';
  const isOfKeys = wrapped instanceof KeyValueMachine && answer.length === 1 + invalidForKeys.length;
  return isOfKeys ? misreadingOf(wrapped, command, answer.subarray(1)) : null;
}

/** Detects a state machine that is incomplete, or that does not match the one that wrote the log. */

import type { LogEntry } from '../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../base/errors.ts';
import { hasPrefix, isForStore, withoutMark } from '../calls/store-prefix.ts';
import { isSame } from '../calls/stored-values.ts';
import { absentMachine } from '../raft/absent-machine.ts';
import {
  decodeCommand,
  encodeSessionResponse as encodeSessionAnswer,
  isSessionResponse,
} from '../raft/sessions/envelope.ts';
import { sessionsOf } from '../raft/sessions/session-machine.ts';
import type { StateMachine } from '../raft/state-machine.ts';
import type { DiskImage } from '../raft/storage/storage.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';
import { encodeResult } from '../store/result-encoding.ts';

/** These strings are stored. */
export const NO_MACHINE = 'no state machine';
const PLAIN = 'a plain state machine';

export function kindOfMachine(machine: StateMachine | undefined): string {
  if (machine === undefined || machine === absentMachine) return NO_MACHINE;
  const sessions = sessionsOf(machine);
  if (sessions === undefined) return PLAIN;
  return `${kindOfMachine(sessions.machine)} in a SessionMachine with maxSessions ${sessions.maxSessions}`;
}

/** Whether another kind of state machine could misread what this disk has. */
export function hasDataOfMachine({ snapshot, log }: DiskImage): boolean {
  return snapshot !== null || log.some((entry) => machineCommandOf(entry) !== null);
}

/** Whether this kind of state machine has no sessions, although the log seems to be written for them. */
export function mayBeOfSessions(kind: string, image: DiskImage): boolean {
  return [NO_MACHINE, PLAIN].includes(kind) && isLogOfSessions(image);
}

/** Returns a warning for each optional feature that the state machine implements only in part. */
export function missingHalves(machine: StateMachine, machineVersion: number): readonly string[] {
  const wrapped = sessionsOf(machine)?.machine;
  if (wrapped !== undefined) return missingHalves(wrapped, machineVersion);
  const missing: string[] = [];
  if ((machine.snapshot === undefined) !== (machine.restore === undefined)) {
    const [present, absent] = machine.snapshot ? ['snapshot', 'restore'] : ['restore', 'snapshot'];
    missing.push(
      `The state machine has ${present}() but no ${absent}(), so its log is never compacted and grows without ` +
        `a limit. ${'save' in machine ? 'If it is a DiskMachine, wrap it in onDisk()' : `Add ${absent}()`}.`,
    );
  }
  if (machineVersion > 1 && machine.onVersion === undefined)
    missing.push(
      `machineVersion is ${machineVersion}, but the state machine has no onVersion(), so it cannot tell at which ` +
        'command a version takes effect. Add onVersion(); it may be empty if apply() does not depend on the version.',
    );
  return missing;
}

/** The command of an entry if it is meant for the application's state machine; otherwise null. */
export function machineCommandOf(entry: LogEntry): Uint8Array | null {
  if (entry.kind !== 'command') return null;
  const { command } = entry;
  if (!hasPrefix(command)) return command;
  return isForStore(command) ? null : withoutMark(command);
}

/**
 * Throws InvalidOptionsError if the log was written without sessions, because a SessionMachine would skip its
 * commands. One session call proves that sessions were in use. Such a log must open even if it also contains
 * invalid commands, which the first release accepted.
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
 * Whether the log contains a session call, and no command that is invalid for a SessionMachine. A session
 * call alone is not proof: a client may have sent one to a state machine without sessions, and that must not
 * keep the server from restarting.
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

/**
 * Checks a response while a log that was written with sessions is applied. Throws InvalidOptionsError if an
 * `open` command did not open a session, which shows that the state machine has no sessions.
 */
export function refuseResponseWithoutSessions(command: Uint8Array, response: Uint8Array): void {
  const isOpened = response[0] === 0 && response.length === 1 + Float64Array.BYTES_PER_ELEMENT;
  if (isOpened || decodeCommand(command)?.kind !== 'open') return;
  throw new InvalidOptionsError(
    'Cannot apply the log: it was written for a SessionMachine, and this state machine would misread its commands. ' +
      'Wrap it in SessionMachine again. To remove sessions, copy the state into a new cluster.',
  );
}

const invalidForSessions = encodeSessionAnswer({ status: 'malformed', payload: new Uint8Array(0) });
const invalidForKeys = encodeResult({ kind: 'refused', refusal: 'malformed' });

/**
 * If the response shows that the machine could not decode a committed command, the reason; otherwise null.
 */
export function misreadingOf(
  machine: StateMachine,
  command: Uint8Array,
  response: Uint8Array,
): string | null {
  if (machine instanceof KeyValueMachine)
    return isSame(response, invalidForKeys) ? 'the key-value store cannot decode it' : null;
  const wrapped = sessionsOf(machine)?.machine;
  if (wrapped === undefined) {
    // `sessionsOf` misses a SessionMachine that the application has wrapped, so only the response can show
    // that the state machine has no sessions.
    const isMisread = !isSessionResponse(response) && decodeCommand(command)?.kind === 'call';
    return isMisread ? 'it belongs to a session, but the state machine is not a SessionMachine' : null;
  }
  if (isSame(response, invalidForSessions)) return 'it was not encoded for a SessionMachine';
  const isKeyValueResponse =
    wrapped instanceof KeyValueMachine && response.length === 1 + invalidForKeys.length;
  return isKeyValueResponse ? misreadingOf(wrapped, command, response.subarray(1)) : null;
}

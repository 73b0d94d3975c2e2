/**
 * How lock requests are stored, and the commands that change them. A request is a key such as
 * `lock/3/job/4.23` or `lock/3/job/shared-4.24`: the prefix of its lock, its mode and a unique name. The
 * request of a client ends with its owner tag, as in `lock/3/job/5.1.mH2x0qGk-7Zd`.
 */

import { type LockMode, modesConflict } from '../../../generated/lock-vocabulary.ts';
import { deletion, ifAbsent, put, touch } from '../../store/build-requests.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyRange, KvCommand } from '../../store/requests.ts';
import {
  afterPrefix,
  bytesOfText,
  isName,
  keysWith,
  keyUnder,
  prefixOf,
  textOfBytes,
  textOfKey,
} from '../store-keys.ts';
import { plainPutIn } from '../store-prefix.ts';

export const MAX_TTL_MS = 24 * 60 * 60 * 1000;

/**
 * The start of a shared request's name. It sorts after the digits with which the names of exclusive requests
 * begin, so each mode has a key range.
 */
const SHARED = 'shared-';
const REQUEST_NAME = /^(shared-)?\d{1,16}\.\d{1,16}(\.[\w-]{12})?$/;

/** The key range of all requests for all locks. */
export const allLocks = keysWith('lock/');

export const lockPrefix = (name: string): ByteString => prefixOf('lock', name);

export function requestKey(name: string, mode: LockMode, uniqueName: string): ByteString {
  return keyUnder(lockPrefix(name), mode === 'shared' ? SHARED + uniqueName : uniqueName);
}

/** The key prefix of the lock that a request is for. The rest of the key contains no slash. */
export function lockOf(key: ByteString): ByteString {
  return key.slice(0, key.lastIndexOf('/') + 1) as ByteString;
}

export function modeOf(key: ByteString): LockMode {
  return key.startsWith(SHARED, key.lastIndexOf('/') + 1) ? 'shared' : 'exclusive';
}

/** The name of the lock that a request is for. */
export function nameOf(key: ByteString): string {
  const start = key.indexOf('/', allLocks.key.length) + 1;
  return textOfKey(key.slice(start, key.lastIndexOf('/')) as ByteString);
}

/** Whether this is the key of a request, with a valid name. For input from untrusted clients. */
export const isLockKey = (key: string): boolean => REQUEST_NAME.test(afterPrefix('lock', key) ?? '');

interface LockRequestValue {
  readonly ttlMs: number;
  /** The id of the member or client that made the request. */
  readonly server: string;
}

export const writeValue = (value: LockRequestValue): Uint8Array => bytesOfText(JSON.stringify(value));

/** Stands for an invalid value. No job can rely on such a request, so it expires at once. */
const invalidValue: LockRequestValue = { ttlMs: 0, server: '' };

/** Decodes a request's value. Never throws: every member reads it, so an error would stop the cluster. */
export function readValue(bytes: Uint8Array): LockRequestValue {
  try {
    const { ttlMs, server } = JSON.parse(textOfBytes(bytes));
    const isValid = typeof ttlMs === 'number' && ttlMs > 0 && ttlMs <= MAX_TTL_MS;
    return isValid && typeof server === 'string' ? { ttlMs, server } : invalidValue;
  } catch {
    // The value is not JSON, or is null.
    return invalidValue;
  }
}

/** Adds a request to its queue; with `ifAvailable`, only if no request in the queue conflicts with it. */
export function joinCommand(key: ByteString, value: LockRequestValue, ifAvailable: boolean): KvCommand {
  const request = put(key, writeValue(value));
  return ifAvailable ? ifAbsent(conflictingKeys(key), request) : request;
}

function conflictingKeys(key: ByteString): KeyRange {
  const lock = lockOf(key);
  if (modesConflict(modeOf(key), 'shared')) return keysWith(lock);
  return { key: lock, rangeEnd: keyUnder(lock, SHARED) };
}

/** The key of the request that a command for the log renews, if it is a renewal. */
export function renewedKeyIn(command: Uint8Array): ByteString | undefined {
  const request = plainPutIn(command);
  return request?.ignoreValue && isLockKey(request.key) ? request.key : undefined;
}

export interface LockCommand {
  readonly action: 'join' | 'renew' | 'leave';
  readonly key: ByteString;
  readonly command: KvCommand;
}

/**
 * Builds a command from an untrusted client again, from only its key and value. `Locks` could have sent it if
 * both have the same encoding, which leaves no field unchecked. Null if the key or value is invalid.
 */
export function rebuildLockCommand(command: KvCommand): LockCommand | null {
  const operation = command.kind === 'txn' ? command.success[0] : command;
  if (operation?.kind !== 'put' && operation?.kind !== 'deleteRange') return null;
  const { key } = operation;
  if (!isLockKey(key)) return null;
  if (operation.kind === 'deleteRange') return { action: 'leave', key, command: deletion(key) };
  if (operation.ignoreValue) return { action: 'renew', key, command: touch(key) };
  const value = readValue(operation.value);
  if (!isName(value.server)) return null;
  return { action: 'join', key, command: joinCommand(key, value, command.kind === 'txn') };
}

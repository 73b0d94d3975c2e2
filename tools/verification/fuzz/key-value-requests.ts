/** Builds the key-value store, and its requests with default values. */

import * as requests from '../../../runtime/store/build-requests.ts';
import { type ByteString, byteString } from '../../../runtime/store/byte-string.ts';
import { STORE_VERSION } from '../../../runtime/store/command-version.ts';
import { KeyValueMachine, type KeyValueMachineOptions } from '../../../runtime/store/key-value-machine.ts';
import type { DeleteRangeRequest, PutRequest, RangeRequest } from '../../../runtime/store/requests.ts';

/** A new machine is at store version 1, where it rejects the later commands. */
export function machineAt(version = STORE_VERSION, options: KeyValueMachineOptions = {}): KeyValueMachine {
  const machine = new KeyValueMachine(options);
  machine.onVersion(version);
  return machine;
}

export const keyOf = (text: string): ByteString => byteString(Buffer.from(text, 'latin1'));

export const put = (key: string, value: Uint8Array, more: Partial<PutRequest> = {}): PutRequest => ({
  ...requests.put(keyOf(key), value),
  ...more,
});

export const deleteRange = (key: string, more: Partial<DeleteRangeRequest> = {}): DeleteRangeRequest => ({
  ...requests.deletion(keyOf(key)),
  ...more,
});

export const range = (key: string, more: Partial<RangeRequest> = {}): RangeRequest =>
  requests.range(requests.onlyKey(keyOf(key)), more);

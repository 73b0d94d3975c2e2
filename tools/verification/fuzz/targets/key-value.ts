/** The encoding of the commands, queries and responses of the key-value store. */

import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { decodeCommand, decodeQuery, encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../../runtime/store/requests.ts';
import { decodeResult, encodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { KeyValue, KvResult } from '../../../../runtime/store/results.ts';
import { deleteRange, keyOf, machineAt, put, range } from '../key-value-requests.ts';
import { type FuzzTarget, mustEqualBytes, mustHold, type Verdict } from '../target.ts';

const value = new TextEncoder().encode('value');

const commands: readonly KvRequest[] = [
  put('key', value),
  put('\xff\0', value, { lease: -5n, prevKv: true }),
  put('key', new Uint8Array(0), { ignoreValue: true, ignoreLease: true }),
  deleteRange('a', { rangeEnd: keyOf('\0'), prevKv: true }),
  { kind: 'auth', change: { action: 'addUser', user: keyOf('ann'), password: value } },
  {
    kind: 'auth',
    change: {
      action: 'grantPermission',
      role: keyOf('reader'),
      permission: { type: 'readwrite', key: keyOf('a'), rangeEnd: keyOf('\0') },
    },
  },
];

const queries: readonly KvRequest[] = [
  range('a', { rangeEnd: keyOf('\0'), limit: 7, sortOrder: 'descend', sortTarget: 'value' }),
  range('key', { revision: 2 ** 53 - 1, serializable: true, keysOnly: true, countOnly: true }),
  range('key', { minModRevision: -1, maxModRevision: 9, minCreateRevision: 1, maxCreateRevision: 4 }),
];

const history = { createRevision: 2, modRevision: 3, version: 2 };
const pair: KeyValue = { key: keyOf('k\xff'), ...history, value, lease: 7n };

const responses: readonly KvResult[] = [
  { kind: 'put', revision: 3, prevKv: undefined },
  { kind: 'put', revision: 3, prevKv: pair },
  { kind: 'deleteRange', revision: 9, deleted: 2, prevKvs: [pair, pair] },
  { kind: 'range', revision: 2 ** 40, kvs: [pair], more: true, count: 12 },
  { kind: 'range', revision: 1, kvs: [], more: false, count: 0 },
  { kind: 'refused', refusal: 'keyNotFound' },
];

/** The store must return a decodable response to any input, and must not modify the input. */
function checkMachine(input: Uint8Array, request: KvRequest | undefined): Verdict {
  const before = input.slice();
  for (const machine of [machineAt(1), machineAt(STORE_VERSION)]) {
    machine.apply(encodeRequest(put('key', value)));
    for (const bytes of [machine.apply(input), machine.query(input)])
      mustHold(decodeResult(bytes) !== undefined, 'The response of the state machine cannot be decoded.');
  }
  mustEqualBytes(input, before, 'The state machine modified its input.');
  if (request === undefined) return 'refused';
  mustEqualBytes(encodeRequest(request), input, 'The input does not round-trip.');
  return 'accepted';
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'key-value-commands',
    promise: 'A command round-trips or is rejected. The state machine responds to every input.',
    seeds: () => commands.map((command) => encodeRequest(command)),
    check: (input) => checkMachine(input, decodeCommand(input)),
  },
  {
    name: 'key-value-queries',
    promise: 'A query round-trips or is rejected. The state machine responds to every input.',
    seeds: () => queries.map((query) => encodeRequest(query)),
    check: (input) => checkMachine(input, decodeQuery(input)),
  },
  {
    name: 'key-value-answers',
    promise: 'A response round-trips or is rejected.',
    seeds: () => responses.map(encodeResult),
    check: (input) => {
      const response = decodeResult(input);
      if (response === undefined) return 'refused';
      mustEqualBytes(encodeResult(response), input, 'The input does not round-trip.');
      return 'accepted';
    },
  },
];

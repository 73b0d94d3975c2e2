import fc from 'fast-check';
import { expect, it } from 'vitest';
import { byteString, bytesOf } from '../../../runtime/store/byte-string.ts';
import { KEY_START, keyEndOfPlainPut, LENGTH_BYTES, PutEncoder } from '../../../runtime/store/plain-put.ts';
import { decodeCommand, decodeQuery, encodeRequest } from '../../../runtime/store/request-encoding.ts';
import type { KvRequest } from '../../../runtime/store/requests.ts';
import { decodeResult, encodePutResult, encodeResult } from '../../../runtime/store/result-encoding.ts';
import type { KvResult } from '../../../runtime/store/results.ts';
import { compact, del, grant, key, leaseOf, put, range, revoke, txn } from './kv-driver.ts';

const requests = [
  put('key', 'value', { lease: -5n, prevKv: true }),
  put('\xff\0', '', { ignoreValue: true, ignoreLease: true }),
  del('a', { rangeEnd: key('b'), prevKv: true }),
  range('a', {
    rangeEnd: key('\0'),
    limit: 7,
    revision: 2 ** 53 - 1,
    sortOrder: 'descend',
    sortTarget: 'value',
  }),
  range('a', {
    serializable: true,
    keysOnly: true,
    countOnly: true,
    minModRevision: -1,
    maxCreateRevision: 4,
  }),
  compact(-3),
  {
    kind: 'announce',
    member: key('1f'),
    name: key('n1'),
    clientUrls: [key('http://a:1'), key('http://b:2')],
  },
  { kind: 'members' },
  { kind: 'size' },
  { kind: 'hash', revision: 7, from: key('k'), seed: 2 ** 32 - 1 },
  txn(
    [
      { key: key('a'), rangeEnd: key('\0'), result: 'notEqual', target: 'version', value: 3 },
      { key: key('a'), rangeEnd: key(''), result: 'less', target: 'lease', value: -1n },
      { key: key('a'), rangeEnd: key(''), result: 'greater', target: 'value', value: new Uint8Array(2) },
    ],
    [put('a', 'b'), del('c', { prevKv: true }), txn([], [range('d')], [])],
    [range('e', { limit: 1 })],
  ),
  txn([], [range('a')]),
  grant(-7n, 9e9),
  revoke(2n ** 63n - 1n, 3),
  { kind: 'takeExpiryToken' },
  leaseOf(-7n),
  { kind: 'leases', from: key('12345678') },
] as const satisfies readonly KvRequest[];
const decode = (bytes: Uint8Array) => decodeCommand(bytes) ?? decodeQuery(bytes);

it.each(requests)('a request survives its encoding: $kind', (request) => {
  expect(decode(encodeRequest(request))).toEqual(request);
});

it.each(requests)('a request with missing or extra bytes is invalid: $kind', (request) => {
  const bytes = encodeRequest(request);

  for (let length = 0; length < bytes.length; length++)
    expect(decode(bytes.subarray(0, length))).toBeUndefined();
  expect(decode(Uint8Array.of(...bytes, 0))).toBeUndefined();
});

it('a command is not a valid query, and a query is not a valid command', () => {
  expect(decodeQuery(encodeRequest(put('a')))).toBeUndefined();
  expect(decodeCommand(encodeRequest(range('a')))).toBeUndefined();
  expect(decodeQuery(encodeRequest(txn([], [range('a')], [put('a')])))).toBeUndefined();
  expect(decodeQuery(encodeRequest(txn([], [txn([], [range('a')])])))).toBeUndefined();
});

it('requests in logs of the first version are decoded', () => {
  const old = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'));

  expect(decodeCommand(old('0101010000006b0500000076616c7565'))).toEqual(put('k', 'value', { prevKv: true }));
  expect(decodeCommand(old('0201010000006b0100000000'))).toEqual(
    del('k', { rangeEnd: key('\0'), prevKv: true }),
  );
});

it('a transaction that is nested too deeply is invalid, and does not exhaust the stack', () => {
  const level = [4, 0, 0, 0, 0, 1, 0, 0, 0];
  const bytes = Uint8Array.from({ length: 900_000 }, (_, at) => level[at % level.length] as number);

  expect(decode(bytes)).toBeUndefined();
  expect(decodeResult(bytes)).toBeUndefined();
});

it('an integer beyond 2^53, an unknown order and an unknown flag are rejected', () => {
  expect(decodeQuery(encodeRequest(range('a', { limit: 2 ** 53 })))).toBeUndefined();
  expect(decodeQuery(encodeRequest(range('a', { limit: 0.5 })))).toBeUndefined();
  const sorted = encodeRequest(range('a'));
  sorted[2] = 3;
  expect(decodeQuery(sorted)).toBeUndefined();
  const flagged = encodeRequest(put('a'));
  flagged[1] = 16;
  expect(decodeCommand(flagged)).toBeUndefined();
});

it('an answer survives its encoding', () => {
  const pair = {
    key: key('k\xff'),
    createRevision: 2,
    modRevision: 3,
    version: 2,
    value: new Uint8Array(100_000).fill(7),
    lease: 0n,
  };
  const answers = [
    { kind: 'put', revision: 3, prevKv: pair },
    { kind: 'put', revision: 3, prevKv: undefined },
    { kind: 'deleteRange', revision: 9, deleted: 2, prevKvs: [pair, pair] },
    { kind: 'range', revision: 2 ** 40, kvs: [pair], more: true, count: 12 },
    { kind: 'refused', refusal: 'compacted' },
    { kind: 'done', revision: 4 },
    {
      kind: 'members',
      revision: 1,
      members: [{ member: key('7'), name: key('n'), clientUrls: [key('u'), key('v')] }],
    },
    { kind: 'hash', revision: 5, hashRevision: 4, compactRevision: -1, hash: 2 ** 32 - 1, next: key('a') },
    { kind: 'size', revision: 1, compactRevision: 0, bytes: 7, bytesInUse: 6, isSwept: true },
    {
      kind: 'txn',
      revision: 3,
      succeeded: true,
      answers: [
        { kind: 'put', revision: 3, prevKv: undefined },
        { kind: 'txn', revision: 3, succeeded: false, answers: [] },
      ],
    },
  ] as const satisfies readonly KvResult[];

  for (const answer of answers) expect(decodeResult(encodeResult(answer))).toEqual(answer);
  expect(encodePutResult(2 ** 40 + 1)).toEqual(
    encodeResult({ kind: 'put', revision: 2 ** 40 + 1, prevKv: undefined }),
  );
});

it('bytes that are not an answer are not decoded as one', () => {
  fc.assert(fc.property(fc.uint8Array({ maxLength: 40 }), (bytes) => void decodeResult(bytes)));
  expect(decodeResult(Uint8Array.of(0, 200))).toBeUndefined();
  expect(decodeResult(new Uint8Array(0))).toBeUndefined();
});

it('a byte string has one unit for each byte, however long it is', () => {
  fc.assert(
    fc.property(fc.uint8Array({ maxLength: 3000, size: 'max' }), (bytes) => {
      expect(byteString(bytes)).toBe(Buffer.from(bytes).toString('latin1'));
      expect(bytesOf(byteString(bytes))).toEqual(bytes);
    }),
    { numRuns: 50 },
  );
});

it('other encodings of the same values are invalid', () => {
  const leased = encodeRequest(put('a', '', { lease: 1n }));
  leased.fill(0, 7, 15);
  expect(decodeCommand(leased)).toBeUndefined();
  const limited = encodeRequest(range('a'));
  expect(decodeQuery(limited)).toBeDefined();
  limited[limited.length - 1] = 0x80;
  expect(decodeQuery(limited)).toBeUndefined();

  const refused = encodeResult({ kind: 'refused', refusal: 'emptyKey' });
  expect(decodeResult(Uint8Array.of(9, ...refused.subarray(1)))).toBeUndefined();
  const whole = encodeResult({ kind: 'range', revision: 1, kvs: [], more: true, count: 0 });
  const more = whole.lastIndexOf(1);
  expect(decodeResult(whole.with(more, 2))).toBeUndefined();
  const negative = Buffer.from(whole);
  negative.writeDoubleLE(-1, negative.length - 8);
  expect(decodeResult(negative)).toBeUndefined();
});

it('puts that are encoded from their bytes have the same encoding', () => {
  const encoder = new PutEncoder();
  const part = fc.oneof(fc.uint8Array({ maxLength: 30 }), fc.uint8Array({ minLength: 800, maxLength: 1200 }));
  const property = fc.property(part, part, (name, value) => {
    const source = Uint8Array.from([9, ...name, 8, ...value, 7]);
    const [keyStart, keyEnd] = [1, 1 + name.length];
    const [valueStart, valueEnd] = [keyEnd + 1, keyEnd + 1 + value.length];
    const request = { ...put(''), key: byteString(name), value };

    expect(encoder.encode({ source, keyStart, keyEnd, valueStart, valueEnd })).toEqual(
      encodeRequest(request),
    );
  });
  fc.assert(property);
});

it('exactly the valid puts without options are recognized as plain ones', () => {
  const name = fc.uint8Array({ maxLength: 4 });
  const options = fc.constantFrom({}, {}, {}, { lease: 1n }, { prevKv: true });
  const changed = fc.option(fc.record({ at: fc.nat(12), to: fc.nat(3), cut: fc.nat(2) }));
  let plain = 0;
  const property = fc.property(name, name, options, changed, (name, value, options, changed) => {
    const encoded = encodeRequest({ ...put(''), key: byteString(name), value, ...options });
    const command = encoded.slice(0, encoded.length - (changed?.cut ?? 0));
    if (changed !== null && changed.at < command.length) command[changed.at] = changed.to;

    const keyEnd = keyEndOfPlainPut(command);

    const request = decodeCommand(command);
    const isPlain = request?.kind === 'put' && request.key !== '' && command[1] === 0;
    expect(keyEnd > 0).toBe(isPlain);
    if (!isPlain) return;
    plain += 1;
    expect(byteString(command, KEY_START, keyEnd)).toBe(request.key);
    expect(command.subarray(keyEnd + LENGTH_BYTES)).toEqual(request.value);
  });

  fc.assert(property, { numRuns: 2000 });
  expect(plain).toBeGreaterThan(100);
});

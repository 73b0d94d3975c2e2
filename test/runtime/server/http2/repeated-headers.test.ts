/** Clients repeat their headers, and the server caches the latest ones. */
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { HeaderField } from '../../../../runtime/server/http2/hpack/header-field.ts';
import { HeadReader } from '../../../../runtime/server/http2/request-head.ts';

const pseudo = [
  [':method', 'POST'],
  [':scheme', 'http'],
  [':path', '/echo'],
] as const;

const call = (...others: readonly (readonly [string, string])[]) =>
  [...pseudo, ...others].map(([name, value]) => new HeaderField(name, value));

const name = fc.constantFrom(':path', 'te', 'Upper', 'cookie', 'x', 'content-length', 'grpc-timeout');
const value = fc.constantFrom('trailers', '/echo', '1S', '2S', '3\n', '4 ', '');
const deadline = fc.tuple(fc.constant('grpc-timeout'), value);
const fields = fc.array(fc.oneof(deadline, fc.tuple(name, value)), { maxLength: 3 });
const headers = fc.array(fields, { minLength: 20, maxLength: 40 });

it('a header block means the same, whatever the client sent before it (RFC 9113 §8.2.1, §8.3)', () => {
  const property = fc.property(headers, (lists) => {
    const reader = new HeadReader();

    for (const list of lists) {
      const head = reader.read(call(...list));

      const first = new HeadReader().read(call(...list));
      expect(head).toEqual(first);
      expect(head?.headers).toEqual(first?.headers);
    }
  });
  fc.assert(property);
});

it('calls that differ only in their deadlines share their other fields', () => {
  const reader = new HeadReader();
  const others = [
    ['te', 'trailers'],
    ['x', 'same'],
  ] as const;

  const heads = ['1S', '2S'].map((timeout) => reader.read(call(...others, ['grpc-timeout', timeout])));

  expect(heads[1]?.common).toBe(heads[0]?.common);
  expect(heads.map((head) => head?.headers['grpc-timeout'])).toEqual(['1S', '2S']);
  expect(reader.read(call(...others, ['grpc-timeout', '3\n']))).toBeUndefined();
});

import { expect, it } from 'vitest';
import { forStore } from '../../../runtime/calls/store-prefix.ts';
import { encodeCommand } from '../../../runtime/raft/sessions/envelope.ts';
import { put } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { encodeRequest, encodeWithHeadroom } from '../../../runtime/store/request-encoding.ts';

const putOf = (bytes: number, fill = 7) => put('key' as ByteString, new Uint8Array(bytes).fill(fill));
const attempt = (payload: Uint8Array, acknowledged: number) =>
  forStore(encodeCommand({ kind: 'call', session: 1, sequence: 9, acknowledged, payload }));

it('a large command gets its headers without a copy', () => {
  const payload = encodeWithHeadroom(putOf(5000));

  expect(attempt(payload, 1).buffer).toBe(payload.buffer);
});

it.each([10, 5000, 600_000])('a command of %i bytes is not changed by its retry or by the next', (bytes) => {
  const expected = [1, 2].map((acknowledged) => attempt(encodeRequest(putOf(bytes)), acknowledged));
  const payload = encodeWithHeadroom(putOf(bytes));

  const attempts = [attempt(payload, 1), attempt(payload, 2)];
  attempt(encodeWithHeadroom(putOf(bytes, 8)), 3);

  expect(Buffer.concat(attempts).equals(Buffer.concat(expected))).toBe(true);
});

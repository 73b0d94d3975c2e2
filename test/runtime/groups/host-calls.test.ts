/** A host sends no call and no response that the other host's decoder would reject. */

import { expect, it } from 'vitest';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { isMessageRefusal } from '../../../generated/messages/message-refusal.ts';
import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { NodeId, PeerMessage } from '../../../generated/vocabulary.ts';
import { crc32 } from '../../../runtime/base/checksum.ts';
import { QueueFullError } from '../../../runtime/base/errors.ts';
import { HostCalls } from '../../../runtime/groups/host-calls.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';

const MEBIBYTE = 2 ** 20;

function connect(answer: () => Promise<Uint8Array>) {
  const codec = createPeerCodec(crc32);
  const refused: string[] = [];
  const send = (to: NodeId, message: PeerMessage) => {
    const writer = new ByteWriter();
    codec.encodePeerMessage(message, writer);
    const decoded = codec.decodePeerMessage(writer.bytes(), 0, writer.length);
    if (isMessageRefusal(decoded)) refused.push(decoded.detail);
    (to === 'h1' ? caller : callee).receive(message);
  };
  const hostNamed = (id: string): HostCalls =>
    new HostCalls({ id: id as NodeId, clock: new VirtualClock(), random: () => 0, timeoutMs: 1000, send });
  const caller = hostNamed('h1');
  const callee = hostNamed('h2');
  callee.handle('command', answer);
  const call = (bytes: number) =>
    caller.call('h2' as NodeId, 'command', new Uint8Array(bytes)).then(
      () => 'done',
      ({ name }) => name,
    );
  return { call, refused };
}

it.each([
  [4 * MEBIBYTE - 1, 64 * MEBIBYTE, 'done'],
  [4 * MEBIBYTE, 0, 'RequestTooLargeError'],
  [0, 64 * MEBIBYTE + 1, 'OutcomeUnknownError'],
])('a call of %i bytes with a response of %i bytes ends with %s', async (bytes, responseBytes, expected) => {
  const { call, refused } = connect(async () => new Uint8Array(responseBytes));

  expect([await call(bytes), refused]).toEqual([expected, []]);
});

it('bounds the open calls in bytes', async () => {
  const { call } = connect(() => new Promise(() => undefined));

  for (let count = 0; count < 16; count += 1) void call(4 * MEBIBYTE - 1);

  expect(await call(1)).toBe('QueueFullError');
});

it('reports to the caller that the queue of the other host is full', async () => {
  const { call } = connect(() => Promise.reject(new QueueFullError('Full.')));

  expect(await call(1)).toBe('QueueFullError');
});

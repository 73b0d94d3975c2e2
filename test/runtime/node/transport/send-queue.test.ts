/** The send queue of a connection that is slower than its senders. */

import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId, PeerMessage, Term } from '../../../../generated/vocabulary.ts';
import { crc32 } from '../../../../runtime/base/checksum.ts';
import { FrameAssembler } from '../../../../runtime/node/base/frame-assembler.ts';
import { SendQueue } from '../../../../runtime/node/transport/outgoing-connection.ts';
import { FrameReader, MessageEncoder } from '../../../../runtime/raft/transport/message-frame.ts';

const from = 'n1' as NodeId;
const limits = { maxFrameBytes: 2 ** 22, maxQueueBytes: 2 ** 20 };
const raftMessage = {
  type: 'TimeoutNowRequest',
  from,
  term: 1 as Term,
  lastLogIndex: 1,
  priority: 0,
} as PeerMessage;

function request(requestId: number, bytes: number): PeerMessage {
  const payload = new Uint8Array(bytes);
  return { type: 'ForwardRequest', from, incarnation: 1, requestId, kind: 'command', payload };
}

/** A socket that accepts nothing until it is drained. */
function slowConnection() {
  const codec = createPeerCodec(crc32);
  const queue = new SendQueue({ encoder: new MessageEncoder(codec), checksum: crc32 }, limits);
  const writes: { bytes: Uint8Array; done: () => void }[] = [];
  const socket = {
    writableLength: 0,
    write: (bytes: Uint8Array | string, done: unknown) => {
      socket.writableLength += bytes.length;
      return writes.push({ bytes: bytes as Uint8Array, done: done as () => void }) > 0;
    },
  };
  const drain = () => {
    const received: (number | string)[] = [];
    const reader = new FrameReader(codec, crc32, from);
    const deliver = (message: PeerMessage) =>
      received.push('requestId' in message ? message.requestId : 'raft');
    const assembler = new FrameAssembler(limits.maxFrameBytes);
    queue.flush(socket);
    for (let write = writes.shift(); write !== undefined; write = writes.shift()) {
      assembler.push(write.bytes.slice(), (...frame) => reader.read(...frame, deliver) === null);
      socket.writableLength -= write.bytes.length;
      write.done();
    }
    return received;
  };
  return { add: (message: PeerMessage) => queue.add(message, socket), drain };
}

it('delivers a burst of forwarded requests in order, and lets a Raft message overtake it', () => {
  const { add, drain } = slowConnection();
  const ids = Array.from({ length: 100 }, (_, at) => at + 1);

  for (const id of ids) add(request(id, id % 2 === 0 ? 10 : 100_000));
  add(raftMessage);

  const received = drain();
  expect(received.filter((id) => id !== 'raft')).toEqual(ids);
  expect(received.slice(0, 10)).toContain('raft');
});

it('bounds the backlog in bytes', () => {
  const { add } = slowConnection();

  const results = Array.from({ length: 100 }, (_, at) => add(request(at + 1, 100_000)));

  expect(results.indexOf('full')).toBe(87);
});

/** The data that a server receives from others: frames, messages, and sealed entries in them. */

import { ByteWriter } from '../../../../generated/messages/byte-writer.ts';
import { isMessageRefusal } from '../../../../generated/messages/message-refusal.ts';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { refusePeerMessage } from '../../../../generated/messages/refuse-messages.ts';
import type { PeerMessage } from '../../../../generated/vocabulary.ts';
import { crc32 } from '../../../../runtime/base/checksum.ts';
import { FrameAssembler } from '../../../../runtime/node/base/frame-assembler.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import {
  FrameBuilder,
  FrameReader,
  MessageEncoder,
} from '../../../../runtime/raft/transport/message-frame.ts';
import { sampleMessages, sampleSender } from '../../../lib/chart/sample-messages.ts';
import { type FuzzTarget, mustEqualBytes, mustHold, type Verdict } from '../target.ts';

const codec = createPeerCodec(zlibChecksum);
const MAX_FRAME_BYTES = 1 << 20;

const entries = sampleMessages.flatMap((message) => ('entries' in message ? message.entries : []));
const marks = sampleMessages.flatMap((message) => ('snapshot' in message ? [message.snapshot] : []));

function encoded(message: PeerMessage): Uint8Array {
  const writer = new ByteWriter();
  codec.encodePeerMessage(message, writer);
  return writer.bytes().slice();
}

function checkMessage(input: Uint8Array): Verdict {
  const message = codec.decodePeerMessage(input, 0, input.length);
  if (isMessageRefusal(message)) return 'refused';
  const problem = refusePeerMessage(message);
  mustHold(problem === null, `The decoded message is malformed: ${problem?.detail}`);
  // Clone the message: decoded entries cache their encoded bytes, which would bypass the encoder.
  mustEqualBytes(encoded(structuredClone(message)), input, 'The input does not round-trip.');
  return 'accepted';
}

function checkEntry(input: Uint8Array): Verdict {
  const opened = codec.openLogEntry(input, 0, input.length);
  if (isMessageRefusal(opened)) return 'refused';
  const sealed = codec.sealLogEntry({ ...opened });
  mustEqualBytes(sealed, input.subarray(0, sealed.length), 'The input does not round-trip.');
  return 'accepted';
}

function checkMark(input: Uint8Array): Verdict {
  const opened = codec.openSnapshotMetadata(input, 0, input.length);
  if (isMessageRefusal(opened)) return 'refused';
  const sealed = codec.sealSnapshotMetadata({ ...opened });
  mustEqualBytes(sealed, input.subarray(0, sealed.length), 'The input does not round-trip.');
  return 'accepted';
}

function fixSeal(input: Uint8Array): void {
  if (input.length < 8) return;
  const view = new DataView(input.buffer, input.byteOffset);
  view.setUint32(0, input.length - 8, true);
  view.setUint32(4, crc32(input, 8, input.length), true);
}

function framesOf(batches: readonly (readonly PeerMessage[])[], maxFrameBytes = MAX_FRAME_BYTES): Uint8Array {
  const parts = batches.map((batch) => {
    const tools = { encoder: new MessageEncoder(codec), checksum: crc32 };
    const builder = new FrameBuilder(new ByteWriter(), tools, maxFrameBytes);
    for (const message of batch) builder.add(message);
    return builder.bytes().slice();
  });
  return Uint8Array.from(Buffer.concat(parts));
}

/** Reads the stream in two chunks, as a socket may deliver it. */
function checkFrames(input: Uint8Array): Verdict {
  const assembler = new FrameAssembler(MAX_FRAME_BYTES);
  const reader = new FrameReader(codec, zlibChecksum, sampleSender);
  let refused = false;
  const take = (bytes: Uint8Array, start: number, end: number) => {
    const read: PeerMessage[] = [];
    const rejection = reader.read(bytes, start, end, (message) => read.push(message));
    mustHold(
      rejection !== null || read.every((message) => message.from === sampleSender),
      'A message with another sender was accepted.',
    );
    refused ||= rejection !== null;
    if (rejection !== null || read.length === 0) return rejection === null;
    const again = framesOf([structuredClone(read)]).subarray(4);
    mustEqualBytes(again, bytes.subarray(start, end), 'The frame does not round-trip.');
    return true;
  };
  const middle = input.length >> 1;
  for (const chunk of [input.subarray(0, middle), input.subarray(middle)]) {
    if (refused) break;
    const tooLarge = assembler.push(chunk, take);
    mustHold(tooLarge === null || tooLarge > MAX_FRAME_BYTES, 'A frame within the limit was rejected.');
    refused ||= tooLarge !== null;
  }
  return refused ? 'refused' : 'accepted';
}

/** Corrects the checksum of each frame whose length is valid. */
function fixFrameChecksums(input: Uint8Array): void {
  const view = new DataView(input.buffer, input.byteOffset, input.length);
  let at = 0;
  while (at + 8 <= input.length) {
    const length = Math.max(4, Math.min(view.getUint32(at, true), input.length - at - 4));
    view.setUint32(at, length, true);
    view.setUint32(at + 4, crc32(input, at + 8, at + 4 + length), true);
    at += 4 + length;
  }
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'peer-frames',
    promise: 'A stream splits into frames from one sender that round-trip, or is rejected.',
    // Two seeds: one frame per message, and a single frame with all messages.
    seeds: () => [framesOf(sampleMessages.map((message) => [message])), framesOf([sampleMessages])],
    fixChecksums: fixFrameChecksums,
    check: checkFrames,
  },
  {
    name: 'peer-messages',
    promise: 'A message is well formed and round-trips, or is rejected with reason and field.',
    seeds: () => sampleMessages.map(encoded),
    check: checkMessage,
  },
  {
    name: 'log-entries',
    promise: 'A sealed entry round-trips or is rejected.',
    seeds: () => entries.map((entry) => codec.sealLogEntry({ ...entry }).slice()),
    fixChecksums: fixSeal,
    check: checkEntry,
  },
  {
    name: 'snapshot-marks',
    promise: 'Sealed snapshot metadata round-trips or is rejected.',
    seeds: () => marks.map((mark) => codec.sealSnapshotMetadata({ ...mark }).slice()),
    fixChecksums: fixSeal,
    check: checkMark,
  },
];

/**
 * What the cluster version does to a message. A server encodes with the codec of the version that it knows.
 * The receiver reads the `@default` of each field that this version lacks, and never gets a newer type.
 */

import { isDeepStrictEqual } from 'node:util';
import { ByteWriter } from '../../../generated/messages/byte-writer.ts';
import { isMessageRefusal } from '../../../generated/messages/message-refusal.ts';
import { MESSAGE_LAYOUTS, type PeerCodec } from '../../../generated/messages/peer-codec.ts';
import type { LogEntry, ServerMessage } from '../../../generated/vocabulary.ts';

/** The versions that have changed a message, in order. */
export const clusterVersions: readonly number[] = MESSAGE_LAYOUTS.map(({ since }) => since);

/** No byte is damaged in the search, so it needs no checksum. */
const codecs = MESSAGE_LAYOUTS.map(({ createCodec }) => createCodec(() => 0));
const writer = new ByteWriter();

/** The message as its receiver decodes it, or a text that says why it does not arrive. */
export function asReceived(message: ServerMessage, version: number): ServerMessage | string {
  const codec = codecs[clusterVersions.findLastIndex((since) => since <= version)] as PeerCodec;
  writer.reset();
  // Encoding an entry replaces its command, and the checks recognize a command by its identity.
  const copy = 'entries' in message ? { ...message, entries: message.entries.map(copyOf) } : message;
  codec.encodePeerMessage(copy, writer);
  if (writer.length === 0) return 'that version has no such message';
  // The decoded views of this buffer are replaced below, so it needs no copy.
  const decoded = codec.decodePeerMessage(writer.arenaBytes, 0, writer.length);
  if (isMessageRefusal(decoded)) return `the receiver cannot decode it: ${decoded.detail}`;
  const received = { ...decoded };
  for (const name in message) {
    const value = Reflect.get(message, name);
    if (typeof value !== 'object') continue;
    const isSealed = name === 'entries' || name === 'snapshot';
    if (isSealed || isDeepStrictEqual(value, Reflect.get(decoded, name))) Reflect.set(received, name, value);
  }
  return received as ServerMessage;
}

/** A copy keeps its bytes, so each entry is encoded once. */
const copies = new WeakMap<LogEntry, LogEntry>();

function copyOf(entry: LogEntry): LogEntry {
  const copy = copies.get(entry) ?? { ...entry };
  copies.set(entry, copy);
  return copy;
}

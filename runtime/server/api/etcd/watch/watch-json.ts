/**
 * Writes watch responses as JSON. The output is the same as from protobuf-es. That library is not used here
 * because it needs a whole message, and encodes base64 byte by byte.
 */

import type { KeyValue } from '../../../../store/results.ts';
import type { KeyEvent } from '../../../../store/watch/change-reader.ts';
import { type JsonNames, nameWriter } from '../kv-responses/json-writer.ts';
import { type HeaderWriter, PREFIX_BYTES, writePrefix } from '../kv-responses/protobuf-fields.ts';
import type { WatchFormat, WatchResult } from './watch-result.ts';

/** The JSON gateway has a line for each response. Each line, or piece of one, is a chunk of its own. */
export const gatewayFormat: WatchFormat = {
  encode: ({ results }, header) =>
    results.map((result) => {
      const { isFirst = true, isLast = true } = result.piece ?? {};
      const head = isFirst ? `{"result":${gatewayJson.head(result, header)}` : '';
      return Buffer.from(`${head}${gatewayJson.events(result)}${isLast ? '}}\n' : ''}`);
    }),
};

/** For gRPC, gRPC-web and Connect with JSON messages, each of which begins with its length. */
export const envelopedJsonFormat: WatchFormat = {
  // Each event is followed by a comma, or by the closing bracket.
  sizeOf: (events) => (events.length === 0 ? 0 : connectJson.list(events).length + 1),
  encode: ({ results }, header) =>
    results.map((result) => {
      const events = connectJson.events(result);
      const { isFirst = true, isLast = true, allEventBytes = events.length } = result.piece ?? {};
      const rest = isLast ? `${events}}` : events;
      if (!isFirst) return Buffer.from(rest);
      const head = connectJson.head(result, header);
      const chunk = Buffer.from(' '.repeat(PREFIX_BYTES) + head + rest);
      writePrefix(chunk, 0, Buffer.byteLength(head) + allEventBytes + '}'.length);
      return chunk;
    }),
};

class WatchJson {
  readonly #name: (name: string) => string;
  /** The last list of events, and its JSON. Watchers of the same range get the same list. */
  #last: { readonly events: readonly KeyEvent[]; readonly json: string } | undefined;

  constructor(names: JsonNames) {
    this.#name = nameWriter(names);
  }

  /** Everything before the first event, or without events, before the closing brace. */
  head(result: WatchResult, header: HeaderWriter): string {
    const { clusterId, memberId, revision, raftTerm } = header.message(result.revision);
    const headerFields =
      this.#integer('cluster_id', clusterId) +
      this.#integer('member_id', memberId) +
      this.#integer('revision', revision) +
      this.#integer('raft_term', raftTerm);
    return (
      `{"header":{${headerFields.slice(1)}}` +
      this.#integer('watch_id', result.watchId) +
      (result.isCreated ? ',"created":true' : '') +
      (result.isCanceled ? ',"canceled":true' : '') +
      this.#integer('compact_revision', result.compactRevision) +
      (result.cancelReason === ''
        ? ''
        : `,"${this.#name('cancel_reason')}":${JSON.stringify(result.cancelReason)}`) +
      (result.isFragment ? ',"fragment":true' : '') +
      (result.events.length === 0 ? '' : ',"events":[')
    );
  }

  /** What follows the head, or the previous piece, up to the closing brace. It is ASCII. */
  events({ events, piece }: WatchResult): string {
    return events.length === 0 ? '' : this.list(events) + (piece?.isLast === false ? ',' : ']');
  }

  list(events: readonly KeyEvent[]): string {
    if (this.#last?.events !== events)
      this.#last = { events, json: events.map((event) => this.#event(event)).join(',') };
    return this.#last.json;
  }

  #event({ kind, pair, previous }: KeyEvent): string {
    const key = Buffer.from(pair.key, 'latin1').toString('base64');
    const before = previous === undefined ? '' : `,"${this.#name('prev_kv')}":${this.#pair(key, previous)}`;
    return `{${kind === 'delete' ? '"type":"DELETE",' : ''}"kv":${this.#pair(key, pair)}${before}}`;
  }

  /** @param key In base64. It is never empty, and both pairs of an event have the same. */
  #pair(key: string, { createRevision, modRevision, version, value, lease }: KeyValue): string {
    return (
      `{"key":"${key}"` +
      this.#integer('create_revision', createRevision) +
      this.#integer('mod_revision', modRevision) +
      this.#integer('version', version) +
      (value.length === 0 ? '' : `,"value":"${base64(value)}"`) +
      `${this.#integer('lease', lease)}}`
    );
  }

  /** A field with its leading comma, or '' for 0. JSON has 64-bit integers as strings. */
  #integer(name: string, value: number | bigint): string {
    return value === 0 || value === 0n ? '' : `,"${this.#name(name)}":"${value}"`;
  }
}

const gatewayJson = new WatchJson('protobuf');
const connectJson = new WatchJson('camelCase');

const base64 = ({ buffer, byteOffset, length }: Uint8Array) =>
  Buffer.from(buffer, byteOffset, length).toString('base64');

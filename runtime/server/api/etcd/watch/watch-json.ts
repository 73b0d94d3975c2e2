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
      return Buffer.from(`${head}${gatewayJson.rest(result)}${isLast ? '}\n' : ''}`);
    }),
};

/** For gRPC, gRPC-web and Connect with JSON messages, each of which begins with its length. */
export const envelopedJsonFormat: WatchFormat = {
  // Each event follows a comma, or the opening bracket.
  sizeOf: (events) => (events.length === 0 ? 0 : 1 + connectJson.list(events).length),
  encode: ({ results }, header) =>
    results.map((result) => {
      const { piece } = result;
      const rest = connectJson.rest(result);
      if (piece?.isFirst === false) return Buffer.from(rest);
      const head = connectJson.head(result, header);
      const chunk = Buffer.from(' '.repeat(PREFIX_BYTES) + head + rest);
      const restBytes = piece === undefined ? rest.length : piece.restBytes + ']}'.length;
      writePrefix(chunk, 0, Buffer.byteLength(head) + restBytes);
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

  /** Everything before the list of events, or without events, before the closing brace. */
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
      this.#cancellation(result) +
      (result.cancelReason === ''
        ? ''
        : `,"${this.#name('cancel_reason')}":${JSON.stringify(result.cancelReason)}`) +
      (result.isFragment ? ',"fragment":true' : '') +
      (result.events.length === 0 ? '' : ',"events":')
    );
  }

  /** What follows the head, or the previous piece. It is ASCII. */
  rest(result: WatchResult): string {
    const { events, piece } = result;
    const { isFirst = true, isLast = true } = piece ?? {};
    if (events.length > 0) return `${isFirst ? '[' : ','}${this.list(events)}${isLast ? ']}' : ''}`;
    return isFirst ? '}' : `]${this.#cancellation(result)}}`;
  }

  list(events: readonly KeyEvent[]): string {
    if (this.#last?.events !== events)
      this.#last = { events, json: events.map((event) => this.#event(event)).join(',') };
    return this.#last.json;
  }

  #cancellation({ isCanceled, compactRevision }: WatchResult): string {
    return (isCanceled ? ',"canceled":true' : '') + this.#integer('compact_revision', compactRevision);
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

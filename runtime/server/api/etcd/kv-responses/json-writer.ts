/** Writes KV responses as ASCII JSON, directly from the store's encoding. */

import type { ChunkBuffer } from './chunk-buffer.ts';
import type { HeaderWriter } from './protobuf-fields.ts';
import { innerRevision } from './protobuf-sizes.ts';
import type { PairView, ResultHead, ResultSink } from './walk-result.ts';

/** The JSON gateway uses protobuf field names; Connect uses camelCase. */
export type JsonNames = 'protobuf' | 'camelCase';

const LIST_FIELDS = { range: 'kvs', put: 'prev_kv', deleteRange: 'prev_kvs', txn: 'responses' } as const;
const IN_TXN = {
  range: 'response_range',
  put: 'response_put',
  deleteRange: 'response_delete_range',
  txn: 'response_txn',
} as const;

export class JsonWriter implements ResultSink {
  readonly #header: HeaderWriter;
  readonly #nameOf: (name: string) => string;
  readonly #output: ChunkBuffer;
  /** The number of elements written so far in each open response. */
  readonly #written: number[] = [];

  constructor(header: HeaderWriter, names: JsonNames, output: ChunkBuffer) {
    this.#header = header;
    this.#nameOf = nameWriter(names);
    this.#output = output;
  }

  get isFull(): boolean {
    return this.#output.isFull;
  }

  begin(head: ResultHead): void {
    if (head.depth > 0) this.#output.text(`${this.#comma()}{"${this.#nameOf(IN_TXN[head.kind])}":`);
    this.#output.text(`{${this.#headerText(head)}`);
    if (head.kind === 'txn' && head.flag) this.#output.text(',"succeeded":true');
    if (head.kind === 'deleteRange') this.#output.text(this.#integer('deleted', head.count));
    if (head.elementCount > 0) {
      this.#output.text(`,"${this.#nameOf(LIST_FIELDS[head.kind])}":${head.kind === 'put' ? '' : '['}`);
    }
    this.#written.push(0);
  }

  pair(pair: PairView): void {
    const fields =
      this.#base64('key', pair.source, pair.keyStart, pair.keyEnd) +
      this.#integer('create_revision', pair.createRevision) +
      this.#integer('mod_revision', pair.modRevision) +
      this.#integer('version', pair.version) +
      this.#base64('value', pair.source, pair.valueStart, pair.valueEnd) +
      this.#integer('lease', pair.lease);
    this.#output.text(`${this.#comma()}{${fields.slice(1)}}`);
  }

  end(head: ResultHead): void {
    this.#written.pop();
    if (head.elementCount > 0 && head.kind !== 'put') this.#output.text(']');
    if (head.kind === 'range') {
      this.#output.text(`${head.flag ? ',"more":true' : ''}${this.#integer('count', head.count)}`);
    }
    this.#output.text(head.depth > 0 ? '}}' : '}');
  }

  #comma(): string {
    const at = this.#written.length - 1;
    const written = this.#written[at] as number;
    this.#written[at] = written + 1;
    return written === 0 ? '' : ',';
  }

  #headerText(head: ResultHead): string {
    if (head.depth > 0) return `"header":{${this.#integer('revision', innerRevision(head)).slice(1)}}`;
    const { clusterId, memberId, revision, raftTerm } = this.#header.message(head.revision);
    const fields =
      this.#integer('cluster_id', clusterId) +
      this.#integer('member_id', memberId) +
      this.#integer('revision', revision) +
      this.#integer('raft_term', raftTerm);
    return `"header":{${fields.slice(1)}}`;
  }

  /**
   * Formats an integer field with its leading comma, or returns '' if the value is 0. Protobuf's JSON mapping
   * writes 64-bit integers as strings.
   */
  #integer(name: string, value: number | bigint): string {
    return value === 0 || value === 0n ? '' : `,"${this.#nameOf(name)}":"${value}"`;
  }

  #base64(name: string, source: Uint8Array, start: number, end: number): string {
    if (start === end) return '';
    return `,"${name}":"${Buffer.from(source.buffer, source.byteOffset + start, end - start).toString('base64')}"`;
  }
}

/** Returns a function that converts the protobuf name of a field. */
export const nameWriter = (names: JsonNames) => (names === 'protobuf' ? (name: string) => name : camelCase);

const camelCased = new Map<string, string>();

function camelCase(name: string): string {
  let known = camelCased.get(name);
  if (known === undefined) {
    known = name.replace(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
    camelCased.set(name, known);
  }
  return known;
}

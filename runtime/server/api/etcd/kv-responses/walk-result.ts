/** Walks an encoded store response one key-value pair at a time, without allocating an object per pair. */
import { RESULT_TAG } from '../../../../store/result-encoding.ts';

const NOTHING = new Uint8Array(0);

/** The fixed fields of a response, or of a nested response in a transaction. */
export interface ResultHead {
  readonly kind: 'range' | 'put' | 'deleteRange' | 'txn';
  readonly revision: number;
  /** For a range: more keys exist than the limit allowed. For a transaction: the comparisons held. */
  readonly flag: boolean;
  /** The number of keys in the range, or of deleted keys. */
  readonly count: number;
  /** The number of pairs that follow, or of nested responses in a transaction. */
  readonly elementCount: number;
  /** The nesting depth; 0 for the whole response. */
  readonly depth: number;
}

/**
 * A pair, whose key and value are given by their offsets in `source`. The same object is reused for all
 * pairs.
 */
export interface PairView {
  source: Uint8Array;
  keyStart: number;
  keyEnd: number;
  createRevision: number;
  modRevision: number;
  version: number;
  lease: bigint;
  valueStart: number;
  valueEnd: number;
}

export interface ResultSink {
  begin(head: ResultHead): void;
  pair(pair: PairView): void;
  /** Called after the last pair or nested response. */
  end(head: ResultHead): void;
  /** True if the walk should pause. */
  readonly isFull: boolean;
}

/** Yields whenever the sink is full. Throws a RangeError if `bytes` are not the response to an operation. */
export function* walkResult(bytes: Uint8Array, sink: ResultSink): Generator<void, void> {
  const walk = new ResultWalker(bytes, sink);
  yield* walk.walk(0);
  if (!walk.isAtEnd) throw new RangeError('The encoded result has an unexpected length.');
}

class ResultWalker {
  readonly #view: DataView;
  readonly #sink: ResultSink;
  #at = 0;
  // The object is written out in full, because building it with spreads would cost more than walking a short
  // response.
  readonly #pair: PairView = {
    source: NOTHING,
    keyStart: 0,
    keyEnd: 0,
    createRevision: 0,
    modRevision: 0,
    version: 0,
    lease: 0n,
    valueStart: 0,
    valueEnd: 0,
  };

  constructor(bytes: Uint8Array, sink: ResultSink) {
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.#sink = sink;
    this.#pair.source = bytes;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#view.byteLength;
  }

  *walk(depth: number): Generator<void, void> {
    const head = this.#head(depth);
    this.#sink.begin(head);
    for (let left = head.elementCount; left > 0; left--) {
      if (head.kind === 'txn') yield* this.walk(depth + 1);
      else this.#sink.pair(this.#nextPair());
      if (this.#sink.isFull) yield;
    }
    this.#sink.end(head);
  }

  #head(depth: number): ResultHead {
    const kind = this.#byte();
    const revision = this.#integer();
    if (kind === RESULT_TAG.put) {
      return { kind: 'put', revision, flag: false, count: 0, elementCount: this.#byte(), depth };
    }
    if (kind === RESULT_TAG.deleteRange) {
      const count = this.#integer();
      return { kind: 'deleteRange', revision, flag: false, count, elementCount: this.#integer(), depth };
    }
    if (kind === RESULT_TAG.range) {
      const count = this.#integer();
      const flag = this.#byte() === 1;
      return { kind: 'range', revision, flag, count, elementCount: this.#integer(), depth };
    }
    if (kind !== RESULT_TAG.txn) throw new RangeError(`Unexpected result kind ${kind} for an operation.`);
    const flag = this.#byte() === 1;
    return { kind: 'txn', revision, flag, count: 0, elementCount: this.#length(), depth };
  }

  #nextPair(): PairView {
    const pair = this.#pair;
    const keyBytes = this.#length();
    pair.keyStart = this.#at;
    this.#at += keyBytes;
    pair.keyEnd = this.#at;
    pair.createRevision = this.#integer();
    pair.modRevision = this.#integer();
    pair.version = this.#integer();
    pair.lease = this.#int64();
    const valueBytes = this.#length();
    pair.valueStart = this.#at;
    this.#at += valueBytes;
    pair.valueEnd = this.#at;
    return pair;
  }

  #byte(): number {
    this.#at += 1;
    return this.#view.getUint8(this.#at - 1);
  }

  #length(): number {
    this.#at += 4;
    return this.#view.getUint32(this.#at - 4, true);
  }

  #integer(): number {
    this.#at += 8;
    return this.#view.getFloat64(this.#at - 8, true);
  }

  /** Avoids allocating a BigInt for the common value 0. */
  #int64(): bigint {
    this.#at += 8;
    const [low, high] = [this.#view.getUint32(this.#at - 8, true), this.#view.getUint32(this.#at - 4, true)];
    return low === 0 && high === 0 ? 0n : this.#view.getBigInt64(this.#at - 8, true);
  }
}

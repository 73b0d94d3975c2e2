/** One snapshot that is being written to the disk. */

import type { SnapshotMetadata } from '../../../generated/vocabulary.ts';
import type { SnapshotSink, SnapshotSource } from '../state-machine.ts';
import type { SnapshotWriter, Storage } from '../storage/storage.ts';

/**
 * A local snapshot reads its chunks from the state machine's `source`. A snapshot from the leader writes each
 * received chunk both to disk and to the sink that restores the state machine.
 */
export type JobKind = { readonly source: SnapshotSource } | { readonly openSink: () => SnapshotSink };

/** Called after a step of the job. */
export interface JobCalls {
  /** A chunk was written, and more may follow. If `isBurst`, pause before the next one. */
  appended(isBurst: boolean): void;
  /** The snapshot is durable. */
  committed(metadata: SnapshotMetadata): void;
  failed(cause: unknown): void;
}

/** A local snapshot pauses after this many bytes, which take about a millisecond to write. */
const BURST_BYTES = 256 * 1024;
/** What was read ahead is appended at once, which takes about a millisecond per MiB. */
const MAX_AHEAD_BYTES = 4 * 1024 * 1024;

export class SnapshotJob {
  readonly metadata: SnapshotMetadata;
  /** Whether a storage call is in progress. */
  isBusy = false;
  isCommitting = false;
  /** Bytes of a local snapshot written since the last pause. */
  #unpausedBytes = 0;
  readonly #kind: JobKind;
  #writer: SnapshotWriter | null = null;
  #sink: SnapshotSink | null = null;
  /** Received from the leader, and not written yet. */
  readonly #chunks: Uint8Array[] = [];
  /** Its first `#aheadBytes` were read ahead, and are not written yet. */
  #ahead = new Uint8Array(0);
  #aheadBytes = 0;
  #hasEnded = false;
  #isDiscarded = false;

  constructor(metadata: SnapshotMetadata, kind: JobKind) {
    this.metadata = metadata;
    this.#kind = kind;
  }

  /** Whether the leader sends the snapshot. */
  get isReceived(): boolean {
    return 'openSink' in this.#kind;
  }

  /** Queues a chunk from the leader. */
  addChunk(chunk: Uint8Array): void {
    this.#chunks.push(chunk);
  }

  endChunks(): void {
    this.#hasEnded = true;
  }

  /**
   * Reads a chunk of a local snapshot, even during a write or a pause. Returns false if there is nothing to
   * read for now. Throws state machine errors.
   */
  readAhead(): boolean {
    const chunk = this.#aheadBytes < MAX_AHEAD_BYTES ? this.#readSource() : null;
    if (chunk === null) return false;
    const before = this.#ahead.subarray(0, this.#aheadBytes);
    this.#aheadBytes += chunk.length;
    if (this.#aheadBytes > this.#ahead.length) {
      this.#ahead = new Uint8Array(2 * this.#aheadBytes);
      this.#ahead.set(before);
    }
    this.#ahead.set(chunk, before.length);
    return chunk.length > 0;
  }

  /** Replaces the state of the state machine. For errors, see `beginRestore`. */
  restore(): void {
    this.#sink?.finish();
  }

  /** Writes the next chunk, or commits the snapshot. Throws storage and state machine errors. */
  advance(storage: Storage, calls: JobCalls): void {
    this.#writer ??= storage.createSnapshot(this.metadata);
    const chunk = this.#nextChunk();
    if (chunk !== null) return this.#append(this.#writer, chunk, calls);
    if (this.#hasEnded) this.#commit(this.#writer, calls);
  }

  /** Discards the snapshot unless it is committed. Later calls have no effect. */
  discard(): void {
    if (this.#isDiscarded) return;
    this.#isDiscarded = true;
    if ('source' in this.#kind) this.#kind.source.close();
    else this.#sink?.abandon();
    if (!this.isCommitting) this.#writer?.discard();
  }

  /** Returns null if no chunk is available yet. */
  #nextChunk(): Uint8Array | null {
    if ('source' in this.#kind) {
      const ahead = this.#ahead.subarray(0, this.#aheadBytes);
      this.#aheadBytes = 0;
      return ahead.length > 0 ? ahead : this.#readSource();
    }
    const chunk = this.#chunks.shift();
    if (chunk === undefined) return null;
    this.#sink ??= this.#kind.openSink();
    this.#sink.write(chunk);
    return chunk;
  }

  #readSource(): Uint8Array | null {
    if (!('source' in this.#kind) || this.#hasEnded) return null;
    const chunk = this.#kind.source.next();
    this.#hasEnded = chunk === null;
    return chunk;
  }

  #append(writer: SnapshotWriter, chunk: Uint8Array, calls: JobCalls): void {
    const isBurst = this.#isBurst(chunk.length);
    const appended = writer.append(chunk) ?? undefined;
    if (appended === undefined) return calls.appended(isBurst);
    this.isBusy = true;
    appended.then(
      () => this.#continue(() => calls.appended(isBurst)),
      (cause: unknown) => this.#continue(() => calls.failed(cause)),
    );
  }

  /**
   * Only local snapshots are throttled, to leave disk bandwidth and CPU for clients. A snapshot from the
   * leader is not, because this server cannot catch up until it is complete.
   */
  #isBurst(bytes: number): boolean {
    if (!('source' in this.#kind)) return false;
    this.#unpausedBytes += bytes;
    if (this.#unpausedBytes < BURST_BYTES) return false;
    this.#unpausedBytes = 0;
    return true;
  }

  #commit(writer: SnapshotWriter, calls: JobCalls): void {
    this.isBusy = true;
    this.isCommitting = true;
    writer.commit().then(
      (metadata) => this.#concludeCommit(() => calls.committed(metadata)),
      (cause: unknown) => this.#concludeCommit(() => calls.failed(cause)),
    );
  }

  /** A discarded job does not continue. */
  #continue(next: () => void): void {
    this.isBusy = false;
    if (!this.#isDiscarded) next();
  }

  #concludeCommit(next: () => void): void {
    this.isBusy = false;
    this.isCommitting = false;
    next();
  }
}

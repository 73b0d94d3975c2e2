/**
 * The response to a revision with any number of events, such as the deletion of a prefix. It is read from the
 * history piece by piece as the client takes it, so a watcher never holds the whole revision.
 */
import type { LargeRevision } from '../../../../store/watch/change-reader.ts';
import type { WorkMeter } from '../../../../store/work-meter.ts';
import { type WatchFormat, type WatchResult, watchResult } from './watch-result.ts';

/** A message's length has 32 bits. The rest is for the fields before the events. */
const MAX_EVENT_BYTES = 2 ** 32 - 1024;

/**
 * - `pending`: there is nothing to send yet.
 * - `lost`: the rest of the revision can no longer be read.
 * - `tooLarge`: the revision does not fit into one message.
 */
type NoPiece = 'pending' | 'lost' | 'tooLarge';

interface LargeWatchResponseOptions {
  readonly watchId: bigint;
  /** Makes each piece a fragment, which is a message of its own. */
  readonly isFragmented: boolean;
  readonly sizeOf: WatchFormat['sizeOf'];
}

export class LargeWatchResponse {
  readonly events: LargeRevision;
  /** True once a piece was returned. Nothing else can then be sent on the stream until the last one. */
  hasBegun = false;
  readonly #options: LargeWatchResponseOptions;
  readonly #sizeOf: WatchFormat['sizeOf'];
  /** If the response begins with its length, the revision is read twice. */
  #phase: 'measuring' | 'sending' | 'complete';
  /** The measured size of the events that are not sent yet. */
  #restBytes = 0;

  constructor(events: LargeRevision, options: LargeWatchResponseOptions) {
    this.events = events;
    this.#options = options;
    this.#sizeOf = options.isFragmented ? undefined : options.sizeOf;
    this.#phase = this.#sizeOf === undefined ? 'sending' : 'measuring';
  }

  get isComplete(): boolean {
    return this.#phase === 'complete';
  }

  next(meter: WorkMeter): WatchResult | NoPiece {
    const events = this.events.next(meter);
    if (events === undefined) return 'lost';
    const bytes = this.#sizeOf?.(events) ?? 0;
    if (this.#phase === 'measuring') return this.#measure(bytes, meter);
    if (events.length === 0) return this.events.isRead ? 'lost' : 'pending';
    // A compaction at this revision frees a put whose key the same transaction has deleted.
    if (this.events.isRead && bytes < this.#restBytes) return 'lost';
    if (this.events.isRead) this.#phase = 'complete';
    return this.#piece({ events }, bytes);
  }

  /**
   * Ends a response that has begun with the cancellation of its watch. Returns undefined if the response
   * began with its length, because the client would wait for the missing bytes.
   */
  cancel(fields: Partial<WatchResult>): WatchResult | undefined {
    if (this.#sizeOf !== undefined) return undefined;
    this.#phase = 'complete';
    return this.#piece(fields, 0);
  }

  #measure(bytes: number, meter: WorkMeter): NoPiece {
    meter.countBytes(bytes);
    this.#restBytes += bytes;
    if (this.#restBytes > MAX_EVENT_BYTES) return 'tooLarge';
    if (!this.events.isRead) return 'pending';
    this.#phase = 'sending';
    this.events.rewind();
    return 'pending';
  }

  #piece(fields: Partial<WatchResult>, bytes: number): WatchResult {
    const { watchId, isFragmented } = this.#options;
    const { isComplete: isLast } = this;
    const piece = { isFirst: !this.hasBegun, isLast, restBytes: this.#restBytes };
    this.hasBegun = true;
    this.#restBytes -= bytes;
    const position = isFragmented ? { isFragment: !isLast } : { piece };
    return watchResult(watchId, this.events.revision, { ...fields, ...position });
  }
}

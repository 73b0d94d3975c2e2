/**
 * The response to a revision with any number of events, such as the deletion of a prefix. It is read from the
 * history piece by piece as the client takes it, so a watcher never holds the whole revision.
 */
import type { LargeRevision } from '../../../../store/watch/change-reader.ts';
import type { Watchers } from '../../../../store/watch/watchers.ts';
import type { WorkMeter } from '../../../../store/work-meter.ts';
import { CHUNK_BYTES } from '../kv-responses/chunk-buffer.ts';
import { type WatchFormat, type WatchResult, watchResult } from './watch-result.ts';

/** A message's length has 32 bits. The rest is for the fields before the events. */
const MAX_EVENT_BYTES = 2 ** 32 - 1024;

/**
 * - `pending`: there is nothing to send yet.
 * - `lost`: the revision can no longer be read, and nothing of it was sent.
 * - `tooLarge`: the revision does not fit into one message.
 */
type NoPiece = 'pending' | 'lost' | 'tooLarge';

interface LargeWatchResponseOptions {
  readonly watchId: bigint;
  /** Makes each piece a fragment, which is a message of its own. */
  readonly isFragmented: boolean;
  readonly sizeOf: WatchFormat['sizeOf'];
  readonly watchers: Pick<Watchers, 'firstWatchable'>;
}

/**
 * A compaction may free events, or their previous pairs, after the response has begun. It is still
 * completed: with padding for what is gone, and a cancellation if events are gone. Resetting the stream would
 * cost its other watches their position, and some clients would resume after the revision.
 */
export class LargeWatchResponse {
  readonly events: LargeRevision;
  /** True once a piece was returned. Nothing else can then be sent on the stream until the last one. */
  hasBegun = false;
  readonly #options: LargeWatchResponseOptions;
  readonly #sizeOf: WatchFormat['sizeOf'];
  /** If the response begins with its length, the revision is read twice. */
  #phase: 'measuring' | 'sending' | 'padding' | 'canceling' | 'complete';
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
    if (this.#phase === 'padding' || this.#phase === 'canceling') return this.#padding();
    const events = this.events.next(meter);
    if (events === undefined) {
      if (!this.hasBegun) return 'lost';
      this.#phase = 'canceling';
      return this.#padding();
    }
    const bytes = this.#sizeOf?.(events) ?? 0;
    if (this.#phase === 'measuring') return this.#measure(bytes, meter);
    if (events.length === 0) return this.events.isRead ? 'lost' : 'pending';
    if (this.events.isRead) this.#phase = bytes < this.#restBytes ? 'padding' : 'complete';
    return this.#piece({ events }, bytes, 0);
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

  /** The fields of a cancellation fit, because they are shorter than any event. */
  #padding(): WatchResult {
    if (this.#restBytes > 2 * CHUNK_BYTES) return this.#piece({}, CHUNK_BYTES, CHUNK_BYTES);
    // After a restore, the revision may not be compacted. But the new store may have it in another order.
    const compactRevision = Math.max(this.#options.watchers.firstWatchable, this.events.revision + 1);
    const fields = this.#phase === 'canceling' ? { isCanceled: true, compactRevision } : {};
    this.#phase = 'complete';
    return this.#piece(fields, this.#restBytes, this.#restBytes);
  }

  #piece(fields: Partial<WatchResult>, bytes: number, paddedBytes: number): WatchResult {
    const { watchId, isFragmented } = this.#options;
    const { isComplete: isLast } = this;
    const piece = { isFirst: !this.hasBegun, isLast, restBytes: this.#restBytes, paddedBytes };
    this.hasBegun = true;
    this.#restBytes -= bytes;
    const position = isFragmented ? { isFragment: !isLast } : { piece };
    return watchResult(watchId, this.events.revision, { ...fields, ...position });
  }
}

/**
 * The response to a revision with any number of events, such as the deletion of a prefix. It is read from the
 * history piece by piece as the client takes it, so a watcher never holds the whole revision.
 */
import type { KeyEvent, LargeRevision } from '../../../../store/watch/change-reader.ts';
import type { WorkMeter } from '../../../../store/work-meter.ts';
import { type WatchFormat, type WatchResult, watchResult } from './watch-result.ts';

/** A message's length has 32 bits. The rest is for the fields before the events. */
const MAX_EVENT_BYTES = 2 ** 32 - 1024;

/**
 * - `pending`: there is nothing to send yet.
 * - `lost`: the rest can no longer be read, or no longer has the announced size.
 * - `tooLarge`: the revision does not fit into one message.
 */
type NoPiece = 'pending' | 'lost' | 'tooLarge';

export class LargeWatchResponse {
  readonly events: LargeRevision;
  /** True once a piece was returned. Nothing else can then be sent on the stream until the last one. */
  hasBegun = false;
  readonly #watchId: bigint;
  readonly #isFragmented: boolean;
  readonly #sizeOf: WatchFormat['sizeOf'];
  /** If the response begins with its length, the revision is read twice. */
  #isMeasuring: boolean;
  readonly #measuresPreviousPairs: boolean;
  #measuredBytes = 0;
  #sentBytes = 0;

  /** @param isFragmented Makes each piece a fragment, which is a message of its own. */
  constructor(events: LargeRevision, watchId: bigint, isFragmented: boolean, sizeOf: WatchFormat['sizeOf']) {
    this.events = events;
    this.#watchId = watchId;
    this.#isFragmented = isFragmented;
    this.#sizeOf = isFragmented ? undefined : sizeOf;
    this.#isMeasuring = this.#sizeOf !== undefined;
    this.#measuresPreviousPairs = this.#isMeasuring && events.hasPreviousPairs;
  }

  next(meter: WorkMeter): WatchResult | NoPiece {
    if (this.#measuresPreviousPairs && !this.events.hasPreviousPairs) return 'lost';
    const events = this.events.next(meter);
    if (events === undefined) return 'lost';
    const bytes = this.#sizeOf?.(events) ?? 0;
    if (this.#isMeasuring) return this.#measure(bytes, meter);
    this.#sentBytes += bytes;
    const isLast = this.events.isRead;
    // A compaction at this revision also frees a put that its own transaction has deleted again.
    if (isLast && this.#sentBytes !== this.#measuredBytes) return 'lost';
    if (events.length === 0) return isLast ? 'lost' : 'pending';
    return this.#piece(events, isLast);
  }

  #measure(bytes: number, meter: WorkMeter): NoPiece {
    meter.countBytes(bytes);
    this.#measuredBytes += bytes;
    if (this.#measuredBytes > MAX_EVENT_BYTES) return 'tooLarge';
    this.#isMeasuring = !this.events.isRead;
    if (!this.#isMeasuring) this.events.rewind();
    return 'pending';
  }

  #piece(events: readonly KeyEvent[], isLast: boolean): WatchResult {
    const piece = { isFirst: !this.hasBegun, isLast, allEventBytes: this.#measuredBytes };
    this.hasBegun = true;
    const fields = this.#isFragmented ? { events, isFragment: !isLast } : { events, piece };
    return watchResult(this.#watchId, this.events.revision, fields);
  }
}

/** A watch response, independent of its encoding. */
import { Code, type ConnectError } from '@connectrpc/connect';
import type { KeyEvent } from '../../../../store/watch/change-reader.ts';
import type { HeaderWriter } from '../kv-responses/protobuf-fields.ts';

export interface WatchResult {
  readonly watchId: bigint;
  /** The header's revision. A response with events or progress covers all events up to it. */
  readonly revision: number;
  readonly isCreated: boolean;
  readonly isCanceled: boolean;
  /** The first revision that can be watched, if the watcher was canceled because of a compaction; else 0. */
  readonly compactRevision: number;
  readonly cancelReason: string;
  /** True if more events of the same revision follow in the next response. */
  readonly isFragment: boolean;
  readonly events: readonly KeyEvent[];
  /** Present if `events` are only a piece of the response's events. Only a cancellation has none. */
  readonly piece: Piece | undefined;
}

interface Piece {
  readonly isFirst: boolean;
  readonly isLast: boolean;
  /** The size of this piece and all later ones, by {@link WatchFormat.sizeOf}; 0 if the format has none. */
  readonly restBytes: number;
}

/** An encoding of watch responses. */
export interface WatchFormat {
  /** The size of encoded events. Absent if a response does not begin with its length. */
  readonly sizeOf?: (events: readonly KeyEvent[]) => number;
  /** Returns the chunks to write, which refer to no event. */
  encode(batch: WatchBatch, header: HeaderWriter): Buffer[];
}

/** Consecutive responses of a stream. */
export interface WatchBatch {
  readonly results: readonly WatchResult[];
  /** The approximate size of their events. */
  readonly bytes: number;
}

/** The watch id of responses that concern no single watcher. */
export const NO_WATCHER = -1n;

export function watchResult(
  watchId: bigint,
  revision: number,
  more: Partial<Omit<WatchResult, 'watchId' | 'revision'>> = {},
): WatchResult {
  return {
    watchId,
    revision,
    isCreated: more.isCreated ?? false,
    isCanceled: more.isCanceled ?? false,
    isFragment: more.isFragment ?? false,
    compactRevision: more.compactRevision ?? 0,
    cancelReason: more.cancelReason ?? '',
    events: more.events ?? [],
    piece: more.piece,
  };
}

/** Formats an error as gRPC-Go does, because clients compare the string. */
export const cancelReasonOf = ({ code, rawMessage }: ConnectError): string =>
  `rpc error: code = ${Code[code]} desc = ${rawMessage}`;

/**
 * Splits the events into fragments of roughly `maxBytes` or less. Each fragment has at least one event,
 * however large.
 */
export function inFragments(result: WatchResult, maxBytes: number): WatchResult[] {
  const fragments: WatchResult[] = [];
  let events: KeyEvent[] = [];
  let bytes = 0;
  for (const event of result.events) {
    const length = eventBytes(event);
    if (events.length > 0 && bytes + length > maxBytes) {
      fragments.push({ ...result, events, isFragment: true });
      [events, bytes] = [[], 0];
    }
    events.push(event);
    bytes += length;
  }
  return [...fragments, { ...result, events }];
}

/** Overhead per event, including the integers of both pairs. */
const EVENT_HEAD_BYTES = 64;

export function eventBytes({ pair, previous }: KeyEvent): number {
  const previousBytes = previous === undefined ? 0 : previous.key.length + previous.value.length;
  return EVENT_HEAD_BYTES + pair.key.length + pair.value.length + previousBytes;
}

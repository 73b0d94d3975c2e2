/** The encoding of log entries. The disk and every follower get the same bytes. */

import { isMessageRefusal } from '../../../generated/messages/message-refusal.ts';
import type { PeerCodec } from '../../../generated/messages/peer-codec.ts';
import { sealedLength, sealLength } from '../../../generated/messages/sealer.ts';
import type { LogEntry } from '../../../generated/vocabulary.ts';

/** A decoded entry; `next` is the offset of the byte after it. */
export interface OpenedEntry {
  readonly entry: LogEntry;
  readonly next: number;
}

/** The bytes are not a valid entry; `refusal` says why. */
export interface InvalidEntry {
  readonly refusal: string;
}

export interface EntryCodec {
  /** Returns the encoded entry, with its length and checksum. The bytes are cached: do not modify them. */
  sealed(entry: LogEntry): Uint8Array;
  /**
   * Optional, and faster than `sealed` for many entries: passes their bytes to `copy`, in order and in as few
   * calls as possible.
   */
  copySealed?(
    entries: readonly LogEntry[],
    copy: (source: Uint8Array, start: number, end: number) => void,
  ): void;
  /**
   * Optional: returns the length of `sealed(entry)`, for an entry that has already been encoded. Old entries
   * can be evicted from memory only if the codec has this method.
   */
  sealedLength?(entry: LogEntry): number;
  /**
   * Optional, and faster than `open` for bytes that are already verified: returns the offset after the entry
   * that starts at `offset`. The command must be the end of the entry.
   */
  endOf?(bytes: Uint8Array, offset: number): number;
  /**
   * Decodes the entry that starts at `offset` and must end at or before `end`. The command may be a view of
   * `bytes`, so do not modify them afterwards. Never throws.
   */
  open(bytes: Uint8Array, offset: number, end: number): OpenedEntry | InvalidEntry;
}

/** Uses the encoding of peer messages, so that each entry is encoded only once for disk and network. */
export function sealedEntryCodec(codec: PeerCodec): EntryCodec {
  return {
    sealed: (entry) => codec.sealLogEntry(entry),
    sealedLength,
    endOf: (bytes, offset) => offset + sealLength(bytes, offset),
    copySealed: (entries, copy) => codec.copyLogEntry(entries, copy),
    open: (bytes, offset, end) => {
      const entry = codec.openLogEntry(bytes, offset, end);
      if (isMessageRefusal(entry))
        return { refusal: `an entry that cannot be read (${entry.reason}: ${entry.detail})` };
      return { entry, next: offset + sealedLength(entry) };
    },
  };
}

/** The `length` bytes before `end`. Never a Buffer, whose `slice` would not copy. */
export function viewBefore(bytes: Uint8Array, end: number, length: number): Uint8Array {
  return new Uint8Array(bytes.buffer, bytes.byteOffset + end - length, length);
}

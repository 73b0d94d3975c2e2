/** The state of one server with its disk and timers, as a value, and the events that can happen to it. */

import type { Server, Timeout, TimerName } from '../../../generated/server/role.ts';
import type { Answer, Configuration, LogEntry, ServerEvent } from '../../../generated/vocabulary.ts';
import type { Sending } from '../search/invented-messages.ts';
import type { SearchedDisk } from '../search/searched-disk.ts';

/** A disk as plain data, which can be compared and renamed. `underWay` counts only records, not messages. */
export type LocalDisk = Readonly<Pick<SearchedDisk, 'contents' | 'orders' | 'underWay' | 'snapshot'>>;

/** Immutable. */
export interface LocalState {
  readonly running: boolean;
  /** The server's state. While it is down, this is the state that it would restart with. */
  readonly server: Readonly<Server>;
  readonly disk: LocalDisk;
  /** Sorted. */
  readonly timers: readonly TimerName[];
  /** The configuration that the server gets at each start. */
  readonly bootConfiguration: Configuration;
}

/** The current write is durable. */
interface WriteEnded {
  readonly type: 'WriteEnded';
}

/** The current snapshot is durable and in use. */
interface SnapshotWritten {
  readonly type: 'SnapshotWritten';
}

/** A power failure after the first `keptCount` records of the current write have reached the disk. */
export interface Crashed {
  readonly type: 'Crashed';
  readonly keptCount: number;
  /**
   * True if the snapshot being written became durable before the crash, without the server being notified.
   */
  readonly hasSnapshot: boolean;
}

interface Restarted {
  readonly type: 'Restarted';
}

/** Every event that can happen to one server. */
export type LocalEvent = ServerEvent | Timeout | WriteEnded | SnapshotWritten | Crashed | Restarted;

/** The result of one event. */
export interface LocalStep {
  readonly after: LocalState;
  /** The sent messages, in order. */
  readonly sent: readonly Sending[];
  readonly applied: readonly LogEntry[];
  readonly answers: readonly Answer[];
  /** The transitions of the charts that were taken, by their numbers in all-branches.ts. */
  readonly branches: readonly number[];
  readonly touchedTimers: boolean;
  /** An error message if the core has halted or thrown an error, and otherwise null. */
  readonly broken: string | null;
}

/** True if a write is in progress. */
export const hasWriteUnderWay = ({ disk }: LocalState) => disk.underWay > 0;

/** True if the state machine has entries to apply. */
export const isApplying = ({ running, server }: LocalState) =>
  running && server.lastApplied < server.applyingIndex;

/** True if a snapshot is complete, but not yet durable. */
export const hasSnapshotUnderWay = ({ disk }: LocalState) => disk.snapshot?.isWhole === true;

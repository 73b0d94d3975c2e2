/** The contract of the place where a host keeps the data of all its groups. */

import type { Storage } from '../raft/storage/storage.ts';

export interface HostStorage {
  /** The groups that have data, in any order. */
  groupNames(): readonly string[];
  /** The voters with which the group was first opened here. Undefined if it has no data. */
  initialVotersOf(name: string): readonly string[] | undefined;
  /**
   * The storage of a group. Its `open` records the group and these voters durably if the group is new, and
   * rejects with InvalidOptionsError if it was removed. Its `close` calls `onClosed` at the end.
   */
  storageOf(name: string, initialVoters: readonly string[], onClosed: () => void): Storage;
  /** For a group that has data and is closed. Resolves when its removal is durable. */
  remove(name: string): Promise<void>;
  /** To be called when all groups are closed. */
  close(): Promise<void>;
}

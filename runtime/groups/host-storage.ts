/** The storage in which a host keeps the data of all its groups. */

import type { Storage } from '../raft/storage/storage.ts';

export interface HostStorage {
  /** The names of the groups that have data on this host, in any order. */
  groupNames(): readonly string[];
  /** The voters with which the group was first opened on this host. Undefined if it has no data. */
  initialVotersOf(name: string): readonly string[] | undefined;
  /** Whether the group has neither a term nor an entry here, so that it has never voted. */
  isBlank(name: string): boolean;
  wasRemoved(name: string): boolean;
  /** Lets a group that was removed while it was blank be opened again, until the host is closed. */
  allowReuse(name: string): void;
  /**
   * Returns the storage of a group. `Storage.open` persists `name` and `initialVoters` if the group is new,
   * and rejects with InvalidOptionsError if the group was removed. `Storage.close` calls `onClosed` when it
   * is done.
   */
  storageOf(name: string, initialVoters: readonly string[], onClosed: () => void): Storage;
  /** Removes a closed group that has data. Resolves once the removal is durable. */
  remove(name: string): Promise<void>;
  /** Call after all groups are closed. */
  close(): Promise<void>;
}

/** Writes the first snapshot of a Raft group that is restored from a backup. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { type LogIndex, type NodeId, simpleConfiguration, type Term } from '../../generated/vocabulary.ts';
import { allLocks } from '../calls/locks/lock-commands.ts';
import { keysWith } from '../calls/store-keys.ts';
import { SessionMachine } from '../raft/sessions/session-machine.ts';
import type { StateMachine } from '../raft/state-machine.ts';
import type { Storage } from '../raft/storage/storage.ts';
import { deletion } from '../store/build-requests.ts';
import type { ByteString } from '../store/byte-string.ts';
import { KeyValueMachine } from '../store/key-value-machine.ts';
import { NodeSnapshotSink, NodeSnapshotSource } from './node-snapshot.ts';

export interface RestoredGroup {
  /** The snapshot of a NodeMachine. The chunks must stay valid. */
  readonly chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>;
  readonly voters: readonly string[];
  /** The members that become voters once they have the data. The remaining ones stay learners. */
  readonly futureVoters: readonly string[];
  /** The address of each member, by id. */
  readonly members: Readonly<Record<string, string>>;
  /** All fencing tokens of the group will be higher than this. */
  readonly tokenFloor: number;
  /** The keys to add, such as HISTORY_KEY. */
  readonly keys: ReadonlyMap<ByteString, Uint8Array>;
  readonly checksum: Checksum;
}

const TERM = 1 as Term;

/**
 * Writes the group's first snapshot. Its log index and its revision start at `tokenFloor`, because they are
 * the fencing tokens of jobs and of locks. The storage must be open and have no log. After a crash it has the
 * whole snapshot or none.
 */
export async function writeRestoredGroup(storage: Storage, group: RestoredGroup): Promise<void> {
  const index = group.tokenFloor as LogIndex;
  const members = simpleConfiguration(Object.keys(group.members) as NodeId[]);
  const addresses = members.addresses.map(({ id }) => ({ id, address: group.members[id] ?? '' }));
  const voters = members.voters.filter((id) => group.voters.includes(id));
  const learners = members.voters.filter((id) => !voters.includes(id));
  const futureVoters = learners.filter((id) => group.futureVoters.includes(id));
  await storage.write({ termAndVote: { currentTerm: TERM, votedFor: null }, logStart: null, entries: [] });
  const writer = storage.createSnapshot({
    lastIncludedIndex: index,
    lastIncludedTerm: TERM,
    configuration: { ...members, voters, learners, futureVoters, addresses },
  });
  for await (const chunk of restoredSnapshot(group)) await writer.append(chunk);
  await writer.commit();
  await storage.write({ termAndVote: null, logStart: { index, term: TERM, keepsRest: false }, entries: [] });
}

/**
 * Yields the backup's snapshot, without the store's sessions and the old cluster's keys. The application's
 * own snapshot is copied, so its code is not needed.
 */
async function* restoredSnapshot({
  chunks,
  tokenFloor,
  keys,
  checksum,
}: RestoredGroup): AsyncGenerator<Uint8Array> {
  const store = new RestoredStore({ checksum });
  const withSessions = () => new SessionMachine(store) as Required<StateMachine>;
  const own: Uint8Array[] = [];
  const ignore = () => undefined;
  let version = 1;
  const sink = new NodeSnapshotSink({
    machine: { write: (chunk) => void own.push(chunk), finish: ignore, abandon: ignore },
    openStore: () => withSessions().restore(),
    onStoreRestored: ignore,
    checkSupported: ignore,
    onVersion: (restored) => {
      version = restored;
    },
  });
  /** The new store, and what has arrived of the application's snapshot. */
  function* head() {
    sink.finish();
    store.leaveOldCluster(tokenFloor, keys);
    const machine = { next: () => own.shift() ?? null, close: ignore };
    const source = NodeSnapshotSource.of(machine, withSessions().snapshot(), version);
    for (let chunk = source.next(); chunk !== null; chunk = source.next()) yield chunk;
  }
  // The application's snapshot comes last, and may be larger than the memory.
  let isPastStore = false;
  for await (const chunk of chunks) {
    if (isPastStore) yield chunk;
    else sink.write(chunk);
    if (own.length === 0) continue;
    isPastStore = true;
    yield* head();
  }
  if (!isPastStore) yield* head();
}

class RestoredStore extends KeyValueMachine {
  /**
   * Deletes the old cluster's lock requests, members and client addresses, adds the keys, and raises the
   * revision. The requests must go, because their fencing tokens are lower than some that were issued after
   * the backup.
   */
  leaveOldCluster(revision: number, added: RestoredGroup['keys']): void {
    this.withStore(new Uint8Array(0), (store) => {
      for (const keys of [allLocks, keysWith('machines/members/'), keysWith('clients/addresses/')])
        store.deleteRange({ ...deletion(keys.key), ...keys });
      for (const [key, value] of added) store.putPlain(key, value);
      store.skipRevisions(revision - store.revision);
    });
  }
}

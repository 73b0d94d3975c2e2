/** Bugs in hosts and tables. `npm run simulate -- --tables --inject-bug ID` must detect each of them. */

import type { KnownBug } from './known-bug.ts';

const commands = 'runtime/tables/migration-commands.ts';
const rest = 'spec/rules/rest.ts';

const restBugs: readonly KnownBug[] = [
  {
    id: 'lost-connection-wakes-no-group',
    name: 'resting groups are not woken when a connection is lost',
    why: 'The followers of a failed leader never elect a new one (TiKV #16429).',
    path: 'runtime/groups/host-transport.ts',
    from: 'for (const onConnection of this.#connectionWatchers) onConnection(peer);',
    to: 'if (!reachable) return this.calls.onLost(peer);\nfor (const watcher of this.#connectionWatchers) watcher(peer);',
  },
  {
    id: 'closed-group-wakes-no-member',
    name: 'a server that is closed while its host goes on does not wake the other members',
    why: 'They lose no connection, so they never elect a new leader.',
    path: 'runtime/groups/quiescer.ts',
    from: 'this.#wake(peers);',
    to: ';',
  },
  {
    id: 'rests-without-majority',
    name: 'a leader rests although it is cut off',
    why: 'It never steps down, and its application still treats it as the leader.',
    path: rest,
    from: ' && isMajority(state.configuration, new Set([state.id, ...connected]))',
    to: '',
  },
  {
    id: 'last-answer-ends-rest',
    name: 'the answer to its last heartbeat wakes a leader',
    why: 'If the network is slow, a response is always in flight, and no group quiesces.',
    path: rest,
    from: "return type === 'AppendEntriesResponse';",
    to: 'return false;',
  },
  {
    id: 'rests-with-lock',
    name: 'a group rests while a process has one of its locks',
    why: 'The timers that renew and expire the lock are stopped.',
    path: 'runtime/member/raft-node.ts',
    from: ' || this.locks.isUsed',
    to: '',
  },
  {
    id: 'job-trusts-its-timer',
    name: 'a job counts as the only one until a timer or a step ends it',
    why: 'Timers do not fire in a paused process or a quiesced group.',
    path: 'runtime/raft/leadership/job-run.ts',
    from: 'const isHeld = () => this.#isHeld();',
    to: 'const isHeld = () => !this.#isLost;',
  },
];

const tableBugs: readonly KnownBug[] = [
  {
    id: 'serves-before-last-changes',
    name: 'the new part serves before the last changes are copied',
    why: 'Writes that the source shard has acknowledged are lost.',
    path: commands,
    from: '[...last, putState(next)]',
    to: '[putState(next)]',
  },
  {
    id: 'former-stamp-accepted',
    name: 'the new part accepts copies with the stamp of a former leader',
    why: 'A delayed migration write overwrites newer values.',
    path: 'runtime/tables/row-copy.ts',
    from: 'changeIf(target, [this.#isOurs], operations)',
    to: 'changeIf(target, [], operations)',
  },
  {
    id: 'old-part-keeps-places',
    name: 'the old part does not give up the places',
    why: 'Two shards serve the same keys.',
    path: commands,
    from: 'places: without(known.places, places)',
    to: 'places: known.places',
  },
  {
    id: 'sealed-handover-not-continued',
    name: 'the next leader gives up if the old part has given up the places already',
    why: 'No shard serves the key range any more (redis #4937).',
    path: commands,
    from: 'if (succeeded) return revision;',
    to: 'if (succeeded && !isSealed) return revision;',
  },
  {
    id: 'removes-before-records-are-known',
    name: 'a host removes a shard before it has read the records of the directory',
    why: 'A host that has started a minute before the others deletes replicas that are in use.',
    path: 'runtime/tables/local-replicas.ts',
    from: 'await tables.directory.refresh();',
    to: '',
  },
  {
    id: 'removal-not-repeated',
    name: 'a host does not try again to remove a part if the directory has not answered',
    why: 'The shard keeps its memory and its disk space until the table changes.',
    path: 'runtime/tables/local-replicas.ts',
    from: 'this.#tables.isClosed || this.#retire(id)',
    to: 'undefined',
  },
  {
    id: 'changes-one-by-one',
    name: 'changeAll changes its first key in a command of its own',
    why: 'Readers see only some of the changes.',
    path: 'runtime/tables/table-data.ts',
    from: 'const comparisons = changes.flatMap(',
    to: "if (!('expected' in first)) await this.#change(shardKey, success.shift()!);\nconst comparisons = changes.flatMap(",
  },
];

const planner = 'runtime/tables/planner';

const lifeBugs: readonly KnownBug[] = [
  {
    id: 'lost-replica-kept',
    name: 'the replica of a lost host is not replaced',
    why: 'The next failure takes the shard down.',
    path: `${planner}/placement.ts`,
    from: "view.stays(host) && view.replicaState(id, host) !== 'stopped'",
    to: "view.stateOf(host) === 'active'",
  },
  {
    id: 'lost-voter-kept',
    name: 'a lost host keeps its vote in the directory',
    why: 'After a second loss no table opens, and no host can join.',
    path: `${planner}/plan-directory.ts`,
    from: ' ?? changeVoters(view)',
    to: '',
  },
  {
    id: 'shared-group-trails',
    name: 'the directory changes its voters without waiting for the group of locks and maps',
    why: 'A loss of hosts that the directory survives takes all locks and maps with it.',
    path: `${planner}/shared-group.ts`,
    from: '!canFollow(view)',
    to: 'true',
  },
  {
    id: 'planner-never-quiet',
    name: 'the planner moves a replica to a host that has only one fewer',
    why: 'Shards move back and forth for ever.',
    path: `${planner}/placement.ts`,
    from: 'count(this.#replicas, spare) < 2',
    to: 'count(this.#replicas, spare) < 1',
  },
  {
    id: 'removed-before-drained',
    name: 'a retiring host is removed while it still has replicas',
    why: 'With one copy, the shards of that host are lost.',
    path: `${planner}/plan.ts`,
    from: ' && !isUsed && replicas.length === 0 && groups.length === 0',
    to: '',
  },
  {
    id: 'stalled-migration-kept',
    name: 'a migration whose target has no quorum is not cancelled',
    why: 'Its source can never be repaired, split or moved again.',
    path: `${planner}/plan.ts`,
    from: '...cancellations(view),',
    to: '',
  },
  {
    id: 'dropped-shards-stay-open',
    name: 'a table is dropped without closing its shards',
    why: 'A host with a stale record acknowledges writes that no one can read.',
    path: `${planner}/plan.ts`,
    from: 'shards: shards.map(({ id }) => id)',
    to: 'shards: []',
  },
];

const sharedLog = 'runtime/node/storage/shared-log/shared-log.ts';

const dataBugs: readonly KnownBug[] = [
  {
    id: 'record-too-large-to-read',
    name: 'the shared log writes a record that is larger than its reader accepts',
    why: 'After a burst of large writes, hosts refuse their healthy disks.',
    changes: [
      { path: sharedLog, from: 'entriesPerRecord(entries, recordBytes)', to: '[entries]' },
      { path: sharedLog, from: 'withoutSizeLimit(options.codec)', to: 'options.codec' },
    ],
  },
  {
    id: 'only-first-key-checked',
    name: 'changeAll checks only its first key against the key range of the shard',
    why: 'If a split has separated user1 from user1:cart, one of the two writes is lost.',
    path: 'runtime/tables/shard-client.ts',
    from: 'shardKeys.find((each) => !includes(owned, each))',
    to: 'undefined',
  },
  {
    id: 'history-bounded-by-count',
    name: 'the history of a shard is compacted after a number of changes, whatever their size',
    why: 'A large value that is overwritten fills the memory.',
    path: 'runtime/member/shared-store.ts',
    from: 'const isTooLarge =',
    to: 'const isTooLarge = false &&',
  },
  {
    id: 'too-many-changes-sent',
    name: 'changeAll leaves it to the store to refuse too many changes',
    why: 'The error does not name the limit.',
    path: 'runtime/tables/table-data.ts',
    from: 'changes.length > MAX_CHANGES',
    to: 'false',
  },
  {
    id: 'scan-ignores-its-end',
    name: 'a scan reads its last shard to the end',
    why: 'It returns keys outside its range.',
    path: 'runtime/tables/table-scan.ts',
    from: '? end : owned.end',
    to: '? owned.end : owned.end',
  },
  {
    id: 'group-directory-not-synced',
    name: 'the name of the directory of a group is not synced',
    why: 'A power loss loses the snapshot on which the compacted log depends.',
    path: 'runtime/node/storage/shared-log/group-storage.ts',
    from: 'files.flushDirectory(this.#options.directory), ',
    to: '',
  },
  {
    id: 'snapshot-omits-rows',
    name: 'the snapshot of a shard lacks some rows',
    why: 'They are gone when all replicas have restarted.',
    path: 'runtime/store/snapshot-source.ts',
    from: '      yield record;\n',
    to: "      if (!record.key.endsWith('one')) yield record;\n",
  },
];

export const hostBugs: readonly KnownBug[] = [...restBugs, ...tableBugs, ...lifeBugs, ...dataBugs];

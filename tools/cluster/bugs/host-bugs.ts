/** Mistakes in hosts and tables. `npm run simulate -- --tables --inject-bug ID` must find each of them. */

import type { KnownBug } from './known-bug.ts';

const handover = 'runtime/tables/handover.ts';
const rest = 'spec/rules/rest.ts';

const restBugs: readonly KnownBug[] = [
  {
    id: 'lost-connection-wakes-no-group',
    name: 'resting groups are not woken when a connection is lost',
    why: 'The followers of a failed leader elect no other one (TiKV #16429).',
    path: 'runtime/groups/host-transport.ts',
    from: 'onConnection();',
    to: 'if (!reachable) return this.calls.onLost(peer);\nonConnection();',
  },
  {
    id: 'closed-group-wakes-no-member',
    name: 'a server that is closed while its host goes on does not wake the other members',
    why: 'They lose no connection, so they elect no other leader.',
    path: 'runtime/groups/resting-groups.ts',
    from: 'this.#wake(peers);',
    to: ';',
  },
  {
    id: 'rests-without-majority',
    name: 'a leader rests although it is cut off',
    why: 'It never steps down, and its program still treats it as the leader.',
    path: rest,
    from: ' && isMajority(state.configuration, new Set([state.id, ...connected]))',
    to: '',
  },
  {
    id: 'last-answer-ends-rest',
    name: 'the answer to its last heartbeat wakes a leader',
    why: 'If the network is slow, an answer is always in flight, and no group rests.',
    path: rest,
    from: "return type === 'AppendEntriesResponse';",
    to: 'return false;',
  },
  {
    id: 'rests-with-lock',
    name: 'a group rests while a process has one of its locks',
    why: 'The timers that renew and expire the lock stand still.',
    path: 'runtime/shared/raft-node.ts',
    from: ' || this.locks.isUsed',
    to: '',
  },
  {
    id: 'job-trusts-its-timer',
    name: 'a job counts as the only one until a timer or a step ends it',
    why: 'Timers stand still in a paused process and in a resting group.',
    path: 'runtime/raft/leadership/job-run.ts',
    from: 'const isHeld = () => this.#isHeld();',
    to: 'const isHeld = () => !this.#isLost;',
  },
];

const tableBugs: readonly KnownBug[] = [
  {
    id: 'serves-before-last-changes',
    name: 'the new part serves before the last changes are copied',
    why: 'Writes that the old part has acknowledged are lost.',
    path: handover,
    from: '[...last, putState(next)]',
    to: '[putState(next)]',
  },
  {
    id: 'former-stamp-accepted',
    name: 'the new part accepts copies with the stamp of a former leader',
    why: 'A late copy overwrites newer values.',
    path: handover,
    from: 'changeIf(target, [isOurs], operations)',
    to: 'changeIf(target, [], operations)',
  },
  {
    id: 'old-part-keeps-places',
    name: 'the old part does not give up the places',
    why: 'Two parts answer for the same keys.',
    path: handover,
    from: 'places: without(known.places, places)',
    to: 'places: known.places',
  },
  {
    id: 'sealed-handover-not-continued',
    name: 'the next leader gives up if the old part has given up the places already',
    why: 'No part answers for them any more (redis #4937).',
    path: handover,
    from: 'return succeeded ? revision : null;',
    to: 'return succeeded && !isSealed ? revision : null;',
  },
  {
    id: 'removes-before-records-are-known',
    name: 'a host removes a part when it has applied the directory, before it has read the records',
    why: 'A host that has started a minute before the others deletes copies that are in use.',
    path: 'runtime/tables/host-tables.ts',
    from: 'await this.#readRecords();',
    to: 'if (!(await this.#directory.sharedStore.isUpToDate())) return;',
  },
  {
    id: 'removal-not-repeated',
    name: 'a host does not try again to remove a part if the directory has not answered',
    why: 'The part keeps its memory and its disk space until the table changes.',
    path: 'runtime/tables/host-tables.ts',
    from: 'this.isClosed || this.#retire(id)',
    to: 'undefined',
  },
  {
    id: 'changes-one-by-one',
    name: 'changeAll changes its first key in a command of its own',
    why: 'Readers see a part of the changes.',
    path: 'runtime/tables/table.ts',
    from: 'const comparisons = changes.flatMap(',
    to: "if (!('expected' in first)) await this.#change(place, success.shift()!);\nconst comparisons = changes.flatMap(",
  },
];

export const hostBugs: readonly KnownBug[] = [...restBugs, ...tableBugs];

/** Bugs around the protocol. Random seeds of `npm run simulate -- --tables` must detect each of them. */

import type { KnownBug } from './known-bug.ts';

export const promiseBugs: readonly KnownBug[] = [
  {
    id: 'cut-log-accepted',
    name: 'a log that was cut short is taken for a torn write',
    why: 'The server serves a part of its data, without a word.',
    simulation: { mode: 'tables', check: 'storage', firstSeed: 44 },
    changes: [
      { path: 'runtime/node/storage/log/log-replay.ts', from: 'bytes.length < segmentBytes', to: 'false' },
      {
        path: 'runtime/node/storage/log/log-recovery.ts',
        from: 'replay.nextSequence <= lastSequence',
        to: 'false',
      },
    ],
  },
  {
    id: 'status-ignores-health',
    name: 'the status of hosts reports only those that are unreachable',
    why: 'It says "No problems" while a host cannot serve.',
    simulation: { mode: 'tables', check: 'status', firstSeed: 1 },
    path: 'runtime/tables/tables-status.ts',
    from: '[...causes, ...symptoms]',
    to: 'causes',
  },
  {
    id: 'gaps-fill-quota',
    name: 'the gaps between values count towards the quota',
    why: 'A store whose values are overwritten stays full although it has room.',
    simulation: { mode: 'tables', check: 'space', firstSeed: 337 },
    changes: [
      {
        path: 'runtime/member/store-quota.ts',
        from: 'return dataBytes >=',
        to: 'return this.#store.storeBytes - historyBytes >=',
      },
      { path: 'runtime/member/node-machine.ts', from: 'this.localStore.quota.limitGaps();', to: '' },
    ],
  },
  {
    id: 'expired-job-succeeds',
    name: 'a job that ends because its lease has expired counts as done',
    why: 'No server runs it again.',
    simulation: { mode: 'tables', check: 'job', firstSeed: 6 },
    path: 'runtime/raft/leadership/job-run.ts',
    from: 'if (this.#hasExpired) this.check();',
    to: '',
  },
  {
    id: 'hosts-not-invited',
    name: 'a host opens the internal groups only if its own program uses them',
    why: 'A rolling deploy that begins to use a lock or a table waits for ever at its first host.',
    simulation: { mode: 'tables', check: 'life', firstSeed: 1 },
    path: 'runtime/tables/internal-groups.ts',
    from: '!fits ||',
    to: 'true ||',
  },
  {
    id: 'uncommitted-join-trusted',
    name: 'a new host stops asking to join once its own log lists it',
    why: 'If that entry is lost with the leader, the host waits for ever.',
    simulation: { mode: 'tables', check: 'ready', firstSeed: 1 },
    path: 'runtime/tables/join.ts',
    from: '!directory.isRunning || isSettled()',
    to: 'true',
  },
  {
    id: 'ready-without-leader',
    name: 'a host is ready as long as it runs',
    why: 'A rolling deploy goes on although the cluster cannot serve.',
    simulation: { mode: 'tables', check: 'ready', firstSeed: 1 },
    path: 'runtime/groups/raft-host.ts',
    from: ' && Object.keys(this.healthProblems).length === 0',
    to: '',
  },
  {
    id: 'node-ready-without-leader',
    name: 'a node is ready although it knows no leader',
    why: 'A rolling deploy goes on although the cluster cannot serve.',
    simulation: { mode: 'tables', check: 'ready', firstSeed: 3 },
    path: 'runtime/member/raft-node.ts',
    from: "if (!this.reachesLeader()) return 'noLeader';",
    to: '',
  },
  {
    id: 'shortage-remembered',
    name: 'a preallocation that has found no file descriptor is not repeated',
    why: 'The server stops a whole segment later, with a healthy disk.',
    simulation: { mode: 'tables', check: 'stopped', firstSeed: 1 },
    changes: [
      {
        path: 'runtime/node/storage/log/segment-supply.ts',
        from: 'null && isShortage(this.#failure)',
        to: 'null && isFullDisk(this.#failure)',
      },
      {
        path: 'runtime/node/storage/log/log-writer.ts',
        from: 'throw isShortage(cause) ? this.#diskFull(cause) : cause;',
        to: "throw cause.code === 'ENOSPC' ? this.#diskFull(cause) : cause;",
      },
    ],
  },
];

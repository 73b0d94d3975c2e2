/** Short runs of three hosts, each with only the groups and faults that one promise is about. */

import { defaultCompactionLimits } from '../../../../runtime/raft/raft-node-options.ts';
import {
  drawHostsPlan,
  type HostFault,
  type HostsPlan,
  type PlannedGroup,
  type TablePlan,
} from '../../../../tools/verification/simulate/hosts/hosts-plan.ts';
import type { LifeStep } from '../../../../tools/verification/simulate/hosts/life-plan.ts';

interface Story {
  readonly promise: string;
  /** The id of the bug that breaks the promise. */
  readonly bug: string;
  readonly planOf: (seed: number) => HostsPlan;
}

function story(seed: number, changes: Partial<HostsPlan>): HostsPlan {
  const drawn = drawHostsPlan(seed, changes.ticks ?? 0, { hosts: 'groups', servers: 3 });
  const faultRates = { ...drawn.faultRates, drop: 0, mostDrift: 0, mostWriteTicks: 3, mostDelayTicks: 5 };
  const quiet = { groups: [], schedule: [], outageTicks: 0, undisturbedTicks: 0, usualDelayTicks: 1 };
  const release = { usesTable: Boolean(changes.table), usesShared: Boolean(changes.life) };
  const start = { startTicks: [], firstCallTick: 0, bytesPerTick: Number.POSITIVE_INFINITY, release };
  return { ...drawn, ...quiet, ...start, faultRates, ...changes };
}

const defaultLimits = {
  groupLimits: { compactionLimits: defaultCompactionLimits, batchLimits: {}, flowLimits: {} },
  logLimits: { segmentBytes: 2 ** 22, spareBytes: 2 ** 24, recordBytes: 2 ** 20 },
};

const members = ['h1', 'h2', 'h3'];
const group = (use: PlannedGroup['use']) => ({ groups: [{ name: use, members, use }] });

function fault(kind: HostFault['kind'], atTick = 0, ticks = 0): HostFault {
  const cut = { shape: 'isolate', server: 0, other: 1, sides: 0 } as const;
  return { ...cut, number: 0, kind, atTick, ticks, aimsAtHandover: true, effects: 0 };
}

const isolated = (server: number) => ({ ...fault('partition', 0, 500), server, aimsAtHandover: false });

const atRest = (kind: HostFault['kind']) => (seed: number) =>
  story(seed, { ...group('idle'), faultAtRest: fault(kind) });

/** Its parts are split, united and moved all the time. */
function table(ticks: number, changes: Partial<TablePlan> = {}): Partial<HostsPlan> {
  const options = { splitBy: 'range', keepTogether: '/' } as const;
  const usual = {
    options,
    clients: 3,
    families: 2,
    width: 2,
    valueBytes: 0,
    burstWrites: 0,
    overlappingWrites: 0,
    mostThinkTicks: 20,
    mostOperatorTicks: 100,
  };
  return { ticks, busyTicks: ticks, table: { ...usual, ...changes } };
}

/** The plan that `npm run simulate -- --tables --servers 3 --ticks 2000` draws, without any change. */
const drawn = (seed: number) => drawHostsPlan(seed, 2000, { hosts: 'tables', servers: 3 });

/** The plan of `npm run simulate -- --tables --ticks 10000`, which has an operator. */
const drawnWithOperator = (seed: number) => drawHostsPlan(seed, 10_000, { hosts: 'tables' });

/** All hosts run, but two have closed a group for long. */
function withoutMajority(seed: number): HostsPlan {
  const closed = (server: number) => ({
    ...fault('closedGroups', 1000, 14_000),
    server,
    aimsAtHandover: false,
  });
  const release = { usesTable: false, usesShared: true };
  return story(seed, { ...group('idle'), release, ticks: 15_000, schedule: [1, 2].map(closed) });
}

/** Three founders and a fourth host, without clients. */
function life(seed: number, steps: readonly LifeStep[]): HostsPlan {
  const changes = {
    hosts: [...members, 'h4'],
    life: { founders: 3, steps },
    lostAfterMs: 1000,
    workTicks: 20_000,
  };
  return story(seed, { ...table(0, { clients: 0, mostOperatorTicks: 1e6 }), ...changes });
}

const join = { kind: 'join', host: 3 } as const;
const lose = { kind: 'lose', host: 0 } as const;

export const stories: readonly Story[] = [
  {
    promise: 'a resting group replaces a leader whose process is paused, without a request',
    bug: 'lost-connection-wakes-no-group',
    planOf: atRest('pause'),
  },
  {
    promise: 'a resting group replaces a leader that its program has closed, without a request',
    bug: 'closed-group-wakes-no-member',
    planOf: atRest('closedGroups'),
  },
  {
    promise: 'the leader of a resting group steps down if it is cut off (thesis §6.2)',
    bug: 'rests-without-majority',
    // The hosts connect late, so the leader looks at its groups soon after it has missed an answer.
    planOf: (seed) => ({ ...atRest('partition')(seed), ticks: 500, schedule: [0, 1].map(isolated) }),
  },
  {
    promise: 'a group rests although an answer takes longer than a heartbeat interval',
    bug: 'last-answer-ends-rest',
    // The hosts first found the directory, in several slow round trips.
    planOf: (seed) => ({ ...atRest('crash')(seed), usualDelayTicks: 30, ticks: 2000, workTicks: 1600 }),
  },
  {
    promise: 'a job keeps its lock in a group that is not used otherwise',
    bug: 'rests-with-lock',
    planOf: (seed) => story(seed, { ...group('locks'), faultAtRest: fault('crash') }),
  },
  {
    promise: 'the job of a paused leader knows that another one may run (thesis §6.4.1)',
    bug: 'job-trusts-its-timer',
    planOf: (seed) =>
      story(seed, {
        ...group('rivals'),
        ticks: 4000,
        schedule: [{ ...fault('pause', 2000, 2000), aimsAtHandover: false }],
      }),
  },
  {
    promise: 'a handover loses no write',
    bug: 'serves-before-last-changes',
    planOf: (seed) => story(seed, table(1500)),
  },
  {
    promise: 'a former leader that goes on with a handover overwrites nothing',
    bug: 'former-stamp-accepted',
    planOf: (seed) =>
      story(seed, {
        ...table(6000, { families: 4, mostOperatorTicks: 1500 }),
        eagerTurns: true,
        // The next leader waits two seconds for the paused one, before it makes its own attempt.
        schedule: [{ ...fault('pause', 1200, 3400), sides: 1 }],
      }),
  },
  {
    promise: 'at most one part answers for a place',
    bug: 'old-part-keeps-places',
    planOf: (seed) => story(seed, table(1500, { clients: 0 })),
  },
  {
    promise: 'the next leader ends a handover after the old part has given up its places',
    bug: 'sealed-handover-not-continued',
    planOf: (seed) =>
      story(seed, {
        ...table(1500, { clients: 0 }),
        schedule: [{ ...fault('crash', 1000, 300), sides: seed }],
        workTicks: 1000,
      }),
  },
  {
    promise: 'a host that starts a minute before the others keeps its parts',
    bug: 'removes-before-records-are-known',
    planOf: (seed) =>
      story(seed, { ...table(1500, { clients: 0, mostOperatorTicks: 1e6 }), outageTicks: 60_500 }),
  },
  {
    promise: 'a part that was given up is removed, also if the directory did not answer at first',
    bug: 'removal-not-repeated',
    planOf: (seed) =>
      story(seed, { ...table(1500, { clients: 0 }), outageTicks: 66_000, awaitsRemoval: true }),
  },
  {
    promise: 'readers see all changes of changeAll, or none',
    bug: 'changes-one-by-one',
    planOf: (seed) => story(seed, table(1500, { mostOperatorTicks: 1e6 })),
  },
  {
    promise: 'the writes of a host to one key keep their order',
    bug: 'row-writes-overlap',
    planOf: (seed) => story(seed, table(3000, { clients: 1, overlappingWrites: 3 })),
  },
  {
    promise: 'the writes of a host to one key of a map keep their order during a handover',
    bug: 'map-writes-overlap',
    planOf: (seed) => story(seed, { ...group('map'), ticks: 10_000 }),
  },
  {
    promise: 'an async update takes effect after the earlier writes of its key',
    bug: 'async-update-overtakes',
    planOf: (seed) => story(seed, { ...group('map'), ticks: 5000 }),
  },
  {
    promise: 'a migration to another host does not hold back its own copy',
    bug: 'copy-held-back',
    planOf: (seed) => {
      const options = { splitBy: 'range', keepTogether: '/', partBytes: 8192, copies: 1 } as const;
      const large = { options, clients: 1, valueBytes: 1_000_000, burstWrites: 7, mostThinkTicks: 1e6 };
      return story(seed, { ...table(2000, { ...large, mostOperatorTicks: 1e6 }), ...defaultLimits });
    },
  },
  {
    promise: 'a lock is kept for the writes that its job has made to other groups',
    bug: 'group-keeps-own-writes',
    planOf: (seed) =>
      story(seed, { ...group('idle'), release: { usesTable: false, usesShared: true }, ticks: 3000 }),
  },
  {
    promise: 'the replicas of a lost host are replaced',
    bug: 'lost-replica-kept',
    planOf: (seed) => life(seed, [lose, join]),
  },
  {
    promise: 'a lost host is replaced as a voter of the directory',
    bug: 'lost-voter-kept',
    planOf: (seed) => life(seed, [lose, { kind: 'remove', host: 0 }, join]),
  },
  {
    promise: 'locks and maps survive the loss of the only founder as soon as the directory does',
    bug: 'shared-group-trails',
    planOf: (seed) => ({
      ...life(seed, []),
      life: { founders: 1, steps: [{ kind: 'join', host: 1 }, { kind: 'join', host: 2 }, lose, join] },
      ticks: 3000,
    }),
  },
  {
    promise: 'the planner is quiet once the hosts are balanced',
    bug: 'planner-never-quiet',
    planOf: (seed) => ({ ...life(seed, [join]), workTicks: 8000, usualDelayTicks: 30 }),
  },
  {
    promise: 'a host retires without taking the only replica of a shard with it',
    bug: 'removed-before-drained',
    planOf: (seed) => life(seed, [join, { kind: 'configure', copies: 1 }, { kind: 'retire', host: 0 }]),
  },
  {
    promise: 'a move to a lost host is cancelled',
    bug: 'stalled-migration-kept',
    planOf: (seed) => life(seed, [join, lose]),
  },
  {
    promise: 'no shard of a dropped table serves a key',
    bug: 'dropped-shards-stay-open',
    planOf: (seed) => life(seed, [{ kind: 'drop' }]),
  },
  {
    promise: 'a host reads every record that it has written',
    bug: 'record-too-large-to-read',
    planOf: (seed) => {
      const large = { valueBytes: 2_000_000, burstWrites: 6, mostOperatorTicks: 1e6 };
      // A follower that was cut off gets a whole burst in one message.
      const limits = { batchLimits: { maxBatchBytes: 2 ** 24 }, flowLimits: { maxInFlightBytes: 2 ** 25 } };
      const groupLimits = { ...defaultLimits.groupLimits, ...limits };
      const schedule = [{ ...fault('partition', 300, 2000), server: 2, aimsAtHandover: false }];
      return story(seed, { ...table(3000, large), ...defaultLimits, groupLimits, schedule });
    },
  },
  {
    promise: 'changeAll writes no row outside its shard, wherever the table is split',
    bug: 'only-first-key-checked',
    planOf: (seed) => story(seed, table(1500)),
  },
  {
    promise: 'the memory of a shard is bounded by its rows and its limits',
    bug: 'history-bounded-by-count',
    planOf: drawn,
  },
  {
    promise: 'without faults, a call succeeds or names a documented limit',
    bug: 'too-many-changes-sent',
    planOf: drawn,
  },
  {
    promise: 'a scan has only the keys of its range',
    bug: 'scan-ignores-its-end',
    planOf: (seed) => story(seed, table(1000, { mostOperatorTicks: 1e6 })),
  },
  {
    promise: 'a healthy disk opens after a power loss',
    bug: 'group-directory-not-synced',
    planOf: (seed) => {
      const plan = story(seed, {
        ...table(1000, { mostOperatorTicks: 1e6 }),
        logLimits: defaultLimits.logLimits,
        // The log stays, or the replica would count as damaged, and be replaced.
        groupLimits: {
          ...defaultLimits.groupLimits,
          compactionLimits: { ...defaultCompactionLimits, maxEntries: 20 },
        },
        // After a second, the host creates groups.log, which syncs the same directory.
        schedule: [{ ...fault('powerLoss', 950, 50), aimsAtHandover: false }],
      });
      return { ...plan, faultRates: { ...plan.faultRates, lostWrites: 'all' } };
    },
  },
  {
    promise: 'all data is there after an orderly restart',
    bug: 'snapshot-omits-rows',
    planOf: (seed) => story(seed, table(1000, { mostOperatorTicks: 1e6 })),
  },
  {
    promise: 'a log that has lost acknowledged entries is refused',
    bug: 'cut-log-accepted',
    planOf: drawnWithOperator,
  },
  {
    promise: 'the status reports a host that is not ready',
    bug: 'status-ignores-health',
    planOf: withoutMajority,
  },
  {
    promise: 'a host that is ready has a leader',
    bug: 'ready-without-leader',
    planOf: withoutMajority,
  },
  {
    promise: 'a job that outlives its lease runs again',
    bug: 'expired-job-succeeds',
    planOf: (seed) => story(seed, { ...group('rivals'), ticks: 4000 }),
  },
  {
    promise: 'a rolling deploy can begin to use a lock or a table',
    bug: 'hosts-not-invited',
    // With a group of the application, the hosts would have a directory already.
    planOf: (seed) => ({
      ...life(seed, [{ kind: 'deploy', release: { usesTable: true, usesShared: true } }]),
      hosts: members,
      release: { usesTable: false, usesShared: false },
    }),
  },
  {
    promise: 'a host joins although the entry that adds it is lost',
    bug: 'uncommitted-join-trusted',
    planOf: (seed) =>
      story(seed, {
        ...table(6000, { clients: 1, mostThinkTicks: 1000, mostOperatorTicks: 6000 }),
        hosts: [...members, 'h4'],
        joinTick: 3000,
        // In some seeds, h1 leads the directory.
        schedule: [{ ...isolated(0), shape: 'split', sides: 0b1001, atTick: 2990, ticks: 3000 }],
      }),
  },
  {
    promise: 'a node that is ready has a leader',
    bug: 'node-ready-without-leader',
    planOf: (seed) => ({
      ...drawHostsPlan(seed, 12_000, { deploys: true, servers: 3 }),
      schedule: [{ ...isolated(0), atTick: 2000, ticks: 10_000 }],
    }),
  },
  {
    promise: 'a host outlasts a moment without file descriptors',
    bug: 'shortage-remembered',
    planOf: (seed) =>
      story(seed, {
        ...table(8000, { valueBytes: 100, mostThinkTicks: 100, mostOperatorTicks: 1e6 }),
        logLimits: { ...defaultLimits.logLimits, segmentBytes: 2 ** 15 },
        schedule: [0, 1, 2].map((server) => ({
          ...fault('noFiles', 2000, 1000),
          server,
          aimsAtHandover: false,
        })),
      }),
  },
  {
    promise: 'a store is full only if its live data fills it',
    bug: 'gaps-fill-quota',
    planOf: (seed) => drawHostsPlan(seed, 10_000, { deploys: true }),
  },
];

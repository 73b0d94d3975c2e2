/** The bounds of `--slow`: how slow links and disks may be, and how soon the cluster must respond. */

import { defined } from '../../../../runtime/base/assert.ts';
import { defaultCompactionLimits, defaultTimers } from '../../../../runtime/raft/raft-node-options.ts';
import { SeededRandom } from '../../../lib/seeded-random.ts';
import { drawDeploys } from '../deploys/deploy-plan.ts';

const { electionTimeoutMs } = defaultTimers;

const ROUND_TRIP_TICKS = [2, 2, 40, 150, electionTimeoutMs / 2];
/** 5 Mbit/s, 20 Mbit/s and 1 Gbit/s. */
const BYTES_PER_TICK = [625, 2500, 125_000];
const NEAR_LINK = { bytesPerTick: 125_000, roundTripTicks: 2 };
export const MAX_SYNC_TICKS = 2000;
export const LARGE_BYTES = 1_000_000;
/** All writers together. It takes the narrowest link 16 s. */
export const IMPORT = { values: 200, valueBytes: 50_000, maxTicks: 300_000 };
const WRITER_COUNTS = [4, 10, 40];

/**
 * A disk that becomes slow first has syncs of `syncTicks`, for `ticks`. The log syncs small batches on the
 * event loop until it has seen a slow sync, so a longer first one would be a pause of the whole process.
 */
export const ONSET = { syncTicks: 150, ticks: 2000 };

export interface SlowPlan {
  readonly roundTripTicks: number;
  /** The numbers of the members that share a data centre: none, or a majority. Their links are not slow. */
  readonly near: readonly number[];
  /** A host counts as a follower if it leads no group. */
  readonly slowDisks: 'none' | 'all' | 'followers' | 'one';
  /** The duration of each sync on the slowest disk; 0 if none is slow. */
  readonly syncTicks: number;
  /** By member, the share of that duration, if the followers' disks are slow. */
  readonly syncShares: readonly number[];
  readonly writerCount: number;
  /** At a distant member, each value has a writer of its own, so all are uploaded at once. */
  readonly writersAt: 'oneMember' | 'distantMember' | 'allMembers';
  /** How the leader of the first group fails after the import. With `import`, it may be killed during it. */
  readonly ending: 'import' | 'kill' | 'slowDisk' | 'hungDisk';
}

interface Links {
  readonly slow?: SlowPlan;
  readonly bytesPerTick: number;
}

interface Windows {
  readonly groupLimits: { readonly flowLimits: { readonly maxInFlightMessages?: number } };
}

/** The slowest link between these members. */
export function linkOf({ slow, bytesPerTick }: Links, members: readonly number[]): typeof NEAR_LINK {
  const { near, roundTripTicks } = defined(slow);
  return members.every((member) => near.includes(member)) ? NEAR_LINK : { bytesPerTick, roundTripTicks };
}

/**
 * The TTL that "Slow links" in docs/limits.md asks for. It depends on the links and disks of the leader's
 * majority, and not on the holder's. A failover adds its own time, and may make the slowest member count.
 */
export function lockTtlMs(plan: Links & Windows, leader: number, hasFailover: boolean): number {
  const slow = defined(plan.slow);
  const { bytesPerTick } = hasFailover ? plan : linkOf(plan, [leader]);
  const syncTicks = slow.slowDisks === 'one' && !hasFailover ? 0 : slow.syncTicks;
  const commitTicks = 2 * slow.roundTripTicks + 2 * syncTicks;
  // The smallest queue of a writer has room for two values.
  const bytes = Math.min(2 * slow.writerCount, IMPORT.values) * IMPORT.valueBytes;
  const windowBytes = plan.groupLimits.flowLimits.maxInFlightMessages === undefined ? 8 * 2 ** 20 : 2 ** 20;
  const queuedTicks = bytes / bytesPerTick + (bytes / windowBytes) * commitTicks + 2500;
  const failoverTicks = hasFailover ? deadlinesOf(slow).takeover : 0;
  return Math.ceil(2.5 * (queuedTicks + commitTicks + failoverTicks));
}

export const deadlinesOf = ({ roundTripTicks, syncTicks, slowDisks }: SlowPlan) => ({
  // A read may wait for the round before its own, for a first slow sync, and for the leader's own log.
  read:
    50 +
    2 * roundTripTicks +
    Math.min(syncTicks, ONSET.syncTicks) +
    (slowDisks === 'all' ? 3 * syncTicks : 0),
  // In addition to `read`: the request for the read index, and the follower's own first slow sync.
  forwarding: 50 + roundTripTicks + Math.min(syncTicks, ONSET.syncTicks),
  // The hint, both rounds of votes, the first entry and the write take a round trip or two each. The votes
  // take four syncs, and the two entries up to two each, behind a compaction that takes two more.
  takeover: electionTimeoutMs / 4 + 8 * roundTripTicks + 10 * syncTicks,
  // One more for each member that has not waited for slower voters: a timeout, and both rounds of votes.
  election: 2 * electionTimeoutMs + 2 * roundTripTicks + 4 * syncTicks,
  // A leader excuses its disk for up to 16 periods if commits were slow, even because of the link.
  transfer: ONSET.ticks + 20 * electionTimeoutMs + 8 * roundTripTicks + 12 * syncTicks,
});

/**
 * The faults, the groups and the limits that replace those of a plan. Half of the seeds keep the default
 * limits.
 */
export function drawSlowness<Id>(seed: number, hosts: readonly Id[]) {
  const random = new SeededRandom(seed, 'slow');
  const members = hosts.slice(0, random.pick([3, 3, 5]));
  const isOnNodes = random.chance(0.5);
  const ending = random.pick(['import', 'kill', 'kill', 'slowDisk', 'hungDisk'] as const);
  // A leader with a slow disk must yield only to members with faster ones.
  const slowDisks =
    ending === 'slowDisk' ? 'none' : random.pick(['none', 'all', 'all', 'followers', 'one'] as const);
  const syncTicks = slowDisks === 'none' ? 0 : random.pick([150, 600, 900, MAX_SYNC_TICKS]);
  // With fewer groups than hosts, some host leads none.
  const groups = members
    .slice(1, 4)
    .map((_, at) => ({ name: `map-${at + 1}`, members, use: 'map' as const }));
  const isLogShort = random.chance(0.5);
  const compactionLimits = {
    ...defaultCompactionLimits,
    ...(isLogShort && { maxEntries: 20, keptEntries: 5 }),
  };
  // A follower needs a snapshot only if it lags by more than the window.
  const flowLimits = isLogShort ? { maxInFlightMessages: 4 } : {};
  const writerCount = random.fork('writers').pick(WRITER_COUNTS);
  const roundTripTicks = random.pick(ROUND_TRIP_TICKS);
  const unequal = drawUnequal(random.fork('unequal'), members.length);
  return {
    slow: { roundTripTicks, slowDisks, syncTicks, writerCount, ending, ...unequal },
    bytesPerTick: random.pick(ending === 'import' ? BYTES_PER_TICK.slice(0, 2) : BYTES_PER_TICK),
    hosts: members,
    groups: isOnNodes ? [] : groups,
    deploys: isOnNodes ? { ...drawDeploys(random), isOnNodes } : null,
    release: { usesTable: false, usesShared: false },
    groupLimits: { compactionLimits, batchLimits: {}, flowLimits },
    logLimits: { segmentBytes: isOnNodes ? 2 ** 24 : 2 ** 23 },
    usualDelayTicks: 1,
    firstCallTick: 0,
    schedule: [],
  };
}

function drawUnequal(random: SeededRandom, memberCount: number) {
  const numbers = Array.from({ length: memberCount }, (_, number) => number);
  const nearCount = random.pick([0, 0, memberCount - 1, (memberCount + 1) / 2]);
  const near = random.sample(numbers, nearCount);
  const syncShares = numbers.map(() => random.pick([1, 1, 0.5, 0.1]));
  const writersAt = random.pick([nearCount > 0 ? 'distantMember' : 'oneMember', 'allMembers'] as const);
  return {
    near,
    syncShares,
    writersAt,
    ...(writersAt === 'distantMember' && { writerCount: IMPORT.values }),
  };
}

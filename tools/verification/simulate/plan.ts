/**
 * Derives the plan of a run from its seed: the cluster, the workload, the rates of random faults, and the
 * fault schedule.
 */

import { MESSAGE_LAYOUTS } from '../../../generated/messages/peer-codec.ts';
import type { CompactionLimits, FlowLimits } from '../../../generated/vocabulary.ts';
import type { LeaseReads } from '../../../runtime/raft/requests/lease-reads.ts';
import { SeededRandom } from '../../lib/seeded-random.ts';
import { type Fault, type FaultClass, faultClasses } from './faults.ts';
import {
  drawLeaseFaults,
  drawLostDisks,
  drawOtherEvents,
  drawSchedule,
  type ScheduleOptions,
} from './schedule.ts';
import {
  drawLeaderPauses,
  drawStoreLeases,
  STORE_LEASE_DRIFT,
  type StoreLeasePlan,
} from './store-leases/lease-plan.ts';

/** The probabilities and sizes of random faults. 0 switches a fault off. */
export interface FaultRates {
  /** The probability that a packet is lost. */
  readonly drop: number;
  /** The probability that a packet arrives twice. */
  readonly duplicate: number;
  /** Maximum ticks between the two copies of a packet. */
  readonly mostEchoTicks: number;
  /** The probability that a packet may overtake earlier ones. It then takes up to four times as long. */
  readonly reorder: number;
  /** The probability that a packet arrives although its receiver or sender has restarted. */
  readonly stale: number;
  /** The maximum latency of a packet, in ticks; at least 1. */
  readonly mostDelayTicks: number;
  /** The maximum latency of a write, in ticks. With 0, the write completes before `write` returns. */
  readonly mostWriteTicks: number;
  /** What a crash loses of the current write: all of it, nothing, or any suffix. */
  readonly lostWrites: 'all' | 'none' | 'any';
  /** Maximum delay of a timer, in ticks. */
  readonly mostLateTicks: number;
  /** Maximum clock drift, as a fraction. */
  readonly mostDrift: number;
}

/**
 * Clients with sessions. Their calls are applied exactly once, however often they are retried. @thesis §6.3
 */
export interface SessionPlan {
  /** Maximum open sessions. It is small, so that sessions expire often. */
  readonly maxSessions: number;
  /** The fraction of the clients that have a session. */
  readonly share: number;
}

/** Low byte limits. Value sizes range up to and just past them. */
export interface SizePlan {
  readonly maxBatchBytes: number;
  readonly requestLimits: { readonly maxRequestBytes: number; readonly maxOpenBytes: number };
  /** Clients make calls only at ticks that are multiples of this, so that the calls arrive in bursts. */
  readonly burstTicks: number;
}

export interface Plan {
  readonly seed: number;
  /** True if internal invariants are not checked, but only safety and liveness. */
  readonly onlyHarm: boolean;
  /** The length of the run. The last fault-free phase comes after it. */
  readonly ticks: number;
  /** The number of servers in the first configuration. */
  readonly servers: number;
  /** The number of servers that may join later. */
  readonly spares: number;
  readonly clients: number;
  readonly keys: number;
  /** True if clients mostly call the same server. A server that is cut off then gets many calls. */
  readonly clientsKeepServer: boolean;
  /** Maximum ticks between two calls of a client. */
  readonly mostThinkTicks: number;
  readonly electionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  readonly requestTimeoutMs: number;
  readonly maxBatchEntries: number;
  readonly flowLimits: FlowLimits;
  readonly compactionLimits: CompactionLimits;
  /**
   * By server number: the leadership priorities that this server is configured with. The servers may
   * disagree. Empty without priorities.
   */
  readonly priorities: readonly Priorities[];
  /** Null if every read uses ReadIndex. Otherwise clocks stay within the given drift and never jump. */
  readonly leaseReads: LeaseReads | null;
  /** Set in some seeds with `leaseReads`: each start of a server draws its election timeout and read mode. */
  readonly variesLeases?: true;
  /**
   * With `isExpress`, express messages overtake the others. With `hints`, peers are reported as gone: those
   * that have crashed, and at random those that are alive.
   */
  readonly transport: { readonly isExpress: boolean; readonly hints: boolean };
  /** The probability that a call compacts the store. Otherwise snapshots would grow without bound. */
  readonly compactionChance: number;
  /** Absent in most seeds: then no client has a session. */
  readonly sessions?: SessionPlan;
  /**
   * Absent in most seeds: then no client holds store leases. Otherwise the clocks stay within the drift that
   * these leases allow, and never jump.
   */
  readonly storeLeases?: StoreLeasePlan;
  /**
   * Set in a few seeds, in which applications in the server processes use locks. Clocks behave as for
   * `storeLeases`.
   */
  readonly usesLocks?: true;
  /**
   * The state machine needs 1 to `mostTicks` ticks for some commands, and blocks its server. Absent in most
   * seeds.
   */
  readonly slowMachine?: { readonly chance: number; readonly mostTicks: number };
  /** Absent in most seeds: then values have a few bytes. */
  readonly sizes?: SizePlan;
  /** True if all messages pass through the codec, which doubles the CPU time of a run. */
  readonly encoded: boolean;
  /**
   * Absent in most seeds: then the cluster has the latest version. Otherwise it starts at the version `from`.
   * At `atTick`, the next server that sends learns of the latest one, and the others learn it from messages.
   */
  readonly upgrade?: { readonly from: number; readonly atTick: number };
  /** True if a server runs its deferred work after every event instead of once per tick. */
  readonly eagerTurns: boolean;
  readonly faultRates: FaultRates;
  readonly schedule: readonly Fault[];
  /** Ticks between two fault-free phases. Each phase lasts until the cluster has recovered. */
  readonly faultFreeEveryTicks: number;
  /** The servers that stay broken in each fault-free phase, in turn. */
  readonly brokenMinorities: readonly BrokenMinority[];
}

/**
 * How a server stays broken. `deaf`: it sends but receives nothing. `stalled`: its writes never end.
 * `returning`: it is isolated until the others have recovered, and comes back with a newer term. `cutOff`: it
 * loses its connection to the leader when all have recovered. `deaf` is listed twice so that it is drawn more
 * often, because no other mode reveals a leader that continues without a majority.
 */
const failureModes = ['down', 'isolated', 'deaf', 'deaf', 'stalled', 'returning', 'cutOff'] as const;

export type FailureMode = (typeof failureModes)[number];

/** Servers that stay broken when the other faults end. They are always a minority. */
export interface BrokenMinority {
  readonly count: number;
  /** The number of the first broken server. The others are the servers after it. */
  readonly first: number;
  /** True if the minority starts at the current leader instead of at `first`. */
  readonly withLeader: boolean;
  /** True if the remaining servers should include none with both the longest log and the latest term. */
  readonly leavesNoBestLog: boolean;
  readonly mode: FailureMode;
}

/** Priorities by the ids of the servers. */
export type Priorities = Readonly<Record<string, number>>;

/** Restrictions on the plan that a seed produces, from the command line or from shrinking. */
export interface PlanLimits {
  readonly without?: readonly FaultClass[];
  /** The numbers of the scheduled faults that remain; all if absent. */
  readonly only?: readonly number[];
  readonly clients?: number;
  /** Replaces the drawn number of servers. */
  readonly servers?: number;
  /** As in Plan; false if absent. */
  readonly onlyHarm?: boolean;
  /** Runs hosts with many groups instead of one cluster, and with `tables` also a table. */
  readonly hosts?: 'groups' | 'tables';
  /** Runs nodes or hosts with typed machines, whose programs change between restarts. */
  readonly deploys?: boolean;
  /** With `deploys` or tables: backs up under load, and then runs a new cluster from that backup. */
  readonly restore?: boolean;
  /** Runs nodes or hosts whose operator slips at founding, restoring and backing up. */
  readonly histories?: boolean;
  /** Runs nodes or hosts whose operator takes random steps from the manual. */
  readonly life?: boolean;
  /** Runs nodes or hosts whose links and disks are slow, but work. */
  readonly slow?: boolean;
  /** Runs nodes whose state machines are on disk. */
  readonly onDisk?: boolean;
  /** With `deploys`: runs a bank on durable actors, instead of the calls of typed machines. */
  readonly actors?: boolean;
}

/** These classes have their own random streams, so they do not affect the rest of a seed's plan. */
const lateClasses: readonly FaultClass[] = ['slowMachine', 'otherEvent', 'lostDisk'];

/** The maximum number of servers in total, with the spares. */
const mostServers = 7;

export function drawPlan(seed: number, ticks: number, limits: PlanLimits = {}): Plan {
  const random = new SeededRandom(seed, 'plan');
  const losesDisks = limits.without?.includes('lostDisk') !== true && random.fork('lost').chance(0.125);
  // A lost disk violates the invariants of a single server, but the cluster must stay safe.
  const usual = drawUsualPlan(random, ticks, losesDisks ? { ...limits, onlyHarm: true } : limits);
  const plan = { ...usual, ...drawUpgrade(random.fork('upgrade'), usual) };
  if (!losesDisks) return plan;
  const options = { ...plan, servers: plan.servers + plan.spares };
  const lost = drawLostDisks(random.fork('lost disks'), options, firstLostDisk);
  return {
    ...plan,
    schedule: [...plan.schedule, ...lost.filter(({ number }) => limits.only?.includes(number) ?? true)],
  };
}

function drawUsualPlan(random: SeededRandom, ticks: number, limits: PlanLimits): Plan {
  const off = new Set(faultClasses.filter((name) => !lateClasses.includes(name) && random.chance(0.4)));
  for (const name of limits.without ?? []) off.add(name);
  const leadersFail = random.chance(0.3);
  const drawnServers = random.pick(leadersFail ? [3, 4, 5] : [1, 2, 3, 3, 3, 3, 4, 5, 5, 5, 6, 7]);
  const heartbeatIntervalMs = random.between(2, 7);
  const electionTimeoutMs = heartbeatIntervalMs * random.between(5, 8);
  const clients = random.between(1, random.pick([6, 6, 20]));
  const servers = limits.servers ?? drawnServers;
  const mostSpares = Math.min(3, mostServers - drawnServers);
  const drawnSpares = random.fork('spares').between(Math.min(1, mostSpares), mostSpares);
  const options = { servers: drawnServers + drawnSpares, ticks, electionTimeoutMs, heartbeatIntervalMs };
  const extras = drawExtras(random, options, limits);
  const { leases, leaseDrift } = extras;
  const schedule = drawFaults(random, options, { extras, off, leadersFail, limits });
  const faultRates = drawFaultRates(random.fork('luck'), off, heartbeatIntervalMs);
  const mostDrift = off.has('drift') || leaseDrift === null ? faultRates.mostDrift : leaseDrift;
  const isChanged = schedule.some(({ kind }) => kind === 'reconfigure');
  const spares = isChanged ? Math.max(0, Math.min(drawnSpares, mostServers - servers)) : 0;
  const all = servers + spares;
  return {
    seed: random.seed,
    onlyHarm: limits.onlyHarm ?? false,
    ticks,
    servers,
    spares,
    clients: Math.min(clients, limits.clients ?? clients),
    keys: random.between(1, 5),
    mostThinkTicks: Math.ceil((clients * random.between(1, 30)) / (leases === null ? 1 : 4)),
    electionTimeoutMs,
    heartbeatIntervalMs,
    requestTimeoutMs: electionTimeoutMs * random.between(2, 20),
    maxBatchEntries: random.pick(leadersFail ? [1, 1, 2] : [1, 2, 8, 64, 1024]),
    clientsKeepServer: random.chance(0.5),
    flowLimits: drawFlow(random.fork('flow')),
    compactionLimits: drawCompaction(random.fork('compaction'), off.has('compaction'), extras.plan),
    priorities: drawPriorities(random.fork('opinions'), all),
    compactionChance: off.has('compaction') && off.has('compact') ? 0 : 0.1,
    encoded: random.chance(0.2),
    eagerTurns: random.chance(0.5),
    faultRates: { ...faultRates, mostDrift },
    transport: { isExpress: random.fork('express').chance(0.3), hints: random.fork('hints').chance(0.3) },
    leaseReads: leases && { clockDrift: mostDrift },
    schedule: schedule.map((fault) => ({ ...fault, server: fault.server % all, other: fault.other % all })),
    faultFreeEveryTicks: electionTimeoutMs * random.between(20, 140),
    brokenMinorities: drawBrokenMinorities(random.fork('broken'), {
      servers,
      leadersFail,
      off: off.has('broken'),
    }),
    ...extras.plan,
    ...(off.has('slowMachine') ? {} : drawSlowMachine(random.fork('machine'), heartbeatIntervalMs)),
  };
}

/** The features that only some runs use. */
interface Extras {
  readonly leases: Leases | null;
  readonly plan: Pick<Plan, 'sessions' | 'storeLeases' | 'usesLocks' | 'sizes'>;
  /**
   * The clock drift that leases of any kind tolerate. Null if there are no leases, in which case clocks may
   * also jump.
   */
  readonly leaseDrift: number | null;
}

/** Each feature has a random stream of its own. */
function drawExtras(random: SeededRandom, options: ScheduleOptions, limits: PlanLimits): Extras {
  const leases = drawLeases(random.fork('leases'), options);
  const sessions = drawSessions(random.fork('sessions'));
  const sizes = drawSizes(random.fork('sizes'), options);
  if (sessions !== null)
    return { leases, plan: { sessions, ...sizes }, leaseDrift: leases?.clockDrift ?? null };
  if (leases !== null) return { leases, plan: {}, leaseDrift: leases.clockDrift };
  const storeLeases = drawStoreLeases(random.fork('store leases'), options, limits);
  if (storeLeases !== null) return { leases, plan: { storeLeases }, leaseDrift: STORE_LEASE_DRIFT };
  const usesLocks = limits.onlyHarm !== true && random.fork('locks').chance(0.25);
  if (usesLocks) return { leases, plan: { usesLocks }, leaseDrift: STORE_LEASE_DRIFT };
  return { leases, plan: sizes, leaseDrift: null };
}

interface FaultChoice {
  readonly extras: Extras;
  readonly off: ReadonlySet<FaultClass>;
  readonly leadersFail: boolean;
  readonly limits: PlanLimits;
}

function drawFaults(
  random: SeededRandom,
  options: ScheduleOptions,
  { extras: { leases, leaseDrift, plan }, off, leadersFail, limits }: FaultChoice,
): readonly Fault[] {
  const usual = drawSchedule(random.fork('schedule'), options, leadersFail);
  const pauses = drawLeaderPauses(random.fork('leader pauses'), options, firstLeaderPause);
  const faults = [
    ...(plan.storeLeases === undefined && plan.usesLocks === undefined ? [] : pauses),
    ...(leases?.isAlone ? [] : usual.filter(({ kind }) => !off.has(kind))),
    ...(leases?.faults ?? []),
    ...drawOtherEvents(random.fork('other events'), options, firstOtherEvent),
  ];
  return faults.filter(
    ({ kind, number }) =>
      (leaseDrift === null || kind !== 'clockJump') &&
      limits.without?.includes(kind) !== true &&
      (limits.only?.includes(number) ?? true),
  );
}

/** Null if no client has a session. */
function drawSessions(random: SeededRandom): SessionPlan | null {
  if (!random.chance(0.25)) return null;
  return { maxSessions: random.pick([1, 2, 3, 5, 20]), share: random.pick([0.5, 1, 1]) };
}

function drawSizes(random: SeededRandom, { heartbeatIntervalMs }: ScheduleOptions): Pick<Plan, 'sizes'> {
  if (!random.chance(0.25)) return {};
  const maxRequestBytes = random.pick([200, 500, 2000]);
  const requestLimits = { maxRequestBytes, maxOpenBytes: maxRequestBytes * random.pick([1, 3, 100]) };
  const maxBatchBytes = random.pick([0, maxRequestBytes / 2, maxRequestBytes, 3 * maxRequestBytes]);
  return { sizes: { maxBatchBytes, requestLimits, burstTicks: random.pick([1, 4 * heartbeatIntervalMs]) } };
}

function drawUpgrade(random: SeededRandom, plan: Plan): Pick<Plan, 'upgrade' | 'variesLeases'> {
  const { electionTimeoutMs, leaseReads } = plan;
  if (leaseReads !== null && random.fork('varied leases').chance(0.3)) return { variesLeases: true };
  const older = MESSAGE_LAYOUTS.slice(0, -1);
  if (older.length === 0 || !random.chance(0.25)) return {};
  return { upgrade: { from: random.pick(older).since, atTick: electionTimeoutMs * random.between(1, 400) } };
}

/** No command blocks its server for longer than a heartbeat interval, so the leader keeps its leadership. */
function drawSlowMachine(random: SeededRandom, heartbeatIntervalMs: number): Pick<Plan, 'slowMachine'> {
  if (!random.chance(0.25)) return {};
  return { slowMachine: { chance: random.pick([0.05, 0.3, 1]), mostTicks: heartbeatIntervalMs } };
}

/** In some seeds servers have different priorities, and in some of these the servers disagree about them. */
function drawPriorities(random: SeededRandom, servers: number): readonly Priorities[] {
  const isPreferring = random.chance(0.25);
  const isDisputed = random.chance(0.3);
  const drawView = () =>
    Object.fromEntries(Array.from({ length: servers }, (_, index) => [`n${index + 1}`, random.below(3)]));
  const shared = drawView();
  if (!isPreferring) return [];
  return Array.from({ length: servers }, () => (isDisputed ? drawView() : shared));
}

/** The settings for lease reads, which one of four seeds uses. */
interface Leases {
  readonly clockDrift: number;
  /** True if `faults` replace the ordinary fault schedule instead of adding to it. */
  readonly isAlone: boolean;
  readonly faults: readonly Fault[];
}

function drawLeases(random: SeededRandom, options: ScheduleOptions): Leases | null {
  if (!random.chance(0.25)) return null;
  const clockDrift = random.pick([0.02, 0.2, 0.4]);
  return {
    clockDrift,
    isAlone: random.chance(0.5),
    faults: drawLeaseFaults(random, options, firstLeaseFault),
  };
}

/** Each group of faults has its own number range, above those of the ordinary schedule. */
const firstLeaseFault = 1_000_000;
const firstOtherEvent = 2_000_000;
const firstLeaderPause = 3_000_000;
const firstLostDisk = 4_000_000;

/** Low rates matter as much as high ones, so the distribution is log-uniform. */
function rate(random: SeededRandom, most: number): number {
  return most / 2 ** random.below(7);
}

/**
 * Every value is drawn, even for faults that are off. So switching one fault off does not change the others.
 */
function drawFaultRates(
  random: SeededRandom,
  off: ReadonlySet<FaultClass>,
  heartbeatIntervalMs: number,
): FaultRates {
  const unless = <Value>(name: FaultClass, value: Value, valueIfOff: Value) =>
    off.has(name) ? valueIfOff : value;
  return {
    drop: unless('drop', rate(random, 0.3), 0),
    duplicate: unless('duplicate', rate(random, 0.8), 0),
    mostEchoTicks: random.pick([1, heartbeatIntervalMs, 40 * heartbeatIntervalMs]),
    reorder: unless('reorder', rate(random, 0.5), 0),
    stale: unless('stale', rate(random, 1), 0),
    mostDelayTicks: unless('slowNetwork', random.between(1, 2 * heartbeatIntervalMs), 1),
    mostWriteTicks: unless('slowDisk', random.between(1, random.pick([1, 3, 12]) * heartbeatIntervalMs), 0),
    lostWrites: unless('lostWrites', random.pick(['all', 'any', 'any']), 'none'),
    mostLateTicks: unless('lateTimers', random.between(1, 2 * heartbeatIntervalMs), 0),
    mostDrift: unless('drift', rate(random, 0.2), 0),
  };
}

/** The flow control limits range from values that are hit constantly to values that are never reached. */
function drawFlow(random: SeededRandom): FlowLimits {
  const maxInFlightMessages = random.pick([1, 2, 8, 256]);
  const maxInFlightBytes = random.pick([1, 100, 1000, 1 << 20]);
  const maxUncommittedBytes = random.pick([200, 2000, 1 << 20, 1 << 20]);
  return { maxInFlightMessages, maxInFlightBytes, maxUncommittedBytes };
}

const never = Number.MAX_SAFE_INTEGER;

/**
 * The minimum snapshot chunk size in runs with locks. Locks make the store keep many versions, so with
 * smaller chunks a snapshot would be outdated before its transfer ends.
 */
const LEAST_PIECE_WITH_LOCKS = 2048;

/** Most limits are small, so snapshots are frequent and have many chunks. */
function drawCompaction(
  random: SeededRandom,
  isOff: boolean,
  { usesLocks, sizes }: Extras['plan'],
): CompactionLimits {
  const maxEntries = random.pick([4, 12, 40, 150]);
  const maxBytes = random.pick([200, 2000, never, never]);
  const keptEntries = random.pick([0, 0, 1, 5, 50]);
  const drawnPieceBytes = random.pick([64, 256, 256, 2048, 1 << 20]);
  const leastPieceBytes =
    usesLocks === true ? LEAST_PIECE_WITH_LOCKS : 4 * (sizes?.requestLimits.maxRequestBytes ?? 0);
  const pieceBytes = Math.max(drawnPieceBytes, leastPieceBytes);
  if (isOff) return { maxEntries: never, maxBytes: never, keptEntries, pieceBytes };
  return { maxEntries, maxBytes, keptEntries, pieceBytes };
}

interface Breakable {
  readonly servers: number;
  readonly leadersFail: boolean;
  readonly off: boolean;
}

/** The fault-free phases cycle through this many minorities. */
const brokenMinorityCount = 8;

/**
 * If successive leaders fail (`leadersFail`), each minority is as large as possible, so that an election may
 * need the votes of all remaining servers.
 */
function drawBrokenMinorities(
  random: SeededRandom,
  { servers, leadersFail, off }: Breakable,
): readonly BrokenMinority[] {
  const most = Math.ceil(servers / 2) - 1;
  const least = () => (leadersFail ? most : Math.min(most, random.chance(0.7) ? 1 : 0));
  return Array.from({ length: brokenMinorityCount }, () => ({
    count: off ? 0 : random.between(least(), most),
    first: random.below(servers),
    withLeader: random.chance(0.7),
    leavesNoBestLog: leadersFail && random.chance(0.7),
    mode: random.pick(leadersFail ? (['down', 'isolated'] as const) : failureModes),
  }));
}

/** The part of a plan that disks, clocks and checks read. */
export type BasicPlan = Pick<Plan, 'seed' | 'onlyHarm' | 'faultRates'> & {
  /** Set if the cluster starts from a backup. */
  readonly isRestored?: true;
};

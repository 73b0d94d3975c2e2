/** The options of a node: their defaults and their checks. */

import { isWellFormedText, utf8Length } from '../../generated/messages/utf8.ts';
import {
  type BatchLimits,
  type CompactionLimits,
  type Configuration,
  type FlowLimits,
  type NodeId,
  type ServerEvent,
  simpleConfiguration,
} from '../../generated/vocabulary.ts';
import type { Clock, Random } from './clock/clock.ts';
import type { TimerLengths } from './effects/chart-timers.ts';
import type { WatchedMachine } from './effects/machine-watch.ts';
import { InvalidOptionsError, type NodeStoppedError } from './errors.ts';
import { formatValue } from './format-value.ts';
import type { VersionedMachine } from './machine-version.ts';
import { guardedCallback, type ReportProblem } from './node-problem.ts';
import { refuseOptions, type TypesOf, withDefaults } from './option-checks.ts';
import {
  MAX_TIMER_MS,
  numericOptions,
  preferredServers,
  refuseDrift,
  refuseTimers,
  versionRange,
} from './option-ranges.ts';
import { type LeaseReads, leaseLimitsOf } from './requests/lease-reads.ts';
import type { RequestLimits } from './requests/request-limits.ts';
import { generatedCore, type ServerCore } from './server-core.ts';
import type { StateMachine } from './state-machine.ts';
import { configurationProblem } from './storage/snapshot-metadata-bytes.ts';
import type { Storage } from './storage/storage.ts';
import type { Transport } from './transport/transport.ts';
import { kindOf } from './value-kinds.ts';

/** Events that an operator or a test may trigger. */
export type NodeTrigger = Extract<
  ServerEvent,
  { type: 'ElectionRequested' | 'HeartbeatRequested' | 'CompactionRequested' }
>;

const triggers: readonly NodeTrigger['type'][] = [
  'ElectionRequested',
  'HeartbeatRequested',
  'CompactionRequested',
];

/** Throws InvalidOptionsError. The core stops the server if it gets something else than an event. */
export function refuseTrigger(event: unknown): void {
  const type: unknown = Object(event).type;
  if ((triggers as readonly unknown[]).includes(type)) return;
  throw new InvalidOptionsError(
    `Cannot trigger ${type === undefined ? kindOf(event) : formatValue(type)}: the events are ` +
      `${triggers.join(', ')}. Pass { type: '${triggers[0]}' }, for example.`,
  );
}

export interface CloseOptions {
  /**
   * Transfers leadership before this server stops, so that the others need no election timeout. Default:
   * false.
   */
  readonly handOver?: boolean;
  /** How long to wait for the jobs of this server, and for the transfer. Default: 5000. */
  readonly timeoutMs?: number;
}

export const closeOptions: TypesOf<CloseOptions> = {
  handOver: 'flag',
  timeoutMs: { least: 0, most: MAX_TIMER_MS, whole: false },
};

export interface RaftNodeOptions {
  /** The name of this server; one of the voters. */
  readonly id: string;
  /**
   * The names of all servers of the cluster, including this one, each once. They are used until the log
   * contains a configuration. Empty: this server joins an existing cluster and gets the configuration from
   * the leader.
   */
  readonly voters: readonly string[];
  /** The addresses of the voters. The node passes them to the transport without reading them. */
  readonly addresses?: Readonly<Record<string, string>>;
  readonly storage: Storage;
  readonly transport: Transport;
  readonly clock: Clock;
  readonly random: Random;
  readonly stateMachine: StateMachine;
  /**
   * The latest version that `stateMachine` supports; its `onVersion` gets the version in force. Increase it
   * with each program that applies commands differently, or has new ones. Default: 1.
   */
  readonly machineVersion?: number;
  /** Milliseconds. Default: elections after 400 to 800 without a heartbeat, a heartbeat every 50. */
  readonly timers?: Partial<TimerLengths>;
  /** Default: 256 KiB and 4096 entries in one message. */
  readonly batchLimits?: Partial<BatchLimits>;
  /** Default: 256 messages and 8 MiB in flight to each follower, and 64 MiB uncommitted. */
  readonly flowLimits?: Partial<FlowLimits>;
  /** When a snapshot replaces the beginning of the log, if `stateMachine` supports snapshots. */
  readonly compactionLimits?: Partial<CompactionLimits>;
  /**
   * Leadership priority per server, as integers, the same on every server. The highest is preferred; unlisted
   * servers have 0. A leader transfers leadership to a server of higher priority when that server can lead.
   * Default: no preference, and an elected leader stays.
   */
  readonly priorities?: Readonly<Record<string, number>>;
  readonly requestLimits?: Partial<RequestLimits>;
  /** Reads by lease, the same on every server: see LeaseReads. Default: every read asks a majority. */
  readonly leaseReads?: LeaseReads;
  /** Called with the new leader, or with null when this server no longer knows a leader. */
  readonly onLeader?: (leaderId: NodeId | null) => void;
  /**
   * Called once if the node stops itself, because its disk has failed or an invariant is broken. End the
   * process then, with an exit code other than 0.
   */
  readonly onFailure?: (reason: NodeStoppedError) => void;
  /**
   * Called when the state machine blocks the event loop or does not return a snapshot, and when a callback
   * throws. The server goes on.
   */
  readonly onProblem?: ReportProblem;
  /** For tools such as openTrace: replaces the generated core. */
  readonly core?: ServerCore;
}

const raftNodeOptions: TypesOf<RaftNodeOptions> = {
  ...numericOptions,
  id: 'any',
  voters: 'any',
  addresses: 'object',
  storage: 'object',
  transport: 'object',
  clock: 'object',
  random: 'function',
  stateMachine: 'any',
  machineVersion: versionRange,
  priorities: 'object',
  onLeader: 'function',
  onFailure: 'function',
  onProblem: 'function',
  core: 'object',
};

/** The machine of the program, and perhaps more that is replicated with it. */
export type ExtendedMachine = StateMachine & WatchedMachine & VersionedMachine;

export type RaftNodeSettings = Readonly<ReturnType<typeof checkedOptions>>;

const MEBIBYTE = 1024 * 1024;

export const defaultTimers: TimerLengths = {
  electionTimeoutMs: 400,
  heartbeatIntervalMs: 50,
};
const defaultBatchLimits: BatchLimits = {
  // A connection with 1 MB/s transfers a batch well within an election timeout. A larger batch would delay
  // heartbeats for too long.
  maxBatchBytes: MEBIBYTE / 4,
  maxBatchEntries: 4096,
};
const defaultFlowLimits: FlowLimits = {
  maxInFlightMessages: 256,
  maxInFlightBytes: 8 * MEBIBYTE,
  maxUncommittedBytes: 64 * MEBIBYTE,
};
export const defaultCompactionLimits: CompactionLimits = {
  maxEntries: 1_000_000,
  maxBytes: 256 * MEBIBYTE,
  keptEntries: 5000,
  pieceBytes: 256 * 1024,
};
export const defaultRequestLimits: RequestLimits = {
  maxOpenRequests: 65_536,
  maxOpenBytes: 64 * MEBIBYTE,
  maxRequestBytes: 4 * MEBIBYTE,
  requestTimeoutMs: 5000,
};

/** Fills in the defaults. Throws InvalidOptionsError. */
export function checkedOptions(options: RaftNodeOptions) {
  refuseOptions('RaftNode', options, raftNodeOptions);
  refuseVoters(options.voters);
  const configuration = configurationOf(options);
  const onProblem = guardedCallback('onProblem', options.onProblem);
  const timers = withDefaults(defaultTimers, options.timers);
  refuseTimers(timers);
  if (options.leaseReads) refuseDrift(options.leaseReads);
  const settings = {
    id: options.id as NodeId,
    configuration,
    storage: options.storage,
    transport: options.transport,
    clock: options.clock,
    random: options.random,
    stateMachine: options.stateMachine as ExtendedMachine,
    timers,
    batchLimits: withDefaults(defaultBatchLimits, options.batchLimits),
    flowLimits: withDefaults(defaultFlowLimits, options.flowLimits),
    compactionLimits: compactionLimitsOf(options),
    priorities: preferredServers(options.priorities ?? {}),
    requestLimits: withDefaults(defaultRequestLimits, options.requestLimits),
    leaseLimits: leaseLimitsOf(options.leaseReads ?? undefined, timers),
    onLeader: guardedCallback('onLeader', options.onLeader, onProblem),
    onFailure: guardedCallback('onFailure', options.onFailure, onProblem),
    onProblem,
    core: options.core ?? generatedCore,
  };
  refuseNonVoter(settings.id, configuration);
  refuseStateMachine(options.stateMachine);
  return settings;
}

function configurationOf({ voters, addresses }: RaftNodeOptions): Configuration {
  const simple = simpleConfiguration([...voters] as NodeId[]);
  const listed = simple.addresses.map(({ id }) => ({ id, address: addresses?.[id] ?? '' }));
  const configuration = { ...simple, addresses: listed };
  const problem = configurationProblem(configuration);
  if (problem === null) return configuration;
  throw new InvalidOptionsError(
    `Cannot begin a cluster with these servers: ${problem} List fewer servers, or shorter addresses.`,
  );
}

/** Throws InvalidOptionsError if the state machine has no snapshots. */
export function refuseCompaction({ id, stateMachine }: RaftNodeSettings): void {
  if (hasSnapshots(stateMachine)) return;
  throw new InvalidOptionsError(
    `Cannot compact the log of ${id}: its state machine has no snapshots. Add snapshot() and restore() to it.`,
  );
}

/** Whether the state machine has snapshots. `machine` is unchecked: see refuseStateMachine. */
function hasSnapshots(machine: unknown): boolean {
  const { snapshot, restore }: Partial<StateMachine> = Object(machine);
  return snapshot !== undefined && restore !== undefined;
}

/** The log of a state machine without snapshots is never compacted. */
function compactionLimitsOf({ stateMachine, compactionLimits }: RaftNodeOptions): CompactionLimits {
  const limits = withDefaults(defaultCompactionLimits, compactionLimits);
  if (hasSnapshots(stateMachine)) return limits;
  return { ...limits, maxEntries: Number.MAX_SAFE_INTEGER, maxBytes: Number.MAX_SAFE_INTEGER };
}

/** The limit of the codec for messages between servers. */
const MAX_NAME_BYTES = 64;

/** Throws InvalidOptionsError if the name is not valid for a server, or for `what`. */
export function refuseName(name: unknown, what = 'server'): void {
  const complaint = complaintOfName(name);
  if (complaint === null) return;
  throw new InvalidOptionsError(
    `Cannot use ${formatValue(name)} as the name of a ${what}: a name is a text of 1 to ${MAX_NAME_BYTES} bytes of ` +
      `UTF-8, and this one ${complaint}. Choose another name.`,
  );
}

function complaintOfName(name: unknown): string | null {
  if (typeof name !== 'string') return 'is not a text';
  if (!isWellFormedText(name)) return 'contains half of a surrogate pair, which UTF-8 cannot encode';
  const bytes = utf8Length(name);
  return bytes >= 1 && bytes <= MAX_NAME_BYTES ? null : `has ${bytes}`;
}

function refuseVoters(voters: unknown): void {
  if (!Array.isArray(voters)) {
    throw new InvalidOptionsError(
      `Cannot use ${formatValue(voters)} as the voters of a cluster: the voters are a list of names. List all ` +
        'servers, including this one, or none if this server joins an existing cluster.',
    );
  }
  for (const name of voters) refuseName(name);
  const twice = voters.find((name, position) => voters.indexOf(name) !== position);
  if (twice === undefined) return;
  throw new InvalidOptionsError(
    `Cannot list the voter "${twice}" twice: a server has one vote. Delete one of them, or correct its name.`,
  );
}

/**
 * Without this check, the first command would stop every server, at each start again. A class passed instead
 * of an instance has an `apply` as well, because every function has one.
 */
function refuseStateMachine(machine: unknown): void {
  const { apply, applyInSlices }: Partial<StateMachine> = Object(machine);
  const canApply = typeof apply === 'function' && apply !== Function.prototype.apply;
  if (canApply || typeof applyInSlices === 'function') return;
  throw new InvalidOptionsError(
    `Cannot use ${kindOf(machine)} as the state machine: it has no apply(). Pass an object with apply() and ` +
      'query(), or an instance of a class, not the class.',
  );
}

function refuseNonVoter(id: NodeId, { voters }: Configuration): void {
  if (voters.includes(id) || voters.length === 0) return;
  throw new InvalidOptionsError(
    `Cannot create server ${formatValue(id)}: it is not one of the voters (${voters.join(', ')}). Add it to ` +
      'the voters, or correct its name.',
  );
}

/** A cluster whose servers have any state that a test sets, to see which invariant it violates. */

import { bootServerState } from '../../../spec/boot.ts';
import type { FollowerRole } from '../../../spec/followers.ts';
import type { ServerMessage } from '../../../spec/messages.ts';
import type { ServerView, StepView } from '../../../spec/properties/cluster-view.ts';
import { InvariantChecker } from '../../../spec/properties/invariant-checker.ts';
import type { Violation } from '../../../spec/properties/invariants.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import { acceptRead } from '../../../spec/rules/reads.ts';
import type { PlacedConfiguration, ServerState } from '../../../spec/state.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';

export interface Planted {
  readonly running?: boolean;
  readonly role?: string;
  readonly term?: number;
  readonly vote?: string | null;
  readonly leaderId?: string | null;
  readonly log?: readonly LogEntry[];
  readonly commit?: number;
  readonly applied?: number;
  /** The applyingIndex; equal to lastApplied by default. */
  readonly applying?: number;
  readonly durable?: number;
  /** The voters of a leader; all by default. */
  readonly votesOf?: readonly string[];
  /** The indexes of pending proposals. */
  readonly pending?: readonly number[];
  /** The readRound of a leader, and the confirmed round of each follower. */
  readonly readRound?: number;
  readonly confirmed?: Readonly<Record<string, number>>;
  /** True if reads are pending. */
  readonly readsWait?: boolean;
  /** The matchIndex of each follower. */
  readonly match?: Readonly<Record<string, number>>;
  /** The nextIndex of each follower; matchIndex + 1 by default. */
  readonly next?: Readonly<Record<string, number>>;
  /** The voters of its configuration; n1 to n3 by default. */
  readonly configuration?: Configuration;
  /** The index of that configuration. */
  readonly configurationIndex?: number;
  /** The earlier configurations; with the same members by default. */
  readonly earlierConfigurations?: readonly number[];
  readonly earlierMembers?: Configuration;
  /** The snapshot, on the disk and in memory. */
  readonly snapshot?: SnapshotMetadata | null;
  /** The position before the log. */
  readonly logStart?: readonly [index: number, term: number];
  /** The contents of the disk; as in memory by default. */
  readonly disk?: {
    readonly term?: number;
    readonly vote?: string | null;
    readonly log?: readonly LogEntry[];
    readonly snapshot?: SnapshotMetadata | null;
    readonly logStart?: readonly [index: number, term: number];
  };
}

export interface Happened {
  readonly event?: string | null;
  readonly sent?: readonly (readonly [to: string, message: ServerMessage])[];
  readonly applied?: readonly LogEntry[];
  readonly touchedTimers?: boolean;
}

const voters = ['n1', 'n2', 'n3'] as readonly string[] as readonly NodeId[];

export class PlantedCluster {
  private readonly watch = new InvariantChecker();
  private readonly servers = new Map<NodeId, ServerView>();
  private readonly known = new Map<string, Planted>();

  constructor(servers: Readonly<Record<string, Planted>> = {}) {
    const ids = new Set([...voters, ...(Object.keys(servers) as NodeId[])]);
    for (const id of ids) this.plant(id, servers[id] ?? {});
    for (const id of ids) this.look(id);
  }

  /** Changes the given fields of a server, without a check. */
  plant(id: string, changes: Planted): this {
    const planted = { ...this.known.get(id), ...changes };
    this.known.set(id, planted);
    this.servers.set(id as NodeId, viewOf(id as NodeId, planted));
    if (planted.role?.startsWith('leader')) this.elect(id, planted);
    return this;
  }

  private elect(id: string, { term = 0, votesOf = voters }: Planted): void {
    this.watch.votes.set(term as Term, new Map(votesOf.map((voter) => [voter as NodeId, id as NodeId])));
  }

  /** Checks the invariants after a step of the server. */
  look(
    id: string,
    { event = 'HeartbeatRequested', sent = [], applied = [], touchedTimers = false }: Happened = {},
  ) {
    const step: StepView = {
      server: id as NodeId,
      event,
      sent: sent.map(([to, message]) => ({ to: to as NodeId, message })),
      applied,
      touchedTimers,
    };
    return this.watch.check({ servers: this.servers, step });
  }

  /** The id of the invariant that the step violates, or null. */
  violated(id: string, happened: Happened = {}): Violation['id'] | null {
    return this.look(id, happened)?.id ?? null;
  }
}

function placeOf([index, term]: readonly [number, number]): LogPosition {
  return { index: index as LogIndex, term: term as Term };
}

function viewOf(id: NodeId, planted: Planted): ServerView {
  const { running = true, role = 'follower.silent', term = 0, vote = null, log = [], disk = {} } = planted;
  const { snapshot = null, logStart = [0, 0] as const } = planted;
  const {
    term: diskTerm = term,
    vote: diskVote = vote,
    log: diskLog = log,
    snapshot: diskSnapshot = snapshot,
    logStart: diskStart = logStart,
  } = disk;
  const votedFor = diskVote as NodeId | null;
  const onDisk = { currentTerm: diskTerm as Term, votedFor, log: diskLog, snapshot: diskSnapshot };
  return {
    running,
    role,
    state: stateOf(id, role, planted),
    disk: { ...onDisk, logStart: placeOf(diskStart) },
  };
}

function stateOf(id: NodeId, role: string, planted: Planted): ServerState {
  const { term = 0, vote = null, log = [], snapshot = null, logStart = [0, 0] as const } = planted;
  const { commit = 0, applied = 0, durable = 0, leaderId = null, pending = [] } = planted;
  const { readRound = 0, readsWait = false, configurationIndex = 0 } = planted;
  const { configuration = simpleConfiguration(voters) } = planted;
  const state = bootServerState({
    id,
    configuration,
    batchLimits: { maxBatchBytes: 1000, maxBatchEntries: 10 },
    flowLimits: { maxInFlightMessages: 10, maxInFlightBytes: 1000, maxUncommittedBytes: 1000 },
    compactionLimits: { maxEntries: 1000, maxBytes: 1000, keptEntries: 0, pieceBytes: 10 },
    currentTerm: term as Term,
    votedFor: vote as NodeId | null,
    snapshot: null,
    log: [],
  });
  const { applying = applied } = planted;
  Object.assign(state, { commitIndex: commit, lastApplied: applied, applyingIndex: applying });
  state.durableIndex = durable as LogIndex;
  Object.assign(state, { leaderId, readRound, snapshot, log: log.slice(), logStart: placeOf(logStart) });
  const { earlierConfigurations = [], earlierMembers = configuration } = planted;
  const earlier = earlierConfigurations.map((index) => ({ index, configuration: earlierMembers }));
  state.configurations = [...earlier, { index: configurationIndex, configuration }] as PlacedConfiguration[];
  for (const index of pending)
    state.pendingProposals.push({ token: index, index: index as LogIndex, count: 1 });
  if (readsWait) acceptRead(state, { type: 'ClientRead', token: 1, count: 1 });
  plantFollowers(state, planted);
  if (role.startsWith('leader')) state.uncommittedBytes = uncommittedOf(state);
  return state;
}

function uncommittedOf({ log, commitIndex, currentTerm }: ServerState): number {
  const own = log.filter(({ index, term }) => index > commitIndex && term === currentTerm);
  return own.reduce((bytes, { command }) => bytes + command.byteLength, 0);
}

function plantFollowers(state: ServerState, { match = {}, next = {}, confirmed = {} }: Planted): void {
  const followers = new Map(state.followers);
  for (const [follower, matchIndex] of Object.entries(match)) {
    followers.set(follower as NodeId, {
      id: follower as NodeId,
      role: 'replicate.free' as FollowerRole,
      inFlight: [],
      inFlightBytes: 0,
      matchIndex: matchIndex as LogIndex,
      nextIndex: (next[follower] ?? matchIndex + 1) as LogIndex,
      confirmedRound: confirmed[follower] ?? 0,
      promiseMs: 0,
      promiseYields: false,
      session: 1,
      snapshotIndex: 0 as LogIndex,
      snapshotOffset: 0,
      nextOffset: 0,
      pieceNumber: 1,
      catchUpTargetIndex: 0 as LogIndex,
      isCaughtUp: false,
      readiness: 'ready',
    });
  }
  state.followers = followers;
}

/** A server of the generated code in a given state, with the effects of its last step. */

import type { Server, Timeout, TimerName } from '../../../generated/server/role.ts';
import { start, step } from '../../../generated/server/step.ts';
import { bootServerState } from '../../../spec/boot.ts';
import type { ServerEvent } from '../../../spec/events.ts';
import type { FollowerTimer } from '../../../spec/followers.ts';
import { lastLogIndex, lastLogTerm } from '../../../spec/rules/log.ts';
import { allVoters, simpleConfiguration } from '../../../spec/rules/membership.ts';
import type { LeaseLimits } from '../../../spec/state.ts';
import type {
  Configuration,
  LogEntry,
  LogIndex,
  NodeId,
  SnapshotMetadata,
  Term,
} from '../../../spec/vocabulary.ts';
import { entriesApplied, entriesSaved, presentSession, requestVoteResponse } from './events.ts';
import { Orders } from './orders.ts';

export interface Given {
  readonly id?: string;
  readonly voters?: readonly string[];
  /** Replaces `voters`. */
  readonly configuration?: Configuration;
  readonly term?: number;
  readonly votedFor?: string | null;
  /** The snapshot on its disk. */
  readonly snapshot?: SnapshotMetadata | null;
  /** The terms of the entries, from index 1 on, or from just after the snapshot; or the entries. */
  readonly log?: readonly number[] | readonly LogEntry[];
  readonly maxBatchEntries?: number;
  readonly maxBatchBytes?: number;
  readonly maxInFlightMessages?: number;
  readonly maxInFlightBytes?: number;
  readonly maxUncommittedBytes?: number;
  readonly hasExpressConnection?: boolean;
  /** The number of entries after which a snapshot is due; high by default. */
  readonly maxEntries?: number;
  readonly maxBytes?: number;
  readonly keptEntries?: number;
  readonly keptBytes?: number;
  readonly pieceBytes?: number;
  /** The leadership priorities. */
  readonly priorities?: Readonly<Record<string, number>>;
  /** Off by default. */
  readonly leaseLimits?: LeaseLimits;
  /** If true, entries are applied only when the test sends EntriesApplied. */
  readonly machineLags?: boolean;
}

export class ServerUnderTest {
  readonly server: Server;
  /** The effects of the last step. */
  last = new Orders();
  private readonly machineLags: boolean;

  constructor(given: Given) {
    this.machineLags = given.machineLags ?? false;
    const { id = 'n1', voters = ['n1', 'n2', 'n3'], term = 0, votedFor = null, log = [] } = given;
    const { maxBatchBytes = 1_000_000, maxBatchEntries = 100, snapshot = null } = given;
    const {
      maxInFlightMessages = 100,
      maxInFlightBytes = 1_000_000,
      maxUncommittedBytes = 1_000_000,
      hasExpressConnection = false,
    } = given;
    const { maxEntries = 1000, maxBytes = 1_000_000, keptEntries = 0, pieceBytes = 10 } = given;
    const kept = given.keptBytes === undefined ? {} : { keptBytes: given.keptBytes };
    const state = bootServerState({
      id: id as NodeId,
      configuration: given.configuration ?? simpleConfiguration(voters as readonly NodeId[]),
      batchLimits: { maxBatchBytes, maxBatchEntries },
      flowLimits: { maxInFlightMessages, maxInFlightBytes, maxUncommittedBytes, hasExpressConnection },
      compactionLimits: { maxEntries, maxBytes, keptEntries, pieceBytes, ...kept },
      priorities: Object.entries(given.priorities ?? {}).map(([name, priority]) => ({
        id: name as NodeId,
        priority,
      })),
      leaseLimits: given.leaseLimits ?? null,
      currentTerm: term as Term,
      votedFor: votedFor as NodeId | null,
      snapshot,
      log: logOf(log, snapshot),
    });
    this.server = start(state, this.last);
  }

  /**
   * Handles an event, and then EntriesApplied. `last` has the effects of both. A response belongs to the
   * current session by default.
   */
  step(event: ServerEvent | Timeout): this {
    this.last = new Orders();
    const isOpen = 'session' in event && event.session === presentSession;
    step(this.server, isOpen ? { ...event, session: this.sessionWith(event.from) } : event, this.last);
    const { lastApplied, applyingIndex } = this.server;
    if (!this.machineLags && lastApplied < applyingIndex)
      step(this.server, entriesApplied(applyingIndex), this.last);
    return this;
  }

  /** The follower's session; 1 if there is none. */
  sessionWith(id: string): number {
    return this.server.followers.get(id as NodeId)?.session ?? 1;
  }

  timeout(timer: TimerName): this {
    return this.step({ type: 'Timeout', timer });
  }

  /** A timer in the chart of one follower has expired. */
  followerTimeout(id: string, timer: FollowerTimer): this {
    return this.step({ type: 'FollowerTimeout', id: id as NodeId, timer });
  }

  /** All ordered writes are durable. */
  saved(): this {
    const { server } = this;
    const [index, term] = [lastLogIndex(server), lastLogTerm(server)];
    return this.step(entriesSaved({ index, term, currentTerm: server.currentTerm }));
  }

  progress(id: string): { nextIndex: number; matchIndex: number } | undefined {
    const known = this.server.followers.get(id as NodeId);
    return known && { nextIndex: known.nextIndex, matchIndex: known.matchIndex };
  }

  terms(): number[] {
    return this.server.log.map((entry) => entry.term);
  }
}

function logOf(log: readonly number[] | readonly LogEntry[], snapshot: SnapshotMetadata | null): LogEntry[] {
  const after = snapshot?.lastIncludedIndex ?? 0;
  return log.map((one, place) => (typeof one === 'number' ? entryOf(after + place + 1, one) : one));
}

/** An entry whose command depends on its index and term, so that different entries differ. */
export function entryOf(index: number, term: number): LogEntry {
  return {
    index: index as LogIndex,
    term: term as Term,
    kind: 'command',
    command: Uint8Array.of(term, index),
    configuration: null,
  };
}

export function entriesOf(terms: readonly number[], after = 0): LogEntry[] {
  return terms.map((term, place) => entryOf(after + place + 1, term));
}

export function follower(given: Given = {}): ServerUnderTest {
  return new ServerUnderTest(given);
}

export function preCandidate(given: Given = {}): ServerUnderTest {
  return new ServerUnderTest(given).timeout('electionTimeout');
}

/** A candidate in the given term, which must be at least 1. */
export function candidate({ term = 1, ...given }: Given = {}): ServerUnderTest {
  const waiting = new ServerUnderTest({ ...given, term: term - 1 }).timeout('minimumElectionTimeout');
  return waiting.step({ type: 'ElectionRequested' });
}

/** A leader that has just won the given term. Its noop is not durable yet. */
export function leader(given: Given = {}): ServerUnderTest {
  const won = candidate(given).saved();
  const { configuration, id, currentTerm } = won.server;
  for (const from of allVoters(configuration)) {
    if (from === id || !won.server.role.startsWith('candidate')) continue;
    won.step(requestVoteResponse({ from, term: currentTerm, voteGranted: true }));
  }
  return won;
}

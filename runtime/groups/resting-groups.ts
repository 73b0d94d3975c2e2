/**
 * Lets groups rest that are not in use: their members stop their timers, and send no heartbeats. Each
 * message, request and lost connection wakes a server, and a server that is awake alone wakes the others
 * with its heartbeat or its request for votes. So nothing of the protocol depends on the rest.
 */

import type { NodeId } from '../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import type { NodeStatus } from '../raft/node-status.ts';
import type { RaftNode } from '../shared/raft-node.ts';
import { bytesOfText, textOfBytes } from '../shared/store-keys.ts';
import type { HostTransport } from './host-transport.ts';
import type { RestingClock } from './resting-clock.ts';

export interface OpenGroup {
  readonly node: RaftNode;
  readonly clock: RestingClock;
}

type Links = Pick<HostTransport, 'calls' | 'isReachable'>;

/** A group that was not used between two looks rests. */
const LOOK_EVERY_MS = 1000;

/** What the leader asks of the other members. */
interface RestRequest {
  readonly name: string;
  readonly leaderId: string;
  readonly term: number;
  readonly lastIndex: number;
}

const YES = Uint8Array.of(1);
const NO = Uint8Array.of(0);

export class RestingGroups {
  readonly #groups: ReadonlyMap<string, OpenGroup>;
  readonly #links: Links;
  readonly #clock: Clock;
  /** The last index of each group at the last look. */
  readonly #seen = new Map<string, number>();
  #timer: RunningTimer | null = null;

  constructor(groups: ReadonlyMap<string, OpenGroup>, links: Links, clock: Clock) {
    this.#groups = groups;
    this.#links = links;
    this.#clock = clock;
    links.calls.answer('rest', async (request) => this.#answer(JSON.parse(textOfBytes(request))));
    this.#plan();
  }

  /** To be called when a connection was made or lost. */
  wakeAll(): void {
    for (const { clock } of this.#groups.values()) clock.wake();
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #plan(): void {
    this.#timer = this.#clock.startTimer(LOOK_EVERY_MS, () => {
      for (const [name, group] of this.#groups) if (!group.clock.isResting) this.#look(name, group);
      this.#plan();
    });
  }

  #look(name: string, group: OpenGroup): void {
    const status = idleStatus(group.node);
    const before = this.#seen.get(name);
    this.#seen.set(name, status?.lastLogIndex ?? -1);
    if (status === null || status.leaderId !== status.id || before !== status.lastLogIndex) return;
    const others = status.configuration.addresses
      .map(({ id }) => id)
      .filter((id) => id !== status.id && this.#links.isReachable(id));
    if (others.every((id) => status.followers[id]?.matchIndex === status.lastLogIndex))
      void this.#rest(name, group, { status, others });
  }

  /** The leader rests first: a heartbeat would wake the others. */
  async #rest(
    name: string,
    { clock }: OpenGroup,
    { status, others }: { readonly status: NodeStatus; readonly others: readonly NodeId[] },
  ): Promise<void> {
    clock.rest();
    const { id: leaderId, currentTerm: term, lastLogIndex: lastIndex } = status;
    const request: RestRequest = { name, leaderId, term, lastIndex };
    const call = bytesOfText(JSON.stringify(request));
    const answers = await Promise.allSettled(others.map((id) => this.#links.calls.call(id, 'rest', call)));
    if (!answers.every((answer) => answer.status === 'fulfilled' && answer.value[0] === YES[0])) clock.wake();
  }

  #answer({ name, leaderId, term, lastIndex }: RestRequest): Uint8Array {
    const group = this.#groups.get(name);
    const status = group === undefined ? null : idleStatus(group.node);
    const isSame = status?.leaderId === leaderId && status.currentTerm === term;
    if (!isSame || status.lastLogIndex !== lastIndex) return NO;
    group?.clock.rest();
    return YES;
  }
}

/** Null if the server is in use, or does not run. */
function idleStatus(node: RaftNode): NodeStatus | null {
  try {
    const status = node.status();
    const hasApplied =
      status.commitIndex === status.lastLogIndex && status.lastApplied === status.lastLogIndex;
    return hasApplied && status.openRequests === 0 && !node.hasLeaderJobs ? status : null;
  } catch {
    return null;
  }
}

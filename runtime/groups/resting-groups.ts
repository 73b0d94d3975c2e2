/**
 * Lets groups rest that are not in use: their members stop their timers, and send no heartbeats. A message, a
 * request or a lost connection wakes a server, and a server that is awake alone wakes the others with its
 * heartbeat or its request for votes. `spec/rules/rest.ts` decides when a server may rest.
 */

import {
  followerMayRest,
  lastLogIndex,
  leaderMayRest,
  type NodeId,
  type RestPoint,
  type ServerState,
} from '../../generated/vocabulary.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import { NotLeaderError } from '../raft/errors.ts';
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
interface RestRequest extends RestPoint {
  readonly name: string;
}

/** The hosts that do not expect messages of a server, because it has rested with them. */
interface RestingPeers {
  readonly name: string;
  readonly hosts: Set<NodeId>;
}

const YES = Uint8Array.of(1);
const NO = Uint8Array.of(0);

export class RestingGroups {
  readonly #groups: ReadonlyMap<string, OpenGroup>;
  readonly #links: Links;
  readonly #clock: Clock;
  /** The last index of each group at the last look. */
  readonly #seen = new WeakMap<OpenGroup, number>();
  readonly #restingPeers = new Map<RaftNode, RestingPeers>();
  /** Those of stopped nodes, until all of them are awake. A host may never answer again. */
  readonly #toWake = new Set<RestingPeers>();
  #timer: RunningTimer | null = null;

  constructor(groups: ReadonlyMap<string, OpenGroup>, links: Links, clock: Clock) {
    this.#groups = groups;
    this.#links = links;
    this.#clock = clock;
    links.calls.answer('rest', async (request) => this.#answer(JSON.parse(textOfBytes(request))));
    links.calls.answer('wake', async (name) => {
      groups.get(textOfBytes(name))?.clock.wake();
      return YES;
    });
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
      for (const [node, peers] of this.#restingPeers)
        if (node.isStopped && this.#restingPeers.delete(node)) this.#toWake.add(peers);
      for (const peers of this.#toWake) this.#wake(peers);
      this.#plan();
    });
  }

  #look(name: string, group: OpenGroup): void {
    const state = group.node.unusedState;
    const before = this.#seen.get(group);
    this.#seen.set(group, state === null ? -1 : lastLogIndex(state));
    if (state === null || before !== lastLogIndex(state)) return;
    const connected = [...state.followers.keys()].filter((id) => this.#links.isReachable(id));
    if (leaderMayRest(state, connected)) void this.#rest({ name, ...group }, state, connected);
  }

  /** The leader rests first: a heartbeat would wake the others. */
  async #rest(
    { name, node, clock }: OpenGroup & { readonly name: string },
    state: ServerState,
    connected: readonly NodeId[],
  ): Promise<void> {
    clock.rest();
    this.#restingPeers.set(node, { name, hosts: new Set(state.followers.keys()) });
    const request: RestRequest = {
      ...{ name, leaderId: state.id },
      ...{ term: state.currentTerm, lastIndex: lastLogIndex(state) },
    };
    const call = bytesOfText(JSON.stringify(request));
    const answers = await Promise.allSettled(connected.map((id) => this.#links.calls.call(id, 'rest', call)));
    if (!answers.every((answer) => answer.status === 'fulfilled' && answer.value[0] === YES[0])) clock.wake();
  }

  #answer(request: RestRequest): Uint8Array {
    const { name, leaderId } = request;
    const group = this.#groups.get(name);
    const state = group?.node.unusedState ?? null;
    if (group === undefined || state === null || !followerMayRest(state, request)) return NO;
    group.clock.rest();
    this.#restingPeers.set(group.node, { name, hosts: new Set([leaderId]) });
    return YES;
  }

  /** The host goes on, so no lost connection tells the other members that this server has stopped. */
  #wake(peers: RestingPeers): void {
    const { name, hosts } = peers;
    if (hosts.size === 0) this.#toWake.delete(peers);
    for (const host of hosts) {
      if (!this.#links.isReachable(host)) continue;
      this.#links.calls.call(host, 'wake', bytesOfText(name)).then(
        () => hosts.delete(host),
        // An earlier version refuses this call.
        (cause: unknown) => cause instanceof NotLeaderError && hosts.delete(host),
      );
    }
  }
}

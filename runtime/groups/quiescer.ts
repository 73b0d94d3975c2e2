/**
 * Quiesces idle groups: their members suspend all timers and send no heartbeats. A message, a request or a
 * connection change wakes a server, which wakes the others with its next heartbeat or vote request. The
 * conditions are in `spec/rules/rest.ts`, where a quiesced server is said to "rest".
 */

import {
  followerMayRest,
  lastLogIndex,
  leaderMayRest,
  type NodeId,
  type RestPoint,
  type ServerState,
} from '../../generated/vocabulary.ts';
import { bytesOfText, textOfBytes } from '../calls/store-keys.ts';
import type { RaftNode } from '../member/raft-node.ts';
import type { Clock, RunningTimer } from '../raft/clock/clock.ts';
import type { GroupClock } from './group-clock.ts';
import type { HostTransport } from './host-transport.ts';

export interface OpenGroup {
  readonly node: RaftNode;
  readonly clock: GroupClock;
}

type Links = Pick<HostTransport, 'calls' | 'isReachable'>;

/** How often to check for idle groups. A group that was idle for a whole interval is quiesced. */
const IDLE_CHECK_INTERVAL_MS = 1000;

/** Lets the followers apply what a backup has written, and collects the groups for one call. */
const REST_DELAY_MS = 20;

/** The leader's request that a follower quiesce. Sent as JSON. */
interface QuiesceRequest extends RestPoint {
  readonly name: string;
}

/** The hosts that quiesced a group together with the local server, and so expect no messages from it. */
interface QuiescedPeers {
  readonly name: string;
  readonly clock: GroupClock;
  readonly hosts: Set<NodeId>;
}

const YES = Uint8Array.of(1);
const NO = Uint8Array.of(0);

/**
 * Whether the node's quiesced peers may never notice what has become of it. If it has stopped, its host is
 * still up, so they see no lost connection, and would not replace it as their leader. If it has woken alone
 * and lost its leader, it may be a learner, which sends no vote request that would wake them.
 */
const isLeftAlone = (node: RaftNode, clock: GroupClock) =>
  node.isStopped || (!clock.isQuiesced && node.status().leaderId === null);

export class Quiescer {
  readonly #groups: ReadonlyMap<string, OpenGroup>;
  readonly #links: Links;
  readonly #clock: Clock;
  /** Each group's last log index at the previous check, or -1 if it was in use. */
  readonly #lastIndexes = new WeakMap<OpenGroup, number>();
  readonly #quiescedPeers = new Map<RaftNode, QuiescedPeers>();
  /**
   * Quiesced peers that must be woken, because of `isLeftAlone`. An entry stays until all its hosts confirm
   * the wake-up, which may never happen.
   */
  readonly #toWake = new Set<QuiescedPeers>();
  /** The groups for which `restSoon` was called. */
  readonly #woken: string[] = [];
  #timer: RunningTimer | null = null;

  constructor(groups: ReadonlyMap<string, OpenGroup>, links: Links, clock: Clock) {
    this.#groups = groups;
    this.#links = links;
    this.#clock = clock;
    links.calls.handle('quiesce', async (request) => {
      // The last heartbeat may have arrived with the request. Its step would wake the follower, but not the
      // leader, and the follower would time out.
      await new Promise<void>((resolve) => clock.defer(resolve));
      return this.#onQuiesceRequest(JSON.parse(textOfBytes(request)));
    });
    links.calls.handle('wake', async (name) => {
      groups.get(textOfBytes(name))?.clock.wake();
      return YES;
    });
    links.calls.handle('rest', async (names) => {
      for (const name of JSON.parse(textOfBytes(names))) this.#tryToQuiesce(name);
      return YES;
    });
    this.#scheduleCheck();
  }

  /**
   * Has the group quiesced without waiting for the next check. A backup wakes all groups in turn, and their
   * heartbeats would add up to more than a host can send.
   */
  restSoon(name: string): void {
    if (this.#woken.push(name) > 1) return;
    this.#clock.startTimer(REST_DELAY_MS, () => {
      const byLeader = new Map<NodeId, string[]>();
      for (const each of this.#woken.splice(0)) {
        const { id, leaderId = null } = this.#groups.get(each)?.node.unusedState ?? {};
        if (leaderId === id) this.#tryToQuiesce(each);
        else if (leaderId !== null) byLeader.set(leaderId, [...(byLeader.get(leaderId) ?? []), each]);
      }
      // If a call fails, the next check quiesces its groups.
      for (const [leader, names] of byLeader)
        this.#links.calls.call(leader, 'rest', bytesOfText(JSON.stringify(names))).catch(() => undefined);
    });
  }

  /**
   * Call when a connection is established or lost. Quiesced followers expect no heartbeats, so a lost
   * connection is their only sign that the leader has crashed.
   */
  wakeFor(peer: NodeId): void {
    const isNew = this.#links.isReachable(peer);
    for (const { node, clock } of this.#groups.values()) {
      const { id, leaderId = null } = (isNew && clock.isQuiesced && node.unusedState) || {};
      // A follower that woke alone would get no heartbeats, and so not be ready for a while.
      if (leaderId === null || leaderId === id || leaderId === peer) clock.wake();
    }
  }

  stop(): void {
    this.#timer?.cancel();
  }

  #scheduleCheck(): void {
    this.#timer = this.#clock.startTimer(IDLE_CHECK_INTERVAL_MS, () => {
      for (const [name, group] of this.#groups) if (!group.clock.isQuiesced) this.#checkIdle(name, group);
      for (const [node, peers] of this.#quiescedPeers)
        if (isLeftAlone(node, peers.clock) && this.#quiescedPeers.delete(node)) this.#toWake.add(peers);
      for (const peers of this.#toWake) this.#wake(peers);
      this.#scheduleCheck();
    });
  }

  #checkIdle(name: string, group: OpenGroup): void {
    const state = group.node.unusedState;
    const before = this.#lastIndexes.get(group);
    this.#lastIndexes.set(group, state === null ? -1 : lastLogIndex(state));
    if (state !== null && before === lastLogIndex(state)) this.#tryToQuiesce(name);
  }

  #tryToQuiesce(name: string): void {
    const group = this.#groups.get(name);
    const state = group?.node.unusedState ?? null;
    if (group === undefined || state === null || group.clock.isQuiesced) return;
    const connected = [...state.followers.keys()].filter((id) => this.#links.isReachable(id));
    if (leaderMayRest(state, connected)) this.#quiesce({ name, ...group }, state, connected);
  }

  /** The leader quiesces first, because a further heartbeat would wake the followers again. */
  #quiesce(
    { name, node, clock }: OpenGroup & { readonly name: string },
    state: ServerState,
    connected: readonly NodeId[],
  ): void {
    clock.quiesce();
    this.#quiescedPeers.set(node, { name, clock, hosts: new Set(state.followers.keys()) });
    const request: QuiesceRequest = {
      name,
      leaderId: state.id,
      term: state.currentTerm,
      lastIndex: lastLogIndex(state),
    };
    const call = bytesOfText(JSON.stringify(request));
    // A follower that stays awake misses the heartbeats, and may start an election before the others respond.
    for (const id of connected)
      this.#links.calls.call(id, 'quiesce', call).then(
        (response) => response[0] === YES[0] || clock.wake(),
        () => clock.wake(),
      );
  }

  #onQuiesceRequest(request: QuiesceRequest): Uint8Array {
    const { name, leaderId } = request;
    const group = this.#groups.get(name);
    const state = group?.node.unusedState ?? null;
    if (group === undefined || state === null || !followerMayRest(state, request)) return NO;
    group.clock.quiesce();
    this.#quiescedPeers.set(group.node, { name, clock: group.clock, hosts: new Set([leaderId]) });
    return YES;
  }

  #wake(peers: QuiescedPeers): void {
    const { name, hosts } = peers;
    if (hosts.size === 0) this.#toWake.delete(peers);
    for (const host of hosts) {
      if (!this.#links.isReachable(host)) continue;
      this.#links.calls.call(host, 'wake', bytesOfText(name)).then(
        () => hosts.delete(host),
        // The host stays in the set, so the call is repeated.
        () => undefined,
      );
    }
  }
}

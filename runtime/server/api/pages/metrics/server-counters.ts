/** The counters of a server for `/metrics`. All of its ports share them. */

import { connect } from 'node:net';
import { doublingBounds, Histogram } from '../../../../base/histogram.ts';
import { addressIn } from '../../../../node/transport/endpoint.ts';
import { SocketTraffic } from '../../../../node/transport/socket-traffic.ts';
import { hasNoSpace } from '../../etcd/background/space-alarm.ts';
import type { EtcdBackend, ServedMember, ServedNodeStatus } from '../../etcd/etcd-backend.ts';
import { CallCounters } from './call-counters.ts';
import { ServerHistory } from './server-history.ts';

/** How often the leader is polled. An election timeout is longer than this, so no leader is missed. */
const POLL_MS = 100;
/** The interval while there is a leader, whose loss the node would report. It saves idle CPU time. */
const CALM_POLL_MS = 1000;

export class ServerCounters {
  readonly calls = new CallCounters();
  readonly history = new ServerHistory(this.calls);
  readonly probes: PeerProbes;
  /** The traffic of gRPC clients. */
  readonly clients = new SocketTraffic();
  /** Clients that connected while the connection limit was reached. */
  clientsAtLimit = 0;
  healthSuccesses = 0;
  healthFailures = 0;
  failedProposals = 0;
  leaderChanges = 0;
  readonly #node: EtcdBackend;
  #timer: NodeJS.Timeout | undefined;
  #leaderId: bigint | null = null;
  #ports = 0;
  #isStoreFull = false;

  constructor(node: EtcdBackend) {
    this.#node = node;
    this.probes = new PeerProbes(() => {
      const { members, memberId } = this.#status() ?? { members: [], memberId: 0n };
      return members.filter(({ id }) => id !== memberId);
    });
  }

  /** Counts a leader change, including the return of the same leader after a gap. */
  observeLeader(status = this.#status()): void {
    const leaderId = status?.leaderId ?? null;
    if (leaderId !== null && leaderId !== this.#leaderId) this.leaderChanges += 1;
    this.#leaderId = leaderId;
  }

  /** Call it when a port of the server has been opened. */
  opened(): void {
    this.#ports += 1;
    if (this.#timer !== undefined) return;
    this.#pollAfter(POLL_MS);
    void this.#followLeaders();
  }

  async #followLeaders(): Promise<void> {
    for await (const _ of this.#node.leaders()) {
      if (this.#ports === 0) return;
      this.#poll();
    }
  }

  #pollAfter(delayMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#poll(), delayMs).unref();
  }

  #poll(): void {
    const status = this.#status();
    this.observeLeader(status);
    this.#pollAfter(this.#leaderId === null ? POLL_MS : CALM_POLL_MS);
    if (status === undefined) return;
    const timeMs = Date.now();
    this.history.noteRole(status, timeMs);
    if (!this.history.isDue(timeMs)) return;
    this.history.noteValues(this.#isStoreFull, timeMs);
    if (this.history.values.length === 0) return;
    // If the store cannot be read now, the last value stays.
    hasNoSpace(this.#node).then(
      (isFull) => {
        this.#isStoreFull = isFull;
      },
      () => undefined,
    );
  }

  /** Call it when a port has been closed. Counting stops with the last port. */
  closed(): void {
    this.#ports -= 1;
    if (this.#ports > 0) return;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.probes.stop();
  }

  /** Returns undefined if the node has stopped itself. */
  #status(): ServedNodeStatus | undefined {
    try {
      return this.#node.status();
    } catch {
      return undefined;
    }
  }
}

const countersOfNodes = new WeakMap<EtcdBackend, ServerCounters>();

export function countersOf(node: EtcdBackend): ServerCounters {
  const counters = countersOfNodes.get(node) ?? new ServerCounters(node);
  countersOfNodes.set(node, counters);
  return counters;
}

/** As in etcd. */
const PROBE_EVERY_MS = 4000;
const PROBE_TIMEOUT_MS = 4000;
const BOUNDS = doublingBounds(0.0001, 16);

interface ProbedPeer {
  readonly seconds: Histogram;
  failures: number;
}

/** Measures round-trip times as etcd does. A probe connects to the peer port, which takes one round trip. */
class PeerProbes {
  readonly #others: () => readonly ServedMember[];
  readonly #peers = new Map<bigint, ProbedPeer>();
  #timer: NodeJS.Timeout | undefined;

  constructor(others: () => readonly ServedMember[]) {
    this.#others = others;
  }

  /** Returns the measurements by member id. The first call starts the probes. */
  peers(): ReadonlyMap<bigint, ProbedPeer> {
    if (this.#timer === undefined) {
      this.#timer = setInterval(() => this.#probe(), PROBE_EVERY_MS).unref();
      this.#probe();
    }
    return this.#peers;
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  #probe(): void {
    const others = this.#others();
    for (const id of this.#peers.keys()) if (!others.some((other) => other.id === id)) this.#peers.delete(id);
    for (const { id, peerUrls } of others) {
      const address = addressIn(peerUrls[0]?.replace(/^http:\/\//, '') ?? '');
      if (address === undefined) continue;
      const peer = this.#peers.get(id) ?? { seconds: new Histogram(BOUNDS), failures: 0 };
      this.#peers.set(id, peer);
      measure(address, peer);
    }
  }
}

function measure(address: { readonly host: string; readonly port: number }, peer: ProbedPeer): void {
  let beganAtMs = performance.now();
  const socket = connect({ ...address, timeout: PROBE_TIMEOUT_MS });
  socket.unref();
  // The round trip does not include the name lookup.
  socket.once('lookup', () => {
    beganAtMs = performance.now();
  });
  socket.once('connect', () => {
    peer.seconds.observe((performance.now() - beganAtMs) / 1000);
    socket.destroy();
  });
  socket.once('timeout', () => socket.destroy(new Error('no answer')));
  socket.once('error', () => {
    peer.failures += 1;
  });
}

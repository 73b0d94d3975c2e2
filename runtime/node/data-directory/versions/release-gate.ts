/**
 * Cuts off the peers whose release is too old. Releases that share a cluster version pass each other's
 * handshake, so each peer is asked for its release once it is connected.
 */

import type { MemberAddress, NodeId, PeerMessage } from '../../../../generated/vocabulary.ts';
import { isTooOldForPeer, OLD_PEER_STEP, packageVersion } from '../../../base/package-version.ts';
import type { Clock, RunningTimer } from '../../../raft/clock/clock.ts';
import type { Transport, TransportEvents } from '../../../raft/transport/transport.ts';
import type { TransportProblem } from '../../transport/transport-problem.ts';

const RETRY_MS = 1000;

export interface ReleaseGateOptions {
  /** Resolves with null if the peer does not respond. Never rejects. */
  readonly releaseOf: (peer: NodeId) => Promise<string | null>;
  readonly clock: Pick<Clock, 'startTimer'>;
  readonly onProblem: (problem: TransportProblem) => void;
}

/** The check of one connection. It ends with the connection, because the peer may then be upgraded. */
interface Check {
  isRefused: boolean;
  retry?: RunningTimer;
}

/**
 * A refused peer is unreachable, and no message passes in either direction. Until it has responded, a peer is
 * trusted: that keeps a round trip out of every reconnection, and its Raft messages are those of this build.
 */
export class ReleaseGate implements Transport {
  readonly hasExpressConnection: boolean | undefined;
  readonly #link: Transport;
  readonly #options: ReleaseGateOptions;
  readonly #checks = new Map<NodeId, Check>();

  constructor(link: Transport, options: ReleaseGateOptions) {
    this.hasExpressConnection = link.hasExpressConnection;
    this.#link = link;
    this.#options = options;
  }

  start(events: TransportEvents): Promise<void> {
    return this.#link.start({
      onMessage: (message) => {
        if (!this.#refuses(message.from)) events.onMessage(message);
      },
      onGone: (peer) => events.onGone?.(peer),
      onReachable: (peer, reachable) => {
        const isReported = !reachable && this.#refuses(peer);
        this.#endCheck(peer);
        if (!isReported) events.onReachable(peer, reachable);
        if (reachable) void this.#check(peer, events);
      },
    });
  }

  setPeers(peers: readonly MemberAddress[]): void {
    this.#link.setPeers(peers);
  }

  send(to: NodeId, message: PeerMessage): void {
    if (!this.#refuses(to)) this.#link.send(to, message);
  }

  flush(): void {
    this.#link.flush();
  }

  isReachable(peer: NodeId): boolean {
    return this.#link.isReachable(peer) && !this.#refuses(peer);
  }

  stop(): Promise<void> {
    for (const peer of this.#checks.keys()) this.#endCheck(peer);
    return this.#link.stop();
  }

  #refuses(peer: NodeId): boolean {
    return this.#checks.get(peer)?.isRefused === true;
  }

  #endCheck(peer: NodeId): void {
    this.#checks.get(peer)?.retry?.cancel();
    this.#checks.delete(peer);
  }

  async #check(peer: NodeId, events: TransportEvents): Promise<void> {
    const { releaseOf, clock, onProblem } = this.#options;
    const check: Check = { isRefused: false };
    this.#checks.set(peer, check);
    const release = await releaseOf(peer);
    if (this.#checks.get(peer) !== check) return;
    if (release === null) check.retry = clock.startTimer(RETRY_MS, () => void this.#check(peer, events));
    else if (isTooOldForPeer(release)) {
      check.isRefused = true;
      events.onReachable(peer, false);
      const detail = `${peer} is refused: it runs raftchart ${release}, and this server runs ${packageVersion()}.`;
      onProblem({ kind: 'wrongVersion', peer, detail: `${detail} ${OLD_PEER_STEP}` });
    }
  }
}

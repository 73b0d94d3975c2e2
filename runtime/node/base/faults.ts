/** The faults that can be injected into a server with --allow-faults. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import type { Transport } from '../../raft/transport/transport.ts';

/** A server drops its messages to the servers in `to`, and those from the servers in `from`. */
export interface CutPeers {
  readonly to: readonly string[];
  readonly from: readonly string[];
}

/** Simulates a network partition around one server. Each direction of a link can be cut separately. */
export class CutLinks {
  #to: ReadonlySet<string> = new Set();
  #wasTold = false;
  #from: ReadonlySet<string> = new Set();

  /** Sets the cut links: messages to the servers in `to` and from those in `from` are dropped. */
  replace(to: readonly string[], from: readonly string[]): void {
    this.#to = new Set(to);
    this.#from = new Set(from);
    this.#wasTold = true;
  }

  /** Null before the first `replace`, so that a server that has restarted does not pass for a healed one. */
  get current(): CutPeers | null {
    return this.#wasTold ? { to: [...this.#to], from: [...this.#from] } : null;
  }

  /**
   * Wraps a transport so that it drops the messages on cut links. Connections stay open, as they do for a
   * while when a cable is unplugged. Peer queries use separate connections, and are not affected.
   */
  wrap(transport: Transport): Transport {
    return {
      hasExpressConnection: transport.hasExpressConnection,
      start: (events) =>
        transport.start({
          onMessage: (message) => {
            if (!this.#from.has(message.from)) events.onMessage(message);
          },
          onReachable: (peer, reachable) => events.onReachable(peer, reachable),
          onGone: (peer) => events.onGone?.(peer),
        }),
      setPeers: (peers) => transport.setPeers(peers),
      send: (to: NodeId, message) => {
        if (!this.#to.has(to)) transport.send(to, message);
      },
      flush: () => transport.flush(),
      isReachable: (peer) => transport.isReachable(peer),
      stop: () => transport.stop(),
    };
  }
}

export type FaultRequest =
  /** Starts an election, sends heartbeats, or takes a snapshot now. */
  | { order: 'elect' | 'heartbeat' | 'snapshot' }
  /** Transfers leadership; if `to` is null, to the follower with the longest log. */
  | { order: 'transfer'; to: string | null }
  /** Cuts these links, and restores all others. */
  | { order: 'cut'; to: string[]; from: string[] };

export interface ServedFaults {
  /** Injects the fault. Rejects with a RaftError that gives the reason if that is not possible. */
  obey(order: FaultRequest): Promise<void>;
  /** The links that are cut now, for `GET /faults`. */
  cuts?(): CutPeers | null;
}

const triggers = {
  elect: 'ElectionRequested',
  heartbeat: 'HeartbeatRequested',
  snapshot: 'CompactionRequested',
} as const;

/** The node's transport must have been wrapped with `cuts.wrap`. */
export function servedFaults(node: RaftNode, cuts: CutLinks): ServedFaults {
  return {
    obey: async (given) => {
      if (given.order === 'cut') cuts.replace(given.to, given.from);
      else if (given.order === 'transfer') await node.transferLeadership(given.to);
      else node.trigger({ type: triggers[given.order] });
    },
    cuts: () => cuts.current,
  };
}

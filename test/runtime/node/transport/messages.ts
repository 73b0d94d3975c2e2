/** Messages and listeners for the tests of the transports. */

import type { TransportEvents } from '../../../../runtime/raft/transport/transport.ts';
import type { AppendEntriesRequest, PeerMessage, PreVoteResponse } from '../../../../spec/messages.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import { appendEntries, preVoteResponse } from '../../../spec/paper/events.ts';
import { entry } from '../storage/entries.ts';

export const n1 = 'n1' as NodeId;
export const n2 = 'n2' as NodeId;
export const n3 = 'n3' as NodeId;

/** A small message that carries a number. */
export function vote(from: NodeId, number: number): PreVoteResponse {
  return preVoteResponse({ from, term: number });
}

/** A message with `count` entries of `byteLength` bytes each. */
export function append(from: NodeId, count: number, byteLength: number): AppendEntriesRequest {
  const entries = Array.from({ length: count }, (_, place) => {
    return entry(place + 1, 1, new Uint8Array(byteLength).fill(place + 1));
  });
  return appendEntries({ from, entries, leaseWish: 'unknown', isExpress: false, pieceNumber: 0 });
}

/** Records the events of a transport, and lets a test wait for them. */
export class Listener implements TransportEvents {
  readonly messages: PeerMessage[] = [];
  readonly reachable = new Map<NodeId, boolean>();
  private readonly waiting: { readonly holds: () => boolean; readonly resolve: () => void }[] = [];

  onMessage(message: PeerMessage): void {
    this.messages.push(message);
    this.settle();
  }

  onReachable(peer: NodeId, reachable: boolean): void {
    this.reachable.set(peer, reachable);
    this.settle();
  }

  /** Resolves as soon as this many messages have arrived. */
  received(count: number): Promise<void> {
    return this.until(() => this.messages.length >= count);
  }

  /** Resolves as soon as the peer is reachable, or no longer. */
  sees(peer: NodeId, reachable = true): Promise<void> {
    return this.until(() => this.reachable.get(peer) === reachable);
  }

  private until(holds: () => boolean): Promise<void> {
    if (holds()) return Promise.resolve();
    return new Promise((resolve) => {
      this.waiting.push({ holds, resolve });
    });
  }

  private settle(): void {
    for (const waiting of this.waiting.filter(({ holds }) => holds())) {
      this.waiting.splice(this.waiting.indexOf(waiting), 1);
      waiting.resolve();
    }
  }
}

/** Handles queries on the peer port, from members and joining servers. */

import { backgroundClock } from '../../../node/system/system-clock.ts';
import { sameUrl } from '../../../node/transport/endpoint.ts';
import { healthRead } from '../../backend/health-read.ts';
import { BackendClient } from '../etcd/backend-client.ts';
import { BackgroundHash } from '../etcd/corruption/background-hash.ts';
import type { EtcdBackend } from '../etcd/etcd-backend.ts';
import { leaseTimes } from '../etcd/leases/leader-of-leases.ts';
import { ADDED_MEMBER_NAME } from './added-member-name.ts';
import { MemberChanges } from './member-changes.ts';
import type { MemberRules } from './member-rules.ts';
import {
  decodePeerQuery,
  encodeHasBegun,
  encodeHash,
  encodeLeaseTimes,
  encodeMembers,
  encodeOutcome,
  type Witness,
} from './peer-queries.ts';

/** How long to wait for the leader. The sender then tries other members. */
const LEADER_MS = 1000;

export class PeerQueryHandler {
  #node: EtcdBackend | undefined;
  #changes: MemberChanges | undefined;
  #hash: BackgroundHash | undefined;
  #witness: (() => Omit<Witness, 'members'>) | undefined;

  /** Starts serving queries. */
  open(node: EtcdBackend, rules: MemberRules, witness?: () => Omit<Witness, 'members'>): void {
    const backend = new BackendClient({ node, maxRequestBytes: 0, onFailure: () => undefined });
    this.#node = node;
    this.#witness = witness;
    this.#changes = new MemberChanges(backend, rules);
    this.#hash = new BackgroundHash(backend, backgroundClock);
  }

  /** Whether a member with this peer URL was added, and has not run yet. Rejects if there is no leader. */
  async awaitsJoiner(url: string): Promise<boolean> {
    if (this.#node === undefined || this.#changes === undefined) return false;
    await healthRead(this.#node, LEADER_MS);
    return (await this.#changes.list()).some(
      ({ nodeId, peerUrls, isAnnounced }) =>
        ADDED_MEMBER_NAME.test(nodeId) && !isAnnounced && peerUrls.some((known) => sameUrl(known, url)),
    );
  }

  /**
   * Rejects if the query is invalid, if `open` was not called yet, or if the query needs a leader and there
   * is none.
   */
  async answer(bytes: Uint8Array): Promise<Uint8Array> {
    const [node, changes, query] = [this.#node, this.#changes, decodePeerQuery(bytes)];
    if (node === undefined || changes === undefined)
      throw new Error('Cannot handle the peer query: this server is still starting.');
    if (query === undefined) {
      throw new Error(
        'Cannot handle the peer query: unknown type. Check that all servers run the same version.',
      );
    }
    if (query.ask === 'changeMembers') return encodeOutcome(await changes.changeMember(query.request));
    if (query.ask === 'renewLeases' || query.ask === 'remainingTime')
      return encodeLeaseTimes(await leaseTimes(node.leases, query));
    if (query.ask === 'hash') return encodeHash(await this.#hash?.at(query.revision));
    if (query.ask === 'hasBegun') return encodeHasBegun(node.status().lastLogIndex > 0);
    await healthRead(node, LEADER_MS);
    const members = (await changes.list()).map(({ nodeId, peerUrls, isAnnounced }) => ({
      nodeId,
      peerUrls: [...peerUrls],
      hasRun: isAnnounced,
    }));
    return encodeMembers(query.asWitness && this.#witness ? { ...this.#witness(), members } : members);
  }
}

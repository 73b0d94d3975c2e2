/** Sends peer queries to the leader on persistent connections, and ends them when it is replaced. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { OutcomeUnknownError } from '../../base/errors.ts';
import { messageOf } from '../../base/value-kinds.ts';
import type { RaftNode } from '../../member/raft-node.ts';
import { fromJson } from '../../node/base/json.ts';
import { type PeerQueryOptions, QueryConnection, rejectionOf } from '../../node/transport/peer-query.ts';

/** Of the queries in api/peers/peer-queries.ts, whose dependencies the library must not import. */
const SAFE_TO_REPEAT: ReadonlySet<unknown> = new Set(['renewLeases', 'remainingTime']);

/**
 * While this many queries are in flight, no membership change is sent, and its caller retries. Lease queries
 * are batched, so they need no limit here.
 */
const MAX_IN_FLIGHT = 16;

type Node = Pick<RaftNode, 'status' | 'leaders'>;
type OptionsFor = (peer: NodeId) => PeerQueryOptions | undefined;

/** Each query in flight has a connection to itself, so none waits behind another. */
export class LeaderQueries {
  readonly #node: Node;
  readonly #optionsFor: OptionsFor;
  readonly #reuseTimeoutMs: number;
  readonly #busy = new Set<QueryConnection>();
  readonly #idle: QueryConnection[] = [];

  /**
   * Runs until the node stops.
   *
   * @param reuseTimeoutMs How long a query waits on a reused connection, which a firewall may have dropped
   *   silently, before it is repeated on a new one. It must be well below the minimum TTL of a lease.
   */
  constructor(node: Node, optionsFor: OptionsFor, reuseTimeoutMs: number) {
    this.#node = node;
    this.#optionsFor = optionsFor;
    this.#reuseTimeoutMs = reuseTimeoutMs;
    void this.#followLeaders();
  }

  /** See `EtcdBackend.askLeader`. Settles as soon as this server learns of a new leader. */
  async send(query: Uint8Array): Promise<Uint8Array | undefined> {
    const options = this.#optionsForLeader();
    const mayRepeat = SAFE_TO_REPEAT.has(Object(fromJson(query)).ask);
    if (options === undefined || (!mayRepeat && this.#busy.size >= MAX_IN_FLIGHT)) return undefined;
    // On a connection that turns out to be dead, the outcome of a change would be unknown. A new connection
    // fails before anything is sent.
    const reused = mayRepeat ? this.#idle.pop() : undefined;
    const connection = reused ?? new QueryConnection(options);
    const timeoutMs = reused === undefined ? options.timeoutMs : this.#reuseTimeoutMs;
    this.#busy.add(connection);
    try {
      const response = await connection.send(query, { ...options, timeoutMs });
      if (mayRepeat) this.#idle.push(connection);
      else connection.close();
      return response;
    } catch (thrown) {
      if (reused !== undefined) {
        // The other idle connections have probably failed in the same way.
        for (const idle of this.#idle.splice(0)) idle.close();
        return this.send(query);
      }
      if (!mayHaveRun(connection, thrown)) return undefined;
      const advice = 'The membership may have changed: check the member list.';
      throw new OutcomeUnknownError(`${messageOf(thrown)} ${advice}`);
    } finally {
      this.#busy.delete(connection);
    }
  }

  #optionsForLeader(): PeerQueryOptions | undefined {
    const { id, leaderId } = this.#node.status();
    return leaderId === null || leaderId === id ? undefined : this.#optionsFor(leaderId);
  }

  async #followLeaders(): Promise<void> {
    let ledTerm = 0;
    for await (const { leaderId, term } of this.#node.leaders()) {
      // A leader that this server has merely lost sight of may still respond.
      if (leaderId === null || term === ledTerm) continue;
      ledTerm = term;
      this.#closeAll('a new leader was elected');
    }
    this.#closeAll('this server has stopped');
  }

  #closeAll(reason: string): void {
    for (const connection of [...this.#busy, ...this.#idle.splice(0)]) connection.close(reason);
  }
}

/** False if the query has certainly not reached the handler of the leader. */
const mayHaveRun = (connection: QueryConnection, thrown: unknown) =>
  connection.hasSent && (rejectionOf(thrown) ?? 'failed') === 'failed';

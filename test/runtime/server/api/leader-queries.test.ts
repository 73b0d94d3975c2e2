/**
 * A follower's queries to the leader, on real sockets. No timeout passes unless a test advances the clock.
 */

import { EventEmitter, once } from 'node:events';
import type { Socket } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { NodeId, Term } from '../../../../generated/vocabulary.ts';
import { OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { servePeerQuery } from '../../../../runtime/node/transport/peer-query.ts';
import type { PeerAddress } from '../../../../runtime/node/transport/tcp-transport-options.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { type KnownLeader, LeaderChanges } from '../../../../runtime/raft/leadership/leader-changes.ts';
import type { NodeStatus } from '../../../../runtime/raft/node-status.ts';
import { encodePeerQuery } from '../../../../runtime/server/api/peers/peer-queries.ts';
import { LeaderQueries } from '../../../../runtime/server/backend/leader-queries.ts';
import { customServer, nowhere, serve } from '../../node/transport/tcp-cluster.ts';

const REUSE_TIMEOUT_MS = 400;
const renewal = encodePeerQuery({ ask: 'renewLeases', ids: [7n] });
const timeToLive = encodePeerQuery({ ask: 'remainingTime', id: 7n, moreIds: [] });
const change = encodePeerQuery({ ask: 'changeMembers', request: { kind: 'remove', id: 2n } });
const response = Uint8Array.of(1);

/** A peer port that emits 'query' with a function that responds. */
class Leader extends EventEmitter {
  address = nowhere;
  queryCount = 0;
  isSilent = false;

  static async start(): Promise<Leader> {
    const leader = new Leader();
    const server = await serve({ id: 'leader' as NodeId, onPeerQuery: () => leader.#answer() });
    leader.address = server.transport.address;
    return leader;
  }

  #answer(): Promise<Uint8Array> {
    this.queryCount += 1;
    return new Promise((resolve) => {
      this.emit('query', () => resolve(response));
      if (!this.isSilent) resolve(response);
    });
  }
}

class Follower {
  readonly clock = new VirtualClock();
  readonly sockets: Socket[] = [];
  readonly queries: LeaderQueries;
  readonly #changes = new LeaderChanges();
  #known: KnownLeader = { leaderId: null, term: 0 as Term };
  #address = nowhere;

  constructor() {
    const connect: typeof systemEnvironment.network.connect = (target) => {
      const socket = systemEnvironment.network.connect(target);
      this.sockets.push(socket);
      return socket;
    };
    const environment = { clock: this.clock, network: { ...systemEnvironment.network, connect } };
    const node = {
      status: () => ({ id: 'follower', leaderId: this.#known.leaderId }) as NodeStatus,
      leaders: () => this.#changes[Symbol.asyncIterator](),
    };
    const optionsFor = () => ({ environment, address: this.#address, clusterId: 'test', timeoutMs: 7000 });
    this.queries = new LeaderQueries(node, optionsFor, REUSE_TIMEOUT_MS);
    onTestFinished(() => this.stop());
  }

  /** Resolves when the iterators have yielded the change. */
  async learn(address: PeerAddress | null, term: number): Promise<void> {
    const leaderId = address === null ? null : (`n${address.port}` as NodeId);
    this.#address = address ?? nowhere;
    this.#known = { leaderId, term: term as Term };
    this.#changes.observe({ leaderId, currentTerm: term as Term });
    await new Promise(setImmediate);
  }

  stop(): void {
    this.#changes.end();
  }

  /** Resolves when the query is waiting at the leader. */
  async sendUnanswered(query: Uint8Array, leader: Leader) {
    leader.isSilent = true;
    const outcome = this.queries.send(query).catch((error: unknown) => error);
    const [respond] = (await once(leader, 'query')) as [() => void];
    leader.isSilent = false;
    return { outcome, respond };
  }
}

async function followerOf(address: PeerAddress): Promise<Follower> {
  const follower = new Follower();
  await follower.learn(address, 1);
  return follower;
}

async function start() {
  const leader = await Leader.start();
  return { leader, follower: await followerOf(leader.address) };
}

describe('a lease query', () => {
  it('reuses the connection of the previous one', async () => {
    const { follower } = await start();

    for (const query of [renewal, timeToLive, renewal])
      expect(await follower.queries.send(query)).toEqual(response);

    expect(follower.sockets).toHaveLength(1);
  });

  it('does not wait behind a slow query', async () => {
    const { leader, follower } = await start();
    await follower.queries.send(renewal);
    await follower.sendUnanswered(timeToLive, leader);

    expect(await follower.queries.send(renewal)).toEqual(response);
  });

  it('is repeated on a new connection if the reused one is silent', async () => {
    const { leader, follower } = await start();
    await follower.queries.send(renewal);
    const { outcome } = await follower.sendUnanswered(renewal, leader);

    follower.clock.advance(REUSE_TIMEOUT_MS);

    expect(await outcome).toEqual(response);
    expect(follower.sockets.map(({ destroyed }) => destroyed)).toEqual([true, false]);
  });

  it('is sent to a new leader at once', async () => {
    const { leader, follower } = await start();
    await follower.queries.send(renewal);
    const { outcome } = await follower.sendUnanswered(renewal, leader);
    const successor = await Leader.start();

    await follower.learn(successor.address, 2);

    expect(await outcome).toEqual(response);
    expect(successor.queryCount).toBe(1);
  });

  it('is served by a peer that ends the connection after each response', async () => {
    const handlers = { program: async () => response, transport: null };
    const address = await customServer((socket) =>
      socket.once('data', async (chunk: Buffer) =>
        socket.end(await servePeerQuery([chunk, 4, chunk.length], 'test', handlers)),
      ),
    );
    const follower = await followerOf(address);

    for (const query of [renewal, renewal, change, timeToLive])
      expect(await follower.queries.send(query)).toEqual(response);
  });
});

describe('a membership change', () => {
  it('has an unknown outcome as soon as there is a new leader, and is not sent again', async () => {
    const { leader, follower } = await start();
    await follower.queries.send(renewal);
    const { outcome } = await follower.sendUnanswered(change, leader);
    const successor = await Leader.start();

    await follower.learn(successor.address, 2);

    expect(await outcome).toBeInstanceOf(OutcomeUnknownError);
    expect([leader.queryCount, successor.queryCount]).toEqual([2, 0]);
  });

  it('may be retried if the leader is replaced before it was sent', async () => {
    const { leader, follower } = await start();
    const outcome = follower.queries.send(change);

    await follower.learn(nowhere, 2);

    expect(await outcome).toBeUndefined();
    expect(leader.queryCount).toBe(0);
  });

  it('may be retried if the leader refuses the connection', async () => {
    const follower = await followerOf(nowhere);

    expect(await follower.queries.send(change)).toBeUndefined();
  });

  it('gets its response from a leader that the follower had lost sight of', async () => {
    const { leader, follower } = await start();
    const { outcome, respond } = await follower.sendUnanswered(change, leader);
    await follower.learn(null, 1);
    await follower.learn(leader.address, 1);

    respond();

    expect(await outcome).toEqual(response);
  });

  it('is not sent while 16 queries are in flight, but a renewal is', async () => {
    const { leader, follower } = await start();
    for (let count = 0; count < 16; count++) await follower.sendUnanswered(change, leader);

    expect(await follower.queries.send(change)).toBeUndefined();
    expect(await follower.queries.send(renewal)).toEqual(response);
    expect(leader.queryCount).toBe(17);
  });
});

it('a follower that stops closes its busy and idle connections', async () => {
  const { leader, follower } = await start();
  const { outcome } = await follower.sendUnanswered(change, leader);
  await follower.queries.send(renewal);

  follower.stop();

  expect(await outcome).toBeInstanceOf(OutcomeUnknownError);
  expect(follower.sockets.map(({ destroyed }) => destroyed)).toEqual([true, true]);
});

/** Clients with sessions. They retry calls whose outcome is unknown, at any server. @thesis §6.3 */

import { OutcomeUnknownError, RaftError } from '../../../runtime/base/errors.ts';
import {
  type ClientSession,
  openSession,
  type ProposingNode,
  SessionExpiredError,
} from '../../../runtime/raft/sessions/client-session.ts';
import { decodeSessionResponse, encodeCommand } from '../../../runtime/raft/sessions/envelope.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { SessionPlan } from './plan.ts';
import type { SimulatedServer } from './simulated-server.ts';
import type { World } from './world.ts';

/** The number of rejections after which the client gives up on a command. */
const maxRejections = 3;
/** The probability that a client closes its session before a call. */
const closing = 0.03;

/** Returns the server that a client calls next; undefined if there is none. */
type Choose = (client: number) => SimulatedServer | undefined;

/** One attempt of a command, at one server. */
interface Attempt {
  readonly server: string;
  readonly reject: (cause: Error) => void;
}

/** A client. It acts as the node of its own session, to send each attempt to a server of its choice. */
class SessionClient implements ProposingNode {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #choose: () => SimulatedServer | undefined;
  readonly #open = new Set<Attempt>();
  #session: ClientSession | null = null;

  constructor(world: World, random: SeededRandom, choose: () => SimulatedServer | undefined) {
    this.#world = world;
    this.#random = random;
    this.#choose = choose;
  }

  /** Returns the response of the store. Rejects with the error of the session. */
  async call(request: Uint8Array): Promise<Uint8Array> {
    if (this.#session !== null && this.#random.chance(closing)) await this.#close(this.#session);
    this.#session ??= await openSession(this).catch(throwNoSession);
    try {
      return await this.#session.propose(request);
    } catch (cause) {
      if (cause instanceof SessionExpiredError) this.#session = null;
      throw cause;
    }
  }

  /** If no server receives the request, the session stays open until it expires. */
  async #close(session: ClientSession): Promise<void> {
    this.#session = null;
    await session.close().catch(() => undefined);
  }

  /** Called by the session. */
  async propose(command: Uint8Array): Promise<Uint8Array> {
    for (let refusals = 0; ; refusals += 1) {
      try {
        return await this.#attempt(command, await this.#nextServer());
      } catch (cause) {
        const isRefused = cause instanceof RaftError && cause.outcome === 'refused';
        if (!isRefused || refusals >= maxRejections) throw cause;
      }
    }
  }

  /** Called when the server's process dies. The outcome of its pending attempts is unknown. */
  lose(server: string): void {
    for (const { server: asked, reject } of this.#open)
      if (asked === server) reject(new OutcomeUnknownError('The server is gone.'));
  }

  /**
   * The server is chosen in a later tick. Otherwise a server that rejects immediately would get the same
   * command again and again in one tick.
   */
  #nextServer(): Promise<SimulatedServer> {
    const { timeline, plan } = this.#world;
    return new Promise((resolve) => {
      const tryNextServer = () => {
        timeline.after(this.#random.between(1, plan.heartbeatIntervalMs), null, () => {
          const server = this.#choose();
          if (server === undefined || server.node === null || !server.running) return tryNextServer();
          timeline.settleLonger();
          resolve(server);
        });
      };
      tryNextServer();
    });
  }

  /**
   * Proposes the command on one server. The client may time out while the command is still in progress, which
   * makes its next attempt a duplicate.
   */
  #attempt(command: Uint8Array, { id, node }: SimulatedServer): Promise<Uint8Array> {
    const { timeline, healed, plan } = this.#world;
    return new Promise<Uint8Array>((resolve, reject) => {
      const settle = <Given>(use: (given: Given) => void) => {
        return (given: Given) => {
          this.#open.delete(attempt);
          timeline.settleLonger();
          use(given);
        };
      };
      const attempt = { server: id, reject: settle(reject) };
      this.#open.add(attempt);
      if (node === null) return attempt.reject(new OutcomeUnknownError('The server is gone.'));
      node.propose(command).then(settle(resolve), settle(reject));
      const timeoutTicks = this.#random.between(1, plan.requestTimeoutMs);
      if (healed) return;
      timeline.after(timeoutTicks, null, () => attempt.reject(new OutcomeUnknownError('It took too long.')));
    });
  }
}

/** Reports that the request was not sent, because its session could not be opened. */
function throwNoSession(cause: unknown): never {
  if (!(cause instanceof RaftError)) throw cause;
  throw new NoSessionError(cause);
}

export class NoSessionError extends RaftError {
  override readonly name = 'NoSessionError';
  constructor(cause: RaftError) {
    super('The command was not tried: no session could be opened.', { cause, outcome: 'refused' });
  }
}

export class SessionClients {
  readonly #clients = new Map<number, SessionClient>();

  constructor(world: World, { share }: SessionPlan, choose: Choose) {
    for (let client = 0; client < world.plan.clients; client += 1) {
      const random = world.random.fork(`session/${client}`);
      if (random.chance(share))
        this.#clients.set(client, new SessionClient(world, random, () => choose(client)));
    }
  }

  has(client: number): boolean {
    return this.#clients.has(client);
  }

  /**
   * A client with a session retries on servers of its choice until it gets a response. Other clients call
   * `server` once.
   */
  async propose(client: number, server: ProposingNode, request: Uint8Array): Promise<Uint8Array> {
    const own = this.#clients.get(client);
    if (own !== undefined) return own.call(request);
    const answer = await server.propose(encodeCommand({ kind: 'plain', payload: request }));
    return decodeSessionResponse(answer).payload;
  }

  lose(server: string): void {
    for (const client of this.#clients.values()) client.lose(server);
  }
}

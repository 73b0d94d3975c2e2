/**
 * A model of one lock's queue on several servers. All apply the same commands, each at its own pace. The
 * current leader removes a request whose TTL has expired by its own clock.
 */

import { requestHasExpired } from '../../../../generated/lock-vocabulary.ts';

/** A command in the log of the cluster. The token of a request is the index of its command. */
type LockCommand = { readonly kind: 'join' } | { readonly kind: 'leave' | 'renew'; readonly token: number };

/** A request in the queue of one server. */
interface SeenRequest {
  readonly token: number;
  /** When this server applied the last renewal, on its own clock. */
  renewalSeenMs: number;
}

export class LockCluster {
  readonly #ttlMs: number;
  readonly #clockOf: (server: number) => number;
  readonly #log: LockCommand[] = [];
  readonly #applied: number[];
  readonly #queues: SeenRequest[][];

  constructor(servers: number, ttlMs: number, clockOf: (server: number) => number) {
    this.#ttlMs = ttlMs;
    this.#clockOf = clockOf;
    this.#applied = Array.from({ length: servers }, () => 0);
    this.#queues = Array.from({ length: servers }, () => []);
  }

  /** Returns the index of the command. */
  commit(command: LockCommand): number {
    this.#log.push(command);
    return this.#log.length;
  }

  /** True if the request has joined the queue, and has not left it. */
  has(token: number): boolean {
    return !this.#log.some((command) => command.kind === 'leave' && command.token === token);
  }

  catchUp(server: number): void {
    for (let index = (this.#applied[server] as number) + 1; index <= this.#log.length; index += 1)
      this.#apply(server, index);
    this.#applied[server] = this.#log.length;
  }

  firstToken(server: number): number | undefined {
    return this.#queues[server]?.[0]?.token;
  }

  /** Acts as the leader on this server, and removes the expired requests. */
  removeExpired(server: number): boolean {
    this.catchUp(server);
    const nowMs = this.#clockOf(server);
    const expired = (this.#queues[server] ?? []).filter(({ renewalSeenMs }) =>
      requestHasExpired({ ttlMs: this.#ttlMs, renewalSeenMs }, nowMs),
    );
    for (const { token } of expired) this.commit({ kind: 'leave', token });
    return expired.length > 0;
  }

  #apply(server: number, index: number): void {
    const queue = this.#queues[server] as SeenRequest[];
    const command = this.#log[index - 1] as LockCommand;
    const renewalSeenMs = this.#clockOf(server);
    if (command.kind === 'join') {
      queue.push({ token: index, renewalSeenMs });
      return;
    }
    const position = queue.findIndex(({ token }) => token === command.token);
    if (position < 0) return;
    if (command.kind === 'leave') queue.splice(position, 1);
    else (queue[position] as SeenRequest).renewalSeenMs = renewalSeenMs;
  }
}

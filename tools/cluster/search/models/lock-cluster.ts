/**
 * A model of one lock's queue on several servers. All apply the same commands, each at its own pace. The
 * current leader removes a request whose TTL has expired by its own clock.
 */

import { requestHasExpired } from '../../../../generated/lock-vocabulary.ts';

/** A place in the queue, as the committed log has it. */
export interface QueueEntry {
  /** The index of the command that added it; 0 until that is committed. */
  token: number;
  /** The real time at which it was added or last renewed. */
  renewedMs: number;
}

export type LockCommand = 'join' | 'renew' | 'leave';

interface LockServer {
  appliedCount: number;
  /** The queue, with the time at which this server applied the last renewal, on its own clock. */
  readonly queue: Map<QueueEntry, number>;
}

export class LockCluster {
  readonly #ttlMs: number;
  readonly #log: (readonly [LockCommand, QueueEntry])[] = [];
  readonly #queue = new Set<QueueEntry>();
  readonly #servers: readonly LockServer[];

  constructor(servers: number, ttlMs: number) {
    this.#ttlMs = ttlMs;
    this.#servers = Array.from({ length: servers }, () => ({ appliedCount: 0, queue: new Map() }));
  }

  /** Returns false if the entry is not in the queue. A renewal never adds it again. */
  commit(command: LockCommand, entry: QueueEntry, nowMs: number): boolean {
    if (command !== 'join' && !this.#queue.has(entry)) return false;
    this.#log.push([command, entry]);
    if (command === 'join') entry.token = this.#log.length;
    if (command === 'leave') return this.#queue.delete(entry);
    entry.renewedMs = nowMs;
    this.#queue.add(entry);
    return true;
  }

  get oldestToken(): number | null {
    return this.#queue.keys().next().value?.token ?? null;
  }

  /** The oldest request as far as this server has applied the log. */
  oldestTokenOn(server: number): number | null {
    return this.#servers[server]?.queue.keys().next().value?.token ?? null;
  }

  /** Applies at most `count` commands. Returns false if there was none. */
  apply(server: number, clockMs: number, count = Number.POSITIVE_INFINITY): boolean {
    const own = this.#servers[server] as LockServer;
    const commands = this.#log.slice(own.appliedCount, own.appliedCount + count);
    for (const [command, entry] of commands) {
      if (command === 'leave') own.queue.delete(entry);
      else own.queue.set(entry, clockMs);
    }
    own.appliedCount += commands.length;
    return commands.length > 0;
  }

  /** The requests that this server would remove as the leader, with the time of their last renewal there. */
  expiredOn(server: number, clockMs: number): readonly (readonly [QueueEntry, number])[] {
    const { queue } = this.#servers[server] as LockServer;
    return [...queue].filter(([, renewalSeenMs]) =>
      requestHasExpired({ ttlMs: this.#ttlMs, renewalSeenMs }, clockMs),
    );
  }
}

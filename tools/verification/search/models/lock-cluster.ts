/**
 * A model of one lock's queue on several servers. All apply the same commands, each at its own pace. The
 * current leader removes a request whose TTL has expired by its own clock.
 */

import {
  type LockMode,
  type QueuePosition,
  requestHasExpired,
  requestHasTurn,
} from '../../../../generated/lock-vocabulary.ts';

/** A place in the queue, as the committed log has it. */
export interface QueueEntry {
  readonly mode: LockMode;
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

  /** The requests before this one in the committed queue; null if it is not in the queue. */
  olderThan(entry: QueueEntry): readonly QueueEntry[] | null {
    const queue = [...this.#queue];
    const position = queue.indexOf(entry);
    return position === -1 ? null : queue.slice(0, position);
  }

  /** The requests whose turn has come, as far as this server has applied the log. */
  turnsOn(server: number): readonly QueueEntry[] {
    const turns: QueueEntry[] = [];
    let previous: QueuePosition | null = null;
    for (const entry of (this.#servers[server] as LockServer).queue.keys()) {
      previous = { mode: entry.mode, hasTurn: requestHasTurn(entry.mode, previous) };
      if (previous.hasTurn) turns.push(entry);
    }
    return turns;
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

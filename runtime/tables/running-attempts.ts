/**
 * Tells the replicas of a shard how its migration is going on the host that runs it. This concerns only
 * progress: fencing tokens make concurrent attempts safe, and the seal stops writes that were not held back.
 */

import type { NodeId } from '../../generated/vocabulary.ts';
import { bytesOfText, textOfBytes } from '../calls/store-keys.ts';
import type { RaftHost } from '../groups/raft-host.ts';

/** How long a stalled host is waited for. Writers may be waiting too, and time out after five seconds. */
const PATIENCE_MS = 2000;
/**
 * How long a write is held back at most. It is below the request timeout, and long enough for the writer's
 * `FlightLimit` to shrink.
 */
const MAX_HOLD_MS = 3000;
const POLL_INTERVAL_MS = 5;

interface Pressure {
  /** The host that is migrating the shard, if any. */
  readonly runner: string | undefined;
  readonly awaitsSplit: boolean;
}

export class RunningAttempts {
  /** By the id of each shard whose migration this host is running: whether its writers should wait. */
  readonly running = new Map<number, () => boolean>();
  /** By shard id. The writes share one wait, so that they keep their order. */
  readonly holds = new Map<number, Promise<void>>();
  readonly #host: RaftHost;

  constructor(host: RaftHost) {
    this.#host = host;
    host.links.calls.handle('migrating', async (shard) => this.#stateOf(Number(textOfBytes(shard))));
  }

  /**
   * Whether another host says in time that it is running the shard's migration. A new attempt discards the
   * copied rows, so on hosts that stall often, one that started at each election would never finish.
   */
  async runsOn(other: string, shard: number): Promise<boolean> {
    const [isRunning] = await this.#ask(other, shard, PATIENCE_MS);
    return other !== this.#host.id && isRunning === 1;
  }

  /** What a write to the shard must wait for. */
  hold(shard: number, pressure: () => Pressure): Promise<void> | undefined {
    const { runner, awaitsSplit } = pressure();
    if (this.holds.has(shard) || (runner === undefined && !awaitsSplit)) return this.holds.get(shard);
    const hold = this.#wait(shard, pressure).finally(() => this.holds.delete(shard));
    this.holds.set(shard, hold);
    return hold;
  }

  async #wait(shard: number, pressure: () => Pressure): Promise<void> {
    const clock = this.#host.backgroundClock;
    for (const endMs = clock.nowMs() + MAX_HOLD_MS; clock.nowMs() < endMs; ) {
      const { runner = this.#host.id, awaitsSplit } = pressure();
      const [, isBehind] = await this.#ask(runner, shard, Math.min(PATIENCE_MS, endMs - clock.nowMs()));
      if (isBehind !== 1 && !awaitsSplit) return;
      await new Promise<void>((resolve) => clock.startTimer(POLL_INTERVAL_MS, resolve));
    }
  }

  /** Two flags: the migration is running, and its copy is behind. */
  #stateOf(shard: number): Uint8Array {
    return Uint8Array.of(this.running.has(shard) ? 1 : 0, this.running.get(shard)?.() ? 1 : 0);
  }

  /** Resolves without flags if the host is lost, silent or refuses the call. */
  async #ask(host: string, shard: number, timeoutMs: number): Promise<Iterable<number>> {
    const { id, links } = this.#host;
    if (host === id) return this.#stateOf(shard);
    if (!links.isReachable(host as NodeId)) return [];
    const request = bytesOfText(String(shard));
    return await links.calls.call(host as NodeId, 'migrating', request, { timeoutMs }).catch(() => []);
  }
}

/**
 * Lets a new leader of a shard find out whether the former one is still running its migration. A new attempt
 * discards the copied rows, so on hosts that stall often, a migration that started over at each election
 * would never finish. This concerns only progress: fencing tokens make concurrent attempts safe.
 */

import type { NodeId } from '../../generated/vocabulary.ts';
import type { RaftHost } from '../groups/raft-host.ts';
import { bytesOfText, textOfBytes } from '../member/store-keys.ts';
import { settledWithin } from '../raft/clock/clock.ts';

/** How long a stalled host is waited for. Writers may be waiting too, and time out after five seconds. */
const PATIENCE_MS = 2000;

export class RunningAttempts {
  /** The ids of the shards whose migration this host is running. */
  readonly running = new Set<number>();
  readonly #host: RaftHost;

  constructor(host: RaftHost) {
    this.#host = host;
    host.links.calls.handle('migrating', async (shard) =>
      Uint8Array.of(this.running.has(Number(textOfBytes(shard))) ? 1 : 0),
    );
  }

  /** Whether another host says in time that it is running the shard's migration. */
  async runsOn(other: string, shard: number): Promise<boolean> {
    const { id, links, backgroundClock } = this.#host;
    if (other === id || !links.isReachable(other as NodeId)) return false;
    let isRunning = false;
    const call = links.calls.call(other as NodeId, 'migrating', bytesOfText(String(shard))).then(
      ([response]) => {
        isRunning = response === 1;
      },
      // A host that is lost or refuses the call is not waited for.
      () => undefined,
    );
    await settledWithin(backgroundClock, PATIENCE_MS, call);
    return isRunning;
  }
}

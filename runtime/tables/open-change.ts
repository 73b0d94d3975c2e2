/**
 * Keeps the changes that one process makes to a key in order during a migration. Otherwise a change that the
 * old shard has turned down would be sent again behind a later one, and overwrite it.
 */

import { defined } from '../base/assert.ts';
import type { ShardClient } from './shard-client.ts';

export class OpenChange {
  /** The previous change of the key, if it had not ended when this one began. */
  #earlier: OpenChange | undefined;
  /** The shard for which the change is waiting or in flight. Undefined while it is being routed. */
  #shard: ShardClient | undefined;
  /** The epoch that guarded its latest attempt. */
  #epoch: number | undefined;
  #hasEnded = false;
  #wakeNext = () => {};

  constructor(earlier: OpenChange | undefined) {
    this.#earlier = earlier;
  }

  /** The nearest earlier change that has not ended. An aborted change can end before those ahead of it. */
  get earlier(): OpenChange | undefined {
    let earlier = this.#earlier;
    for (; earlier !== undefined; earlier = earlier.#earlier) if (!earlier.#hasEnded) break;
    this.#earlier = earlier;
    return earlier;
  }

  /** Calls `send` with the shard of the earlier change, to queue behind it, or else with `candidate`. */
  async follow<Result>(
    candidate: ShardClient,
    send: (shard: ShardClient) => Promise<Result>,
  ): Promise<Result> {
    let { earlier } = this;
    for (; earlier !== undefined && earlier.#shard === undefined; earlier = this.earlier)
      await earlier.#nextStep();
    this.#shard = earlier === undefined ? candidate : defined(earlier.#shard);
    this.#wakeNext();
    try {
      return await send(this.#shard);
    } finally {
      this.#shard = undefined;
    }
  }

  /**
   * Call this before each attempt. If the earlier change is in flight with the same epoch, this one fails its
   * guard whenever that one does. With another epoch it could overtake, so it must be routed again.
   */
  maySendIn(epoch: number): boolean {
    const { earlier } = this;
    const isInOrder = earlier === undefined || earlier.#epoch === epoch;
    this.#epoch = isInOrder ? epoch : undefined;
    return isInOrder;
  }

  end(): void {
    this.#hasEnded = true;
    // The changes of a key that is always busy would otherwise form a list that is never collected.
    this.#earlier = this.earlier;
    this.#wakeNext();
  }

  /** Resolves when this change has found a shard, or has ended. */
  #nextStep(): Promise<void> {
    return new Promise((resolve) => {
      this.#wakeNext = resolve;
    });
  }
}

/** One direction of a link. The connections that have data to send get equal shares of it, as with TCP. */

import { defined } from '../../../../runtime/base/assert.ts';
import type { World } from '../world.ts';

interface Packet {
  /** Those that have not left yet. */
  byteCount: number;
  /** Its process is busy until then. */
  readonly readyTick: number;
  readonly onLeft: () => void;
}

export class SharedLink {
  readonly #timeline: World['timeline'];
  readonly #bytesPerTick: () => number;
  /** By connection. None is empty. */
  readonly #queues = new Map<object, Packet[]>();
  /** What the link can still carry in this tick. */
  #budget = { tick: -1, bytes: 0 };
  #isScheduled = false;

  constructor(timeline: World['timeline'], bytesPerTick: () => number) {
    this.#timeline = timeline;
    this.#bytesPerTick = bytesPerTick;
  }

  send(connection: object, packet: Packet): void {
    const queue = this.#queues.get(connection) ?? [];
    this.#queues.set(connection, queue);
    queue.push(packet);
    this.#transmit();
  }

  #transmit(): void {
    const { tick } = this.#timeline;
    if (this.#budget.tick !== tick) this.#budget = { tick, bytes: this.#bytesPerTick() };
    for (const budget = this.#budget; budget.bytes > 0; ) {
      const ready = [...this.#queues].filter(([, [first]]) => defined(first).readyTick <= tick);
      if (ready.length === 0) break;
      const share = Math.ceil(budget.bytes / ready.length);
      for (const [connection, queue] of ready) {
        const packet = defined(queue[0]);
        const byteCount = Math.min(share, packet.byteCount, budget.bytes);
        budget.bytes -= byteCount;
        packet.byteCount -= byteCount;
        if (packet.byteCount === 0) queue.shift()?.onLeft();
        if (queue.length === 0) this.#queues.delete(connection);
      }
    }
    if (this.#queues.size === 0 || this.#isScheduled) return;
    this.#isScheduled = true;
    this.#timeline.after(1, null, () => {
      this.#isScheduled = false;
      this.#transmit();
    });
  }
}

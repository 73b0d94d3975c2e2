/**
 * Sends messages to peers. A lagging follower may need many old entries from disk; those are sent in time
 * slices, so that the reads do not block the event loop.
 */

import { LogRecord, type NodeId, type PeerMessage, travelsExpress } from '../../../generated/vocabulary.ts';
import { defined } from '../../base/assert.ts';
import type { Clock } from '../clock/clock.ts';
import { ShortageError } from '../storage/storage-errors.ts';
import type { Transport } from '../transport/transport.ts';
import { TurnBudget } from './turn-budget.ts';

export interface PacedSendsDependencies {
  readonly transport: Pick<Transport, 'send' | 'flush'>;
  readonly clock: Clock;
  /** Stops the node if a deferred send cannot read an entry. A direct `send` throws instead. */
  readonly onFailure: (cause: unknown) => void;
}

export class PacedSends implements Pick<Transport, 'send' | 'flush'> {
  readonly #dependencies: PacedSendsDependencies;
  readonly #budget: TurnBudget;
  /** A queue per peer. Once one message is queued, later ones queue behind it, except express ones. */
  readonly #waiting = new Map<NodeId, PeerMessage[]>();

  constructor(dependencies: PacedSendsDependencies) {
    this.#dependencies = dependencies;
    this.#budget = new TurnBudget(dependencies.clock);
  }

  send(to: NodeId, message: PeerMessage): void {
    const waiting = this.#waiting.get(to);
    if (waiting !== undefined && !travelsExpress(message)) waiting.push(message);
    else if (!needsDisk(message) || !this.#budget.isSpent()) this.#sendNow(to, message);
    else {
      if (this.#waiting.size === 0) this.#schedule();
      this.#waiting.set(to, [message]);
    }
  }

  /** Call this at the end of each event loop turn. */
  flush(): void {
    this.#budget.begin();
    this.#dependencies.transport.flush();
  }

  /** Sends all queued messages now. Throws like `send`. */
  drain(): void {
    for (const [to, messages] of this.#waiting) {
      this.#waiting.delete(to);
      for (const message of messages) this.#sendNow(to, message);
    }
  }

  /** Nothing is sent afterwards, and the disk is not read. */
  stop(): void {
    this.#waiting.clear();
  }

  /** Drops a message whose entries cannot be read for the moment. The leader repeats it, as after a loss. */
  #sendNow(to: NodeId, message: PeerMessage): void {
    try {
      this.#dependencies.transport.send(to, message);
    } catch (cause) {
      if (!(cause instanceof ShortageError)) throw cause;
    }
  }

  #schedule(): void {
    this.#dependencies.clock.defer(() => {
      try {
        this.#sendSlice();
      } catch (cause) {
        this.stop();
        this.#dependencies.onFailure(cause);
      }
    });
  }

  #sendSlice(): void {
    if (this.#waiting.size === 0) return;
    this.#budget.begin();
    for (const [to, messages] of this.#waiting) {
      while (messages.length > 0 && !this.#budget.isSpent()) this.#sendNow(to, defined(messages.shift()));
      if (messages.length === 0) this.#waiting.delete(to);
    }
    this.flush();
    if (this.#waiting.size > 0) this.#schedule();
  }
}

/** Whether sending the message reads entries from disk. Checking the first is enough: it is the oldest. */
function needsDisk(message: PeerMessage): boolean {
  if (message.type !== 'AppendEntriesRequest') return false;
  const [first] = message.entries;
  return first instanceof LogRecord && first.isOnDisk;
}

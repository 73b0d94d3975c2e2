/** After a reconnect, the inspector's server resends its buffered messages. This detects the duplicates. */

import type { Inspection, TracedStep } from '../protocol/inspection.ts';

export class RepeatedMessages {
  /** The time of the newest message, by server or program. */
  readonly #newestMs = new Map<string, number>();
  /**
   * For each source that may still resend messages: the time of the newest one received before the reconnect.
   */
  #known = new Map<string, number>();

  /** Called on reconnect: the next messages may be duplicates. */
  expect(): void {
    this.#known = new Map(this.#newestMs);
  }

  /** True if this message was received before. */
  has(message: Inspection | TracedStep): boolean {
    const server = message.type === '@raftchart.step' ? message.server : '';
    const from = 'timeMs' in message ? server : (message.rootId ?? message.sessionId);
    const timeMs = 'timeMs' in message ? message.timeMs : Number(message.createdAt);
    const knownMs = this.#known.get(from);
    if (knownMs !== undefined && timeMs <= knownMs) return true;
    // Deduplication ends here, so that a clock that is set back later does not hide new messages.
    this.#known.delete(from);
    this.#newestMs.set(from, timeMs);
    return false;
  }
}

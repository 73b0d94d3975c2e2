/**
 * Reorders the messages of an XState program, so that each event is followed by the state that it led to.
 * XState reports a sender's state only after those of all actors that handled its messages.
 */

import type { Inspection } from '../protocol/inspection.ts';

type Event = Extract<Inspection, { readonly type: '@xstate.event' }>;
type Snapshot = Extract<Inspection, { readonly type: '@xstate.snapshot' }>;

interface Step {
  /** Null: the actor changed without an event, for example because its parent stopped it. */
  readonly event: Event | null;
  readonly sinceMs: number;
  snapshot: Snapshot | null;
}

/**
 * An event that has no snapshot after this time is assumed to have gone to a stopped actor. The time is
 * generous, because the program may be busy.
 */
export const MAX_WAIT_MS = 500;

export class ProgramSteps {
  readonly #publish: (message: Inspection) => void;
  readonly #nowMs: () => number;
  /** Events in the order in which they were sent. */
  #steps: Step[] = [];

  constructor(publish: (message: Inspection) => void, nowMs: () => number) {
    this.#publish = publish;
    this.#nowMs = nowMs;
  }

  /** If true, the caller must call `release` again after `MAX_WAIT_MS`. */
  get isWaiting(): boolean {
    return this.#steps.length > 0;
  }

  take(message: Inspection): void {
    const sinceMs = this.#nowMs();
    if (message.type === '@xstate.event') this.#steps.push({ event: message, sinceMs, snapshot: null });
    else if (message.type !== '@xstate.snapshot') this.#publish(message);
    else if (!this.#settle(message)) this.#steps.push({ event: null, sinceMs, snapshot: message });
    this.release();
  }

  /** Publishes the steps that are complete, and those that have waited for too long. */
  release(): void {
    const nowMs = this.#nowMs();
    const open = this.#steps.findIndex(
      ({ snapshot, sinceMs }) => snapshot === null && nowMs < sinceMs + MAX_WAIT_MS,
    );
    for (const { event, snapshot } of this.#steps.splice(0, open === -1 ? this.#steps.length : open)) {
      if (event !== null) this.#publish(event);
      // Dates the snapshot to its event. Otherwise a cause could appear later than its effect.
      const createdAt = event?.createdAt ?? snapshot?.createdAt;
      if (snapshot !== null) this.#publish({ ...snapshot, createdAt } as Snapshot);
    }
  }

  /** Attaches the snapshot to its event. Returns false if there is none. */
  #settle(snapshot: Snapshot): boolean {
    const step = this.#steps.find(
      (one) =>
        one.snapshot === null &&
        one.event?.sessionId === snapshot.sessionId &&
        one.event.event.type === snapshot.event?.type,
    );
    if (step !== undefined) step.snapshot = snapshot;
    return step !== undefined;
  }
}

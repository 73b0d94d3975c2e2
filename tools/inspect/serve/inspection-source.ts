/** One program or server. Its messages go to every page, and are buffered for pages that connect later. */

import type { Inspection } from '../protocol/inspection.ts';
import { type BufferedMessage, type BufferLimits, MessageBuffer } from './message-buffer.ts';
import type { PageConnection } from './page-connection.ts';

export interface SourceDependencies {
  readonly pages: ReadonlySet<PageConnection>;
  readonly nextSequence: () => number;
  readonly bounds: BufferLimits;
  /** Asks the source to resend its whole state. Absent if it cannot. */
  readonly renew?: () => void;
}

export class InspectionSource {
  readonly #dependencies: SourceDependencies;
  readonly buffer: MessageBuffer;
  #isRenewing = false;

  constructor(dependencies: SourceDependencies) {
    this.#dependencies = dependencies;
    this.buffer = new MessageBuffer(dependencies.bounds);
  }

  publish(message: Inspection): void {
    const text = this.#keep(message);
    for (const page of this.#dependencies.pages) page.send(this, text);
    if (this.buffer.isFull) this.#dropOlder(message);
  }

  /**
   * Replaces the buffer with messages that hold the source's whole state. `isSeamless` is true if no step was
   * lost before this state. Pages that are up to date then do not need it, so only those that have missed
   * messages get it.
   */
  begin(messages: readonly Inspection[], isSeamless: boolean): void {
    this.#isRenewing = false;
    this.buffer.begin(messages.map((message) => bufferedMessage(message, this.#dependencies.nextSequence())));
    const texts = this.buffer.all.map(({ text }) => text);
    for (const page of this.#dependencies.pages) {
      if (page.hasMissed(this)) page.begin(this, texts);
      else if (!isSeamless) for (const text of texts) page.send(this, text);
    }
  }

  /** Called when the source was asked to resend its state, and has failed to. */
  cannotRenew(): void {
    this.#isRenewing = false;
  }

  /** Called when a page that has missed messages can receive again. */
  catchUp(page: PageConnection): void {
    if (this.#dependencies.renew !== undefined) return this.#renew();
    page.begin(
      this,
      this.buffer.essentials().map(({ text }) => text),
    );
  }

  #keep(message: Inspection): string {
    const buffered = bufferedMessage(message, this.#dependencies.nextSequence());
    this.buffer.add(buffered);
    return buffered.text;
  }

  /**
   * Makes room in a full buffer by asking the source to resend its state. If the source cannot, or takes too
   * long, drops the older half of the buffer.
   */
  #dropOlder(latest: Inspection): void {
    if (this.#dependencies.renew !== undefined && !this.#isRenewing) return this.#renew();
    if (this.#isRenewing && this.buffer.all.length < 2 * this.#dependencies.bounds.messages) return;
    const count = this.buffer.dropOlderHalf();
    const timeMs = latest.type === '@raftchart.note' ? latest.timeMs : Number(latest.createdAt);
    this.#keep({ type: '@raftchart.note', timeMs, note: { kind: 'dropped', server: null, count } });
  }

  #renew(): void {
    if (this.#isRenewing) return;
    this.#isRenewing = true;
    this.#dependencies.renew?.();
  }
}

function bufferedMessage(message: Inspection, sequence: number): BufferedMessage {
  const text = JSON.stringify(message);
  const { type } = message;
  if (type === '@raftchart.note') return { sequence, text, type, sessionId: '', isLast: false };
  const status = type === '@xstate.snapshot' ? message.snapshot.status : 'active';
  // A program's promise ends as 'done' or 'error'. A halted server is still shown, until it is stopped.
  const isLast = message.raft === undefined ? status !== 'active' : status === 'stopped';
  return { sequence, text, type, sessionId: message.sessionId, isLast };
}

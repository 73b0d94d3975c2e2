/**
 * The connection of an operator to the client port. It runs one command at a time, and streams its output.
 */

import { fromJson, toJson } from '../../base/json.ts';
import { failureToSend } from '../../base/sent-errors.ts';
import { type AdminOutput, OFFSET_BYTES } from '../../clients/admin-protocol.ts';
import { type Frame, type FrameStream, NO_CALL } from '../../clients/protocol.ts';
import { runAdminCommand } from './admin-commands.ts';
import type { AdminTarget } from './admin-status.ts';

/** A command waits while the operator has this many bytes to read. */
const MAX_UNSENT_BYTES = 1024 * 1024;

export class AdminCalls {
  readonly #stream: FrameStream;
  readonly #target: AdminTarget;
  /** Null while no command runs. */
  #cancellation: AbortController | null = null;
  readonly #closing = new AbortController();
  #onDrained: () => void = () => undefined;

  constructor(stream: FrameStream, target: AdminTarget) {
    this.#stream = stream;
    this.#target = target;
  }

  get count(): number {
    return this.#cancellation === null ? 0 : 1;
  }

  /** Returns false if the frame violates the protocol. Never throws. */
  receive(frame: Frame): boolean {
    if (frame.kind === 'cancel') this.#cancellation?.abort();
    else if (frame.kind === 'admin' && frame.id !== NO_CALL && this.count === 0) void this.#run(frame);
    else return false;
    return true;
  }

  onUnsent(): void {
    if (this.#stream.unsentBytes <= MAX_UNSENT_BYTES) this.#onDrained();
  }

  /** Ends a command that has output. A lost connection does not take back a change. */
  close(): void {
    this.#closing.abort();
    this.#onDrained();
  }

  async #run({ id, payload }: Frame): Promise<void> {
    this.#cancellation = new AbortController();
    const output: AdminOutput = {
      signal: this.#cancellation.signal,
      progress: (line) => this.#stream.send('progress', id, toJson(line)),
      entry: (entry) => this.#send('entry', id, toJson(entry)),
      chunk: (bytes, offset) => {
        const head = Buffer.alloc(OFFSET_BYTES);
        head.writeDoubleLE(offset);
        return this.#send('chunk', id, Buffer.concat([head, bytes]));
      },
    };
    try {
      const result = await runAdminCommand(this.#target, Object(fromJson(payload)), output);
      this.#stream.send('result', id, toJson(result));
    } catch (thrown) {
      this.#stream.send('error', id, toJson(failureToSend(thrown)));
    }
    this.#cancellation = null;
  }

  async #send(kind: 'entry' | 'chunk', id: number, payload: Uint8Array): Promise<void> {
    this.#closing.signal.throwIfAborted();
    this.#stream.send(kind, id, payload);
    if (this.#stream.unsentBytes <= MAX_UNSENT_BYTES) return;
    await new Promise<void>((resolve) => {
      this.#onDrained = resolve;
    });
  }
}

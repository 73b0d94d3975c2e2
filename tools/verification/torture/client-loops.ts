/** Concurrent clients that each repeat an action until they are stopped. */

import { setMaxListeners } from 'node:events';
import { setTimeout as pause } from 'node:timers/promises';

export class ClientLoops {
  #end = new AbortController();
  #work: Promise<unknown> = Promise.resolve();

  /** `act` gets the number of the client, and returns how many milliseconds that client then pauses. */
  start(count: number, act: (client: number, signal: AbortSignal) => Promise<number>): void {
    this.#end = new AbortController();
    const { signal } = this.#end;
    setMaxListeners(0, signal);
    const repeat = async (client: number) => {
      while (!signal.aborted) await pauseUnless(signal, await act(client, signal));
    };
    this.#work = Promise.all(Array.from({ length: count }, (_, client) => repeat(client)));
  }

  /** Resolves when every action has ended. */
  async stop(): Promise<void> {
    this.#end.abort();
    await this.#work;
  }
}

/** Resolves early if the signal aborts. */
export const pauseUnless = (signal: AbortSignal, ms: number): Promise<void> =>
  pause(Math.max(0, ms), undefined, { signal }).catch(() => undefined);

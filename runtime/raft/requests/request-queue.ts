/** The requests for a server's next turn, in order. One that is settled meanwhile is skipped then. */

import type { ClientRequest } from './request-states.ts';

export class RequestQueue {
  #requests: ClientRequest[] = [];
  readonly #isPaused: (() => boolean) | undefined;
  readonly #isUrgent: (command: Uint8Array) => boolean;

  constructor(isPaused: (() => boolean) | undefined, isUrgent: (command: Uint8Array) => boolean) {
    this.#isPaused = isPaused;
    this.#isUrgent = isUrgent;
  }

  get isEmpty(): boolean {
    return this.#requests.length === 0;
  }

  push(request: ClientRequest): void {
    this.#requests.push(request);
  }

  /**
   * Takes the requests out. During a pause, the commands stay, except those that keep a lock alive. With
   * `defersCommands`, all commands stay.
   */
  take(defersCommands = false): readonly ClientRequest[] {
    const requests = this.#requests;
    this.#requests = [];
    if (requests.length === 0 || !(defersCommands || this.#isPaused?.() === true)) return requests;
    const passing: ClientRequest[] = [];
    for (const request of requests)
      if (request.kind === 'command' && (defersCommands || !this.#isUrgent(request.payload)))
        this.#requests.push(request);
      else passing.push(request);
    return passing;
  }
}

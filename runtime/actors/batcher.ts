/** Commits the changes of one turn of the event loop in one command, which costs much less than one each. */

import type { ActorEnvironment } from './environment.ts';
import type { Change, CommitResult } from './store.ts';

/** Limits a batch, so that the leader runs it in a few milliseconds. A larger change is sent alone. */
const MAX_WEIGHT = 256 * 1024;
/** Each record, task or message costs about as much as this many characters. */
const ITEM_WEIGHT = 2048;
const KEY_WEIGHT = 512;

interface Waiting {
  readonly change: Change;
  readonly resolve: (result: CommitResult) => void;
  readonly reject: (error: unknown) => void;
}

type Send = (changes: Change[]) => Promise<readonly CommitResult[]>;

export class Batcher {
  readonly #clock: ActorEnvironment['clock'];
  readonly #send: Send;
  #batch: Waiting[] = [];
  #weight = 0;

  constructor({ clock }: ActorEnvironment, send: Send) {
    this.#clock = clock;
    this.#send = send;
  }

  commit(change: Change): Promise<CommitResult> {
    const { state, added, removed, messages, keys } = change;
    const texts = [
      state,
      ...removed,
      ...added.map(({ work }) => work),
      ...messages.map((one) => one.message),
    ];
    const weight = texts.reduce(
      (sum, text) => sum + ITEM_WEIGHT + text.length,
      KEY_WEIGHT * (keys?.moved.length ?? 0),
    );
    if (this.#weight + weight > MAX_WEIGHT) this.#flush();
    if (this.#batch.length === 0) this.#clock.defer(() => this.#flush());
    this.#weight += weight;
    return new Promise((resolve, reject) => this.#batch.push({ change, resolve, reject }));
  }

  #flush(): void {
    if (this.#batch.length > 0) void this.#run(this.#batch);
    this.#batch = [];
    this.#weight = 0;
  }

  async #run(batch: readonly Waiting[]): Promise<void> {
    try {
      const results = await this.#send(batch.map(({ change }) => change));
      for (const [index, { resolve }] of batch.entries()) resolve(results[index] ?? null);
    } catch (error) {
      // A full store still admits small commands, so that actors can finish and free space. The batch may
      // have been too large for that, so retry each change alone.
      const isSplit = batch.length > 1 && (error as Error).name === 'StoreFullError';
      for (const waiting of batch) {
        if (isSplit) void this.#run([waiting]);
        else waiting.reject(error);
      }
    }
  }
}

import type { AtEnd } from '../../setup/new-directory.ts';

/** Cleanup functions for what ends at another time than a test. */
export class Cleanups {
  readonly #ends: (() => unknown)[] = [];

  readonly add: AtEnd = (end) => void this.#ends.push(end);

  /** Calls each function once, the latest first. */
  async run(): Promise<void> {
    for (const end of this.#ends.splice(0).reverse()) await end();
  }
}

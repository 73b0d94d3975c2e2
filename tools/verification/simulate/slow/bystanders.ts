/** Processes that hold locks while others import. None may lose one, however far its member lags. */

import { defined } from '../../../../runtime/base/assert.ts';
import type { LockJob } from '../../../../runtime/calls/locks/locks.ts';
import type { SimulatedHost } from '../hosts/simulated-host.ts';

export class Bystanders {
  /** How many have not got their own lock yet. */
  waitingCount: number;
  readonly #group: string;
  readonly #ttlMs: number;
  readonly #releases: (() => void)[] = [];
  #isEnding = false;

  /** Each holds a lock of its own throughout. They also pass one around, which they get at any lag. */
  constructor(hosts: readonly SimulatedHost[], group: string, ttlMs: number) {
    this.#group = group;
    this.#ttlMs = ttlMs;
    this.waitingCount = hosts.length;
    for (const host of hosts) {
      void this.#keep(host, host.id, () => {
        this.waitingCount -= 1;
        return this.#ended();
      });
      void this.#takeTurns(host);
    }
  }

  end(): void {
    this.#isEnding = true;
    for (const release of this.#releases) release();
  }

  /** Runs the job under the lock, which it may lose. */
  request({ program }: SimulatedHost, name: string, job: LockJob<unknown>): Promise<unknown> {
    const { locks } = defined(program?.openNodes.get(this.#group));
    return defined(program ?? undefined).call('lock', () => locks.request(name, { ttlMs: this.#ttlMs }, job));
  }

  async #takeTurns(host: SimulatedHost): Promise<void> {
    const work = () => Promise.race([this.#ended(), host.program?.sleep(this.#ttlMs / 3)]);
    while (!this.#isEnding) await this.#keep(host, 'in turns', work);
  }

  #keep(host: SimulatedHost, name: string, work: () => Promise<unknown>): Promise<unknown> {
    const fail = () => host.program?.world.fail('lock', host.id, `A bystander has lost the lock "${name}".`);
    return this.request(host, name, ({ signal }) => {
      signal.addEventListener('abort', fail);
      return work();
    });
  }

  #ended(): Promise<void> {
    return new Promise((resolve) => (this.#isEnding ? resolve() : this.#releases.push(resolve)));
  }
}

/** The writers that run during a backup. They check that it is a cut, and that it does not hold them up. */

import { ChainedWrites, saysItIsNoCut } from '../backup-cut.ts';
import { open } from './data-check.ts';
import type { DataSet } from './data-set.ts';
import type { Cluster } from './operated-cluster.ts';

/** They bound the cost of a backup that waits for a long time. */
const WRITER_COUNT = 2;
const MAX_WRITES_PER_WRITER = 30;
/** "Writers pause for less than a second." */
const MAX_WAIT_TICKS = 1000;

export class BackupLoad {
  readonly #cluster: Cluster;
  readonly #chain: ChainedWrites;
  readonly #beganTick: number;
  readonly #wasServing: boolean;
  #isOver = false;
  #slowest = { ticks: 0, label: '' };

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
    this.#chain = new ChainedWrites(() => ++cluster.writeCount);
    this.#beganTick = cluster.operator.tick;
    this.#wasServing = cluster.absent.length === 0 && cluster.data.every((set) => cluster.serves(set));
  }

  /** Writes to those of the sets that serve, until `backup` settles. */
  async during<Result>(sets: readonly DataSet[], backup: Promise<Result>): Promise<Result> {
    const { operator } = this.#cluster;
    const writerCount = operator.random.between(0, WRITER_COUNT);
    const writers = Array.from({ length: writerCount }, () => this.#write(sets));
    const result = await backup.finally(() => {
      this.#isOver = true;
    });
    await Promise.all(writers);
    const { ticks, label } = this.#slowest;
    if (ticks > MAX_WAIT_TICKS && this.#isUndisturbed)
      operator.fail(
        'pause',
        `A write to ${label} has waited for ${ticks} ms during a backup, without a fault.`,
      );
    return result;
  }

  async checkFile(bytes: Buffer, warnings: readonly string[]): Promise<void> {
    const { operator } = this.#cluster;
    if (saysItIsNoCut(warnings) && this.#isUndisturbed)
      operator.fail('cut', `No fault explains the warning: ${warnings.join(' ')}`);
    const tear = await this.#chain.tearIn(bytes);
    if (tear !== null) operator.fail('cut', tear);
  }

  get #isUndisturbed(): boolean {
    return this.#wasServing && this.#cluster.calmTick <= this.#beganTick;
  }

  async #write(sets: readonly DataSet[]): Promise<void> {
    const cluster = this.#cluster;
    for (let count = 0; count < MAX_WRITES_PER_WRITER && !this.#isOver; count += 1) {
      const [set] = cluster.operator.random.sample(sets.filter((each) => cluster.serves(each)));
      if (set !== undefined) await this.#chain.add(set.label, (marker) => this.#writeTo(set, marker));
    }
  }

  async #writeTo(set: DataSet, marker: string): Promise<boolean> {
    const { operator } = this.#cluster;
    const machine = operator.random.pick(this.#cluster.runnersOf(set));
    // The first letter chooses the shard.
    const key = `${operator.random.pick([...'akz'])}${marker}`;
    const beganTick = operator.tick;
    const outcome = await operator.attempt(() =>
      machine.call(async (program) => (await open(program, set)).add(key)),
    );
    const ticks = operator.tick - beganTick;
    if (ticks > this.#slowest.ticks) this.#slowest = { ticks, label: set.label };
    if (outcome instanceof Error) return false;
    set.keys.push(key);
    return true;
  }
}

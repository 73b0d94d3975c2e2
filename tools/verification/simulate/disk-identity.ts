/** The identity of a simulated disk, and what its server has recorded about the disks of its peers. */

import type { DiskDescription } from '../../../generated/disk-vocabulary.ts';
import { lastLogIndex, type ServerState } from '../../../generated/vocabulary.ts';
import { DiskMemory } from '../../../runtime/raft/storage/disk-memory.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';

export class DiskIdentity {
  readonly memory: DiskMemory;
  readonly #random: SeededRandom;
  readonly #diskId: string;
  readonly #starts: readonly string[];

  private constructor(random: SeededRandom, diskId: string, starts: readonly string[], memory: DiskMemory) {
    this.#random = random;
    this.#diskId = diskId;
    this.#starts = starts;
    this.memory = memory;
  }

  static draw(random: SeededRandom): DiskIdentity {
    return new DiskIdentity(random, nameFrom(random), [], new DiskMemory({}));
  }

  /** The identity that a backup of the disk would contain. */
  copy(): DiskIdentity {
    return new DiskIdentity(this.#random, this.#diskId, this.#starts, new DiskMemory(this.memory.content));
  }

  /** The identity after another start. */
  started(): DiskIdentity {
    const starts = [...this.#starts, nameFrom(this.#random)];
    return new DiskIdentity(this.#random, this.#diskId, starts, this.memory);
  }

  /**
   * Describes the disk to a peer. `currentTerm` is the persisted term, and `state` belongs to the server that
   * runs on this disk.
   */
  describe({ currentTerm }: Pick<DiskDescription, 'currentTerm'>, state: ServerState): DiskDescription {
    return {
      diskId: this.#diskId,
      startCount: this.#starts.length,
      starts: this.#starts,
      currentTerm,
      lastLogIndex: lastLogIndex(state),
      heldIndex: state.lastApplied,
    };
  }
}

const nameFrom = (random: SeededRandom) => String(random.next());

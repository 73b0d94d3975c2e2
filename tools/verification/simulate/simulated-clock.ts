/** The clock of a server. It may run fast or slow, and jump. */

import type { Clock, RunningTimer } from '../../../runtime/raft/clock/clock.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { Life } from './life.ts';
import type { BasicPlan, Plan } from './plan.ts';
import type { World } from './world.ts';

/** The drift and offset of a clock. They persist across crashes. */
export class ClockFault {
  /** Milliseconds that the clock advances in one tick. */
  readonly rate: number;
  /** Only increases, because the clock is monotonic. */
  offsetMs = 0;

  constructor(rate: number) {
    this.rate = rate;
  }

  /**
   * Draws the drift of a clock. With leases of any kind, or with locks, every clock runs as fast or as slow
   * as they tolerate.
   */
  static drawn(random: SeededRandom, { faultRates, leaseReads, storeLeases, usesLocks }: Plan): ClockFault {
    const share = 2 * random.fraction() - 1;
    const hasLeases = leaseReads !== null || storeLeases !== undefined || usesLocks === true;
    return new ClockFault(1 + faultRates.mostDrift * (hasLeases ? Math.sign(share) : share));
  }

  nowMs(tick: number): number {
    return tick * this.rate + this.offsetMs;
  }
}

export class SimulatedClock implements Clock {
  readonly #world: World<BasicPlan>;
  readonly #life: Life;
  readonly #fault: ClockFault;
  readonly #random: SeededRandom;

  constructor(world: World<BasicPlan>, life: Life, fault: ClockFault, random: SeededRandom) {
    this.#world = world;
    this.#life = life;
    this.#fault = fault;
    this.#random = random;
  }

  nowMs(): number {
    return this.#fault.nowMs(Math.max(this.#world.timeline.tick, this.#life.busyUntilTick));
  }

  startTimer(delayMs: number, fire: () => void): RunningTimer {
    const { plan, healed, timeline } = this.#world;
    const late = healed ? 0 : this.#random.between(0, plan.faultRates.mostLateTicks);
    let isCancelled = false;
    timeline.after(Math.max(1, Math.ceil(delayMs / this.#fault.rate)) + late, this.#life, () => {
      if (!isCancelled) fire();
    });
    return {
      cancel() {
        isCancelled = true;
      },
    };
  }

  defer(task: () => void): void {
    this.#world.timeline.defer(this.#life, task);
  }
}

/** Lets clients act again and again, in the processes of the hosts, until the faults end. */

import type { SeededRandom } from '../../../explore/seeded-random.ts';
import type { World } from '../world.ts';
import type { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { SimulatedHost } from './simulated-host.ts';

type Act = (program: HostProgram, random: SeededRandom) => Promise<unknown>;

/** A client leaves a call open after this time, and makes the next one. */
const PATIENCE_TICKS = 1500;

export class Workload {
  readonly world: World<HostsPlan>;
  readonly #hosts: readonly SimulatedHost[];

  constructor(world: World<HostsPlan>, hosts: readonly SimulatedHost[]) {
    this.world = world;
    this.#hosts = hosts;
  }

  /** False in the times in which the table is not used. */
  get isBusyTime(): boolean {
    const { timeline, plan } = this.world;
    return Math.floor(timeline.tick / plan.busyTicks) % 2 === 0;
  }

  /** Each time on another host. `name` names the stream of random numbers. */
  repeat(name: string, mostThinkTicks: number, act: Act): void {
    void this.#repeat(this.world.random.fork(name), mostThinkTicks, act);
  }

  async #repeat(random: SeededRandom, mostThinkTicks: number, act: Act): Promise<void> {
    const { timeline, plan } = this.world;
    const sleep = (ticks: number) => new Promise<void>((resolve) => timeline.after(ticks, null, resolve));
    for (;;) {
      await sleep(random.between(1, mostThinkTicks));
      if (timeline.tick >= plan.ticks) return;
      const { program } = random.pick(this.#hosts);
      if (program !== null) await Promise.race([act(program, random), sleep(PATIENCE_TICKS)]);
    }
  }
}

/** Lets clients act again and again, in the processes of the hosts. */

import type { SeededRandom } from '../../../explore/seeded-random.ts';
import type { World } from '../world.ts';
import type { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { SimulatedHost } from './simulated-host.ts';

type Act = (program: HostProgram, random: SeededRandom) => Promise<unknown>;

interface Pace {
  readonly mostThinkTicks: number;
  readonly endTick: number;
}

/** A client leaves a call open after this time, and makes the next one. */
const PATIENCE_TICKS = 1500;

export class Workload {
  readonly world: World<HostsPlan>;
  readonly #hosts: readonly SimulatedHost[];
  /** The functions that start each client. */
  readonly #clients: ((endTick: number) => Promise<void>)[] = [];

  constructor(world: World<HostsPlan>, hosts: readonly SimulatedHost[]) {
    this.world = world;
    this.#hosts = hosts;
  }

  /** False in the times in which the table is not used. */
  get isBusyTime(): boolean {
    const { timeline, plan } = this.world;
    return timeline.tick >= plan.ticks || Math.floor(timeline.tick / plan.busyTicks) % 2 === 0;
  }

  /** Each time on another host. `name` names the stream of random numbers. */
  repeat(name: string, mostThinkTicks: number, act: Act): void {
    const random = this.world.random.fork(name);
    this.#clients.push((endTick) => this.#repeat(random, { mostThinkTicks, endTick }, act));
  }

  /** Lets all clients act for this time. */
  start(ticks: number): void {
    for (const client of this.#clients) void client(this.world.timeline.tick + ticks);
  }

  async #repeat(random: SeededRandom, { mostThinkTicks, endTick }: Pace, act: Act): Promise<void> {
    const { timeline } = this.world;
    const sleep = (ticks: number) => new Promise<void>((resolve) => timeline.after(ticks, null, resolve));
    for (;;) {
      await sleep(random.between(1, mostThinkTicks));
      if (timeline.tick >= endTick) return;
      const { program } = random.pick(this.#hosts);
      if (program !== null) await Promise.race([act(program, random), sleep(PATIENCE_TICKS)]);
    }
  }
}

/** Runs the simulated clients. Each one repeatedly makes a call on a random host. */

import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { World } from '../world.ts';
import type { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import type { SimulatedHost } from './simulated-host.ts';

type Act = (program: HostProgram, random: SeededRandom) => Promise<unknown>;

/** After this time a client stops waiting for a call, and makes the next one. */
const CALL_TIMEOUT_TICKS = 1500;

export class Workload {
  readonly world: World<HostsPlan>;
  readonly #hosts: readonly SimulatedHost[];
  /** The functions that start each client. */
  readonly #clients: ((endTick: number) => Promise<void>)[] = [];

  constructor(world: World<HostsPlan>, hosts: readonly SimulatedHost[]) {
    this.world = world;
    this.#hosts = hosts;
  }

  get presentHosts(): readonly SimulatedHost[] {
    return this.#hosts.filter(({ isPresent }) => isPresent);
  }

  /** False during the table's idle periods. */
  get isBusyTime(): boolean {
    const { timeline, plan } = this.world;
    return timeline.tick >= plan.ticks || Math.floor(timeline.tick / plan.busyTicks) % 2 === 0;
  }

  /** Registers a client that acts on a random host each time. `name` selects its stream of random numbers. */
  repeat(name: string, maxThinkTicks: number, act: Act): void {
    const random = this.world.random.fork(name);
    this.#clients.push((endTick) => this.#repeat(random, maxThinkTicks, endTick, act));
  }

  /** Lets the present task of the program take so long. */
  block(program: HostProgram, ticks: number): void {
    this.world.injected.add(program.id, 'block');
    this.#hosts.find((host) => host.program === program)?.block(ticks);
  }

  /** Runs all clients for this many ticks. */
  start(ticks: number): void {
    for (const client of this.#clients) void client(this.world.timeline.tick + ticks);
  }

  async #repeat(random: SeededRandom, maxThinkTicks: number, endTick: number, act: Act): Promise<void> {
    const { timeline, plan } = this.world;
    await timeline.sleep(plan.firstCallTick - timeline.tick);
    for (;;) {
      await timeline.sleep(random.between(1, maxThinkTicks));
      if (timeline.tick >= endTick) return;
      const { program } = random.pick(this.presentHosts);
      if (program !== null) await Promise.race([act(program, random), timeline.sleep(CALL_TIMEOUT_TICKS)]);
    }
  }
}

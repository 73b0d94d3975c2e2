/** The operator's own machine, journal and patience. */

import { defined } from '../../../../runtime/base/assert.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import { SimulatedMachine } from '../hosts/simulated-machine.ts';
import { SimulatedWires } from '../hosts/simulated-wires.ts';
import type { World } from '../world.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import type { WholeLifePlan } from './whole-life-plan.ts';

/** Longer than any timeout of the library, and than several elections. */
const PATIENCE_TICKS = 60_000;
const RETRY_TICKS = 250;

export const textOf = (error: unknown) => `${error} ${Object(error).cause ?? ''}`.trim();

export class Operator {
  readonly world: World<HostsPlan>;
  readonly plan: WholeLifePlan;
  readonly wires: SimulatedWires;
  readonly random: SeededRandom;
  /** That of the operator's machine, which has the backups and never fails. */
  readonly environment: Environment;
  /** The steps so far. A failure prints them. */
  readonly journal: string[] = [];

  constructor(world: World<HostsPlan>) {
    this.world = world;
    this.plan = defined(world.plan.wholeLife);
    this.wires = new SimulatedWires(world);
    this.random = world.random.fork('operator');
    this.environment = new SimulatedMachine(world.plan.hosts.length, world, this.wires).boot();
    this.environment.files.makeDirectory(BACKUP_FOLDER);
  }

  get tick(): number {
    return this.world.timeline.tick;
  }

  sleep(ticks: number): Promise<void> {
    return this.world.timeline.sleep(ticks);
  }

  note(text: string): void {
    this.journal.push(`${this.tick} ${text}`);
    this.world.note('operator', {}, text);
  }

  fail(check: string, seen: string): never {
    this.world.fail(check, null, seen);
    throw new Error(seen);
  }

  /** Resolves with the error if the call rejects, or has not settled in time. */
  attempt<Result>(call: () => Promise<Result>, ticks = PATIENCE_TICKS): Promise<Result | Error> {
    const endTick = this.tick + ticks;
    let isSettled = false;
    // A single task in the far future would make the timeline's array sparse, and thus slow.
    const expire = async () => {
      while (!isSettled && this.tick < endTick) await this.sleep(1000);
      return new Error(`The call has not settled within ${ticks} ms.`);
    };
    return Promise.race([call().catch((error: Error) => error), expire()]).finally(() => {
      isSettled = true;
    });
  }

  /** Repeats a call that the manual promises to work. The run fails if it does not succeed in time. */
  async insist<Result>(what: string, call: () => Promise<Result>, ticks = PATIENCE_TICKS): Promise<Result> {
    for (const endTick = this.tick + ticks; ; await this.sleep(RETRY_TICKS)) {
      const outcome = await this.attempt(call, ticks);
      if (!(outcome instanceof Error)) return outcome;
      if (this.tick >= endTick) this.fail('service', `Cannot ${what}: ${textOf(outcome)}`);
    }
  }
}

/** Runs one seed in which clusters of several histories meet. See README.md. */

import { allBranches } from '../../../lib/chart/all-branches.ts';
import { ClientProgram } from '../hosts/client-program.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import { SimulatedWires } from '../hosts/simulated-wires.ts';
import type { World } from '../world.ts';
import { ErrorProneOperator } from './error-prone-operator.ts';
import { SiteMachine } from './site-machine.ts';

export class HistoriesRun {
  readonly backup = null;
  readonly #world: World<HostsPlan>;
  readonly #operator: ErrorProneOperator;

  constructor(world: World<HostsPlan>) {
    const wires = new SimulatedWires(world);
    const machines = world.plan.hosts.map((_, number) => new SiteMachine(number, world, wires));
    this.#world = world;
    this.#operator = new ErrorProneOperator(machines, new ClientProgram(world, wires));
  }

  async run(): Promise<void> {
    const world = this.#world;
    let isDone = false;
    void this.#operator.run().then(() => {
      isDone = true;
    });
    while (!isDone && world.failure === null) await world.advance(1, world.plan.eagerTurns);
  }

  /** The steps of the core are not watched, because its invariants hold only within one history. */
  stats() {
    const { entryCount: commands, tokens } = this.#operator.ledger;
    const digest = tokens.reduce((all, token) => Math.imul(all ^ token, 0x0100_0193), commands);
    return { steps: 0, commands, digest, branchCounts: new Int32Array(allBranches.length), history: [] };
  }
}

/** Runs one seed in which an operator takes random steps from the manual. See README.md. */

import { allBranches } from '../../../lib/chart/all-branches.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import type { World } from '../world.ts';
import { backUpCluster, backupSteps } from './backup-steps.ts';
import { checkData } from './data-check.ts';
import { crashSoon, faultSteps, startMembers } from './fault-steps.ts';
import { createGroup, groupSteps, membershipSteps } from './group-steps.ts';
import { addHost, hostSteps, removeHost, settle } from './host-steps.ts';
import { nameSteps } from './name-steps.ts';
import { Cluster, type Step } from './operated-cluster.ts';
import { Operator } from './operator.ts';
import { restoreSteps } from './restore-steps.ts';
import { createTable, tableSteps } from './table-steps.ts';

export class WholeLifeRun {
  readonly backup = null;
  readonly #operator: Operator;
  readonly #cluster: Cluster;

  constructor(world: World<HostsPlan>) {
    this.#operator = new Operator(world);
    this.#cluster = new Cluster(this.#operator);
  }

  async run(): Promise<void> {
    const { world, journal } = this.#operator;
    let isDone = false;
    this.#live().then(
      () => {
        isDone = true;
      },
      (cause: unknown) => world.fail('exception', null, String(Object(cause).stack)),
    );
    while (!isDone && world.failure === null) await world.advance(20, world.plan.eagerTurns);
    if (world.failure !== null)
      world.failure = { ...world.failure, seen: [world.failure.seen, ...journal].join('\n    ') };
  }

  /** The steps of the core are not watched, because its invariants hold only within one history. */
  stats() {
    const journal = Buffer.from(this.#operator.journal.join());
    const digest = journal.reduce((all, byte) => Math.imul(all ^ byte, 0x0100_0193), 0);
    const commands = this.#cluster.writeCount;
    return { steps: 0, commands, digest, branchCounts: new Int32Array(allBranches.length), history: [] };
  }

  async #live(): Promise<void> {
    const cluster = this.#cluster;
    const { random, plan } = this.#operator;
    await cluster.found();
    // Hosts with different `peers` then have to found the directory.
    if (plan.program === 'groups' && random.chance(0.7)) await addHost(cluster)?.();
    await checkData(cluster);
    const steps = this.#drawSteps();
    const checkChance = random.pick([0.5, 1]);
    for (let count = 0; count < plan.stepCount; count += 1) {
      const crash = random.chance(plan.crashChance) ? crashSoon(cluster) : null;
      await this.#takeOneOf(steps);
      await crash;
      // A check waits until everything serves, so the next step meets a recovering cluster only without one.
      if (random.chance(checkChance)) await checkData(cluster);
      if (random.chance(0.2)) await this.#takeOneOf(faultSteps);
    }
    // Some damage shows only once the operator tries to get back to a healthy cluster.
    for (const step of [startMembers, removeHost, settle]) await step(cluster)?.();
    await checkData(cluster);
  }

  /** Each seed omits some steps, so that long sequences of the others become likely. */
  #drawSteps(): readonly Step[] {
    const { random, plan } = this.#operator;
    const onNodes = [...faultSteps, ...backupSteps, ...restoreSteps, ...membershipSteps];
    const onHosts = [...onNodes, ...hostSteps, ...groupSteps, ...nameSteps];
    const { always, optional } = {
      nodes: { always: [], optional: onNodes },
      groups: { always: [createGroup], optional: onHosts },
      maps: { always: [createGroup], optional: onHosts },
      tables: { always: [createTable], optional: [...onHosts, createGroup, ...tableSteps] },
    }[plan.program];
    const chance = random.pick([0.5, 0.8]);
    return [backUpCluster, startMembers, ...always, ...optional.filter(() => random.chance(chance))];
  }

  async #takeOneOf(steps: readonly Step[]): Promise<void> {
    for (const step of this.#operator.random.sample(steps)) {
      const take = step(this.#cluster);
      if (take !== null) return await take();
    }
  }
}

/** Runs one seed with hosts: faults while groups and a table are used, and then their recovery. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { defaultTimers } from '../../../../runtime/raft/raft-node-options.ts';
import { DIRECTORY } from '../../../../runtime/tables/join.ts';
import { isLeader } from '../../../../spec/cluster-view.ts';
import { Cuts } from '../partition.ts';
import type { Outcome } from '../simulation.ts';
import { type TraceSink, World } from '../world.ts';
import { GroupClients } from './group-clients.ts';
import { HostFaults } from './host-faults.ts';
import type { HostProgram } from './host-program.ts';
import type { HostsPlan } from './hosts-plan.ts';
import { PartOwners } from './part-owners.ts';
import { Recovery } from './recovery.ts';
import { type HostDependencies, SimulatedHost } from './simulated-host.ts';
import { TableClients } from './table-clients.ts';
import { WatchedGroups } from './watched-groups.ts';
import { Workload } from './workload.ts';

const LEADER_TICKS = 40 * defaultTimers.electionTimeoutMs;
/** A group that has no work left needs two looks of its host, and a few more if a member was late. */
const REST_TICKS = 4000;
/** A part is removed a minute after it was given up, and the planner may move parts meanwhile. */
const REMOVAL_TICKS = 600_000;
const LOOK_TICKS = 50;

export interface HostsOutcome extends Omit<Outcome, 'history'> {
  readonly history: readonly unknown[];
}

export interface HostsOptions {
  readonly trace?: TraceSink;
  /** The group whose steps the trace has. Default: the directory of tables, or the first group. */
  readonly tracedGroup?: string | null;
}

/** Never rejects. An exception, or a rejection that no code handles, is a failure of the run. */
export async function simulateHosts(plan: HostsPlan, options: HostsOptions = {}): Promise<HostsOutcome> {
  const world = new World(plan, options.trace ?? null);
  const fail = (cause: unknown) =>
    world.fail('exception', null, cause instanceof Error ? String(cause.stack) : String(cause));
  world.timeline.settlesAllPromises = true;
  world.note('plan', { ...plan });
  const tracedGroup = options.tracedGroup ?? (plan.table === null ? plan.groups[0]?.name : DIRECTORY);
  const run = new HostsRun(world, tracedGroup ?? '');
  process.on('unhandledRejection', fail);
  await run.run().catch(fail);
  await nextTurn();
  process.off('unhandledRejection', fail);
  const { failure, timeline } = world;
  return { seed: plan.seed, failure, ticks: timeline.tick, ...run.figures() };
}

class HostsRun {
  readonly #world: World<HostsPlan>;
  readonly #hosts: SimulatedHost[] = [];
  readonly #groups: WatchedGroups;
  readonly #faults: HostFaults;
  readonly #recovery: Recovery;
  readonly #workload: Workload;
  readonly #groupClients: GroupClients;
  readonly #tableClients: TableClients | null;

  constructor(world: World<HostsPlan>, tracedGroup: string) {
    const { plan } = world;
    const hosts = this.#hosts;
    const owners = new PartOwners(world);
    const groups = new WatchedGroups({ world, hosts, tracedGroup, onGroup: (group) => owners.follow(group) });
    const dependencies: HostDependencies = {
      world,
      hosts,
      groups,
      owners,
      cuts: new Cuts(plan.hosts.length),
    };
    for (const number of plan.hosts.keys()) hosts.push(new SimulatedHost(number, dependencies));
    const workload = new Workload(world, hosts);
    this.#world = world;
    this.#groups = groups;
    this.#workload = workload;
    this.#faults = new HostFaults(dependencies);
    owners.onStep = () => this.#faults.noticeHandoverStep();
    this.#recovery = new Recovery(dependencies);
    this.#groupClients = new GroupClients(workload);
    this.#tableClients = plan.table && new TableClients(workload, plan.table, owners);
  }

  async run(): Promise<void> {
    const { plan, timeline } = this.#world;
    for (const host of this.#hosts) {
      host.start();
      if (host.joinsLater) timeline.at(plan.joinTick ?? 0, null, () => host.start());
    }
    this.#workload.start(plan.ticks);
    await this.#advance(plan.ticks);
    if (plan.outageTicks > 0) await this.#outage();
    await this.#recover();
    await this.#breakRestingLeader();
    await this.#recover();
    await this.#useAgain();
    if (plan.awaitsRemoval)
      await this.#await('removal', REMOVAL_TICKS, () => this.#recovery.missingRemoval());
    await this.#restart();
    const refutation = this.#tableClients?.refute() ?? null;
    if (refutation !== null) this.#world.fail('I15', null, refutation);
  }

  figures() {
    return { ...this.#groups.totals(), history: this.#tableClients?.history ?? [] };
  }

  async #outage(): Promise<void> {
    this.#faults.heal();
    for (const host of this.#hosts) host.crash();
    this.#hosts[0]?.start();
    await this.#advance(this.#world.plan.outageTicks);
  }

  async #recover(): Promise<void> {
    const recovery = this.#recovery;
    const { workTicks } = this.#world.plan;
    this.#faults.heal();
    await this.#await('L1', LEADER_TICKS, () => recovery.missingLeader(null));
    await this.#await('L2', workTicks, () => recovery.missingWork());
    await this.#await('rest', workTicks + REST_TICKS, () => recovery.missingWork() ?? recovery.missingRest());
    await this.#await('memory', REST_TICKS, () => recovery.missingCompaction());
  }

  /** No client uses the groups, so only the hosts can notice the fault. */
  async #breakRestingLeader(): Promise<void> {
    const { faultAtRest, groups } = this.#world.plan;
    const replicas = this.#groups.byName.get(groups[0]?.name ?? '')?.replicas ?? [];
    const host = this.#hosts[replicas.findIndex(isLeader)];
    if (host === undefined) return;
    this.#faults.begin({ ...faultAtRest, server: host.number, ticks: 2 * LEADER_TICKS });
    await this.#advance(4 * LOOK_TICKS);
    const broken = faultAtRest.kind === 'closedGroups' ? null : host;
    await this.#await('L1', LEADER_TICKS, () => this.#recovery.missingLeader(broken));
  }

  /** Without faults, calls succeed, and a lock lasts for as long as its job runs. */
  async #useAgain(): Promise<void> {
    const { groups, undisturbedTicks } = this.#world.plan;
    if (this.#world.failure !== null) return;
    for (const program of this.#programs) program.isUndisturbed = true;
    this.#workload.start(undisturbedTicks);
    await this.#advance(undisturbedTicks);
    await this.#recover();
    const locked = groups.find(({ use }) => use === 'locks');
    const program = this.#programs.find(({ host }) => host.id === locked?.members[0]);
    if (locked === undefined || program === undefined) return;
    const problem = `A job in ${locked.name} does not get or keep its lock without any fault.`;
    if (!(await this.#finish(this.#groupClients.keepLock(locked.name, program), problem)))
      this.#world.fail('use', program.host.id, problem);
  }

  /** All hosts stop in order, and start again. Each must then read the same data as before. */
  async #restart(): Promise<void> {
    const before = await this.#readAll();
    await this.#finish(Promise.all(this.#hosts.map((host) => host.stop())), 'A host does not close.');
    await this.#recover();
    if (!isDeepStrictEqual(await this.#readAll(), before))
      this.#world.fail('restart', null, 'The data differs after an orderly restart of all hosts.');
  }

  async #readAll(): Promise<unknown> {
    if (this.#world.failure !== null) return null;
    const reads = this.#programs.map((program) => {
      program.isUndisturbed = true;
      return Promise.all([this.#tableClients?.readAll(program), this.#groupClients.readMaps(program)]);
    });
    return await this.#finish(Promise.all(reads), 'The data cannot be read.');
  }

  get #programs(): readonly HostProgram[] {
    return this.#hosts.flatMap(({ program }) => program ?? []);
  }

  /** Runs until the work is done. Undefined if the run has failed. */
  async #finish<Result>(work: Promise<Result>, problem: string): Promise<Result | undefined> {
    const results: Result[] = [];
    void work.then((result) => results.push(result));
    await this.#await('use', 2 * LEADER_TICKS, () => (results.length === 0 ? problem : null));
    return results[0];
  }

  /** Runs until nothing is missing. If that takes more than `mostTicks`, the check `id` has failed. */
  async #await(id: string, mostTicks: number, missing: () => string | null): Promise<void> {
    for (let ticks = 0; this.#world.failure === null; ticks += LOOK_TICKS) {
      await this.#advance(LOOK_TICKS);
      const problem = missing();
      if (problem === null) return;
      if (ticks >= mostTicks) this.#world.fail(id, null, `After ${mostTicks} ms: ${problem}`);
    }
  }

  async #advance(ticks: number): Promise<void> {
    const world = this.#world;
    const { timeline, plan } = world;
    const hasFailed = () => world.failure !== null;
    for (const endTick = timeline.tick + ticks; timeline.tick < endTick && !hasFailed(); ) {
      const ends = timeline.isIdle || (await timeline.finishTick(plan.eagerTurns, hasFailed));
      if (!ends) world.fail('livelock', null, 'The tick does not end: its tasks cause more and more tasks.');
      timeline.nextTick();
    }
  }
}

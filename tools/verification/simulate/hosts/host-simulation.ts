/**
 * Runs one seed with real nodes or hosts: injects faults while clients use them, then checks the recovery.
 */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { DIRECTORY, SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { defaultTimers } from '../../../../runtime/raft/raft-node-options.ts';
import { activeShards } from '../../../../runtime/tables/table-record.ts';
import { tablesStatus } from '../../../../runtime/tables/tables-status.ts';
import { isLeader } from '../../../../spec/properties/cluster-view.ts';
import { BankClients } from '../actors/bank-clients.ts';
import { ActorClients } from '../deploys/actor-clients.ts';
import { DeployClients } from '../deploys/deploy-clients.ts';
import { Programs } from '../deploys/programs.ts';
import { HistoriesRun } from '../histories/histories-run.ts';
import { OnDiskRun } from '../on-disk/on-disk-run.ts';
import { joinOutcomes, type Outcome } from '../run-outcome.ts';
import { SlowPrograms } from '../slow/slow-programs.ts';
import { SlowRun } from '../slow/slow-run.ts';
import { WholeLifeRun } from '../whole-life/whole-life-run.ts';
import { type TraceSink, World } from '../world.ts';
import { ClientProgram } from './client-program.ts';
import { DesiredState } from './desired-state.ts';
import { GroupClients } from './group-clients.ts';
import { HostFaults } from './host-faults.ts';
import { Operator } from './host-operator.ts';
import type { HostProgram } from './host-program.ts';
import { HostsBackup } from './hosts-backup.ts';
import type { HostsPlan } from './hosts-plan.ts';
import { Promises } from './promises.ts';
import { Recovery } from './recovery.ts';
import { ShardOwners } from './shard-owners.ts';
import { SharedClients } from './shared-clients.ts';
import { type HostDependencies, SimulatedHost } from './simulated-host.ts';
import { SimulatedWires } from './simulated-wires.ts';
import { TableClients } from './table-clients.ts';
import { WatchedGroups } from './watched-groups.ts';
import { Workload } from './workload.ts';

const LEADER_TICKS = 40 * defaultTimers.electionTimeoutMs;
/** A silent connection is given up after this time. */
const LATE_TICKS = 6000;
/**
 * How long to wait for groups to quiesce. An idle group does so after two of its host's periodic idle checks,
 * or a few more if a member was lagging.
 */
const QUIESCE_TICKS = 4000;
/**
 * How long to wait for retired shards to be removed. A shard is removed a minute after it was retired, and
 * the planner may move further shards meanwhile.
 */
const REMOVAL_TICKS = 600_000;
const POLL_TICKS = 50;
const MAX_STATUS_TICKS = 3000;

export interface HostsOutcome extends Omit<Outcome, 'history'> {
  readonly history: readonly unknown[];
}

export interface HostsOptions {
  readonly trace?: TraceSink;
  /** The group whose steps are traced. Default: the table directory, the first group, or the shared one. */
  readonly tracedGroup?: string | null;
}

/** Never rejects. An exception or an unhandled rejection counts as a failure of the run. */
export async function simulateHosts(plan: HostsPlan, options: HostsOptions = {}): Promise<HostsOutcome> {
  const { outcome, run } = await simulateCluster(plan, options, null);
  if (plan.restore === undefined || outcome.failure !== null) return outcome;
  return joinOutcomes(outcome, (await simulateCluster(plan.restore.plan, {}, run.backup)).outcome);
}

async function simulateCluster(plan: HostsPlan, options: HostsOptions, backup: HostsBackup | null) {
  const world = new World(plan, options.trace ?? null);
  const fail = (cause: unknown) =>
    world.fail('exception', null, cause instanceof Error ? String(cause.stack) : String(cause));
  world.timeline.settlesAllPromises = true;
  world.note('plan', { ...plan });
  const tracedGroup = options.tracedGroup ?? (plan.table === null ? plan.groups[0]?.name : DIRECTORY);
  const OwnRun =
    (plan.slips && HistoriesRun) ?? (plan.wholeLife && WholeLifeRun) ?? (plan.onDisk && OnDiskRun);
  const run = OwnRun ? new OwnRun(world) : new HostsRun(world, tracedGroup ?? SHARED_GROUP, backup);
  process.on('unhandledRejection', fail);
  await world.withAssertions(() => run.run()).catch(fail);
  await nextTurn();
  process.off('unhandledRejection', fail);
  const { failure, timeline } = world;
  return { run, outcome: { seed: plan.seed, failure, ticks: timeline.tick, ...run.stats() } };
}

function tableOf(hosts: readonly SimulatedHost[], shard: number): string | undefined {
  const records = hosts.flatMap(({ program }) => [...(program?.records ?? [])]);
  return records.find(([, record]) => activeShards(record).some(({ id }) => id === shard))?.[0];
}

class HostsRun {
  /** Null in a run that neither takes a backup nor starts from one. */
  readonly backup: HostsBackup | null;
  readonly #world: World<HostsPlan>;
  readonly #hosts: SimulatedHost[] = [];
  readonly #groups: WatchedGroups;
  /** When the partition of a quiesced leader has ended. */
  #partitionedTick = Number.NEGATIVE_INFINITY;
  readonly #faults: HostFaults;
  readonly #recovery: Recovery;
  readonly #operator: Operator;
  readonly #desired: DesiredState;
  readonly #workload: Workload;
  readonly #groupClients: GroupClients;
  readonly #tableClients: TableClients | null;
  readonly #client: ClientProgram;
  readonly #sharedClients: SharedClients;
  readonly #actors: ActorClients | BankClients | null;
  readonly #promises: Promises;
  /** With `--slow`, it replaces the clients, the faults and the phases of this class. */
  readonly #slow: SlowRun | undefined;

  constructor(world: World<HostsPlan>, tracedGroup: string, restored: HostsBackup | null) {
    const { plan } = world;
    const hosts = this.#hosts;
    const owners = new ShardOwners(world, (id) => tableOf(hosts, id));
    const groups = new WatchedGroups({ world, hosts, tracedGroup, onGroup: (group) => owners.follow(group) });
    const wires = new SimulatedWires(world);
    const programs = plan.deploys && new (plan.slow ? SlowPrograms : Programs)(world, groups);
    const backup = restored?.check.files ?? [];
    const dependencies: HostDependencies = { world, wires, hosts, groups, owners, programs, backup };
    for (const number of plan.hosts.keys()) hosts.push(new SimulatedHost(number, dependencies));
    const workload = new Workload(world, hosts);
    const client = new ClientProgram(world, wires);
    this.#client = client;
    this.#world = world;
    this.#groups = groups;
    this.#workload = workload;
    this.#faults = new HostFaults(dependencies);
    owners.onStep = () => this.#faults.onMigrationStep();
    this.#recovery = new Recovery(dependencies);
    this.#operator = new Operator(dependencies, this.#recovery, client);
    this.#desired = new DesiredState(
      dependencies,
      this.#recovery,
      this.#operator,
      restored?.check.backup ?? null,
    );
    this.#groupClients = new GroupClients(workload);
    this.#tableClients = plan.table && new TableClients(workload, plan.table, owners);
    this.#sharedClients = new SharedClients(workload, client);
    this.#actors = programs && new (plan.hasBank ? BankClients : ActorClients)(workload);
    if (programs !== null && !plan.hasBank && !plan.slow) new DeployClients(workload, programs, client);
    this.#promises = new Promises(dependencies);
    this.#slow = plan.slow && new SlowRun(dependencies, plan.slow);
    workload.repeat(
      'status',
      MAX_STATUS_TICKS,
      async ({ release }) => release.usesShared && this.#promises.checkStatus(client),
    );
    this.backup = plan.restore ? new HostsBackup(dependencies, this.#tableClients, this.#operator) : restored;
    this.backup?.addClients(workload, programs);
  }

  async run(): Promise<void> {
    const { plan, timeline } = this.#world;
    if (this.#slow !== undefined) return await this.#slow.run();
    if (plan.isRestored) await this.backup?.continueRuns();
    for (const host of this.#hosts) {
      timeline.at(plan.startTicks[host.number] ?? 0, null, () => host.start());
      if (host.joinsLater && plan.joinTick !== null) timeline.at(plan.joinTick, null, () => host.admit());
    }
    this.#workload.start(plan.ticks);
    void this.#operator.run();
    await this.#advance(plan.ticks);
    if (plan.outageTicks > 0) await this.#outage();
    await this.#finishLife();
    await this.#recover();
    if (plan.table !== null && (plan.life !== null || plan.awaitsRemoval)) await this.#settle();
    await this.#failQuiescedLeader();
    await this.#recover();
    await this.#useAgain();
    if (plan.awaitsRemoval)
      await this.#await('removal', REMOVAL_TICKS, () => this.#recovery.missingRemoval());
    await this.#restart();
    if (this.backup !== null && this.#world.failure === null)
      await this.#finish(this.backup.finish(this.#programs), 'The backup or its comparison does not end.');
    const refutation = this.#tableClients?.refute() ?? null;
    if (refutation !== null) this.#world.fail('I15', null, refutation);
  }

  stats() {
    return { ...this.#groups.totals(), history: this.#tableClients?.history ?? [] };
  }

  async #outage(): Promise<void> {
    this.#faults.heal();
    for (const host of this.#hosts) host.crash();
    this.#hosts.find(({ isPresent }) => isPresent)?.start();
    await this.#advance(this.#world.plan.outageTicks);
  }

  /** Without faults, each remaining step of the operator must succeed. */
  async #finishLife(): Promise<void> {
    this.#faults.heal();
    for (
      let { step } = this.#operator;
      step !== null && this.#world.failure === null;
      { step } = this.#operator
    ) {
      const problem = `The operator's step ${JSON.stringify(step)} does not succeed.`;
      await this.#await('life', this.#world.plan.workTicks, () =>
        this.#operator.step === step ? problem : null,
      );
    }
  }

  async #settle(): Promise<void> {
    await this.#await('desired', this.#world.plan.workTicks, () => this.#desired.missing());
    const [program] = this.#programs;
    if (program === undefined || this.#world.failure !== null) return;
    const call = program.call('status', () => tablesStatus(program.host));
    const outcome = await this.#finish(call, 'There is no status.');
    const { isSettled = false, problems = [] } = typeof outcome === 'object' ? outcome.result : {};
    const lost = this.#lostCount;
    if (problems.length !== lost || isSettled !== (lost === 0))
      this.#world.fail('status', program.id, `With ${lost} lost hosts: ${JSON.stringify(outcome)}`);
  }

  /** A host that is gone, but was never removed, needs the operator's attention. */
  get #lostCount(): number {
    const count = (kind: string) =>
      this.#world.plan.life?.steps.filter((step) => step.kind === kind).length ?? 0;
    return count('lose') - count('remove');
  }

  async #recover(): Promise<void> {
    const recovery = this.#recovery;
    const { workTicks } = this.#world.plan;
    this.#faults.heal();
    await this.#await('L1', LEADER_TICKS, () => recovery.missingLeader(null));
    await this.#await('ready', workTicks, () => this.#promises.missingReadiness());
    await this.#await('L2', workTicks, () => recovery.missingWork() ?? this.#sharedClients.missingProgress());
    await this.#await(
      'rest',
      workTicks + QUIESCE_TICKS,
      () => recovery.missingWork() ?? recovery.missingQuiescence(),
    );
    await this.#await('memory', QUIESCE_TICKS, () => recovery.missingCompaction());
  }

  /** Fails the leader of a quiesced group. No client is active, so the hosts must detect it themselves. */
  async #failQuiescedLeader(): Promise<void> {
    const { faultAtRest, groups } = this.#world.plan;
    const replicas = this.#groups.byName.get(groups[0]?.name ?? '')?.replicas ?? [];
    const host = this.#hosts[replicas.findIndex(isLeader)];
    if (host === undefined) return;
    this.#faults.begin({ ...faultAtRest, server: host.number, ticks: 2 * LEADER_TICKS });
    await this.#advance(4 * POLL_TICKS);
    const broken = faultAtRest.kind === 'closedGroups' ? null : host;
    await this.#await('L1', LEADER_TICKS, () => this.#recovery.missingLeader(broken));
    if (faultAtRest.kind === 'partition') this.#partitionedTick = this.#world.timeline.tick;
  }

  /** Without faults, calls must succeed, and a lock must be held for as long as its job runs. */
  async #useAgain(): Promise<void> {
    const { groups, undisturbedTicks } = this.#world.plan;
    if (this.#world.failure !== null) return;
    await this.#checkHealth();
    for (const program of this.#programs) program.isUndisturbed = true;
    this.#workload.start(undisturbedTicks);
    await this.#advance(undisturbedTicks);
    await this.#recover();
    const locked = groups.find(({ use }) => use === 'locks');
    const program = this.#programs.find(({ id }) => id === locked?.members[0]);
    if (locked === undefined || program === undefined) return;
    const problem = `A job in ${locked.name} fails to acquire or keep its lock although there is no fault.`;
    if (!(await this.#finish(this.#groupClients.keepLock(locked.name, program), problem)))
      this.#world.fail('use', program.id, problem);
  }

  /** The actors finish, and `admin status` reports nothing but the hosts that are lost. */
  async #checkHealth(): Promise<void> {
    const [program] = this.#programs;
    if (program?.release.usesShared !== true) return;
    if (this.#actors !== null) await this.#finish(this.#actors.finish(program), 'An actor does not finish.');
    const ask = () => this.#finish(this.#promises.checkStatus(this.#client), 'There is no status.');
    let problems = await ask();
    // What a partition has held up arrives only with the next retransmission, or on a new connection.
    const lateTicks = this.#partitionedTick + LATE_TICKS - this.#world.timeline.tick;
    if (problems?.length !== this.#lostCount && lateTicks > 0)
      problems = await this.#advance(lateTicks).then(ask);
    if (problems?.length !== this.#lostCount)
      this.#world.fail('status', null, `With ${this.#lostCount} lost hosts: ${JSON.stringify(problems)}`);
  }

  /** Restarts all hosts gracefully. Each must then read the same data as before. */
  async #restart(): Promise<void> {
    const before = await this.#readAll();
    // They all close at once, so a write that a job makes from now on may find no majority.
    for (const program of this.#programs) program.isUndisturbed = false;
    await this.#finish(Promise.all(this.#hosts.map((host) => host.stop())), 'A host does not close.');
    await this.#recover();
    if (!isDeepStrictEqual(await this.#readAll(), before))
      this.#world.fail('restart', null, 'The data differs after a graceful restart of all hosts.');
  }

  async #readAll(): Promise<unknown> {
    if (this.#world.failure !== null) return null;
    const reads = this.#programs.map(async (program) => {
      program.isUndisturbed = true;
      await this.#sharedClients.checkMap(program);
      return Promise.all([this.#tableClients?.readAll(program), this.#groupClients.readMaps(program)]);
    });
    return await this.#finish(Promise.all(reads), 'The data cannot be read.');
  }

  get #programs(): readonly HostProgram[] {
    return this.#hosts.flatMap(({ program }) => program ?? []);
  }

  /** Advances the simulation until `work` resolves. Resolves with undefined if the run has failed. */
  async #finish<Result>(work: Promise<Result>, problem: string): Promise<Result | undefined> {
    const results: Result[] = [];
    void work.then((result) => results.push(result));
    await this.#await('use', 2 * LEADER_TICKS, () => (results.length === 0 ? problem : null));
    return results[0];
  }

  /**
   * Advances the simulation until `missing` returns null. If that takes more than `maxTicks`, fails the run
   * with a violation of the check `id`.
   */
  async #await(id: string, maxTicks: number, missing: () => string | null): Promise<void> {
    for (let ticks = 0; this.#world.failure === null; ticks += POLL_TICKS) {
      await this.#advance(POLL_TICKS);
      const problem = missing();
      if (problem === null) return;
      if (ticks >= maxTicks) this.#world.fail(id, null, `After ${maxTicks} ms: ${problem}`);
    }
  }

  #advance(ticks: number): Promise<void> {
    return this.#world.advance(ticks, this.#world.plan.eagerTurns);
  }
}

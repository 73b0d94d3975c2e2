/** Runs one seed. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { SHARED_GROUP } from '../../../runtime/groups/raft-host.ts';
import type { Backup } from '../../../runtime/node/backup/backup-contents.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { openMachine } from '../../../runtime/shared/machines/open-machine.ts';
import type { RaftNode } from '../../../runtime/shared/raft-node.ts';
import { AppliedCommands } from './applied-commands.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { DeployClients } from './deploys/deploy-clients.ts';
import { Programs } from './deploys/programs.ts';
import type { RunCheck } from './deploys/run-check.ts';
import { convergedWithin, type FaultFreePhase, Healing, StableLeaderCheck } from './healing.ts';
import { checkHistory } from './history.ts';
import { Life } from './life.ts';
import { Membership } from './membership.ts';
import { Nemesis } from './nemesis.ts';
import { Operator } from './operator.ts';
import type { Plan } from './plan.ts';
import { ignoreRaftError, RestoreCheck } from './restore-check.ts';
import { joinOutcomes, type Outcome } from './run-outcome.ts';
import { SimulatedClients } from './simulated-clients.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { type ServerDependencies, SimulatedServer } from './simulated-server.ts';
import { WatchedMachine } from './watched-machine.ts';
import { type TraceSink, World } from './world.ts';

/**
 * A run that averages more core steps per tick than this counts as a livelock. Seven busy servers average
 * five.
 */
const mostStepsPerTick = 50;

export interface SimulationOptions {
  readonly trace?: TraceSink;
  /** Makes the core for each incarnation of a server. Default: the generated core. */
  readonly makeCore?: () => ServerCore;
}

/** Never rejects. An exception in the core is a failure of the run. */
export async function simulate(plan: Plan, options: SimulationOptions = {}): Promise<Outcome> {
  const { outcome, cluster } = await simulateCluster(plan, options, null);
  if (plan.restore === undefined || outcome.failure !== null) return outcome;
  const restored = await simulateCluster(plan.restore.plan, { ...options, trace: null }, cluster);
  return joinOutcomes(outcome, restored.outcome);
}

/** `old` is the cluster from whose backup this one starts. */
async function simulateCluster(plan: Plan, options: SimulationOptions, old: Cluster | null) {
  const world = new World(plan, options.trace ?? null);
  if (options.makeCore !== undefined) world.makeCore = options.makeCore;
  const logs = () => new Map([[SHARED_GROUP, cluster.watch.committed]]);
  const restore = old?.restore ?? (plan.restore ? new RestoreCheck(world, logs, [SHARED_GROUP]) : null);
  const cluster: Cluster = { ...assemble(world, restore?.backup ?? null), world, restore };
  const { watch, clients, applied } = cluster;
  world.note('plan', { ...plan });
  try {
    const model = old && (await continueFrom(old, cluster));
    await run(world, cluster);
    for (const { node } of cluster.nemesis.reached)
      if (model && node && world.failure === null) await restore?.compare(node, model);
    const violation = checkHistory(clients.history.operations);
    if (violation !== null) world.fail('I15', null, violation);
  } catch (cause) {
    world.fail('exception', null, cause instanceof Error ? String(cause.stack) : String(cause));
  }
  world.note('end', { steps: watch.steps, digest: watch.digest });
  const outcome: Outcome = {
    seed: plan.seed,
    failure: world.failure,
    ticks: world.timeline.tick,
    steps: watch.steps,
    commands: applied.count + (cluster.typedClients?.appliedCount ?? 0),
    digest: watch.digest,
    branchCounts: watch.branchCounts,
    history: clients.history.operations,
  };
  return { outcome, cluster };
}

/**
 * Gives the checks of the new cluster the history up to the point of the backup. Each replica must then have
 * the byte-level and the typed machine of that point. Returns the store of that point.
 */
async function continueFrom(old: Cluster, { world, applied, programs, restore }: Cluster) {
  const life = new Life(0, { mayRun: () => true }, () => undefined);
  const machine = new WatchedMachine({ world, applied, server: { id: 'the replay', pause() {} } }, life);
  const model = (restore as RestoreCheck).replay(SHARED_GROUP, machine);
  machine.recordNow();
  const head = await Reflect.get(openMachine(model, 'app').state, 'head').get('run');
  programs?.check.continueFrom(old.programs?.check as RunCheck, head as string | undefined);
  return model;
}

/** Uses a random server about once per election timeout. From `backupTick` on, also tries a backup there. */
function useForRestore({ world, clients }: Cluster, restore: RestoreCheck): void {
  const { plan, timeline } = world;
  const random = world.random.fork('restore');
  restore.world = world;
  const fail = (cause: unknown) => world.fail('client error', null, String(cause));
  // One call at a time: the renewals of many waiters would outrun a log with one entry per round trip.
  let user: Life | null = null;
  const use = async (node: RaftNode, life: Life) => {
    user = life;
    await restore.use(node).catch(ignoreRaftError);
    if (user === life) user = null;
  };
  const act = () => {
    timeline.after(random.between(1, 2 * plan.electionTimeoutMs), null, act);
    const { node, life, running, isPaused } = random.pick(clients.targets) ?? {};
    if (!node || !life || !running || isPaused) return;
    if (!clients.isStopped && !user?.isAlive) use(node, life).catch(fail);
    if (timeline.tick >= (plan.restore?.backupTick ?? 0))
      restore.backUp(node, life).catch(ignoreRaftError).catch(fail);
  };
  act();
}

async function run(world: World, cluster: Cluster): Promise<void> {
  const { servers, clients, nemesis, watch } = cluster;
  const { timeline, plan } = world;
  const hasFailed = () => world.failure !== null;
  let healing: FaultFreePhase | null = null;
  let nextPhaseTick = plan.faultFreeEveryTicks;
  for (const server of servers) server.start();
  if (cluster.restore !== null) useForRestore(cluster, cluster.restore);
  while (!hasFailed()) {
    const ends = timeline.isIdle || (await timeline.finishTick(plan.eagerTurns, hasFailed));
    checkLivelock(world, ends, watch.steps);
    const wasFaultFree = healing !== null;
    if (healing?.isOver() === true) {
      healing = beginSecondStage(world, cluster);
      if (healing === null && timeline.tick >= plan.ticks && !awaitsBackup(cluster)) return;
    }
    if (wasFaultFree && healing === null) {
      nextPhaseTick = timeline.tick + plan.faultFreeEveryTicks;
      nemesis.resumeFaults();
      clients.ask(() => servers);
    }
    timeline.nextTick();
    if (healing !== null || timeline.tick < Math.min(nextPhaseTick, plan.ticks)) continue;
    nemesis.heal();
    clients.ask(() => nemesis.reached);
    healing = new Healing(world, cluster, servers);
  }
}

/** The fault-free phases go on until a backup has succeeded. */
function awaitsBackup({ world, restore }: Cluster): boolean {
  const { plan, timeline } = world;
  if (restore?.backup !== null) return false;
  if (timeline.tick > plan.ticks + 10 * convergedWithin * plan.electionTimeoutMs)
    world.fail('backup', null, 'No backup succeeds, although the faults have ended.');
  return true;
}

function checkLivelock(world: World, tickEnds: boolean, steps: number): void {
  const { tick } = world.timeline;
  if (!tickEnds) world.fail('livelock', null, 'The tick does not end: its tasks cause more and more tasks.');
  if (steps > mostStepsPerTick * (tick + 1000))
    world.fail('livelock', null, `${steps} steps in ${tick} ticks: messages cause more and more messages.`);
}

/** Begins the second stage of a fault-free phase; null if there is none. */
function beginSecondStage(world: World, cluster: Cluster): FaultFreePhase | null {
  const { servers, clients, nemesis } = cluster;
  const { secondPart } = nemesis;
  if (secondPart === null || world.failure !== null) return null;
  if (secondPart === 'cutOff') return new StableLeaderCheck(world, servers, nemesis.cutFromLeader());
  nemesis.reconnectIsolated();
  clients.ask(() => nemesis.reached);
  return new Healing(world, cluster, servers);
}

type Cluster = ReturnType<typeof assemble> & { readonly world: World; readonly restore: RestoreCheck | null };

function assemble(world: World, backup: Backup | null) {
  const { plan } = world;
  const names = Array.from({ length: plan.servers + plan.spares }, (_, index) => `n${index + 1}` as NodeId);
  const voters = names.slice(0, plan.servers);
  const network = new SimulatedNetwork(world);
  const watch = new ClusterWatch(world);
  const applied = new AppliedCommands(world);
  const programs = plan.deploys === undefined ? null : new Programs(world, network);
  const dependencies: ServerDependencies = {
    world,
    network,
    watch,
    applied,
    programs,
    backup,
    names,
    voters,
    serverOf: (id) => servers.find((server) => server.id === id),
    onOccasion: (occasion, server) => nemesis.onOccasion(occasion, server),
    onDeath: (server) => {
      clients.lose(server);
      operator.lose(server);
      nemesis.onDeath(server);
    },
  };
  const servers: readonly SimulatedServer[] = names.map(
    (_, number) => new SimulatedServer(number, dependencies),
  );
  const clients = new SimulatedClients(world, servers, applied);
  const membership = new Membership(watch, servers, voters, plan.isRestored);
  const typedClients = programs && new DeployClients(world, { programs, membership, servers, clients });
  const operator = new Operator(world, servers, membership);
  const nemesis = new Nemesis({ world, servers, network, membership, operator });
  for (const server of servers) {
    network.add(server);
    watch.add(server);
  }
  return { programs, watch, applied, servers, clients, typedClients, membership, operator, nemesis };
}

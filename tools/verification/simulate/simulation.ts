/** Runs one seed. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { AppliedCommands } from './applied-commands.ts';
import { ClusterWatch } from './cluster-watch.ts';
import { type FaultFreePhase, Healing, StableLeaderCheck } from './healing.ts';
import { checkHistory } from './history.ts';
import { Membership } from './membership.ts';
import { Nemesis } from './nemesis.ts';
import { Operator } from './operator.ts';
import type { Plan } from './plan.ts';
import type { Outcome } from './run-outcome.ts';
import { SimulatedClients } from './simulated-clients.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import { type ServerDependencies, SimulatedServer } from './simulated-server.ts';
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
  const world = new World(plan, options.trace ?? null);
  if (options.makeCore !== undefined) world.makeCore = options.makeCore;
  const cluster = assemble(world);
  const { watch, clients, applied } = cluster;
  world.note('plan', { ...plan });
  try {
    await world.withAssertions(() => run(world, cluster));
    const violation = checkHistory(clients.history.operations);
    if (violation !== null) world.fail('I15', null, violation);
  } catch (cause) {
    world.fail('exception', null, cause instanceof Error ? String(cause.stack) : String(cause));
  }
  world.note('end', { steps: watch.steps, digest: watch.digest });
  return {
    seed: plan.seed,
    failure: world.failure && { ...world.failure, seen: world.failure.seen + describeUpgrade(plan) },
    ticks: world.timeline.tick,
    steps: watch.steps,
    commands: applied.count,
    digest: watch.digest,
    branchCounts: watch.branchCounts,
    history: clients.history.operations,
  };
}

const describeUpgrade = ({ upgrade }: Plan) =>
  upgrade
    ? ` This run starts at cluster version ${upgrade.from}, and raises it at tick ${upgrade.atTick}.`
    : '';

async function run(world: World, cluster: Cluster): Promise<void> {
  const { servers, clients, nemesis, watch } = cluster;
  const { timeline, plan } = world;
  const hasFailed = () => world.failure !== null;
  let healing: FaultFreePhase | null = null;
  let nextPhaseTick = plan.faultFreeEveryTicks;
  for (const server of servers) server.start();
  while (!hasFailed()) {
    const ends = timeline.isIdle || (await timeline.finishTick(plan.eagerTurns, hasFailed));
    checkLivelock(world, ends, watch.steps);
    const wasFaultFree = healing !== null;
    if (healing?.isOver() === true) {
      healing = beginSecondStage(world, cluster);
      if (healing === null && timeline.tick >= plan.ticks) return;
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

type Cluster = ReturnType<typeof assemble>;

function assemble(world: World) {
  const { plan } = world;
  const names = Array.from({ length: plan.servers + plan.spares }, (_, index) => `n${index + 1}` as NodeId);
  const voters = names.slice(0, plan.servers);
  const network = new SimulatedNetwork(world);
  const watch = new ClusterWatch(world);
  const applied = new AppliedCommands(world);
  const dependencies: ServerDependencies = {
    world,
    network,
    watch,
    applied,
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
  const membership = new Membership(watch, servers, voters);
  const operator = new Operator(world, servers, membership);
  const nemesis = new Nemesis({ world, servers, network, membership, operator });
  for (const server of servers) {
    network.add(server);
    watch.add(server);
  }
  return { watch, applied, servers, clients, membership, operator, nemesis };
}

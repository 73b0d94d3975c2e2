/** Injects the scheduled faults, and suspends them periodically so that the cluster can recover. */

import { lastIndexOf, termIn } from '../../../spec/properties/cluster-view.ts';
import { otherLocalEvents } from '../../lib/chart/sample-events.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import type { Fault } from './faults.ts';
import type { Membership } from './membership.ts';
import type { Operator } from './operator.ts';
import type { BrokenMinority, FailureMode } from './plan.ts';
import { type DiskCopy, emptyDisk } from './simulated-disk.ts';
import type { SimulatedNetwork } from './simulated-network.ts';
import type { Occasion, SimulatedServer } from './simulated-server.ts';
import type { World } from './world.ts';

/** The components into which faults are injected. */
interface NemesisDependencies {
  readonly world: World;
  readonly servers: readonly SimulatedServer[];
  readonly network: SimulatedNetwork;
  readonly membership: Membership;
  readonly operator: Operator;
}

export class Nemesis {
  readonly #world: World;
  readonly #servers: readonly SimulatedServer[];
  readonly #network: SimulatedNetwork;
  readonly #membership: Membership;
  readonly #operator: Operator;
  /** The number of ticks until a server that crashed or stopped itself is restarted. */
  #downtimeTicks = 1;
  /** Faults that wait for the next election, snapshot or membership change. */
  readonly #pendingFaults = { winner: [] as Fault[], saver: [] as Fault[], changer: [] as Fault[] };
  /** Servers that stay broken after the other faults have ended. */
  #broken: ReadonlySet<SimulatedServer> = new Set();
  #failureMode: FailureMode = 'down';
  /** Number of servers that will lose their connection to the leader after the other faults have ended. */
  #cutOffCount = 0;
  #phases = 0;
  readonly #copies = new Map<SimulatedServer, DiskCopy>();
  readonly #effectsAtStart = new Map<SimulatedServer, number>();

  constructor({ world, servers, network, membership, operator }: NemesisDependencies) {
    this.#world = world;
    this.#servers = servers;
    this.#network = network;
    this.#membership = membership;
    this.#operator = operator;
    for (const fault of world.plan.schedule) {
      world.timeline.at(fault.atTick, null, () => {
        const { aim } = fault;
        if (world.healed) return;
        if (aim === 'server' || aim === 'leader') this.#inject(fault, this.#targetOf(fault));
        else this.#pendingFaults[aim].push(fault);
      });
    }
    if (world.plan.transport.hints) this.#giveWrongHints(world.random.fork('hints'));
  }

  /** A process has ended. It is started again later, unless its server is broken. */
  onDeath(server: SimulatedServer): void {
    const { healed, timeline } = this.#world;
    if (!this.#isGone(server))
      timeline.after(healed ? 1 : this.#downtimeTicks, null, () => this.#restart(server));
  }

  /** Called in the step in which the awaited event occurs, before the server has sent anything. */
  onOccasion(occasion: Occasion, server: SimulatedServer): void {
    const fault = this.#pendingFaults[occasion].shift();
    if (fault !== undefined) this.#inject(fault, server);
  }

  /**
   * The members that are reachable and healthy once the faults have ended. Removed servers are excluded,
   * because they may lag.
   */
  get reached(): readonly SimulatedServer[] {
    const kept = this.#servers.filter((server) => server.disk.isWhole && !this.#isGone(server));
    return this.#membership.membersAmong(kept);
  }

  /** Ends all faults, and starts all servers except a broken minority. */
  heal(): void {
    const { plan } = this.#world;
    const minority = plan.brokenMinorities[this.#phases % plan.brokenMinorities.length] as BrokenMinority;
    this.#phases += 1;
    const chosen = this.#chosen(minority);
    const isCutOff = minority.mode === 'cutOff';
    this.#broken = new Set(isCutOff ? [] : chosen);
    this.#cutOffCount = isCutOff ? chosen.length : 0;
    this.#failureMode = minority.mode;
    this.#world.healed = true;
    for (const waiting of Object.values(this.#pendingFaults)) waiting.length = 0;
    const broken = [...this.#broken].map(({ id }) => id);
    this.#world.note('heal', { broken, mode: minority.mode }, healText(broken, minority.mode));
    this.#network.cuts.restoreAll();
    this.#network.cloggedUntilTick.fill(0);
    for (const server of this.#servers) {
      server.disk.stalledUntilTick = 0;
      server.disk.fullUntilTick = 0;
      server.disk.syncFails = false;
      server.crashAfter(Number.POSITIVE_INFINITY);
      server.resumeNow();
      if (this.#broken.has(server)) this.#break(server);
      else if (!this.#isGone(server)) server.start();
    }
    this.#network.refresh();
  }

  /** Again and again, most servers are told at once that their leader is gone, which must do no harm. */
  #giveWrongHints(random: SeededRandom): void {
    const { timeline, plan, healed } = this.#world;
    for (const server of this.#servers) {
      const { life, state } = server;
      const { leaderId } = state;
      if (healed || life === null || leaderId === null || leaderId === server.id) continue;
      if (random.chance(0.8)) timeline.after(0, life, () => server.reportGone(leaderId));
    }
    timeline.after(random.between(1, 10 * plan.electionTimeoutMs), null, () => this.#giveWrongHints(random));
  }

  #break(server: SimulatedServer): void {
    const { number } = server;
    if (this.#failureMode === 'down') server.crash();
    else server.start();
    if (this.#failureMode === 'stalled') server.disk.stalledUntilTick = Number.POSITIVE_INFINITY;
    else if (this.#failureMode === 'deaf')
      this.#network.cuts.change({ shape: 'deaf', server: number, other: number, sides: 0 }, 1);
    else this.#network.cuts.change({ shape: 'isolate', server: number, other: number, sides: 0 }, 1);
  }

  /**
   * The second stage of a fault-free phase: isolated servers return, or some servers are cut off from the
   * leader. Null if there is none.
   */
  get secondPart(): 'returning' | 'cutOff' | null {
    if (this.#failureMode === 'returning' && this.#broken.size > 0) return 'returning';
    // Forced elections, transfers and priorities may replace the leader at any time, and so may an event type
    // that the simulator does not know.
    const { schedule, priorities } = this.#world.plan;
    const requests: readonly Fault['kind'][] = ['trigger', 'transfer', 'otherEvent'];
    const isRequested = schedule.some(({ kind }) => requests.includes(kind));
    const mayBeDisturbed = isRequested || priorities.length > 0;
    return this.#cutOffCount > 0 && !mayBeDisturbed ? 'cutOff' : null;
  }

  /**
   * Forces elections on the isolated servers until their terms are newer than all others, and then reconnects
   * them.
   */
  reconnectIsolated(): void {
    const latest = Math.max(...this.#servers.map(({ state }) => state.currentTerm));
    for (const server of this.#broken) {
      for (let term: number = server.state.currentTerm; term <= latest; term += 1)
        server.node?.trigger({ type: 'ElectionRequested' });
      // The server may have stopped because of a failed write.
      server.start();
    }
    this.#broken = new Set();
    this.#failureMode = 'down';
    this.#world.note('bring back', {}, 'the isolated servers come back');
    this.#world.timeline.after(2, null, () => {
      this.#network.cuts.restoreAll();
      this.#network.refresh();
    });
  }

  /** Cuts some servers off from the leader. Returns the members that stay connected. */
  cutFromLeader(): readonly SimulatedServer[] {
    const { reached } = this;
    const leader = this.#membership.leaderOf(reached);
    const cutOff = reached.filter((server) => server !== leader).slice(0, this.#cutOffCount);
    for (const { number } of cutOff) this.#network.cuts.add(leader?.number ?? number, number, 1);
    this.#cutOffCount = 0;
    const ids = cutOff.map(({ id }) => id);
    this.#world.note('cut off', { cutOff: ids }, `${ids.join(', ')} no longer hears the leader`);
    this.#network.traceCuts();
    return reached.filter((server) => !cutOff.includes(server));
  }

  /** Ends the fault-free phase: broken servers are repaired, and the schedule continues. */
  resumeFaults(): void {
    this.#world.healed = false;
    this.#world.note('unleash', {}, 'the schedule of faults goes on');
    const broken = this.#broken;
    this.#broken = new Set();
    this.#network.cuts.restoreAll();
    for (const server of this.#servers) {
      server.disk.stalledUntilTick = 0;
      if (broken.has(server) && this.#failureMode === 'stalled') server.crash();
      if (!this.#isGone(server)) server.start();
    }
    this.#network.refresh();
  }

  /**
   * Chooses a minority of the voters to fail. Servers with corrupted disks already count as failed.
   * No server is chosen while a membership change is in progress, because any vote may be needed then.
   */
  #chosen({ count, first, withLeader, leavesNoBestLog }: BrokenMinority): readonly SimulatedServer[] {
    const configuration = this.#membership.settled();
    if (configuration === null) return [];
    const voters = this.#servers.filter(({ id }) => configuration.voters.includes(id));
    const whole = voters.filter(({ disk }) => disk.isWhole);
    const leader = withLeader ? this.#membership.leaderOf(this.#servers) : undefined;
    const start = Math.max(0, voters.indexOf(leader ?? (voters[first % voters.length] as SimulatedServer)));
    const from = (index: number) =>
      voters
        .map((_, offset) => voters[(index + offset) % voters.length] as SimulatedServer)
        .filter((server) => whole.includes(server))
        .slice(0, count)
        .filter((_, before, gone) => this.#membership.canDecide(configuration, gone.slice(0, before + 1)));
    if (!leavesNoBestLog) return from(start);
    const choices = voters.map((_, index) => from(index));
    return choices.find((gone) => noneHasBestLog(whole.filter((one) => !gone.includes(one)))) ?? from(start);
  }

  #isGone(server: SimulatedServer): boolean {
    return server.disk.isDamaged || this.#broken.has(server);
  }

  #damage(server: SimulatedServer): void {
    if (!this.#canLose(server)) return;
    server.disk.isDamaged = true;
    server.crash();
  }

  /**
   * Restarts a server with an empty disk, or with the backup taken the last time this fault hit it. The fault
   * is skipped unless every peer can detect that the disk is stale, because no protocol survives an
   * undetected loss.
   */
  #loseDisk(server: SimulatedServer, choice: number): void {
    const before = this.#copies.get(server);
    this.#copies.set(server, server.disk.copy());
    const copy = choice % 3 === 0 ? null : before;
    // Peers track the disks of members only, so they could not detect this loss.
    if (!this.#membership.membersAmong([server]).includes(server)) return;
    if (copy === undefined || !server.disk.isWhole || !this.#canLose(server)) return;
    const others = this.#servers.filter((one) => one !== server && one.disk.isWhole);
    if (others.every((one) => one.refusesDisk(server.id, copy ?? emptyDisk(this.#world))))
      server.loseDisk(copy);
  }

  /**
   * True if the other servers form a quorum without this one, and would still do so after an automatic
   * promotion of a learner, which may happen at any time.
   */
  #canLose(server: SimulatedServer): boolean {
    const configuration = this.#membership.settled();
    if (configuration === null || this.#operator.openCount > 0) return false;
    if (configuration.futureVoters.includes(server.id)) return false;
    return this.#membership.canDecide(configuration, [server]);
  }

  #restart(server: SimulatedServer): void {
    const { healed } = this.#world;
    if (this.#isGone(server)) return;
    server.start();
    const effects = this.#effectsAtStart.get(server);
    this.#effectsAtStart.delete(server);
    if (effects !== undefined && !healed) server.crashAfter(effects);
  }

  #inject(fault: Fault, server: SimulatedServer): void {
    const { timeline } = this.#world;
    this.#world.note('fault', { ...fault, target: server.id }, faultText(fault, server.id));
    const until = timeline.tick + fault.ticks;
    this.#downtimeTicks = fault.ticks;
    switch (fault.kind) {
      case 'crash':
        return server.crashAfter(fault.effects);
      case 'crashInRecovery':
        this.#effectsAtStart.set(server, fault.effects % 4);
        return server.crash();
      case 'crashAll':
        for (const one of this.#servers) one.crash();
        return;
      case 'pause':
        return server.pause(fault.ticks);
      case 'partition':
        return this.#partition({ ...fault, server: server.number });
      case 'clog':
        this.#network.cloggedUntilTick[server.number * this.#servers.length + fault.other] = until;
        return;
      case 'stall':
        server.disk.stalledUntilTick = until;
        return;
      case 'failedSync':
        server.disk.syncFails = true;
        return;
      case 'fullDisk':
        this.#world.injected.add(server.id, 'fullDisk');
        server.disk.fullUntilTick = until;
        server.disk.reserve = fault.effects;
        return;
      case 'clockJump':
        server.clockFault.offsetMs += fault.ticks;
        return;
      case 'damage':
        return this.#damage(server);
      case 'lostDisk':
        return this.#loseDisk(server, fault.effects);
      case 'trigger':
        return server.node?.trigger({
          type: fault.effects % 4 === 0 ? 'HeartbeatRequested' : 'ElectionRequested',
        });
      case 'otherEvent':
        return this.#triggerOther(server, fault.effects);
      case 'reconfigure':
      case 'transfer':
      case 'compact':
        return this.#operator.carryOut(fault, server);
    }
  }

  /** Injects a local event that the simulator has no specific support for. The node passes it to its core. */
  #triggerOther(server: SimulatedServer, choice: number): void {
    const events = otherLocalEvents({ state: server.state, servers: this.#servers.map(({ id }) => id) });
    const event = events[choice % events.length];
    if (event === undefined) return;
    // biome-ignore lint/complexity/useLiteralKeys: trigger() refuses such events, and `handle` is private.
    server.node?.['handle'](event);
  }

  /**
   * The server that a fault hits. Membership changes and transfers usually go to the leader, which alone can
   * carry them out, and sometimes to a random server.
   */
  #targetOf({ aim, kind, server, effects }: Fault): SimulatedServer {
    const isRequested = (kind === 'reconfigure' || kind === 'transfer') && effects > 0;
    const leader = aim === 'leader' || isRequested ? this.#membership.leaderOf(this.#servers) : undefined;
    return leader ?? (this.#servers[server] as SimulatedServer);
  }

  #partition(fault: Fault): void {
    const phases = this.#phases;
    this.#network.cuts.change(fault, 1);
    this.#network.refresh();
    this.#world.timeline.after(fault.ticks, null, () => {
      // A fault-free phase has already healed this partition. Healing it twice would make the per-link cut
      // counters negative, and a link is up only while its counter is zero.
      if (this.#phases !== phases) return;
      this.#network.cuts.change(fault, -1);
      this.#network.refresh();
    });
  }
}

function faultText({ number, kind, shape, ticks }: Fault, target: string): string {
  const links = kind === 'clog' || kind === 'partition' ? ` (${shape})` : '';
  return `fault ${number}: ${kind}${links} of ${target} for ${ticks} ms`;
}

function healText(broken: readonly string[], mode: FailureMode): string {
  return broken.length === 0
    ? 'all faults end'
    : `all faults end, except that ${broken.join(', ')} is ${mode}`;
}

/**
 * True if no server has both the longest log and the latest last term. A faulty up-to-date check in elections
 * may then reject every candidate.
 */
function noneHasBestLog(servers: readonly SimulatedServer[]): boolean {
  const logs = servers.map(({ disk }) => ({
    count: lastIndexOf(disk),
    term: termIn(disk, lastIndexOf(disk)),
  }));
  return !logs.some((one) => logs.every(({ count, term }) => one.count >= count && one.term >= term));
}

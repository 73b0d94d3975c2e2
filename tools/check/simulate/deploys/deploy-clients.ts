/** Makes bursts of typed calls, closes sessions under them, and raises the machine version. */

import { membersOf } from '../../../../generated/vocabulary.ts';
import {
  CommandRefusedError,
  NoLeaderError,
  OutcomeUnknownError,
  RaftError,
} from '../../../../runtime/raft/errors.ts';
import { openMachine } from '../../../../runtime/shared/machines/open-machine.ts';
import { SharedStore } from '../../../../runtime/shared/shared-store.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { Life } from '../life.ts';
import type { Membership } from '../membership.ts';
import type { SimulatedClients } from '../simulated-clients.ts';
import { ClockFault, SimulatedClock } from '../simulated-clock.ts';
import type { SimulatedServer } from '../simulated-server.ts';
import type { World } from '../world.ts';
import { type Argument, COMMANDS, type Programs } from './programs.ts';

const MAX_OPEN_CALLS = 16;

interface DeployClientsDependencies {
  readonly programs: Programs;
  readonly membership: Membership;
  readonly servers: readonly SimulatedServer[];
  /** Typed calls go to the same servers as those of these clients, and stop with them. */
  readonly clients: SimulatedClients;
}

export class DeployClients {
  readonly #world: World;
  readonly #dependencies: DeployClientsDependencies;
  readonly #random: SeededRandom;
  /** The stores of two processes that are no members. */
  readonly #remote: readonly SharedStore[];
  /** The store through which each open call was made. */
  readonly #open = new Map<number, SharedStore>();
  #callCount = 0;

  constructor(world: World, dependencies: DeployClientsDependencies) {
    this.#world = world;
    this.#dependencies = dependencies;
    this.#random = world.random.fork('deploy clients');
    const life = new Life(0, { mayRun: () => true }, () => undefined);
    const clock = new SimulatedClock(world, life, new ClockFault(1), this.#random);
    const propose = (command: Uint8Array) => this.#relay(command);
    this.#remote = [1, 2].map(() => new SharedStore({ clock, propose, read: propose }));
    this.#think();
  }

  /** Calls in a process that has died, or stays broken, need not settle. */
  get openCount(): number {
    const stores = this.#stores;
    return [...this.#open.values()].filter((store) => stores.includes(store)).length;
  }

  get appliedCount(): number {
    return this.#dependencies.programs.check.path.length - 1;
  }

  get #stores(): readonly SharedStore[] {
    const running = this.#dependencies.clients.targets.filter((server) => server.running);
    return [...this.#remote, ...running.flatMap(({ node }) => node?.sharedStore ?? [])];
  }

  #think(): void {
    const { plan, timeline } = this.#world;
    timeline.after(this.#random.between(1, 3 * plan.heartbeatIntervalMs), null, () => {
      this.#think();
      if (!this.#dependencies.clients.isStopped) this.#act();
    });
  }

  #act(): void {
    const { programs, membership, servers } = this.#dependencies;
    const { plan, timeline, healed } = this.#world;
    const random = this.#random;
    const members = membership.membersAmong(servers).filter(({ disk }) => disk.isWhole);
    programs.mayChange ||= members.every(({ running, node }) => running && !node?.status().replaysCommands);
    const leader = membership.leaderOf(servers)?.node;
    if (leader && !healed && random.chance(0.03)) {
      const { machineVersion, configuration } = leader.status();
      leader.raiseMachineVersion(machineVersion + 1, membersOf(configuration)).catch(() => undefined);
    }
    const store = random.pick(this.#stores);
    if (random.chance(0.1)) void store.close();
    // Each timeout appends another attempt. More calls would outrun a log with one entry per round trip.
    const maxOpen = Math.min(MAX_OPEN_CALLS, plan.requestTimeoutMs / 4);
    for (let left = random.between(1, 4); left > 0 && this.openCount < maxOpen; left -= 1)
      void this.#call(store);
    if (programs.allowsChanges || this.appliedCount < (plan.deploys?.loggedCalls ?? 0)) return;
    // Switch while these calls are in flight, so that the first change is computed before they are applied.
    if (store === leader?.sharedStore)
      timeline.after(1, null, () => {
        programs.allowsChanges = true;
        void this.#call(store);
      });
  }

  async #call(store: SharedStore): Promise<void> {
    const { check, mayChange } = this.#dependencies.programs;
    const { plan, healed } = this.#world;
    const call = ++this.#callCount;
    const known = check.path.length;
    const drawn = !healed && this.#random.chance(0.03) ? plan.deploys?.trait : undefined;
    // Every member runs a logged call, so nothing limits how often that stalls.
    const argument: Argument = { call, trait: (mayChange && drawn) || 'none' };
    const { commands } = openMachine({ sharedStore: store }, 'app');
    const send: (argument: Argument) => Promise<string> = Reflect.get(commands, this.#random.pick(COMMANDS));
    // A node goes on for a moment after its crash, and may respond with what it has not made durable.
    const isAlive = () =>
      [...this.#remote, ...this.#dependencies.servers.map(({ node }) => node?.sharedStore)].includes(store);
    this.#open.set(call, store);
    try {
      const id = await send(argument);
      if (isAlive()) check.onResponse(call, known, id, false);
    } catch (cause) {
      if (!isAlive()) return;
      if (!(cause instanceof RaftError)) return this.#world.fail('client error', null, String(cause));
      if (cause.outcome === 'refused') check.end(call, 'refused');
      if (cause instanceof CommandRefusedError && !cause.reason.includes('no such command'))
        check.onResponse(call, known, cause.reason, true);
    } finally {
      this.#open.delete(call);
    }
  }

  /** Sends one attempt to any server. If the client gives up early, its next attempt is a duplicate. */
  async #relay(command: Uint8Array): Promise<Uint8Array> {
    const { plan, timeline, healed } = this.#world;
    await timeline.sleep(1);
    const { node, life, running } = this.#random.pick(this.#dependencies.clients.targets) ?? {};
    if (!node || !life || !running) throw new NoLeaderError('The member is down.');
    const ticks = healed ? plan.requestTimeoutMs : this.#random.between(1, plan.requestTimeoutMs);
    return new Promise((resolve, reject) => {
      timeline.after(ticks, null, () => reject(new OutcomeUnknownError('It took too long.')));
      node.sharedStore.relay('command', command).then(
        (response) => life.isAlive && resolve(response),
        (cause) => life.isAlive && reject(cause),
      );
    });
  }
}

/** The programs that servers run. Each start may deploy another release, earlier or later. */

import { mayEvaluateCommands, type ServerState } from '../../../../generated/vocabulary.ts';
import { defineMachine, map } from '../../../../runtime/shared/machines/define-machine.ts';
import type { CallContext } from '../../../../runtime/shared/machines/machine-handler.ts';
import { encodePlain } from '../../../../runtime/shared/machines/plain-json.ts';
import type { StateMap } from '../../../../runtime/shared/machines/state-draft.ts';
import type { RaftNode } from '../../../../runtime/shared/raft-node.ts';
import { keyOfText } from '../../../../runtime/shared/store-keys.ts';
import { call } from '../../../../runtime/store/build-requests.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { Life } from '../life.ts';
import type { Port, SimulatedNetwork } from '../simulated-network.ts';
import type { World } from '../world.ts';
import type { DeployPlan } from './deploy-plan.ts';
import { type Run, RunCheck } from './run-check.ts';

/** Release N lacks the command at position N. Release 0, the first, has all. */
export const COMMANDS = ['always', 'one', 'two', 'three'];
const KEYS = [...'abcdefgh'];
/** An effect of this size needs two entries. */
const LARGE_BYTES = 3_300_000;
const INSPECT = call(keyOfText('app.inspect'), encodePlain(null, 'The argument'));

export interface Argument {
  readonly call: number;
  readonly trait: DeployPlan['trait'];
}

type Inputs = Argument & Record<'release' | 'version', number>;
type State = Record<'head' | 'items', StateMap<string>>;

/** The server on which a program runs. */
interface DeployedServer extends Port {
  readonly state: ServerState;
  readonly life: Life | null;
  crash(): void;
  pause(ticks: number): void;
}

export class Programs {
  readonly check: RunCheck;
  /** True from cluster version 5 on. Real members learn of it before they get a message of that version. */
  allowsChanges: boolean;
  /** Set once no member replays commands. Until then, the program is deterministic and does not change. */
  mayChange = false;
  readonly #world: World;
  readonly #network: SimulatedNetwork;
  readonly #random: SeededRandom;
  /** How often the function of each call has stalled or crashed a server. */
  readonly #stalls = new Map<number, number>();

  constructor(world: World, network: SimulatedNetwork) {
    this.check = new RunCheck(world);
    this.allowsChanges = world.plan.deploys?.loggedCalls === 0;
    this.#world = world;
    this.#network = network;
    this.#random = world.random.fork('programs');
    world.timeline.settlesAllPromises = true;
  }

  /** The options and the environment for a node that is about to start. */
  deploy(server: DeployedServer, life: Life) {
    const { check } = this;
    const release = this.mayChange ? this.#random.below(COMMANDS.length) : 0;
    const command = (state: State, argument: Argument, { version }: CallContext) =>
      life.isAlive && this.#run(server, state, { ...argument, release, version });
    const names = COMMANDS.filter((_, position) => position === 0 || position !== release);
    const app = defineMachine({
      name: 'app',
      state: { head: map<string>(), items: map<string>() },
      commands: Object.fromEntries(names.map((name) => [name, command])),
      queries: {
        inspect: (state, _: null, { version }) =>
          check.onApplied(server.id, check.observe(server.id, state), version),
      },
    });
    // Each member has its own quota. One that is over it refuses calls that add data.
    const space = { bytes: this.#random.chance(0.1) ? 2000 : 2 ** 30, indexBytes: 2 ** 30 };
    // A fault-free phase forces the switch, because a logged call may wait 4 s for a broken member.
    const allowsChanges = () => (this.allowsChanges ||= this.#world.healed);
    return {
      options: { machines: [app], machineVersion: 1000 },
      environment: { space, versions: { allowsChanges, requireTypedMachines: () => Promise.resolve() } },
    };
  }

  /** Checks the node's replica after each command. A short history keeps its snapshots small. */
  watch({ sharedStore }: RaftNode, life: Life): void {
    sharedStore.onCommand = () => life.isAlive && sharedStore.readLocal(INSPECT);
    sharedStore.limitHistory({ maxBytes: () => 4000, heldRevision: () => Number.POSITIVE_INFINITY });
  }

  /** Reads a range, sets and deletes some keys, and returns or throws the id of this run. */
  #run(server: DeployedServer, state: State, { call, trait, release, version }: Inputs): string {
    const { check, mayChange } = this;
    if (mayChange && !mayEvaluateCommands(server.state))
      this.#world.fail('replay', server.id, `It replays call ${call} after the switch to changes.`);
    if (trait === 'stalls' || trait === 'crashes') this.#stall(server, call, trait);
    // A logged call must be deterministic. It still depends on the state, so that a wrong replay shows.
    const random = mayChange ? this.#random : this.#random.fork(`${call} ${state.head.get('run')}`);
    const id = `run ${call}.${random.next()}`;
    const parent = check.observe(server.id, state, random.pick(KEYS), random.between(1, 4));
    const before = check.runs.get(parent) as Run;
    const items = new Map(before.items);
    const write = (key: string, value: string | null) => {
      for (const each of [items, state.items]) value === null ? each.delete(key) : each.set(key, value);
    };
    for (let left = random.below(3 + release); left > 0; left -= 1)
      write(random.pick(KEYS), random.chance(0.4) ? null : id.repeat(random.pick([1, 1, 1, 80])));
    // The next command deletes a large value, or every snapshot would have it.
    if (trait === 'large' || items.has('large'))
      write('large', trait === 'large' ? ''.padEnd(LARGE_BYTES * random.between(1, 2), id) : null);
    state.head.set('run', id);
    check.runs.set(id, { call, parent, depth: before.depth + 1, version, items });
    if (random.chance(0.2)) throw new Error(id);
    return id;
  }

  #stall(server: DeployedServer, call: number, trait: 'stalls' | 'crashes'): void {
    const count = (this.#stalls.get(call) ?? 0) + 1;
    this.#stalls.set(call, count);
    if (count > 2) this.#world.fail('stalls', server.id, `Call ${call} ${trait} for the third time.`);
    if (trait === 'crashes') return server.crash();
    const { plan, timeline } = this.#world;
    const life = server.life as Life;
    life.busyUntilTick = Math.max(life.busyUntilTick, timeline.tick) + 30 + 2 * plan.electionTimeoutMs;
    server.pause(life.busyUntilTick - timeline.tick);
    // The current step runs to its end in this tick, but its messages leave after the stall.
    this.#network.holdPackets(server, life.busyUntilTick);
  }
}

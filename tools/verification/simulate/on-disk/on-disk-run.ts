/** Runs one seed with state machines on disk. See README.md. */

import { defined } from '../../../../runtime/base/assert.ts';
import { allBranches } from '../../../lib/chart/all-branches.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import { SimulatedWires } from '../hosts/simulated-wires.ts';
import type { World } from '../world.ts';
import { DiskServer } from './disk-server.ts';
import { ListClients } from './list-clients.ts';
import type { Step } from './list-machine.ts';
import { saveSlowly } from './slow-saves.ts';

const POLL_TICKS = 20;
/** How long a fault waits for the situation at which it aims. */
const AIM_TICKS = 5000;
const RECOVERY_TICKS = 30_000;
const SAVE_STEPS: readonly Step[] = ['thin', 'save', 'saved'];
const RESTORE_STEPS: readonly Step[] = ['write', 'verify', 'finish'];

export class OnDiskRun {
  readonly backup = null;
  readonly #world: World<HostsPlan>;
  readonly #wires: SimulatedWires;
  readonly #servers: readonly DiskServer[];
  readonly #clients: ListClients;
  readonly #random: SeededRandom;

  constructor(world: World<HostsPlan>) {
    this.#world = world;
    this.#wires = new SimulatedWires(world);
    this.#servers = world.plan.hosts.map((_, number) => new DiskServer(number, world, this.#wires));
    this.#clients = new ListClients(world, this.#servers);
    this.#random = world.random.fork('faults');
  }

  async run(): Promise<void> {
    const world = this.#world;
    let isDone = false;
    void this.#runPhases().then(() => {
      isDone = true;
    });
    while (!isDone && world.failure === null) await world.advance(1, world.plan.eagerTurns);
  }

  stats() {
    const { writeCount: commands, writtenBytes: digest } = this.#clients;
    return { steps: 0, commands, digest, branchCounts: new Int32Array(allBranches.length), history: [] };
  }

  async #runPhases(): Promise<void> {
    const { timeline, plan } = this.#world;
    const [clients, servers, random] = [this.#clients, this.#servers, this.#random];
    for (const server of servers) server.start();
    for (const name of ['a', 'b', 'c']) void clients.runWriter(name);
    while (timeline.tick < plan.ticks) {
      await this.#write(1);
      const backup = random.chance(0.5) && this.#backUp([random.pick(servers)]);
      const server = random.pick(servers);
      await (random.chance(0.5) ? this.#transferTo(server) : this.#hit(server, SAVE_STEPS));
      if (random.chance(0.3)) await this.#hit(server, ['open']);
      await backup;
    }
    await this.#heal();
    if (clients.backup !== null && !random.chance(0.5)) await this.#restore(clients.backup);
    // Each backup so far may have failed with an excuse.
    clients.backup = null;
    await this.#expect('No backup succeeds.', async () => {
      await clients.backUp(random.pick(servers));
      return clients.backup !== null;
    });
    if (plan.onDisk?.slowSaves === null) return;
    await saveSlowly(this.#world, servers, clients);
    await this.#heal();
  }

  async #restore({ file, acknowledged }: NonNullable<ListClients['backup']>): Promise<void> {
    const [clients, servers] = [this.#clients, this.#servers];
    this.#world.healed = false;
    clients.acknowledged = acknowledged;
    clients.sessions.clear();
    clients.isPaused = false;
    for (const server of servers) server.install(file);
    await Promise.all(servers.map((server) => this.#hit(server, ['open', ...RESTORE_STEPS, ...SAVE_STEPS])));
    await this.#heal();
  }

  /** Keeps the server down until the leader has dropped the log that it needs, then disturbs the transfer. */
  async #transferTo(server: DiskServer): Promise<void> {
    const [clients, random] = [this.#clients, this.#random];
    server.isWanted = false;
    server.crash();
    await this.#write(random.pick([1, 4, 4, 4]) * defined(this.#world.plan.onDisk).maxUnsavedBytes);
    if (random.chance(0.4)) {
      // Backups of an idle cluster leave all members with snapshots of one index.
      clients.isPaused = true;
      await this.#until(() => clients.pendingCount === 0);
      await this.#backUp(this.#servers);
    }
    server.start();
    if (random.chance(0.5)) await this.#at(server, 'write', () => this.#deposeLeader());
    await this.#hit(server, random.pick([RESTORE_STEPS, RESTORE_STEPS, SAVE_STEPS]));
    clients.isPaused = false;
  }

  #deposeLeader(): void {
    const leader = this.#servers.find(
      ({ id, program }) => program?.member.isRunning && program.member.status().leaderId === id,
    );
    if (leader === undefined) return;
    const cut = { shape: 'isolate', server: leader.number, other: 0, sides: 0 } as const;
    this.#world.note('fault', {}, `depose ${leader.id}`);
    if (this.#random.chance(0.5)) return leader.crash();
    this.#wires.cuts.change(cut, 1);
    this.#world.timeline.after(this.#random.below(2000), null, () => this.#wires.cuts.change(cut, -1));
  }

  /** Fills the disk at one of these steps, or crashes a few effects after it. */
  async #hit(server: DiskServer, steps: readonly Step[]): Promise<void> {
    const [world, random] = [this.#world, this.#random];
    const step = random.pick(steps);
    const kind = random.pick(['crash', 'crash', 'powerLoss', 'powerLoss', 'fullDisk'] as const);
    const victims = random.chance(0.25) ? this.#servers : [server];
    if (step === 'open') server.crash();
    await this.#at(server, step, () => {
      world.note('fault', { kind, step }, `${kind} of ${server.id} at ${step}`);
      world.injected.add(server.id, kind);
      if (kind === 'fullDisk') {
        server.drive.errors.push('ENOSPC');
        return world.timeline.after(random.below(1000), null, () => server.drive.errors.pop());
      }
      defined(server.life).effectsLeft = random.below(random.pick(step === 'open' ? [8, 40] : [4, 12]));
      server.onCrash = () => {
        for (const victim of victims) victim.hasPower = kind === 'crash';
        for (const victim of victims) if (victim !== server) victim.crash();
      };
    });
    await this.#until(() => server.onCrash === null && server.drive.errors.length === 0);
  }

  /** A restore has many writes, and any of them may be chosen. */
  async #at(server: DiskServer, step: Step, act: () => void): Promise<void> {
    let isOver = false;
    server.onStep = (reached) => {
      if (isOver || reached !== step || (step === 'write' && this.#random.chance(0.5))) return;
      isOver = true;
      act();
    };
    await this.#until(() => isOver, AIM_TICKS / 2);
    isOver = true;
  }

  async #heal(): Promise<void> {
    const [world, clients] = [this.#world, this.#clients];
    world.healed = true;
    await this.#expect('The cluster takes no writes.', () => this.#write(1));
    clients.isPaused = true;
    await this.#expect('A write does not end.', async () => clients.pendingCount === 0);
    let previous: string | undefined;
    for (const server of this.#servers)
      await this.#expect(`${server.id} does not catch up.`, async () => {
        const list = await clients.check(server);
        if (list !== null && String(list) !== (previous ?? String(list)))
          world.fail('replicas', server.id, `It has ${list}, but another replica has ${previous}.`);
        previous = list?.toString() ?? previous;
        return list !== null;
      });
  }

  #backUp(servers: readonly DiskServer[]): Promise<void> {
    return this.#expect('A backup does not end.', () =>
      Promise.all(servers.map((server) => this.#clients.backUp(server))),
    );
  }

  /** Waits until this many more bytes are acknowledged. */
  #write(bytes: number): Promise<boolean> {
    const totalBytes = this.#clients.writtenBytes + bytes;
    return this.#until(() => this.#clients.writtenBytes >= totalBytes);
  }

  async #until(isMet: () => boolean, ticks = AIM_TICKS): Promise<boolean> {
    const { timeline } = this.#world;
    for (const endTick = timeline.tick + ticks; !isMet() && timeline.tick < endTick; )
      await timeline.sleep(POLL_TICKS);
    return isMet();
  }

  /** Repeats the attempt until its result is truthy. */
  async #expect(problem: string, attempt: () => Promise<unknown>): Promise<void> {
    const world = this.#world;
    let isDone = false;
    world.timeline.after(RECOVERY_TICKS, null, () => isDone || world.fail('liveness', null, problem));
    while (!(await attempt())) await world.timeline.sleep(POLL_TICKS);
    isDone = true;
  }
}

/** An operator who founds, grows, repairs and restores a cluster, and slips at each step of the runbooks. */

import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { AdminStatus } from '../../../../runtime/node/client-port/admin/admin-status.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { type ClientProgram, PORTS } from '../hosts/client-program.ts';
import { CLIENTS, Ledger } from './backed-up-ledger.ts';
import type { Setup, SiteMachine } from './site-machine.ts';

const SIZE = 3;
const POLL_TICKS = 100;
const MAX_WAIT_TICKS = 60_000;
/** Longer than the clocks differ, and than two members need to meet. */
const STEP_TICKS = 2000;

const addressOf = ({ address }: SiteMachine) => `${address}:${PORTS.peers}`;

const setupOf = (machine: SiteMachine, known: readonly SiteMachine[], joinExisting = false): Setup => ({
  id: idOf(machine),
  peers: Object.fromEntries(known.map((each) => [idOf(each), addressOf(each)])),
  joinExisting,
});

/** The first machine of each site has the same id. The others have their own. */
const idOf = ({ number }: SiteMachine) => (number % SIZE === 0 ? 'n1' : `n${number + 1}`);

/** False if the process has not opened its member. */
async function write({ member }: SiteMachine): Promise<boolean> {
  if (member !== null) await openMap(member, 'probes').set('probe', 1);
  return member !== null;
}

export class ErrorProneOperator {
  readonly ledger: Ledger;
  readonly #machines: readonly SiteMachine[];
  readonly #program: ClientProgram;
  readonly #random: SeededRandom;
  /** Those of the cluster that is meant to run. */
  #members: readonly SiteMachine[];
  /** Those on which a restore is being rehearsed. */
  #drilled: readonly SiteMachine[] = [];
  #hasCrashes = false;

  constructor(machines: readonly SiteMachine[], program: ClientProgram) {
    this.ledger = new Ledger(program);
    this.#machines = machines;
    this.#members = machines.slice(0, SIZE);
    this.#program = program;
    this.#random = program.world.random.fork('operator');
    for (const machine of machines) machine.onMismatch = (detail) => this.#expectReply(machine, detail);
  }

  async run(): Promise<void> {
    const { timeline, plan } = this.#program.world;
    const random = this.#random;
    const founderCount = random.between(1, SIZE);
    await this.#found(founderCount);
    this.#restartClients();
    await this.#expectService();
    await this.#until('backup', 'No first backup succeeds.', () =>
      this.ledger.backUp(random.pick(this.#members)),
    );
    void this.#repeat('nights', (each) => this.ledger.backUp(each.pick(this.#inProduction)));
    if (plan.slips?.usesTable)
      void this.#repeat('rows', (each) => this.ledger.addRow(each.pick(this.#machines)));
    void this.#repeat('crashes', (each) => this.#hasCrashes && each.pick(this.#machines).restart());
    if (founderCount === SIZE && random.chance(0.7)) await this.#replaceFounders();
    for (const endTick = timeline.tick + plan.ticks; timeline.tick < endTick; ) {
      if (random.chance(0.3)) await this.#drill();
      if (random.chance(0.5)) await this.#wipeFounder();
      else if (plan.slips?.isOnNodes && random.chance(0.6)) await this.#force();
      const file = await this.#restore();
      if (random.chance(0.4)) await this.#restoreAgain(file);
      if (random.chance(0.7)) await this.#reviveOthers();
    }
  }

  async #found(founderCount: number): Promise<void> {
    const members = this.#members;
    const [first] = members as [SiteMachine];
    if (founderCount === 1 && this.#random.chance(0.7)) await this.#growWithoutOption(first);
    if (founderCount === SIZE && this.#random.chance(0.5)) await this.#startInTurns();
    for (const [at, machine] of members.entries()) {
      const joins = at >= founderCount;
      if (machine.setup === null || joins)
        machine.install(setupOf(machine, members.slice(0, joins ? at + 1 : founderCount), joins));
      machine.switchOn();
    }
    await this.#addMembers(members);
  }

  /** Two founders never meet, so neither could tell a lost disk of the other from a late start. */
  async #startInTurns(): Promise<void> {
    this.#note('start the founders in turns');
    const [steady, ...others] = this.#random.sample(this.#members, SIZE) as [SiteMachine, ...SiteMachine[]];
    for (const machine of this.#members) machine.install(setupOf(machine, this.#members));
    steady.switchOn();
    for (const machine of others) {
      machine.switchOn();
      await this.#expectOneCluster([steady], 0);
      machine.switchOff();
    }
  }

  /** Hosts add themselves. */
  async #addMembers(members: readonly SiteMachine[]): Promise<void> {
    // The planner keeps an odd number of hosts as voters.
    const voterCount = this.#program.world.plan.slips?.isOnNodes ? members.length : SIZE;
    await this.#until('use', 'The cluster does not grow.', async () => {
      const status = await this.ledger.ask<AdminStatus>(members, { command: 'status', atLeader: true });
      const absent = members.find((machine) => !status.members.some(({ id }) => id === idOf(machine)));
      if (absent !== undefined && this.#program.world.plan.slips?.isOnNodes)
        await this.ledger.ask(members, {
          command: 'add-member',
          id: idOf(absent),
          address: addressOf(absent),
        });
      return (
        absent === undefined &&
        status.isSettled !== false &&
        status.members.filter(({ role }) => role !== 'learner').length >= voterCount
      );
    });
  }

  /** The new members list all three as founders. */
  async #growWithoutOption(first: SiteMachine): Promise<void> {
    this.#note('grow without joinExisting');
    first.install(setupOf(first, [first]));
    first.switchOn();
    await this.#expectWrites([first]);
    const added = this.#members.filter((machine) => machine !== first);
    // A host never forgets a disk, so the second attempt needs other ids.
    const idOfTry = (machine: SiteMachine) =>
      machine === first || this.#program.world.plan.slips?.isOnNodes
        ? idOf(machine)
        : `first ${idOf(machine)}`;
    const peers = Object.fromEntries(this.#members.map((each) => [idOfTry(each), addressOf(each)]));
    for (const machine of added) machine.install({ id: idOfTry(machine), peers, joinExisting: false });
    for (const machine of added) machine.switchOn();
    await this.#expectOneCluster(added, 0);
  }

  /**
   * Two founders are replaced, and wiped, but stay enabled. After a power failure, the new members boot last.
   */
  async #replaceFounders(): Promise<void> {
    const [survivor, ...removed] = this.#members as [SiteMachine, ...SiteMachine[]];
    const command = this.#program.world.plan.slips?.isOnNodes ? 'remove-member' : 'retire-host';
    this.#note(`replace ${removed.map(({ address }) => address)}`);
    for (const old of removed) {
      const next = this.#machines[old.number + SIZE] as SiteMachine;
      const members = this.#members.map((machine) => (machine === old ? next : machine));
      next.install(setupOf(next, members, true));
      next.switchOn();
      await this.#addMembers([...members, old]);
      old.slip = 'removed';
      await this.#until('use', `${old.address} is not removed.`, async () => {
        const status = await this.ledger.ask<AdminStatus>([...members, old], {
          command: 'status',
          atLeader: true,
        });
        const isMember = status.members.some(({ id }) => id === idOf(old));
        if (isMember) await this.ledger.ask([...members, old], { command, id: idOf(old) });
        return !isMember;
      });
      this.#members = members;
      await this.#pause();
      // Only a member that sees it go forgets its disk.
      if (this.#random.chance(0.8)) old.switchOff();
      await this.#pause();
    }
    for (const machine of [...this.#members, ...removed]) machine.switchOff();
    survivor.switchOn();
    await this.#pause(false);
    for (const machine of removed) {
      machine.install(machine.setup as Setup);
      machine.slip = 'removedAndWiped';
      machine.switchOn();
    }
    await this.#expectOneCluster(removed, 0);
    for (const machine of this.#members) machine.switchOn();
    await this.#expectService();
    for (const machine of removed) machine.switchOff();
  }

  /** The backup is restored with the same token on the other machines. Then the cluster has an outage. */
  async #drill(): Promise<void> {
    const others = this.#machines.filter((machine) => !this.#members.includes(machine));
    this.#note(`drill on ${others.map(({ address }) => address)}`);
    this.#drilled = others;
    for (const machine of others) machine.install(setupOf(machine, others), this.ledger.files.at(-1));
    for (const machine of others) machine.switchOn();
    await this.#expectWrites(others);
    for (const machine of this.#members) machine.switchOff();
    await this.#pause();
    await this.#pause();
    for (const machine of this.#members) machine.switchOn();
    await this.#expectService();
    for (const machine of others) machine.uninstall();
    this.#drilled = [];
  }

  get #inProduction(): readonly SiteMachine[] {
    return this.#machines.filter((machine) => !this.#drilled.includes(machine));
  }

  /**
   * The option is in settings that all members share. They start together, or one after the other. The first
   * has missed the latest fencing tokens.
   */
  async #force(): Promise<void> {
    this.#note('force all');
    const [lagging, ...current] = this.#random.sample(this.#members, SIZE) as [SiteMachine, ...SiteMachine[]];
    lagging.switchOff();
    await this.#pause(false);
    await this.#expectService(current);
    await this.#until('majority', 'No job runs.', () => this.ledger.runJob(current));
    for (const machine of this.#machines) machine.switchOff();
    await this.#pause();
    this.ledger.isReplaced = true;
    const isTogether = this.#random.chance(0.5);
    for (const machine of [lagging, ...current]) {
      machine.setup = { ...(machine.setup as Setup), forceNewCluster: true };
      machine.slip = 'forced';
      machine.switchOn();
      if (!isTogether) await this.#pause(false);
    }
    const forced = await this.#expectOneCluster(this.#members, 1);
    if (forced.length > 0) {
      await this.#expectNewCluster(forced);
      await this.#until('majority', 'No job runs.', () => this.ledger.runJob(forced));
    }
    // A member that booted later with the option, alone, would be forced, and nothing can prevent that.
    for (const machine of this.#members) machine.switchOff();
    for (const machine of this.#members)
      machine.setup = { ...(machine.setup as Setup), forceNewCluster: false };
  }

  /** The same file is restored on one machine after the other, while the rest keep running. */
  async #restoreAgain(file: Buffer): Promise<void> {
    this.#note('restore again, one by one');
    this.ledger.isReplaced = true;
    for (const machine of this.#random.sample(this.#members, SIZE)) {
      machine.install(machine.setup as Setup, file);
      machine.switchOn();
      await this.#pause();
    }
    await this.#expectNewCluster();
  }

  /** Its volume is not mounted, perhaps after a power failure, from which it returns first. */
  async #wipeFounder(): Promise<void> {
    const founders = this.#members.filter(({ setup }) => !setup?.joinExisting);
    if (founders.length === SIZE && this.#random.chance(0.3)) return await this.#wipeMajority();
    const founder = this.#random.pick(founders);
    this.#note(`wipe ${founder.address}`);
    const isPowerFailure = this.#random.chance(0.5);
    if (isPowerFailure) for (const machine of this.#members) machine.switchOff();
    founder.install(founder.setup as Setup);
    founder.slip = 'wiped';
    // The others dial a server less often the longer it is down.
    await this.#pause();
    founder.switchOn();
    // The only founder has nobody to ask, and cannot hear of members that are down.
    if (isPowerFailure && founders.length === 1) await this.#pause();
    else await this.#expectOneCluster([founder], 0);
    for (const machine of this.#members) machine.switchOn();
    await this.#expectService(this.#members.filter((machine) => machine !== founder));
    if (!founder.hasStopped) return;
    // It was told of its loss, and must remember that while nobody can tell it again.
    for (const machine of this.#members) machine.switchOff();
    founder.switchOn();
    await this.#expectOneCluster([founder], 0);
  }

  /** Two founders return from a power failure without their volumes, and the third is still down. */
  async #wipeMajority(): Promise<void> {
    const wiped = this.#random.sample(this.#members, 2);
    this.#note(`wipe ${wiped.map(({ address }) => address)}`);
    for (const machine of this.#members) machine.switchOff();
    for (const machine of wiped) {
      machine.install(machine.setup as Setup);
      machine.slip = 'wiped';
      machine.switchOn();
    }
    await this.#expectOneCluster(wiped, 0);
  }

  async #restore(): Promise<Buffer> {
    const random = this.#random;
    for (const machine of this.#members) machine.switchOff();
    await this.#pause();
    this.ledger.isReplaced = true;
    const { files } = this.ledger;
    const file = (random.chance(0.7) ? files.at(-1) : random.pick(files)) as Buffer;
    const members = this.#members.map((_, at) => this.#machines[at + SIZE * random.below(2)] as SiteMachine);
    this.#members = members;
    const slipped = random.sample(members, random.below(SIZE));
    const install = (machine: SiteMachine, backup: Buffer | null) => {
      machine.install(setupOf(machine, members), backup);
      machine.slip = backup === null ? 'wiped' : null;
    };
    this.#note(
      `restore on ${members.map(({ address }) => address)}, with slips on ${slipped.map(({ address }) => address)}`,
    );
    // The members that have the backup start first.
    for (const machine of members.filter((each) => !slipped.includes(each))) {
      install(machine, file);
      machine.switchOn();
    }
    await this.#pause(false);
    for (const machine of slipped) {
      const slip = random.pick(['empty', 'other file', 'old data'] as const);
      if (slip !== 'old data' || machine.setup === null)
        install(machine, slip === 'other file' ? (files.find((each) => each !== file) ?? null) : null);
      machine.switchOn();
    }
    await this.#pause(false);
    await this.#pause();
    await this.#correct(slipped, (machine) => install(machine, file));
    const isLatest = () => file === files.at(-1);
    await this.#until(
      'backup',
      'The nightly job does not go on.',
      async () => !isLatest() || (await this.ledger.backUp(random.pick(members))),
    );
    return file;
  }

  /** Restores the right file where it is lacking. */
  async #correct(slipped: readonly SiteMachine[], restore: (machine: SiteMachine) => void): Promise<void> {
    for (const machine of slipped) restore(machine);
    for (const machine of slipped) machine.switchOn();
    await this.#expectNewCluster();
  }

  /** A forgotten member boots again, or a whole site. Then the right cluster restarts. */
  async #reviveOthers(): Promise<void> {
    const others = this.#machines.filter((machine) => !this.#members.includes(machine));
    const revived = this.#random.sample(others, this.#random.between(1, SIZE));
    this.#note(`revive ${revived.map(({ address }) => address)}`);
    for (const machine of revived) machine.switchOn();
    await this.#pause();
    for (const machine of this.#members) machine.switchOff();
    await this.#pause();
    for (const machine of this.#members) machine.switchOn();
    await this.#expectService();
  }

  /** The old clients get time to move to these members, which they must not do. New ones are served. */
  async #expectNewCluster(members = this.#members): Promise<void> {
    await this.#expectWrites(members);
    await this.#pause(false);
    this.#restartClients();
    await this.#expectService(members);
  }

  /** They also know the machines that are off, on which other histories may run later. */
  #restartClients(): void {
    const isKnown = (machine: SiteMachine) => this.#members.includes(machine) || !machine.isWanted;
    this.ledger.restartClients(this.#random.sample(this.#machines.filter(isKnown)));
  }

  /** These members are ready and take writes, and every client gets its lock again. */
  async #expectService(members = this.#members): Promise<void> {
    const tokens = [...this.ledger.tokens];
    const hasProgress = (number: number) => (this.ledger.tokens[number] ?? 0) > (tokens[number] ?? 0);
    await this.#expectWrites(members);
    await this.#until('client', 'A client is not served.', async () => CLIENTS.every(hasProgress));
  }

  async #expectWrites(members: readonly SiteMachine[]): Promise<void> {
    for (const machine of members)
      await this.#until('majority', `${machine.address} does not serve.`, () => write(machine));
  }

  /** Returns the machines that take writes: at most `count`, although they have had time to elect a leader. */
  async #expectOneCluster(machines: readonly SiteMachine[], count: number): Promise<readonly SiteMachine[]> {
    await this.#pause(false);
    const outcomes = await Promise.all(
      machines.map((machine) => this.#program.call('write', () => write(machine))),
    );
    const serving = machines.filter((_, at) => Object(outcomes[at]).result === true);
    if (serving.length > count)
      this.#program.world.fail(
        'second cluster',
        null,
        `${serving.map(({ address }) => address)} take writes.`,
      );
    return serving;
  }

  /** Both sides report, unless one of them crashes first. */
  #expectReply(reporter: SiteMachine, detail: string): void {
    const { world } = this.#program;
    const peer = this.#machines.find((machine) => detail.includes(` at ${addressOf(machine)} `));
    if (peer?.life == null) return;
    // A response of the previous process may arrive while the next one, with a new directory, is starting.
    if (peer.member === null && peer.hadReported) return;
    const lives = [reporter.life, peer.life];
    world.timeline.after(STEP_TICKS, null, () => {
      if (reporter.life === lives[0] && peer.life === lives[1] && !peer.hasReported)
        world.fail(
          'silent',
          peer.address,
          `It says nothing, although ${reporter.address} reports: ${detail}`,
        );
    });
  }

  /** Without crashes where servers must meet: the manual promises nothing for those that never do. */
  async #pause(hasCrashes = true): Promise<void> {
    this.#hasCrashes = hasCrashes;
    await this.#program.sleep(this.#random.between(STEP_TICKS, 2 * STEP_TICKS));
    this.#hasCrashes = false;
  }

  async #repeat(name: string, act: (random: SeededRandom) => unknown): Promise<never> {
    const random = this.#random.fork(name);
    for (; ; await this.#program.sleep(random.below(STEP_TICKS))) await act(random);
  }

  /** Repeats the attempt until its result is truthy. If that takes too long, the check `id` fails. */
  async #until(id: string, problem: string, attempt: () => Promise<unknown>): Promise<void> {
    const program = this.#program;
    const { world } = program;
    let isDone = false;
    world.timeline.after(
      MAX_WAIT_TICKS,
      null,
      () => isDone || world.fail(id, null, `${problem} The clients' last error: ${this.ledger.lastError}`),
    );
    for (; !isDone; await program.sleep(POLL_TICKS)) {
      const outcome = await program.call(id, attempt);
      isDone = typeof outcome !== 'string' && Boolean(outcome.result);
    }
  }

  #note(text: string): void {
    this.#program.world.note('fault', {}, `the operator's step: ${text}`);
  }
}

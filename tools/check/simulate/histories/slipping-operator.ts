/** An operator who founds a cluster and restores it several times, and slips at each step of the runbooks. */

import { openMap } from '../../../../runtime/member/maps/shared-map.ts';
import type { AdminStatus } from '../../../../runtime/node/admin/admin-status.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { type ClientProgram, PORTS } from '../hosts/client-program.ts';
import { Ledger } from './backed-up-ledger.ts';
import type { Setup, SiteMachine } from './site-machine.ts';

const SIZE = 3;
const POLL_TICKS = 100;
const MAX_WAIT_TICKS = 60_000;
/** Longer than the clocks differ, and than two members need to meet. */
const STEP_TICKS = 2000;

const setupOf = (machine: SiteMachine, known: readonly SiteMachine[], joinExisting = false): Setup => ({
  id: idOf(machine),
  peers: Object.fromEntries(known.map((each) => [idOf(each), `${each.address}:${PORTS.peers}`])),
  joinExisting,
});

/** The first machine of each site has the same id. The others have their own. */
const idOf = ({ number }: SiteMachine) => (number % SIZE === 0 ? 'n1' : `n${number + 1}`);

export class SlippingOperator {
  readonly ledger: Ledger;
  readonly #machines: readonly SiteMachine[];
  readonly #program: ClientProgram;
  readonly #random: SeededRandom;
  /** Those of the cluster that is meant to run. */
  #members: readonly SiteMachine[];
  #hasCrashes = false;

  constructor(machines: readonly SiteMachine[], program: ClientProgram) {
    this.ledger = new Ledger(program);
    this.#machines = machines;
    this.#members = machines.slice(0, SIZE);
    this.#program = program;
    this.#random = program.world.random.fork('operator');
  }

  async run(): Promise<void> {
    const { timeline, plan } = this.#program.world;
    const random = this.#random;
    await this.#found(random.between(1, SIZE));
    for (const number of [0, 1]) void this.ledger.runClient(number);
    await this.#expectService();
    await this.#until('backup', 'No first backup succeeds.', () =>
      this.ledger.backUp(random.pick(this.#members)),
    );
    void this.#repeat('nights', (each) => this.ledger.backUp(each.pick(this.#machines)));
    if (plan.slips?.usesTable)
      void this.#repeat('rows', (each) => this.ledger.addRow(each.pick(this.#machines)));
    void this.#repeat('crashes', (each) => this.#hasCrashes && each.pick(this.#machines).restart());
    for (const endTick = timeline.tick + plan.ticks; timeline.tick < endTick; ) {
      if (random.chance(0.5)) await this.#wipeFounder();
      await this.#restore();
      if (random.chance(0.7)) await this.#reviveOthers();
    }
  }

  async #found(founderCount: number): Promise<void> {
    const members = this.#members;
    const [first] = members as [SiteMachine];
    for (const [at, machine] of members.entries()) {
      const joins = at >= founderCount;
      machine.install(setupOf(machine, members.slice(0, joins ? at + 1 : founderCount), joins));
      machine.switchOn();
    }
    await this.#until('use', 'The cluster does not grow.', async () => {
      const status = await this.ledger.ask<AdminStatus>(first, { command: 'status', atLeader: true });
      const absent = members.find((machine) => !status.members.some(({ id }) => id === idOf(machine)));
      if (absent !== undefined && this.#program.world.plan.slips?.isOnNodes)
        await this.ledger.ask(first, {
          command: 'add-member',
          id: idOf(absent),
          address: `${absent.address}:${PORTS.peers}`,
        });
      return (
        absent === undefined &&
        status.isSettled !== false &&
        status.members.every(({ role }) => role !== 'learner')
      );
    });
  }

  /** Its volume is not mounted, perhaps after a power failure, from which it returns first. */
  async #wipeFounder(): Promise<void> {
    const founder = this.#random.pick(this.#members.filter(({ setup }) => !setup?.joinExisting));
    this.#note(`wipe ${founder.address}`);
    if (this.#random.chance(0.5)) for (const machine of this.#members) machine.switchOff();
    founder.install(founder.setup as Setup);
    founder.isWiped = true;
    founder.switchOn();
    await this.#pause();
    for (const machine of this.#members) machine.switchOn();
    await this.#expectService(this.#members.filter((machine) => machine !== founder));
  }

  async #restore(): Promise<void> {
    const random = this.#random;
    for (const machine of this.#members) machine.switchOff();
    await this.#pause();
    const { files } = this.ledger;
    const file = (random.chance(0.7) ? files.at(-1) : random.pick(files)) as Buffer;
    const members = this.#members.map((_, at) => this.#machines[at + SIZE * random.below(2)] as SiteMachine);
    this.#members = members;
    const slipped = random.sample(members, random.below(SIZE));
    const install = (machine: SiteMachine, backup: Buffer | null) => {
      machine.install(setupOf(machine, members), backup);
      machine.isWiped = backup === null;
    };
    this.#note(
      `restore on ${members.map(({ address }) => address)}, with slips on ${slipped.map(({ address }) => address)}`,
    );
    // The member that has the backup meets the others before any crash, and before they could elect a leader.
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
  }

  /** Restores the right file where it is lacking. */
  async #correct(slipped: readonly SiteMachine[], restore: (machine: SiteMachine) => void): Promise<void> {
    for (const machine of slipped) restore(machine);
    for (const machine of slipped) machine.switchOn();
    await this.#expectService();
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

  /** These members are ready and take writes, and every client gets its lock again. */
  async #expectService(members = this.#members): Promise<void> {
    const tokens = [...this.ledger.tokens];
    const hasProgress = (number: number) => (this.ledger.tokens[number] ?? 0) > (tokens[number] ?? 0);
    for (const machine of members)
      await this.#until('majority', `${machine.address} does not serve.`, async () => {
        if (machine.member !== null) await openMap(machine.member, 'probes').set('probe', 1);
        return machine.member !== null;
      });
    await this.#until('client', 'A client is not served.', async () => [0, 1].every(hasProgress));
  }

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

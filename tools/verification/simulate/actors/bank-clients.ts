/**
 * Runs a bank on durable actors. Its processes change between two versions of the charts, their workers stay
 * away, effects fail and hang, and one clock at a time is far off.
 */

import type { AnyStateMachine } from 'xstate';
import { type Actors, openActorsIn } from '../../../../runtime/actors/actors.ts';
import type { ActorWorker } from '../../../../runtime/actors/worker.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import type { HostProgram } from '../hosts/host-program.ts';
import type { Workload } from '../hosts/workload.ts';
import { type BankEffects, bankCharts, centsPerUnit, type Entries, TIMEOUT_TICKS } from './bank-charts.ts';

const ACCOUNTS = [...'abcde'];
/** The clocks that are right differ by up to a second, and the cluster follows a jump of up to two. */
const CLOCK_SLACK_TICKS = 3000;
const WRONG_BY_TICKS = [600_000, 365 * 86_400_000];
const RESUME_TICKS = 500;
/** A caller may get these without any fault. */
const EXPECTED = ['ChartChangedError', 'NoSuchActorError', 'ActorFinishedError'];
/** What workers report about the bank's own faults: two versions, and effects that fail or hang. */
const PROVOKED = /^ChartChangedError|The service is down|has not ended within/;

type Bank = Record<'account' | 'payment', Actors<AnyStateMachine>> & {
  readonly version: number;
  readonly workers: readonly ActorWorker[];
};

type Transfer = { from: string; to: string; sender: Bank['account']; isAcknowledged: boolean };

export class BankClients {
  readonly #workload: Workload;
  readonly #random: SeededRandom;
  readonly #banks = new WeakMap<HostProgram, Bank>();
  /** The amount of each transfer and payment, in cents. */
  readonly #cents = new Map<string, number>();
  /** In the order of their calls. */
  readonly #transfers = new Map<string, Transfer>();
  /** Each payment has started between these ticks. */
  readonly #payments = new Map<string, { earliest: number; latest: number }>();
  /** By account, the number of its latest booking that has succeeded. */
  readonly #booked = new Map<string, number>();
  #correctClock = () => {};

  constructor(workload: Workload) {
    this.#workload = workload;
    this.#random = workload.world.random.fork('bank');
    for (const name of ['teller 1', 'teller 2'])
      workload.repeat(name, 200, (program, random) => this.#transfer(program, random));
    workload.repeat('payer', 600, (program) => this.#pay(program));
    workload.repeat('deployer', 3000, async (program) => this.#deploy(program));
    workload.repeat('clock', 4000, async (_, random) => this.#turnClock(random));
  }

  /** Ends the deploy, lets all work finish, and audits the accounts and the payments. */
  async finish(program: HostProgram): Promise<void> {
    this.#correctClock();
    for (const { program: each } of this.#workload.presentHosts) if (each !== null) this.#deploy(each);
    const bank = this.#bankOn(program);
    const audit = async () => {
      for (const id of ACCOUNTS) await bank.account.start(id);
      while (!(await this.#isSettled(bank, program))) await program.sleep(RESUME_TICKS);
      await this.#audit(bank);
    };
    // A low flow limit refuses calls even now, and that must not skip the audit.
    for (const step of [audit, ...ACCOUNTS.map((id) => () => bank.account.skip(id))])
      while (typeof (await program.call<unknown>('audit the bank', step)) === 'string')
        await program.sleep(RESUME_TICKS);
  }

  #fail(check: string, seen: string): void {
    this.#workload.world.fail(check, null, seen);
  }

  async #transfer(program: HostProgram, random: SeededRandom): Promise<void> {
    const { account, version } = this.#bankOn(program);
    const [from, to] = random.sample(ACCOUNTS, 2) as [string, string];
    const call = (make: () => Promise<unknown>) =>
      program.call(`use the account ${from}`, () =>
        make().then(
          () => true,
          (error) => (EXPECTED.includes(error.name) ? false : Promise.reject(error)),
        ),
      );
    if (random.chance(0.15)) return void (await call(() => account.start(from)));
    if (from === 'e' && random.chance(0.05))
      return void (await call(() => account.send(from, { type: 'close' })));
    const transfer = async () => {
      const { id, amount } = this.#newAmount(version);
      const record = { from, to, sender: account, isAcknowledged: false };
      const type = version > 1 && random.chance(0.3) ? 'give' : 'transfer';
      const outcome = await call(() => {
        // Not earlier, because a process that was paused may make its calls in another order.
        this.#transfers.set(id, record);
        return account.send(from, { type, id, amount, to });
      });
      record.isAcknowledged = typeof outcome === 'object' && outcome.result === true;
    };
    await Promise.all(Array.from({ length: random.pick([1, 1, 4]) }, transfer));
  }

  async #pay(program: HostProgram): Promise<void> {
    const { timeline } = this.#workload.world;
    const { payment, version } = this.#bankOn(program);
    const { id, amount } = this.#newAmount(version);
    const started = { earliest: timeline.tick, latest: Number.POSITIVE_INFINITY };
    this.#payments.set(id, started);
    const outcome = await program.call('start a payment', () => payment.start(id, { amount }));
    if (typeof outcome === 'object') started.latest = timeline.tick;
  }

  #newAmount(version: number): { id: string; amount: number } {
    const [id, cents] = [`t${this.#cents.size}`, 100 * this.#random.between(1, 9)];
    this.#cents.set(id, cents);
    return { id, amount: cents / centsPerUnit(version) };
  }

  /** Puts the clock that was wrong right, and perhaps makes another one wrong. */
  #turnClock(random: SeededRandom): void {
    const { world, presentHosts } = this.#workload;
    const wasWrong = this.#wrongHost !== undefined;
    this.#correctClock();
    // A poll that is under way must not meet two wrong clocks.
    if (wasWrong || world.healed) return;
    const [host, byTicks] = [random.pick(presentHosts), random.pick(WRONG_BY_TICKS) * random.pick([1, -1])];
    world.injected.add(host.id, 'wrongTime');
    host.skewMs += byTicks;
    this.#correctClock = () => {
      host.skewMs -= byTicks;
      this.#correctClock = () => {};
    };
  }

  get #wrongHost() {
    return this.#workload.presentHosts.find(({ skewMs }) => Math.abs(skewMs) > CLOCK_SLACK_TICKS);
  }

  #bankOn(program: HostProgram): Bank {
    return this.#banks.get(program) ?? this.#deploy(program);
  }

  /** Opens the charts in a version that may be earlier or later than before, with or without workers. */
  #deploy(program: HostProgram): Bank {
    const { healed, timeline, plan } = this.#workload.world;
    for (const worker of this.#banks.get(program)?.workers ?? []) void worker.close({ timeoutMs: 100 });
    const version = healed || this.#random.chance(timeline.tick / plan.ticks) ? 2 : 1;
    const charts = bankCharts(version, this.#effectsOf(program));
    const [account, payment] = [charts.account, charts.payment].map(({ machine, options }) =>
      openActorsIn(program.environment, program.member, machine, options),
    ) as [Bank['account'], Bank['payment']];
    const onError = (error: unknown) => PROVOKED.test(String(error)) || program.checkReported(error);
    const options = { leaseMs: 2000, actionTimeoutMs: 500, onError };
    // In some seeds, no worker charges a payment for longer than its timeout.
    const isAway = plan.seed % 2 === 0 && timeline.tick < plan.ticks / 2 + TIMEOUT_TICKS;
    const working = healed
      ? [account, payment]
      : [account, ...(isAway ? [] : [payment])].filter(() => this.#random.chance(0.7));
    const bank = { account, payment, version, workers: working.map((actors) => actors.work(options)) };
    this.#banks.set(program, bank);
    return bank;
  }

  #effectsOf(program: HostProgram): BankEffects {
    const { world } = this.#workload;
    const openedTick = world.timeline.tick;
    const perform = async (id: string, cents: number) => {
      if (program.life.isAlive && cents !== this.#cents.get(id))
        this.#fail('money', `An effect of ${id} has ${cents} cents instead of ${this.#cents.get(id)}.`);
      await program.sleep(this.#random.between(1, 20));
      if (!world.healed && this.#random.chance(0.02)) await new Promise(() => {});
      if (!world.healed && this.#random.chance(0.05)) throw new Error('The service is down.');
    };
    return {
      trueTick: () => world.timeline.tick,
      book: async (account, number, transfer, cents) => {
        const booked = this.#booked.get(account) ?? 0;
        if (number > booked + 1)
          this.#fail('outbox', `Booking ${number} of ${account} starts after ${booked}.`);
        await perform(transfer, cents);
        this.#booked.set(account, Math.max(number, this.#booked.get(account) ?? 0));
      },
      charge: (id, cents) => {
        // A worker that was opened earlier may have been paused between its claim and this call.
        const lateTicks = openedTick - (this.#payments.get(id)?.latest ?? 0) - TIMEOUT_TICKS;
        if (lateTicks > CLOCK_SLACK_TICKS)
          this.#fail('too late', `${id} is charged ${lateTicks} ms after its timeout.`);
        return perform(id, cents);
      },
    };
  }

  /** Resumes what waits for a retry. Only the mail for a closed account may remain. */
  async #isSettled({ account, payment }: Bank, program: HostProgram): Promise<boolean> {
    let isSettled = true;
    for (const actors of [account, payment])
      for await (const { id, kind } of actors.problems()) {
        if (kind === 'mail' && id === 'e') continue;
        isSettled = false;
        await actors.resume(id);
      }
    for await (const { status } of payment.list()) isSettled &&= status === 'done';
    // Under a low flow limit, a send can meet a worker's write that the send before it has caused. Only that
    // send is repeated, because the whole sequence would meet it again.
    const isAudited = (id: string) =>
      account.send(id, { type: 'audit' }).then(
        () => true,
        (error) =>
          error.name !== 'QueueFullError' && (error.name === 'ActorFinishedError' || Promise.reject(error)),
      );
    // A send comes after the messages that wait.
    for (const id of ACCOUNTS) while (!(await isAudited(id))) await program.sleep(RESUME_TICKS);
    return isSettled && (await account.metrics()).stored.tasks === 0;
  }

  /** The keys of an account's entries are in the order in which it has applied them. */
  #auditOrder(account: string, entries: ReadonlyMap<string, Entries>): void {
    const idsIn = (owner: string, prefix: string) =>
      Object.keys(entries.get(owner) ?? {}).flatMap((key) =>
        key.startsWith(prefix) ? key.slice(prefix.length) : [],
      );
    const check = (sent: string[], applied: string[]) => {
      const expected = sent.filter((id) => applied.includes(id));
      const early = applied.filter((id) => sent.includes(id)).find((id, at) => id !== expected[at]);
      if (early !== undefined)
        this.#fail('event order', `${early} has overtaken an earlier transfer from ${account}.`);
    };
    const [debits, transfers] = [idsIn(account, 'debit '), [...this.#transfers]];
    for (const each of new Set(transfers.map(([, { sender }]) => sender)))
      check(
        transfers.flatMap(([id, { sender }]) => (sender === each ? id : [])),
        debits,
      );
    for (const to of ACCOUNTS) check(debits, idsIn(to, 'credit '));
  }

  async #audit({ account, payment }: Bank): Promise<void> {
    const entries = new Map<string, Entries>();
    for (const id of ACCOUNTS) {
      const context = (await account.getSnapshot(id))?.context;
      entries.set(id, context.entries);
      if (context.count !== (this.#booked.get(id) ?? 0)) this.#fail('outbox', `${id} lacks bookings.`);
    }
    for (const id of ACCOUNTS) this.#auditOrder(id, entries);
    let keptCount = (await account.metrics()).stored.messages;
    for (const [id, { from, to, isAcknowledged }] of this.#transfers) {
      const [debit, credit] = [entries.get(from)?.[`debit ${id}`], entries.get(to)?.[`credit ${id}`]];
      const isKept = debit !== undefined && credit === undefined && to === 'e' && keptCount-- > 0;
      const isRight = debit === undefined ? !isAcknowledged : debit === this.#cents.get(id);
      if (!isRight || (credit !== debit && !isKept))
        this.#fail(
          'money',
          `Of ${this.#cents.get(id)} cents, ${id} has debited ${debit} and credited ${credit}.`,
        );
    }
    for await (const { id, context } of payment.list()) {
      const earlyTicks = (this.#payments.get(id)?.earliest ?? 0) + TIMEOUT_TICKS - context.expiredTick;
      if (earlyTicks > CLOCK_SLACK_TICKS) this.#fail('timer', `${id} has expired ${earlyTicks} ms early.`);
    }
  }
}

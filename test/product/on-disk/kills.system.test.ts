/** Three processes run the bank of docs/library/sqlite under load, and are killed again and again. */

import { randomInt } from 'node:crypto';
import { join, relative } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { SQLITE_EXAMPLE } from '../../../tools/bench/sqlite-example.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { repository } from '../../../tools/build/repository.ts';
import { bundleProgram } from '../../../tools/verification/torture/released-program.ts';
import { WorkerProcess } from '../../../tools/verification/torture/worker-process.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { byTier } from '../../setup/tier.ts';
import { eventually, pollPause } from '../server/eventually.ts';
import type { BankCalls } from './bank-member.ts';

type Member = WorkerProcess<object, BankCalls>;

const KILLS = byTier({ system: 8, long: 80 });
const WRITERS_PER_MEMBER = 8;
const FUNDS = 1e9;

class Bank {
  readonly members: Member[] = [];
  readonly acknowledged: string[] = [];
  readonly violations: string[] = [];
  /** What each member has begun, such as 'n1 save'. */
  readonly #steps = new Set<string>();
  #writers: Promise<void>[] = [];
  #isWriting = true;
  #lastMemo = 0;

  async start(): Promise<void> {
    const example = join(repository, SQLITE_EXAMPLE);
    const folder = newDirectory();
    const path = await bundleProgram(folder, relative(folder, join(import.meta.dirname, 'bank-member.ts')));
    // Compiling takes much of the time of a start.
    vi.stubEnv('NODE_COMPILE_CACHE', join(folder, 'cache'));
    const peers = await freePeers(['n1', 'n2', 'n3']);
    for (const id of Object.keys(peers)) {
      const options = { id, peers, example, dataDir: join(folder, id) };
      const onReport = (report: unknown) => this.#steps.add(`${id} ${Object(report).kind}`);
      const onViolation = (message: string) => this.violations.push(message);
      this.members.push(new WorkerProcess(id, { path, options }, { network: null, onReport, onViolation }));
    }
    onTestFinished(async () => {
      vi.unstubAllEnvs();
      await Promise.all([this.stopWriting(), ...this.members.map((member) => member.close())]);
    });
    await Promise.all(this.members.map((member) => member.start()));
    // The long name makes the database several chunks large.
    for (const name of ['Ann', 'Bob', 'x'.repeat(500_000)])
      await this.whenAvailable(() => defined(this.members[0]).call('openAccount', name, FUNDS));
    this.#writers = this.members.flatMap((member) =>
      Array.from({ length: WRITERS_PER_MEMBER }, () => this.#write(member)),
    );
  }

  async stopWriting(): Promise<void> {
    this.#isWriting = false;
    await Promise.all(this.#writers);
  }

  /** Gives up as soon as a member has failed. */
  until<Found>(what: string, find: () => Found | false | Promise<Found | false>): Promise<Found> {
    return eventually<Found>(what, () => {
      if (this.violations.length > 0) throw new Error(this.violations.join('\n'));
      return find();
    });
  }

  /** For idempotent requests. */
  async whenAvailable(call: () => Promise<{ kind: string; answer?: unknown }>): Promise<unknown> {
    const { answer } = await this.until('a member responds', async () => {
      const outcome = await call();
      return outcome.kind === 'ok' && outcome;
    });
    return answer;
  }

  async writes(count: number): Promise<void> {
    const total = this.acknowledged.length + count;
    await this.until('writes are acknowledged', () => this.acknowledged.length >= total);
  }

  async next(member: Member, kind: 'save' | 'restore'): Promise<void> {
    const step = `${member.name} ${kind}`;
    this.#steps.delete(step);
    await this.until(step, () => this.#steps.has(step));
  }

  /** Only the member's session retries a transfer, and no constraint of the bank would hide a duplicate. */
  async #write(member: Member): Promise<void> {
    while (this.#isWriting) {
      this.#lastMemo += 1;
      const memo = String(this.#lastMemo);
      // If the bank refuses it, the member fails.
      const outcome = await member.call('pay', memo);
      if (outcome.kind === 'ok') this.acknowledged.push(memo);
      else await pollPause();
    }
  }
}

/** Kills twice: to leave the member behind the others' logs, and while it receives or installs the file. */
async function killAroundTransfer(bank: Bank, victim: Member): Promise<void> {
  await victim.kill();
  const others = bank.members.filter((member) => member !== victim);
  const statuses = () => Promise.all(others.map((member) => member.ask('status')));
  // More than were in flight, so the others have an entry that the victim lacks.
  await bank.writes(3 * WRITERS_PER_MEMBER + 1);
  const missed = Math.max(...(await statuses()).map(({ lastLogIndex }) => lastLogIndex));
  while ((await statuses()).some(({ firstLogIndex }) => firstLogIndex <= missed)) await bank.writes(20);
  await Promise.all([bank.next(victim, 'restore'), victim.start()]);
  // This spreads the kills over the steps of a transfer.
  await pause(randomInt(150));
  await victim.restart('SIGKILL');
}

async function killInSave(bank: Bank, victim: Member): Promise<void> {
  await bank.next(victim, 'save');
  await victim.restart('SIGKILL');
}

async function killAll({ members }: Bank): Promise<void> {
  await Promise.all(members.map((member) => member.restart('SIGKILL')));
}

const KILLS_PER_ROUND = 4;

it(`after ${KILLS} kills under load, each acknowledged write is on every member exactly once`, async () => {
  const bank = new Bank();
  await bank.start();

  for (let kills = 0; kills < KILLS; kills += KILLS_PER_ROUND) {
    for (const kill of [killInSave, killAroundTransfer, killAll]) {
      await kill(bank, defined(bank.members[randomInt(3)]));
      await bank.writes(randomInt(1, 50));
    }
  }
  await bank.stopWriting();

  const ledgers: string[][] = [];
  for (const member of bank.members) {
    const read = (text: string) => bank.whenAvailable(() => member.call('read', text));
    const payments = (await read('SELECT memo FROM transfers ORDER BY id')) as { memo: string }[];
    const memos = new Set(payments.map(({ memo }) => memo));
    const account = (name: string) => read(`SELECT balance FROM accounts WHERE name = '${name}'`);
    expect(
      bank.acknowledged.filter((memo) => !memos.has(memo)),
      'lost writes',
    ).toEqual([]);
    expect(payments.length - memos.size, 'duplicates').toBe(0);
    expect(await account('Ann')).toEqual([{ balance: FUNDS - memos.size }]);
    expect(await account('Bob')).toEqual([{ balance: FUNDS + memos.size }]);
    ledgers.push([...memos]);
  }
  expect(ledgers.slice(1)).toEqual([ledgers[0], ledgers[0]]);
  expect(bank.violations).toEqual([]);
});

/** The clients of the table, and the history of their calls for the linearizability check. */

import { MAX_NAME_BYTES } from '../../../../runtime/shared/store-keys.ts';
import { DEFAULT_PAGE_BYTES } from '../../../../runtime/store/page-query.ts';
import { MigrationCancelledError } from '../../../../runtime/tables/manual-migration.ts';
import type { Table } from '../../../../runtime/tables/table.ts';
import type { EntriesOptions, TableChange } from '../../../../runtime/tables/table-data.ts';
import { type CasRegisterInput, casRegister, type RegisterOutput } from '../../../judge/models/register.ts';
import { type Operation, UNKNOWN } from '../../../judge/operation.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { checkLinearizability } from '../history.ts';
import type { HostProgram } from './host-program.ts';
import { sample, type TablePlan } from './hosts-plan.ts';
import type { ShardOwners } from './shard-owners.ts';
import {
  compareKeys,
  drawRegisters,
  fitOf,
  invalidKeys,
  MAX_CALL_BYTES,
  MAX_CHANGES,
  type Register,
  registerOf,
  Values,
} from './table-data.ts';
import type { Workload } from './workload.ts';

/** The budget for large values, in multiples of `valueBytes`. It keeps a run short. */
const LARGE_VALUES = 150;

interface Caller {
  readonly client: number;
  readonly program: HostProgram;
  readonly table: Table<string>;
  readonly random: SeededRandom;
}

interface Change {
  /** The length of each value; null deletes the keys. */
  readonly length: number | null;
  readonly compares?: boolean;
  /** Extra keys that put the call over the limit, so that it must be rejected. */
  readonly surplus?: readonly string[];
}

export class TableClients {
  readonly history: Operation<CasRegisterInput, RegisterOutput>[] = [];
  readonly #workload: Workload;
  readonly #plan: TablePlan;
  readonly #owners: ShardOwners;
  readonly #registers: readonly Register[];
  /** The keys that bursts write. */
  readonly #burst: readonly Register[];
  readonly #values = new Values();
  #bytesLeft: number;
  /** A logical clock of calls and responses. A write stores its own timestamp, so all values are distinct. */
  #timestamp = 0;

  constructor(workload: Workload, plan: TablePlan, owners: ShardOwners) {
    const random = workload.world.random.fork('keys');
    this.#workload = workload;
    this.#plan = plan;
    this.#owners = owners;
    this.#registers = drawRegisters(random, plan);
    const prefix = `burst${plan.options.keepTogether}`;
    this.#burst = Array.from({ length: plan.burstWrites }, (_, at) => registerOf(`${prefix}${at}`));
    this.#bytesLeft = LARGE_VALUES * plan.valueBytes;
    for (let client = 0; client < plan.clients; client += 1)
      this.#repeat(client, plan.mostThinkTicks, (caller) => this.#use(caller));
    this.#repeat(plan.clients, plan.mostOperatorTicks, (caller) => this.#reshard(caller));
    if (plan.clients > 0 && plan.burstWrites > 0)
      this.#repeat(plan.clients + 1, workload.world.plan.ticks / 2, (caller) => this.#writeBurst(caller));
  }

  /** Returns why the history is not linearizable, or null. */
  refute(): string | null {
    return checkLinearizability(this.history, casRegister());
  }

  /**
   * Reads the whole table. Resolves with a map from each key to the number that identifies its value (see
   * `Values`), or with null if the scan fails.
   */
  readAll(program: HostProgram): Promise<ReadonlyMap<string, number | null> | null> {
    return this.#scan({ client: -1, program, table: program.table as Table<string> }, {});
  }

  /**
   * Call this when a backup begins. The result reads the table that was restored from it. That counts as a
   * scan which began now, so it must have all earlier writes.
   */
  beginBackup() {
    const call = this.#now();
    return (program: HostProgram, table: Table<string>) =>
      this.#scan({ client: -1, program, table }, {}, call);
  }

  #repeat(client: number, maxThinkTicks: number, act: (caller: Caller) => Promise<unknown>): void {
    this.#workload.repeat(`client/${client}`, maxThinkTicks, async (program, random) => {
      const { table } = program;
      if (table !== null && this.#workload.isBusyTime) await act({ client, program, table, random });
    });
  }

  #drawKey(random: SeededRandom): string {
    return random.pick(random.pick(this.#registers).keys);
  }

  #reshard({ program, table, random }: Caller): Promise<unknown> {
    const key = this.#drawKey(random);
    const hosts = sample(random, this.#workload.presentHosts, 3).map(({ id }) => id);
    const kind = random.pick(['split', 'split', 'merge', 'merge', 'move'] as const);
    if (kind !== 'move') return program.call(`${kind} ${key}`, () => table[kind](key));
    // The abort may come in any step of the migration, or after its end.
    const aborter = new AbortController();
    if (random.chance(0.5))
      void program.sleep(random.below(random.pick([50, 500]))).then(() => aborter.abort());
    const ignoreAbort = (cause: unknown) => {
      if (!(aborter.signal.aborted && cause instanceof MigrationCancelledError)) throw cause;
    };
    return program.call(`move ${key}`, () =>
      table.move(key, hosts, { signal: aborter.signal }).catch(ignoreAbort),
    );
  }

  #use(caller: Caller): Promise<unknown> {
    const { random } = caller;
    const register = random.pick(this.#registers);
    if (random.chance(caller.program.isUndisturbed ? 0.2 : 0.02)) return this.#exceedLimit(caller, register);
    const kind = random.pick(['get', 'get', 'set', 'set', 'set', 'compare', 'compare', 'entries'] as const);
    if (kind === 'get') return this.#get(caller, register);
    if (kind === 'entries') return this.#scan(caller, this.#drawRange(random));
    const length = random.chance(0.1) ? null : Math.floor(this.#drawLength(random) / register.keys.length);
    return this.#change(caller, register, { length, compares: kind === 'compare' });
  }

  #drawRange(random: SeededRandom): EntriesOptions {
    if (this.#plan.options.splitBy === 'hash' || random.chance(0.3)) return {};
    const [from = '', to = ''] = [this.#drawKey(random), this.#drawKey(random)].sort(compareKeys);
    return random.pick([{ from }, { to }, { from, to }, { from, to }]);
  }

  /**
   * Most values are small. In seeds with a very large `valueBytes`, a few are just below or above the request
   * limit.
   */
  #drawLength(random: SeededRandom): number {
    const { valueBytes } = this.#plan;
    if (this.#bytesLeft <= 0 || random.chance(0.7)) return 0;
    const isAtLimit = this.#bytesLeft > MAX_CALL_BYTES && random.chance(0.02);
    const length = isAtLimit ? MAX_CALL_BYTES - random.between(-8, 200) : random.below(2 * valueBytes);
    this.#bytesLeft -= length;
    return length;
  }

  #exceedLimit(caller: Caller, register: Register): Promise<void> {
    const { random } = caller;
    if (random.chance(0.5)) return this.#change(caller, registerOf(random.pick(invalidKeys)), { length: 0 });
    const prefix = `${register.keys.at(-1)}`.slice(0, 50);
    const count = MAX_CHANGES - register.keys.length + random.pick([1, 100]);
    const surplus = Array.from({ length: count }, (_, at) => `${prefix} surplus ${at}`);
    return this.#change(caller, register, { length: 0, surplus });
  }

  /**
   * Issues many writes at once. If values are very large, one is close to the request limit, so that the
   * write window holds the others back. The keys are deleted afterwards, so the live data is small again.
   */
  async #writeBurst(caller: Caller): Promise<void> {
    const { valueBytes } = this.#plan;
    const largest = LARGE_VALUES * valueBytes > MAX_CALL_BYTES ? caller.random.pick(this.#burst) : null;
    const lengthOf = (register: Register) =>
      register === largest ? MAX_CALL_BYTES - valueBytes : valueBytes;
    await Promise.all(
      this.#burst.map((register) => this.#change(caller, register, { length: lengthOf(register) })),
    );
    await Promise.all(this.#burst.map((register) => this.#change(caller, register, { length: null })));
  }

  async #get({ client, program, table, random }: Caller, register: Register): Promise<void> {
    const key = random.pick(register.keys);
    const call = this.#now();
    const outcome = await program.call(`get ${key}`, () => table.get(key));
    if (typeof outcome !== 'string') this.#recordRead({ client, call }, register, outcome.result);
  }

  async #change(caller: Caller, register: Register, change: Change): Promise<void> {
    const { client, program, table, random } = caller;
    const { length, compares = false, surplus = [] } = change;
    const { name: key, latest: expected } = register;
    const call = this.#now();
    const value = length === null ? undefined : this.#values.make(call, length);
    const keys = [...sample(random, register.keys, register.keys.length), ...surplus];
    const changes = keys.map((each) => ({ key: each, value, ...(compares && { expected }) }));
    const description = `change ${keys.length} keys like ${JSON.stringify(key.slice(0, 50))} to ${length} bytes`;
    const outcome = await program.call(description, () => write(table, changes), fitOf(register, changes));
    // A refused call is left out of the history, so the check fails if any read sees its value.
    if (outcome === 'refused') return;
    const to = value === undefined ? null : call;
    const input: CasRegisterInput = compares
      ? { op: 'cas', key, from: this.#values.numberOf(expected), to }
      : { op: 'write', key, value: to };
    if (outcome === 'unknown')
      return void this.history.push({ client, input, call, output: UNKNOWN, return: null });
    const succeeded = outcome.result;
    if (succeeded) register.latest = value;
    this.history.push({ client, input, call, output: compares ? { succeeded } : {}, return: this.#now() });
  }

  async #scan({ client, program, table }: Omit<Caller, 'random'>, range: EntriesOptions, call = this.#now()) {
    const fail = (id: string, seen: string) => this.#workload.world.fail(id, program.host.id, seen);
    const { interruptions } = this.#owners;
    const outcome = await program.call('entries', async () => {
      const entries = [];
      for await (const { key, value } of table.entries(range)) entries.push([key, value] as const);
      return entries;
    });
    if (typeof outcome === 'string') return null;
    const values = new Map(outcome.result);
    const allowedKeys: string[] = [];
    for (const register of [...this.#registers, ...this.#burst]) {
      for (const inseparable of register.inseparable) {
        const keys = inseparable.filter((key) => isWithin(key, range));
        const seen = [...new Set(keys.map((key) => values.get(key)))];
        if (seen.length > 1 && (this.#familyFitsPage || this.#owners.interruptions === interruptions))
          fail(
            'changeAll',
            `${register.name} has the values ${seen.map((value) => this.#values.numberOf(value))}.`,
          );
        // A missing key also counts as a read, so that the history reveals an incomplete scan.
        for (const value of seen) this.#recordRead({ client, call }, register, value);
        allowedKeys.push(...keys.filter((key) => values.has(key)));
      }
    }
    const keys = outcome.result.map(([key]) => key);
    if (this.#plan.options.splitBy === 'hash') keys.sort(compareKeys);
    const [found, expected] = [keys, allowedKeys.sort(compareKeys)].map((list) => JSON.stringify(list));
    if (found !== expected)
      fail('entries', `${JSON.stringify(range)} has the keys ${found}, not ${expected}.`);
    return new Map(outcome.result.map(([key, value]) => [key, this.#values.numberOf(value)]));
  }

  /**
   * True if the rows with one prefix always fit into one page of a scan, which holds at most a quarter of
   * `partBytes`.
   */
  get #familyFitsPage(): boolean {
    const { width, valueBytes, options } = this.#plan;
    const maxValueBytes = LARGE_VALUES * valueBytes > MAX_CALL_BYTES ? MAX_CALL_BYTES : 2 * valueBytes;
    const familyBytes = 2 * maxValueBytes + MAX_NAME_BYTES + 100 * (width + 1);
    return familyBytes <= Math.min(DEFAULT_PAGE_BYTES, (options.partBytes ?? Number.POSITIVE_INFINITY) / 4);
  }

  #recordRead(call: Pick<Operation, 'client' | 'call'>, register: Register, value: string | undefined): void {
    register.latest = value;
    const input = { op: 'read', key: register.name } as const;
    const output = { value: this.#values.numberOf(value) };
    this.history.push({ ...call, input, output, return: this.#now() });
  }

  #now(): number {
    this.#timestamp += 1;
    return this.#timestamp;
  }
}

/** Applies the changes with the simplest method that fits. Resolves with false if a comparison failed. */
async function write(table: Table<string>, changes: readonly TableChange<string>[]): Promise<boolean> {
  const [change] = changes;
  if (change === undefined || changes.length > 1) return await table.changeAll(changes);
  const { key, value, expected } = change;
  if ('expected' in change) return await table.compareAndSet(key, expected, value);
  await (value === undefined ? table.delete(key) : table.set(key, value));
  return true;
}

function isWithin(key: string, { from = '', to }: EntriesOptions): boolean {
  return compareKeys(from, key) <= 0 && (to === undefined || compareKeys(key, to) < 0);
}

/**
 * Clients of the table, and their history. Each family of keys has two registers: one key that is used alone,
 * and several keys that `changeAll` gives the same value.
 */

import type { Table } from '../../../../runtime/tables/table.ts';
import type { SeededRandom } from '../../../explore/seeded-random.ts';
import { type CasRegisterInput, casRegister, type RegisterOutput } from '../../../judge/models/register.ts';
import { type Operation, UNKNOWN } from '../../../judge/operation.ts';
import { refuteOperations } from '../history.ts';
import type { HostProgram } from './host-program.ts';
import { someOf, type TablePlan } from './hosts-plan.ts';
import type { Workload } from './workload.ts';

interface Register {
  readonly name: string;
  readonly family: string;
  readonly keys: readonly string[];
  /** The value that a client has written or read last. The next `compareAndSet` expects it. */
  latest: number | undefined;
}

interface Caller {
  readonly client: number;
  readonly program: HostProgram;
  readonly table: Table<number>;
  readonly random: SeededRandom;
}

export class TableClients {
  readonly history: Operation<CasRegisterInput, RegisterOutput>[] = [];
  readonly #workload: Workload;
  readonly #plan: TablePlan;
  readonly #registers: readonly Register[];
  /** Counts calls and answers. A call writes its own number, so all values differ. */
  #moment = 0;

  constructor(workload: Workload, plan: TablePlan) {
    this.#workload = workload;
    this.#plan = plan;
    this.#registers = [...'abcdefgh'.slice(0, plan.families)].flatMap((family) => {
      const keys = Array.from({ length: plan.width }, (_, at) => `${family}/all ${at}`);
      return [
        { name: `${family}/all`, family, keys, latest: undefined },
        { name: `${family}/one`, family, keys: [`${family}/one`], latest: undefined },
      ];
    });
    for (let client = 0; client < plan.clients; client += 1)
      this.#repeat(client, plan.mostThinkTicks, (caller) => this.#use(caller));
    this.#repeat(plan.clients, plan.mostOperatorTicks, (caller) => this.#changeParts(caller));
  }

  /** Returns why the history is not linearizable, or null. */
  refute(): string | null {
    return refuteOperations(this.history, casRegister());
  }

  /** Reads the whole table. Resolves with true if the call was answered. */
  readAll(program: HostProgram): Promise<boolean> {
    return this.#scan({ client: -1, program, table: program.table as Table<number> }, this.#registers);
  }

  #repeat(client: number, mostThinkTicks: number, act: (caller: Caller) => Promise<unknown>): void {
    this.#workload.repeat(`client/${client}`, mostThinkTicks, async (program, random) => {
      const { table } = program;
      if (table !== null && this.#workload.isBusyTime) await act({ client, program, table, random });
    });
  }

  #changeParts({ program, table, random }: Caller): Promise<unknown> {
    const key = random.pick(this.#registers).name;
    const hosts = someOf(random, this.#workload.world.plan.hosts, 3);
    const kind = random.pick(['split', 'split', 'merge', 'merge', 'move'] as const);
    return program.call(`${kind} ${key}`, () =>
      kind === 'move' ? table.move(key, hosts) : table[kind](key),
    );
  }

  #use(caller: Caller): Promise<unknown> {
    const { random } = caller;
    const register = random.pick(this.#registers);
    const kind = random.pick(['get', 'get', 'set', 'set', 'set', 'compare', 'compare', 'entries'] as const);
    if (kind === 'get') return this.#get(caller, register);
    if (kind !== 'entries') return this.#change(caller, register, kind === 'compare');
    const isWhole = this.#plan.options.splitBy === 'hash' || random.chance(0.3);
    return this.#scan(
      caller,
      this.#registers.filter(({ family }) => isWhole || family === register.family),
    );
  }

  async #get({ client, program, table, random }: Caller, register: Register): Promise<void> {
    const key = random.pick(register.keys);
    const call = this.#now();
    const outcome = await program.call(`get ${key}`, () => table.get(key));
    if (typeof outcome !== 'string') this.#recordRead({ client, call }, register, outcome.result);
  }

  async #change({ client, program, table }: Caller, register: Register, compares: boolean): Promise<void> {
    const { name: key, keys, latest: expected } = register;
    const call = this.#now();
    const outcome = await program.call<unknown>(`change ${key}`, () => {
      if (keys.length > 1)
        return table.changeAll(
          keys.map((each) => ({ key: each, value: call, ...(compares && { expected }) })),
        );
      return compares ? table.compareAndSet(key, expected, call) : table.set(key, call);
    });
    if (outcome === 'refused') return;
    const input: CasRegisterInput = compares
      ? { op: 'cas', key, from: expected ?? null, to: call }
      : { op: 'write', key, value: call };
    if (outcome === 'unknown')
      return void this.history.push({ client, input, call, output: UNKNOWN, return: null });
    const succeeded = outcome.result !== false;
    if (succeeded) register.latest = call;
    this.history.push({ client, input, call, output: compares ? { succeeded } : {}, return: this.#now() });
  }

  /** The registers are those of one family, or all. */
  async #scan(caller: Omit<Caller, 'random'>, registers: readonly Register[]): Promise<boolean> {
    const { client, program, table } = caller;
    const family = registers[0]?.family;
    const range = registers.length === this.#registers.length ? {} : { from: `${family}/`, to: `${family}0` };
    const { world } = this.#workload;
    const call = this.#now();
    const outcome = await program.call('entries', async () => {
      const values = new Map<string, number>();
      for await (const { key, value } of table.entries(range)) {
        if (values.has(key)) world.fail('entries', program.host.id, `The loop has ${key} twice.`);
        values.set(key, value);
      }
      return values;
    });
    if (typeof outcome === 'string') return false;
    for (const register of registers) {
      const values = [...new Set(register.keys.map((key) => outcome.result.get(key)))];
      if (values.length === 1) this.#recordRead({ client, call }, register, values[0]);
      else
        world.fail(
          'changeAll',
          program.host.id,
          `${register.name} has the values ${JSON.stringify(values)}.`,
        );
    }
    return true;
  }

  #recordRead(call: Pick<Operation, 'client' | 'call'>, register: Register, value: number | undefined): void {
    register.latest = value;
    const input = { op: 'read', key: register.name } as const;
    this.history.push({ ...call, input, output: { value: value ?? null }, return: this.#now() });
  }

  #now(): number {
    this.#moment += 1;
    return this.#moment;
  }
}

/** Runs the register workload on the table in simulated time, while an operator migrates shards. */

import { MAX_NAME_BYTES } from '../../../../runtime/calls/store-keys.ts';
import { defaultRequestLimits } from '../../../../runtime/raft/requests/request-limits.ts';
import { DEFAULT_PAGE_BYTES } from '../../../../runtime/store/page-query.ts';
import { MigrationCancelledError } from '../../../../runtime/tables/manual-migration.ts';
import type { Table } from '../../../../runtime/tables/table.ts';
import type { TableChange } from '../../../../runtime/tables/table-data.ts';
import { casRegister } from '../../../judge/models/register.ts';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { type CallMix, type PlannedChange, RegisterHistory } from '../../workload/register-calls.ts';
import {
  compareKeys,
  drawKey,
  drawRange,
  drawRegisters,
  numbered,
  type Register,
  registerOf,
} from '../../workload/registers.ts';
import type { KeyRange, Label, Outcome, Store } from '../../workload/store.ts';
import {
  changeTable,
  readTable,
  scanTable,
  tableChangesOf,
  tableLimits,
} from '../../workload/table-store.ts';
import { checkLinearizability } from '../history.ts';
import type { CallOutcome, Fit } from './calling-program.ts';
import type { HostProgram } from './host-program.ts';
import type { TablePlan } from './hosts-plan.ts';
import type { ShardOwners } from './shard-owners.ts';
import type { Workload } from './workload.ts';

/** The budget for large values, in multiples of `valueBytes`. It keeps a run short. */
const LARGE_VALUES = 150;
/** The documented limits of a call. */
const MAX_CALL_BYTES = defaultRequestLimits.maxRequestBytes;
const MAX_CHANGES = tableLimits.keysPerChange.accepted;
/** An upper bound for the encoding overhead, counted once per call and once per change. */
const ENVELOPE_BYTES = 256;
const OVERLAP_THINK_TICKS = 200;
const INVALID_KEYS = ['', '\ud800', 'é'.repeat(MAX_NAME_BYTES / 2 + 1)];

interface Caller {
  readonly program: HostProgram;
  readonly table: Table<string>;
  readonly random: SeededRandom;
}

export class TableClients {
  readonly #history: RegisterHistory;
  readonly #workload: Workload;
  readonly #plan: TablePlan;
  readonly #owners: ShardOwners;
  readonly #registers: readonly Register[];
  /** The keys that bursts write. */
  readonly #burst: readonly Register[];
  /** The keys of overlapping writes. They sort late, so most splits move them. */
  readonly #overlapped = numbered('zone', 8).map((key) => registerOf(key));
  readonly #mix: CallMix = {
    kinds: ['get', 'get', 'set', 'set', 'set', 'compare', 'compare', 'entries'],
    drawBytes: (random) => this.#drawLength(random),
    drawRange: (random) => this.#drawRange(random),
  };
  #bytesLeft: number;

  constructor(workload: Workload, plan: TablePlan, owners: ShardOwners) {
    const random = workload.world.random.fork('keys');
    this.#workload = workload;
    this.#plan = plan;
    this.#owners = owners;
    const delimiter = `${plan.options.keepTogether}`;
    this.#registers = drawRegisters(random, {
      prefix: '',
      delimiter,
      families: plan.families,
      endings: numbered('cart', plan.width),
      splitsByRange: plan.options.splitBy === 'range',
    });
    this.#burst = numbered(`burst${delimiter}`, plan.burstWrites).map((key) => registerOf(key));
    this.#history = new RegisterHistory((seen, check, host) => workload.world.fail(check, host, seen));
    this.#history.add([...this.#registers, ...this.#burst, ...this.#overlapped]);
    this.#bytesLeft = LARGE_VALUES * plan.valueBytes;
    for (let client = 0; client < plan.clients; client += 1)
      this.#repeat(client, plan.mostThinkTicks, (caller) => this.#use(caller));
    this.#repeat(plan.clients, plan.mostOperatorTicks, (caller) => this.#reshard(caller));
    if (plan.clients > 0 && plan.burstWrites > 0)
      this.#repeat(plan.clients + 1, workload.world.plan.ticks / 2, (caller) => this.#writeBurst(caller));
    if (plan.clients > 0 && plan.overlappingWrites > 0)
      this.#repeat(plan.clients + 2, OVERLAP_THINK_TICKS, (caller) => this.#writeOverlapping(caller));
  }

  get history(): readonly unknown[] {
    return this.#history.calls;
  }

  /** Returns why the history is not linearizable, or null. */
  refute(): string | null {
    return checkLinearizability(this.#history.calls, casRegister());
  }

  /** Reads the whole table. Resolves with null if the scan fails. */
  async readAll(program: HostProgram): Promise<unknown> {
    const outcome = await this.#history.scan(this.#storeOf(program, program.table as Table<string>), {});
    return outcome.kind === 'ok' ? outcome.answer : null;
  }

  /**
   * Call this when a backup begins. The result reads the table that was restored from it. That counts as a
   * scan which began now, so it must have all earlier writes.
   */
  beginBackup() {
    const call = this.#history.now();
    return (program: HostProgram, table: Table<string>) =>
      this.#history.scan(this.#storeOf(program, table), {}, call);
  }

  /** Writes a new key that ends with `marker`, to any shard. Resolves with whether that was acknowledged. */
  async writeLink(program: HostProgram, random: SeededRandom, marker: string): Promise<boolean> {
    const register = registerOf(`${random.pick([...'acfkpz'])}${marker}`);
    const store = this.#storeOf(program, program.table as Table<string>);
    this.#history.add([register]);
    return (await this.#history.change(store, register, random, { bytes: 0 })).kind === 'ok';
  }

  #repeat(client: number, maxThinkTicks: number, act: (caller: Caller) => Promise<unknown>): void {
    this.#workload.repeat(`client/${client}`, maxThinkTicks, async (program, random) => {
      const { table } = program;
      if (table !== null && this.#workload.isBusyTime) await act({ program, table, random });
    });
  }

  #reshard({ program, table, random }: Caller, registers = this.#registers): Promise<unknown> {
    const key = drawKey(random, registers);
    const hosts = random
      .sample(this.#workload.presentHosts, this.#plan.options.copies ?? 3)
      .map(({ id }) => id);
    const kind = random.pick(['split', 'split', 'merge', 'merge', 'move'] as const);
    const { life, joinTick } = program.world.plan;
    // A move may name a host that has not joined yet, or is leaving.
    const mayLackHost = life !== null || joinTick !== null;
    // An outage of most of its hosts refuses it too.
    const refusal = mayLackHost ? /no quorum there|: the hosts are / : /no quorum there/;
    const excuses = { MigrationCancelledError: true, InvalidOptionsError: kind === 'move' && refusal };
    if (kind !== 'move') return program.call(`${kind} ${key}`, () => table[kind](key), { excuses });
    // The abort may come in any step of the migration, or after its end.
    const aborter = new AbortController();
    if (random.chance(0.5))
      void program.sleep(random.below(random.pick([50, 500]))).then(() => aborter.abort());
    const ignoreAbort = (cause: unknown) => {
      if (!(aborter.signal.aborted && cause instanceof MigrationCancelledError)) throw cause;
    };
    const move = () => table.move(key, hosts, { signal: aborter.signal }).catch(ignoreAbort);
    return program.call(`move ${key}`, move, { excuses });
  }

  #use(caller: Caller): Promise<unknown> {
    const { program, table, random } = caller;
    const register = random.pick(this.#registers);
    if (random.chance(program.isUndisturbed ? 0.2 : 0.02)) return this.#exceedLimit(caller, register);
    return this.#history.randomCall(this.#storeOf(program, table), register, random, this.#mix);
  }

  #drawRange(random: SeededRandom): KeyRange {
    if (this.#plan.options.splitBy === 'hash' || random.chance(0.3)) return {};
    const { from, to } = drawRange(random, this.#registers);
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

  #exceedLimit(caller: Caller, register: Register): Promise<unknown> {
    const { random } = caller;
    if (random.chance(0.5)) return this.#change(caller, registerOf(random.pick(INVALID_KEYS)), { bytes: 0 });
    const prefix = `${register.keys.at(-1)}`.slice(0, 50);
    const count = MAX_CHANGES - register.keys.length + random.pick([1, 100]);
    return this.#change(caller, register, { bytes: 0, surplus: numbered(`${prefix} surplus `, count) });
  }

  /**
   * Issues many writes at once. If values are very large, one is close to the request limit, so that the
   * write window holds the others back. Their shard may then migrate while it is large. The keys are deleted
   * afterwards, so the live data is small again.
   */
  async #writeBurst(caller: Caller): Promise<void> {
    const { valueBytes } = this.#plan;
    const largest = LARGE_VALUES * valueBytes > MAX_CALL_BYTES ? caller.random.pick(this.#burst) : null;
    const lengthOf = (register: Register) =>
      register === largest ? MAX_CALL_BYTES - valueBytes : valueBytes;
    await Promise.all(
      this.#burst.map((register) => this.#change(caller, register, { bytes: lengthOf(register) })),
    );
    if (caller.random.chance(0.5)) await this.#reshard(caller, this.#burst);
    await Promise.all(this.#burst.map((register) => this.#change(caller, register, { bytes: null })));
  }

  /**
   * Writes to one key without waiting in between. Linearizability allows overlapping calls any order, so this
   * checks itself that no acknowledged write outlasts a later one.
   */
  async #writeOverlapping({ program, table, random }: Caller): Promise<void> {
    const register = random.pick(this.#overlapped);
    // A blocked process may start its calls in another order. The order in which the table gets them counts.
    const called: Label[] = [];
    const store = this.#storeOf(program, table, (label) => called.push(label));
    const labels: Label[] = [];
    const change: Store['change'] = (made) => {
      labels.push(made.label);
      return store.change(made);
    };
    const writes = [];
    while (writes.length < this.#plan.overlappingWrites) {
      writes.push(this.#history.change({ ...store, change }, register, random, { bytes: 0 }));
      await program.sleep(random.between(1, 20));
    }
    const outcomes = await Promise.all(writes);
    const acknowledged = called.filter((label) => outcomes[labels.indexOf(label)]?.kind === 'ok');
    const found = await store.read(register.name);
    if (found.kind !== 'ok' || !acknowledged.slice(0, -1).includes(found.answer)) return;
    const seen = `${register.name} is ${found.answer} after the writes ${acknowledged.join(', ')}.`;
    program.world.fail('order', program.id, seen);
  }

  #change({ program, table, random }: Caller, register: Register, change: PlannedChange): Promise<unknown> {
    return this.#history.change(this.#storeOf(program, table), register, random, change);
  }

  /** Create it right before the call, because it notices whether a scan was interrupted from now on. */
  #storeOf(program: HostProgram, table: Table<string>, onChange?: (label: Label) => void): Store {
    const { interruptions } = this.#owners;
    const scan = async (range: KeyRange) => {
      const entries = await scanTable(table, range);
      // A table that is split by hash promises no order.
      const isSorted = this.#plan.options.splitBy !== 'hash';
      return isSorted ? entries : entries.sort(([one], [other]) => compareKeys(one, other));
    };
    return {
      name: program.id,
      read: (key) => program.call(`get ${key}`, () => readTable(table, key)).then(outcomeOf),
      scan: (range) => program.call('entries', () => scan(range)).then(outcomeOf),
      wasScanAtomic: () => this.#familyFitsPage || this.#owners.interruptions === interruptions,
      change: (change) => {
        const [key = ''] = change.keys;
        const changes = tableChangesOf(change, 'all');
        const description = `change ${changes.length} keys like ${JSON.stringify(key.slice(0, 50))} to ${change.label}`;
        const fit = fitOf(changes, this.#history.byKey.get(key));
        const make = () => {
          onChange?.(change.label);
          return changeTable(table, changes);
        };
        return program.call(description, make, { fit }).then(outcomeOf);
      },
    };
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
}

const outcomeOf = <Result>(outcome: CallOutcome<Result>): Outcome<Result> =>
  typeof outcome === 'string' ? { kind: outcome, reason: outcome } : { kind: 'ok', answer: outcome.result };

/** Only an invalid key has no register. */
function fitOf(changes: readonly TableChange<string>[], register: Register | undefined): Fit {
  if (changes.length > MAX_CHANGES || register === undefined) return 'beyond';
  let [minBytes, maxBytes] = [0, ENVELOPE_BYTES];
  for (const { key, value = '', expected = '' } of changes) {
    minBytes += Buffer.byteLength(key) + value.length + expected.length;
    maxBytes += 2 * Buffer.byteLength(key) + value.length + expected.length + ENVELOPE_BYTES;
  }
  if (minBytes > MAX_CALL_BYTES) return 'beyond';
  return maxBytes > MAX_CALL_BYTES || register.inseparable.length > 1 ? 'near' : 'within';
}

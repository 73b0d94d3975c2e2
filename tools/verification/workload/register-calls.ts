/** Reads, changes and scans registers, checks the scans, and records the calls for the judge. */

import type { CasRegisterInput, RegisterOutput } from '../../judge/models/register.ts';
import { type Operation, UNKNOWN } from '../../judge/operation.ts';
import type { SeededRandom } from '../../lib/seeded-random.ts';
import { compareKeys, type Register } from './registers.ts';
import {
  type Entry,
  type KeyRange,
  type Label,
  labelFor,
  type Outcome,
  type Store,
  sizeOf,
} from './store.ts';

export type RegisterCall = Operation<CasRegisterInput, RegisterOutput>;

/** `changeAll`: a scan saw a part of a change. `entries`: it returned wrong keys, or in the wrong order. */
type OnViolation = (message: string, check: 'changeAll' | 'entries', store: string) => void;
type ScannedStore = Pick<Store, 'name' | 'scan' | 'wasScanAtomic'>;

/** What the random calls of a client are drawn from. */
export interface CallMix {
  /** A kind may occur several times. */
  readonly kinds: readonly ('get' | 'set' | 'compare' | 'entries')[];
  /** The total size of the values of a change. */
  drawBytes(random: SeededRandom): number;
  drawRange(random: SeededRandom): KeyRange;
}

export interface PlannedChange {
  /** The size of each value. Null deletes the keys. */
  readonly bytes: number | null;
  /** If true, the change takes effect only if the register still has its latest value. */
  readonly compares?: boolean;
  /** Extra keys that put the call over the limit, so that it must be rejected. */
  readonly surplus?: readonly string[];
}

export class RegisterHistory {
  /** Omits refused calls, so the judge objects if any read sees their value. */
  calls: RegisterCall[] = [];
  /** `writtenBytes` is the size of the values of acknowledged changes. */
  readonly counts = { ok: 0, unknown: 0, refused: 0, scans: 0, writtenBytes: 0 };
  readonly registers: Register[] = [];
  readonly byKey = new Map<string, Register>();
  readonly #onViolation: OnViolation;
  #timestamp = 0;

  constructor(onViolation: OnViolation) {
    this.#onViolation = onViolation;
  }

  /** A scan may return only the keys of these registers. */
  add(registers: readonly Register[]): void {
    this.registers.push(...registers);
    for (const register of registers) for (const key of register.keys) this.byKey.set(key, register);
  }

  /** A logical clock of calls and responses. A write stores its own timestamp, so all values are distinct. */
  now(): number {
    this.#timestamp += 1;
    return this.#timestamp;
  }

  randomCall(store: Store, register: Register, random: SeededRandom, mix: CallMix): Promise<unknown> {
    const kind = random.pick(mix.kinds);
    if (kind === 'get') return this.#read(store, register, random.pick(register.keys));
    if (kind === 'entries') return this.scan(store, mix.drawRange(random));
    const bytes = random.chance(0.1) ? null : Math.floor(mix.drawBytes(random) / register.keys.length);
    return this.change(store, register, random, { bytes, compares: kind === 'compare' });
  }

  async change(store: Store, register: Register, random: SeededRandom, planned: PlannedChange) {
    const { bytes, compares = false, surplus = [] } = planned;
    const { name: key, latest: expected } = register;
    const call = this.now();
    const label = bytes === null ? null : labelFor(call, bytes);
    // A table routes a change by one of its keys, so vary which one comes first.
    const keys = [...random.sample(register.keys), ...surplus];
    const outcome = this.#counted(await store.change({ keys, label, ...(compares && { expected }) }));
    const input: CasRegisterInput = compares
      ? { op: 'cas', key, from: expected, to: label }
      : { op: 'write', key, value: label };
    const begun = { client: store.name, input, call };
    if (outcome.kind === 'unknown') this.calls.push({ ...begun, output: UNKNOWN, return: null });
    if (outcome.kind !== 'ok') return outcome;
    this.calls.push({ ...begun, output: compares ? { succeeded: outcome.answer } : {}, return: this.now() });
    if (outcome.answer) {
      register.latest = label;
      this.counts.writtenBytes += keys.length * sizeOf(label);
    }
    return outcome;
  }

  /**
   * A scan counts as a read of every key in its range. That includes the keys that it does not return, so the
   * history reveals an incomplete scan. `call` is when it began.
   */
  async scan(store: ScannedStore, range: KeyRange, call = this.now()): Promise<Outcome<readonly Entry[]>> {
    const outcome = this.#counted(await store.scan(range));
    if (outcome.kind !== 'ok') return outcome;
    this.counts.scans += 1;
    const found = new Map(outcome.answer);
    for (const register of this.registers)
      for (const keys of register.inseparable) {
        const labels = new Set(keys.filter((key) => isIn(range, key)).map((key) => found.get(key) ?? null));
        if (labels.size > 1 && store.wasScanAtomic?.()) {
          const seen = `a part of a change of ${JSON.stringify(register.name)}: ${[...labels]}`;
          this.#onViolation(`A scan at ${store.name} saw ${seen}.`, 'changeAll', store.name);
        }
        for (const label of labels) this.#recordRead(`${store.name} scan`, call, register, label);
      }
    this.#checkKeys(store.name, range, outcome.answer);
    return outcome;
  }

  /**
   * Scans everything, and returns the calls so far. No other call may be in progress. The next history begins
   * with what the scan has read, and with the writes that may still take effect, so it does not grow with the
   * run.
   */
  async checkpoint(store: ScannedStore): Promise<Outcome<readonly RegisterCall[]>> {
    const { calls } = this;
    const callsBefore = calls.length;
    const outcome = await this.scan(store, {});
    if (outcome.kind !== 'ok') return outcome;
    this.calls = calls.flatMap((call, at): RegisterCall[] => {
      if (call.output === UNKNOWN) return [call];
      const input = { ...call.input, op: 'write', value: call.output.value ?? null } as const;
      return at < callsBefore ? [] : [{ ...call, input }];
    });
    return { kind: 'ok', answer: calls };
  }

  async #read(store: Store, register: Register, key: string): Promise<void> {
    const call = this.now();
    const outcome = this.#counted(await store.read(key));
    const client = `${store.name} get ${JSON.stringify(key)}`;
    if (outcome.kind === 'ok') this.#recordRead(client, call, register, outcome.answer);
  }

  #recordRead(client: string, call: number, register: Register, value: Label): void {
    register.latest = value;
    const input = { op: 'read', key: register.name } as const;
    this.calls.push({ client, call, input, output: { value }, return: this.now() });
  }

  #checkKeys(store: string, range: KeyRange, entries: readonly Entry[]): void {
    let previous = '';
    for (const [key] of entries) {
      const fail = (why: string) => {
        const returned = `A scan of ${JSON.stringify(range)} at ${store} returned ${JSON.stringify(key)}`;
        this.#onViolation(`${returned}${why}.`, 'entries', store);
      };
      if (!this.byKey.has(key)) fail(', which no accepted call has written');
      else if (!isIn(range, key)) fail(', which is outside of the range');
      else if (compareKeys(previous, key) >= 0) fail(` after ${JSON.stringify(previous)}`);
      previous = key;
    }
  }

  #counted<Result>(outcome: Outcome<Result>): Outcome<Result> {
    this.counts[outcome.kind] += 1;
    return outcome;
  }
}

function isIn({ from = '', to }: KeyRange, key: string): boolean {
  return compareKeys(from, key) <= 0 && (to === undefined || compareKeys(key, to) < 0);
}

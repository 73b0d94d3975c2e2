/** Reads, writes and scans registers, and checks the responses. */

import { casRegister } from '../../../judge/models/register.ts';
import { UNKNOWN } from '../../../judge/operation.ts';
import type { Outcome } from '../gateway.ts';
import { History, textOfIllegal } from '../history.ts';
import { compareKeys, type Register } from './registers.ts';
import type { Change, Entry, KeyRange, Label, Store } from './store.ts';

const JUDGE_MS = 30_000;

export class RegisterHistory {
  readonly counts = { ok: 0, unknown: 0, refused: 0, scans: 0, undecided: 0 };
  /** The value that each register was last seen with. It may be stale. */
  readonly latest = new Map<Register, Label>();
  readonly #byKey = new Map<string, Register>();
  readonly #hasAtomicScans: boolean;
  readonly #onViolation: (message: string) => void;
  #history = new History(casRegister());

  constructor(hasAtomicScans: boolean, onViolation: (message: string) => void) {
    this.#hasAtomicScans = hasAtomicScans;
    this.#onViolation = onViolation;
  }

  add(register: Register): void {
    this.latest.set(register, null);
    for (const key of register) this.#byKey.set(key, register);
  }

  async read(store: Store, key: string): Promise<Outcome<Label>> {
    const [name] = this.#byKey.get(key) as Register;
    const client = `${store.name} get ${JSON.stringify(key)}`;
    const send = () => store.read(key);
    return this.#counted(
      await this.#history.record(client, { op: 'read', key: name }, send, (value) => ({ value })),
    );
  }

  /** `change` has all keys of a register, in any order. */
  async change(store: Store, change: Change): Promise<Outcome<boolean>> {
    const { keys, label, expected } = change;
    const register = this.#byKey.get(keys[0] as string) as Register;
    const [key] = register;
    const input =
      expected === undefined
        ? ({ op: 'write', key, value: label } as const)
        : ({ op: 'cas', key, from: expected, to: label } as const);
    const send = () => store.change(change);
    const outcome = await this.#history.record(store.name, input, send, (succeeded) => ({ succeeded }));
    if (outcome.kind === 'ok' && outcome.answer) this.latest.set(register, label);
    return this.#counted(outcome);
  }

  /** A scan counts as a read of every key in its range, including those that it does not return. */
  async scan(store: Pick<Store, 'name' | 'scan'>, range: KeyRange): Promise<Outcome<readonly Entry[]>> {
    const call = performance.now();
    const outcome = await store.scan(range);
    if (outcome.kind !== 'ok') return this.#counted(outcome);
    const times = { client: `${store.name} scan`, call, return: performance.now() };
    this.counts.scans += 1;
    this.#checkKeys(store, range, outcome.answer);
    const found = new Map(outcome.answer);
    for (const register of this.latest.keys()) {
      const [key] = register;
      const labels = new Set(
        register.filter((each) => isIn(range, each)).map((each) => found.get(each) ?? null),
      );
      if (labels.size > 1 && this.#hasAtomicScans)
        this.#onViolation(
          `A scan at ${store.name} saw a part of a change of ${JSON.stringify(key)}: ${[...labels]}.`,
        );
      for (const value of labels) {
        this.#history.calls.push({ ...times, input: { op: 'read', key }, output: { value } });
        this.latest.set(register, value);
      }
    }
    return this.#counted(outcome);
  }

  /**
   * Scans everything and judges the history. No other call may be in progress. The next history begins with
   * what the scan has read, and with the writes that may still take effect, so it does not grow with the run.
   */
  async checkpoint(store: Store): Promise<Outcome<unknown>> {
    const { calls } = this.#history;
    const callsBefore = calls.length;
    const outcome = await this.scan(store, {});
    if (outcome.kind !== 'ok') return outcome;
    this.judge();
    this.#history = new History(casRegister());
    for (const [at, call] of calls.entries()) {
      if (call.output === UNKNOWN) this.#history.calls.push(call);
      else if (at >= callsBefore)
        this.#history.calls.push({
          ...call,
          input: { ...call.input, op: 'write', value: call.output.value ?? null },
        });
    }
    return outcome;
  }

  judge(): void {
    const verdict = this.#history.judge(JUDGE_MS);
    if (verdict.verdict === 'undecided') this.counts.undecided += verdict.undecidedKeys.length;
    if (verdict.verdict === 'illegal') this.#onViolation(textOfIllegal(verdict));
  }

  #checkKeys(store: Pick<Store, 'name'>, range: KeyRange, entries: readonly Entry[]): void {
    let previous = '';
    for (const [key] of entries) {
      const returned = () =>
        `A scan of ${JSON.stringify(range)} at ${store.name} returned ${JSON.stringify(key)}`;
      if (!this.#byKey.has(key)) this.#onViolation(`${returned()}, which no accepted call has written.`);
      else if (!isIn(range, key)) this.#onViolation(`${returned()}, which is outside of the range.`);
      else if (compareKeys(previous, key) >= 0)
        this.#onViolation(`${returned()} after ${JSON.stringify(previous)}.`);
      previous = key;
    }
  }

  #counted<Result>(outcome: Outcome<Result>): Outcome<Result> {
    this.counts[outcome.kind] += 1;
    return outcome;
  }
}

function isIn({ from, to }: KeyRange, key: string): boolean {
  return (
    (from === undefined || compareKeys(from, key) <= 0) && (to === undefined || compareKeys(key, to) < 0)
  );
}

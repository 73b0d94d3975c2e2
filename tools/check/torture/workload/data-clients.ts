/**
 * Clients with edge-case keys, multi-key changes, scans, and values of all sizes. They work with tables and
 * with etcd's API.
 */

import { setTimeout as pause } from 'node:timers/promises';
import type { SeededRandom } from '../../../lib/seeded-random.ts';
import { eventually } from '../eventually.ts';
import type { Outcome } from '../gateway.ts';
import { RegisterHistory } from './register-calls.ts';
import { compareKeys, numberedKeys, type Register, registersOf, staysTogether } from './registers.ts';
import { type Change, type Guarantees, type Label, type Limit, type Store, sizeOf } from './store.ts';

export interface DataClientsOptions {
  readonly stores: readonly Store[];
  readonly guarantees: Guarantees;
  /** The number of clients with small values. */
  readonly count: number;
  /** The average rate of the client with large values. 0: there is no such client. */
  readonly largeBytesPerSecond: number;
  readonly random: SeededRandom;
  readonly onViolation: (message: string) => void;
}

/** After each round the clients switch to new keys, because a long history takes too long to check. */
const ROUND_MS = 60_000;
/** The longest pause between two calls of a client, which keeps the clients from saturating the servers. */
const PAUSE_MS = 100;
/** A register with more bytes is deleted after its round, so that the data does not grow with the run. */
const SMALL_BYTES = 4096;
const OVERWRITES = 8;
const WARM_UP_MS = 1000;

export class DataClients {
  /** The size of the values of acknowledged changes. */
  writtenBytes = 0;
  readonly #options: DataClientsOptions;
  readonly #random: SeededRandom;
  readonly #history: RegisterHistory;
  #registers: ReturnType<typeof registersOf>;
  #round = 0;
  #lastNumber = 0;
  #isRunning = false;
  #work: Promise<void> = Promise.resolve();
  /** The earliest time for the next call with large values. This enforces `largeBytesPerSecond`. */
  #nextLargeMs = 0;

  constructor(options: DataClientsOptions) {
    this.#options = options;
    this.#random = options.random;
    this.#history = new RegisterHistory(options.guarantees.hasAtomicScans, options.onViolation);
    this.#registers = this.#nextRegisters();
  }

  get counts() {
    return { ...this.#history.counts, writtenBytes: this.writtenBytes };
  }

  /** The size of the stored keys and values, as the clients have last seen them. */
  get liveBytes(): number {
    const live = [...this.#history.latest].filter(([, label]) => label !== null);
    return live.reduce((sum, [keys, label]) => sum + keys.length * (keys[0].length + sizeOf(label)), 0);
  }

  /** One of the keys that are in use. */
  anyKey(): string {
    return this.#random.pick(this.#random.pick(this.#registers.usual));
  }

  start(): void {
    this.#isRunning = true;
    this.#work = this.#runRounds();
  }

  /** Resolves when every call has an outcome, and the history is judged. */
  async stop(): Promise<void> {
    this.#isRunning = false;
    await this.#work;
  }

  /**
   * Without faults, each store must accept calls at the limits, and reject those past them with an error that
   * names the limit.
   */
  async checkLimits(): Promise<void> {
    const { stores, guarantees, largeBytesPerSecond } = this.#options;
    const { usual, burst } = this.#registers;
    for (const store of stores) {
      for (const [limit, change] of this.#pastLimits())
        await eventually(`getting the error ${limit.error} from ${store.name}`, async () => {
          const outcome = await this.#exceed(store, change);
          const isRight =
            outcome.kind === 'ok' || (outcome.kind === 'refused' && limit.error.test(outcome.reason));
          return isRight ? { kind: 'ok', answer: null } : outcome;
        });
      if (largeBytesPerSecond > 0)
        await this.#writeEventually(store, burst[0] as Register, guarantees.valueBytes.accepted);
    }
    for (const register of usual.filter(staysTogether))
      await this.#writeEventually(this.#random.pick(stores), register, 1);
  }

  /** Without faults, overwrites one key with values of this size. */
  async overwrite(times: number, bytes: number): Promise<void> {
    for (let done = 0; done < times; done += 1)
      await this.#writeEventually(this.#anyStore(), this.#registers.burst[1] as Register, bytes);
  }

  /** Without faults, reads all data through each store, and compares it with the history. */
  async compareAll(): Promise<void> {
    for (const store of this.#options.stores)
      await eventually(`a scan at ${store.name}`, () => this.#history.checkpoint(store));
  }

  /** Runs the clients until this one scan of everything has ended, and judges the history with it. */
  async scanUnderLoad(store: Pick<Store, 'name' | 'scan'>): Promise<void> {
    let isScanning = true;
    const clients = Array.from({ length: this.#options.count }, async () => {
      while (isScanning) await this.#useSmall().then(() => pause(PAUSE_MS * this.#random.fraction()));
    });
    await pause(WARM_UP_MS);
    await this.#history.scan(store, {}).finally(() => {
      isScanning = false;
    });
    await Promise.all(clients);
    this.#history.judge();
  }

  async #runRounds(): Promise<void> {
    const { count, stores, largeBytesPerSecond } = this.#options;
    for (;;) {
      const endMs = performance.now() + ROUND_MS;
      const repeat = async (act: () => Promise<unknown>) => {
        while (this.#isRunning && performance.now() < endMs) {
          await act();
          await pause(PAUSE_MS * this.#random.fraction());
        }
      };
      const clients = Array.from({ length: count }, () => repeat(() => this.#useSmall()));
      await Promise.all([...clients, largeBytesPerSecond > 0 && repeat(() => this.#useLarge())]);
      if (!this.#isRunning) return this.#history.judge();
      // If no scan succeeds because of faults, the history is judged after the next round.
      for (const store of stores) if ((await this.#history.checkpoint(store)).kind === 'ok') break;
      const large = [...this.#history.latest].filter(
        ([keys, label]) => keys.length * sizeOf(label) > SMALL_BYTES,
      );
      await Promise.all(large.map(([register]) => this.#change(this.#anyStore(), register, null)));
      this.#registers = this.#nextRegisters();
    }
  }

  #nextRegisters() {
    this.#round += 1;
    const registers = registersOf(this.#round, this.#options.guarantees, this.#random);
    for (const register of [...registers.usual, ...registers.burst]) this.#history.add(register);
    return registers;
  }

  #useSmall(): Promise<unknown> {
    const random = this.#random;
    const [store, register] = [this.#anyStore(), random.pick(this.#registers.usual)];
    const label = random.chance(0.1) ? null : this.#label(this.#anySize(SMALL_BYTES / register.length));
    const latest = this.#history.latest.get(register) ?? null;
    const kind = random.fraction();
    if (kind < 0.4) return this.#history.read(store, random.pick(register));
    if (kind < 0.7) return this.#change(store, register, label);
    if (kind < 0.97) return this.#change(store, register, label, { expected: latest });
    const [from = '', to = ''] = [this.anyKey(), this.anyKey()].sort(compareKeys);
    return this.#history.scan(store, { from, to });
  }

  async #useLarge(): Promise<void> {
    if (performance.now() < this.#nextLargeMs) return;
    const beganMs = performance.now();
    const bytes = await this.#anyLargeCalls(this.#anyStore());
    this.#nextLargeMs = beganMs + (1000 * bytes) / this.#options.largeBytesPerSecond;
  }

  /** Returns the cost of the calls in bytes. Bytes that are only read or rejected count at a discount. */
  async #anyLargeCalls(store: Store): Promise<number> {
    const random = this.#random;
    const { accepted, refused } = this.#options.guarantees.valueBytes;
    const { usual, burst } = this.#registers;
    const write = async (registers: readonly Register[], bytes: number) => {
      const labelFor = (keys: Register) => this.#label(bytes / keys.length);
      await Promise.all(registers.map((keys) => this.#change(store, keys, labelFor(keys))));
      return registers.length * bytes;
    };
    switch (
      random.pick(['any size', 'near the limit', 'burst', 'overwrites', 'past a limit', 'scan'] as const)
    ) {
      case 'any size':
        return write([random.pick(usual)], this.#anySize(accepted));
      case 'near the limit':
        // Values this close to the limit leave little room for the overhead that servers add, for example
        // when they copy a value to another shard.
        return write([random.pick(usual)], refused - this.#anySize(refused - accepted));
      case 'burst': {
        const count = random.between(3, burst.length);
        return write(burst.slice(0, count), Math.min(accepted, (random.between(2, 3) * accepted) / count));
      }
      case 'overwrites':
        return write(new Array(OVERWRITES).fill(random.pick(usual)), accepted / OVERWRITES);
      case 'past a limit':
        await this.#exceed(store, random.pick(this.#pastLimits())[1]);
        return refused / 4;
      case 'scan':
        await this.#history.scan(store, {});
        return this.liveBytes / 4;
    }
  }

  /**
   * Changes that each exceed one limit. Their keys belong to no register, so a scan reports a violation if
   * such a change takes effect.
   */
  #pastLimits(): readonly (readonly [Limit, Change])[] {
    const { valueBytes, keysPerChange, keyBytes } = this.#options.guarantees;
    const name = `${this.#round}/past`;
    const changes: [Limit, Change][] = [
      [valueBytes, { keys: [name], label: this.#label(valueBytes.refused) }],
      [valueBytes, { keys: numberedKeys(name, 4), label: this.#label(valueBytes.refused / 4) }],
      [keysPerChange, { keys: numberedKeys(name, keysPerChange.refused), label: this.#label(1) }],
    ];
    if (keyBytes)
      changes.push([keyBytes, { keys: [name.padEnd(keyBytes.refused, '-')], label: this.#label(1) }]);
    return changes;
  }

  async #exceed(store: Store, change: Change): Promise<Outcome<unknown>> {
    const outcome = await store.change(change);
    const { keys, label } = change;
    if (outcome.kind === 'ok')
      this.#options.onViolation(
        `${store.name} accepted ${keys.length} values of ${sizeOf(label)} bytes, past a limit.`,
      );
    return outcome;
  }

  #writeEventually(store: Store, register: Register, bytes: number): Promise<unknown> {
    const what = `writing ${bytes} bytes to ${JSON.stringify(register.slice(0, 4))} at ${store.name}`;
    return eventually(what, () => this.#change(store, register, this.#label(bytes)));
  }

  async #change(store: Store, register: Register, label: Label, condition: Pick<Change, 'expected'> = {}) {
    // A table routes a change by one of its keys, so rotate the keys to vary which one comes first.
    const first = this.#random.below(register.length);
    const keys = [...register.slice(first), ...register.slice(0, first)];
    const outcome = await this.#history.change(store, { keys, label, ...condition });
    if (outcome.kind === 'ok' && outcome.answer) this.writtenBytes += keys.length * sizeOf(label);
    return outcome;
  }

  #label(bytes: number): string {
    this.#lastNumber += 1;
    return `${this.#lastNumber}/${Math.ceil(bytes)}`;
  }

  /** A random size below `max`. Every order of magnitude is equally likely. */
  #anySize(max: number): number {
    return Math.floor(max ** this.#random.fraction());
  }

  #anyStore(): Store {
    return this.#random.pick(this.#options.stores);
  }
}

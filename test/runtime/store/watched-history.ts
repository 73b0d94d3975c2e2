/** A machine with watchers, and a simple list of all events to compare with. */
import { expect } from 'vitest';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import type {
  DeleteRangeRequest,
  KeyRange,
  PutRequest,
  TxnRequest,
} from '../../../runtime/store/requests.ts';
import type { EventBatch, KeyEvent } from '../../../runtime/store/watch/change-reader.ts';
import type { Watcher } from '../../../runtime/store/watch/watchers.ts';
import { type Steps, WorkMeter } from '../../../runtime/store/work-meter.ts';
import { answerTo, compact, key } from './kv-driver.ts';

type Change = PutRequest | DeleteRangeRequest | TxnRequest;

export type HistoryStep =
  | { readonly do: 'apply'; readonly command: Change }
  | { readonly do: 'compact'; readonly back: number }
  | { readonly do: 'watch'; readonly name: string; readonly rangeEnd: string; readonly back: number }
  | { readonly do: 'read'; readonly at: number; readonly slices: number }
  | { readonly do: 'resume'; readonly at: number }
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'restore' };

interface Expected {
  readonly revision: number;
  readonly key: ByteString;
  readonly value: string | undefined;
  readonly before: string | undefined;
}

interface Client {
  readonly range: KeyRange;
  readonly start: number;
  watcher: Watcher;
  /** True if the watcher may have something to read. */
  isReady: boolean;
  reading: Steps<EventBatch | undefined> | undefined;
  readonly events: KeyEvent[];
  through: number;
  isCompacted: boolean;
}

const text = (bytes: Uint8Array) => new TextDecoder().decode(bytes);

function includes({ key: first, rangeEnd }: KeyRange, name: ByteString): boolean {
  if (rangeEnd === '') return name === first;
  return name >= first && (rangeEnd === '\0' || name < rangeEnd);
}

export class WatchedHistory {
  readonly #machine = new KeyValueMachine();
  readonly #clock = new VirtualClock();
  readonly #pairs = new Map<ByteString, string>();
  readonly #expected: Expected[] = [];
  readonly #clients: Client[] = [];
  /** Ends every slice after one event. */
  readonly #meter = new WorkMeter(1);
  readonly #resumesAfter: number;
  #revision = 1;
  #compacted = -1;

  constructor({ resumesAfter = 1 } = {}) {
    this.#resumesAfter = resumesAfter;
    this.#machine.watchers.clock = this.#clock;
  }

  take(step: HistoryStep): void {
    const client = 'at' in step ? this.#clients[step.at] : undefined;
    if (step.do === 'apply') this.#apply(step.command);
    else if (step.do === 'compact') this.#compact(this.#revision - step.back);
    else if (step.do === 'watch') this.#watch(step.name, step.rangeEnd, this.#revision + 1 - step.back);
    else if (step.do === 'wait') this.#clock.advance(step.ms);
    else if (step.do === 'restore') this.#restore();
    else if (client === undefined || client.isCompacted) return;
    else if (step.do === 'resume') this.#resume(client);
    else for (let left = step.slices; left > 0; left--) this.#readSlice(client);
  }

  /** Lets every client read to the end, and compares what they have read. */
  finish(): void {
    for (const client of this.#clients) {
      while (client.isReady && !client.isCompacted) this.#readSlice(client);
      const until = client.isCompacted ? client.through : this.#revision;
      const expected = this.#expected.filter(
        ({ revision, key }) => revision >= client.start && revision <= until && includes(client.range, key),
      );
      expect(client.events.map(shown)).toEqual(expected.toSorted(byKey).map(shownExpected));
      this.#checkBefore(client.events);
    }
  }

  #apply(command: Change): void {
    const before = this.#expected.length;
    this.#change(command);
    if (this.#expected.length > before) this.#revision += 1;
    answerTo(this.#machine, command);
  }

  #change(command: Change): void {
    if (command.kind === 'txn') {
      for (const operation of command.success) this.#change(operation as Change);
      return;
    }
    const isPut = command.kind === 'put';
    const range = isPut ? { key: command.key, rangeEnd: key('') } : command;
    const names = isPut ? [command.key] : [...this.#pairs.keys()].filter((name) => includes(range, name));
    for (const name of names) {
      const value = isPut ? text(command.value) : undefined;
      this.#expected.push({ revision: this.#revision + 1, key: name, value, before: this.#pairs.get(name) });
      if (value === undefined) this.#pairs.delete(name);
      else this.#pairs.set(name, value);
    }
  }

  #compact(revision: number): void {
    if (revision <= this.#compacted || revision < 1) return;
    this.#compacted = revision;
    answerTo(this.#machine, compact(revision));
  }

  #watch(name: string, rangeEnd: string, start: number): void {
    const range = { key: key(name), rangeEnd: key(rangeEnd) };
    if (start < 1 || (range.rangeEnd > '\0' && range.rangeEnd <= range.key)) return;
    const client = { range, start, isReady: true, reading: undefined, events: [], through: start - 1 };
    const opened: Client = { ...client, isCompacted: false, watcher: this.#open(range, start, () => opened) };
    this.#clients.push(opened);
  }

  #open(range: KeyRange, from: number, clientOf: () => Client): Watcher {
    const options = { ...range, prevKv: true, withoutPuts: false, withoutDeletions: false };
    return this.#machine.watchers.open(options, from, () => {
      clientOf().isReady = true;
    });
  }

  /** The client continues after the last revision that it has seen. */
  #resume(client: Client): void {
    client.watcher.close();
    client.reading = undefined;
    client.isReady = true;
    client.watcher = this.#open(client.range, client.through + this.#resumesAfter, () => client);
  }

  /** The server replaces its state by a snapshot of it. */
  #restore(): void {
    const source = this.#machine.snapshot();
    const sink = this.#machine.restore();
    for (let piece = source.next(); piece !== null; piece = source.next()) sink.write(piece);
    source.close();
    sink.finish();
  }

  #readSlice(client: Client): void {
    if (!client.isReady) return;
    client.reading ??= client.watcher.read(this.#meter);
    this.#meter.refill();
    const { done, value: batch } = client.reading.next();
    if (done !== true) return;
    client.reading = undefined;
    client.isReady = !client.watcher.isWaiting;
    client.isCompacted = batch === undefined;
    if (batch === undefined) return void expect(client.through).toBeLessThanOrEqual(this.#compacted);
    const revisions = batch.events.map(({ pair }) => pair.modRevision);
    for (const revision of revisions) {
      expect(revision).toBeGreaterThan(client.through);
      expect(revision).toBeLessThanOrEqual(batch.through);
    }
    client.events.push(...batch.events);
    client.through = batch.through;
  }

  /** The pair before may only be missing if it is compacted. */
  #checkBefore(events: readonly KeyEvent[]): void {
    for (const { pair, previous } of events) {
      const { before } = this.#expected.find(
        ({ revision, key }) => revision === pair.modRevision && key === pair.key,
      ) as Expected;
      if (previous !== undefined) expect(text(previous.value)).toBe(before);
      else if (before !== undefined) expect(pair.modRevision - 1).toBeLessThan(this.#compacted);
    }
  }
}

const shown = ({ kind, pair }: KeyEvent) =>
  `${pair.modRevision} ${pair.key} ${kind === 'put' ? `= ${text(pair.value)}` : 'deleted'}`;

const shownExpected = ({ revision, key, value }: Expected) =>
  `${revision} ${key} ${value === undefined ? 'deleted' : `= ${value}`}`;

/** The changes of one revision are in the order of their keys, whatever the order of the operations was. */
const byKey = (one: Expected, other: Expected) =>
  one.revision - other.revision || Number(one.key > other.key) - Number(one.key < other.key);

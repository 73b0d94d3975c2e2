/** Writes a snapshot of the key-value store incrementally, while the store continues to change. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import { defined } from '../base/assert.ts';
import { DamagedSnapshotError, describeDamage, UnreadableSnapshotError } from '../base/errors.ts';
import type { SnapshotSource } from '../raft/state-machine.ts';
import { writeAuth } from './auth/auth-items.ts';
import type { AuthContents, AuthState } from './auth/auth-state.ts';
import { type ByteString, EMPTY_KEY, keyAfter } from './byte-string.ts';
import { byKey, type ListedChange } from './change-history.ts';
import { CheckingBuilder } from './checking-builder.ts';
import type { KeyRecord, KeyVersion } from './key-record.ts';
import type { KeyValueStore } from './key-value-store.ts';
import type { HeldLeases } from './lease-table.ts';
import { type Announced, formatOf } from './machine-state.ts';
import type { Announcement } from './results.ts';
import { SectionWriter } from './section-writer.ts';
import { ITEM, PREFACES } from './snapshot-format.ts';
import { KeyValueRestoration } from './snapshot-sink.ts';
import type { Hold, ReadView } from './store-holds.ts';

const RECORDS_AT_A_TIME = 128;
/**
 * The maximum number of keys or leases to visit per chunk. A byte limit alone would not bound the work,
 * because keys and leases that are newer than the snapshot are visited but not written.
 */
const RECORDS_PER_CHUNK = 2048;
const LEASES_AT_A_TIME = 512;
const MAX_BORROWED_BYTES = 8 * 1024;
const NOTHING = new Uint8Array(0);
const ALL_KEYS = { key: keyAfter(EMPTY_KEY), rangeEnd: keyAfter(EMPTY_KEY) };

export interface SnapshotOptions {
  readonly store: KeyValueStore;
  readonly announced: ReadonlyMap<ByteString, Announcement>;
  readonly alarms: ReadonlySet<bigint>;
  readonly auth: AuthState;
  readonly checksum: Checksum;
  /** If true, it has only the live values, as if its latest revision had been compacted. */
  readonly omitsHistory?: boolean;
  /** Called once, after the snapshot has released its hold on the store. */
  readonly onClose: () => void;
}

export class KeyValueSnapshot implements SnapshotSource {
  readonly #options: SnapshotOptions;
  readonly #state: SnapshotState;
  readonly #writing: Iterator<void, void>;
  /** Parses each section before it is returned, so that an unreadable snapshot replaces no log or backup. */
  readonly #readBack: KeyValueRestoration;
  /** What all later calls of `next` throw. Otherwise they would return the rest as if nothing was missing. */
  #failure: unknown;
  #isWritten = false;
  #isClosed = false;

  /**
   * Captures the state synchronously, because commands are applied between calls of `next`. The small parts
   * are copied; keys and leases are pinned. A later change that leaked into the snapshot would be applied
   * twice after a restore.
   */
  constructor(options: SnapshotOptions) {
    const { store, auth, checksum } = options;
    this.#options = options;
    const announced = new Map(options.announced);
    const alarms = new Set([...options.alarms].sort((one, other) => (one < other ? -1 : 1)));
    const listed = options.omitsHistory ? [] : store.listed.upTo(store.readView.revision);
    const sections = new SectionWriter(checksum, PREFACES[formatOf({ store, alarms, auth }, listed) - 1]);
    const leases = store.leases.isUsed ? store.leases.hold() : undefined;
    const hold = store.hold();
    this.#state = {
      store,
      hold,
      bounds: options.omitsHistory ? { ...hold, compactRevision: hold.revision } : hold,
      announced,
      alarms,
      leases,
      auth: auth.isUsed ? auth.contents() : undefined,
      listed,
      toSort: store.listed.toSort,
      sections,
      visited: 0,
    };
    this.#writing = write(this.#state);
    // While a sliced command is partly applied, the store has other keys than its snapshot.
    const liveKeys = store.revision === hold.revision ? store.count(ALL_KEYS) : undefined;
    this.#readBack = new KeyValueRestoration(
      checksum,
      () => undefined,
      (bounds) => new CheckingBuilder(bounds, { listed, liveKeys }),
    );
  }

  /** @throws UnreadableSnapshotError instead of returning the last section, at the latest. */
  next(): Uint8Array | null {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#isClosed || this.#isWritten) return null;
    try {
      return this.#nextSection();
    } catch (cause) {
      const isDamage = cause instanceof DamagedSnapshotError;
      this.#failure = isDamage ? new UnreadableSnapshotError(describeDamage(cause)) : cause;
      throw this.#failure;
    }
  }

  lendChunks(): void {
    this.#state.sections.isLending = true;
  }

  close(): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#writing.return?.();
    const { store, hold, leases } = this.#state;
    store.release(hold);
    if (leases !== undefined) store.leases.release(leases);
    this.#options.onClose();
  }

  #nextSection(): Uint8Array | null {
    this.#state.visited = 0;
    // The writer ends only when less than a full section is left.
    this.#isWritten = this.#writing.next().done === true;
    const { sections } = this.#state;
    if (!sections.isFull && !this.#isWritten) return NOTHING;
    const section = sections.length === 0 ? null : sections.take();
    if (section !== null) this.#readBack.write(section);
    if (this.#isWritten) this.#readBack.finish();
    return section;
  }
}

interface SnapshotState {
  readonly store: KeyValueStore;
  readonly hold: Hold;
  /** The revisions that the snapshot has. The hold has them too. */
  readonly bounds: ReadView;
  readonly announced: Announced;
  /** Sorted by member id. */
  readonly alarms: ReadonlySet<bigint>;
  /** Undefined if no lease was ever granted and no expiry token taken. */
  readonly leases: HeldLeases | undefined;
  /** Undefined if there was never a user or role. */
  readonly auth: AuthContents | undefined;
  /** The revisions whose changes are listed. */
  readonly listed: readonly number[];
  /** The one of them that is listed in key order, or 0. */
  readonly toSort: number;
  readonly sections: SectionWriter;
  /** The number of keys and leases visited for the current chunk. */
  visited: number;
}

/** Yields whenever a section is full, and after visiting many keys. */
function* write(state: SnapshotState): Generator<void, void> {
  const { sections, bounds } = state;
  sections.byte(ITEM.state);
  sections.integer(bounds.revision);
  sections.integer(bounds.compactRevision);
  yield* writeAnnouncements(state);
  yield* writeAlarms(state);
  yield* writeLeases(state);
  if (state.auth !== undefined) yield* writeAuth(sections, state.auth);
  const written = { keys: 0, versions: 0 };
  for (const record of recordsOf(state)) {
    const versions = yield* writeRecord(state, record);
    written.versions += versions;
    if (versions > 0) written.keys += 1;
    state.visited += 1;
    if (state.visited >= RECORDS_PER_CHUNK) yield;
  }
  for (const revision of state.listed) yield* writeChanges(state, revision);
  sections.byte(ITEM.end);
  sections.integer(written.keys);
  sections.integer(written.versions);
  while (sections.isFull) yield;
}

function* writeAnnouncements({ sections, announced }: SnapshotState): Generator<void, void> {
  for (const member of [...announced.keys()].sort()) {
    const { name, clientUrls } = defined(announced.get(member));
    sections.byte(ITEM.announcement);
    sections.key(member);
    sections.key(name);
    sections.count(clientUrls.length);
    for (const url of clientUrls) sections.key(url);
    while (sections.isFull) yield;
  }
}

function* writeAlarms({ sections, alarms }: SnapshotState): Generator<void, void> {
  for (const member of alarms) {
    sections.byte(ITEM.alarm);
    sections.int64(member);
    while (sections.isFull) yield;
  }
}

function* writeLeases(state: SnapshotState): Generator<void, void> {
  const { sections, leases } = state;
  if (leases === undefined) return;
  sections.byte(ITEM.expiryToken);
  sections.integer(leases.expiryToken);
  for (let some = leases.read(LEASES_AT_A_TIME); some !== undefined; some = leases.read(LEASES_AT_A_TIME)) {
    for (const { id, ttl } of some) {
      sections.byte(ITEM.lease);
      sections.int64(id);
      sections.integer(ttl);
    }
    state.visited += LEASES_AT_A_TIME;
    if (state.visited >= RECORDS_PER_CHUNK) yield;
    while (sections.isFull) yield;
  }
}

function* writeChanges(state: SnapshotState, revision: number): Generator<void, void> {
  const { sections, store, toSort } = state;
  sections.byte(ITEM.listedRevision);
  sections.integer(revision);
  const changes = changesOf(store, revision);
  for (const { key, isDeletion } of revision === toSort ? [...changes].sort(byKey) : changes) {
    sections.byte(isDeletion ? ITEM.listedDeletion : ITEM.listedPut);
    sections.key(key);
    while (sections.isFull) yield;
  }
}

/** The hold keeps the changes in the history, even if their revision is compacted meanwhile. */
function* changesOf(store: KeyValueStore, revision: number): Generator<ListedChange, void> {
  for (const changes = store.changesFrom(revision); changes.revision === revision; changes.advance())
    yield { key: changes.key, isDeletion: changes.isDeletion };
}

/**
 * Visits the store's keys in order, up to the snapshot's last key. The hold ensures that none of the
 * snapshot's keys is removed meanwhile.
 */
function* recordsOf({ store, hold }: SnapshotState): Generator<KeyRecord, void> {
  for (let from = EMPTY_KEY; ; ) {
    const records = store.recordsFrom(from, RECORDS_AT_A_TIME);
    for (const record of records) {
      if (record.key > hold.lastKey) return;
      yield record;
    }
    const last = records.at(-1);
    if (last === undefined) return;
    from = keyAfter(last.key);
  }
}

/** Writes a key with its versions in the snapshot. Returns the number of versions. */
function* writeRecord(state: SnapshotState, record: KeyRecord): Generator<void, number> {
  const { sections, bounds, store } = state;
  let count = 0;
  for (const versions = store.versionsOf(record, bounds); ; ) {
    const version = versions.next();
    if (version === undefined) return count;
    if (count === 0) {
      sections.byte(ITEM.key);
      sections.key(record.key);
    }
    writeHead(sections, version);
    // A short value is copied before the next `yield`, so its memory need not be kept for the snapshot.
    if (version.length <= MAX_BORROWED_BYTES) sections.bytes(store.borrow(version));
    else yield* writeInSlices(sections, store.valueOf(version));
    while (sections.isFull) yield;
    count += 1;
  }
}

function* writeInSlices(sections: SectionWriter, value: Uint8Array): Generator<void, void> {
  for (let done = 0; done < value.length; done += sections.writeSlice(value, done))
    while (sections.isFull) yield;
}

/** Writes a version without its value, which may be longer than a section. */
function writeHead(sections: SectionWriter, version: KeyVersion): void {
  if (version.version === 0) {
    sections.byte(ITEM.deletion);
    sections.integer(version.modRevision);
    return;
  }
  sections.byte(version.lease === 0n ? ITEM.version : ITEM.leasedVersion);
  if (version.lease !== 0n) sections.int64(version.lease);
  sections.integer(version.modRevision);
  sections.integer(version.createRevision);
  sections.integer(version.version);
  sections.count(version.length);
}

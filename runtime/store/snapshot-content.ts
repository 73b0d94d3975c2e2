/** Parses the content of a snapshot into a store, checking each item against the store's invariants. */
import { DamagedSnapshotError } from '../base/errors.ts';
import { type ItemReader, readAuth } from './auth/auth-items.ts';
import { type ByteString, EMPTY_KEY } from './byte-string.ts';
import { ContentReader, type Waiting } from './content-reader.ts';
import type { LeaseTable } from './lease-table.ts';
import type { Announced, MachineState } from './machine-state.ts';
import { ITEM } from './snapshot-format.ts';
import type { Builder } from './store-builder.ts';
import { type Bounds, checkDeletion, checkVersion, NO_VERSION, type Version } from './version-rules.ts';

/** The size of each kind of version item, excluding its value. */
const HEAD_BYTES: ReadonlyMap<number, number> = new Map([
  [ITEM.version, 28],
  [ITEM.leasedVersion, 36],
  [ITEM.deletion, 8],
]);

/**
 * Uses generators, because an item may continue in the next section. For speed, an item that lies within one
 * section is read without creating another generator.
 */
export class SnapshotContent {
  readonly #input = new ContentReader();
  readonly #announced: Announced = new Map();
  readonly #alarms = new Set<bigint>();
  readonly #reading: Waiting;
  #state: MachineState | undefined;
  #keyCount = 0;
  #versionCount = 0;
  /** The offset of the current item. */
  #offset = 0;

  constructor(builderFor: (bounds: Bounds) => Builder) {
    this.#reading = this.#read(builderFor);
    this.#reading.next();
  }

  /** Undefined until the content is complete. */
  get state(): MachineState | undefined {
    return this.#state;
  }

  /** @throws DamagedSnapshotError */
  add(content: Uint8Array): void {
    this.#reading.next(content);
    if (this.#state !== undefined && !this.#input.isAtEnd) {
      throw new DamagedSnapshotError({
        offset: this.#input.offset,
        expected: 'nothing after the end of the content',
        actual: 'more',
      });
    }
  }

  *#read(builderFor: (bounds: Bounds) => Builder): Waiting {
    const bounds = yield* this.#readBounds();
    const store = builderFor(bounds);
    const afterAlarms = yield* this.#readAlarms(yield* this.#readAnnouncements());
    const afterLeases = yield* this.#readLeases(afterAlarms, store.leases);
    const [auth, firstKey] = yield* readAuth(this.#items, afterLeases);
    const afterKeys = yield* this.#readKeys(firstKey, store, bounds);
    yield* this.#readEnd(yield* this.#readListedRevisions(afterKeys, store, bounds));
    this.#state = { store: store.finish(), announced: this.#announced, alarms: this.#alarms, auth };
  }

  *#readBounds(): Waiting<Bounds> {
    const item = yield* this.#item();
    if (item !== ITEM.state) throw this.#wrongItem('the revisions of the store', item);
    yield* this.#input.wait(16);
    const revision = this.#input.double();
    const compactRevision = this.#input.double();
    this.#expect(Number.isSafeInteger(revision) && revision >= 1, 'a revision of at least 1', revision);
    const isCompactRevision =
      Number.isSafeInteger(compactRevision) && !Object.is(compactRevision, -0) && compactRevision >= -1;
    this.#expect(
      isCompactRevision && compactRevision <= revision,
      `a compact revision from -1 to ${revision}`,
      compactRevision,
    );
    return { revision, compactRevision };
  }

  /** Returns the kind of the next item. */
  *#readAnnouncements(): Waiting<number> {
    for (let last: ByteString | undefined; ; ) {
      const item = yield* this.#item();
      if (item !== ITEM.announcement) return item;
      const member = yield* this.#input.key();
      this.#expect(last === undefined || member > last, 'an id that sorts after the previous one', 'another');
      last = member;
      const name = yield* this.#input.key();
      yield* this.#input.wait(4);
      const clientUrls: ByteString[] = [];
      for (let left = this.#input.count(); left > 0; left--) clientUrls.push(yield* this.#input.key());
      this.#announced.set(member, { name, clientUrls });
    }
  }

  /** Returns the kind of the next item. */
  *#readAlarms(firstItem: number): Waiting<number> {
    let item = firstItem;
    for (let last = -1n; item === ITEM.alarm; item = yield* this.#item()) {
      yield* this.#input.wait(8);
      const member = this.#input.uint64();
      this.#expect(member > last, `an alarm of a server after ${last}`, `one of ${member}`);
      last = member;
      this.#alarms.add(member);
    }
    return item;
  }

  /** Returns the kind of the next item. */
  *#readLeases(firstItem: number, leases: LeaseTable): Waiting<number> {
    if (firstItem !== ITEM.expiryToken) return firstItem;
    yield* this.#input.wait(8);
    const token = this.#input.double();
    this.#expect(isCount(token), 'the last token for expired leases', token);
    leases.restore(token);
    let item = yield* this.#item();
    for (let last = 0n; item === ITEM.lease; item = yield* this.#item()) {
      yield* this.#input.wait(16);
      const [id, ttl] = [this.#input.uint64(), this.#input.double()];
      this.#expect(id > last, `a lease after ${last}`, `lease ${id}`);
      this.#expect(isCount(ttl) && ttl > 0, 'a TTL of at least 1', ttl);
      last = id;
      leases.grant(BigInt.asIntN(64, id), ttl);
    }
    return item;
  }

  /** Returns the kind of the next item. */
  *#readKeys(firstItem: number, store: Builder, bounds: Bounds): Waiting<number> {
    const input = this.#input;
    let last = EMPTY_KEY;
    let item = firstItem;
    while (item === ITEM.key) {
      const key = input.hasKey ? input.bufferedKey() : yield* input.key();
      this.#expect(key > last, 'a key that sorts after the previous one', 'another');
      last = key;
      store.key(key);
      this.#keyCount += 1;
      item = yield* this.#readVersions(store, bounds);
      this.#expect(store.hasLease, 'a lease that exists', 'another lease of the last version');
    }
    return item;
  }

  /** Returns the kind of the next item. */
  *#readListedRevisions(firstItem: number, store: Builder, bounds: Bounds): Waiting<number> {
    const input = this.#input;
    let item = firstItem;
    for (let first = Math.max(2, bounds.compactRevision); item === ITEM.listedRevision; ) {
      yield* input.wait(8);
      const revision = input.double();
      const isInOrder = Number.isSafeInteger(revision) && revision >= first && revision <= bounds.revision;
      this.#expect(isInOrder, `a revision from ${first} to ${bounds.revision}`, revision);
      first = revision + 1;
      const list = store.beginList(revision);
      item = yield* this.#item();
      for (; item === ITEM.listedPut || item === ITEM.listedDeletion; item = yield* this.#item()) {
        const key = input.hasKey ? input.bufferedKey() : yield* input.key();
        list.add({ key, isDeletion: item === ITEM.listedDeletion });
      }
      this.#expect(list.end(), `the changes of revision ${revision}`, 'others');
    }
    return item;
  }

  *#readEnd(item: number): Waiting {
    const input = this.#input;
    if (item !== ITEM.end) throw this.#wrongItem('a key or the end', item);
    yield* input.wait(16);
    for (const count of [this.#keyCount, this.#versionCount]) {
      const actual = input.double();
      this.#expect(Object.is(actual, count), `the count ${count}`, actual);
    }
  }

  /** Reads the versions of one key, at least one. Returns the kind of the next item. */
  *#readVersions(store: Builder, bounds: Bounds): Waiting<number> {
    const input = this.#input;
    const { keepsValues } = store;
    for (let before = NO_VERSION; ; this.#versionCount += 1) {
      if (input.isAtEnd) yield* input.wait(1);
      const item = this.#beginItem();
      const headBytes = HEAD_BYTES.get(item);
      if (headBytes === undefined) return this.#itemAfterKey(item, before);
      if (!input.has(headBytes)) yield* input.wait(headBytes);
      if (item === ITEM.deletion) {
        before = this.#deletionAfter(before, bounds);
        store.deletion(before.modRevision);
      } else {
        const lease = item === ITEM.leasedVersion ? this.#lease(store.leases) : 0n;
        before = this.#versionAfter(before, bounds);
        const length = input.count();
        const value = input.has(length)
          ? input.view(length, keepsValues)
          : yield* input.gather(length, keepsValues);
        store.version(before, lease, value);
      }
    }
  }

  /** A key has at least one version. */
  #itemAfterKey(item: number, lastVersion: Version): number {
    if (lastVersion === NO_VERSION) throw this.#wrongItem('a version of the key', item);
    return item;
  }

  #lease(leases: LeaseTable): bigint {
    const lease = BigInt.asIntN(64, this.#input.uint64());
    this.#expect(lease !== 0n && leases.isUsed, 'a version without a lease', `one with lease ${lease}`);
    return lease;
  }

  #versionAfter(before: Version, bounds: Bounds): Version {
    const input = this.#input;
    const version = {
      modRevision: input.double(),
      createRevision: input.double(),
      version: input.double(),
    };
    const expected = checkVersion(version, before, bounds);
    if (expected !== undefined) this.#expect(false, expected, describeVersion(version));
    return version;
  }

  #deletionAfter(before: Version, bounds: Bounds): Version {
    const modRevision = this.#input.double();
    const expected = checkDeletion(modRevision, before, bounds);
    if (expected !== undefined) this.#expect(false, expected, `a deletion at ${modRevision}`);
    return { modRevision, createRevision: 0, version: 0 };
  }

  get #items(): ItemReader {
    return {
      input: this.#input,
      next: () => this.#item(),
      must: (holds, expected, actual) => this.#expect(holds, expected, actual),
    };
  }

  *#item(): Waiting<number> {
    if (this.#input.isAtEnd) yield* this.#input.wait(1);
    return this.#beginItem();
  }

  #beginItem(): number {
    this.#offset = this.#input.offset;
    return this.#input.byte();
  }

  #expect(holds: boolean, expected: string, actual: string | number): void {
    if (!holds) throw new DamagedSnapshotError({ offset: this.#offset, expected, actual: `${actual}` });
  }

  #wrongItem(expected: string, item: number): DamagedSnapshotError {
    const actual = `an item of kind ${item}`;
    return new DamagedSnapshotError({ offset: this.#offset, expected, actual });
  }
}

const isCount = (value: number) => Number.isSafeInteger(value) && value >= 0 && !Object.is(value, -0);

function describeVersion({ modRevision, createRevision, version }: Version): string {
  return `version ${version} at ${modRevision} of a key that was created at ${createRevision}`;
}

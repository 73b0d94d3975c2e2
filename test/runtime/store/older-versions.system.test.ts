import fc from 'fast-check';
import { afterEach, expect, it, vi } from 'vitest';
import type { KeyRecord, KeyVersion } from '../../../runtime/store/key-record.ts';
import { KeyValueStore } from '../../../runtime/store/key-value-store.ts';
import { OlderVersions } from '../../../runtime/store/older-versions.ts';
import type { Hold, ReadView } from '../../../runtime/store/store-holds.ts';
import { del, key, put } from './kv-driver.ts';

const KEYS = ['a', 'b', 'c', 'd'];

const step = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      do: fc.constant('put' as const),
      keys: fc.constantFrom(1, 1, 2, 4),
      times: fc.oneof(fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 2000 })),
    }),
  },
  { weight: 2, arbitrary: fc.record({ do: fc.constant('delete' as const), key: fc.constantFrom(...KEYS) }) },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant('compact' as const), share: fc.double(bounds(0, 1)) }),
  },
  { weight: 3, arbitrary: fc.record({ do: fc.constant('sweep' as const), most: fc.nat(4000) }) },
  fc.record({ do: fc.constant('hold' as const) }),
  fc.record({ do: fc.constant('release' as const) }),
);
const steps = fc.array(step, { minLength: 5, maxLength: 30, size: 'max' });

function bounds(min: number, max: number) {
  return { min, max, noNaN: true };
}

/** A version as [revision, value]; without a value, it is a deletion. */
type Version = readonly [number, string | undefined];

/** A store beside a list of all versions that each key ever had. */
class ComparedStore {
  readonly #store = new KeyValueStore();
  readonly #versions = new Map(KEYS.map((name) => [name, [] as Version[]]));
  readonly #holds: Hold[] = [];

  take(step: typeof steps extends fc.Arbitrary<(infer Step)[]> ? Step : never): void {
    const store = this.#store;
    if (step.do === 'put') this.#put(KEYS.slice(0, step.keys), step.times);
    else if (step.do === 'delete') this.#delete(step.key);
    else if (step.do === 'compact') this.#compact(step.share);
    else if (step.do === 'sweep') store.sweep(step.most);
    else if (step.do === 'hold') this.#holds.push(store.hold());
    else if (this.#holds.length > 0) store.release(this.#holds.shift() as Hold);
  }

  /** Compares all versions that can be read now, or by a reader that began earlier. */
  check(): void {
    for (const readView of [this.#store.readView, ...this.#holds]) {
      for (const name of KEYS) this.#checkKey(name, readView);
    }
  }

  /** The size as if only readable versions had existed. */
  checkSize(): void {
    for (const hold of this.#holds.splice(0)) this.#store.release(hold);
    while (!this.#store.sweep(1000));
    const fresh = new KeyValueStore();
    const { readView } = this.#store;
    for (const [name, versions] of this.#versions) {
      for (const [, value] of visible(versions, readView)) apply(fresh, name, value);
    }
    expect(this.#store.size().bytesInUse).toBe(fresh.size().bytesInUse);
  }

  #put(names: readonly string[], times: number): void {
    for (let left = times; left > 0; left--) {
      for (const name of names) this.#change(name, `${name}${left}`);
    }
  }

  #delete(name: string): void {
    if (this.#versions.get(name)?.at(-1)?.[1] !== undefined) this.#change(name, undefined);
  }

  #change(name: string, value: string | undefined): void {
    apply(this.#store, name, value);
    this.#versions.get(name)?.push([this.#store.revision, value]);
  }

  #compact(share: number): void {
    const { revision, compactRevision } = this.#store;
    const to = compactRevision + Math.ceil((revision - compactRevision) * share);
    if (to > compactRevision) this.#store.compact(to);
  }

  #checkKey(name: string, readView: ReadView): void {
    const expected = visible(this.#versions.get(name) as Version[], readView);
    const [record] = this.#store.recordsFrom(key(name), 1);
    const found = record?.key === name ? this.#read(record, readView) : [];
    // Comparing texts is much faster.
    expect(found.join()).toBe(expected.join());
    const revisions = [
      readView.compactRevision,
      ...expected.map(([revision]) => revision),
      readView.revision,
    ];
    for (const revision of revisions.filter((each, at) => each > 0 && at % 97 < 3)) {
      const version = this.#store.versionAt(key(name), revision);
      const last = expected.findLast(([each]) => each <= revision);
      expect(version && this.#shown(version)).toEqual(last?.[1] === undefined ? undefined : last);
    }
  }

  #read(record: KeyRecord, readView: ReadView): Version[] {
    const versions = this.#store.versionsOf(record, readView);
    const found: Version[] = [];
    for (let next = versions.next(); next !== undefined; next = versions.next())
      found.push(this.#shown(next));
    return found;
  }

  #shown(version: KeyVersion): Version {
    const value = Buffer.from(this.#store.valueOf(version)).toString();
    return [version.modRevision, version.version === 0 ? undefined : value];
  }
}

function apply(store: KeyValueStore, name: string, value: string | undefined): void {
  store.begin();
  if (value === undefined) store.deleteRange(del(name));
  else store.put(put(name, value));
}

/** The version at the compaction, unless it is a deletion, and all later ones. */
function visible(versions: readonly Version[], { revision, compactRevision }: ReadView): Version[] {
  const compacted = versions.findLastIndex(([each]) => each <= compactRevision);
  const isDeleted = versions[compacted]?.[1] === undefined;
  return versions
    .slice(Math.max(0, isDeleted ? compacted + 1 : compacted))
    .filter(([each]) => each <= revision);
}

const keepsVersions = fc.property(steps, (steps) => {
  const compared = new ComparedStore();
  for (const step of steps) compared.take(step);
  compared.check();
  compared.checkSize();
  compared.check();
});

it('a store finds all readable versions of its keys, however many were added and freed', () => {
  fc.assert(keepsVersions, { numRuns: 15 });
});

afterEach(() => vi.restoreAllMocks());

it('a planted fault is found: a search that ends one version too early', () => {
  const { lastUpTo } = OlderVersions.prototype;
  vi.spyOn(OlderVersions.prototype, 'lastUpTo').mockImplementation(function early(
    this: OlderVersions,
    record,
    revision,
  ) {
    return this.before(lastUpTo.call(this, record, revision));
  });

  expect(fc.check(keepsVersions, { numRuns: 60, endOnFailure: true }).failed).toBe(true);
});

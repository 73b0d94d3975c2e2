/** Maps with readers that stall or abort, and with a store that fails. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { OutcomeUnknownError } from '../../../../runtime/base/errors.ts';
import { MapChanges } from '../../../../runtime/calls/maps/map-changes.ts';
import { type MapStore, openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { MainStore } from '../../../../runtime/node/thread/main-store.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type { KeyValue } from '../../../../runtime/store/results.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

const MEBIBYTE = 1024 * 1024;
const large = new Uint8Array(MEBIBYTE);

const eventOf = (kind: 'put' | 'delete', key: string, modRevision: number, value = large) => ({
  kind,
  pair: { key, value, modRevision } as KeyValue,
  previous: undefined,
});

it('buffers only a few values for a stalled reader, and none for keys created and then deleted', () => {
  let readCount = 0;
  const changes = new MapChanges();
  changes.begin(() => {
    readCount += 1;
    return large;
  });

  for (let key = 1; key <= 20; key += 1) changes.changes([eventOf('put', `kept/${key}`, key)]);
  for (let key = 21; key <= 99; key += 1)
    changes.changes([eventOf('put', `gone/${key}`, key), eventOf('delete', `gone/${key}`, key)]);

  expect(changes.count).toBe(20);
  while (changes.take() !== undefined);
  expect(readCount).toBe(16);
});

it('gives a slow reader the latest state, and never an older value than before', () => {
  const anyStep = fc.tuple(
    fc.constantFrom('put', 'put', 'delete', 'deliver', 'take'),
    fc.constantFrom(...'abcd'),
  );
  const padding = new Uint8Array(2 * MEBIBYTE);
  fc.assert(
    fc.property(fc.array(anyStep, { maxLength: 40, size: 'max' }), (steps) => {
      const store = new Map<string, number>();
      const seen = new Map<string, number>();
      const pending: ReturnType<typeof eventOf>[] = [];
      // The length of a value identifies its revision.
      const valueAt = (revision: number) => padding.subarray(revision);
      const changes = new MapChanges();
      changes.begin((key, at) => (store.get(key) === at ? valueAt(at) : undefined));
      const take = () => {
        const change = changes.take();
        if (change?.value === null) seen.delete(change.key);
        else if (change !== undefined) {
          expect(padding.length - change.value.length).toBeGreaterThan(seen.get(change.key) ?? -1);
          seen.set(change.key, padding.length - change.value.length);
        }
      };

      for (const [revision, [kind, key]] of steps.entries()) {
        if (kind === 'take') take();
        else if (kind === 'deliver') changes.changes(pending.splice(0));
        else pending.push(eventOf(kind, key, revision, valueAt(revision)));
        if (kind === 'put') store.set(key, revision);
        if (kind === 'delete') store.delete(key);
      }
      changes.changes(pending);
      while (changes.count > 0) take();

      expect(seen).toEqual(store);
    }),
  );
});

it('watches a map that is larger than the queue of its reader', async () => {
  const cluster = await electedCluster(1);
  const map = openMap<string>(cluster.node('n1'), 'large');
  const keys = [...'abcdef'];
  const written = Promise.all(keys.map((key) => map.set(key, key.repeat(MEBIBYTE))));
  for (let round = 0; round < 5; round += 1) await cluster.settle();
  await written;

  const watch = map.watch();
  const found = Promise.all(keys.map(() => watch.next().then(({ value }) => value?.value?.at(-1))));
  await cluster.settle();

  expect(await found).toEqual(keys);
});

it('requests no more changes from the node’s thread than the reader can buffer', async () => {
  let count = 0;
  const nextChanges = async () => (count++ < 100 ? [{ key: `${count}` as ByteString, value: large }] : null);
  const store = new MainStore(nextChanges as never, nextChanges as never, undefined as never);

  store.follow({ key: '' as ByteString, rangeEnd: '' as ByteString }, new MapChanges());
  await new Promise((resolve) => setImmediate(resolve));

  expect(count).toBe(4);
});

const mapWith = (store: Partial<MapStore>) => openMap<number>({ sharedStore: store as MapStore }, 'any');

it('stops watching on abort, even if the reader never reads again', async () => {
  let isClosed = false;
  const map = mapWith({
    follow({ key }, reader) {
      reader.changes([eventOf('put', `${key}a`, 1, Uint8Array.of(0x31))]);
      const close = () => {
        isClosed = true;
      };
      return { close };
    },
  });
  const abort = new AbortController();
  await map.watch({ signal: abort.signal }).next();

  abort.abort();

  expect(isClosed).toBe(true);
});

it('does not report a rejected delete as a missing key', async () => {
  const map = mapWith({ change: async () => ({ kind: 'refused', refusal: 'malformed' }) });

  await expect(map.delete('a')).rejects.toThrow(/refused/);
});

it('does not report the unknown outcome of other updates for an update that has thrown', async () => {
  const map = mapWith({
    read: async () => ({ kind: 'range', revision: 1, kvs: [], count: 0, more: false }),
    change: () => Promise.reject(new OutcomeUnknownError('Lost.')),
  });

  const results = await Promise.allSettled(
    [() => 1, () => 2, () => Number.NaN].map((next) => map.update('a', next)),
  );

  expect(results.map((result) => 'reason' in result && result.reason.outcome)).toEqual([
    'unknown',
    'unknown',
    'refused',
  ]);
});

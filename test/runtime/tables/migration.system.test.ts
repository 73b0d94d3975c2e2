/** A migration between two shards survives a crash of its leader at any point. */

import { EventEmitter, once } from 'node:events';
import { describe, expect, it } from 'vitest';
import { textOfBytes } from '../../../runtime/calls/store-keys.ts';
import type { MemberStore } from '../../../runtime/member/member-store.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { deletion, put } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { migrate } from '../../../runtime/tables/migration.ts';
import { cancel, deleteStrayRows } from '../../../runtime/tables/migration-commands.ts';
import { ShardClient } from '../../../runtime/tables/shard-client.ts';
import { changeIf, initializeShard, rowKey, watchState } from '../../../runtime/tables/shard-state.ts';
import { includes } from '../../../runtime/tables/table-record.ts';
import { eventually } from '../../product/server/eventually.ts';
import { OpenedHosts } from '../groups/opened-hosts.ts';
import { skipIdleTime } from '../node/system/quick-environment.ts';
import { leading, migrationOf, places, rowsIn, stateOf, write } from './migrated-shards.ts';

skipIdleTime();

function replacingChange(real: MemberStore, change: MemberStore['change']): MemberStore {
  return replacing(real, { change });
}

function replacing(real: MemberStore, methods: Partial<MemberStore>): MemberStore {
  return new Proxy(real, {
    get: (_, name) => {
      if (name in methods) return Reflect.get(methods, name);
      const value = Reflect.get(real, name, real) as unknown;
      return typeof value === 'function' ? value.bind(real) : value;
    },
  });
}

/** The leader of the source crashes after this many commands, to either shard. */
class EndingLeader {
  #changesLeft: number;

  constructor(changes: number) {
    this.#changesLeft = changes;
  }

  store(real: MemberStore): MemberStore {
    return replacingChange(real, async (command) => {
      const answer = await real.change(command);
      this.#changesLeft -= 1;
      if (this.#changesLeft <= 0) throw new Error('The leader has ended.');
      return answer;
    });
  }
}

const hosts = OpenedHosts.forFile();
let opened = 0;

/** Two shards. The first one owns the whole key range. */
async function openParts(): Promise<readonly [MemberStore, MemberStore]> {
  opened += 2;
  const [[first], [second]] = await Promise.all(
    [opened - 1, opened].map((number) => hosts().group(`part ${number}`)) as [
      Promise<RaftNode[]>,
      Promise<RaftNode[]>,
    ],
  );
  const parts = [first?.sharedStore, second?.sharedStore] as [MemberStore, MemberStore];
  await initializeShard(parts[0], places);
  await initializeShard(parts[1], null);
  return parts;
}

it.each([
  ['all places', places],
  ['the last places', { start: 'row 3' as ByteString, end: null }],
])('resumes after a leader crash at any command, with %s, in both directions', async (_, moved) => {
  const parts = await openParts();
  const written = ['a row', 'row 3'];
  for (const row of written) expect(await write(parts, row)).toBe(1);
  const kept = moved.start === places.start ? null : { start: places.start, end: moved.start };
  let wasEnded = true;

  for (let changes = 1; wasEnded; changes += 1) {
    const isBack = changes % 2 === 0;
    const [from, to] = isBack ? [parts[1], parts[0]] : parts;
    const migration = { ...migrationOf(changes), places: moved };
    const ending = new EndingLeader(changes);
    const first = {
      migration,
      source: ending.store(from),
      target: ending.store(to),
      ...leading,
    };
    wasEnded = await migrate(first).then(
      () => false,
      () => true,
    );
    const place = `row ${changes}`;
    const answering = await write(parts, place);
    if (answering === 1 && !written.includes(place)) written.push(place);

    expect(answering).toBeLessThanOrEqual(1);
    expect(await migrate({ migration, source: from, target: to, ...leading })).toBe(true);
    const after = isBack ? [places, null] : [kept, moved];
    expect([(await stateOf(parts[0])).places, (await stateOf(parts[1])).places]).toEqual(after);
    const isIn = (part: number) => (row: string) => includes(after[part] ?? null, row);
    const rows = written.toSorted();
    expect([await rowsIn(parts[0]), await rowsIn(parts[1])]).toEqual([
      rows.filter(isIn(0)),
      rows.filter(isIn(1)),
    ]);
    expect(changes).toBeLessThan(20);
  }
});

it('succeeds if two leaders run it at the same time, while clients write', async () => {
  const parts = await openParts();
  const written: string[] = [];
  let number = 1;
  // Each attempt fences the other leader's, until the former leader learns that it was deposed.
  const until = async (source: MemberStore, target: MemberStore, attempts = Number.POSITIVE_INFINITY) => {
    for (let left = attempts; left > 0; left -= 1)
      if (await migrate({ migration: migrationOf(number), source, target, ...leading })) return;
  };

  for (; number <= 6; number += 1) {
    const [from, to] = number % 2 === 1 ? parts : [parts[1], parts[0]];
    let isDone = false;
    const client = async () => {
      for (let at = 0; !isDone; at += 1) {
        const row = `row ${number}.${String(at).padStart(4, '0')}`;
        const answering = await write(parts, row);
        expect(answering).toBeLessThanOrEqual(1);
        if (answering === 1) written.push(row);
      }
    };
    const writing = client();
    await Promise.all([until(from, to, number), until(from, to)]);
    isDone = true;
    await writing;

    expect([await rowsIn(from), await rowsIn(to)]).toEqual([[], written.toSorted()]);
  }
});

it('is not disturbed by a former leader that was paused while copying', async () => {
  const parts = await openParts();
  const [source, target] = parts;
  const rows = Array.from({ length: 300 }, (_, at) => `row ${String(at).padStart(3, '0')}`);
  for (const row of rows) expect(await write(parts, row)).toBe(1);
  const events = new EventEmitter();
  const [paused, resumed] = [once(events, 'paused'), once(events, 'resumed')];
  let changes = 0;
  const slowTarget = replacingChange(target, async (command) => {
    changes += 1;
    if (changes === 4) {
      events.emit('paused');
      await resumed;
    }
    return target.change(command);
  });
  const earlier = migrate({
    migration: migrationOf(1),
    source,
    target: slowTarget,
    ...leading,
  });
  await paused;

  expect(await migrate({ migration: migrationOf(1), source, target, ...leading })).toBe(true);
  await changeIf(target, [], [deletion(rowKey('row 299' as ByteString))]);
  events.emit('resumed');
  await earlier;

  expect([await rowsIn(source), await rowsIn(target)]).toEqual([[], rows.slice(0, -1)]);
});

async function writeRows(store: MemberStore, rows: readonly (readonly [place: string, bytes: number])[]) {
  for (let at = 0; at < rows.length; at += 100) {
    const puts = rows
      .slice(at, at + 100)
      .map(([place, bytes]) => put(rowKey(place as ByteString), new Uint8Array(bytes)));
    expect((await changeIf(store, [], puts)).succeeded).toBe(true);
  }
}

const manyRows = (name: string, count: number) =>
  Array.from({ length: count }, (_, at) => [`${name} ${String(at).padStart(4, '0')}`, 1] as const);

it('blocks writers for only one command on each shard', async () => {
  const [source, target] = await openParts();
  await writeRows(source, manyRows('row', 1100));
  const sealed = JSON.stringify({ places: null, handover: 1 });
  /** The commands since the source was asked to seal. */
  const commands: string[] = [];
  const deleted: number[] = [];
  const noting = (name: string, store: MemberStore) =>
    replacingChange(store, async (command) => {
      const [first] = command.kind === 'txn' ? command.success : [];
      const isSeal = name === 'source' && first?.kind === 'put' && textOfBytes(first.value) === sealed;
      // The last writes before the seal.
      if (isSeal) await writeRows(source, manyRows('last', 150));
      if (isSeal || commands.length > 0) commands.push(name);
      const answer = await store.change(command);
      const [result] = answer.kind === 'txn' ? answer.answers : [];
      if (result?.kind === 'deleteRange' && name === 'source') deleted.push(result.deleted);
      return answer;
    });
  const run = { migration: migrationOf(1), ...leading };

  expect(await migrate({ ...run, source: noting('source', source), target: noting('target', target) })).toBe(
    true,
  );

  expect(commands.slice(0, 3)).toEqual(['source', 'target', 'source']);
  expect(deleted).toEqual([250, 250, 250, 250, 250]);
  expect((await stateOf(target)).places).toEqual(places);
  expect(await rowsIn(target)).toHaveLength(1250);
});

it.each([30, 300, 1800])(
  'terminates if clients that are not held back change %i rows per round',
  async (changed) => {
    const [source, target] = await openParts();
    const rows = manyRows('row', Math.max(900, changed));
    await writeRows(source, rows);
    const writes = { open: 0, most: 0, count: 0 };
    let changing: Promise<unknown> = Promise.resolve();
    const busy = replacingChange(target, async (command) => {
      if (writes.count++ > 200) throw new Error('The old part never stops answering.');
      const isFirst = writes.open++ === 0;
      writes.most = Math.max(writes.most, writes.open);
      const changeRows = async () =>
        (await stateOf(source)).places && writeRows(source, rows.slice(0, changed));
      if (isFirst) changing = changeRows();
      await changing;
      return await target.change(command).finally(() => writes.open--);
    });

    expect(await migrate({ migration: migrationOf(1), ...leading, source, target: busy })).toBe(true);

    expect(writes.most).toBe(Math.min(rows.length / 100, 16));
    expect(await rowsIn(target)).toHaveLength(rows.length);
  },
);

it('copies values that together exceed the size of one command', async () => {
  const [source, target] = await openParts();
  const rows = [
    ['a small one', 200_000],
    ['the largest one', 4_190_000],
  ] as const;
  for (const row of rows) await writeRows(source, [row]);

  expect(await migrate({ migration: migrationOf(1), source, target, ...leading })).toBe(true);

  expect([await rowsIn(source), await rowsIn(target)]).toEqual([[], rows.map(([place]) => place)]);
});

it('needs no extra read if the local replica knows that the target owns the range', async () => {
  const [source, target] = await openParts();
  const client = new ShardClient(replacing(target, { read: () => new Promise(() => undefined) }));
  let known = 0;
  watchState(target, (state) => {
    client.updateState(state);
    known += 1;
  });
  await eventually('the host knows the first state', () => known === 1);
  const answer = client.change('row', put(rowKey('row' as ByteString), new Uint8Array(1)));

  expect(await migrate({ migration: migrationOf(1), source, target, ...leading })).toBe(true);

  expect(await answer).toMatchObject({ response: { kind: 'put' }, owned: places });
});

it('keeps the range of a merge target that has not initialized itself yet', async () => {
  const [source] = await openParts();
  const target = (await hosts().group('uninitialized'))[0]?.sharedStore as MemberStore;
  const targetRange = { start: '' as ByteString, end: places.start };

  expect(await migrate({ ...leading, migration: migrationOf(1), source, target, targetRange })).toBe(true);

  expect((await initializeShard(target, targetRange)).places).toEqual({ start: '', end: null });
});

describe('a migration that is to be cancelled', () => {
  const rows = ['row 1', 'row 2'];

  async function openFilledShards() {
    const parts = await openParts();
    for (const row of rows) expect(await write(parts, row)).toBe(1);
    const outcomes: string[] = [];
    const record = async (outcome: string) => outcomes.push(outcome);
    const [source, target] = parts;
    return {
      source,
      target,
      outcomes,
      run: { ...leading, migration: migrationOf(1), source, target, record },
    };
  }

  it('does not wait for a target that never responds', async () => {
    const { source, target, outcomes, run } = await openFilledShards();
    const silent = replacingChange(target, () => new Promise(() => undefined));

    expect(await migrate({ ...run, target: silent, cancellation: Promise.resolve() })).toBe(true);

    expect(outcomes).toEqual(['cancelled']);
    expect(await stateOf(source)).toMatchObject({ places, handover: 0 });
  });

  it('is cancelled or completed, depending on how far a crashed leader got, and loses no row', async () => {
    const seen = new Set<string>();

    for (let changes = 1; !seen.has('completed'); changes += 1) {
      const { source, target, outcomes, run } = await openFilledShards();
      const ending = new EndingLeader(changes);
      await expect(
        migrate({ ...run, source: ending.store(source), target: ending.store(target) }),
      ).rejects.toThrow();
      const isSealed = (await stateOf(source)).handover === 1;
      expect(await migrate({ ...run, cancellation: Promise.resolve() })).toBe(true);

      const [owner, other] = isSealed ? [target, source] : [source, target];
      expect(outcomes).toEqual([isSealed ? 'completed' : 'cancelled']);
      expect([(await stateOf(owner)).places, (await stateOf(other)).places]).toEqual([places, null]);
      expect(await rowsIn(owner)).toEqual(rows);
      seen.add(outcomes[0] as string);
    }

    expect([...seen]).toEqual(['cancelled', 'completed']);
  });

  it('cannot be completed by a deposed leader, even after a later migration has raised the epoch', async () => {
    const { source, target, outcomes, run } = await openFilledShards();
    const [, third] = await openParts();
    await migrate({ ...run, cancellation: Promise.resolve() });
    const later = { ...migrationOf(2), places: { start: 'row 2' as ByteString, end: null } };
    await migrate({ ...run, migration: later, target: third });

    expect(await migrate(run)).toBe(true);

    expect(outcomes).toEqual(['cancelled', 'completed', 'cancelled']);
    expect([(await stateOf(target)).places, await rowsIn(source)]).toEqual([null, ['row 1']]);
  });

  it('leaves rows in the target of a merge, which deletes them unless a later merge has begun', async () => {
    const { source, target, run } = await openFilledShards();
    const tail = { start: 'row 2' as ByteString, end: null };
    await migrate({ ...run, migration: { ...migrationOf(1), places: tail } });
    const merge = { ...run, migration: { ...migrationOf(2), places: tail }, source: target, target: source };
    await cancel(target, merge.migration);
    await migrate(merge);
    expect(await rowsIn(source)).toEqual(rows);

    expect([await deleteStrayRows(source, 1), await rowsIn(source)]).toEqual([false, rows]);
    expect([await deleteStrayRows(source, 2), await rowsIn(source)]).toEqual([true, ['row 1']]);

    expect([await migrate(merge), await rowsIn(source)]).toEqual([false, ['row 1']]);
  });
});

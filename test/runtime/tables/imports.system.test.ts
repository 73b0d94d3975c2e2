/** Writers that are faster than a migration are slowed down, and no call fails. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { SharedStore } from '../../../runtime/calls/shared-store.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { SHARD_GROUP_PREFIX } from '../../../runtime/tables/host-tables.ts';
import { GrowthLimit } from '../../../runtime/tables/shard-load.ts';
import { INCOMING } from '../../../runtime/tables/shard-state.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

const NAMES = ['h1', 'h2', 'h3'];
const MIB = 2 ** 20;
const keyOf = (row: number) => `${100_000 + row}`;

/** The shard has its leader on h1, a follower on h2, and no replica on h3. */
async function openImport(writer: string, rowBytes: number, partBytes = 64 * MIB) {
  const hosts = new VirtualHosts(NAMES);
  const close = () => Promise.all(NAMES.map((id) => hosts.host(id).close()));
  onTestFinished(async () => void (await hosts.settle(close())));
  await hosts.table('rows', { splitBy: 'range', keepTogether: '/', copies: 2, partBytes });
  const table = await hosts.settle(
    openTable<string>(hosts.host(writer), 'rows', { splitBy: 'range', keepTogether: '/' }),
  );
  const value = 'x'.repeat(rowBytes);
  let rows = 0;
  const importWhile = async (goesOn: (bytes: number) => boolean) => {
    while (goesOn(rows * rowBytes))
      await Promise.all(Array.from({ length: MIB / 4 / rowBytes }, () => table.set(keyOf(rows++), value)));
    return rows * rowBytes;
  };
  return { hosts, table, importWhile };
}

/** Lets the commands of migrations share a slow link to their target. */
function slowDownCopies(hosts: VirtualHosts, bytesPerMs: number): void {
  const { clock } = hosts.host('h1');
  const { change } = SharedStore.prototype;
  let freeAtMs = 0;
  const spy = vi.spyOn(SharedStore.prototype, 'change');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(async function (this: SharedStore, command, abort) {
    if (command.kind === 'txn' && command.comparisons[0]?.key === INCOMING) {
      freeAtMs = Math.max(freeAtMs, clock.nowMs()) + encodeRequest(command).length / bytesPerMs;
      await new Promise<void>((resolve) => clock.startTimer(freeAtMs - clock.nowMs(), resolve));
    }
    return await change.call(this, command, abort);
  });
}

it.each([
  ['the leader', 2048, 'h1'],
  ['a follower', 131_072, 'h2'],
  ['a host without a replica', 8192, 'h3'],
])('a split slows down an import through %s with rows of %i bytes', async (_, rowBytes, writer) => {
  const { hosts, table, importWhile } = await openImport(writer, rowBytes);
  await hosts.settle(importWhile((bytes) => bytes < 3 * MIB));
  slowDownCopies(hosts, 700);
  const { clock } = hosts.host(writer);
  let longestReadMs = 0;
  const read = async () => {
    for (let startMs = clock.nowMs(); table.parts.length === 1; startMs = clock.nowMs()) {
      await table.get(keyOf(1));
      longestReadMs = Math.max(longestReadMs, clock.nowMs() - startMs);
    }
  };

  const importing = importWhile((bytes) => table.parts.length === 1 && bytes < 24 * MIB);
  const [importedBytes] = await hosts.settle(Promise.all([importing, read(), table.split(keyOf(1))]));

  expect(longestReadMs).toBeLessThan(1000);
  expect(importedBytes).toBeLessThan(24 * MIB);
});

it('a host whose replica does not catch up reads from another', async () => {
  const { hosts, table } = await openImport('h2', 1);
  await hosts.settle(table.set('row', 'value'));
  for (const [name, { sharedStore }] of hosts.host('h2').openNodes)
    if (name.startsWith(SHARD_GROUP_PREFIX)) sharedStore.read = () => new Promise(() => undefined);
  const { clock } = hosts.host('h2');
  const startMs = clock.nowMs();

  expect(await hosts.settle(table.get('row'))).toBe('value');
  expect(clock.nowMs() - startMs).toBeGreaterThanOrEqual(1000);
});

it('a shard with ascending keys keeps three quarters of partBytes', async () => {
  const { hosts, table, importWhile } = await openImport('h1', 8192, MIB);

  await hosts.settle(importWhile((bytes) => bytes < MIB));
  await hosts.pass(5000);

  // With its overhead, a row takes about 8,440 bytes.
  expect(table.parts).toEqual(['', keyOf(93)]);
});

it('writers wait for the split of a growing shard, but not for ever', async () => {
  const { hosts, table } = await openImport('h1', MIB, MIB);
  const { clock } = hosts.host('h1');
  const seconds: number[] = [];
  // The shard then has no split key left.
  await hosts.settle(table.split('inseparable/'));

  for (let row = 0; row < 12; row += 1) {
    const startMs = clock.nowMs();
    await hosts.settle(table.set(`inseparable/${row}`, 'x'.repeat(MIB)));
    seconds.push(Math.round((clock.nowMs() - startMs) / 1000));
  }

  expect([seconds[0], Math.max(...seconds), seconds.at(-1)]).toEqual([0, 3, 0]);
});

/** Moves a shard to h3 that has outgrown `partBytes`, and cannot be split. */
async function timeMove(beforeMove = () => {}) {
  const { hosts, table } = await openImport('h1', MIB);
  const { clock } = hosts.host('h1');
  for (let row = 0; row < 8; row += 1) await hosts.settle(table.set(`inseparable/${row}`, 'x'.repeat(MIB)));
  await hosts.settle(table.configure({ partBytes: MIB }));
  const timeOf = async (call: Promise<unknown>, startMs = clock.nowMs()) =>
    await hosts.settle(call.then(() => clock.nowMs() - startMs));
  beforeMove();
  return { moveMs: await timeOf(table.move('inseparable/', ['h3'])), timeOf, table };
}

it('the rows that a shard has received in a move do not hold back its writers', async () => {
  const { table, timeOf } = await timeMove();

  expect(await timeOf(table.set('inseparable/new', 'x'))).toBeLessThan(500);
});

it('a copy is not held back, even by a host that thinks the target waits for a split', async () => {
  const spy = vi.spyOn(GrowthLimit.prototype, 'isExceeded');
  onTestFinished(() => spy.mockRestore());

  const { moveMs } = await timeMove(() => spy.mockReturnValue(true));

  expect(moveMs).toBeLessThan(3000);
});

/** Hosts of the previous release are replaced one by one, and back until the table version has risen. */

import { expect, it } from 'vitest';
import type { NodeId } from '../../../generated/vocabulary.ts';
import { openMachine } from '../../../runtime/member/machines/open-machine.ts';
import { openMap } from '../../../runtime/member/maps/shared-map.ts';
import type { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { buildReleasedProgram } from '../../../tools/verification/torture/released-program.ts';
import { OpenedHosts, whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { inventory } from '../../runtime/member/machines/inventory.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { Journal } from '../server/opened-nodes.ts';
import { releasedHostSource } from './released-source.ts';

interface Library {
  readonly openHost: typeof openHost;
  readonly openTable: typeof openTable;
}

const MEBIBYTE = 2 ** 20;
const NAMES = ['h1', 'h2', 'h3'] as const;

let library: Library | undefined;

async function releasedLibrary(): Promise<Library> {
  library ??= await import(await buildReleasedProgram(releasedHostSource, newDirectory(), 'hosts.ts'));
  return library as Library;
}

/** A cluster that the present build has founded would start at the latest version. */
async function upgradeFromRelease(hosts: OpenedHosts): Promise<void> {
  for (const name of NAMES) await hosts.startWith((await releasedLibrary()).openHost, name);
  await hosts.close();
  await hosts.reopen();
}

it('hosts go back to the previous release until a call needs the new version, which locks it out', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped({ machineVersionDelayMs: 2 ** 30 });
  const start = async (name: (typeof NAMES)[number], isOld: boolean) => {
    await hosts.stop(name);
    const host = await (isOld ? hosts.startWith(released.openHost, name) : hosts.start(name));
    const open = isOld ? released.openTable : openTable;
    return await whenPossible(() => open<string>(host, 'shop', { splitBy: 'range' }));
  };
  await Promise.all(NAMES.map((name) => start(name, true)));
  const written: string[] = [];
  const replace = async (name: (typeof NAMES)[number], isOld: boolean) => {
    const table = await start(name, isOld);
    // Enough for a snapshot of the shard, which the other version must then read.
    await whenPossible(() => table.set(`key ${written.length}`, 'x'.repeat(300_000)));
    written.push(`key ${written.length}`);
    for (const key of written) expect(await whenPossible(() => table.get(key))).toHaveLength(300_000);
  };

  for (const name of NAMES) await replace(name, false);
  await replace('h1', true);
  await expect(dropTable(hosts.host('h2'), 'other')).rejects.toThrow('replace the binary of h1');
  await replace('h1', false);
  await whenPossible(() => dropTable(hosts.host('h2'), 'other'));
  await expect.poll(() => hosts.host('h1').versions.current).toBe(2);

  await expect(start('h1', true)).rejects.toMatchObject({ name: 'OutdatedStorageError' });
  await replace('h1', false);
});

it('a host of the previous release serves its tables while the others share a map', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped();
  const old = await hosts.startWith(released.openHost, 'h1');
  const [user, other] = [await hosts.start('h2'), await hosts.start('h3')];
  const [table] = await Promise.all([
    whenPossible(() => released.openTable<number>(old, 'shop', { splitBy: 'range' })),
    ...[user, other].map((host) => whenPossible(() => openTable(host, 'shop', { splitBy: 'range' }))),
  ]);

  await whenPossible(() => openMap<number>(user, 'prices').set('pear', 3));
  await whenPossible(() => table.set('pear', 12));

  expect(await whenPossible(() => table.get('pear'))).toBe(12);
  expect(await whenPossible(() => openMap(other, 'prices').get('pear'))).toBe(3);
});

it('all hosts can go back to the previous release after they have recorded the shared group', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped({ machineVersionDelayMs: 2 ** 30 });
  const startAll = async (isOld: boolean) => {
    await hosts.close();
    for (const name of NAMES) await (isOld ? hosts.startWith(released.openHost, name) : hosts.start(name));
    const open = isOld ? released.openTable : openTable;
    const openOn = (name: (typeof NAMES)[number]) =>
      whenPossible(() => open<number>(hosts.host(name), 'shop', { splitBy: 'range' }));
    const [table] = await Promise.all([openOn('h1'), openOn('h2'), openOn('h3')]);
    return table;
  };
  const recordedVoters = async () => (await HostTables.of(hosts.host('h3'))).directory.sharedVoters;
  await startAll(true);
  await startAll(false);
  await whenPossible(() => openMap<number>(hosts.host('h1'), 'prices').set('pear', 3));
  await expect.poll(recordedVoters).toEqual(NAMES);

  const old = await startAll(true);
  await whenPossible(() => old.set('pear', 12));
  await whenPossible(() => released.openTable(hosts.host('h1'), 'toys', { splitBy: 'range' }));
  const table = await startAll(false);

  expect(await whenPossible(() => table.get('pear'))).toBe(12);
  expect(await whenPossible(() => openMap(hosts.host('h2'), 'prices').get('pear'))).toBe(3);
  await expect.poll(recordedVoters).toEqual(NAMES);
});

it('a host accepts no command that the previous release could not read, until the version has risen', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped();
  const peers = hosts.peersOf('h1');
  await hosts.startWith(released.openHost, 'h1', peers);
  await hosts.stop('h1');
  const upgraded = await hosts.start('h1', peers, { machineVersionDelayMs: 2 ** 30 });
  const group = await upgraded.openGroup('large', { stateMachine: new Journal() });
  const largest = new Uint8Array(4 * MEBIBYTE).fill(120);

  await expect(group.propose(largest.subarray(255))).rejects.toMatchObject({ name: 'RequestTooLargeError' });
  await group.propose(largest.subarray(256));
  await hosts.stop('h1');
  const rolledBack = await hosts.startWith(released.openHost, 'h1', peers);
  await rolledBack.openGroup('large', { stateMachine: new Journal() });
  await hosts.stop('h1');

  const host = await hosts.start('h1', peers);
  await openTable(host, 'shop', { splitBy: 'range' });
  await expect.poll(() => host.versions.current).toBe(2);
  await (await host.openGroup('large', { stateMachine: new Journal() })).propose(largest);
});

it('a table of the previous release keeps its replicas if it is opened without copies', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped();
  const peers = hosts.peersOf('h1');
  const old = await hosts.startWith(released.openHost, 'h1', peers);
  await whenPossible(() => released.openTable(old, 'shop', { splitBy: 'range', copies: 1 }));
  await hosts.stop('h1');
  const host = await hosts.start('h1', peers);

  await whenPossible(() => openTable(host, 'shop', { splitBy: 'range' }));

  expect((await tablesStatus(host)).tables).toMatchObject([{ copies: 1 }]);
});

it.each(['h1', 'h3'] as const)(
  'a host of the previous release that has no table and knows only %s keeps the version from rising',
  async (known) => {
    const released = await releasedLibrary();
    const hosts = await OpenedHosts.stopped({ machineVersionDelayMs: 2 ** 30 });
    await upgradeFromRelease(hosts);
    await whenPossible(() => hosts.table('shop', { splitBy: 'range' }));
    await hosts.join(known, released.openHost);
    await expect.poll(() => hosts.host(known).links.isReachable('h4' as NodeId)).toBe(true);
    const drop = () => dropTable(hosts.host('h1'), 'other');

    await expect.poll(() => drop().catch(String)).toContain('replace the binary of h4');
    await hosts.stop('h4');
    await hosts.join(known);

    await whenPossible(drop);
  },
);

it('a host of the previous release that has only groups blocks typed commands', async () => {
  const released = await releasedLibrary();
  const hosts = await OpenedHosts.stopped({ machines: [inventory], machineVersionDelayMs: 2 ** 30 });
  await upgradeFromRelease(hosts);
  await hosts.join('h1', released.openHost);
  await expect.poll(() => hosts.host('h1').links.isReachable('h4' as NodeId)).toBe(true);
  const discard = () => openMachine(hosts.host('h1'), inventory).commands.discard('pear');

  await expect.poll(() => discard().catch(String)).toContain('replace the binary of h4');
  await hosts.stop('h4');
  await hosts.join('h1');

  await whenPossible(discard);
});

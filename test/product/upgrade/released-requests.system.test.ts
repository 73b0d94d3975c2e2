/** The requests that 0.6.0 sends, or expects, in a form that this build does not need. */

import { existsSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { TableRelay } from '../../../runtime/node/client-port/table-relay.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { DEFAULT_PAGE_BYTES } from '../../../runtime/store/page-query.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { all } from '../../runtime/actors/opened-actors.ts';
import { OpenedHosts, whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { ADMIN_SECRET, newFile } from '../backup/library-cluster.ts';
import { RaftchartProcess } from '../command-line/raftchart-process.ts';
import { loadRelease } from './released-source.ts';

const { library: released } = await loadRelease();

// @compat 0.6.0 It wraps a descending page in a transaction.
it('the reverse scan of a released client gets limited pages, and keeps its revision after a move', async () => {
  const hosts = await OpenedHosts.stopped();
  const listen = `127.0.0.1:${await freePortRun(1)}`;
  await Promise.all([
    hosts.start('h1', undefined, { clients: { listen } }),
    hosts.start('h2'),
    hosts.start('h3'),
  ]);
  const [table] = await hosts.table<string>('files', { splitBy: 'range', copies: 1 });
  const [keys, value] = [[...'abcdef'], 'x'.repeat(DEFAULT_PAGE_BYTES / 4)];
  const client = released.client.connect({ endpoints: [listen] });
  onTestFinished(() => client.close({ timeoutMs: 0 }));
  const relay = vi.spyOn(TableRelay.prototype, 'relay');
  onTestFinished(() => relay.mockRestore());

  // After a timeout, a scan may rightly give up its revision. So all steps are repeated together.
  const rest = await whenPossible(async () => {
    await table.move('a', ['h2']);
    await Promise.all(keys.map((key) => table.set(key, value)));
    const scan = (await released.client.openTable<string>(client, 'files')).entries({ reverse: true });
    await scan.next();
    await table.move('a', ['h3']);
    await (await HostTables.of(hosts.host('h1'))).directory.refresh();
    await table.set('a', 'later');
    return await all(scan);
  });

  expect(rest.map((row) => [row.key, row.value.length])).toEqual(
    [...'edcba'].map((key) => [key, value.length]),
  );
  const sizes = relay.mock.settledResults.map((result) => result.value?.length ?? 0);
  expect(Math.max(...sizes)).toBeLessThan(DEFAULT_PAGE_BYTES);
});

// @compat 0.6.0 It needs `checksGroups` for this.
it('raftchart admin saves what a released host has, although a group is missing', async () => {
  const [file, firstPort] = [newFile(), await freePortRun(2)];
  const listen = `127.0.0.1:${firstPort}`;
  const host = await released.openHost({
    id: 'h1',
    dataDir: newDirectory(),
    clusterToken: 'shop',
    peers: { h1: `127.0.0.1:${firstPort + 1}` },
    clients: { listen, admin: { secrets: [ADMIN_SECRET] } },
  });
  onTestFinished(() => host.close());
  const audit = await host.openGroup('audit');
  for (const owner of [host, audit]) await whenPossible(() => released.openMap(owner, 'notes').set('a', 1));
  await audit.stop();

  const environment = { RAFTCHART_ADMIN_ENDPOINTS: listen, RAFTCHART_ADMIN_SECRET: ADMIN_SECRET };
  const command = new RaftchartProcess(['admin', 'backup', file], environment);

  expect(await command.ended).toMatchObject({ code: 1 });
  expect(command.stdout).toContain('was written, but lacks the group "audit"');
  expect(existsSync(file)).toBe(true);
});

/** A call that waits for work in the background ends even if an outage does not. */

import { describe, expect, it } from 'vitest';
import { dropTable } from '../../../runtime/tables/drop-table.ts';
import { HostTables } from '../../../runtime/tables/host-tables.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { tablesStatus } from '../../../runtime/tables/tables-status.ts';
import { VirtualHosts } from '../groups/virtual-hosts.ts';

const options = { splitBy: 'range', copies: 1 } as const;

/** A table whose only replica is on h3. `table` is the handle of h1. */
async function tableOnThirdHost() {
  const hosts = new VirtualHosts(['h1', 'h2', 'h3']);
  const table = await hosts.table<number>('orders', options);
  await hosts.settle(table.set('pear', 1));
  await hosts.settle(table.move('pear', ['h3']));
  const h1 = hosts.host('h1');
  const tables = await HostTables.of(h1);
  /** Cuts the host off as soon as h1 has changed the table's record. */
  const cutAfterNextChange = (host: string) => {
    const { change } = tables;
    tables.change = (...given) => {
      tables.change = change;
      return tables.change(...given).finally(() => hosts.setLinks(host, 'cut'));
    };
  };
  return { hosts, table, h1, cutAfterNextChange };
}

const timeout = (outcome: string, text: string) => ({
  name: 'RequestTimeoutError',
  outcome,
  message: expect.stringContaining(text),
});

describe('a drop', () => {
  it.each([
    ['h3', 'the shard on h3 has no quorum'],
    ['h1', 'the directory has no quorum'],
  ])('rejects if %s is cut off once it has begun, and goes on afterwards', async (host, reason) => {
    const { hosts, h1, cutAfterNextChange } = await tableOnThirdHost();
    cutAfterNextChange(host);

    await expect(hosts.settle(dropTable(h1, 'orders'))).rejects.toMatchObject(timeout('unknown', reason));

    hosts.setLinks(host, 'heal');
    const next = await hosts.settle(openTable(h1, 'orders', options));
    expect(await hosts.settle(next.get('pear'))).toBeUndefined();
  });
});

describe('a migration whose source has no quorum', () => {
  it('makes the call reject, and so does the next one, which has to wait for it', async () => {
    const { hosts, table } = await tableOnThirdHost();
    hosts.setLinks('h3', 'cut');
    const reason = 'the shard on h3 has no quorum';

    await expect(hosts.settle(table.move('pear', ['h1']))).rejects.toMatchObject(timeout('unknown', reason));
    await expect(hosts.settle(table.split('m'))).rejects.toMatchObject(timeout('refused', reason));

    hosts.setLinks('h3', 'heal');
    await hosts.pass(5000);
    const { tables } = await hosts.settle(tablesStatus(hosts.host('h1')));
    expect(tables).toMatchObject([{ parts: [{ hosts: ['h1'], movingTo: null }] }]);
  });

  it('makes an aborted move reject, although only the source can cancel it', async () => {
    const { hosts, table } = await tableOnThirdHost();
    hosts.setLinks('h3', 'cut');
    const aborter = new AbortController();
    const move = table.move('pear', ['h1'], { signal: aborter.signal });
    await hosts.pass(5000);

    aborter.abort();

    await expect(hosts.settle(move)).rejects.toMatchObject(timeout('unknown', 'the shard on h3'));
  });

  it('is awaited if the quorum returns soon', async () => {
    const { hosts, table } = await tableOnThirdHost();
    hosts.setLinks('h3', 'cut');
    const move = table.move('pear', ['h1']);
    await hosts.pass(20_000);

    hosts.setLinks('h3', 'heal');

    expect(await hosts.settle(move)).toBe(true);
  });
});

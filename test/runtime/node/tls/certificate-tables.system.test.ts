/** `test/product/etcd-comparison` runs the same tables against etcd. */

import { describe, expect, it } from 'vitest';
import {
  admittedBy,
  expectedOf,
  filesFor,
  LATER_CAS,
  ROTATION,
  TABLES,
  VERSIONS,
} from './certificate-tables.ts';
import { diallerWith, PORTS } from './tls-ports.ts';

describe.each(VERSIONS)('with %s', (version) => {
  describe.each(TABLES)('the table of $name', (table) => {
    it.each(PORTS)('holds for $name', async ({ open }) => {
      const port = await open(filesFor(table));

      expect(await admittedBy(port, table, version)).toEqual(expectedOf('raftchart', table));
    });

    it('holds for the servers that a peer dials', async () => {
      const admitted = await admittedBy(diallerWith(filesFor(table)), table, version);

      // Only a server's certificate must name its address, and version 1 has no field for that.
      expect(admitted).toEqual(expectedOf('raftchart', table).filter((title) => title !== 'of version 1'));
    });
  });

  it('OpenSSL admits the same certificates as our check of CAs with one name, if it gets the right CA', async () => {
    const port = await PORTS[0].open(filesFor({ ...ROTATION, trusted: LATER_CAS }));

    expect(await admittedBy(port, ROTATION, version)).toEqual(expectedOf('raftchart', ROTATION));
  });
});

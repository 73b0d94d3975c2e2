/** Names from a data directory or a peer must stay text in the output of commands. */

import { afterEach, expect, it, vi } from 'vitest';
import { openHost } from '../../../runtime/node/open/hosts/open-host.ts';
import { LogOutput, serverLog } from '../../../runtime/server/command-line/serve/log-output.ts';
import { openTable } from '../../../runtime/tables/table.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { runCommandLine } from '../../../tools/command-line/program.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';

const STORED = 'é\u001b[2J\u009b\u202e\nforged';
const SHOWN = 'é\\u001b[2J\\u009b\\u202e\\nforged';

afterEach(() => void vi.restoreAllMocks());

it('`raftchart tables save` escapes the name of a table', async () => {
  const dataDir = newDirectory();
  const host = await openHost({ id: 'h1', dataDir, clusterToken: 'shop', peers: await freePeers(['h1']) });
  const table = await whenPossible(() => openTable(host, STORED, { splitBy: 'range', copies: 1 }));
  await whenPossible(() => table.set('a', 1));
  await host.close();
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);

  await runCommandLine({ entryPoint: '', words: ['tables', 'save', newDirectory(), '--data-dir', dataDir] });

  expect(write).toHaveBeenCalledWith(expect.stringContaining(SHOWN));
});

it('the log of a server escapes a name, and is still JSON', () => {
  const write = vi.spyOn(LogOutput.prototype, 'write').mockImplementation(() => {});

  serverLog({ name: 'n1', logLevel: 'info' }).warn({ peer: STORED });

  const line = String(write.mock.calls[0]?.[0]);
  expect(line).toContain(SHOWN);
  expect(JSON.parse(line).peer).toBe(STORED);
});

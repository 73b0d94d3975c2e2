/** Names from a data directory or a peer must stay text in the output of commands. */

import { afterEach, expect, it, vi } from 'vitest';
import { LogOutput, serverLog } from '../../runtime/server/command-line/serve/log-output.ts';
import { runCommandLine } from '../../tools/command-line/program.ts';

const STORED = vi.hoisted(() => 'é\u001b[2J\u009b\u202e\nforged');
const SHOWN = 'é\\u001b[2J\\u009b\\u202e\\nforged';

vi.mock('../../runtime/node/backup/save-tables.ts', () => ({
  saveTables: async () => ({ tables: [{ name: STORED }], groups: null }),
}));
vi.mock('../../runtime/server/snapshot-files/saved-directory.ts', () => ({
  saveDirectory: async () => ({ server: STORED, last: {} }),
}));

afterEach(() => void vi.restoreAllMocks());

it.each(['tables', 'snapshot'])('`raftchart %s save` escapes a name', async (command) => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);

  await runCommandLine({ entryPoint: '', words: [command, 'save', 'output', '--data-dir', 'data'] });

  expect(write).toHaveBeenCalledWith(expect.stringContaining(SHOWN));
});

it('the log of a server escapes a name, and is still JSON', () => {
  const write = vi.spyOn(LogOutput.prototype, 'write').mockImplementation(() => {});

  serverLog({ name: 'n1', logLevel: 'info' }).warn({ peer: STORED });

  const line = String(write.mock.calls[0]?.[0]);
  expect(line).toContain(SHOWN);
  expect(JSON.parse(line).peer).toBe(STORED);
});

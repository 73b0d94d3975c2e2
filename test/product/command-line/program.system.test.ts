/** `raftchart` includes the commands that are defined in other folders. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { runCommandLine } from '../../../tools/command-line/program.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it('`raftchart snapshot` reads files, and gives the reason if it cannot', async () => {
  const words = ['snapshot', 'status', join(newDirectory(), 'missing.db')];

  await expect(runCommandLine({ entryPoint: '', words })).rejects.toThrow('missing.db');
});

it('`raftchart tables save` refuses a directory that is not that of a host', async () => {
  const words = ['tables', 'save', newDirectory(), '--data-dir', newDirectory()];

  await expect(runCommandLine({ entryPoint: '', words })).rejects.toThrow('not the data directory of a host');
});

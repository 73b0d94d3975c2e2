/** The file `member`, which keeps etcd out of a data directory. */

import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { defined } from '../../../runtime/base/assert.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { membersFrom } from '../../../runtime/server/command-line/start/members.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { PROGRAM, ServerProcess } from '../server/server-process.ts';

it('a server puts a file where etcd needs its directory', async () => {
  const listed = membersFrom(await freePortRun(2), ['n1']);
  const directory = newDirectory();
  const server = new ServerProcess({ member: defined(listed[0]), listed, directory, program: PROGRAM });
  onTestFinished(() => server.signal('SIGKILL'));

  await server.listening();
  await server.end('SIGTERM');

  expect(statSync(join(directory, 'n1', 'member')).isFile()).toBe(true);
});

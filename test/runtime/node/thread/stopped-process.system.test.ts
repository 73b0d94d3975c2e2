/** A process with a node in a thread, which the operating system suspends. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { BLOCKING_PROGRAM } from '../../../../tools/build/built-program.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import { ThreadNodes } from './thread-nodes.ts';

it('a job that was suspended knows immediately that another process may lead (thesis §6.4.1)', async () => {
  const cluster = await ThreadNodes.prepare('n1', 'n2', 'n3');
  const { directory, peers } = cluster;
  const priorities = { n1: 1 };
  const options = {
    id: 'n1',
    dataDir: join(directory, 'n1'),
    clusterToken: 'thread nodes',
    peers,
    priorities,
  };
  const path = join(directory, 'continue');
  const program = new TestProcess([process.execPath, BLOCKING_PROGRAM, JSON.stringify(options), path]);
  const tokens: number[] = [];
  for (const id of ['n2', 'n3']) {
    const node = await cluster.open(id, { priorities });
    void node.whileLeading(({ token, signal }) => {
      tokens.push(token);
      return new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
    });
  }

  const token = await program.until(() => program.stdout.endsWith('\n') && Number(program.stdout));
  program.signal('SIGSTOP');
  await eventually('another server leads', () => tokens.some((other) => other > token));
  writeFileSync(path, '');
  program.signal('SIGCONT');
  await program.until(() => program.stdout.split('\n').length > 2);

  expect(program.stdout).toBe(`${token}\nfalse\n`);
});

/** Backups of a node in a worker thread. */

import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { restoreBackup } from '../../../../runtime/node/backup/restore-backup.ts';
import { proposeText, readText, ThreadNodes } from './thread-nodes.ts';

it('a node in a thread is backed up with progress, and restored', async () => {
  const [old, next] = [await ThreadNodes.prepare('old'), await ThreadNodes.prepare('new')];
  const [node, file, onProgress] = [await old.open('old'), join(old.directory, 'backup'), vi.fn()];
  await proposeText(node, 'first');

  await backUp(node, file, { onProgress });
  await restoreBackup(file, join(next.directory, 'new'));

  expect(onProgress).toHaveBeenCalledWith(expect.objectContaining({ item: 'maps and machines' }));
  expect(await readText(await next.open('new'))).toBe('first');
});

it('an abort reaches the thread', async () => {
  const nodes = await ThreadNodes.prepare('n1');
  const [node, aborter] = [await nodes.open('n1'), new AbortController()];

  const backup = backUp(node, join(nodes.directory, 'backup'), { signal: aborter.signal });
  aborter.abort('enough');

  await expect(backup).rejects.toBe('enough');
});

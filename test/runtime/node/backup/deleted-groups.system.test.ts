/** Which copy of a name is restored, if the group was deleted and perhaps created again. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { readBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { BackupReader, writeBackup } from '../../../../runtime/node/backup/backup-file.ts';
import type { History } from '../../../../runtime/node/cluster/history.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { historyOf } from './random-nights.ts';

/** The clock of its host was ahead, and it continues the history "original". */
const deleted: History = {
  ...historyOf('deleted'),
  beganMs: 1000,
  ancestors: [{ id: 'original', term: 1, index: 50, atMs: 0 }],
};

/** Without an index, the file lacks the group, and names it as deleted. */
async function fileWith(history: History | null, index?: number): Promise<string> {
  const path = join(newDirectory(), 'backup');
  const manifest = { member: 'h1', cluster: 'shop', createdMs: 1, missing: [], directory: null };
  const header = { ...manifest, deleted: index === undefined ? [deleted.id] : [] };
  await writeBackup(systemEnvironment, path, header, async (writer) => {
    const group = { term: 1, voters: [], machine: '' };
    await writer.beginItem({ ...group, group: SHARED_GROUP, index: 1, history: historyOf('shared') });
    if (index !== undefined) await writer.beginItem({ ...group, group: 'audit', index, history });
  });
  return path;
}

it.each([
  ['a new group with an id', historyOf('new'), 5],
  ['a new group without an id', null, 5],
  ['the past of the deleted group', historyOf('original'), 100],
  ['nothing else', undefined, 100],
])('a deleted group yields only to another group: %s', async (_, other, expected) => {
  const files = [await fileWith(deleted, 100), await fileWith(null)];
  if (other !== undefined) files.push(await fileWith(other, 5));

  const { groups } = await BackupReader.using(systemEnvironment, files, (readers) => readBackup(readers, {}));

  expect(groups.get('audit')?.header.index).toBe(expected);
});

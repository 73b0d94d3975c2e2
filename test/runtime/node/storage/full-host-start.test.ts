import { expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../../runtime/entry-points/node.ts';
import { openHostIn } from '../../../../runtime/node/open/hosts/open-host.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { DiskFullError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { peersNamed } from './released-peers.ts';

it('a host restarts on a full disk that has interrupted the creation of its shared group', async () => {
  let isFull = false;
  const open: typeof systemEnvironment.files.open = (path, mode) => {
    if (isFull && /group-\d+/.test(path)) throw Object.assign(new Error('ENOSPC'), { code: 'ENOSPC' });
    return systemEnvironment.files.open(path, mode);
  };
  const environment = { ...systemEnvironment, files: { ...systemEnvironment.files, open } };
  const peers = await peersNamed(['h1']);
  const options = { id: 'h1', dataDir: newDirectory(), clusterToken: 'orchard', peers };
  const first = await openHostIn(environment, options);
  isFull = true;
  await expect(first.openSharedGroup()).rejects.toBeInstanceOf(DiskFullError);
  await first.close();

  const host = await openHostIn(environment, options);
  onTestFinished(() => host.close());

  isFull = false;
  await openMap(host, 'fruit').set('apples', 1);
  expect(await openMap(host, 'fruit').get('apples')).toBe(1);
});

/** A standalone node in a worker thread. */

import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import { openNodeWith } from '../../../../runtime/node/thread/open-node-in-thread.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { NODE_THREAD } from './thread-nodes.ts';

it('needs only a directory, and keeps its data across a restart', async () => {
  const dataDir = newDirectory();
  await using first = await openNodeWith(pathToFileURL(NODE_THREAD), { dataDir });
  await openMap(first, 'stock').set('tea', 1);
  await first.close();

  await using second = await openNodeWith(pathToFileURL(NODE_THREAD), { dataDir });

  expect([(await second.status()).id, await openMap(second, 'stock').get('tea')]).toEqual(['n1', 1]);
});

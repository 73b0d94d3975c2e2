/** One error names all options that a call lacks. */

import { expect, it } from 'vitest';
import { connect } from '../../../../runtime/node/clients/connect.ts';
import { openHost } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { openNodeWith } from '../../../../runtime/node/thread/open-node-in-thread.ts';

it.each<readonly [string, string, (options: never) => unknown]>([
  ['openNode', 'dataDir, clusterToken, peers', openNode],
  ['openNodeInThread', 'dataDir, clusterToken, peers', (options) => openNodeWith('./unused.js', options)],
  ['openHost', 'dataDir, clusterToken, peers', openHost],
  ['connect', 'endpoints', connect],
])('%s with only an id names %s', async (name, missing, call) => {
  const calling = (async () => call({ id: 'n1' } as never))();

  await expect(calling).rejects.toMatchObject({
    name: 'InvalidOptionsError',
    message: expect.stringContaining(`Cannot call ${name} without ${missing}. Write it as {`),
  });
});

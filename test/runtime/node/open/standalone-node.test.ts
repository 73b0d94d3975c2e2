/** A node without `id`, `clusterToken` and `peers`. test/product/server has the tests of its growth. */

import { Server, Socket } from 'node:net';
import { expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { inventory } from '../../member/machines/inventory.ts';

it('keeps its data across a restart, and uses no port', async () => {
  const dataDir = newDirectory();
  const spies = [vi.spyOn(Server.prototype, 'listen'), vi.spyOn(Socket.prototype, 'connect')];
  onTestFinished(() => void vi.restoreAllMocks());

  for (const total of [1, 2]) {
    await using node = await openNode({ dataDir, machines: [inventory] });
    expect(await openMachine(node, inventory).commands.restock({ sku: 'tea' })).toBe(total);
  }

  for (const spy of spies)
    expect(spy).not.toHaveBeenCalledWith(expect.objectContaining({ port: expect.anything() }));
});

it('has types that allow either form, but no mixture', async () => {
  expectTypeOf<OpenNodeOptions['id']>().toEqualTypeOf<string>();
  expectTypeOf<Parameters<typeof openNode>[0]>().toEqualTypeOf<OpenNodeOptions>();
  // @ts-expect-error The token and the peers are missing.
  const incomplete = openNode({ id: 'n1', dataDir: newDirectory() });
  await expect(incomplete).rejects.toMatchObject({ name: 'InvalidOptionsError' });
  // @ts-expect-error A standalone node joins nothing.
  void (() => openNode({ dataDir: 'data', joinExisting: true }));
});

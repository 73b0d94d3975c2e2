/** The keepalives of a stream are handled concurrently, and their responses are sent in order. */
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { respondInOrder } from '../../../../runtime/server/api/etcd/leases/respond-in-order.ts';

it('requests that fail while the limit of open ones is reached cause no unhandled rejection', async () => {
  const onUnhandled = vi.fn();
  process.on('unhandledRejection', onUnhandled);
  onTestFinished(() => void process.off('unhandledRejection', onUnhandled));
  const ids = Array.from({ length: 1000 }, (_, id) => id);
  async function* requests() {
    yield* ids;
    throw new Error('connection lost');
  }
  const answered: number[] = [];

  const responding = (async () => {
    for await (const id of respondInOrder(requests(), (id) => turn(id))) answered.push(id);
  })();

  await expect(responding).rejects.toThrow('connection lost');
  expect(answered).toEqual([0]);
  expect(onUnhandled).not.toHaveBeenCalled();
});

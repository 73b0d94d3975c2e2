/** `CutLinks` cuts the connections of a server, to test how a cluster reacts. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { CutLinks } from '../../../../runtime/node/base/faults.ts';
import { MemoryNetwork } from '../../../../runtime/raft/transport/memory-transport.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import { Listener, n1, n2, vote } from './messages.ts';

/** n1, whose links can be broken, and n2. */
async function connected() {
  const network = new MemoryNetwork({ defer: (task) => setImmediate(task) });
  const cuts = new CutLinks();
  const join = async (id: NodeId) => {
    const listener = new Listener();
    const plain = network.join(id);
    const transport = id === n1 ? cuts.wrap(plain) : plain;
    await transport.start(listener);
    onTestFinished(() => transport.stop());
    return { listener, transport };
  };
  const [one, other] = [await join(n1), await join(n2)];
  await Promise.all([one.listener.sees(n2), other.listener.sees(n1)]);
  const exchange = (number: number) => {
    // n2 sends first. So when n2 has received something, n1 has received or lost its message.
    other.transport.send(n1, vote(n2, number));
    other.transport.flush();
    one.transport.send(n2, vote(n1, number));
    one.transport.flush();
  };
  const numbers = ({ listener }: typeof one) =>
    listener.messages.map((message) => (message as { term: number }).term);
  return { cuts, exchange, one, other, heard: () => [numbers(one), numbers(other)] };
}

describe('a broken link', () => {
  it('loses messages only in the direction that was broken', async () => {
    const { cuts, exchange, one, other, heard } = await connected();

    cuts.replace([n2], []);
    exchange(1);
    await one.listener.received(1);
    cuts.replace([], [n2]);
    exchange(2);
    await other.listener.received(1);
    cuts.replace([], []);
    exchange(3);
    await Promise.all([one.listener.received(2), other.listener.received(2)]);

    expect(heard()).toEqual([
      [1, 3],
      [2, 3],
    ]);
  });
});

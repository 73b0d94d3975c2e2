/** A child stays the same child through deploys, and no other one gets what was meant for it. */

import { describe, expect, it } from 'vitest';
import { type AnyActorRef, type AnyStateMachine, createMachine, raise, sendTo } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { DAY_MS, startCluster, startWorker } from './opened-actors.ts';

type Scope = { self: AnyActorRef };

const chart = (config: object, actors = {}): AnyStateMachine => createMachine(config as never, { actors });

/** A child that is done after the event `end`. */
const childWith = (open: object) =>
  chart({ initial: 'open', states: { open: { on: { end: 'ended' }, ...open }, ended: { type: 'final' } } });

const reply = { actions: sendTo(({ event }) => Object(event).to, { type: 'end' }) };

function parentOf(child: AnyStateMachine, id = 'first') {
  const again = { target: 'waiting', reenter: true };
  const waiting = { invoke: { id, src: 'child', onDone: 'served' }, on: { again, reply } };
  return chart({ id: 'parent', initial: 'waiting', states: { waiting, served: {} } }, { child });
}

it.each([
  ['after', { after: { [3 * DAY_MS]: 'ended' } }],
  ['raise', { entry: raise({ type: 'end' }, { delay: 3 * DAY_MS }) }],
])('a child keeps the timer of its %s when a deploy changes its id', async (_, open) => {
  const cluster = await startCluster();
  await openActors(cluster, parentOf(childWith(open))).start('a');
  await cluster.advance(2 * DAY_MS);

  const deployed = openActors(cluster, parentOf(childWith(open), 'second'));
  await deployed.send('a', { type: 'look' });
  await cluster.advance(2 * DAY_MS);

  expect((await deployed.send('a', { type: 'look' })).value).toBe('served');
});

describe.each(['parent', 'service'] as const)(
  'a reply through the %s reaches only the child that has asked,',
  (via) => {
    it.each(['self', '_parent'])('by its reference in %s', async (kind) => {
      const askers: unknown[] = [];
      const asking = { entry: ({ self }: Scope) => askers.push(kind === 'self' ? self : self._parent) };
      const child = childWith(kind === 'self' ? asking : { invoke: { src: chart(asking) } });
      const cluster = await startCluster();
      const before = openActors(cluster, parentOf(child));
      const parent = openActors(cluster, parentOf(child, 'second'));
      const service = openActors(cluster, chart({ id: 'service', on: { reply } }));
      const { worker } = startWorker(before);
      await Promise.all([service.start('a'), before.start('a'), before.send('a', { type: 'again' })]);
      await expect.poll(() => askers.length).toBe(2);
      await worker.close();

      await { parent: before, service }[via].send('a', { type: 'reply', to: askers[0] });
      const afterLateReply = await before.send('a', { type: 'look' });
      await { parent, service }[via].send('a', { type: 'reply', to: askers[1] });
      const afterDeploy = await parent.send('a', { type: 'look' });

      expect([afterLateReply.value, afterDeploy.value]).toEqual(['waiting', 'served']);
    });
  },
);

describe('a deploy that could pair children in several ways', () => {
  const child = chart({ context: ({ input }: { input: string }) => ({ input }) });
  const orderWith = (...invoke: object[]) => chart({ id: 'order', invoke }, { child, other: child });
  const [legal, finance] = [
    { src: 'child', input: 'legal' },
    { src: 'child', input: 'finance' },
  ];
  const other = { src: 'other' };

  async function deploy(invokes: object[], before: object[] = [legal, finance, other]) {
    const cluster = await startCluster();
    await openActors(cluster, orderWith(...before)).start('a');
    return await openActors(cluster, orderWith(...invokes), { version: 2 }).getSnapshot('a');
  }

  it.each([
    ['renames both', [{ ...finance, id: 'finance' }, { ...legal, id: 'legal' }, other]],
    ['shifts both', [other, legal, finance]],
    ['removes the first', [finance, other]],
  ])('is refused by name if it %s', async (_, invokes) => {
    await expect(deploy(invokes)).rejects.toMatchObject({
      name: 'ChartChangedError',
      message: expect.stringMatching(/of "child" could continue the child "[01].order" or "[01].order"/),
    });
  });

  it.each([
    ['shifts both down', [legal, finance], [other, legal, finance]],
    [
      'has the ids of other actors',
      [
        { ...legal, id: '1.order' },
        { ...finance, id: '2.order' },
      ],
      [legal, finance],
    ],
    ['repeats a generated id', [{ ...finance, id: '1.order' }, other], [legal, finance, other]],
  ])('is refused if it %s', async (_, invokes, before) => {
    await expect(deploy(invokes, before)).rejects.toMatchObject({ name: 'ChartChangedError' });
  });

  it('is accepted once the invoke has the id of its stored child', async () => {
    const snapshot = await deploy([other, { ...finance, id: '1.order' }]);

    expect(snapshot?.children['1.order'].getSnapshot().context).toEqual({ input: 'finance' });
  });
});

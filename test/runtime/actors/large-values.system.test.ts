import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { all, isDone, startCluster, startWorker } from './opened-actors.ts';

it('a value of the largest size and the worst escaping passes through states, tasks, results and lists', async () => {
  const text = '"'.repeat(65_000);
  const onDone = {
    target: 'end',
    actions: ['read', 'read', assign({ text: ({ event }) => event.output })],
  };
  const src = fromPromise(async ({ input }) => input);
  const states = { busy: { invoke: { src, input: text, onDone } }, end: { type: 'final' } };
  const config = { id: 'm', context: { text: text.slice(40_000) }, initial: 'busy', states };
  const actors = openActors(await startCluster(), createMachine(config as never, { actions: { read() {} } }));
  const ids = [...'abcdefgh'];
  await Promise.all(ids.map((id) => actors.start(id)));

  const { errors } = startWorker(actors);
  await Promise.all(ids.map((id) => actors.waitFor(id, isDone)));

  expect((await all(actors.list())).map(({ context }) => context.text.length)).toEqual(ids.map(() => 65_000));
  expect(errors).toEqual([]);
});

/** `format-1.json` has what the store held after `start` and `send` of the chart below. Never edit it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise, sendParent, sendTo } from 'xstate';
import { openActors } from '../../../runtime/entry-points/actors.ts';
import { startClusterWith, startWorker } from './opened-actors.ts';

const note = assign({ seen: ({ context, event }) => [...context.seen, event.output ?? event.type] });
const notes: unknown[] = [];
const sample = createMachine(
  {
    id: 'sample',
    type: 'parallel',
    context: ({ spawn }) => ({
      seen: [],
      values: [new Date(5), Object.assign(new Error('failed'), { code: 7 }), { $: 1 }],
      helper: spawn('helper', { id: 'helper', systemId: 'helper' }),
    }),
    on: { letter: { actions: note }, pong: { actions: note } },
    states: {
      job: { invoke: { src: 'job', input: 'result', onDone: { actions: note } } },
      clock: { after: { 60000: { actions: sendTo(({ context }) => context.helper, { type: 'ping' }) } } },
      door: {
        initial: 'open',
        states: {
          open: { initial: 'ajar', states: { ajar: {}, wide: {}, last: { type: 'history' } } },
          shut: { on: { reopen: 'open.last' } },
        },
        on: {
          widen: '.open.wide',
          shut: {
            target: '.shut',
            actions: [
              { type: 'log', params: 3 },
              sendTo(({ system }) => system.get('sample/a'), { type: 'letter' }),
            ],
          },
        },
      },
    },
  },
  {
    actors: {
      job: fromPromise(async ({ input }) => input),
      helper: createMachine({ on: { ping: { actions: sendParent({ type: 'pong' }) } } }),
    },
    actions: { log: (_, params) => notes.push(params) },
  },
);

const stored = readFileSync(join(import.meta.dirname, 'format-1.json'), 'utf8');

it('an actor of format 1 continues with its values, history, child, timer, tasks, message and keys', async () => {
  const actors = openActors(await startClusterWith(JSON.parse(stored)), sample);

  startWorker(actors);
  await actors.waitFor('a', ({ context }) => context.seen.length === 3);
  await actors.send('a', { type: 'letter' }, { key: 'known' });
  const { context, value } = await actors.send('a', { type: 'reopen' });

  expect(context.seen).toEqual(['letter', 'pong', 'result']);
  expect(context.values).toMatchObject([new Date(5), { message: 'failed', code: 7 }, { $: 1 }]);
  expect(value).toMatchObject({ door: { open: 'wide' } });
  await expect.poll(() => notes).toEqual([3]);
});

it('a later format is refused', async () => {
  const later = JSON.parse(stored.replaceAll('"[1,', '"[3,'));
  const actors = openActors(await startClusterWith(later), sample);

  await expect(actors.getSnapshot('a')).rejects.toThrow('it has format 3, and this process knows 2');
});

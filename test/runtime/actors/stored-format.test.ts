/** `format-1.json` has what the store held after `start` and `send` of the chart below. Never edit it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise, sendParent, sendTo } from 'xstate';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { defineMachine, openMachine, type StateMap } from '../../../runtime/entry-points/raftchart.ts';
import { startCluster, startWorker } from './opened-actors.ts';

type Maps = Record<string, Record<string, unknown>>;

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

async function clusterWith(json: string) {
  const fill = (state: Record<string, StateMap<unknown>>, maps: Maps) => {
    for (const [name, entries] of Object.entries(maps))
      for (const [key, value] of Object.entries(entries)) state[name]?.set(key, value);
  };
  const state = actorStore.state as Record<string, Map<string, unknown>>;
  const filler = defineMachine({ name: 'raftchart-actors', state, commands: { fill } });
  const cluster = await startCluster({ machines: [filler] });
  await openMachine(cluster, filler).commands.fill(JSON.parse(json));
  await cluster.restart('n1', { machines: [actorStore] });
  return cluster;
}

const stored = readFileSync(join(import.meta.dirname, 'format-1.json'), 'utf8');

it('an actor of format 1 continues with its values, history, child, timer, tasks, message and keys', async () => {
  const actors = openActors(await clusterWith(stored), sample);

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
  const actors = openActors(await clusterWith(stored.replaceAll('"[1,', '"[3,')), sample);

  await expect(actors.getSnapshot('a')).rejects.toThrow('it has format 3, and this process knows 2');
});

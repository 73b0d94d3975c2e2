/** The actions of an actor: their order, their cursor, their time limit, and what reaches them. */

import { expect, it } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import { taskIdIn } from '../../../runtime/actors/addresses.ts';
import { type ActorRecord, NEVER } from '../../../runtime/actors/store-maps.ts';
import { actorStore, openActors } from '../../../runtime/entry-points/actors.ts';
import { openMachine } from '../../../runtime/entry-points/raftchart.ts';
import { all, DAY_MS, problemsOf, startCluster, startWorker } from './opened-actors.ts';

/** The event `do` runs an action for each of its `names`. `behave` is what the action does then. */
async function open(behave: (name: string) => unknown) {
  const calls: string[] = [];
  const signals: AbortSignal[] = [];
  const actions = [0, 1].map((at) => ({
    type: 'act',
    params: ({ event }: { event: { names: string[] } }) => event.names[at],
  }));
  const act = (step: object, name: unknown) => {
    if (typeof name !== 'string') return;
    calls.push(name);
    signals.push((step as { signal: AbortSignal }).signal);
    return behave(name);
  };
  const machine = createMachine({ id: 'm', on: { do: { actions: actions as never } } }, { actions: { act } });
  const cluster = await startCluster();
  const actors = openActors(cluster, machine);
  await actors.start('a');
  const send = (...names: string[]) => actors.send('a', { type: 'do', names });
  const emptied = () => expect.poll(async () => (await actors.metrics()).stored.tasks).toBe(0);
  return { cluster, actors, calls, signals, send, emptied };
}

const hang = () => new Promise(() => {});

it('a failed action holds up the later ones, and is the only one that runs again', async () => {
  let isBroken = true;
  const { actors, calls, send, emptied } = await open(
    (name) => name === 'b' && isBroken && Promise.reject(new Error('down')),
  );
  await Promise.all([send('a', 'b'), send('c'), send('d', 'e')]);
  const { worker } = startWorker(actors);
  const retryInMs = expect.any(Number);
  expect(await problemsOf(actors)).toMatchObject([
    { kind: 'task', name: 'act', attempts: expect.any(Number), retryInMs },
  ]);
  await worker.close();

  isBroken = false;
  startWorker(actors);
  await actors.resume('a');

  await emptied();
  expect(calls.join('')).toMatch(/^abb+cde$/);
});

it('a permanent error waits for skip, which discards only that action', async () => {
  const permanent = Object.assign(new Error('no such mailbox'), { isPermanent: true });
  const { actors, calls, send, emptied } = await open((name) => name === 'a' && Promise.reject(permanent));
  startWorker(actors);
  await Promise.all([send('a', 'b'), send('c')]);
  expect(await problemsOf(actors)).toMatchObject([{ attempts: 1, retryInMs: undefined }]);

  await actors.skip('a');

  await emptied();
  expect([calls.join(''), await all(actors.problems())]).toEqual(['abc', []]);
});

it('an action that hangs is aborted at its time limit, and becomes a problem', async () => {
  const { actors, signals, send } = await open(hang);
  startWorker(actors, { actionTimeoutMs: 1 });

  await send('a');

  expect(await problemsOf(actors)).toMatchObject([
    { message: expect.stringContaining('has not ended within') },
  ]);
  expect(signals[0]?.aborted).toBe(true);
});

it('stop aborts the action that is running, and discards those that wait', async () => {
  const { actors, calls, signals, send } = await open(hang);
  startWorker(actors);
  await Promise.all(Array.from({ length: 150 }, () => send('a', 'b')));

  await actors.stop('a');

  expect([calls, signals[0]?.aborted, (await actors.metrics()).stored.tasks]).toEqual([['a'], true, 0]);
});

it('an inline action is found after a move within its state, and after an edit only under its name', async () => {
  const cluster = await startCluster();
  const calls: string[] = [];
  const [mail, edited, log] = [() => calls.push('mail'), () => calls.push('edited'), () => calls.push('log')];
  const deploy = (id: string, entry: (() => unknown)[], actions = {}) =>
    openActors(cluster, createMachine({ id, entry }, { actions }));
  for (const id of ['moved', 'edited']) await deploy(id, [mail]).start('a');
  startWorker(deploy('moved', [log, mail]));
  const unnamed = deploy('edited', [edited]);
  const { worker } = startWorker(unnamed);
  const [problem] = await problemsOf(unnamed);
  const [, name = ''] = /as "(edited entry #1 \w+)"/.exec(`${problem?.message}`) ?? [];
  await worker.close();

  const named = deploy('edited', [edited], { [name]: edited });
  startWorker(named);
  await named.resume('a');

  await expect.poll(() => calls.toSorted()).toEqual(['edited', 'mail']);
});

it.each(['has a renamed state', 'is named in actors'])(
  'the action of an inline child that %s runs in its own machine, once the chart has that',
  async (edit) => {
    const cluster = await startCluster();
    const calls: string[] = [];
    const childOf = (id: string) =>
      createMachine({ id, entry: 'book' }, { actions: { book: () => calls.push(id) } });
    const children = { charge: childOf('charge'), refund: childOf('refund') };
    const deploy = (isEdited: boolean, actors = {}) => {
      const stateOf = (name: keyof typeof children) => ({
        id: isEdited && edit === 'has a renamed state' ? `new ${name}` : name,
        invoke: { id: 'payment', src: isEdited && edit === 'is named in actors' ? name : children[name] },
        on: { next: name === 'charge' ? 'refund' : 'over' },
      });
      const states = { charge: stateOf('charge'), refund: stateOf('refund'), over: {} };
      const config = { id: 'm', initial: 'charge', states };
      return openActors(
        cluster,
        createMachine(config as never, { actors: { ...children, ...actors } }) as AnyStateMachine,
      );
    };
    await deploy(false).start('a');
    for (const type of ['next', 'next']) await deploy(false).send('a', { type });

    const added: Record<string, AnyStateMachine> = {};
    for (const child of Object.values(children)) {
      const { worker, errors } = startWorker(deploy(true, added));
      await expect.poll(() => errors).not.toEqual([]);
      await worker.close();
      added[`${/machine to actors in setup as "(.*?)"/.exec(`${errors[0]}`)?.[1]}`] = child;
      await deploy(true, added).resume('a');
    }
    startWorker(deploy(true, added));

    await expect.poll(() => calls).toEqual(['charge', 'refund']);
  },
);

it('a worker that is closed hands the cursor over', async () => {
  const { actors, calls, send, emptied } = await open(() => (calls.length === 2 ? hang() : undefined));
  const { worker } = startWorker(actors);
  await send('first', 'second');
  await expect.poll(() => calls).toHaveLength(2);

  await worker.close({ timeoutMs: 0 });
  startWorker(actors);

  await emptied();
  expect(calls).toEqual(['first', 'second', 'second']);
});

it('the problem of an action ends with it, so that skip does not discard the next', async () => {
  const { actors, calls, send, emptied } = await open(() =>
    calls.length === 1 ? Promise.reject(new Error('down')) : calls.length === 3 && hang(),
  );
  const { worker } = startWorker(actors);
  await send('first', 'second');
  await problemsOf(actors);
  await actors.resume('a');
  await expect.poll(() => calls).toHaveLength(3);
  await worker.close({ timeoutMs: 0 });

  await actors.skip('a');
  startWorker(actors);

  await emptied();
  expect(calls).toEqual(['first', 'first', 'second', 'second']);
});

it('a worker that has lost a task cannot move its cursor', async () => {
  const { cluster, actors, send } = await open(() => Promise.reject({ isPermanent: true }));
  const { commands, state } = openMachine(cluster, actorStore);
  startWorker(actors);
  await send('first', 'second');
  const problems = await problemsOf(actors);
  const [key = ''] = (await state.tasks.entries()).keys();

  await commands.advance({ key, owner: 'stalled', cursor: 1, name: 'act' });

  expect(await all(actors.problems())).toEqual(problems);
});

it('skip discards only the first action of a task that an earlier release has stored', async () => {
  const { cluster, actors, calls, send, emptied } = await open(
    (name) => name === 'bad' && Promise.reject({ isPermanent: true }),
  );
  const { commands, state } = openMachine(cluster, actorStore);
  await send('bad', 'good');
  const [[key, { work }]] = [...(await state.tasks.entries())] as unknown as [[string, { work: string }]];
  const record = (await state.actors.get('m/a')) as ActorRecord;
  const same = { address: 'm/a', expected: record.etag, etag: 'next', state: record.state, messages: [] };
  const tasks = { removed: [taskIdIn(key)], added: [{ id: 'without a cursor', work }] };
  await commands.commit([{ ...same, ...tasks, dueMs: NEVER, delayMs: NEVER } as never]);
  startWorker(actors);
  await problemsOf(actors);

  await actors.skip('a');

  await emptied();
  expect(calls).toEqual(['bad', 'good']);
});

it('of actions that have killed a worker, skip discards only the one that was running', async () => {
  const { cluster, actors, calls, send, emptied } = await open((name) => name === 'kill' && hang());
  const { claim } = openMachine(cluster, actorStore).commands;
  const dieWithTask = async (owner: string, maxCrashes: number) => {
    await cluster.advance(2 * DAY_MS);
    await claim({ chart: 'm', lane: 'work', limit: 1, leaseMs: 1, owner, maxCrashes });
  };
  await send('first', 'kill');
  await dieWithTask('one', 2);
  await cluster.advance(10);
  const { worker } = startWorker(actors);
  await expect.poll(() => calls).toEqual(['first', 'kill']);
  await dieWithTask('two', 1);
  await worker.close({ timeoutMs: 0 });
  expect(await problemsOf(actors)).toMatchObject([{ name: 'act' }]);

  await actors.skip('a');
  startWorker(actors);

  await emptied();
  expect(calls).toEqual(['first', 'kill']);
});

it('an inline action that changes the context is a problem', async () => {
  const machine = createMachine({ id: 'm', context: { count: 0 }, entry: ({ context }) => context.count++ });
  const actors = openActors(await startCluster(), machine);
  startWorker(actors);

  await actors.start('a');

  expect(await problemsOf(actors)).toMatchObject([{ message: expect.stringContaining('Use assign') }]);
});

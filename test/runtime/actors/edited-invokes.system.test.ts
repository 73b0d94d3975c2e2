/** Random edits of a state whose `invoke`s have one source, and each a `systemId`. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { type AnyActorRef, type AnyStateMachine, createMachine, sendTo } from 'xstate';
import { type ActorsOptions, ChartChangedError, openActors } from '../../../runtime/entry-points/actors.ts';
import { startCluster } from './opened-actors.ts';

const child = createMachine({
  initial: 'open',
  context: ({ input }) => ({ name: input }),
  states: { open: { on: { end: 'ended' } }, ended: { type: 'final' } },
});

function parentOf(state: string, names: readonly string[]): AnyStateMachine {
  const invoke = names.map((name) => ({ src: 'child', systemId: name, input: name }));
  const end = { actions: sendTo(({ system, event }) => system.get(Object(event).name), { type: 'end' }) };
  const config = { id: 'parent', initial: state, on: { end }, states: { [state]: { invoke } } };
  return createMachine(config as never, { actors: { child } });
}

const anyNames = fc.shuffledSubarray(['a', 'b', 'c', 'd'], { minLength: 1 });
const anyEdit = fc.record({
  before: anyNames,
  after: anyNames,
  finished: anyNames,
  state: fc.constantFrom('first', 'renamed'),
});

it('a child continues as the invoke with its systemId, whether or not it has finished', async () => {
  const cluster = await startCluster();
  let count = 0;

  await fc.assert(
    fc.asyncProperty(anyEdit, async ({ before, after, finished, state }) => {
      const migrate: ActorsOptions['migrate'] = (stored, { machineId }) =>
        machineId === 'parent' ? { ...stored, value: state } : stored;
      /** Returns the name of the child that each new invoke has got, or null if the edit is refused. */
      const deployAfter = async (ends: readonly string[]) => {
        const id = `${count++}`;
        const old = openActors(cluster, parentOf('first', before));
        await old.start(id);
        for (const name of ends) await old.send(id, { type: 'end', name });
        const snapshot = await openActors(cluster, parentOf(state, after), { version: 2, migrate })
          .send(id, { type: 'look' })
          .catch((error) => (error instanceof ChartChangedError ? null : Promise.reject(error)));
        const nameOf = (actor: AnyActorRef) => actor.getSnapshot().context.name;
        return snapshot && after.map((_, at) => nameOf(snapshot.children[`${at}.parent.${state}`]));
      };

      const names = await deployAfter([]);

      expect(await deployAfter(finished.filter((name) => before.includes(name)))).toEqual(names);
      if (after.every((name) => before.includes(name))) expect(names).toEqual(after);
      for (const [at, name] of names?.entries() ?? [])
        if (after.includes(name) || before.includes(after[at] as string)) expect(name).toBe(after[at]);
    }),
    { numRuns: 100 },
  );
});

/** If only a part of an input's type is tried, the violation is found, or the verdict says what is left. */

// Stands in for lodash's `merge`. The action that calls it never runs.
import { isDeepStrictEqual as merge } from 'node:util';
import { expect, it } from 'vitest';
import { assign, createMachine, emit, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

it('an optional field is tried as an explicit `undefined`', () => {
  type Settings = { theme?: 'dark' | undefined };
  const typed = setup({
    types: { context: {} as Settings, events: {} as { type: 'Edit'; patch: Settings } },
  });
  const spreading = typed.createMachine({
    context: { theme: 'dark' },
    on: { Edit: { actions: assign(({ context, event }) => ({ ...context, ...event.patch })) } },
  });
  const returning = typed.createMachine({
    context: { theme: 'dark' },
    on: { Edit: { actions: assign(({ event }) => event.patch) } },
  });

  const verdicts = [
    verdictOf(system({ actors: { spreading }, never: { erased: (now) => !now.spreading.context.theme } })),
    verdictOf(system({ actors: { returning }, never: { erased: (now) => !now.returning.context.theme } })),
  ];

  for (const verdict of verdicts) expect(verdict).toMatch(/^UNSAFE.*theme: undefined/s);
});

it('a guard and a property may need different items of a list', () => {
  type Item = { id: string; kind: 'book' | 'ebook'; isGift: boolean };
  const cart = setup({
    types: { context: {} as { items: Item[] }, events: {} as { type: 'Download'; items: Item[] } },
  }).createMachine({
    context: { items: [] },
    on: {
      Download: {
        guard: ({ event }) => event.items[0]?.kind === 'ebook',
        actions: assign({ items: ({ event }) => event.items }),
      },
    },
  });

  const given = system({
    actors: { cart },
    never: { unsent: (now) => now.cart.context.items.some((item) => item.kind === 'book' && item.isGift) },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE/);
});
it('the values that are suggested for a map are maps', () => {
  const rights = setup({
    types: { events: {} as { type: 'Load'; granted: Map<'read', boolean> } },
  }).createMachine({ on: { Load: { guard: ({ event }) => event.granted.get('read') === true } } });

  expect(verdictOf(system({ actors: { rights } }))).toContain("'Load.granted': [ new Map([ [ 'read',");
});
it('a verdict says when a duplicate arrives on a FIFO link', () => {
  const sender = createMachine({ entry: emit({ type: 'On', to: 'lamp' }) });
  const lamp = setup({ types: { events: {} as { type: 'On'; from: string } } }).createMachine({
    on: { On: {} },
  });

  const given = system({ actors: { sender, lamp }, network: { order: 'fifo', duplicates: 1 } });

  expect(verdictOf(given)).toContain('A duplicate directly follows its original.');
});

it('a custom action is rejected that changes a stored object through the event or a package', () => {
  type User = { isAdmin: boolean };
  const typed = setup({
    types: { context: {} as { user: User }, events: {} as { type: 'Set'; user: User } },
  });
  const viaEvent = typed.createMachine({
    context: { user: { isAdmin: false } },
    on: {
      Set: {
        guard: ({ event }) => !event.user.isAdmin,
        actions: [
          assign({ user: ({ event }) => event.user }),
          ({ event }) => {
            event.user.isAdmin = true;
          },
        ],
      },
    },
  });
  const viaPackage = typed.createMachine({
    context: { user: { isAdmin: false } },
    entry: ({ context }) => merge(context.user, { isAdmin: true }),
  });

  expect(() =>
    verdictOf(system({ actors: { viaEvent }, never: { admin: (now) => now.viaEvent.context.user.isAdmin } })),
  ).toThrow('changes an event');
  expect(() =>
    verdictOf(
      system({ actors: { viaPackage }, never: { admin: (now) => now.viaPackage.context.user.isAdmin } }),
    ),
  ).toThrow('changes the context in place');
});

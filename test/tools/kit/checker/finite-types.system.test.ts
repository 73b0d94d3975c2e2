/** A finite type gets the values that TypeScript allows for it, or the verdict says which it does not get. */

import { expect, it } from 'vitest';
import { assign, createMachine, emit, fromPromise, setup } from 'xstate';
import { system } from '../../../../tools/kit/checker/index.ts';
import { verdictOf } from './verdict.ts';

// The kit finds the source of a system by the names of its actors, so they differ from test to test.

// @ts-expect-error: A project may have enums, which this repository forbids.
enum Role {
  Edit = 1,
  Billing = 2,
}

// @ts-expect-error: A project may have enums, which this repository forbids.
enum Mode {
  Read = 1 << 0,
  Write = 1 << 1,
}

// @ts-expect-error: A project may have enums, which this repository forbids.
enum Wide {
  A = 1 << 0,
  B = 1 << 1,
  C = 1 << 2,
  D = 1 << 3,
  E = 1 << 4,
  F = 1 << 5,
  G = 1 << 6,
  H = 1 << 7,
  I = 1 << 8,
}

const harm = { initial: 'fine', states: { fine: {}, harmed: {} } };

it('an enum whose members are declared as bits takes their combinations', () => {
  const file = setup({ types: { events: {} as { type: 'Open'; mode?: Mode } } }).createMachine({
    ...harm,
    on: { Open: { guard: ({ event }) => Number(event.mode) === 3, target: '.harmed' } },
  });

  expect(verdictOf(system({ actors: { file }, never: { a: (now) => now.file.matches('harmed') } }))).toMatch(
    /^UNSAFE.*mode 3/s,
  );
});

it('an enum to which the code applies a bit operator takes the combinations of its members', () => {
  const load = fromPromise(async (): Promise<Role> => Role.Edit | Role.Billing);
  const user = setup({ actors: { load } }).createMachine({
    ...harm,
    invoke: { src: 'load', onDone: { guard: ({ event }) => event.output > 2, target: '.harmed' } },
  });

  expect(verdictOf(system({ actors: { user }, never: { a: (now) => now.user.matches('harmed') } }))).toMatch(
    /^UNSAFE/,
  );
});

it('another numeric enum takes only its members, and the verdict says so', () => {
  const plain = setup({ types: { events: {} as { type: 'Grant'; role: Role } } }).createMachine({
    ...harm,
    on: { Grant: { guard: ({ event }) => event.role > 2, target: '.harmed' } },
  });

  expect(
    verdictOf(system({ actors: { plain }, never: { a: (now) => now.plain.matches('harmed') } })),
  ).toMatch(/^SAFE.*Grant.role is a member of the enum Role, never another number/s);
});

it('an enum with too many flags to combine is sampled', () => {
  const wide = setup({ types: { events: {} as { type: 'Set'; flags: Wide } } }).createMachine({
    ...harm,
    on: { Set: { guard: ({ event }) => event.flags > 600, target: '.harmed' } },
  });

  expect(verdictOf(system({ actors: { wide }, never: { a: (now) => now.wide.matches('harmed') } }))).toMatch(
    /^NO VIOLATION.*Set.flags took only/s,
  );
});

it('a member of a union also takes the fields of the others, in a field and in an event', () => {
  type Change = { add: 'c' } | { remove: 'a' };
  const isBoth = (change: object) => 'add' in change && 'remove' in change;
  const nested = setup({ types: { events: {} as { type: 'Change'; change: Change } } }).createMachine({
    ...harm,
    on: { Change: { guard: ({ event }) => isBoth(event.change), target: '.harmed' } },
  });
  const flat = setup({ types: { events: {} as { type: 'Change' } & Change } }).createMachine({
    ...harm,
    on: { Change: { guard: ({ event }) => isBoth(event), target: '.harmed' } },
  });

  expect([
    verdictOf(system({ actors: { nested }, never: { a: (now) => now.nested.matches('harmed') } })),
    verdictOf(system({ actors: { flat }, never: { a: (now) => now.flat.matches('harmed') } })),
  ]).toEqual([expect.stringMatching(/^UNSAFE/), expect.stringMatching(/^UNSAFE/)]);
});

it('a discriminant, or a field of the type `never`, keeps the members of a union apart', () => {
  type Tagged = { kind: 'add'; add: 'c' } | { kind: 'remove'; remove: 'a' };
  type Exclusive = { add: 'c'; remove?: never } | { remove: 'a'; add?: never };
  const isBoth = (change: { add?: string; remove?: string }) => !!change.add && !!change.remove;
  const apart = setup({
    types: { events: {} as { type: 'One'; change: Tagged } | { type: 'Other'; change: Exclusive } },
  }).createMachine({
    ...harm,
    on: { '*': { guard: ({ event }) => isBoth(event.change), target: '.harmed' } },
  });

  expect(
    verdictOf(system({ actors: { apart }, never: { a: (now) => now.apart.matches('harmed') } })),
  ).toMatch(/^SAFE/);
});

it('a branded boolean may be false', () => {
  type Checked = boolean & { readonly brand: 'checked' };
  const branded = setup({ types: { events: {} as { type: 'Pay'; isValid: Checked } } }).createMachine({
    ...harm,
    on: { Pay: { guard: ({ event }) => !event.isValid, target: '.harmed' } },
  });

  expect(
    verdictOf(system({ actors: { branded }, never: { a: (now) => now.branded.matches('harmed') } })),
  ).toMatch(/^UNSAFE/);
});

it('the verdict names the fields that were not tried in every combination', () => {
  type Five = 1 | 2 | 3 | 4 | 5;
  const grid = setup({ types: { events: {} as { type: 'Move'; x: Five; y: Five } } }).createMachine({
    on: { Move: {} },
  });

  expect(verdictOf(system({ actors: { grid }, never: { a: (now) => now.grid.status === 'error' } }))).toMatch(
    /^NO VIOLATION.*Move.x was not tried in every combination/s,
  );
});

it('a type parameter takes the values of its type argument', () => {
  const replica = <Value extends string>() =>
    setup({ types: { events: {} as { type: 'Propose'; value: Value } } }).createMachine({
      context: { value: 'put' },
      on: { Propose: { actions: assign({ value: ({ event }) => event.value }) } },
    });
  const generic = replica<'put'>();

  expect(
    verdictOf(system({ actors: { generic }, never: { a: (now) => now.generic.context.value !== 'put' } })),
  ).toMatch(/^SAFE/);
});

const peer = setup({ types: { emitted: {} as { type: 'Mode'; kind: 'sync'; to: string } } }).createMachine({
  entry: emit({ type: 'Mode', kind: 'sync', to: 'server' }),
});

it('a variant of a message whose `from` names no actor gives no verdict, unless it is excluded', () => {
  type Event =
    | { type: 'Mode'; kind: 'sync'; from: string }
    | { type: 'Mode'; kind: 'force'; from: 'operator' };
  const server = setup({ types: { events: {} as Event } }).createMachine({
    ...harm,
    on: { Mode: { guard: ({ event }) => event.kind === 'force', target: '.harmed' } },
  });
  const given = system({ actors: { server, peer }, never: { a: (now) => now.server.matches('harmed') } });

  expect(verdictOf(given)).toMatch(/^OPEN.*Mode from 'operator', which is no actor/s);
  expect(verdictOf(system({ ...given, actors: { server, peer }, excluded: { server: ['Mode'] } }))).toMatch(
    /^SAFE/,
  );
});

it('a sender that is no actor gives no verdict if the code tests for it', () => {
  const server = setup({ types: { events: {} as { type: 'Mode'; from: 'ann' | 'root' } } }).createMachine({
    ...harm,
    on: { Mode: { guard: ({ event }) => event.from === 'root', target: '.harmed' } },
  });

  expect(
    verdictOf(system({ actors: { server, ann: peer }, never: { a: (now) => now.server.matches('harmed') } })),
  ).toMatch(/^OPEN.*Mode from 'root', which is no actor/s);
});

it('a system may have fewer actors than the type of `from` names, and the verdict says so', () => {
  const server = setup({ types: { events: {} as { type: 'Mode'; from: 'bob' | 'cy' } } }).createMachine({
    on: { Mode: {} },
  });

  expect(
    verdictOf(
      system({ actors: { server, bob: peer }, never: { a: (now) => now.server.status === 'error' } }),
    ),
  ).toMatch(/^SAFE.*Events with `from` come only from these actors/s);
});

it('`excluded` may name an event of a child', () => {
  const role = createMachine({ ...harm, on: { Promote: '.harmed' } });
  const node = setup({ types: { events: {} as { type: 'Tick' } }, actors: { role } }).createMachine({
    invoke: { id: 'role', src: 'role' },
  });
  const given = system({
    actors: { node },
    excluded: { node: ['Promote'] },
    never: { a: (now) => now.node.children.role?.getSnapshot().value === 'harmed' },
  });

  expect(verdictOf(given)).toMatch(/^SAFE/);
});

/** Errors in a system definition or a chart: the message says what is wrong, why, and what to do. */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createActor, createMachine, emit, sendTo, setup } from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { lock } from './lock-system.ts';

const described = (given: object) => () => system(given as System);

describe('an invalid definition is rejected:', () => {
  const { server } = lock.actors;

  it.each([
    [{ actors: {} }, 'The system has no actors.\n  Fix: Write actors: { server, ann: client }.'],
    [{ actors: { server }, crash: 1 }, "A system has no property 'crash'.\n  Fix: Did you mean 'crashes'?"],
    [{ actors: { server: undefined } }, "The actor 'server' is not an XState machine, but undefined."],
    [
      { actors: { server: createActor(server, { input: {} }) } },
      'Fix: Pass its machine, not the result of createActor().',
    ],
    [{ actors: { server }, crashes: -1 }, 'crashes is -1.\n  Fix: Write an integer from 0 to 15.'],
    [{ actors: { server }, network: { delayMs: 5 } }, 'network.delayMs is 5, which is not a valid range.'],
    [{ actors: { server }, network: { loss: 5 } }, 'network.loss is 5.\n  Fix: Write a number from 0 to 1.'],
    [{ actors: { server }, disk: { sever: [] } }, "`disk` names 'sever', but there is no such actor."],
    [{ actors: { server }, disk: { server: ['tokn'] } }, "Fix: Did you mean 'token'?"],
    [{ actors: { server }, outside: { server: [{ type: 'Wrote' }] } }, "Fix: Did you mean 'Write'?"],
    [{ actors: { server }, never: { 'it fails': true } }, "The condition 'it fails' is not a function."],
    [{ actors: { server }, leadsTo: { 'it ends': [() => true] } }, 'Fix: Pass two functions'],
  ])('%#', (given, text) => {
    expect(described(given)).toThrow(text);
  });
});

/** Explores a single actor that may receive `Go` at any time. */
const explored =
  (machine: AnyStateMachine, more: Partial<System> = {}) =>
  (): string => {
    const given = system({ actors: { one: machine }, outside: { one: [{ type: 'Go' }] }, ...more });
    return textOfExploration(given, exploreSystem(given, { maxStates: 2000 }));
  };

const on = (actions: unknown) => createMachine({ context: { count: 0 }, on: { Go: { actions } } } as never);

describe('model checking rejects:', () => {
  it.each([
    [
      'a message to an unknown actor',
      explored(on(emit({ type: 'Hello', to: 'oen' }))),
      "'one' sends 'Hello' to 'oen', but the system has no such actor.\n  Fix: Did you mean 'one'?",
    ],
    [
      'sendTo() an actor that is not a child',
      explored(createMachine({ entry: sendTo('server', { type: 'Hello' }), on: { Go: {} } })),
      "At its start, 'one' sends to 'server', which is not one of its children.",
    ],
    [
      'sendTo() an actor that the system of XState does not have',
      explored(on(sendTo(({ system: all }) => all.get('server'), { type: 'Hello' }))),
      "On 'Go', 'one' sends to 'server', which is not one of its children",
    ],
    [
      'a guard that the application provides',
      explored(createMachine({ on: { Go: { guard: 'isReady' } } })),
      'Fix: In system.ts, pass machine.provide({ guards: { isReady: … } })',
    ],
    [
      'a global of the browser',
      explored(on(assign({ count: () => new Function('return window')() }))),
      "On 'Go', 'one' reads `window`, which Node.js does not have",
    ],
    [
      'a condition that throws',
      explored(on([]), { never: { 'it is over': (now) => now.one?.context.list.length > 1 } }),
      "The condition 'it is over' throws: Cannot read properties of undefined (reading 'length')",
    ],
    [
      'a misspelt state in a condition',
      explored(on([]), { never: { 'it is over': (now) => now.one?.matches('ovr') === true } }),
      "The condition 'it is over' refers to the state 'ovr', which the chart does not have.",
    ],
    [
      'a machine that needs an input',
      explored(
        createMachine({
          context: ({ input }: never) => ({ name: (input as { me: { name: string } }).me.name }),
          on: { Go: {} },
        }),
      ),
      "'one' cannot start with the input {}: Cannot read properties of undefined (reading 'name')\n  Fix: Provide what it needs in `input: { one: { … } }`",
    ],
  ])('%s', (_name, explore, text) => {
    expect(explore).toThrow(text);
  });
});

it('an infinite state space is reported as open, with the field that grows', () => {
  const text = explored(on(assign({ count: ({ context }) => context.count + 1 })))();

  expect(text).toContain(
    'OPEN. No violation was found, but there is no verdict.\n1 queued states were not explored.',
  );
  expect(text).toContain(
    'one.context.count grows without bound.\n  Fix: Add until: ({ one }) => one.context.count > 2\n',
  );
  expect(text).toContain('a bug that needs a higher value stays hidden');
});

it('the suggested bound for a counter that starts high allows a few steps', () => {
  const sells = createMachine({
    context: { sold: 100 },
    on: { Go: { actions: assign({ sold: ({ context }) => context.sold + 10 }) } },
  });

  expect(explored(sells as AnyStateMachine)()).toContain('one.context.sold > 120');
});

it('an actor that throws an error violates every system', () => {
  const fails = assign(() => {
    throw new Error('no stock');
  });

  expect(explored(on(fails))()).toContain('UNSAFE. one fails: no stock');
});

it('an actor starts with its input, and after a crash with its disk, too', () => {
  const machine = setup({
    types: {
      context: {} as Counted,
      input: {} as { name: string; count?: number },
      events: {} as { type: 'Go' },
    },
  }).createMachine({
    context: ({ input }) => ({ count: 0, ...input }),
    on: { Go: { actions: assign({ count: 1 }) } },
  });
  const given = system({
    actors: { saved: machine },
    input: { saved: { name: 'first' } },
    disk: { saved: ['count'] },
    crashes: 1,
    never: {
      'it loses its name': ({ saved }) => saved.context.name !== 'first',
      'it forgets': ({ saved }, before) => saved.context.count < before.saved.context.count,
    },
  });

  expect(exploreSystem(given, { maxStates: 100 })).toMatchObject({ verdict: 'safe' });
});

it('a reference to an actor cannot be on disk', () => {
  const worker = createMachine({});
  const machine = createMachine({
    context: ({ spawn }) => ({ jobs: [{ worker: spawn(worker) }] }),
    on: { Go: {} },
  });

  expect(explored(machine, { crashes: 1, disk: { one: ['jobs'] } })).toThrow(
    "`disk` names the field 'jobs' of 'one', which holds a reference to an actor.",
  );
});

it.each([
  ['Set', () => new Set(['ann'])],
  ['Map', () => new Map([['ann', 1]])],
  ['Date', () => new Date(0)],
])('a %s cannot be on disk, even if a later step puts it there', (name, create) => {
  const machine = createMachine({
    context: { paid: [] as unknown[], other: 0 },
    on: { Go: { actions: assign({ paid: () => [{ by: create() }] }) } },
  });

  expect(explored(machine, { crashes: 1, disk: { one: ['paid'] } })).toThrow(
    `\`disk\` names the field 'paid' of 'one', which holds a ${name}.`,
  );
  expect(explored(machine, { crashes: 1, disk: { one: ['other'] } })).not.toThrow();
});

interface Counted {
  readonly name: string;
  readonly count: number;
}

describe('the report says what was not checked:', () => {
  const counts = on(assign({ count: 1 }));

  it('a system without conditions', () => {
    expect(explored(counts)()).toContain('NOTHING WAS CHECKED');
  });

  it('the states after `until`', () => {
    const never: System['never'] = { 'it is 2': ({ one }) => one?.context.count === 2 };
    const until: System['until'] = ({ one }) => one?.context.count === 1;

    expect(explored(counts, { never, until })()).toContain('This holds up to `until`');
    expect(explored(counts, { never })()).not.toContain('until');
  });

  it('a `leadsTo` property that is vacuously true, which makes the search a sample', () => {
    const leadsTo: System['leadsTo'] = { 'it ends': [() => false, () => false] };

    expect(explored(counts, { leadsTo })()).toMatch(
      /^NO VIOLATION.*\n.*\n.*its first condition never holds: it ends\.\n.*Fix: .*no step took.*delete/,
    );
  });

  it('a `leadsTo` property whose first condition holds only beyond `until`', () => {
    const until: System['until'] = ({ one }) => one?.context.count === 1;
    const leadsTo: System['leadsTo'] = { 'it ends': [({ one }) => one?.context.count === 2, () => false] };

    expect(explored(counts, { leadsTo, until })()).toMatch(
      /^NO VIOLATION.*never holds before `until`: it ends/s,
    );
  });

  it('an `agree` property that never has a value', () => {
    expect(explored(counts, { agree: { leader: () => [undefined] } })()).toMatch(
      /^OPEN.*checked nothing: leader\.\n.*Fix: .*no step took/s,
    );
  });

  it('an actor that fails in a run without faults', () => {
    const fails = createMachine({
      on: { Go: {} },
      after: {
        10: {
          actions: assign(() => {
            throw new Error('no stock');
          }),
        },
      },
    });

    expect(explored(fails, { leadsTo: { 'it ends': [() => true, () => false] } })()).toContain(
      'UNSAFE. one fails: no stock',
    );
  });
});

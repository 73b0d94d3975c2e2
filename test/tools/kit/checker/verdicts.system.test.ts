/** Small systems whose verdicts depend on one feature of the links, the faults, the timers or fairness. */

import { describe, expect, it } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  assign,
  createMachine,
  emit,
  enqueueActions,
  fromPromise,
  setup,
} from 'xstate';
import { exploreSystem } from '../../../../tools/kit/checker/explore-system.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { textOfExploration } from '../../../../tools/kit/checker/report.ts';
import type { System } from '../../../../tools/kit/checker/system.ts';

/** Explores a system without external events, unless it lists some. */
function check(definition: System, maxStates = 20_000) {
  const none = Object.fromEntries(Object.keys(definition.actors).map((name) => [name, []]));
  const given = system({ ...definition, outside: { ...none, ...definition.outside } });
  const found = exploreSystem(given, { maxStates });
  return { ...found, text: textOfExploration(given, found) };
}

const machine = (config: object): AnyStateMachine => createMachine(config as never);
const send = (type: string, to = 'receiver') => emit({ type, to });
const increment = assign({ count: ({ context }) => context.count + 1 });
const below = (limit: number) => (args: { context: { count: number } }) => args.context.count < limit;

const once = machine({ entry: [send('First'), send('Second')] });
const retrying = machine({
  initial: 'sending',
  states: { sending: { entry: send('First'), after: { 1000: { target: 'sending', reenter: true } } } },
});
const ordered = machine({
  initial: 'empty',
  states: {
    empty: { on: { First: 'half', Second: 'confused' } },
    half: { on: { Second: 'full' } },
    full: {},
    confused: {},
  },
});
const counter = machine({ context: { count: 0 }, on: { First: { guard: below(9), actions: increment } } });
const counts = (limit: number): Pick<System, 'never'> => ({
  never: { 'it counts too far': ({ receiver }) => receiver?.context.count > limit },
});
const eventually = (holds: NonNullable<System['until']>): Pick<System, 'leadsTo'> => ({
  leadsTo: { 'it gets there': [() => true, holds] },
});

describe('links', () => {
  const actors = { sender: once, receiver: ordered };
  const never: System['never'] = { 'it is confused': ({ receiver }) => receiver?.value === 'confused' };
  const fills = eventually(({ receiver }) => receiver?.value === 'full');

  it.each([
    [{ loss: 0 }, 'unsafe'],
    [{ order: 'fifo' }, 'unsafe'],
    [{ order: 'fifo', loss: 0 }, 'safe'],
  ] as const)('with %j, the order of two messages is %s', (network, verdict) => {
    expect(check({ actors, network, never }).verdict).toBe(verdict);
  });

  it('lose messages by default, and the lasso names them', () => {
    const { text } = check({ actors, network: { order: 'fifo' }, ...fills });

    expect(text).toMatch(/Messages lost: .*to receiver\.\nNothing more has to happen\./);
  });

  it('deliver every message if they are reliable', () => {
    expect(check({ actors, network: { order: 'fifo', loss: 0 }, ...fills }).verdict).toBe('safe');
  });

  it.each([
    [0, 'safe'],
    [3, 'safe'],
    [4, 'unsafe'],
    [Number.POSITIVE_INFINITY, 'unsafe'],
  ])('with %d duplicates, at most four deliveries of a message is %s', (duplicates, verdict) => {
    const found = check({
      actors: { sender: once, receiver: counter },
      network: { duplicates },
      ...counts(4),
    });

    expect(found.verdict).toBe(verdict);
  });

  it('hold any number of equal retries', () => {
    const sender = machine({
      ...retrying.config,
      after: { 7500: '.quiet' },
      states: { ...retrying.config.states, quiet: { entry: send('Reset') } },
    });
    const receiver = machine({
      ...counter.config,
      initial: 'old',
      states: { old: { on: { Reset: 'renewed' } }, renewed: { entry: assign({ count: 0 }) } },
    });
    const lateAbove = (limit: number) =>
      check({
        actors: { sender, receiver },
        never: { late: (now) => now.receiver?.value === 'renewed' && now.receiver.context.count > limit },
      }).verdict;

    expect([lateAbove(7), lateAbove(8)]).toEqual(['unsafe', 'safe']);
  });

  it('need no bound for retries if the order does not matter', () => {
    const found = check({
      actors: { sender: retrying, receiver: counter },
      network: { order: 'fifo' },
      ...counts(9),
    });

    expect(found.verdict).toBe('safe');
  });

  it('give no verdict for unbounded FIFO queues whose order matters, until they have a capacity', () => {
    const sender = machine({
      initial: 'sending',
      states: { sending: { ...once.config, after: { 1000: { target: 'sending', reenter: true } } } },
    });
    const definition = { actors: { sender, receiver: ordered }, never };

    const open = check({ ...definition, network: { order: 'fifo', loss: 0 } });
    const bounded = check({ ...definition, network: { order: 'fifo', loss: 0, capacity: 3 } });

    expect([open.verdict, bounded.verdict]).toEqual(['open', 'safe']);
    expect(open.text).toContain("network: { order: 'fifo', capacity: 3 }");
    expect(bounded.text).toContain('Runs with more than 3 messages in flight on one link were not explored.');
  });
});

describe('crashes', () => {
  const hears = eventually(({ receiver }) => receiver?.context.count > 0);
  const actors = { sender: retrying, receiver: counter };

  it('are overcome by retries, unless the actor stays down', () => {
    const down = check({ actors, crashes: 1, staysDown: ['sender'], ...hears });

    expect(check({ actors, crashes: 1, ...hears }).verdict).toBe('safe');
    expect(down.text).toContain('crashes and stays down');
  });

  it('make an actor miss messages, even on reliable links', () => {
    const receiver = machine({
      ...counter.config,
      context: ({ input }: { input: object }) => ({ count: 0, ...input }),
    });
    const definition = {
      actors: { sender: once, receiver },
      network: { loss: 0 },
      disk: { receiver: ['count'] },
      ...hears,
    };

    expect([0, 1].map((crashes) => check({ ...definition, crashes }).verdict)).toEqual(['safe', 'unsafe']);
  });

  describe.each(['any', 'fifo'] as const)('on reliable links with the order %s', (order) => {
    const stored =
      (first: object) =>
      ({ input }: { input: object }) => ({ ...first, ...input });
    /** It counts its starts, so that the property can ignore what its own crash loses. */
    const receiver = machine({
      context: stored({ starts: 0, count: 0 }),
      entry: assign({ starts: ({ context }) => context.starts + 1 }),
      on: { First: { actions: assign({ count: 1 }) } },
    });
    const checkShop = (always: readonly object[]) =>
      check({
        actors: {
          shop: machine({
            context: stored({ isPaid: false }),
            initial: 'starting',
            states: { starting: { always: [...always, { target: 'open' }] }, open: {} },
            on: {
              Pay: {
                guard: ({ context }: { context: { isPaid: boolean } }) => !context.isPaid,
                actions: [assign({ isPaid: true }), send('First')],
              },
            },
          }),
          receiver,
        },
        outside: { shop: [{ type: 'Pay' }] },
        network: { loss: 0, order },
        crashes: 1,
        disk: { shop: ['isPaid'], receiver: ['starts'] },
        leadsTo: {
          'a paid order is shipped': [
            ({ shop }) => shop?.context.isPaid,
            (now) => now.receiver?.context.count > 0 || now.receiver?.context.starts > 1,
          ],
        },
      });

    it('lose what the actor has saved but not yet sent', () => {
      expect(checkShop([]).text).toMatch(/^UNSAFE.*crashes and restarts.*Messages lost: First to receiver/s);
    });

    it('do not lose what the actor sends when it restarts', () => {
      const guard = ({ context }: { context: { isPaid: boolean } }) => context.isPaid;

      expect(checkShop([{ guard, target: 'open', actions: send('First') }]).verdict).toBe('safe');
    });
  });
});

describe('timers', () => {
  const call = (reminderMs: number) =>
    machine({
      initial: 'ringing',
      states: {
        ringing: {
          after: { 60000: 'ended' },
          initial: 'quiet',
          states: { quiet: { after: { [reminderMs]: 'reminded' } }, reminded: {} },
        },
        ended: {},
      },
    });
  const never: System['never'] = {
    'it ends without a reminder': (now, before) =>
      now.call?.value === 'ended' && before.call?.matches({ ringing: 'quiet' }) === true,
  };

  it.each([
    [59_999, undefined, 'safe'],
    [59_999, { drift: 0.1 }, 'safe'],
    [60_001, undefined, 'unsafe'],
  ])('of one actor fire in order: %d ms before 60,000 with %j is %s', (ms, clocks, verdict) => {
    expect(check({ actors: { call: call(ms) }, never, ...(clocks && { clocks }) }).verdict).toBe(verdict);
  });

  it.each([
    [0.11, 'safe'],
    [0.112, 'unsafe'],
  ])('accumulate drift: with %d, 8 ticks before 10 of another actor is %s', (drift, verdict) => {
    const ticks = (limit: number) =>
      machine({
        context: { count: 0 },
        initial: 'counting',
        states: {
          counting: {
            entry: increment,
            after: { 1000: [{ guard: below(limit), target: 'counting', reenter: true }, { target: 'over' }] },
          },
          over: {},
        },
      });

    const found = check({
      actors: { client: ticks(8), server: ticks(10) },
      clocks: { drift },
      never: {
        'the lease ends early': ({ client, server }) => server?.value === 'over' && client?.value !== 'over',
      },
    });

    expect(found.verdict).toBe(verdict);
    expect(found.run.at(-1)?.timeMs).toBe(verdict === 'safe' ? undefined : 8880);
  });
});

describe('fairness', () => {
  const editor = machine({
    initial: 'dirty',
    states: {
      dirty: { on: { Type: { target: 'dirty', reenter: true } }, after: { 500: 'saved' } },
      saved: {},
    },
  });
  const saves = eventually(({ editor }) => editor?.value === 'saved');

  it('lets external events restart a timer forever', () => {
    const { text } = check({ actors: { editor }, outside: { editor: [{ type: 'Type' }] }, ...saves });

    expect(text).toMatch(/The cycle starts here\.\n.*Type\n\nThis cycle can repeat forever\./);
  });

  it('fires the timer if they are excluded, and says so', () => {
    const { verdict, text } = check({ actors: { editor }, excluded: { editor: ['Type'] }, ...saves });

    expect(verdict).toBe('safe');
    expect(text).toContain('editor: Type never comes from outside.');
    expect(text).toMatch(/Coverage: 1 of 2 transitions were taken\. No step took:\n {2}editor +dirty × Type/);
    expect(text).toContain('No step handled these events: Type of editor.');
  });

  describe('with a timeout that gives up on the response', () => {
    const sender = machine({
      initial: 'asking',
      states: {
        asking: { entry: send('First'), on: { Reply: 'served' }, after: { 1000: 'resting' } },
        resting: { after: { 500: 'asking' } },
        served: {},
      },
    });
    const receiver = machine({ on: { First: { actions: send('Reply', 'sender') } } });
    const served = { actors: { sender, receiver }, ...eventually((now) => now.sender?.value === 'served') };

    it.each([{}, { loss: 0 }, { order: 'fifo', capacity: 2 }] as const)(
      'assumes on links with %j that the response is in time eventually, and says so',
      (network) => {
        expect(check({ ...served, network }).text).toMatch(/^SAFE.*faster than timers.*synchrony: 'none'/s);
        expect(check({ ...served, network, synchrony: 'none' }).verdict).toBe('unsafe');
      },
    );

    it('does not assume so if the fastest round trip is too slow', () => {
      expect(check({ ...served, network: { delayMs: [600, 700] } }).verdict).toBe('unsafe');
    });

    it('finds a livelock although endless messages leave no time for the timers', () => {
      const echo = machine({ entry: send('Ping', 'echo'), on: { Ping: { actions: send('Ping', 'echo') } } });
      const actors = { sender, receiver: counter, echo };

      expect(check({ ...served, actors, network: { loss: 0 } }).verdict).toBe('unsafe');
    });
  });

  describe('with a shop that ignores a repeated request', () => {
    const customerWith = (entry: object) =>
      machine({
        context: { count: 0 },
        initial: 'paying',
        states: {
          paying: {
            entry: [entry, send('First')],
            after: { 1000: { target: 'paying', reenter: true } },
            on: { Reply: 'served' },
          },
          served: {},
        },
      });
    const receiver = machine({
      initial: 'open',
      states: { open: { on: { First: { target: 'paid', actions: send('Reply', 'sender') } } }, paid: {} },
    });
    const served = eventually(({ sender }) => sender?.value === 'served');
    const counting = { actors: { sender: customerWith(increment), receiver }, ...served };

    it('is not safe if `until` cuts off the retries', () => {
      const { verdict, text } = check({ ...counting, until: ({ sender }) => sender?.context.count > 3 });

      expect(verdict).toBe('sampled');
      expect(text).toMatch(
        /`until` cuts off runs that may wait forever: it gets there.*\n.*Remove `until`.*retries.*Math/,
      );
    });

    it('is not safe either if the bound is part of the second condition', () => {
      const until: System['until'] = ({ sender }) => sender?.context.count > 3;
      const lenient = eventually((now) => now.sender?.value === 'served' || until(now));

      expect(check({ ...counting, ...lenient, until }).verdict).toBe('sampled');
    });

    it('does not advise both to tighten and to remove `until`', () => {
      const actors = { ...counting.actors, other: customerWith(increment) };
      const { text } = check({ ...counting, actors, until: ({ other }) => other?.context.count > 1 }, 100);

      expect(text).toMatch(/^OPEN.*count grows further\.\n {2}Fix: Make the chart finite/s);
      expect(text).not.toContain('Remove `until`');
    });

    it('does not advise both to set and to raise the capacity', () => {
      const network = { order: 'fifo', loss: 0 } as const;
      const burst = Array.from({ length: 17 }, () => send('First'));
      const sender = machine({ after: { 10: { actions: burst } } });
      const { text } = check({ actors: { sender, receiver }, network, ...served }, 100);

      expect(text).toMatch(/^OPEN.*Fix: Bound the links/s);
      expect(text).not.toContain('Raise it');
    });

    it('advises a cap first, and finds the deadlock once the retries are capped', () => {
      const capped = customerWith(assign({ count: ({ context }) => Math.min(context.count + 1, 3) }));

      expect(check(counting, 100).openReasons[0]?.fix).toMatch(
        /^Make the chart finite.*Math.min.*guard.*must grow.*until: .*sender.context.count > 3/s,
      );
      expect(check({ actors: { sender: capped, receiver }, ...served }).verdict).toBe('unsafe');
    });
  });

  it.each([
    [20, 'sampled'],
    [5, 'safe'],
  ])(
    'counts a wait only if the order of the timers lets it begin: after %i ms, it is %s',
    (delayMs, verdict) => {
      const racer = machine({
        initial: 'idle',
        states: {
          idle: { after: { 10: 'done', [delayMs]: 'waiting' } },
          waiting: { after: { 5: 'done' } },
          done: {},
        },
      });
      const leadsTo: System['leadsTo'] = {
        ends: [(now) => now.racer?.value === 'waiting', (now) => now.racer?.value === 'done'],
      };

      expect(check({ actors: { racer }, leadsTo }).verdict).toBe(verdict);
    },
  );

  it('finds the start of a wait that follows many requests with retries on FIFO links', () => {
    type Given = { context: { count: number }; event: AnyEventObject };
    const isAwaited = ({ context, event }: Given) => event.count === context.count;
    const again = { target: 'sending', reenter: true };
    const client = machine({
      context: { count: 0 },
      initial: 'sending',
      states: {
        sending: {
          entry: emit(({ context }) => ({ type: 'Put', count: context.count, to: 'shop' })),
          after: { 1000: again },
          on: {
            Ack: [
              { guard: (given: Given) => isAwaited(given) && given.context.count === 7, target: 'done' },
              { guard: isAwaited, actions: increment, ...again },
            ],
          },
        },
        done: {},
      },
    });
    const respond = emit(({ event }: Given) => ({ type: 'Ack', count: event.count, to: event.from }));
    const actors = { shop: machine({ on: { Put: { actions: respond } } }), ann: client, bob: client };
    const leadsTo: System['leadsTo'] = {
      ends: [
        ({ ann, bob }) => ann?.context.count === 7 && bob?.context.count === 7,
        ({ ann }) => ann?.value === 'done',
      ],
    };

    expect(check({ actors, network: { order: 'fifo', capacity: 2 }, leadsTo }).verdict).toBe('safe');
  });

  it('is safe up to `until` if each wait ends before it, or once the external event is guarded', () => {
    const buyer = (limit: number) =>
      machine({
        context: { count: 0 },
        initial: 'idle',
        states: {
          idle: { on: { Buy: { guard: below(limit), target: 'paying', actions: increment } } },
          paying: { after: { 10: 'idle' } },
        },
      });
    const isPaying = (name: string) => (now: Parameters<NonNullable<System['until']>>[0]) =>
      now[name]?.value === 'paying';
    const checkOf = (actors: System['actors'], rest: Partial<System> = {}) =>
      check({
        actors,
        outside: Object.fromEntries(Object.keys(actors).map((name) => [name, [{ type: 'Buy' }]])),
        leadsTo: { pays: [isPaying('ann'), (now) => !isPaying('ann')(now)] },
        ...rest,
      });
    const until: System['until'] = (now) => Object.values(now).some(({ context }) => context.count > 2);
    const [endless, guarded] = [buyer(Infinity), buyer(3)];

    expect(checkOf({ ann: endless }, { until }).text).toMatch(/^SAFE.*only the waits that begin before/s);
    expect(checkOf({ ann: endless, bob: endless }, { until }).text).toMatch(
      /^NO VIOLATION.*guard the external/s,
    );
    expect(checkOf({ ann: guarded, bob: guarded }).verdict).toBe('safe');
  });

  it.each([
    ['cuts off a wait', 'sender'],
    ['cuts off a run before the wait begins', 'receiver'],
  ])('is not safe if the capacity of a link %s', (_, waiting) => {
    const sender = machine({
      initial: 'idle',
      states: {
        idle: { on: { Small: 'small', Large: 'large' } },
        small: { entry: send('First') },
        large: { entry: [send('Second'), send('First')] },
      },
    });
    const hasBegun: System['until'] = (now) => !['idle', 'empty'].includes(String(now[waiting]?.value));
    const withCapacity = (capacity: number) =>
      check({
        actors: { sender, receiver: ordered },
        outside: { sender: [{ type: 'Small' }, { type: 'Large' }] },
        network: { order: 'fifo', loss: 0, capacity },
        leadsTo: { heard: [hasBegun, (now) => now.receiver?.value === 'half'] },
      }).verdict;

    expect([withCapacity(1), withCapacity(2)]).toEqual(['sampled', 'unsafe']);
  });

  it('is not safe if a livelock needs more equal messages than the capacity', () => {
    const burst = [send('First'), send('First')];
    const sender = machine({
      on: { Start: { guard: below(1), actions: [increment, ...burst] }, Reply: { actions: burst } },
      context: { count: 0 },
    });
    const receiver = machine({
      initial: 'even',
      states: {
        even: { on: { First: 'odd' }, after: { 10: 'done' } },
        odd: { on: { First: { target: 'even', actions: send('Reply', 'sender') } }, after: { 10: 'done' } },
        done: {},
      },
    });
    const withCapacity = (capacity: number) =>
      check({
        actors: { sender, receiver },
        outside: { sender: [{ type: 'Start' }] },
        network: { order: 'fifo', loss: 0, capacity },
        ...eventually((now) => now.receiver?.value === 'done'),
      }).verdict;

    expect([withCapacity(1), withCapacity(2)]).toEqual(['sampled', 'unsafe']);
  });

  describe('with retries that fill a FIFO link', () => {
    type Bit = { context: { count: number }; event: { bit: number } };
    const isCurrent = ({ context, event }: Bit) => event.bit === context.count % 2;
    /** The alternating bit protocol, which needs the order of its messages. */
    const checkBits = (network: object, extra: readonly object[] = []) =>
      check({
        actors: {
          sender: machine({
            context: { count: 0 },
            initial: 'sending',
            states: {
              sending: {
                always: { guard: ({ context }: Bit) => context.count === 3, target: 'done' },
                entry: [
                  emit(({ context }) => ({ type: 'Data', to: 'receiver', bit: context.count % 2 })),
                  ...extra,
                ],
                after: { 1000: { target: 'sending', reenter: true } },
                on: { Ack: { guard: isCurrent, target: 'sending', reenter: true, actions: increment } },
              },
              done: {},
            },
          }),
          receiver: machine({
            context: { count: 0 },
            initial: 'open',
            states: {
              open: {
                on: {
                  Data: {
                    actions: [
                      assign({ count: (args) => args.context.count + Number(isCurrent(args as never)) }),
                      emit(({ event }) => ({
                        type: 'Ack',
                        to: 'sender',
                        bit: (event as AnyEventObject).bit,
                      })),
                    ],
                  },
                  Close: 'closed',
                },
              },
              closed: {},
            },
          }),
        },
        network: { order: 'fifo', ...network },
        never: { twice: ({ sender, receiver }) => receiver?.context.count > sender?.context.count + 1 },
        ...eventually(({ sender }) => sender?.value === 'done'),
      });

    it.each([{}, { loss: 0 }])('is safe on a link with %j, whatever its capacity', (network) => {
      const { verdict, text } = checkBits({ ...network, capacity: 2 });

      expect(verdict).toBe('safe');
      expect(text).not.toContain('2 messages');
    });

    it('is not safe if the messages of one step exceed the capacity', () => {
      const closesLate = enqueueActions(({ context, enqueue }) => {
        if (context.count === 2) enqueue(send('Close') as never);
      });

      expect([1, 2].map((capacity) => checkBits({ capacity }, [closesLate]).verdict)).toEqual([
        'sampled',
        'unsafe',
      ]);
    });
  });

  it('is a sample if every run reaches `until` first', () => {
    const spinner = machine({
      context: { count: 0 },
      initial: 'trying',
      states: { trying: { entry: increment, after: { 10: { target: 'trying', reenter: true } } } },
    });

    const found = check({
      actors: { spinner },
      until: (now) => now.spinner?.context.count > 3,
      ...eventually(() => false),
    });

    expect(found.verdict).toBe('sampled');
    expect(found.text).toContain('`until` cuts off runs that may wait forever');
  });
});

describe('states are distinct if they differ in', () => {
  it.each([
    ['the order of keys', { a: 1, b: 1 }, { b: 1, a: 1 }],
    ['the order of a set', new Set([1, 2]), new Set([2, 1])],
    ['a type', 1, '1'],
    ['the place of a comma', ['a,b'], ['a', 'b']],
  ])('%s', (_name, one, other) => {
    const box = machine({
      context: { held: null },
      on: {
        One: { actions: assign({ held: () => one }) },
        Other: { actions: assign({ held: () => other }) },
      },
    });

    const found = check({
      actors: { box },
      outside: { box: [{ type: 'One' }, { type: 'Other' }] },
      never: { 'it holds the other': (now) => now.box?.context.held === other },
    });

    expect(found.verdict).toBe('unsafe');
  });
});

it('an excluded failure still occurs where the same logic has an `onError`', () => {
  const order = setup({ actors: { post: fromPromise(async () => {}) } }).createMachine({
    initial: 'logging',
    states: {
      logging: { invoke: { src: 'post', onDone: 'charging' } },
      charging: { invoke: { src: 'post', onDone: 'paid', onError: 'unpaid' } },
      paid: {},
      unpaid: {},
    },
  });

  const found = check({
    actors: { order },
    excluded: { order: ['post.error'] },
    never: { 'it ships unpaid': (now) => now.order?.value === 'unpaid' },
  });

  expect(found.text).toMatch(/^UNSAFE. It happens that it ships unpaid/);
});

it('a condition that forgets to return gives no verdict', () => {
  const found = check({ actors: { once, receiver: ordered }, never: { 'it fails': (() => {}) as never } });

  expect(found.verdict).toBe('open');
});

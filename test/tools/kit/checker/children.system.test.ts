/** An actor with children, timers and delayed events behaves in the model checker as it does in XState. */

import { expect, it, onTestFinished, vi } from 'vitest';
import {
  type ActorRefFrom,
  type AnyActorRef,
  type AnyMachineSnapshot,
  assign,
  cancel,
  createActor,
  createMachine,
  fromCallback,
  fromTransition,
  raise,
  SimulatedClock,
  sendParent,
  sendTo,
  setup,
  stopChild,
} from 'xstate';
import { ActorRunner } from '../../../../tools/kit/checker/actor-runner.ts';
import type { ActorStep } from '../../../../tools/kit/checker/actor-state.ts';
import { snapshotOf } from '../../../../tools/kit/checker/actor-tree.ts';
import { system } from '../../../../tools/kit/checker/index.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { verdictOf } from './verdict.ts';

const logged = (text: string) => assign({ log: ({ context }) => [...context.log, text].slice(-6) }) as never;

const worker = createMachine({
  initial: 'idle',
  output: () => 'finished',
  states: {
    idle: { on: { Work: { target: 'busy', actions: sendParent({ type: 'Began' }) } } },
    busy: { after: { 37: 'idle' }, on: { Work: 'done' } },
    done: { type: 'final' },
  },
});

const toggle = (name: string) => ({
  initial: 'off',
  states: {
    off: { on: { [name]: 'on' } },
    on: { on: { [name]: 'off' }, always: { guard: 'isArmed', target: 'off', actions: logged(name) } },
  },
});

const office = createMachine(
  {
    type: 'parallel',
    context: { log: [] as string[], helper: null as AnyActorRef | null },
    invoke: { id: 'tally', systemId: 'tally', src: fromTransition((count: number) => (count + 1) % 3, 0) },
    states: {
      left: toggle('Left'),
      right: toggle('Right'),
      desk: {
        invoke: {
          id: 'worker',
          src: worker,
          onDone: { target: 'desk', reenter: true, actions: logged('done') },
          onSnapshot: { actions: logged('snapshot') },
        },
        on: { Order: { actions: sendTo('worker', { type: 'Work' }) } },
      },
    },
    on: {
      Arm: { actions: logged('armed') },
      Began: { actions: [logged('began'), sendTo(({ system: all }) => all.get('tally'), { type: 'Add' })] },
      Hire: { actions: assign({ helper: ({ spawn }) => spawn(worker, { id: 'helper' }) }) },
      Fire: { actions: stopChild('helper') },
      Ask: {
        guard: ({ context }) => context.helper !== null,
        actions: sendTo(({ context }) => context.helper as AnyActorRef, { type: 'Work' }, { delay: 53 }),
      },
      Remind: { actions: raise({ type: 'Reminder' }, { delay: 71, id: 'reminder' }) },
      Forget: { actions: cancel('reminder') },
      Reminder: { actions: logged('reminder') },
    },
  },
  { guards: { isArmed: ({ context }) => context.log.at(-1) === 'armed' } },
);

const viewOf = ({ value, context, children }: AnyMachineSnapshot) => ({
  value,
  log: context.log,
  children: Object.entries(children as Record<string, AnyActorRef>).map(([id, child]) => {
    const snapshot = child.getSnapshot();
    return [id, snapshot.status, snapshot.value ?? snapshot.context];
  }),
});

it('stepping from stored states gives the same results as an unmodified actor, in random runs', () => {
  const types = ['Left', 'Right', 'Arm', 'Order', 'Hire', 'Fire', 'Ask', 'Remind', 'Forget', 'wait', 'wait'];
  // XState warns of each event for a child that has stopped.
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const runner = new ActorRunner('office', office);
  for (let seed = 1; seed <= 30; seed += 1) {
    const random = new SeededRandom(seed, 'children');
    const clock = new SimulatedClock();
    const real = createActor(office, { clock }).start();
    let state = runner.start(undefined).after;
    let deadlines = new Map<string, number>();
    const follow = ({ after, started }: ActorStep) => {
      const deadlineOf = (id: string, delayMs: number) =>
        started.includes(id) ? clock.now() + delayMs : (deadlines.get(id) as number);
      deadlines = new Map(after.timers.map(({ id, delayMs }) => [id, deadlineOf(id, delayMs)]));
      state = after;
    };

    for (let step = 0; step < 40; step += 1) {
      const type = random.pick(types);
      const [next, second] = [...deadlines].sort(([, one], [, other]) => one - other);
      // The order of timers with the same deadline is not defined.
      if (type === 'wait' && next?.[1] === second?.[1]) continue;
      if (type === 'wait' && next !== undefined) {
        clock.set(next[1]);
        follow(runner.expire(state, next[0]));
      } else {
        if ((next?.[1] ?? Number.POSITIVE_INFINITY) > clock.now() + 1) clock.increment(1);
        real.send({ type });
        follow(runner.step(state, { type }));
      }

      expect(viewOf(snapshotOf(state, office)), `seed ${seed}, step ${step}`).toEqual(
        viewOf(real.getSnapshot()),
      );
    }
  }
});

it("a child's events are not external, and a violation that involves the child is found", () => {
  const child = createMachine({ id: 'child', on: { Ping: { actions: sendParent({ type: 'Pong' }) } } });
  const parent = setup({
    types: { events: {} as { type: 'Go' } | { type: 'Pong' } },
    actors: { child },
  }).createMachine({
    invoke: { id: 'child', src: 'child' },
    initial: 'idle',
    states: {
      idle: { on: { Go: 'asking', Pong: 'confused' } },
      asking: { entry: sendTo('child', { type: 'Ping' }), on: { Pong: 'answered' } },
      answered: {},
      confused: {},
    },
  });
  const never = (state: 'confused' | 'answered') =>
    verdictOf(system({ actors: { parent }, never: { [state]: (now) => now.parent.matches(state) } }));

  expect(never('confused')).toMatch(/^SAFE.*Pong comes only from a parent or a child/s);
  expect(never('answered')).toMatch(/^UNSAFE/);
});

it('an event that a parent passes on to its child is still external for the parent', () => {
  const relay = setup({
    types: { events: {} as { type: 'Pause' } },
    actors: { timer: createMachine({ on: { Pause: {} } }) },
    actions: { passOn: sendTo('timer', { type: 'Pause' }) },
  }).createMachine({
    invoke: { id: 'timer', src: 'timer' },
    initial: 'running',
    states: { running: { on: { Pause: { target: 'paused', actions: 'passOn' } } }, paused: {} },
  });

  const given = system({ actors: { relay }, never: { paused: (now) => now.relay.matches('paused') } });

  expect(verdictOf(given)).toMatch(/^UNSAFE/);
});

it('a spawned child receives external events, such as those of its callback, and properties can read it', () => {
  const socket = setup({
    types: { events: {} as { type: 'Closed'; code: number } },
    actors: { listen: fromCallback(({ sendBack }) => sendBack({ type: 'Closed', code: 1000 })) },
  }).createMachine({
    invoke: { src: 'listen' },
    initial: 'open',
    states: {
      open: { on: { Closed: { guard: ({ event }) => event.code === 1006, target: 'lost' } } },
      lost: {},
    },
  });
  const page = setup({ types: { context: {} as { socket: ActorRefFrom<typeof socket> } } }).createMachine({
    context: ({ spawn }) => ({ socket: spawn(socket) }),
  });

  const given = system({
    actors: { page },
    never: { lost: (now) => now.page.context.socket.getSnapshot().matches('lost') },
  });

  expect(verdictOf(given)).toMatch(/^UNSAFE/);
});

it('a child that was stopped before its start handles no events, although its status stays active', () => {
  const helper = ({ context }: { context: { helper?: AnyActorRef } }) => context.helper as AnyActorRef;
  const machine = createMachine({
    context: {} as { helper?: AnyActorRef },
    initial: 'waiting',
    states: { waiting: { on: { Began: 'began' } }, began: {} },
    on: {
      Hire: { actions: [assign({ helper: ({ spawn }) => spawn(worker) }), stopChild(helper)] },
      Go: { actions: sendTo(helper, { type: 'Work' }) },
    },
  });
  const runner = new ActorRunner('one', machine);
  const hired = runner.step(runner.start({}).after, { type: 'Hire' }).after;

  const { after } = runner.step(hired, { type: 'Go' });

  expect([after.value, after.children[0]?.status]).toEqual(['waiting', 'active']);
});

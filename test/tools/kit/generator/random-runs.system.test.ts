/** Random charts in the generated actor, with random events, delays and failures of `save`. */

import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, onTestFinished, vi } from 'vitest';
import * as xstate from 'xstate';
import { createActor, type Settings } from '../../../../tools/kit/generator/templates/actor.ts';
import { chartOf } from '../../../../tools/kit/generator/templates/raftchart/chart.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { events, type Observer, PLANTED, stampedChart } from './stamped-chart.ts';

type Stamped = { readonly type: string; readonly stamp: number };
type State = { readonly value: string; readonly context: { readonly stamp: number } };

const seeds = Array.from({ length: Number(process.env.SAVE_SEEDS ?? 300) }, (_, seed) => seed + 1);
const STEPS = 60;

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  // The development build of XState warns about events for children that have ended.
  vi.spyOn(console, 'warn').mockReturnValue();
});
afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/** Lets a millisecond pass. Returns true if an actor has reported the chart's error. */
function tick(): boolean {
  try {
    vi.advanceTimersByTime(1);
    return false;
  } catch (error) {
    if ((error as Error).message !== PLANTED) throw error;
    return true;
  }
}

function generatedActor(machine: unknown, send: (event: Stamped) => void, options: Settings<State> = {}) {
  const chart = chartOf<State, { type: string }, Stamped, undefined>(machine, { disk: ['stamp'] });
  const actor = createActor(chart, { ...options, system: { peer: { send }, parent: { send } } });
  actor.on('*', send);
  return actor;
}

/** A machine has its stamp in its context, and other children in their input. */
const stampIn = ({ context, input }: Partial<State> & { input?: number } = {}) =>
  context?.stamp ?? input ?? -1;

/** The disk, and all that is outside the actor. */
class World implements Observer {
  readonly violations: string[] = [];
  readonly sent: number[] = [];
  readonly heard: number[] = [];
  readonly running = new Set<number>();
  /** The stamps of the steps whose children were stopped before those steps were saved. */
  readonly earlyStops: number[] = [];
  readonly #leftAt = new Map<number, number>();
  /** The references that the code has got, and the last stamp that a subscriber of each was told. */
  readonly references = new Map<xstate.AnyActorRef, number>();
  saving: ((succeeds: boolean) => void) | undefined;
  saved = -1;
  hasFailed = false;

  readonly save = ({ stamp }: State['context']) =>
    new Promise<void>((resolve, reject) => {
      if (this.saving || this.hasFailed || stamp < this.saved)
        this.violations.push(`${stamp} is saved out of turn`);
      this.saving = (succeeds) => {
        this.saving = undefined;
        this.hasFailed = !succeeds;
        if (!succeeds) return reject(new Error('The disk is full.'));
        this.saved = stamp;
        resolve();
      };
    });

  received(stamp: number): void {
    if (this.hasFailed) this.violations.push(`${stamp} has left after a failed save`);
    if (stamp > this.saved) this.violations.push(`${stamp} has left while ${this.saved} was on disk`);
    this.heard.push(stamp);
  }

  sending(stamp: number): void {
    if (this.hasFailed) this.violations.push('an action has run after a failed save');
    this.sent.push(stamp);
  }

  leaving(child: number, stamp: number): void {
    this.#leftAt.set(child, stamp);
  }

  result(child: number, expected: number): void {
    if (child !== expected) this.violations.push(`the result of ${child} was taken for that of ${expected}`);
  }

  reached(actor: xstate.AnyActorRef): void {
    if (this.references.has(actor)) return;
    this.references.set(actor, stampIn(actor.getSnapshot()));
    actor.subscribe({
      next: (snapshot) => this.references.set(actor, this.see('subscribe', snapshot)),
      error: () => {},
    });
    if (actor._parent?.system === actor.system) this.reached(actor._parent);
    this.look();
  }

  /** Reads all that the references lead to, as their code might after an `await`. */
  look(): void {
    for (const actor of this.references.keys()) {
      const snapshot = actor.getSnapshot();
      this.see('getSnapshot', snapshot);
      this.see('getPersistedSnapshot', actor.getPersistedSnapshot());
      this.see('the context', snapshot.context?.spawned?.getSnapshot());
      const child = actor.system.get('child');
      this.see('system.get', child?.getSnapshot());
      const invoked = snapshot.children?.child;
      if (invoked?.getSnapshot().status === 'active' && invoked !== child)
        this.violations.push('system.get shows another step than the snapshot');
    }
  }

  see(way: string, snapshot: object | undefined): number {
    const stamp = stampIn(snapshot);
    if (stamp > this.saved) this.violations.push(`${way} shows ${stamp} while ${this.saved} is on disk`);
    return stamp;
  }

  started(child: number): void {
    if (this.heard.includes(child)) this.violations.push(`${child} has started twice`);
    this.received(child);
    this.running.add(child);
  }

  stopped(child: number): void {
    const leftAt = this.#leftAt.get(child) ?? -1;
    if (leftAt > this.saved) this.earlyStops.push(leftAt);
    this.ended(child);
  }

  ended(child: number): void {
    this.running.delete(child);
  }
}

/** Returns how the run has ended. */
async function runWithSave(seed: number): Promise<string> {
  const random = new SeededRandom(seed);
  const world = new World();
  const actor = generatedActor(stampedChart(random, world), ({ stamp }) => world.received(stamp), {
    save: world.save,
  });
  actor.on('*', () => world.see('a listener', actor.getSnapshot()));
  const settle = async (succeeds: boolean) => {
    world.saving?.(succeeds);
    await setImmediate();
  };
  let hasThrown = false;
  actor.start();
  for (let step = 0; step < STEPS; step += 1) {
    const choice = random.below(8);
    if (choice < 1) actor.send({ type: events[random.below(events.length)] as string });
    else if (choice < 4) hasThrown = tick() || hasThrown;
    else await settle(random.below(60) > 0);
    world.look();
  }
  const earlyStops = [...world.earlyStops];
  if (!world.hasFailed && !hasThrown) actor.stop();
  hasThrown = tick() || hasThrown;
  do await settle(true);
  while (world.saving !== undefined);

  const title = `seed ${seed}`;
  const saved = world.sent.filter((stamp) => stamp <= world.saved);
  expect(world.violations, title).toEqual([]);
  expect(
    world.heard.filter((stamp) => world.sent.includes(stamp)),
    title,
  ).toEqual(saved);
  expect({ children: [...world.running], timers: vi.getTimerCount() }, title).toEqual({
    children: [],
    timers: 0,
  });
  for (const [reference, told] of world.references) {
    const { status, context } = reference.getSnapshot();
    expect(status, title).not.toBe('active');
    if (context !== undefined) expect(told, title).toBe(context.stamp);
  }
  // An actor that fails stops its children at once, as a crash would.
  if (world.hasFailed) return 'failed';
  if (hasThrown) return 'thrown';
  expect(earlyStops, title).toEqual([]);
  expect(world.saved, title).toBe(actor.getSnapshot()?.context.stamp);
  return actor.getSnapshot()?.value === 'end' ? 'done' : 'stopped';
}

it('with save, what is saved leaves once and in order, nothing leaves earlier, and nothing after a failure', async () => {
  const rejected = vi.fn();
  process.on('unhandledRejection', rejected);
  onTestFinished(() => void process.off('unhandledRejection', rejected));

  const ends: string[] = [];
  for (const seed of seeds) ends.push(await runWithSave(seed));

  expect(new Set(ends)).toEqual(new Set(['failed', 'thrown', 'done', 'stopped']));
  expect(rejected).toHaveBeenCalledTimes(ends.filter((end) => end === 'failed').length);
});

type Create = (
  machine: xstate.AnyStateMachine,
  send: (event: Stamped) => void,
) => { start(): unknown; send(event: { type: string }): void };

const plainActor: Create = (machine, send) => {
  const listener = xstate.fromCallback<Stamped>(({ receive }) =>
    receive((event) => event.type === 'Message' && send(event)),
  );
  const parent = xstate.createActor(listener, { systemId: 'peer' }).start();
  const actor = xstate.createActor(machine, { parent });
  actor.on('*', send);
  // A child reports its error only if it has a subscriber.
  actor.subscribe(() => {});
  return actor;
};

/** All that happens before the millisecond in which the chart throws. After that, XState leaves orphans. */
async function effectsOf(create: Create, seed: number): Promise<readonly string[]> {
  const random = new SeededRandom(seed);
  const log: string[][] = [[]];
  const observer = new Proxy({} as Observer, {
    get: (_, name: string) => (stamp: number) => log.at(-1)?.push(`${name} ${stamp}`),
  });
  const actor = create(stampedChart(random, observer), ({ stamp }) => observer.received(stamp));
  actor.start();
  let hasThrown = false;
  for (let step = 0; step < STEPS / 2 && !hasThrown; step += 1) {
    log.push([]);
    if (random.below(3) === 0) actor.send({ type: events[random.below(events.length)] as string });
    hasThrown = tick();
    await setImmediate();
  }
  vi.clearAllTimers();
  // An error is reported up to a millisecond later.
  return [...log.slice(0, -2).flat(), `thrown: ${hasThrown}`];
}

it('without save, an actor has the effects of a plain one of XState, in the same order', async () => {
  for (const seed of seeds.slice(0, seeds.length / 3))
    expect(await effectsOf(generatedActor, seed), `seed ${seed}`).toEqual(await effectsOf(plainActor, seed));
});

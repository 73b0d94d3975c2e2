/** An actor with `save` runs beside plain XState, and beside the model checker. All get the same inputs. */

import { setImmediate } from 'node:timers/promises';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import * as xstate from 'xstate';
import { ActorRunner } from '../../../../tools/kit/checker/actor-runner.ts';
import type { ActorState } from '../../../../tools/kit/checker/actor-state.ts';
import { createActor } from '../../../../tools/kit/generator/templates/actor.ts';
import { chartOf } from '../../../../tools/kit/generator/templates/raftchart/chart.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { events, type Outside, progress, randomTree, type Work } from './random-tree.ts';

type Disk = { readonly seen?: number };
type State = { readonly value: string; readonly context: Disk };

const seeds = Array.from({ length: Number(process.env.SAVE_SEEDS ?? 150) }, (_, seed) => seed + 1);
const STEPS = 40;

// The development build of XState warns about events for children that have ended.
beforeEach(() => void vi.spyOn(console, 'warn').mockReturnValue());
afterEach(() => {
  vi.unstubAllGlobals();
  vi.restoreAllMocks();
});

/** Unlike `getSnapshot()`, this includes the steps that are not saved yet. */
const latestOf = (actor: unknown) => xstate.Actor.prototype.getSnapshot.call(actor);

/** What the test does to a run. A timer goes by its delay, and work by the order of its start. */
type Input =
  | { readonly kind: 'event'; readonly type: string }
  | { readonly kind: 'timer'; readonly ms: number }
  | { readonly kind: 'advance' | 'fail' | 'respond'; readonly work: Work; readonly number: number };

class World implements Outside {
  readonly seen: string[] = [];
  readonly effects: string[] = [];
  readonly works: Work[] = [];
  readonly timers = new Set<{ readonly run: () => void; readonly ms: number }>();
  readonly peer = { send: (event: object) => this.effect(JSON.stringify(event)) };
  readonly clock = {
    setTimeout: (run: () => void, ms = 0) => {
      const timer = { run, ms };
      // Only an error is reported without a delay.
      if (ms === 0) run();
      this.timers.add(timer);
      return timer;
    },
    clearTimeout: (timer: never) => void this.timers.delete(timer),
  };
  received: Outside['received'] = () => {};

  saw(line: string): void {
    this.seen.push(line);
  }

  effect(line: string): void {
    this.effects.push(line);
  }

  started(work: Work): void {
    this.works.push(work);
  }

  apply(input: Input, actor: { send(event: { type: string }): void }): void {
    if (input.kind === 'event') actor.send({ type: input.type });
    else if (input.kind === 'timer') {
      const timer = [...this.timers].find(({ ms }) => ms === input.ms);
      this.clock.clearTimeout(timer as never);
      timer?.run();
    } else this.works[input.number]?.[input.kind === 'fail' ? 'fail' : 'advance']();
  }
}

/** The generated actor, on a disk whose writes end when the test says so. */
class SavingRun extends World {
  readonly actor;
  disk: Disk;
  /** The write in progress. A crash may or may not lose it. */
  writing: { readonly disk: Disk; readonly finish: () => void } | undefined;
  readonly #follow: (input: Input) => void;

  /** `follow` gives each input to the other run, before this one gets it. */
  constructor(machineIn: (world: World) => unknown, disk: Disk, follow: (input: Input) => void) {
    super();
    this.disk = disk;
    this.#follow = follow;
    vi.stubGlobal('setTimeout', this.clock.setTimeout);
    vi.stubGlobal('clearTimeout', this.clock.clearTimeout);
    const chart = chartOf<State, { type: string }, { type: string }, Disk>(machineIn(this));
    const save = ({ seen = 0 }: Disk) =>
      new Promise<void>((finish) => {
        this.writing = { disk: { seen }, finish };
      });
    this.actor = createActor(chart, { input: disk, save });
    this.actor.on('*', this.peer.send);
    this.received = (work) => {
      const number = this.works.indexOf(work);
      if (number % 2 === 0 && this.effects.length < 200) this.#give({ kind: 'respond', work, number });
    };
    this.actor.start();
  }

  async takeStep(random: SeededRandom, slowness: number): Promise<void> {
    const number = this.works.length - 1 - random.below(4);
    const [work, timers] = [this.works[number], [...this.timers]];
    const choice = random.below(3);
    if (!random.chance(slowness)) this.#finishWrite();
    else if (choice === 0 && timers.length > 0) this.#give({ kind: 'timer', ms: random.pick(timers).ms });
    else if (choice === 1 && work)
      this.#give({ kind: random.chance(0.2) ? 'fail' : 'advance', work, number });
    else this.#give({ kind: 'event', type: random.pick(events) });
    await setImmediate();
  }

  async finishWrites(): Promise<void> {
    do {
      this.#finishWrite();
      await setImmediate();
    } while (this.writing !== undefined);
  }

  #finishWrite(): void {
    this.disk = this.writing?.disk ?? this.disk;
    this.writing?.finish();
    this.writing = undefined;
  }

  #give(input: Input): void {
    this.#follow(input);
    this.apply(input, this.actor);
  }
}

async function compareWithXState(seed: number): Promise<void> {
  const random = new SeededRandom(seed, 'run');
  const title = `seed ${seed}`;
  const plain = new World();
  // XState sends only to actors. This one has no mailbox, so it keeps the order of effects.
  Object.assign(plain.peer, { _send: plain.peer.send });
  const actor = xstate.createActor(randomTree(seed, plain), { input: {}, clock: plain.clock });
  actor.on('*', plain.peer.send);
  actor.start();
  const follow = (input: Input) => {
    // A callback responds when it gets the event. In plain XState, that was before the chart stopped it.
    if (input.kind === 'respond') plain.works[input.number]?.self._parent?.send(progress);
    // XState does not expect an observable to go on after `unsubscribe`.
    else if (!('work' in input) || plain.works[input.number]?.self.getSnapshot().status === 'active')
      plain.apply(input, actor);
  };
  const saving = new SavingRun((world) => randomTree(seed, world), {}, follow);

  const slowness = random.pick([0.3, 0.5, 0.8]);
  for (let step = 0; step < STEPS; step += 1) {
    await saving.takeStep(random, slowness);
    expect(saving.seen, title).toEqual(plain.seen);
    expect(saving.effects, title).toEqual(plain.effects.slice(0, saving.effects.length));
  }
  actor.stop();
  saving.actor.stop();
  await saving.finishWrites();

  expect(saving.effects, title).toEqual(plain.effects);
  expect(saving.disk.seen, title).toBe(actor.getSnapshot().context.seen);
}

it('with save, an actor has the states and effects of plain XState, only later', async () => {
  for (const seed of seeds) await compareWithXState(seed);
});

/** The step that the model checker takes for an input. */
function checkedStep(runner: ActorRunner, state: ActorState, input: Input): ActorState {
  if (input.kind === 'event') return runner.step(state, { type: input.type }).after;
  if (input.kind === 'timer') {
    const timer = state.timers.find(({ delayMs }) => delayMs === input.ms);
    return timer === undefined ? state : runner.expire(state, timer.id).after;
  }
  const { kind, self } = input.work;
  const isEvent = kind === 'callback' || (kind === 'events' && input.kind !== 'fail');
  const isActive = (actor?: xstate.AnyActorRef) => actor && latestOf(actor).status === 'active';
  if (!isActive(self._parent) || !(isActive(self) || input.kind === 'respond')) return state;
  const addressOf = (actor?: xstate.AnyActorRef) =>
    state.children.find(({ id, status }) => id === actor?.id && status === 'active')?.address;
  if (isEvent) return runner.step(state, { ...progress, $child: addressOf(self._parent) ?? '' }).after;
  const $child = addressOf(self);
  const result = kind === 'promise' ? 'done.actor' : 'snapshot';
  const type = `xstate.${input.kind === 'fail' ? 'error.actor' : result}.${self.id}`;
  return $child === undefined ? state : runner.step(state, { type, $child, output: 1, error: 1 }).after;
}

async function compareWithChecker(seed: number): Promise<void> {
  const random = new SeededRandom(seed, 'run');
  const withoutPeer = (world: World) =>
    randomTree(seed, Object.create(world, { peer: { value: undefined } }));
  const runner = new ActorRunner('root', withoutPeer(new World()));
  let disk: Disk = {};
  for (const life of [1, 2]) {
    const title = `seed ${seed}, life ${life}`;
    let state = runner.start(disk).after;
    const visited = [disk.seen, state.context.seen];
    const saving = new SavingRun(withoutPeer, disk, (input) => {
      state = checkedStep(runner, state, input);
      visited.push(state.context.seen);
    });
    for (let step = 0; step < STEPS / 2; step += 1) {
      // A crash at this point would restart the actor from here.
      disk = saving.writing?.disk ?? saving.disk;
      expect(visited, title).toContain(disk.seen);
      expect(saving.actor.getSnapshot()?.context.seen, title).toBe(state.context.seen);
      await saving.takeStep(random, 0.5);
    }
  }
}

it('after a crash at any point, the actor restarts from a state that the model checker has visited', async () => {
  for (const seed of seeds.slice(0, seeds.length / 3)) await compareWithChecker(seed);
});

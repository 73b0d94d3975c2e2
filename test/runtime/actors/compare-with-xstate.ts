/**
 * Takes the same random steps in XState's interpreter, which never restarts, and in a durable actor, whose
 * process and worker are new in each step, and whose member restarts at random. Some workers have an older
 * edit of the chart.
 */

import { expect, onTestFinished, vi } from 'vitest';
import {
  type AnyActor,
  type AnyMachineSnapshot,
  type AnyStateMachine,
  createActor,
  fromPromise,
  type InspectionEvent,
} from 'xstate';
import {
  type Actors,
  type ActorWorker,
  actorStore,
  openActors,
} from '../../../runtime/entry-points/actors.ts';
import { openMachine } from '../../../runtime/entry-points/raftchart.ts';
import type { TestCluster } from '../../../runtime/node/testing/test-cluster.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { DAY_MS, startCluster } from './opened-actors.ts';
import { DELAYS_MS, type Edit, type Effects, EVENTS, randomChart } from './random-chart.ts';

const STEPS = 25;
const THROWN = 'thrown by the chart in';

function newError(message: string): Error {
  return new Error(message);
}

/** Records the effects of one side. */
class World {
  /** The running promises by name. */
  readonly jobs = new Map<string, { settle(isRejected: boolean): void }>();
  /** What raftchart has reported, or rejected a call with. */
  errors: Error[] = [];
  /** What the chart's code has thrown, and no transition has got. */
  readonly unhandled = new Set<unknown>();
  readonly keysByJob = new Map<string, Set<string>>();
  readonly notes: { key: string; line: string }[] = [];

  readonly effects: Effects = {
    note: ({ self }, line) => this.notes.push({ key: self.sessionId, line }),
    noteWithoutKey: (_, line) => this.notes.push({ key: `own${this.notes.length}-`, line }),
    noteWithPromise: (scope, line) => Promise.resolve(this.effects.noteWithoutKey(scope, line)),
    fail: (place) => {
      const error = newError(`${THROWN} ${place}`);
      this.unhandled.add(error);
      throw error;
    },
    handle: (error) => this.unhandled.delete(error),
    job: fromPromise<string, string>(({ input, self, signal }) => {
      this.keysByJob.set(input, (this.keysByJob.get(input) ?? new Set<string>()).add(self.sessionId));
      signal.addEventListener('abort', () => this.jobs.delete(input));
      return new Promise((resolve, reject) => {
        const settle = (isRejected: boolean) => {
          this.jobs.delete(input);
          return isRejected ? reject(newError(input)) : resolve(input);
        };
        this.jobs.set(input, { settle });
      });
    }),
  };
}

/** XState's SimulatedClock does not keep the order of timers that are due at the same time. */
class Clock {
  #timers: { dueMs: number; fire: () => void }[] = [];

  setTimeout(fire: () => void, ms: number) {
    this.#timers.push({ dueMs: Date.now() + ms, fire });
    return this.#timers.at(-1);
  }

  clearTimeout(timer: unknown): void {
    this.#timers = this.#timers.filter((other) => other !== timer);
  }

  fireDueTimers(): void {
    for (;;) {
      const [timer] = this.#timers.sort((one, other) => one.dueMs - other.dueMs);
      if (timer === undefined || timer.dueMs > Date.now()) return;
      this.clearTimeout(timer);
      timer.fire();
    }
  }
}

/** XState leaves the children of a machine that has thrown running. raftchart stops them. */
function stopOrphans(inspected: InspectionEvent): void {
  if (inspected.type !== '@xstate.event' || !inspected.event.type.startsWith('xstate.error.actor')) return;
  const { children = {} } = (inspected.sourceRef as AnyActor).getSnapshot();
  for (const child of Object.values<{ _stop(): void }>(children)) child._stop();
}

function outline({ status, value, context, output, error, children = {} }: AnyMachineSnapshot): object {
  const idOf = (child?: AnyActor) => child?.id;
  const running = Object.entries<AnyActor>(status === 'active' ? children : {}).filter(
    ([, child]) => child.getSnapshot().status === 'active',
  );
  return {
    status,
    value,
    context: context && { ...context, helper: idOf(context.helper), twins: context.twins.map(idOf) },
    output,
    error: (error as Error | undefined)?.message,
    children: Object.fromEntries(running.map(([id, child]) => [id, outline(child.getSnapshot())])),
  };
}

/** `sum` is a digest of all transitions so far. */
const rootOf = ({ value, context: { sum } }: AnyMachineSnapshot) => ({ value, sum });

/** Waits until the worker has nothing to do but to wait for promises, or has reported an error. */
async function settled(cluster: TestCluster, world: World): Promise<void> {
  const { queries } = openMachine(cluster, actorStore);
  while (world.errors.length === 0) {
    const { record } = await queries.load('m0/a');
    const { tasks, messages } = await queries.count();
    const isIdle = (record?.dueMs ?? Number.POSITIVE_INFINITY) > Date.now() && messages === 0;
    if (isIdle && tasks === world.jobs.size && (await queries.load('m0/a')).record?.etag === record?.etag)
      return;
  }
}

function expectSameEffects(durable: World, plain: World): void {
  expect([...durable.jobs.keys()].sort()).toEqual([...plain.jobs.keys()].sort());
  for (const keys of durable.keysByJob.values()) expect(keys.size).toBe(1);
  const expected = plain.notes.splice(0).map(({ line }) => line);
  const notes = durable.notes.splice(0);
  expect(notes.map(({ line }) => line).sort()).toEqual([...expected].sort());
  // The actions of one step have one task, and keep their order.
  for (const task of new Set(notes.map(({ key }) => key.split('-')[0] as string))) {
    const lines = notes.filter(({ key }) => key.startsWith(`${task}-`)).map(({ line }) => line);
    const unmatched = expected.reduce((rest, line) => (rest[0] === line ? rest.slice(1) : rest), lines);
    expect(unmatched).toEqual([]);
  }
}

/**
 * Where an error ends an actor of XState, raftchart refuses the step, or reports the action that has thrown.
 */
function expectRefusal(durable: World, plain: World): void {
  for (const error of durable.errors) expect(error.message, error.stack).toContain(THROWN);
  expect(plain.unhandled.size, `XState has handled what was ${durable.errors[0]?.message}`).toBeGreaterThan(
    0,
  );
}

class Comparison {
  readonly #cluster: TestCluster;
  readonly #random: SeededRandom;
  readonly #plain = new World();
  readonly #durable = new World();
  readonly #clock = new Clock();
  readonly #machines: Record<Edit, AnyStateMachine>;
  readonly #actor: AnyActor;
  #worker: ActorWorker | undefined;
  /** The outline of both actors at the last comparison. */
  #agreed: object | undefined;
  /** The states of XState's root from then on, one for each step that it has completed. */
  #passed: object[] = [];
  #isCallRefused = false;

  constructor(cluster: TestCluster, seed: number) {
    const chartIn = ({ effects }: World, edit: Edit) =>
      randomChart(new SeededRandom(seed, 'chart'), effects, edit);
    this.#cluster = cluster;
    this.#random = new SeededRandom(seed, 'steps');
    this.#machines = { older: chartIn(this.#durable, 'older'), newer: chartIn(this.#durable, 'newer') };
    const options = { input: 'root', systemId: 'm0', clock: this.#clock, inspect: stopOrphans };
    this.#actor = createActor(chartIn(this.#plain, 'newer'), options);
  }

  async run(): Promise<void> {
    this.#actor.subscribe({ next: (snapshot) => this.#passed.push(rootOf(snapshot)), error() {} });
    this.#actor.start();
    await this.#open('newer').start('a', 'root').catch(this.#refuse);
    for (let step = 0, isOver = false; step < STEPS && !isOver; step++) {
      if (this.#random.chance(0.1)) await this.#cluster.restart('n1');
      const actors = this.#open('newer');
      const edit = this.#random.chance(0.3) ? 'older' : 'newer';
      const working = edit === 'older' ? this.#open(edit) : actors;
      this.#work(working);
      try {
        isOver = await this.#compare(actors, step);
        if (isOver) break;
        await this.#act(working, edit);
        // A read shows the worker that a timer is due, a second before its poll would.
        await working.getSnapshot('a').catch(this.#report);
        isOver = await this.#compare(actors, step);
      } finally {
        await this.#worker?.close({ timeoutMs: 0 });
      }
    }
  }

  readonly #report = (error: unknown) => void this.#durable.errors.push(error as Error);

  readonly #refuse = (error: unknown) => {
    this.#isCallRefused = String(error).includes(THROWN);
    this.#report(error);
  };

  #open(edit: Edit): Actors<AnyStateMachine> {
    return openActors(this.#cluster, this.#machines[edit]);
  }

  #work(actors: Actors<AnyStateMachine>): void {
    // The worker also reports the rejection that has ended the actor.
    const isEnd = (error: unknown) =>
      String(error) === String(this.#actor.getSnapshot().error) && !String(error).includes(THROWN);
    const onError = (error: unknown) => isEnd(error) || this.#report(error);
    this.#worker = actors.work({ leaseMs: DAY_MS, concurrency: 1000, onError });
  }

  /** Lets time pass, settles a promise, or sends an event. */
  async #act(actors: Actors<AnyStateMachine>, edit: Edit): Promise<void> {
    const random = this.#random;
    const isEmpty = this.#actor.getSnapshot().context.fuel <= 1;
    const event = { type: isEmpty ? 'refuel' : random.pick(edit === 'older' ? EVENTS : [...EVENTS, 'arm']) };
    const [job, isRejected] = [random.pick([...this.#plain.jobs.keys()]), random.chance(0.25)];
    if (!isEmpty && random.chance(0.3)) vi.setSystemTime(Date.now() + random.pick(DELAYS_MS));
    else if (!isEmpty && job !== undefined && random.chance(0.4))
      for (const world of [this.#plain, this.#durable]) world.jobs.get(job)?.settle(isRejected);
    else await Promise.all([this.#actor.send(event), actors.send('a', event).catch(this.#refuse)]);
  }

  /** A refused call changes nothing. A worker may have completed other steps before the refused one. */
  async #expectNoEffect(actors: Actors<AnyStateMachine>): Promise<void> {
    const found = (await actors.getSnapshot('a')) as AnyMachineSnapshot | undefined;
    if (this.#isCallRefused) {
      expect(found && outline(found), 'after a refused call').toEqual(this.#agreed);
      // Only the actions that read no key may run within a step that is not committed.
      expect(this.#durable.notes.filter(({ key }) => !key.startsWith('own'))).toEqual([]);
      return;
    }
    // An action that runs after the commit cannot veto its step, which XState has not completed.
    if ([...this.#plain.unhandled].some((error) => String(error).includes(`${THROWN} action`))) return;
    expect(this.#passed, 'after a refused step').toContainEqual(found && rootOf(found));
  }

  /** Returns true if the actor has finished, or an error of its chart was refused. */
  async #compare(actors: Actors<AnyStateMachine>, step: number): Promise<boolean> {
    const [plain, durable] = [this.#plain, this.#durable];
    await settled(this.#cluster, durable);
    const needsDeploy = ({ message }: Error) => message.includes('Deploy the newer chart');
    if (durable.errors.some(needsDeploy)) {
      await this.#worker?.close({ timeoutMs: 0 });
      durable.errors = durable.errors.filter((error) => !needsDeploy(error));
      this.#work(actors);
      await actors.resume('a');
      await settled(this.#cluster, durable);
    }
    this.#clock.fireDueTimers();
    if (durable.errors.length > 0) {
      expectRefusal(durable, plain);
      await this.#expectNoEffect(actors);
      return true;
    }
    const expected = this.#actor.getSnapshot();
    const found = (await actors.getSnapshot('a')) as AnyMachineSnapshot;
    expect(outline(found), `step ${step}`).toEqual(outline(expected));
    expectSameEffects(durable, plain);
    plain.unhandled.clear();
    this.#passed = [rootOf(expected)];
    this.#agreed = outline(expected);
    return expected.status !== 'active';
  }
}

export async function compareWithXState(seed: number): Promise<void> {
  // The cluster's clock stands still, so that both sides have the same deadlines.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = await startCluster();
  await new Comparison(cluster, seed).run();
  await cluster.close();
}

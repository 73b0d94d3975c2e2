/**
 * Takes the same random steps in XState's interpreter, which never restarts, and in a durable actor, whose
 * process and worker are new in each step, and whose member restarts at random.
 */

import { expect, onTestFinished, vi } from 'vitest';
import { type AnyMachineSnapshot, createActor, fromPromise } from 'xstate';
import { actorStore, openActors } from '../../runtime/entry-points/actors.ts';
import { openMachine } from '../../runtime/entry-points/raftchart.ts';
import type { TestCluster } from '../../runtime/node/testing/test-cluster.ts';
import { SeededRandom } from '../../tools/lib/seeded-random.ts';
import { DAY_MS, startCluster } from './opened-actors.ts';
import { DELAYS_MS, type Effects, EVENTS, randomChart } from './random-chart.ts';

const STEPS = 25;

/** Records the effects of one side. */
class World {
  /** The running promises by name. */
  readonly jobs = new Map<string, { settle(isRejected: boolean): void }>();
  readonly errors: unknown[] = [];
  readonly keysByJob = new Map<string, Set<string>>();
  readonly notes: { key: string; line: string }[] = [];

  readonly effects: Effects = {
    note: ({ self }, line) => this.notes.push({ key: self.sessionId, line }),
    job: fromPromise<string, string>(({ input, self, signal }) => {
      this.keysByJob.set(input, (this.keysByJob.get(input) ?? new Set<string>()).add(self.sessionId));
      signal.addEventListener('abort', () => this.jobs.delete(input));
      return new Promise((resolve, reject) => {
        const settle = (isRejected: boolean) => {
          this.jobs.delete(input);
          return isRejected ? reject(new Error(input)) : resolve(input);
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

function outline({ status, value, context, output, error, children = {} }: AnyMachineSnapshot): object {
  const active = status === 'active' ? Object.entries<{ getSnapshot(): AnyMachineSnapshot }>(children) : [];
  return {
    status,
    value,
    context: context && { ...context, helper: context.helper?.id },
    output,
    error: (error as Error | undefined)?.message,
    children: active.map(([id, child]) => [id, outline(child.getSnapshot())]),
  };
}

/** Waits until the worker has nothing to do but to wait for promises. */
async function settled(cluster: TestCluster, world: World): Promise<void> {
  const { queries } = openMachine(cluster, actorStore);
  for (;;) {
    expect(world.errors).toEqual([]);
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
    const lines = notes.filter(({ key }) => key.startsWith(task)).map(({ line }) => line);
    expect(expected.join('\n')).toContain(lines.join('\n'));
  }
}

export async function compareWithXState(seed: number): Promise<void> {
  // The cluster's clock stands still, so that both sides have the same deadlines.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = await startCluster();
  const random = new SeededRandom(seed, 'steps');
  const [plain, durable, clock] = [new World(), new World(), new Clock()];
  const chartIn = ({ effects }: World) => randomChart(new SeededRandom(seed, 'chart'), effects);
  const machine = chartIn(durable);
  const actor = createActor(chartIn(plain), { input: 'root', systemId: machine.id, clock });
  actor.subscribe({ error() {} });
  actor.start();
  await openActors(cluster, machine).start('a', 'root');

  for (let step = 0; step < STEPS; step++) {
    if (random.chance(0.1)) await cluster.restart('n1');
    const actors = openActors(cluster, machine);
    const worker = actors.work({
      leaseMs: DAY_MS,
      concurrency: 1000,
      // The worker also reports the rejection that has ended the actor.
      onError: (error) => actor.getSnapshot().status === 'error' || durable.errors.push(error),
    });
    const compare = async () => {
      await settled(cluster, durable);
      clock.fireDueTimers();
      expect(outline((await actors.getSnapshot('a')) as AnyMachineSnapshot), `step ${step}`).toEqual(
        outline(actor.getSnapshot()),
      );
      expectSameEffects(durable, plain);
    };
    try {
      await compare();
      if (actor.getSnapshot().status !== 'active') break;
      const isEmpty = actor.getSnapshot().context.fuel <= 1;
      const [event, isRejected] = [{ type: isEmpty ? 'refuel' : random.pick(EVENTS) }, random.chance(0.25)];
      const job = random.pick([...plain.jobs.keys()]);
      if (!isEmpty && random.chance(0.3)) vi.setSystemTime(Date.now() + random.pick(DELAYS_MS));
      else if (!isEmpty && job !== undefined && random.chance(0.4))
        for (const world of [plain, durable]) world.jobs.get(job)?.settle(isRejected);
      else await Promise.all([actor.send(event), actors.send('a', event)]);
      await compare();
    } finally {
      await worker.close({ timeoutMs: 0 });
    }
  }
  await cluster.close();
}

/** Clusters, workers and charts for the tests of actors. */

import { onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, fromPromise, setup } from 'xstate';
import { type Actors, actorStore, type WorkerOptions } from '../../../runtime/entry-points/actors.ts';
import { defineMachine, openMachine, type StateMap } from '../../../runtime/entry-points/raftchart.ts';
import { type TestClusterOptions, testCluster } from '../../../runtime/node/testing/test-cluster.ts';

export const DAY_MS = 86_400_000;

export async function startCluster(options: TestClusterOptions = {}) {
  // A busy machine makes any command slow, which is no problem here.
  const cluster = await testCluster({ size: 1, machines: [actorStore], onProblem() {}, ...options });
  onTestFinished(() => cluster.close());
  return cluster;
}

type Maps = Record<string, Record<string, unknown>>;

/** Starts a cluster whose `actorStore` has these entries in its maps. */
export async function startClusterWith(stored: Maps) {
  const fill = (state: Record<string, StateMap<unknown>>, maps: Maps) => {
    for (const [name, entries] of Object.entries(maps))
      for (const [key, value] of Object.entries(entries)) state[name]?.set(key, value);
  };
  const state = actorStore.state as Record<string, Map<string, unknown>>;
  const filler = defineMachine({ name: 'raftchart-actors', state, commands: { fill } });
  const cluster = await startCluster({ machines: [filler] });
  await openMachine(cluster, filler).commands.fill(stored as never);
  await cluster.restart('n1', { machines: [actorStore] });
  return cluster;
}

/** Its leases outlast a test, unless that moves the clock. */
export function startWorker<Machine extends AnyStateMachine>(
  actors: Actors<Machine>,
  options?: WorkerOptions,
) {
  const errors: unknown[] = [];
  const worker = actors.work({ leaseMs: DAY_MS, onError: (error) => errors.push(error), ...options });
  onTestFinished(() => worker.close({ timeoutMs: 0 }));
  return { worker, errors };
}

export async function all<Item>(items: AsyncIterable<Item>): Promise<Item[]> {
  const found: Item[] = [];
  for await (const item of items) found.push(item);
  return found;
}

/** Resolves with the problems, once there is one. */
export async function problemsOf<Machine extends AnyStateMachine>(actors: Actors<Machine>) {
  for (;;) {
    const problems = await all(actors.problems());
    if (problems.length > 0) return problems;
  }
}

export const isDone = ({ status }: { status: string }) => status === 'done';

interface Charge {
  readonly key: string;
  readonly signal: AbortSignal;
  readonly resolve: (receipt: unknown) => void;
  readonly reject: (error: unknown) => void;
}

/** An order whose charges the test settles. */
export function newShop() {
  const charges: Charge[] = [];
  const waiters: (() => void)[] = [];
  const charge = fromPromise<unknown, number>(
    ({ self, signal }) =>
      new Promise((resolve, reject) => {
        charges.push({ key: self.sessionId, signal, resolve, reject });
        for (const wake of waiters.splice(0)) wake();
      }),
  );
  const keepResult = assign({ result: ({ event }) => event.output ?? event.error });
  const order = setup({
    types: {
      input: {} as { cents: number },
      context: {} as { cents: number; result?: unknown },
      events: {} as { type: 'approve' } | { type: 'cancel' } | { type: 'add'; cents: number },
    },
    actors: { charge },
  }).createMachine({
    id: 'order',
    context: ({ input }) => input,
    initial: 'waiting',
    on: { add: { actions: assign({ cents: ({ context, event }) => context.cents + event.cents }) } },
    states: {
      waiting: { on: { approve: 'charging' }, after: { [3 * DAY_MS]: 'expired' } },
      charging: {
        on: { cancel: 'waiting' },
        after: { [30 * DAY_MS]: 'expired' },
        invoke: {
          src: 'charge',
          input: ({ context }) => context.cents,
          onDone: { target: 'paid', actions: keepResult as never },
          onError: { target: 'failed', actions: keepResult as never },
        },
      },
      paid: { type: 'final' },
      failed: { type: 'final' },
      expired: { type: 'final' },
    },
  });
  /** Resolves once that charge has started. The first is number 0. */
  async function chargeAt(index: number): Promise<Charge> {
    while (charges.length <= index) await new Promise<void>((resolve) => waiters.push(resolve));
    return charges[index] as Charge;
  }
  return { order, charges, chargeAt };
}

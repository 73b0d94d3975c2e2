/** A member or a client that works on sagas, and serves the calls of `npm run torture -- --actors`. */

import { appendFileSync } from 'node:fs';
import { setTimeout as pause } from 'node:timers/promises';
import { assign, fromPromise, sendTo, setup } from 'xstate';
import type { Change } from '../../../../runtime/actors/store.ts';
import { actorStore, openActors } from '../../../../runtime/entry-points/actors.ts';
import { RaftError, type StateMap } from '../../../../runtime/entry-points/raftchart.ts';
import { handlersOf } from '../../../../runtime/member/machines/define-machine.ts';
import { connect } from '../../../../runtime/node/clients/connect.ts';
import { type OpenNodeOptions, openNode } from '../../../../runtime/node/open/open-node.ts';
import { isExcused } from '../../simulate/excuses.ts';
import type { Outcome } from '../../workload/store.ts';
import { fail, serve, workerOptions } from '../worker-side.ts';

export interface SagaWorkerOptions {
  /** Null for a client. */
  readonly member: Omit<OpenNodeOptions, 'clusterToken'> | null;
  readonly endpoints: readonly string[];
  /** Gets a line for each run of an effect: its name and its idempotency key. */
  readonly effectsPath: string;
  /** A planted fault: the store commits a step even if another one was first. */
  readonly ignoresConflicts: boolean;
}

type SagaInput = { id: string; sleepMs: number };
type SagaContext = SagaInput & { votes: number; beganMs: number; sleptMs: number };

const { member, endpoints, effectsPath, ignoresConflicts } = workerOptions<SagaWorkerOptions>();

const record = (name: string, key: string) => appendFileSync(effectsPath, `${name} ${key}\n`);
const effect = fromPromise<void, string>(async ({ input, self }) => {
  record(input, self.sessionId);
  await pause(100 * Math.random());
  if (Math.random() < 0.1) throw new Error('flaky');
});

const shipment = setup({ types: { input: '', context: { id: '' } }, actors: { effect } }).createMachine({
  context: ({ input }) => ({ id: input }),
  initial: 'packing',
  states: {
    packing: { invoke: { src: 'effect', input: ({ context }) => `${context.id}/pack`, onDone: 'sent' } },
    sent: { type: 'final' },
  },
});

const saga = setup({
  types: { input: {} as SagaInput, context: {} as SagaContext },
  actors: { effect, shipment },
  actions: { notify: ({ context, self }) => record(`${context.id}/notify`, self.sessionId) },
  delays: { sleep: ({ context }) => context.sleepMs },
}).createMachine({
  id: 'saga',
  context: ({ input }) => ({ ...input, votes: 0, beganMs: 0, sleptMs: 0 }),
  initial: 'voting',
  on: { vote: { actions: assign({ votes: ({ context }) => context.votes + 1 }) } },
  states: {
    voting: { on: { go: 'charging' } },
    charging: {
      invoke: { src: 'effect', input: ({ context }) => `${context.id}/charge`, onDone: 'sleeping' },
    },
    sleeping: {
      entry: assign({ beganMs: () => Date.now() }),
      after: { sleep: 'shipping' },
      exit: assign({ sleptMs: ({ context }) => Date.now() - context.beganMs }),
    },
    shipping: { invoke: { src: 'shipment', input: ({ context }) => context.id, onDone: 'done' } },
    done: {
      type: 'final',
      entry: ['notify', sendTo(({ system }) => system.get('ledger/all'), { type: 'count' })],
    },
  },
});

const ledger = setup({ types: { context: { count: 0 } } }).createMachine({
  id: 'ledger',
  context: { count: 0 },
  on: { count: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

function plantFault(): void {
  const handler = handlersOf([actorStore], 1).get(`${actorStore.name}.commit`);
  const commit = handler?.run as (...given: unknown[]) => unknown;
  const run = (state: { actors: StateMap<{ etag: string }> }, changes: Change[], context: unknown) => {
    const etagOf = ({ address, expected }: Change) => expected && state.actors.get(address)?.etag;
    return commit(
      state,
      changes.map((change) => ({ ...change, expected: etagOf(change) })),
      context,
    );
  };
  Object.assign(handler as object, { run });
}

if (ignoresConflicts) plantFault();
const onFailure = (error: unknown) => fail(String(error));
const cluster = member
  ? await openNode({ ...member, clusterToken: 'actors', machines: [actorStore], onFailure })
  : connect({ endpoints });
const sagas = openActors(cluster, saga, { retries: { effect: { delayMs: 20 } }, retainMs: 600_000 });
const ledgers = openActors(cluster, ledger);
const onError = (error: unknown) => isExcused(error) || String(error) === 'Error: flaky' || onFailure(error);
const options = { leaseMs: 2000, onError };
const workers = [sagas.work(options), ledgers.work(options)];
process.on('SIGTERM', async () => {
  await Promise.all(workers.map((worker) => worker.close({ timeoutMs: 50 })));
  await cluster.close();
  process.exit();
});

const calls = {
  start: async (input: SagaInput) => void (await sagas.start(input.id, input)),
  send: async (id: string, type: string, key: string) => void (await sagas.send(id, { type }, { key })),
  async result(id: string) {
    const signal = AbortSignal.timeout(5000);
    return (await sagas.waitFor(id, ({ status }) => status !== 'active', { signal })).context;
  },
  count: async () => (await ledgers.start('all')).context.count,
  stored: async () => (await sagas.metrics()).stored,
};
export type SagaCalls = typeof calls;

serve(calls, (error): Outcome<never> => {
  // Calls are retried, so an actor that is lost or stuck would otherwise show only after a long timeout.
  if (!(error instanceof RaftError) || /Actor|Chart|Durable/.test(error.name)) fail(String(error));
  return { kind: 'unknown', reason: String(error) };
});

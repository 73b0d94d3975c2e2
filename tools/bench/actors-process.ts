/** A process of `npm run bench -- --actors`: a member, or an application that runs and awaits workflows. */

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Agent, request } from 'node:http';
import { createServer } from 'node:http2';
import { createRequire } from 'node:module';
import { text } from 'node:stream/consumers';
import { assign, fromPromise, setup } from 'xstate';
import { actorStore, openActors } from '../../runtime/entry-points/actors.ts';
import { connect } from '../../runtime/node/clients/connect.ts';
import { type OpenNodeOptions, openNode } from '../../runtime/node/open/open-node.ts';
import { measureMemory } from '../verification/torture/process-memory.ts';

export type ActorsRole =
  | { role: 'member'; node: Omit<OpenNodeOptions, 'clusterToken'> }
  | { role: 'actors'; endpoints: string[] }
  | { role: 'restate'; packageFile: string; port: number; ingressPort: number };

export type ActorsRequest = { kind: 'run'; workload: string; count: number } | { kind: 'memory' };
export type ActorsReport =
  | { kind: 'ready' }
  | { kind: 'done' }
  | { kind: 'memory'; liveBytes: number; rssBytes: number };

type Workloads = Record<string, (id: string) => Promise<unknown>>;

const AT_ONCE = 64;
const DAY_MS = 86_400_000;

async function member(node: Omit<OpenNodeOptions, 'clusterToken'>): Promise<Workloads> {
  await openNode({ ...node, clusterToken: 'bench', machines: [actorStore] });
  return {};
}

function actors(endpoints: string[]): Workloads {
  const counting = setup({
    types: { context: { sum: 0 } },
    actors: { add: fromPromise<number, number>(async ({ input }) => input + 1) },
  });
  const step = (target: string) =>
    counting.createStateConfig({
      invoke: {
        src: 'add',
        input: ({ context }) => context.sum,
        onDone: { target, actions: assign({ sum: ({ event }) => event.output }) },
      },
    });
  const states = { a: step('b'), b: step('c'), c: step('end'), end: { type: 'final' } } as const;
  const steps = counting.createMachine({ id: 'steps', context: { sum: 0 }, initial: 'a', states });
  const sleeper = setup({ types: { input: {} as { customer: string; cents: number } } }).createMachine({
    id: 'sleeper',
    context: ({ input }) => input,
    initial: 'waiting',
    states: { waiting: { after: { [3 * DAY_MS]: 'end' } }, end: { type: 'final' } },
  });
  const client = connect({ endpoints, requestTimeoutMs: 60_000 });
  const [workflows, sleepers] = [openActors(client, steps), openActors(client, sleeper)];
  workflows.work();
  sleepers.work();
  return {
    async workflow(id) {
      await workflows.start(id);
      assert.equal((await workflows.waitFor(id, ({ status }) => status === 'done')).context.sum, 3);
    },
    sleep: (id) => sleepers.start(id, { customer: `customer-${id}`, cents: 1999 }),
  };
}

function withResolvers() {
  const resolvers = {};
  const promise = new Promise((resolve, reject) => Object.assign(resolvers, { resolve, reject }));
  return { promise, ...resolvers };
}

/** Calls go through `node:http`, which costs less CPU time than the `fetch` of Restate's own client. */
async function restate({
  packageFile,
  port,
  ingressPort,
}: ActorsRole & { role: 'restate' }): Promise<Workloads> {
  // The SDK expects Node.js 22.
  if (!('withResolvers' in Promise)) Object.assign(Promise, { withResolvers });
  const sdk = createRequire(packageFile)('@restatedev/restate-sdk');
  const run = async (context: { run(name: string, step: () => Promise<number>): Promise<number> }) => {
    let sum = 0;
    for (const name of ['a', 'b', 'c']) sum = await context.run(name, async () => sum + 1);
    return sum;
  };
  const services = [
    sdk.workflow({ name: 'workflow', handlers: { run } }),
    sdk.service({ name: 'service', handlers: { run } }),
  ];
  await once(createServer(sdk.createEndpointHandler({ services })).listen(port, '127.0.0.1'), 'listening');
  const options = {
    host: '127.0.0.1',
    port: ingressPort,
    method: 'POST',
    agent: new Agent({ keepAlive: true }),
  };
  const call = async (path: string) => {
    const [response] = await once(request({ ...options, path }).end(), 'response');
    assert.equal(await text(response), '3');
  };
  return { workflow: (id) => call(`/workflow/${id}/run`), service: () => call('/service/run') };
}

const report = (message: ActorsReport) => process.send?.(message);
process.on('disconnect', () => process.exit());

const options: ActorsRole = JSON.parse(process.argv[2] ?? '');
const workloads =
  options.role === 'actors'
    ? actors(options.endpoints)
    : await (options.role === 'member' ? member(options.node) : restate(options));

let started = 0;
process.on('message', async (order: ActorsRequest) => {
  if (order.kind === 'memory') {
    const { liveBytes } = await measureMemory();
    return report({ kind: 'memory', liveBytes, rssBytes: process.memoryUsage.rss() });
  }
  const end = started + order.count;
  const caller = async () => {
    while (started < end) await workloads[order.workload]?.(`order-${started++}`);
  };
  await Promise.all(Array.from({ length: AT_ONCE }, caller));
  return report({ kind: 'done' });
});
report({ kind: 'ready' });

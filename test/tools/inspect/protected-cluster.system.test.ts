/** The inspector logs in to a cluster that has users. */

import { createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { expect, it, onTestFinished } from 'vitest';
import { Auth } from '../../../runtime/server/api/protocol/rpc_pb.ts';
import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { membersFrom } from '../../../runtime/server/command-line/start/members.ts';
import { put, read } from '../../../tools/inspect/controls/server-requests.ts';
import { HealthWatch } from '../../../tools/inspect/health/health-watch.ts';
import type { HealthSample } from '../../../tools/inspect/health/sample.ts';
import { ServerPoller } from '../../../tools/inspect/health/server-poller.ts';
import { inspectorWith } from '../../../tools/inspect/serve/cluster-inspector.ts';
import { connectToTrace } from '../../../tools/inspect/serve/trace-connection.ts';
import { watchedNode } from './watched-server.ts';
import { WatchingPage } from './watching-page.ts';

const user = { name: 'root', password: 'secret' };

/** Returns the URL of a server that asks for a login. */
async function protectedServer(): Promise<string> {
  const { url } = await watchedNode();
  const auth = createClient(Auth, createGrpcTransport({ baseUrl: url }));
  await auth.userAdd({ name: 'root', password: 'secret' });
  await auth.userGrantRole({ user: 'root', role: 'root' });
  await auth.authEnable({});
  return url;
}

it('follows, controls and asks the servers of a protected cluster in the name of a user', async () => {
  const url = await protectedServer();
  const server = { name: 'n1', endpoint: url, client: new ClusterClient({ user }) };
  const ending = new AbortController();

  await expect(connectToTrace({ endpoint: url }, ending.signal)).rejects.toThrow(/--user/);
  const { batches } = await connectToTrace(server, ending.signal);
  const [first] = (await batches[Symbol.asyncIterator]().next()).value ?? [];
  expect(first).toMatchObject({ kind: 'life', server: 'n1' });
  ending.abort();

  await expect(put({ name: 'n1', endpoint: url }, 'a', 'b')).rejects.toThrow('user name is empty');
  await put(server, 'a', 'b');
  expect(await read(server, 'a')).toBe('b');

  const watch = new HealthWatch(new ServerPoller([url], server.client));
  const samples = await new Promise<readonly HealthSample[]>((resolve) => watch.listen(resolve));
  watch.close();
  expect(samples.at(-1)).toMatchObject({ leader: 'n1' });
});

it('the inspector of `raftchart start` shows a protected cluster to the page', async () => {
  const url = await protectedServer();
  const members = membersFrom(Number(new URL(url).port), ['n1']);

  const inspector = await inspectorWith('/nowhere', members, { port: 0, user, processes: null });
  onTestFinished(() => inspector?.close());
  const page = new WatchingPage(inspector?.url ?? '');

  expect(await page.until(({ type }) => type === '@xstate.snapshot')).toMatchObject({ sessionId: 'n1' });
});

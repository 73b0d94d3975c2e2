/** `raftchart top` asks one server. */

import { createServer } from 'node:http';
import { describe, expect, it, onTestFinished } from 'vitest';
import { etcdError } from '../../../../runtime/server/api/etcd/etcd-errors.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { type MemberResponse, statusFetcher } from '../../../../tools/lib/members/ask-server.ts';
import { busyFollower } from '../../../runtime/server/api/fake-node.ts';
import { serve } from '../../../runtime/server/api/served.ts';
import { by, serveUsers } from '../../../runtime/server/auth/served-users.ts';

describe('a request to a server', () => {
  it('returns its status, its members and its metrics', async () => {
    const { node, url } = await serve();
    node.followers = [busyFollower];

    const response = await statusFetcher(60_000)(url);

    expect(response).toMatchObject({
      memberId: '8e9e05c52164694d',
      leaderId: '8e9e05c52164694d',
      term: 2,
      commitIndex: 7,
      lastApplied: 6,
      members: [{ id: '2', name: 'n2', isLearner: false }, { name: 'n1' }],
    });
    const { metrics } = response as MemberResponse;
    expect(metrics.get('raftchart_last_log_index')).toEqual([{ labels: {}, value: 9 }]);
    expect(metrics.get('raftchart_follower_match_index')).toEqual([{ labels: { member: '2' }, value: 8 }]);
  });

  it('needs a login if the cluster has users', async () => {
    const { url, auth, tokens } = await serveUsers();
    const asEve = statusFetcher(60_000, new ClusterClient({ user: { name: 'eve', password: 'eve' } }));

    const responses = [await statusFetcher(60_000)(url), await asEve(url)];
    await auth.userChangePassword({ name: 'eve', password: 'eve' }, by(tokens.root));
    responses.push(await asEve(url));

    expect(responses).toEqual([
      { reason: expect.stringContaining('give --user'), isRejected: true },
      expect.objectContaining({ term: 2 }),
      expect.objectContaining({ term: 2 }),
    ]);
  });

  it('says that the server runs if the login fails for lack of a leader', async () => {
    const { url, node } = await serveUsers();
    node.leaderId = null;
    node.read = () => Promise.reject(etcdError('noLeader'));

    const response = await statusFetcher(
      60_000,
      new ClusterClient({ user: { name: 'eve', password: 'eve' } }),
    )(url);

    const reason = expect.stringMatching(/runs but has no leader; .* all of them if the cluster is new/);
    expect(response).toEqual({ reason, isRejected: true });
  });

  it('returns a short reason if the server does not answer as expected', async () => {
    const responses = ['[]', '<html>', '{}'];
    const server = createServer((request, response) => {
      if (request.url?.startsWith('/silent')) return;
      if (request.url?.startsWith('/none')) response.statusCode = 404;
      response.end(responses[Number(request.url?.slice(1, 2))] ?? '');
    });
    await new Promise<void>((resolve) => server.listen({ host: '127.0.0.1', port: 0 }, resolve));
    onTestFinished(() => {
      server.closeAllConnections();
      server.close();
    });
    const { port } = server.address() as { port: number };
    const url = `http://127.0.0.1:${port}`;

    const results = await Promise.all(
      ['0', '1', '2', 'none'].map((path) => statusFetcher(60_000)(`${url}/${path}`)),
    );
    const silent = await statusFetcher(50)(`${url}/silent`);

    expect([...results, silent].map((result) => ('reason' in result ? result.reason : result))).toEqual([
      "no server with etcd's API",
      "no server with etcd's API",
      "no server with etcd's API",
      expect.stringMatching(/^status 404 for \/v3\/(maintenance\/status|cluster\/member\/list)$/),
      'no answer within 0.05 s',
    ]);
  });
});

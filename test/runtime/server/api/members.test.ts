/** Listing and changing members, with etcd's rules, messages and codes. */
import { type Client, Code, createClient } from '@connectrpc/connect';
import { createGrpcTransport } from '@connectrpc/connect-node';
import { beforeEach, describe, expect, it } from 'vitest';
import {
  NoLeaderError,
  NotLeaderError,
  OutcomeUnknownError,
  ReconfigurationRefusedError,
} from '../../../../runtime/base/errors.ts';
import { announce } from '../../../../runtime/server/api/etcd/background/announcement.ts';
import {
  decodeHasBegun,
  decodeMembers,
  encodePeerQuery,
} from '../../../../runtime/server/api/peers/peer-queries.ts';
import { PeerQueryHandler } from '../../../../runtime/server/api/peers/peer-query-handler.ts';
import { Cluster } from '../../../../runtime/server/api/protocol/rpc_pb.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { FakeNode, memberOf, n1 } from './fake-node.ts';
import { post, type Served, serve } from './served.ts';

let served: Served;
let cluster: Client<typeof Cluster>;
beforeEach(async () => {
  served = await serve();
  cluster = createClient(Cluster, createGrpcTransport({ baseUrl: served.url }));
});

const neverAborted = new AbortController().signal;
const url = 'http://10.0.0.3:2380';
const unstarted = (id: bigint) => memberOf(id, '', { nodeId: id.toString(16), isReachable: false });

it('a linearizable list waits until this server has announced its client URLs', async () => {
  served.node.announcesItself = true;
  const listed = cluster.memberList({ linearizable: true });
  await eventually('the server looks for its URLs', () => served.node.asked.includes('readLocal'));

  await announce(served.node, { member: 'n1', name: 'n1', clientUrls: ['http://a:1'] }, neverAborted);

  const { members } = await listed;
  expect(members.flatMap(({ clientURLs }) => clientURLs)).toEqual(['http://a:1']);
});

describe('a member that is added', () => {
  it('is a learner with a 16-digit id, then a voter unless added as a learner (§4.2.1)', async () => {
    const added = await cluster.memberAdd({ peerURLs: [url] });
    const learner = await cluster.memberAdd({ peerURLs: ['http://10.0.0.4:2380'], isLearner: true });

    expect(added.member).toMatchObject({ name: '', peerURLs: [url], clientURLs: [], isLearner: true });
    expect(added.members).toHaveLength(3);
    expect(added.header).toMatchObject({ memberId: n1, revision: 0n, raftTerm: 2n });
    expect(served.node.changes).toMatchObject([
      { kind: 'addFutureVoter', peerUrl: url },
      { kind: 'addLearner' },
    ]);
    for (const { member } of [added, learner]) expect(member?.ID.toString(16)).toHaveLength(16);
  });

  it.each([
    [[]],
    [[url, 'http://b']],
    [['unix://a:2380']],
    [['http://a']],
    [['http://a:0']],
    [[`http://${'a'.repeat(250)}:1`]],
  ])('needs URLs with a port: not %j', async (peerURLs) => {
    const text = 'etcdserver: given member URLs are invalid';
    await expect(cluster.memberAdd({ peerURLs })).rejects.toMatchObject({ code: 3, rawMessage: text });
  });

  it('gets one of several URLs as its address', async () => {
    const { member } = await cluster.memberAdd({
      peerURLs: ['http://127.0.0.1:9', 'http://z:9', 'http://y:9'],
    });

    expect(member?.peerURLs).toEqual(['http://y:9']);
  });

  it('is listed under the name that it has announced', async () => {
    const { member } = await cluster.memberAdd({ peerURLs: [url] });
    const id = member?.ID.toString(16) ?? '';

    await announce(served.node, { member: id, name: 'third', clientUrls: ['http://c:1'] }, neverAborted);

    const { members } = await cluster.memberList({});
    expect(members.find(({ name }) => name === 'third')).toMatchObject({ ID: member?.ID });
  });
});

const refusals: readonly (readonly [string, Partial<FakeNode>, Code, string])[] = [
  [
    'at an address that another one has',
    { members: [memberOf(n1, 'n1', { peerUrls: [url] })] },
    Code.FailedPrecondition,
    'etcdserver: Peer URLs already exists',
  ],
  [
    'while another voter is not reached',
    { members: [memberOf(n1, 'n1'), memberOf(2n, 'n2', { isReachable: false })] },
    Code.Unavailable,
    'etcdserver: unhealthy cluster',
  ],
  [
    'while too few voters have ever run',
    { members: [memberOf(n1, 'n1'), memberOf(2n, ''), memberOf(3n, '')] },
    Code.Unknown,
    'etcdserver: re-configuration failed due to not enough started members',
  ],
];

describe('adding a member is rejected', () => {
  it.each(refusals)('%s', async (_, state, code, rawMessage) => {
    Object.assign(served.node, state);

    await expect(cluster.memberAdd({ peerURLs: [url] })).rejects.toMatchObject({ code, rawMessage });
    expect(served.node.changes).toEqual([]);
  });

  it('for a second learner, not counting future voters', async () => {
    served.node.members.push({ ...unstarted(2n ** 60n), isLearner: true, isFutureVoter: true });
    await cluster.memberAdd({ peerURLs: [url], isLearner: true });

    const again = cluster.memberAdd({ peerURLs: ['http://b:2'], isLearner: true });
    const sameUrl = cluster.memberAdd({ peerURLs: [url], isLearner: true });

    const rawMessage = 'etcdserver: too many learner members in cluster';
    await expect(again).rejects.toMatchObject({ code: Code.FailedPrecondition, rawMessage });
    await expect(sameUrl).rejects.toThrow('etcdserver: Peer URLs already exists');
  });
});

describe('a member that is removed', () => {
  it('disappears from the list', async () => {
    const { members } = await cluster.memberRemove({ ID: 2n });
    expect(members.map(({ name }) => name)).toEqual(['n1']);
  });

  it('must exist, and must not be the last one', async () => {
    const none = { code: Code.NotFound, rawMessage: 'etcdserver: member not found' };
    await expect(cluster.memberRemove({ ID: 9n })).rejects.toMatchObject(none);
    served.node.members = [memberOf(n1, 'n1')];
    const rawMessage = 'etcdserver: re-configuration failed due to not enough started members';
    await expect(cluster.memberRemove({ ID: n1 })).rejects.toMatchObject({ rawMessage });
  });

  it('must not be needed for a majority, unless it is down itself', async () => {
    const down = memberOf(3n, 'n3', { isReachable: false });
    served.node.members.push(down, { ...down, id: 4n, name: 'n4' });

    const rawMessage = 'etcdserver: unhealthy cluster';
    await expect(cluster.memberRemove({ ID: 2n })).rejects.toMatchObject({ rawMessage });
    expect((await cluster.memberRemove({ ID: 3n })).members).toHaveLength(3);
  });
});

describe('a member with a new address', () => {
  it('is listed with it', async () => {
    const { members } = await cluster.memberUpdate({ ID: 2n, peerURLs: [`${url}/`] });
    expect(members.find(({ ID }) => ID === 2n)?.peerURLs).toEqual([url]);
  });

  it('must exist, and must not take the address of another member', async () => {
    const taken = { ID: 2n, peerURLs: ['http://127.0.0.1:2380'] };
    const takenToo = { ID: 2n, peerURLs: ['http://[::ffff:127.0.0.1]:2380/'] };
    await expect(cluster.memberUpdate(taken)).rejects.toThrow('etcdserver: Peer URLs already exists');
    await expect(cluster.memberUpdate(takenToo)).rejects.toThrow('etcdserver: Peer URLs already exists');
    await expect(cluster.memberUpdate({ ...taken, ID: 9n })).rejects.toThrow('etcdserver: member not found');
  });
});

describe('a learner that is promoted', () => {
  const learner = memberOf(3n, 'n3', { isLearner: true });

  it('becomes a voter', async () => {
    served.node.members.push(learner);
    const { members } = await cluster.memberPromote({ ID: 3n });
    expect(members.find(({ ID }) => ID === 3n)?.isLearner).toBe(false);
  });

  it('must exist, be a learner, and have caught up', async () => {
    served.node.members.push(learner);
    served.node.outcomes.push(new ReconfigurationRefusedError('learnerLags'));

    await expect(cluster.memberPromote({ ID: 9n })).rejects.toThrow('etcdserver: member not found');
    const voter = { code: 9, rawMessage: 'etcdserver: can only promote a learner member' };
    await expect(cluster.memberPromote({ ID: 2n })).rejects.toMatchObject(voter);
    const lagging = 'etcdserver: can only promote a learner member which is in sync with leader';
    await expect(cluster.memberPromote({ ID: 3n })).rejects.toMatchObject({ code: 9, rawMessage: lagging });
  });
});

describe('a membership change that is not possible yet', () => {
  it.each([
    ['another one is under way', new ReconfigurationRefusedError('changeUnderWay')],
    ['the leader is new', new ReconfigurationRefusedError('termNotCommitted')],
    ['there is no leader for a moment', new NotLeaderError('…')],
  ])('because %s is retried', async (_, refusal) => {
    served.node.outcomes.push(refusal, refusal);

    await cluster.memberRemove({ ID: 2n });

    expect(served.node.changes).toHaveLength(3);
  });

  it('ends when the client cancels it', async () => {
    served.node.leaderId = null;
    const call = cluster.memberRemove({ ID: 2n }, { timeoutMs: 100 });
    await expect(call).rejects.toMatchObject({ code: Code.DeadlineExceeded });
  });

  it('is reported as unknown if its outcome is unknown', async () => {
    served.node.outcomes.push(new OutcomeUnknownError('…'));
    const rawMessage = 'etcdserver: request timed out, possibly due to previous leader failure';
    await expect(cluster.memberRemove({ ID: 2n })).rejects.toMatchObject({ code: 14, rawMessage });
  });

  it('is rejected if the disk is too full', async () => {
    served.node.outcomes.push(new ReconfigurationRefusedError('diskFull'));
    const rawMessage = 'etcdserver: mvcc: database space exceeded';
    await expect(cluster.memberRemove({ ID: 2n })).rejects.toMatchObject({ code: 8, rawMessage });
  });
});

describe('a server that is not the leader', () => {
  let leader: FakeNode;
  beforeEach(() => {
    leader = new FakeNode();
    const queries = new PeerQueryHandler();
    queries.open(leader, { maxLearners: 1 });
    served.node.leaderId = 2n;
    served.node.askLeader = async (question) => {
      const answer = await queries.answer(question);
      served.node.members = leader.members;
      return answer;
    };
  });

  it('forwards changes to the leader, and responds once it has applied them', async () => {
    const { member, members } = await cluster.memberAdd({ peerURLs: [url] });
    await cluster.memberUpdate({ ID: member?.ID ?? 0n, peerURLs: ['http://b:2'] });
    await cluster.memberPromote({ ID: member?.ID ?? 0n });
    await cluster.memberRemove({ ID: member?.ID ?? 0n });

    expect(members).toHaveLength(3);
    expect(leader.changes.map(({ kind }) => kind)).toEqual(['addFutureVoter', 'update', 'promote', 'remove']);
    expect(served.node.changes).toEqual([]);
  });

  it('relays the leader’s errors', async () => {
    const none = { code: Code.NotFound, rawMessage: 'etcdserver: member not found' };
    await expect(cluster.memberRemove({ ID: 9n })).rejects.toMatchObject(none);
  });

  it('retries if the other server is no longer the leader or is unreachable', async () => {
    const ask = served.node.askLeader;
    let count = 0;
    served.node.askLeader = async (question) => {
      count += 1;
      leader.leaderId = count < 2 ? null : n1;
      return count === 2 ? undefined : ask(question);
    };

    await cluster.memberRemove({ ID: 2n });

    expect(count).toBe(3);
  });
});

it('a joining server gets the member list, and learns which members have already started', async () => {
  const node = new FakeNode();
  const queries = new PeerQueryHandler();
  const question = encodePeerQuery({ ask: 'members' });
  await expect(queries.answer(question)).rejects.toThrow('still starting');
  queries.open(node, { maxLearners: 1 });
  await announce(node, { member: 'n1', name: 'n1', clientUrls: [] }, neverAborted);

  expect(decodeMembers(await queries.answer(question))).toEqual([
    { nodeId: 'n1', peerUrls: ['http://127.0.0.1:2380'], hasRun: true },
    { nodeId: 'n2', peerUrls: [], hasRun: false },
  ]);
  node.failure = new NoLeaderError('…');
  await expect(queries.answer(question)).rejects.toBe(node.failure);
  expect(decodeHasBegun(await queries.answer(encodePeerQuery({ ask: 'hasBegun' })))).toBe(true);
  await expect(queries.answer(Buffer.from('{"ask":"changeMembers","request":{}}'))).rejects.toThrow(
    'unknown type',
  );
  await expect(queries.answer(Buffer.from('what?'))).rejects.toThrow('unknown type');
});

it('a joiner is awaited only at the URL of an added member, until that has started', async () => {
  const node = new FakeNode();
  const added = 'f'.repeat(16);
  node.members = [
    memberOf(n1, 'n1', { peerUrls: ['http://founder:1'] }),
    memberOf(2n, added, { peerUrls: ['http://added:1'] }),
  ];
  const queries = new PeerQueryHandler();
  queries.open(node, { maxLearners: 1 });
  const awaited = () =>
    Promise.all(['added', 'founder', 'other'].map((host) => queries.awaitsJoiner(`http://${host}:1`)));

  expect(await awaited()).toEqual([true, false, false]);
  await announce(node, { member: added, name: 'n2', clientUrls: [] }, neverAborted);
  expect(await awaited()).toEqual([false, false, false]);
});

it('all member calls are available in JSON', async () => {
  const [status, text] = await post(`${served.url}/v3/cluster/member/add`, {
    peerURLs: [url],
    isLearner: true,
  });
  const { member } = JSON.parse(text);

  expect([status, member]).toEqual([200, { ID: expect.any(String), peerURLs: [url], isLearner: true }]);
  for (const [call, more] of [
    ['update', { peerURLs: ['http://b:2'] }],
    ['promote', {}],
    ['remove', {}],
  ] as const) {
    const [code] = await post(`${served.url}/v3/cluster/member/${call}`, { ID: member.ID, ...more });
    expect(code).toBe(200);
  }
  const [code, refusal] = await post(`${served.url}/v3/cluster/member/remove`, { ID: member.ID });
  const message = 'etcdserver: member not found';
  expect([code, JSON.parse(refusal)]).toEqual([404, { error: message, code: 5, message }]);
});

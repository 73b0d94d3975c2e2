import { once } from 'node:events';
import { createServer } from 'node:net';
import { describe, expect, it } from 'vitest';
import { InvalidOptionsError } from '../../../runtime/base/errors.ts';
import { ForeignStorageError, StorageLockedError } from '../../../runtime/raft/storage/storage-errors.ts';
import { TransportFailedError } from '../../../runtime/raft/transport/transport.ts';
import { eventually } from './eventually.ts';
import { OpenedNodes, proposeOnce, proposeText, readText, reconfigureUntil } from './opened-nodes.ts';

describe('a node that is opened with files and sockets', () => {
  it('accepts commands on every server, and has all of them after a restart of the cluster', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
    const names = Object.keys(cluster.peers);
    const openAll = () => Promise.all(names.map((name) => cluster.open(name)));
    const nodes = await openAll();
    for (const [position, node] of nodes.entries())
      expect(await proposeOnce(node, names[position] as string)).toBe(String(position + 1));
    await Promise.all(nodes.map((node) => node.stop()));

    const reopened = await openAll();

    for (const node of reopened) expect(await readText(node)).toBe('n1 n2 n3');
  });

  it('stops before an entry that its state machine cannot apply, and resumes there once fixed', async () => {
    const cluster = await OpenedNodes.prepare(['n1']);
    const failures: string[] = [];
    const apply = (command: Uint8Array) => {
      if (command.length === 3) throw new TypeError('no shop');
      return command;
    };
    const node = await cluster.open('n1', {
      stateMachine: { apply, query: (query) => query },
      onFailure: ({ message }) => failures.push(message),
    });
    await proposeText(node, 'bread');

    await expect(proposeText(node, 'tea')).rejects.toMatchObject({ outcome: 'unknown' });
    await eventually('the failure is reported', () => failures.length > 0);
    await node.stop();

    expect(failures).toEqual([expect.stringMatching(/entry \d, "tea" \(3 bytes\): TypeError: no shop/)]);
    expect(await readText(await cluster.open('n1'))).toBe('bread tea');
  });

  it('reports the leader, and connections that were made and lost', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2']);
    const leaders: (string | null)[] = [];
    const connections: string[] = [];
    await cluster.open('n1', {
      onLeader: (leaderId) => leaders.push(leaderId),
      onReachable: (peer, reachable) => connections.push(`${reachable ? 'reached' : 'lost'} ${peer}`),
    });

    const other = await cluster.open('n2');
    await eventually('a leader is known and n2 reached', () => leaders.length > 0 && connections.length > 0);
    await other.stop();
    await eventually('n2 is lost', () => connections.at(-1) === 'lost n2');

    // A connection also ends if the process stalls for seconds.
    expect(connections).toEqual(connections.map((_, i) => (i % 2 === 0 ? 'reached n2' : 'lost n2')));
    expect(cluster.peers).toHaveProperty([leaders[0] as string]);
  });

  it('works without a state machine, and then rejects commands and a log that contains any', async () => {
    const cluster = await OpenedNodes.prepare(['n1']);
    const first = await cluster.open('n1', { stateMachine: undefined as never });
    const refused = proposeText(first, 'bread');
    await expect(refused).rejects.toMatchObject({ name: 'InvalidOptionsError', outcome: 'refused' });
    await first[Symbol.asyncDispose]();
    const second = await cluster.open('n1');
    await proposeText(second, 'bread');
    await second.stop();

    const third = cluster.open('n1', { stateMachine: undefined as never });

    await expect(third).rejects.toThrow(/Cannot start with no state machine/);
  });

  it('rejects data that was written with another cluster token', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
    await (await cluster.open('n1')).stop();

    const withToken = cluster.open('n1', { clusterToken: 'opened nodes, but others' });

    await expect(withToken).rejects.toThrow(ForeignStorageError);
  });

  it('keeps its initial voters, whatever a later start specifies', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
    await (await cluster.open('n1')).stop();

    const { n1, n2, n3 } = cluster.peers as Record<'n1' | 'n2' | 'n3', string>;
    const node = await cluster.open('n1', { peers: { n1, n2, n4: n3 } });

    expect(node.status().configuration.voters).toEqual(['n1', 'n2', 'n3']);
  });

  it('adds a server, and lets it vote when it has caught up (§4.2.1)', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2']);
    const { n1, n2 } = cluster.peers as Record<'n1' | 'n2', string>;
    const first = await cluster.open('n1', { peers: { n1 } });
    await proposeOnce(first, 'before');
    await reconfigureUntil(
      [first],
      { kind: 'addLearner', id: 'n2', address: n2 },
      ({ addresses }) => addresses.length === 2,
    );

    const second = await cluster.open('n2', { joinExisting: true, peers: { n2 } });
    await eventually('n2 has caught up', () => first.status().followers.n2?.isCaughtUp);
    await reconfigureUntil(
      [first, second],
      { kind: 'promote', id: 'n2' },
      ({ voters }) => voters.length === 2,
    );

    expect(await readText(second)).toBe('before');
    expect(second.status().configuration.voters).toEqual(['n1', 'n2']);
  });

  it('starts from its data when only the order of the members and an address have changed', async () => {
    const cluster = await OpenedNodes.prepare(['n1', 'n2']);
    await (await cluster.open('n1')).stop();

    const { n1, n2 } = cluster.peers as Record<'n1' | 'n2', string>;
    const node = await cluster.open('n1', { peers: { n2: n2.replace('127.0.0.1', 'localhost'), n1 } });

    expect(node.status().configuration.voters).toEqual(['n1', 'n2']);
  });

  it('unlocks its data directory if its port cannot be opened', async () => {
    const cluster = await OpenedNodes.prepare(['n1']);
    const occupant = createServer().listen(Number(cluster.peers.n1?.split(':')[1]), '127.0.0.1');
    await once(occupant, 'listening');
    await expect(cluster.open('n1')).rejects.toThrow(TransportFailedError);
    occupant.close();
    await once(occupant, 'close');

    const node = await cluster.open('n1');

    expect(await proposeText(node, 'here')).toBe('1');
  });

  it('rejects a directory that is in use by another node in a running process', async () => {
    const cluster = await OpenedNodes.prepare(['n1']);
    await cluster.open('n1');

    await expect(cluster.open('n1')).rejects.toThrow(StorageLockedError);
  });

  it.each<readonly [string, object, RegExp]>([
    ['a name that is not among the peers', { id: 'n2' }, /the peers are n1\. Add its own name/],
    [
      'an address without a port',
      { peers: { n1: 'localhost' } },
      /"localhost": that is not an address\. Write it/,
    ],
    ['an empty token', { clusterToken: '' }, /it has 0 characters\. Use 1 to 64 characters/],
    ['no token', { clusterToken: undefined }, /openNode without clusterToken\. Write it as/],
    ['no peers', { peers: undefined }, /openNode without peers\. Write it as/],
    ['a list of peers', { peers: ['n1'] }, /peers is Array, not an object/],
    ['a seed without a port', { seeds: ['n2'] }, /Cannot reach a seed at "n2"/],
    ['a short election timeout', { timers: { electionTimeoutMs: 100 } }, /at least five times the heartbeat/],
  ])('rejects %s before it touches the disk', async (_, options, text) => {
    const cluster = await OpenedNodes.prepare(['n1']);

    const opening = cluster.open('n1', { dataDir: '/proc/none', ...options });

    await expect(opening).rejects.toThrow(InvalidOptionsError);
    await expect(opening).rejects.toThrow(text);
  });
});

/** The metrics that an application gets from its node. */

import { expect, it, onTestFinished } from 'vitest';
import {
  MemoryNetwork,
  MemoryStorage,
  nodeMetrics,
  RaftNode,
  VirtualClock,
} from '../../../../runtime/entry-points/node.ts';
import { electedCluster } from '../../raft/started-cluster.ts';

async function samplesOf(node: RaftNode): Promise<readonly string[]> {
  return (await nodeMetrics(node)).split('\n').filter((line) => /^[a-z]/.test(line));
}

it('the metrics of a leader describe its log and each follower, by name', async () => {
  const cluster = await electedCluster(2);

  const leader = await samplesOf(cluster.node('n1'));
  const follower = await samplesOf(cluster.node('n2'));

  expect(leader).toEqual(
    expect.arrayContaining([
      'etcd_server_has_leader 1',
      'etcd_server_is_leader 1',
      'etcd_server_proposals_committed_total 1',
      'raftchart_role{role="leader",state="leader.supported.heartbeat"} 1',
      'raftchart_current_term 1',
      'raftchart_disk_full 0',
      'raftchart_peer_reachable{member="n2"} 1',
      'raftchart_follower_progress{member="n2",progress="replicate.free"} 1',
      'raftchart_follower_match_index{member="n2"} 1',
    ]),
  );
  expect(follower).toContain('etcd_server_is_leader 0');
  expect(follower.filter((line) => line.startsWith('raftchart_follower'))).toEqual([]);
});

it('the metrics are valid for any server name', async () => {
  const clock = new VirtualClock();
  const network = new MemoryNetwork({ defer: (task) => clock.defer(task) });
  const memory = { storage: new MemoryStorage(), transport: network.join('n1'), clock, random: () => 0 };
  const stateMachine = { apply: () => new Uint8Array(0), query: () => new Uint8Array(0) };
  const node = new RaftNode({ id: 'n1', voters: ['n1', 'a "b" \\\n'], ...memory, stateMachine });
  onTestFinished(() => node.stop());
  await node.start();

  expect(await samplesOf(node)).toContain('raftchart_peer_reachable{member="a \\"b\\" \\\\\\n"} 0');
});

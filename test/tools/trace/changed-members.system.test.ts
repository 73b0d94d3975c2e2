/** Connections are cut and made while members change, in the middle of what a server does. */

import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { type NodeTrace, openTrace } from '../../../runtime/node/trace/open-trace.ts';
import { EXIT_LEGAL, validateTraces } from '../../../tools/trace/validate-traces.ts';
import { eventually } from '../../product/server/eventually.ts';
import { OpenedNodes, proposeText } from '../../product/server/opened-nodes.ts';
import { newDirectory } from '../../setup/new-directory.ts';

it('every step of real servers is legal while a member moves and another one is removed', async () => {
  const directory = newDirectory();
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
  const names = Object.keys(cluster.peers);
  const paths = names.map((name) => join(directory, `${name}.ndjson`));
  const traces = await Promise.all(paths.map((path) => openTrace(path)));
  // The leader must not resign because a busy machine delays the responses of the others.
  const timers = { electionTimeoutMs: 4000 };
  const nodes = await Promise.all(
    names.map((name, position) => cluster.open(name, { core: (traces[position] as NodeTrace).core, timers })),
  );
  const isConnected = (node: RaftNode, id: string) => names.every((to) => to === id || node.isReachable(to));
  await eventually('all are connected', () =>
    nodes.every((node, i) => isConnected(node, names[i] as string)),
  );
  const leads = (node: RaftNode) => node.status().role.startsWith('leader');
  const leader = await eventually('there is a leader', () => nodes.find(leads));
  const [moving, leaving] = names.filter((_, position) => nodes[position] !== leader) as [string, string];
  await proposeText(leader, 'the first configuration is committed');

  const address = cluster.peers[moving]?.replace('127.0.0.1', 'localhost') ?? '';
  await leader.reconfigure([{ kind: 'update', id: moving, address }]);
  await leader.reconfigure([{ kind: 'remove', id: leaving }]);

  await Promise.all(nodes.map((node) => node.stop()));
  await Promise.all(traces.map((trace) => trace.close()));
  const said: string[] = [];
  const code = await validateTraces(paths, {
    printVerdict: (line) => said.push(line),
    printProgress: () => undefined,
  });
  expect(said.filter((line) => !line.includes(': legal ('))).toEqual([]);
  expect(code).toBe(EXIT_LEGAL);
});

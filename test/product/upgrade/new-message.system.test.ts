/** The spec gets a message of a new cluster version, and real clusters run it. */

import { cpSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { LATEST_CLUSTER_VERSION } from '../../../runtime/node/cluster/cluster-version.ts';
import type { OpenNodeOptions, openNode } from '../../../runtime/node/open/open-node.ts';
import type { TransportProblem } from '../../../runtime/node/transport/transport-problem.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { COMMAND_LINE } from '../../../tools/build/built-program.ts';
import { repository } from '../../../tools/build/repository.ts';
import { emitters } from '../../../tools/generate/emitters.ts';
import { run as generate } from '../../../tools/generate/update-generated.ts';
import { bundleProgram } from '../../../tools/verification/torture/released-program.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { SpecFixture } from '../../tools/generate/spec-fixture.ts';
import { run } from '../command-line/raftchart-process.ts';
import { eventually } from '../server/eventually.ts';
import { OpenedNodes, withoutTimeouts } from '../server/opened-nodes.ts';

const edited = new SpecFixture();
afterAll(() => edited.remove());

const version = LATEST_CLUSTER_VERSION + 1;

const declaration = `/** Asks a follower to take a snapshot. @thesis §5.1 @since ${version} */
export interface SnapshotHint {
  readonly type: 'SnapshotHint';
  readonly from: NodeId;
  readonly term: Term;
}

export type ServerMessage =
  | SnapshotHint`;

const handlers = `SnapshotHint: [
      /** The leader asks for a snapshot. @thesis §5.1 */
      { guard: 'snapshotIsPossible', actions: 'takeSnapshot' },
      ignore('There is nothing new to save.'),
    ],
    PeerUnreachable:`;

const heartbeats = 'const { hasExpressConnection = false } = state.flowLimits;';
const hints = `const hint = { type: 'SnapshotHint', from: state.id, term: state.currentTerm } as const;
  for (const id of state.followers.keys()) effects.send(id, hint);`;

let library: { readonly openNode: typeof openNode };
let program: string;

// With each heartbeat, the leader asks for a snapshot. No server would take one of so short a log otherwise.
beforeAll(async () => {
  for (const path of ['spec', 'runtime', 'tools', 'package.json', '.biome.json', '.gitignore'])
    cpSync(join(repository, path), join(edited.root, path), {
      recursive: true,
      filter: (file) => !file.endsWith('tsconfig.json'),
    });
  edited.plant('spec/messages.ts', 'export type ServerMessage =', declaration);
  edited.plant('spec/machines/server.machine.ts', 'PeerUnreachable:', handlers);
  edited.plant('spec/rules/replication.ts', heartbeats, `${heartbeats}\n  ${hints}`);
  const printed: string[] = [];
  const print = (line: string) => printed.push(line);
  expect(await generate({ root: edited.root, isCheck: false, emitters, print }), printed.join('\n')).toBe(0);
  library = await import(await bundleProgram(edited.root, 'runtime/node/open/open-node.ts'));
  program = await bundleProgram(edited.root, 'tools/command-line/main.ts');
});

async function open(cluster: OpenedNodes, id: string, options: Partial<OpenNodeOptions>): Promise<RaftNode> {
  const { peers } = cluster;
  const dataDir = cluster.directoryOf(id);
  const node = await library.openNode({ id, peers, dataDir, clusterToken: 'edited', ...options });
  onTestFinished(() => node.stop());
  return node;
}

const hasSnapshot = (node: RaftNode) => node.status().snapshotIndex > 0;

it('a new cluster of openNode acts on the message, whatever the delay for upgrades', async () => {
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);

  const nodes = await Promise.all(
    ['n1', 'n2', 'n3'].map((id) => open(cluster, id, { machineVersionDelayMs: 86_400_000 })),
  );

  await expect.poll(() => nodes.filter(hasSnapshot).length).toBeGreaterThanOrEqual(2);
});

it('while the version may not rise, a leader drops the message and says so once', async () => {
  const cluster = await OpenedNodes.prepare(['n1', 'n2', 'n3']);
  const problems = new Map<string, TransportProblem[]>([
    ['n1', []],
    ['n2', []],
  ]);
  // n3 runs this build, which lacks the message. It never campaigns.
  const unedited = await cluster.open('n3', {
    clusterToken: 'edited',
    stateMachine: undefined as never,
    ...withoutTimeouts,
  });
  const nodes = await Promise.all(
    [...problems].map(([id, own]) =>
      open(cluster, id, { onProblem: (problem) => problem.kind === 'messageTooNew' && own.push(problem) }),
    ),
  );

  await eventually('a message is dropped', () => [...problems.values()].flat().length > 0);
  expect(nodes.some(hasSnapshot)).toBe(false);
  await unedited.stop();
  nodes.push(await open(cluster, 'n3', withoutTimeouts));

  await eventually('the followers take snapshots', () => nodes.filter(hasSnapshot).length >= 2);
  for (const own of problems.values()) expect(own.length).toBeLessThanOrEqual(1);
});

async function start(path: string, dataDir: string, port: number): Promise<TestProcess> {
  const words = ['start', '--data-dir', dataDir, '--base-port', String(port)];
  const cluster = new TestProcess([process.execPath, path, ...words], { killSignal: 'SIGTERM' });
  await cluster.prints('All servers are ready');
  return cluster;
}

const untilSnapshotIn = (dataDir: string) =>
  expect
    .poll(() => readdirSync(dataDir, { recursive: true }))
    .toContainEqual(expect.stringMatching(/\.snapshot$/));

it('a new cluster of `raftchart start` acts on the message', async () => {
  const dataDir = newDirectory();

  await start(program, dataDir, 0);

  await untilSnapshotIn(dataDir);
});

it('`raftchart start` with existing data says why it drops the message, and its advice works', async () => {
  const [dataDir, port] = [newDirectory(), await freePortRun(6)];
  await (await start(COMMAND_LINE, dataDir, port)).end('SIGTERM');

  const cluster = await start(program, dataDir, port);

  await cluster.prints('SnapshotHint messages are dropped: the cluster is at version');
  expect(cluster.stderr).toContain('raftchart upgrade --now');
  expect(await run('upgrade', '--now', '--endpoints', `127.0.0.1:${port}`)).toMatchObject({ code: 0 });
  await untilSnapshotIn(dataDir);
});

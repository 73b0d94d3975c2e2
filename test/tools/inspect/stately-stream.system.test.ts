/**
 * Replays what the inspector sends about a live cluster into a model of the protocol, and compares that with
 * the servers. To replay a failure, run the file that failed with `-t 'seed 17$'`.
 */

import { once } from 'node:events';
import { createServer, type Server } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { LiveTrace } from '../../../runtime/node/trace/live-trace.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { servedTrace } from '../../../runtime/server/raft-backend.ts';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { InspectionHub } from '../../../tools/inspect/serve/inspection-hub.ts';
import { LiveServer } from '../../../tools/inspect/serve/live-server.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { NodeCluster } from '../../runtime/raft/node-cluster.ts';
import { byTier } from '../../setup/tier.ts';
import { StatelyModel } from './stately-model.ts';

const IDS = ['n1', 'n2', 'n3'];

/** A server in virtual time, whose trace is served over real HTTP. */
class ServedNode {
  readonly id: string;
  readonly port: number;
  readonly #cluster: NodeCluster;
  #http: Server | null = null;

  constructor(cluster: NodeCluster, id: string, port: number) {
    this.#cluster = cluster;
    this.id = id;
    this.port = port;
  }

  get isRunning(): boolean {
    return this.#http !== null;
  }

  /** Its actors, in the format of `StatelyModel.running`. */
  get actors(): readonly string[] {
    if (!this.isRunning) return [];
    const { role, followers } = this.#cluster.node(this.id).status();
    const children = Object.entries(followers).map(
      ([id, one]) => `${this.id}/follower:${id} ${one.progress}`,
    );
    return [`${this.id} ${role}`, ...children];
  }

  async start(): Promise<void> {
    const live = new LiveTrace();
    await this.#cluster.startNode(this.id, { core: live.core });
    const trace = servedTrace(live, this.#cluster.node(this.id));
    this.#http = createServer(({ url }, response) =>
      url?.startsWith('/trace') ? trace.watch(response, 1000) : response.writeHead(404).end(),
    );
    await once(this.#http.listen(this.port, '127.0.0.1'), 'listening');
  }

  dropConnections(): void {
    this.#http?.closeAllConnections();
  }

  async kill(): Promise<void> {
    this.#http?.close();
    this.dropConnections();
    this.#http = null;
    await this.#cluster.node(this.id).stop();
  }
}

/** An inspector with small buffers, so that it often renews its streams, and a page that stays open. */
function inspectorOf(nodes: readonly ServedNode[]) {
  const hub = new InspectionHub({ nowMs: Date.now, bounds: { messages: 60, characters: 10_000_000 } });
  const model = new StatelyModel();
  const down = new Set<string>();
  const send = (text: string) => {
    const message = JSON.parse(text) as Inspection;
    model.take(message);
    if (message.type === '@raftchart.note' && message.note.kind === 'down') down.add(message.note.server);
  };
  hub.addPage({ send, bufferedAmount: 0 });
  for (const { id, port } of nodes) {
    const server = new LiveServer({
      hub,
      server: { name: id, endpoint: `http://127.0.0.1:${port}` },
      nowMs: Date.now,
    });
    onTestFinished(() => server.close());
  }
  const lateModel = () => {
    const late = new StatelyModel();
    hub.removePage(
      hub.addPage({ send: (text) => late.take(JSON.parse(text)), bufferedAmount: 0 }, 'essentials'),
    );
    return late;
  };
  return { model, down, lateModel };
}

const seeds = Array.from({ length: byTier({ system: 2, long: 15 }) }, (_, seed) => seed);

it.each(seeds)(
  'two inspectors show the actors that run, and no lost connection as a death: seed %i',
  async (seed) => {
    const random = new SeededRandom(seed);
    const cluster = new NodeCluster(IDS.length);
    const firstPort = await freePortRun(IDS.length);
    const nodes = IDS.map((id, at) => new ServedNode(cluster, id, firstPort + at));
    for (const node of nodes) await node.start();
    onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.kill()))));
    await cluster.elect('n1');
    const inspectors = [inspectorOf(nodes), inspectorOf(nodes)];
    const killed = new Set<string>();

    for (let round = 0; round < 16; round += 1) {
      const truth = nodes.flatMap(({ actors }) => actors).sort();
      for (const { model, down, lateModel } of inspectors) {
        await expect.poll(() => model.running).toEqual(truth);
        await expect.poll(() => lateModel().running).toEqual(truth);
        expect([...model.violations, ...lateModel().violations]).toEqual([]);
        expect([...down].filter((id) => !killed.has(id))).toEqual([]);
      }

      const node = random.pick(nodes);
      if (random.chance(0.4)) random.pick(nodes).dropConnections();
      if (!node.isRunning) await node.start();
      else if (random.chance(0.5)) await cluster.elect(node.id);
      else {
        killed.add(node.id);
        await node.kill();
      }
      await cluster.pass(random.between(0, 600));
    }
  },
);

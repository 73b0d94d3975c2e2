/** Nodes and hosts pass the slow syncs of their data directory to `onProblem`. */

import { expect, it, onTestFinished } from 'vitest';
import { openHostIn } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import type { TransportProblem } from '../../../../runtime/node/transport/transport-problem.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { peersNamed } from './released-peers.ts';

/** A member on whose disk the next sync in the thread pool takes 1.5 s after `slowDown`. */
async function member() {
  const backgroundClock = new VirtualClock();
  let delayMs = 0;
  const flush = async (file: number) => {
    await systemEnvironment.files.flush(file);
    backgroundClock.advance(delayMs);
    delayMs = 0;
  };
  const durations: string[] = [];
  const onProblem = ({ kind, detail }: TransportProblem) => {
    if (kind === 'slowDisk') durations.push(...(/took \d+ ms/.exec(detail) ?? []));
  };
  const peers = await peersNamed(['n1']);
  return {
    environment: { ...systemEnvironment, backgroundClock, files: { ...systemEnvironment.files, flush } },
    options: { id: 'n1', dataDir: newDirectory(), clusterToken: 'orchard', peers, onProblem },
    durations,
    slowDown: () => {
      delayMs = 1500;
    },
  };
}

it('a node reports a slow sync', async () => {
  const { environment, options, durations, slowDown } = await member();
  slowDown();

  const node = await openNodeIn(environment, options);
  onTestFinished(() => node.stop());

  expect(durations).toEqual(['took 1500 ms']);
});

it('a host reports a slow disk once, however many groups wait for it', async () => {
  const { environment, options, durations, slowDown } = await member();
  const host = await openHostIn(environment, options);
  onTestFinished(() => host.close());

  slowDown();
  await Promise.all(['orders', 'stock', 'prices'].map((name) => host.openGroup(name)));

  expect(durations).toEqual(['took 1500 ms']);
});

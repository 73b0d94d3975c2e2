/** Fencing tokens never fall, although the survivor of a forced cluster does not know the latest ones. */

import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { backUp, openNode, type RaftNode, restoreBackup } from '../../../runtime/entry-points/node.ts';
import { systemEnvironment } from '../../../runtime/node/system/system-environment.ts';
import { freePeers } from '../../../tools/bench/with-servers.ts';
import { whenPossible } from '../../runtime/groups/opened-hosts.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { letLead } from '../upgrade/let-lead.ts';
import { loadRelease } from '../upgrade/released-source.ts';
import { eventually } from './eventually.ts';
import { reconfigureUntil } from './opened-nodes.ts';

const FORCE = { forceNewCluster: true };
/** A sole member cannot lose an election, so it may start one soon. */
const ALONE = { timers: { electionTimeoutMs: 50, heartbeatIntervalMs: 5 } };

/** n1 is the only founder. A copy of its directory stands for a member that lags. */
async function prepare() {
  const [directory, peers] = [newDirectory(), await freePeers(['n1', 'n2'])];
  const [dataDir, copy, file] = [join(directory, 'n1'), join(directory, 'copy'), join(directory, 'backup')];
  const open = async (options = {}, opener = openNode) => {
    const own = { id: 'n1', dataDir, peers: { n1: peers.n1 as string } };
    const node = await opener({ ...own, clusterToken: 'shop', ...options });
    onTestFinished(() => node.stop());
    return node;
  };
  const tokens: number[] = [];
  const takeTokens = async (node: RaftNode) => {
    tokens.push((await node.whileLeading(({ token }) => token)) as number);
    tokens.push(await whenPossible(() => node.locks.request('invoice', ({ token }) => token)));
    tokens.push((await node.whileLeading(({ token }) => token, { name: 'billing' })) as number);
  };
  const run = async (options = {}, opener = openNode) => {
    const node = await open({ ...ALONE, ...options }, opener);
    await takeTokens(node);
    await node.close();
  };
  return {
    open,
    run,
    takeTokens,
    tokens,
    /** The cluster gives out tokens in a term that the survivor never sees. */
    async runAhead() {
      cpSync(dataDir, copy, { recursive: true });
      await run();
      await run();
      rmSync(dataDir, { recursive: true });
      cpSync(copy, dataDir, { recursive: true });
      rmSync(copy, { recursive: true });
    },
    /** Backs up the node, and stages the file in its place. */
    async restore() {
      const node = await open(ALONE);
      await whenPossible(() => backUp(node, file));
      await node.close();
      rmSync(dataDir, { recursive: true });
      await restoreBackup(file, dataDir);
    },
    /** Adds n2, and lets it lead. */
    async grow(first: RaftNode) {
      const change = { kind: 'addFutureVoter', id: 'n2', address: peers.n2 as string } as const;
      await reconfigureUntil([first], change, ({ addresses }) => addresses.length === 2);
      const second = await open({ id: 'n2', dataDir: join(directory, 'n2'), peers, joinExisting: true });
      await eventually('n2 votes', () => first.status().committedConfiguration.voters.length === 2);
      await letLead(second, [first, second]);
      return second;
    },
  };
}

const falls = (tokens: readonly number[]) => tokens.filter((token, at) => token <= (tokens[at - 1] ?? 0));

function setClock(unixMs: number): void {
  const clock = vi.spyOn(systemEnvironment.clock, 'unixMs').mockReturnValue(unixMs);
  onTestFinished(() => clock.mockRestore());
}

describe('fencing tokens', () => {
  it('rise through a force, a restore and a second force, and on a member that joins', async () => {
    const cluster = await prepare();
    await cluster.run();

    await cluster.runAhead();
    await cluster.run(FORCE);
    await cluster.restore();
    await cluster.run();
    await cluster.runAhead();
    const forced = await cluster.open(FORCE);
    await cluster.takeTokens(await cluster.grow(forced));

    expect(falls(cluster.tokens)).toEqual([]);
  });

  it('go on in a cluster that the released build has forced, and rise when it is forced again', async () => {
    const { library } = await loadRelease();
    const cluster = await prepare();
    await cluster.run({}, library.openNode);
    await cluster.run(FORCE, library.openNode);

    await cluster.run();
    await cluster.run({}, library.openNode);
    await cluster.runAhead();
    await cluster.run(FORCE);

    expect(falls(cluster.tokens)).toEqual([]);
  });
});

describe('a clock that would let fencing tokens fall', () => {
  async function forcedAt(unixMs: number) {
    const cluster = await prepare();
    await cluster.run();
    setClock(unixMs);
    await cluster.run(FORCE);
    return cluster;
  }

  it('prevents a force, until it is corrected', async () => {
    const forcedMs = Date.now() + 60_000;
    const cluster = await forcedAt(forcedMs);
    await cluster.run();

    for (const wrongMs of [0, forcedMs, Date.UTC(2200, 0)]) {
      setClock(wrongMs);
      await expect(cluster.open(FORCE)).rejects.toThrow('so correct the clock');
    }
    setClock(forcedMs + 1000);
    await cluster.run(FORCE);

    expect(falls(cluster.tokens)).toEqual([]);
  });

  it('prevents the restore of a forced cluster, even if it is only a second behind', async () => {
    const forcedMs = Date.now() + 60_000;
    const cluster = await forcedAt(forcedMs);
    await cluster.restore();

    setClock(forcedMs - 1000);

    await expect(cluster.open()).rejects.toThrow('so correct the clock');
  });
});

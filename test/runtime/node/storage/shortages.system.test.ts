/** A lack of file descriptors, memory or space that passes leaves no trace. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { GroupStorage } from '../../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog } from '../../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import type { Storage } from '../../../../runtime/raft/storage/storage.ts';
import { DiskFullError, StorageFailedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { MemoryNetwork } from '../../../../runtime/raft/transport/memory-transport.ts';
import { type FallibleCall, failure } from '../../../../tools/verification/fuzz/memory-file-system.ts';
import { whenPossible } from '../../groups/opened-hosts.ts';
import {
  entries,
  mark,
  saving,
  snapshotData,
  starting,
  takeSnapshot,
  vote,
  voting,
  writeUntilShortened,
} from './entries.ts';
import { MemoryDisk } from './memory-disk.ts';
import { recovered, storageIn } from './storage-directory.ts';

const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));

/** Fails the calls that match, until `end` is called. */
function shortage(disk: MemoryDisk, code: string, matches: (call: FallibleCall, path: string) => boolean) {
  const state = {
    count: 0,
    end() {
      disk.beforeCall = () => undefined;
    },
  };
  disk.beforeCall = (call, path) => {
    if (!matches(call, path)) return;
    state.count += 1;
    throw failure(code, path);
  };
  return state;
}

/** Rolls over to new segments, and compacts twice. Repeats each step that reports a shortage. */
async function work(storage: Storage): Promise<void> {
  const retried = async (step: () => unknown) => {
    try {
      await step();
    } catch (cause) {
      if (!(cause instanceof DiskFullError)) throw cause;
      await step();
    }
  };
  for (let index = 1; index <= 9; index += 1) {
    await retried(() => storage.write(saving(entries(index, 1))));
    if (index % 4 !== 0) continue;
    await retried(() => takeSnapshot(storage, mark(index, 1), snapshotData(100)));
    await storage.write(starting(index, 1, { keepsRest: true }));
  }
}

describe.each(['EMFILE', 'ENFILE', 'ENOMEM', 'ENOSPC'])('a storage after %s', (code) => {
  async function opened() {
    const disk = new MemoryDisk('/data');
    const storage = storageIn('/data', { files: disk });
    await storage.open();
    await storage.write(voting(vote(1, null)));
    return { disk, storage };
  }

  it.each(['open', 'rename', 'flushDirectory', 'write'])(
    'continues, whichever %s has failed',
    async (wanted) => {
      for (let nth = 1, calls = 1; calls >= nth; nth += 1) {
        const { disk, storage } = await opened();
        calls = 0;
        shortage(disk, code, (call, path) => call === wanted && !/vote/.test(path) && ++calls === nth);

        await work(storage);
        await storage.close();

        const { image } = await recovered(disk.files());
        expect([image?.snapshot?.lastIncludedIndex, image?.log.at(-1)?.index]).toEqual([8, 9]);
        expect([...disk.files().keys()].filter((name) => /^spare|^snapshot/.test(name)).length).toBeLessThan(
          3,
        );
        expect(disk.openCount).toBe(0);
      }
    },
  );

  it('fails for good if it was the sync of a batch', async () => {
    const { disk, storage } = await opened();
    const { end } = shortage(disk, code, (call, path) => call === 'flush' && path.endsWith('.segment'));
    await expect(work(storage)).rejects.toBeInstanceOf(StorageFailedError);

    end();

    await expect(work(storage)).rejects.toBeInstanceOf(StorageFailedError);
  });
});

async function groupsOn(files: MemoryDisk) {
  const identity = { clusterId: 'orchard', nodeId: 'n1' };
  const where = { directory: '/data', files };
  const log = new SharedLog({
    ...where,
    ...identity,
    segmentBytes: 8192,
    spareBytes: 20_000,
    codec,
    clock: systemClock,
  });
  await log.open();
  onTestFinished(() => log.close());
  return (name: string) => new GroupStorage({ ...where, identity, log, name, initialVoters: ['n1'] });
}

it('a shared log continues after its compaction could not read an entry', async () => {
  const before = new MemoryDisk('/data');
  const idle = (await groupsOn(before))('idle');
  await idle.open();
  for (const each of entries(1, 3)) await idle.write(voting(vote(1, null), [each]));
  const disk = new MemoryDisk('/data', before.files());
  const group = await groupsOn(disk);
  const reads = shortage(disk, 'EMFILE', (call, path) => call === 'open' && path.endsWith('.segment'));
  await writeUntilShortened(group('busy'));

  reads.end();
  await writeUntilShortened(group('later'));

  expect(reads.count).toBeGreaterThan(0);
  expect(disk.files().has('log-000000000001.segment')).toBe(false);
  expect((await group('idle').open()).log).toHaveLength(3);
});

describe('a node without file descriptors', () => {
  const network = () => new MemoryNetwork({ defer: (task) => systemClock.defer(task) });

  async function start(storage: Storage, { id = 'n1', peers = network(), voters = ['n1'] } = {}) {
    let count = 0;
    const node = new RaftNode({
      id,
      voters,
      storage,
      transport: peers.join(id as NodeId),
      clock: systemClock,
      random: Math.random,
      stateMachine: { apply: () => Buffer.of(++count), query: () => Buffer.of(count) },
      onProblem() {},
    });
    onTestFinished(() => node.stop());
    await node.start();
    return node;
  }

  const countOf = async (node: RaftNode) => (await whenPossible(() => node.read(Buffer.of(0))))[0];
  const logOn = (files: MemoryDisk) =>
    storageIn('/data', { files, codec, segmentBytes: 65_536, recentBytes: 0 });
  const isLogRead = (call: FallibleCall, path: string) => call === 'open' && path.endsWith('.segment');

  /** More than the caches of the log hold. */
  async function fill(node: RaftNode) {
    await countOf(node);
    for (let at = 0; at < 8; at += 1) await node.propose(Buffer.alloc(600_000));
  }

  it('applies the entries that it could not read once it has some', async () => {
    const disk = new MemoryDisk('/data');
    const first = await start(logOn(disk));
    await fill(first);
    await first.stop();
    const node = await start(logOn(disk));
    const reads = shortage(disk, 'EMFILE', isLogRead);

    await expect.poll(() => reads.count).toBeGreaterThan(0);
    reads.end();

    expect(await countOf(node)).toBe(8);
  });

  it('sends the entries that it could not read once it has some', async () => {
    const [disk, peers] = [new MemoryDisk('/data'), network()];
    const leader = await start(logOn(disk), { peers });
    await fill(leader);
    const learner = await start(storageIn('/data', { files: new MemoryDisk('/data'), codec }), {
      id: 'n2',
      peers,
      voters: [],
    });
    const reads = shortage(disk, 'EMFILE', isLogRead);
    await leader.reconfigure([{ kind: 'addLearner', id: 'n2', address: 'n2:1' }]);

    await expect.poll(() => reads.count).toBeGreaterThan(0);
    reads.end();

    await expect.poll(() => learner.status().lastApplied).toBe(leader.status().lastApplied);
  });

  it('saves the vote of a group once it has some', async () => {
    const disk = new MemoryDisk('/data');
    const group = await groupsOn(disk);
    const [storage, busy] = [group('waiting'), group('busy')];
    const image = await storage.open();
    await busy.open();
    await busy.write(voting(vote(1, null)));
    const paths: string[] = [];
    const opens = shortage(disk, 'EMFILE', (call, path) => call === 'open' && paths.push(path) > 0);
    await expect(work(busy)).rejects.toThrow('Free some file descriptors');
    const node = start(Object.assign(storage, { open: async () => image }));

    await expect.poll(() => paths).toContain('/data/group-1/term-and-vote');
    opens.end();

    expect(await countOf(await node)).toBe(0);
  });
});

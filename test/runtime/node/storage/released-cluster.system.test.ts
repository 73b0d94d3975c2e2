/** The data directories of stopped servers, written by released versions. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { openMap } from '../../../../runtime/member/maps/shared-map.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { openNode } from '../../../../runtime/node/open/open-node.ts';
import { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { MemoryNetwork } from '../../../../runtime/raft/transport/memory-transport.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import type { RangeRequest } from '../../../../runtime/store/requests.ts';
import { decodeResult } from '../../../../runtime/store/result-encoding.ts';
import type { KvResult } from '../../../../runtime/store/results.ts';
import { keyOf, range } from '../../../../tools/verification/fuzz/key-value-requests.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const names = ['n1', 'n2', 'n3'] as const;

/** Keys with all their fields, as the JSON gateway returned them before the servers were stopped. */
interface Keys {
  readonly revision: string;
  readonly kvs: readonly Readonly<Record<string, string>>[];
}

interface Expected extends Keys {
  readonly token: string;
}

/** Since format 4: an earlier revision, a lease, and an application's node with a map and a lock. */
interface ExpectedSince4 extends Expected {
  readonly atRevision: Keys;
  readonly leases: readonly { readonly ID: string }[];
  readonly library: {
    readonly commands: readonly string[];
    readonly map: Readonly<Record<string, unknown>>;
    readonly lockToken: number;
  };
}

function unpack<Content extends Expected>(archive: string): { directory: string; expected: Content } {
  const directory = newDirectory();
  execFileSync('tar', ['-xzf', fileURLToPath(new URL(archive, import.meta.url)), '-C', directory]);
  return { directory, expected: JSON.parse(readFileSync(join(directory, 'expected.json'), 'utf8')) };
}

/** Starts the three servers of the key-value store. */
async function startCluster(directory: string, clusterId: string): Promise<readonly RaftNode[]> {
  const network = new MemoryNetwork({ defer: (task) => systemClock.defer(task) });
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  const nodes = names.map(
    (id, position) =>
      new RaftNode({
        id,
        voters: names,
        storage: new FileStorage({ directory: join(directory, id), clusterId, nodeId: id, codec }),
        transport: network.join(id as NodeId),
        clock: systemClock,
        random: () => position / names.length,
        stateMachine: new KeyValueMachine(),
      }),
  );
  await Promise.all(nodes.map((node) => node.start()));
  return nodes;
}

async function ask(node: RaftNode, request: Parameters<typeof encodeRequest>[0]): Promise<KvResult> {
  return decodeResult(await node.read(encodeRequest(request))) as KvResult;
}

async function keysOf(node: RaftNode, options: Partial<RangeRequest> = {}): Promise<Keys> {
  const answer = await ask(node, range('\0', { rangeEnd: keyOf('\0'), ...options }));
  if (answer.kind !== 'range') throw new Error(`The answer is ${answer.kind}.`);
  const kvs = answer.kvs.map((kv) => ({
    key: Buffer.from(kv.key, 'latin1').toString('base64'),
    create_revision: String(kv.createRevision),
    mod_revision: String(kv.modRevision),
    version: String(kv.version),
    value: Buffer.from(kv.value).toString('base64'),
    ...(kv.lease === 0n ? {} : { lease: String(kv.lease) }),
  }));
  return { revision: String(answer.revision), kvs };
}

it.each(['format-3.tgz', 'format-4.tgz'])(
  'those in %s open, and contain every key with its value, revisions and version',
  async (archive) => {
    const { directory, expected } = unpack(archive);

    const nodes = await startCluster(directory, expected.token);

    const { revision, kvs } = expected;
    for (const node of nodes) expect(await keysOf(node)).toEqual({ revision, kvs });
    await Promise.all(nodes.map((node) => node.stop()));
  },
);

it('those in format-4.tgz also contain earlier revisions and leases', async () => {
  const { directory, expected } = unpack<ExpectedSince4>('format-4.tgz');
  const { atRevision, leases } = expected;

  const nodes = await startCluster(directory, expected.token);

  for (const node of nodes) {
    const { kvs } = await keysOf(node, { revision: Number(atRevision.revision) });
    expect(kvs).toEqual(atRevision.kvs);
    const answer = await ask(node, { kind: 'leases', from: keyOf('') });
    expect(answer).toMatchObject({ kind: 'leases', ids: leases.map(({ ID }) => BigInt(ID)) });
  }
  await Promise.all(nodes.map((node) => node.stop()));
});

it('an application’s directory opens with its commands, its map, and its locks’ fencing tokens', async () => {
  const { directory, expected } = unpack<ExpectedSince4>('format-4.tgz');
  const { commands, map, lockToken } = expected.library;
  const applied: string[] = [];
  const apply = (command: Uint8Array) => {
    applied.push(new TextDecoder().decode(command));
    return command;
  };

  const node = await openNode({
    id: 'a',
    dataDir: join(directory, 'library'),
    clusterToken: expected.token,
    peers: { a: `127.0.0.1:${await freePortRun(1)}` },
    stateMachine: { apply, query: (query) => query },
  });

  await node.read(new Uint8Array(1));
  expect(applied).toEqual(commands);
  expect(Object.fromEntries(await openMap(node, 'released').entries())).toEqual(map);
  expect(await node.locks.request('released', ({ token }) => token)).toBeGreaterThan(lockToken);
  await node.stop();
});

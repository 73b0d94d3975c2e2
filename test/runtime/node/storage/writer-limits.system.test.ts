/** Whatever a writer accepts can be read after a restart. Anything else is rejected, naming the limit. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import fc from 'fast-check';
import { expect, it } from 'vitest';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import { type LogEntry, type NodeId, simpleConfiguration } from '../../../../generated/vocabulary.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { DiskFile } from '../../../../runtime/node/data-directory/disks/disk-file.ts';
import {
  readForcedCluster,
  writeForcedCluster,
} from '../../../../runtime/node/data-directory/forced-cluster/forced-cluster-file.ts';
import {
  readIdentity,
  settleIdentity,
} from '../../../../runtime/node/data-directory/identity/identity-file.ts';
import { nodeFileSystem } from '../../../../runtime/node/system/file-system.ts';
import { systemClock } from '../../../../runtime/node/system/system-clock.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { absentMachine } from '../../../../runtime/raft/absent-machine.ts';
import { type EntryCodec, sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { MemoryNetwork } from '../../../../runtime/raft/transport/memory-transport.ts';
import { snapshotBlobs } from '../../../../runtime/server/api/etcd/services/snapshot-blobs.ts';
import { snapshotStatus } from '../../../../runtime/server/snapshot-files/snapshot-status.ts';
import { STORE_VERSION } from '../../../../runtime/store/command-version.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { put } from '../../store/kv-driver.ts';
import { entry, mark, saving, snapshotData, takeSnapshot, vote, voting, wholeSnapshot } from './entries.ts';
import { imageIn, storageIn } from './storage-directory.ts';

const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
const COMMAND_BYTES = 10 * 1024 * 1024;

const around = (...limits: readonly number[]) =>
  fc.constantFrom(...limits.flatMap((limit) => [limit - 1, limit, limit + 1]));

function configurationOf(members: number, addressBytes: number) {
  const ids = Array.from({ length: members }, (_, at) => String(at).padStart(64, '0') as NodeId);
  const addresses = ids.map((id) => ({ id, address: 'a'.repeat(addressBytes) }));
  return { ...simpleConfiguration(ids), addresses };
}

const configurations = fc.record({ members: around(64), addressBytes: around(4096) });

/** Returns the rejection message, or null if the write is accepted. */
async function refusalOf(write: () => unknown): Promise<string | null> {
  try {
    await write();
    return null;
  } catch (thrown) {
    return (thrown as Error).message;
  }
}

async function expectReadOrRefused(written: readonly LogEntry[], isAllowed: boolean): Promise<void> {
  const directory = newDirectory();
  const storage = storageIn(directory, { codec });
  await storage.open();
  await storage.write(voting(vote(1, null)));

  const refusal = await refusalOf(() => storage.write(saving(written)));
  await storage.close();

  expect(refusal).toEqual(isAllowed ? null : expect.stringMatching(/\b(10485760|64|4096)\b/));
  const reopened = storageIn(directory, { codec });
  const digest = ({ command, configuration }: LogEntry) => [
    zlibChecksum(command, 0, command.length),
    configuration,
  ];
  expect((await reopened.open()).log.map(digest)).toEqual(isAllowed ? written.map(digest) : []);
  await reopened.close();
}

it('the log reads every batch of commands that it has accepted', async () => {
  const batches = fc.array(around(1, 4096, COMMAND_BYTES), { minLength: 1, maxLength: 4 });
  const examples = [[Array(5).fill(COMMAND_BYTES)], [[1, COMMAND_BYTES + 1]], [Array(150_000).fill(1)]];

  await fc.assert(
    fc.asyncProperty(batches, (sizes) =>
      expectReadOrRefused(
        sizes.map((bytes, at) => entry(at + 1, 1, Buffer.alloc(bytes, at))),
        sizes.every((bytes) => bytes <= COMMAND_BYTES),
      ),
    ),
    { numRuns: 12, examples: examples as [number[]][] },
  );
});

it('the log reads every configuration that it has accepted', async () => {
  await fc.assert(
    fc.asyncProperty(configurations, ({ members, addressBytes }) => {
      const configuration = configurationOf(members, addressBytes);
      const written = { ...entry(1, 1, null), kind: 'configuration', configuration } as const;
      return expectReadOrRefused([written], members <= 64 && addressBytes <= 4096);
    }),
    { numRuns: 20 },
  );
});

it('a batch that no segment can hold is rejected before it is copied', async () => {
  const huge: EntryCodec = { ...codec, copySealed: (_, copy) => copy(new Uint8Array(1), 0, 2 ** 31) };
  const storage = storageIn(newDirectory(), { codec: huge });
  await storage.open();

  const refusal = await refusalOf(() => storage.write(voting(vote(1, null), [entry(1, 1)])));

  expect(refusal).toMatch(/a batch has at most 2139095040 bytes/);
  expect(() => storageIn('unused', { segmentBytes: 2 ** 31 + 1 })).toThrow(/2147483648/);
  await storage.close();
});

it('the storage reads every snapshot that it has accepted', async () => {
  await fc.assert(
    fc.asyncProperty(configurations, around(1, 65_536, 262_144), async ({ members, addressBytes }, bytes) => {
      const directory = newDirectory();
      const metadata = { ...mark(1, 1), configuration: configurationOf(members, addressBytes) };
      const storage = storageIn(directory);
      await storage.open();

      const refusal = await refusalOf(() => takeSnapshot(storage, metadata, snapshotData(bytes)));
      await storage.close();

      const isAllowed = members <= 64 && addressBytes <= 4096;
      expect(refusal).toEqual(isAllowed ? null : expect.stringMatching(/\b(64|4096)\b/));
      const reopened = storageIn(directory);
      expect((await reopened.open()).snapshot).toEqual(isAllowed ? { ...metadata, bytes } : null);
      if (isAllowed) expect(wholeSnapshot(reopened).equals(snapshotData(bytes))).toBe(true);
      await reopened.close();
    }),
    { numRuns: 20 },
  );
});

it.each([
  [65, 10, /64/],
  [3, 4097, /4096/],
])(
  'a node rejects %i voters with addresses of %i bytes, which its log could not hold',
  (count, bytes, limit) => {
    const { voters, addresses } = configurationOf(count, bytes);
    const id = voters[0] as NodeId;

    const create = () =>
      new RaftNode({
        id,
        voters,
        addresses: Object.fromEntries(addresses.map((each) => [each.id, each.address])),
        storage: storageIn('unused'),
        transport: new MemoryNetwork({ defer: queueMicrotask }).join(id),
        clock: systemClock,
        random: Math.random,
        stateMachine: absentMachine,
      });

    expect(create).toThrow(limit);
  },
);

const awkwardIds = ['€'.repeat(64), '€'.repeat(65), 'n'.repeat(5000), 'n\ud800', '"\\\n\0', '__proto__'];

it.each(awkwardIds.map((id, at) => ({ id, at })))(
  'headers and votes preserve or reject id $at',
  async ({ id }) => {
    const directory = newDirectory();
    const isAllowed = id.length <= 64 && !id.includes('\ud800');
    const identity = isAllowed ? { clusterId: id, nodeId: id } : {};
    const storage = storageIn(directory, identity);
    await storage.open();

    const refusal = await refusalOf(() => storage.write(voting(vote(1, id), [entry(1, 1)])));
    await storage.close();

    expect(refusal).toEqual(isAllowed ? null : expect.stringMatching(/^Cannot write/));
    expect(await refusalOf(() => storageIn(directory, { clusterId: id }))).toBe(refusal);
    expect((await imageIn(directory, identity)).votedFor).toBe(isAllowed ? id : null);
  },
);

it('the JSON files preserve arbitrary names and the largest numbers', async () => {
  const directory = newDirectory();
  const most = Number.MAX_SAFE_INTEGER;
  const identity = { id: '__proto__', initialVoters: awkwardIds };
  const forced = { name: 'forced', formerMembers: awkwardIds, phase: 'begun' } as const;
  const disk = { diskId: 'd', start: 's', startCount: most, currentTerm: most, heldIndex: most };
  const others = Object.fromEntries(awkwardIds.map((id) => [id, disk as never]));
  const disks = new DiskFile({ ...systemEnvironment, files: nodeFileSystem }, directory);

  settleIdentity(systemEnvironment.files, directory, identity);
  writeForcedCluster(systemEnvironment.files, directory, forced);
  await disks.write({ diskId: 'own', startCount: 500, starts: Array(500).fill('start'), others });

  expect([
    readIdentity(systemEnvironment.files, directory),
    readForcedCluster(systemEnvironment.files, directory),
  ]).toEqual([identity, forced]);
  expect(Object.entries(disks.noteStart()?.others ?? {})).toEqual(Object.entries(others));
});

it('every backup can be read, whatever its length and the sizes of its keys and values', async () => {
  const path = join(newDirectory(), 'saved.db');
  const sizes = fc.oneof(fc.integer({ min: 1, max: 600 }), around(65_536), fc.constant(COMMAND_BYTES - 100));
  const puts = fc.array(fc.record({ bytes: sizes, isInKey: fc.boolean() }), { maxLength: 3 });

  await fc.assert(
    fc.asyncProperty(puts, async (written) => {
      const machine = new KeyValueMachine({ checksum: zlibChecksum });
      machine.onVersion(STORE_VERSION);
      for (const [at, { bytes, isInKey }] of written.entries()) {
        const long = String(at).repeat(bytes);
        machine.apply(encodeRequest(isInKey ? put(long, '') : put(String(at), long)));
      }
      const blobs: Uint8Array[] = [];
      for await (const { blob } of snapshotBlobs(machine.snapshot())) blobs.push(blob);

      writeFileSync(path, Buffer.concat(blobs));

      expect(snapshotStatus(path).totalKey).toBe(written.length);
    }),
    { numRuns: 30 },
  );
});

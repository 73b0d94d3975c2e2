/** The files on a server's disk: segments of the log, the term and vote, the lock, and the identity. */

import { crc32 } from 'node:zlib';
import { createPeerCodec } from '../../../../generated/messages/peer-codec.ts';
import type { LogEntry } from '../../../../generated/vocabulary.ts';
import { InvalidOptionsError } from '../../../../runtime/base/errors.ts';
import { zlibChecksum } from '../../../../runtime/node/base/zlib-checksum.ts';
import { clusterIdOf } from '../../../../runtime/node/cluster/cluster-id.ts';
import { FileStorage } from '../../../../runtime/node/storage/file-storage.ts';
import { sealedEntryCodec } from '../../../../runtime/raft/storage/entry-codec.ts';
import { MemoryFileSystem } from '../memory-file-system.ts';
import { type FuzzTarget, mustHold, type Verdict } from '../target.ts';
import { directory, isSameLog, mustBeWritten, recover, type WrittenLog, writeLog } from '../written-log.ts';

const segmentBytes = 32_768;
const SECTOR = 512;
const BLOCK = 4096;
const VOTE = 'term-and-vote';
const LOCK = 'lock-7';

/** Two different logs written under the same server id, so that mutations can splice one into the other. */
const written = Promise.all(
  [1, 2].map((seed) => writeLog({ seed, segmentBytes, filledBytes: segmentBytes - BLOCK })),
);

const segmentOf = ({ files }: WrittenLog) =>
  [...files.keys()].find((name) => name.endsWith('.segment')) ?? '';

async function bytesOf(nameOf: (log: WrittenLog) => string): Promise<Uint8Array[]> {
  return (await written).map((log) => Uint8Array.from(log.files.get(nameOf(log)) ?? []));
}

/** Recovers with one file replaced. A second recovery must find the same image. */
async function recoverWith(name: string, input: Uint8Array, base: WrittenLog) {
  const recovery = await recover(new Map([...base.files, [name, Buffer.from(input)]]), segmentBytes);
  if (recovery.rejection !== null) return null;
  const { image } = recovery;
  const again = await recover(recovery.files, segmentBytes);
  const isFound = again.rejection === null && isSameLog(again.image.log, image.log);
  mustHold(isFound, 'A second recovery returned a different log.');
  return image;
}

/** Like `recoverWith`, taking the other files from the first of the two logs. */
async function imageWith(name: string, input: Uint8Array) {
  return recoverWith(name, input, (await written)[0] as WrittenLog);
}

async function checkSegment(input: Uint8Array): Promise<readonly LogEntry[] | null> {
  const [base] = await written;
  if (base === undefined) return null;
  const currentTerm = Math.max(...(await written).map((log) => log.currentTerm));
  const latest = (await written).find((log) => log.currentTerm === currentTerm) ?? base;
  return (await recoverWith(segmentOf(base), input, latest))?.log ?? null;
}

async function checkDamagedSegment(input: Uint8Array): Promise<Verdict> {
  const log = await checkSegment(input);
  if (log === null) return 'refused';
  mustBeWritten(log, await written);
  return 'accepted';
}

/** Corrects the checksum of the segment's header, and of everything that begins like a batch. */
export function fixSegmentChecksums(input: Uint8Array): void {
  const bytes = Buffer.from(input.buffer, input.byteOffset, input.length);
  if (bytes.length >= SECTOR) bytes.writeUInt32LE(crc32(bytes.subarray(0, SECTOR - 4)), SECTOR - 4);
  for (let at = BLOCK; at + SECTOR <= bytes.length; at += BLOCK) {
    if (bytes.toString('latin1', at, at + 3) !== 'RCB') continue;
    const end = at + bytes.readUInt32LE(at + 28);
    const displaced = Math.max(0, Math.ceil((end - at) / SECTOR) - 1);
    if (end + displaced <= bytes.length && end >= at + 48)
      bytes.writeUInt32LE(crc32(bytes.subarray(at + 48, end + displaced)), at + 4);
    bytes.writeUInt32LE(crc32(bytes.subarray(at, at + 44)), at + 44);
  }
}

function sumVotes(input: Uint8Array): void {
  const bytes = Buffer.from(input.buffer, input.byteOffset, input.length);
  for (let at = 0; at + 4096 <= bytes.length; at += 4096)
    bytes.writeUInt32LE(crc32(bytes.subarray(at, at + 4092)), at + 4092);
}

/** A check that substitutes the input for the file `name`, and accepts it if recovery succeeds. */
const recovers = (name: string) => async (input: Uint8Array) =>
  (await imageWith(name, input)) === null ? 'refused' : 'accepted';

async function checkDamagedVotes(input: Uint8Array): Promise<Verdict> {
  const image = await imageWith(VOTE, input);
  if (image === null) return 'refused';
  const isKnown = (await written).some(
    ({ currentTerm, votedFor }) => image.currentTerm === currentTerm && image.votedFor === votedFor,
  );
  mustHold(isKnown, `Term ${image.currentTerm} with a vote for ${image.votedFor} was never saved.`);
  return 'accepted';
}

/** The cluster id must survive a write and a reopen. */
async function checkIdentity(input: Uint8Array): Promise<Verdict> {
  const token = Buffer.from(input).toString('utf16le');
  const files = new MemoryFileSystem(directory);
  const codec = sealedEntryCodec(createPeerCodec(zlibChecksum));
  try {
    const clusterId = clusterIdOf(token);
    const options = { directory, clusterId, nodeId: 'n1', codec, segmentBytes, files };
    for (let opening = 0; opening < 2; opening += 1) {
      const storage = new FileStorage(options);
      await storage.open();
      await storage.close();
    }
    return 'accepted';
  } catch (cause) {
    if (cause instanceof InvalidOptionsError) return 'refused';
    throw cause;
  }
}

const textOf = (text: string) => Uint8Array.from(Buffer.from(text, 'utf16le'));
const mark = { boot: '6f1c', start: '4711' };

export const targets: readonly FuzzTarget[] = [
  {
    name: 'log-segments',
    promise: 'A corrupted segment is rejected with its location, or yields only entries that were written.',
    seeds: () => bytesOf(segmentOf),
    check: checkDamagedSegment,
  },
  {
    name: 'log-segments-with-right-checksums',
    promise: 'A segment with valid checksums is rejected with its location, or yields a consistent log.',
    seeds: () => bytesOf(segmentOf),
    fixChecksums: fixSegmentChecksums,
    check: async (input) => ((await checkSegment(input)) === null ? 'refused' : 'accepted'),
  },
  {
    name: 'term-and-vote',
    promise: 'A corrupted record is rejected with its location, or yields a term and vote that were saved.',
    seeds: () => bytesOf(() => VOTE),
    check: checkDamagedVotes,
  },
  {
    name: 'term-and-vote-with-right-checksums',
    promise: 'A record with valid checksums is rejected with its location, or is consistent.',
    seeds: () => bytesOf(() => VOTE),
    fixChecksums: sumVotes,
    check: recovers(VOTE),
  },
  {
    name: 'directory-locks',
    promise: 'With any lock file, the directory opens unless a live process holds the lock.',
    seeds: () => ['', JSON.stringify({ pid: 4_194_305, ...mark })].map((text) => Buffer.from(text)),
    check: recovers(LOCK),
  },
  {
    name: 'cluster-ids',
    promise: 'A cluster token is rejected, or yields an id that survives a restart.',
    seeds: () => [textOf('orchard'), textOf(`${'ключ-'.repeat(12)}🌳`)],
    check: checkIdentity,
  },
];

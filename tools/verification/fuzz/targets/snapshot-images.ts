/** The snapshot on the disk of a server whose log was replaced by snapshots several times. */

import { crc32 } from 'node:zlib';
import { type FuzzTarget, mustEqualBytes, type Verdict } from '../target.ts';
import { mustBeWritten, recover, type WrittenLog, writeLog } from '../written-log.ts';
import { fixSegmentChecksums } from './disk-images.ts';

const segmentBytes = 65_536;

const written = writeLog({ seed: 3, segmentBytes, filledBytes: segmentBytes - 8192, restarts: true });

function fileOf({ files }: WrittenLog, start: string): string {
  return [...files.keys()].filter((name) => name.startsWith(start)).sort()[0] ?? '';
}

const seedsOf = (start: string) => async () => {
  const log = await written;
  return [Uint8Array.from(log.files.get(fileOf(log, start)) ?? [])];
};

async function recoverWith(start: string, input: Uint8Array) {
  const log = await written;
  const recovery = await recover(
    new Map([...log.files, [fileOf(log, start), Buffer.from(input)]]),
    segmentBytes,
  );
  return recovery.rejection === null ? recovery : null;
}

/** Checksums cover the header and each block, so recovery can never read bytes that were not written. */
async function checkSnapshot(input: Uint8Array): Promise<Verdict> {
  const recovery = await recoverWith('snapshot-', input);
  if (recovery === null) return 'refused';
  const { snapshotData } = await written;
  mustEqualBytes(
    recovery.snapshotData ?? new Uint8Array(0),
    snapshotData ?? new Uint8Array(0),
    'Recovery returned different snapshot data.',
  );
  return 'accepted';
}

async function checkLog(input: Uint8Array): Promise<Verdict> {
  const recovery = await recoverWith('log-', input);
  if (recovery === null) return 'refused';
  mustBeWritten(recovery.image.log, [await written]);
  return 'accepted';
}

/** Corrects the checksum of the header. */
function fixHeaderChecksum(input: Uint8Array): void {
  const bytes = Buffer.from(input.buffer, input.byteOffset, input.length);
  const headerBytes = bytes.length < 8 ? 0 : bytes.readUInt32LE(4);
  if (headerBytes >= 8 && headerBytes <= bytes.length)
    bytes.writeUInt32LE(crc32(bytes.subarray(0, headerBytes - 4)), headerBytes - 4);
}

export const targets: readonly FuzzTarget[] = [
  {
    name: 'snapshots',
    promise: 'A corrupted snapshot is rejected with its location; only the original is accepted.',
    seeds: seedsOf('snapshot-'),
    check: checkSnapshot,
  },
  {
    name: 'snapshots-with-right-checksums',
    promise: 'A snapshot with a valid header checksum is rejected with its location, or is consistent.',
    seeds: seedsOf('snapshot-'),
    fixChecksums: fixHeaderChecksum,
    check: async (input) => ((await recoverWith('snapshot-', input)) === null ? 'refused' : 'accepted'),
  },
  {
    name: 'restarted-logs',
    promise:
      'A corrupted log after a snapshot is rejected with its location, or yields only written entries.',
    seeds: seedsOf('log-'),
    check: checkLog,
  },
  {
    name: 'restarted-logs-with-right-checksums',
    promise: 'With valid checksums, such a log is rejected with its location, or is consistent.',
    seeds: seedsOf('log-'),
    fixChecksums: fixSegmentChecksums,
    check: async (input) => ((await recoverWith('log-', input)) === null ? 'refused' : 'accepted'),
  },
];

/**
 * Which format each file has. Writers call `formatsOf` with the durable cluster version, so a new format is
 * never written while a rollback is still possible. See runtime/node/cluster/versions.md.
 */

import { DISK_FORMATS, LATEST_CLUSTER_VERSION } from '../cluster/cluster-version.ts';

/**
 * The format numbers of the files in a data directory. A format number is the fourth byte of a file or a
 * batch.
 */
export interface DiskFormats {
  readonly vote: number;
  readonly log: number;
  readonly snapshot: number;
}

/**
 * The format number of the vote file is the cluster version plus this offset, although the layout of the file
 * has never changed. All releases check that number first, so one that is too old refuses the directory
 * before it can misread or modify anything.
 */
const VOTE_FORMAT_OFFSET = 3;

/** The formats that a server writes at a cluster version. */
export function formatsOf(clusterVersion: number): DiskFormats {
  const { log, snapshot } = DISK_FORMATS.findLast(({ since }) => since <= clusterVersion) ?? DISK_FORMATS[0];
  return { vote: VOTE_FORMAT_OFFSET + clusterVersion, log, snapshot };
}

/** The cluster version that a vote file records. Format 3 predates cluster versions, and counts as 1. */
export function clusterVersionOf(voteFormat: number): number {
  return Math.max(1, voteFormat - VOTE_FORMAT_OFFSET);
}

export const OLDEST_VOTE_FORMAT = 3;
export const LATEST_VOTE_FORMAT = formatsOf(LATEST_CLUSTER_VERSION).vote;

/**
 * The log format of the first release. It is still read, but no longer written. Its batches share disk
 * blocks, and a segment's header is written with its first batch. Since format 4, each batch has its own
 * blocks of 4096 bytes, and the header is durable before the first batch.
 */
export const SHARED_BLOCKS_FORMAT = 3;

/**
 * As snapshot format 3, with the id of a save in the header, and without the application's bytes. It needs no
 * cluster version: it never leaves its server, and only a program that calls `onDisk` writes it.
 */
export const THIN_SNAPSHOT_FORMAT = 4;

/** Readers accept these at every cluster version. */
export const READABLE_LOG_FORMATS = [SHARED_BLOCKS_FORMAT, ...DISK_FORMATS.map(({ log }) => log)];
export const READABLE_SNAPSHOT_FORMATS = [
  THIN_SNAPSHOT_FORMAT,
  ...DISK_FORMATS.map(({ snapshot }) => snapshot),
];

/** The magic number that begins a file or a batch: three letters and the format, as a little-endian u32. */
export function magicOf(letters: string, format: number): number {
  const [first = 0, second = 0, third = 0] = Buffer.from(letters, 'latin1');
  return first + second * 2 ** 8 + third * 2 ** 16 + format * 2 ** 24;
}

/** Maps the magic number of each format to that format. */
export function formatsByMagic(letters: string, formats: readonly number[]): ReadonlyMap<number, number> {
  return new Map(formats.map((format) => [magicOf(letters, format), format]));
}

/** Hashes states into classes, so that a search keeps one run per class. */

import { entryIn, lastIndexOf, termIn } from '../../../spec/properties/cluster-view.ts';
import type { Run } from './cluster-run.ts';
import type { SearchedServer } from './searched-server.ts';

export interface StateClass {
  /**
   * Equal for states in which each server has the same role, terms, indexes and flags (see `situationsIn`).
   */
  readonly fine: number;
  /** Like `fine`, but ignores terms and indexes. */
  readonly coarse: number;
}

/** The state class of a run. It does not depend on the names of the servers. */
export function classOfState({ servers, safety: { committed } }: Run): StateClass {
  const last = committed[committed.length - 1];
  let coarse = Math.min(committed.length, 2) + 4 * countLogEnds(servers);
  let fine = 0;
  for (const server of servers) {
    if (server.fineClass === 0) classify(server);
    const { live } = server;
    // This flag cannot be cached in the server's hash, because it changes when another server commits.
    const lacks =
      last !== undefined &&
      (lastIndexOf(live) < last.index || (entryIn(live, last.index)?.term ?? last.term) !== last.term);
    coarse = (coarse + squared(mixed(server.coarseClass, lacks ? 1 : 0))) | 0;
    fine = (fine + squared(mixed(server.fineClass, lacks ? 1 : 0))) | 0;
  }
  return { fine, coarse };
}

/**
 * The number of distinct last entries. It is part of the class because logs that end differently may
 * conflict.
 */
function countLogEnds(servers: readonly SearchedServer[]): number {
  const ends = new Set<number>();
  for (const { live } of servers) {
    const last = lastIndexOf(live);
    ends.add(last * 64 + termIn(live, last));
  }
  return ends.size;
}

/**
 * Squaring before summing keeps the hash independent of server order, with fewer collisions than a plain sum.
 */
const squared = (hash: number) => Math.imul(hash, hash | 1);

const mixed = (hash: number, value: number) => Math.imul(hash ^ value, 0x0100_0193) ^ (hash >>> 13);

function classify(server: SearchedServer): void {
  const { live, disk } = server;
  const { configuration, commitIndex, currentTerm, leaderId } = live;
  let coarse = mixed(mixed(17, numberOfName(live.role)), disk.isFull ? 1 : 0);
  coarse = mixed(coarse, situationsIn(live));
  coarse = mixed(coarse, situationsIn(configuration));
  coarse = mixed(coarse, situationInChange(live));
  for (const [id, progress] of live.followers) {
    if (progress.isCaughtUp && configuration.learners.includes(id)) coarse = mixed(coarse, 5);
    if (progress.role.startsWith('snapshot')) coarse = mixed(coarse, 7);
  }
  server.coarseClass = coarse;
  const last = lastIndexOf(live);
  const numbers = [currentTerm, last, termIn(live, last), commitIndex, leaderId === null ? 0 : 1];
  const more = [configuration.voters.length, disk.orders.length > 0 ? 1 : 0];
  server.fineClass = [...numbers, ...more].reduce(mixed, coarse) || 1;
}

/**
 * Bit flags: the server is a voter, it is a voter of the old configuration, its configuration is committed.
 */
function situationInChange({
  id,
  configuration,
  configurations,
  commitIndex,
}: SearchedServer['live']): number {
  const { voters, oldVoters } = configuration;
  const latest = configurations[configurations.length - 1];
  const isCommitted = latest === undefined || latest.index <= commitIndex;
  return (voters.includes(id) ? 1 : 0) + (oldVoters.includes(id) ? 2 : 0) + (isCommitted ? 4 : 0);
}

const knownNumbers = new Map<string, number>();

/** A hash of the name, which is the same in every search. */
function numberOfName(name: string): number {
  const known = knownNumbers.get(name);
  if (known !== undefined) return known;
  const number = [...name].reduce((hash, letter) => mixed(hash, letter.charCodeAt(0)), 17);
  knownNumbers.set(name, number);
  return number;
}

/**
 * One bit per field that is set: true, non-null or non-empty. Fields added by an edit are included. Numbers
 * and strings are skipped, because most of them keep changing.
 */
function situationsIn(state: object): number {
  let bits = 0;
  for (const value of Object.values(state)) {
    if (typeof value === 'number' || typeof value === 'string') continue;
    bits = (bits << 1) | (bits >>> 31) | 0;
    if (isPresent(value)) bits ^= 1;
  }
  return bits;
}

function isPresent(value: unknown): boolean {
  if (Array.isArray(value)) return value.length > 0;
  if (value instanceof Map || value instanceof Set) return value.size > 0;
  return value === true || (value !== null && typeof value === 'object');
}

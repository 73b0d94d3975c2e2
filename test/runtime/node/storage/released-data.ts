/** The archives with the data directories and backups that the releases have written. */

import { execFileSync } from 'node:child_process';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished, vi } from 'vitest';
import { newDirectory } from '../../../setup/new-directory.ts';

/** Each archive, with the start of its SHA-256. Never change one. A release adds a row. */
export const ARCHIVES = [
  { format: 3, digest: '5316a5e1966226f3' },
  { format: 4, digest: '45210d8157411738' },
  { format: 5, digest: '166db791549d8dae' },
  { format: 6, digest: '391ccc88c43006de' },
  { format: 7, digest: '3bf46d7431274bc7' },
  { format: 8, digest: '0bb3a98fc5c31dfd' },
  { format: 9, digest: '11bf922b1604c37e' },
  { format: 10, digest: 'f310102fe8f7f86e' },
  { format: 11, digest: 'fd633e65b5ffa133' },
  { format: 12, digest: 'aee007bfb83b7033' },
];

export const archiveOf = (format: number) => join(import.meta.dirname, `format-${format}.tgz`);

/**
 * Unpacks the named files and folders of an archive, or all if `names` is empty. `expected` is what the
 * release returned before it was stopped.
 */
export function unpack<Expected>(format: number, names: readonly string[], directory = newDirectory()) {
  const paths = names.length === 0 ? [] : [...names, 'expected.json'].map((name) => `./${name}`);
  execFileSync('tar', ['-xzf', archiveOf(format), '-C', directory, ...paths]);
  const expected: Expected = JSON.parse(readFileSync(join(directory, 'expected.json'), 'utf8'));
  return { directory, expected };
}

/** Unpacks a whole archive, which has up to 300 MB, once for all tests of a file or a `describe`. */
export function unpackForAll<Expected>(format: number) {
  let unpacked: ReturnType<typeof unpack<Expected>>;
  let remove: () => unknown;
  beforeAll(() => {
    const directory = newDirectory((end) => {
      remove = end;
    });
    unpacked = unpack(format, [], directory);
  });
  afterAll(() => remove());
  return () => unpacked;
}

const HOUR_MS = 3_600_000;

/** Moves the system time past the timers and leases of an unpacked archive, if the machine's is earlier. */
export function passTimersOf(directory: string): void {
  const { now } = Date;
  const writtenMs = statSync(join(directory, 'expected.json')).mtime.getTime();
  const aheadMs = Math.max(0, writtenMs + HOUR_MS - now());
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + aheadMs);
  onTestFinished(() => clock.mockRestore());
}

interface Member {
  close(): Promise<void>;
}

/**
 * Opens a member for each id. `restart` closes them all, so that the next ones have only their directories.
 */
export async function openMembers<Opened extends Member>(
  ids: readonly string[],
  open: (id: string) => Promise<Opened>,
) {
  const openOne = async (id: string) => {
    const member = await open(id);
    onTestFinished(() => member.close());
    return member;
  };
  const openAll = async () => (await Promise.all(ids.map(openOne))) as Opened[] as [Opened, ...Opened[]];
  const members = await openAll();
  const restart = async () => {
    await Promise.all(members.map((member) => member.close()));
    return await openAll();
  };
  return { members, restart };
}

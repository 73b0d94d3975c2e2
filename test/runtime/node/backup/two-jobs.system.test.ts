/** Backups to one path, whose calls of the file system are interleaved at random. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { writeBackup } from '../../../../runtime/node/backup/backup-file.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { failure } from '../../../../runtime/node/testing/memory-files.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { readingAtOnce } from './reading-at-once.ts';

/** Runs one job at a time, up to its next call. All calls of a job that has crashed fail. */
class Scheduler {
  readonly crashed = new Set<string>();
  readonly #random: SeededRandom;
  readonly #waiting = new Map<string, () => void>();
  #running = 0;

  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  async run(job: string, hasLinks: boolean, work: (environment: Environment) => Promise<unknown>) {
    const inTurn =
      <Words extends unknown[], Result>(call: (...words: Words) => Promise<Result>) =>
      async (...words: Words) => {
        await this.#turnOf(job);
        if (this.#random.chance(0.01)) this.crashed.add(job);
        if (this.crashed.has(job)) throw failure('EIO', job);
        return await call(...words);
      };
    const { backupFiles, clock, files } = readingAtOnce;
    this.#running += 1;
    const outcome = await work({
      ...readingAtOnce,
      random: () => 0,
      clock: { ...clock, nowMs: () => 0 },
      files: { ...files, flushDirectory: async () => {} },
      backupFiles: {
        ...backupFiles,
        open: inTurn(backupFiles.open),
        link: inTurn(hasLinks ? backupFiles.link : () => Promise.reject(failure('EPERM', 'link'))),
        readdir: inTurn(backupFiles.readdir),
        rename: inTurn(backupFiles.rename),
        rm: inTurn(backupFiles.rm),
      },
    }).catch((error: Error) => error);
    this.#running -= 1;
    this.#resumeOne();
    return outcome;
  }

  #turnOf(job: string): Promise<void> {
    return new Promise((resume) => {
      this.#waiting.set(job, resume);
      this.#resumeOne();
    });
  }

  #resumeOne(): void {
    if (this.#running === 0 || this.#waiting.size < this.#running) return;
    // A job usually has several turns in a row, or none would get far ahead.
    const jobs = [...this.#waiting.keys()];
    const job = `${this.#random.chance(0.7) ? jobs.at(-1) : this.#random.pick(jobs.toSorted())}`;
    this.#waiting.get(job)?.();
    this.#waiting.delete(job);
  }
}

/** Each backup has a group of its own. */
function backUp(environment: Environment, path: string, own: string) {
  const manifest = { member: own, cluster: 'shop', createdMs: 1, missing: [], directory: null };
  return writeBackup(environment, path, manifest, async (writer) => {
    for (const group of [SHARED_GROUP, own])
      await writer.beginItem({ group, term: 1, index: 1, voters: ['h1'], machine: '' });
  });
}

async function itemsIn(directory: string): Promise<readonly string[]> {
  const names = readdirSync(directory).filter((name) => !name.endsWith('.part'));
  const files = await Promise.all(names.map((name) => checkBackup(readingAtOnce, [join(directory, name)])));
  return files.flatMap(({ items }) => items.map(({ item }) => item));
}

it.each([
  ['a free path', 'with', []],
  ['a free path', 'without', []],
  ['an existing file', 'with', ['old']],
  ['an existing file', 'without', ['old']],
])('jobs on %s lose no file, %s hard links, and succeed unless they crash', async (_, links, earlier) => {
  for (let seed = 1; seed <= 50; seed += 1) {
    const [directory, scheduler, jobs] = [newDirectory(), new Scheduler(seed), ['a', 'b', 'c']];
    const path = join(directory, 'shop.backup');
    for (const group of earlier) await backUp(readingAtOnce, path, group);

    const outcomes = await Promise.all(
      jobs.map((job) => scheduler.run(job, links === 'with', (each) => backUp(each, path, job))),
    );

    const failed = jobs.filter((_, at) => outcomes[at] instanceof Error);
    const saved = [...earlier, ...jobs.filter((job) => !failed.includes(job))];
    const expected = saved.map((group) => `the group "${group}"`);
    expect(await itemsIn(directory), `seed ${seed}`).toEqual(expect.arrayContaining(expected));
    expect([...scheduler.crashed], `seed ${seed}`).toEqual(expect.arrayContaining(failed));
  }
});

/** Old files are deleted only if later ones continue their data, or show that the user has deleted it. */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { BackupReader, writeBackup } from '../../../../runtime/node/backup/backup-file.ts';
import { datedFileOf, pruneDatedFiles } from '../../../../runtime/node/backup/dated-files.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { systemEnvironment } from '../../../../runtime/node/system/system-environment.ts';
import { failure } from '../../../../runtime/node/testing/memory-files.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { damage, ModelCluster, survey } from './random-nights.ts';
import { readingAtOnce } from './reading-at-once.ts';

/** A job that crashes at a random call, or not at all. */
function crashing(random: SeededRandom): Environment {
  let callsLeft = random.chance(0.2) ? random.below(20) : Number.POSITIVE_INFINITY;
  const untilCrash =
    <Words extends unknown[], Result>(call: (...words: Words) => Promise<Result>) =>
    (...words: Words) =>
      callsLeft-- > 0 ? call(...words) : Promise.reject(failure('EIO', 'crash'));
  const { backupFiles, files } = readingAtOnce;
  const { open, rename, rm } = backupFiles;
  return {
    ...systemEnvironment,
    files: { ...files, flushDirectory: async () => {} },
    backupFiles: { ...backupFiles, open: untilCrash(open), rename: untilCrash(rename), rm: untilCrash(rm) },
  };
}

const isFinished = (name: string) => !name.endsWith('.part');

const jobs = {
  async kept(environment: Environment, path: string, cluster: ModelCluster) {
    const { manifest, fill } = cluster.backup();
    return (await writeBackup(environment, path, manifest, fill)).kept;
  },
  async dated(environment: Environment, path: string, cluster: ModelCluster, keep = 2) {
    const { manifest, fill } = cluster.backup();
    const file = datedFileOf(path, manifest.createdMs * 1000);
    await writeBackup(environment, file, manifest, fill);
    return await pruneDatedFiles(environment, path, file, keep);
  },
};

it.each(['kept', 'dated'] as const)(
  '%s files never lose the newest copy of data that was not deleted',
  async (kind) => {
    let deletions = 0;
    for (let seed = 1; seed <= 8; seed += 1) {
      const [random, directory] = [new SeededRandom(seed), newDirectory()];
      const cluster = new ModelCluster(random);
      for (let night = 1; night <= 40; night += 1) {
        cluster.passDay(kind !== 'kept');
        const old = readdirSync(directory).filter((name) => /\.kept-|Z\.backup$/.test(name));
        if (old.length > 0 && random.chance(0.1)) damage(join(directory, random.pick(old)), random);
        const before = await survey(directory);

        const job = jobs[kind](crashing(random), join(directory, 'shop.backup'), cluster);
        deletions += (await job.catch(() => null))?.deleted.length ?? 0;

        const after = await survey(directory);
        const lost = [...before.newest].filter(([id, atMs]) => (after.newest.get(id) ?? 0) < atMs);
        const where = `seed ${seed}, night ${night}`;
        expect([...cluster.deleted], where).toEqual(expect.arrayContaining(lost.map(([id]) => id)));
        expect(after.damaged, where).toEqual(expect.arrayContaining(before.damaged.filter(isFinished)));
      }
    }
    expect(deletions).toBeGreaterThan(20);
  },
);

it('files that lack a group push out each other, but no complete one', async () => {
  const [directory, cluster] = [newDirectory(), new ModelCluster(new SeededRandom(1))];
  const path = join(directory, 'shop.backup');
  for (let night = 1; night <= 2; night += 1) await jobs.dated(systemEnvironment, path, cluster);
  const complete = readdirSync(directory);
  const backup = cluster.backup.bind(cluster);
  cluster.backup = () => {
    const { manifest, fill } = backup();
    return { manifest: { ...manifest, missing: [{ group: 'new' }] }, fill };
  };

  for (let retry = 1; retry <= 5; retry += 1) await jobs.dated(systemEnvironment, path, cluster);

  expect(readdirSync(directory)).toEqual([...complete, expect.any(String), expect.any(String)]);
});

it('a night reads the data of only the file that it deletes, and of the newest', async () => {
  const [path, cluster] = [join(newDirectory(), 'shop.backup'), new ModelCluster(new SeededRandom(1))];
  for (let night = 1; night <= 14; night += 1) await jobs.dated(systemEnvironment, path, cluster, 14);
  const verify = vi.spyOn(BackupReader.prototype, 'verify');
  onTestFinished(() => verify.mockRestore());

  const { deleted } = await jobs.dated(systemEnvironment, path, cluster, 14);

  expect([deleted.length, verify.mock.calls.length]).toEqual([1, 2]);
});

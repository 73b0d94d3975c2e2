/** The rules for what a backup may lack, and what it may replace or delete. */

import { join } from 'node:path';
import { type BackupContents, checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import type { BackupLoad } from './backup-load.ts';
import type { DataSet } from './data-set.ts';
import type { BackupFile, Cluster } from './operated-cluster.ts';

/** One or two jobs that have run at the same time, and have ended. */
interface Backups {
  readonly path: string;
  /** What the cluster had when they began. */
  readonly data: readonly DataSet[];
  /** Of those that have reported a file. A process that has crashed may have written one too. */
  readonly results: readonly BackupContents[];
  readonly load: BackupLoad;
}

export const labelsIn = ({ items }: BackupContents) => items.map(({ item }) => item);

export function namesAsMissing({ missing }: BackupContents, { kind, label }: DataSet): boolean {
  return missing.some((line) => line.endsWith(label) || (kind === 'table' && line === 'the tables'));
}

/** Whether `file` is `path`, or a file that was kept beside it. */
const belongsTo = (file: string, path: string) => file === path || file.startsWith(`${path}.kept-`);

const filesAt = ({ files }: Cluster, path: string) => [...files].filter(([file]) => belongsTo(file, path));

/** What the files of this path have, and the operator has not deleted. Some file must keep each of these. */
function lastCopiesIn(cluster: Cluster, path: string): DataSet[] {
  return filesAt(cluster, path).flatMap(([, { data }]) => data.filter((set) => !cluster.isDeleted(set)));
}

/** Checks the files that are now at the path and beside it, and records them in `cluster.files`. */
export async function checkFiles(cluster: Cluster, backups: Backups): Promise<void> {
  const { operator, files } = cluster;
  const { path, results } = backups;
  const folder = operator.environment.files;
  const due = [...lastCopiesIn(cluster, path), ...results.flatMap((each) => dataIn(cluster, each, backups))];
  const before = filesAt(cluster, path);
  for (const [file] of before) files.delete(file);
  const present = folder.list(BACKUP_FOLDER).map((name) => join(BACKUP_FOLDER, name));
  for (const file of present.filter((each) => belongsTo(each, path))) {
    const bytes = folder.readAll(file);
    const known = before.find(([, old]) => old.bytes.equals(bytes));
    files.set(file, known?.[1] ?? (await checkNewFile(cluster, file, backups)));
  }
  const kept = lastCopiesIn(cluster, path).map(({ identity }) => identity);
  const lost = due.find(({ identity }) => !kept.includes(identity));
  if (lost) operator.fail('last copy', `No file at ${path} or beside it has ${lost.label} any more.`);
}

async function checkNewFile(cluster: Cluster, file: string, backups: Backups): Promise<BackupFile> {
  const { environment } = cluster.operator;
  const bytes = environment.files.readAll(file);
  const contents = await checkBackup(environment, [file]);
  await backups.load.checkFile(bytes, contents.warnings);
  return { data: dataIn(cluster, contents, backups), generation: cluster.generation, bytes };
}

/** Returns the sets that the backup has. It must name all others, whichever hosts are down. */
function dataIn({ operator }: Cluster, contents: BackupContents, { path, data }: Backups): DataSet[] {
  const has = ({ label }: DataSet) => labelsIn(contents).includes(label);
  const mayLackGroups = contents.missing.some((line) => line.startsWith('any group'));
  const mayLack = (set: DataSet) =>
    namesAsMissing(contents, set) ||
    (set.kind === 'table' ? set.isRestoring : set.kind === 'group' && mayLackGroups);
  const omitted = data.find((set) => !has(set) && !mayLack(set));
  if (omitted) operator.fail('backup', `${path} lacks ${omitted.label}, and does not say so.`);
  return data.filter(has);
}

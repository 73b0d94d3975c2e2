/** The nightly job, and the rules for what a backup may lack and replace. */

import { join } from 'node:path';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { type BackupContents, checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import { type Cluster, type Step, without } from './cluster.ts';
import type { DataSet } from './data-set.ts';
import type { MemberMachine } from './member-machine.ts';
import { textOf } from './operator.ts';

const NIGHTLY = join(BACKUP_FOLDER, 'nightly');
/** "A host counts as down after 5 s of silence", and it takes some seconds to connect again. */
const RECONNECT_TICKS = 8000;

export const labelsIn = ({ items }: BackupContents) => items.map(({ item }) => item);

/** The job runs whatever state the cluster is in, but it must succeed only if everything serves. */
export const backUpCluster: Step = (cluster) => {
  const { operator, data } = cluster;
  if (data.length === 0) return null;
  return async () => {
    operator.note('back up');
    const mustSucceed = data.every((set) => cluster.serves(set));
    if (mustSucceed) await operator.insist('back up', () => runJob(cluster), 120_000);
    else await operator.attempt(() => runJob(cluster), 600_000);
  };
};

/** Uses a member that has everything, or else follows "Back up several hosts". */
async function runJob(cluster: Cluster): Promise<void> {
  const { running, groups } = cluster;
  const hasAll = (machine: MemberMachine) =>
    groups.every((group) => machine.groups.has(group.name) || cluster.runnersOf(group).length === 0);
  const [complete] = cluster.operator.random.sample(running.filter(hasAll), 1);
  if (complete !== undefined) {
    await backUpTo(cluster, complete, NIGHTLY);
    cluster.lastBackup = [NIGHTLY];
    return;
  }
  const pathOf = ({ id }: MemberMachine) => join(BACKUP_FOLDER, `host-${id}`);
  // If the job fails halfway, these files are of different backups.
  if (!cluster.lastBackup.includes(NIGHTLY)) cluster.lastBackup = [];
  for (const machine of running) await backUpTo(cluster, machine, pathOf(machine));
  cluster.lastBackup = running.map(pathOf);
}

async function backUpTo(cluster: Cluster, machine: MemberMachine, path: string): Promise<void> {
  const { operator, generation } = cluster;
  const beganTick = operator.tick;
  const data = structuredClone(cluster.data);
  const options = { allowMissing: path !== NIGHTLY };
  const before = operator.environment.files.exists(path) ? operator.environment.files.readAll(path) : null;
  const outcome = await operator.attempt(() => machine.call(({ member }) => backUp(member, path, options)));
  const result = outcome instanceof Error ? textOf(outcome) : labelsIn(outcome).join(', ');
  operator.note(`  ${machine.id} to ${path}: ${result}`);

  // A process that crashes may have replaced the file first.
  const after = operator.environment.files.exists(path) ? operator.environment.files.readAll(path) : null;
  if (after !== null && !before?.equals(after)) {
    const contents = await checkBackup(operator.environment, [path]);
    const absent = data.filter(({ label }) => !labelsIn(contents).includes(label));
    for (const set of absent)
      if (!mayLack(cluster, set, contents, { machine, beganTick }))
        operator.fail('backup', `${path} lacks ${set.label}, and does not say so.`);
    await checkReplacedFile(cluster, path, absent);
    cluster.files.set(path, { data: without(data, ...absent), generation });
  }
  if (!(outcome instanceof Error)) return;
  if (outcome.name === 'BackupFileError') moveAwayIfForeign(cluster, path);
  throw outcome;
}

/** The exceptions of the manual to "nothing is left out silently". */
function mayLack(
  cluster: Cluster,
  set: DataSet,
  { missing }: BackupContents,
  { machine, beganTick }: { readonly machine: MemberMachine; readonly beganTick: number },
): boolean {
  if (set.kind === 'table') return set.isRestoring || missing.includes('the tables');
  if (missing.includes(set.label)) return true;
  const maySeemDown = ({ disturbedTick }: MemberMachine) => disturbedTick > beganTick - RECONNECT_TICKS;
  if (set.kind === 'map' || machine.groups.has(set.name)) return false;
  return maySeemDown(machine) || cluster.runnersOf(set).every(maySeemDown);
}

/** What the new file lacks, and the operator has not deleted, must still be beside the path. */
async function checkReplacedFile(cluster: Cluster, path: string, absent: readonly DataSet[]): Promise<void> {
  const { operator, files } = cluster;
  const { environment } = operator;
  const old = files.get(path);
  const present = environment.files.list(BACKUP_FOLDER).map((name) => join(BACKUP_FOLDER, name));
  for (const known of without([...files.keys()], ...present)) files.delete(known);
  const due = old?.data.filter((set) => absent.some(({ label }) => label === set.label)) ?? [];
  if (old === undefined || due.length === 0) return;
  for (const other of present.filter((each) => each.startsWith(path) && !files.has(each))) {
    const contents = await operator.attempt(() => checkBackup(environment, [other]));
    if (contents instanceof Error || !due.every(({ label }) => labelsIn(contents).includes(label))) continue;
    return;
  }
  operator.fail('backup', `The backup has replaced the file that had ${due.map(({ label }) => label)}.`);
}

/** A backup must replace its cluster's own file, and the one that was restored. It may refuse others. */
function moveAwayIfForeign(cluster: Cluster, path: string): void {
  if (cluster.files.get(path)?.generation === cluster.generation || cluster.restoredFrom.includes(path))
    return;
  cluster.operator.note(`  move ${path} away`);
  cluster.operator.environment.files.remove(path);
  cluster.files.delete(path);
  if (cluster.lastBackup.includes(path)) cluster.lastBackup = [];
}

/** The nightly job, and the rules for what a backup may lack and replace. */

import { join } from 'node:path';
import { defined } from '../../../../runtime/base/assert.ts';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { type BackupContents, checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import type { DataSet } from './data-set.ts';
import type { MemberMachine } from './member-machine.ts';
import { type Cluster, type Step, without } from './operated-cluster.ts';
import { type Operator, textOf } from './operator.ts';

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
    // A restore creates the internal groups even if the program has no use for them. They need a quorum.
    const hasUnusedGroups = operator.plan.program === 'groups' && cluster.generation > 0;
    const mustSucceed = data.every((set) => cluster.serves(set)) && (!hasUnusedGroups || cluster.hasQuorum);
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
  const { files: folder } = operator.environment;
  const readFile = () => (folder.exists(path) ? folder.readAll(path) : null);
  const before = readFile();
  const outcome = await operator.attempt(() => machine.call(({ member }) => backUp(member, path, options)));
  const result = outcome instanceof Error ? textOf(outcome) : labelsIn(outcome).join(', ');
  operator.note(`  ${machine.id} to ${path}: ${result}`);

  // A process that crashes may have replaced the file first.
  const after = readFile();
  if (after !== null && !before?.equals(after)) {
    const contents = await checkBackup(operator.environment, [path]);
    const absent = data.filter(({ label }) => !labelsIn(contents).includes(label));
    for (const set of absent)
      if (!mayLack(cluster, set, contents, { machine, beganTick }))
        operator.fail('backup', `${path} lacks ${set.label}, and does not say so.`);
    if (before !== null) checkReplacedFile(cluster, path, before, absent);
    cluster.files.set(path, { data: without(data, ...absent), generation });
  }
  if (!(outcome instanceof Error)) return;
  if (outcome.name === 'BackupFileError') moveAwayIfForeign(cluster, machine, path);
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

/** If the new file lacks something that the operator has not deleted, the old one must still be there. */
function checkReplacedFile(cluster: Cluster, path: string, bytes: Buffer, absent: readonly DataSet[]): void {
  const { files } = cluster;
  const operator: Operator = cluster.operator;
  const folder = operator.environment.files;
  const present = folder.list(BACKUP_FOLDER).map((name) => join(BACKUP_FOLDER, name));
  // Only the last three old files stay.
  for (const gone of without([...files.keys()], ...present)) files.delete(gone);
  const old = defined(files.get(path));
  const due = old.data.find((set) => absent.some(({ label }) => label === set.label));
  if (due === undefined) return;
  const kept = present.find((each) => each.startsWith(path) && folder.readAll(each).equals(bytes));
  if (kept === undefined) operator.fail('backup', `The backup has replaced the file that had ${due.label}.`);
  files.set(kept, old);
}

/**
 * A backup must replace its cluster's own file, and the one that was restored, if they have a group in
 * common. Of other files it may not know that they are older.
 */
function moveAwayIfForeign(cluster: Cluster, machine: MemberMachine, path: string): void {
  const file = cluster.files.get(path);
  const isOwn = file?.generation === cluster.generation || cluster.restoredFrom.includes(path);
  const hasCommonGroup = file?.data.some(({ kind, name }) => kind === 'map' || machine.groups.has(name));
  if (isOwn && hasCommonGroup) return;
  cluster.operator.note(`  move ${path} away`);
  cluster.operator.environment.files.remove(path);
  cluster.files.delete(path);
  if (cluster.lastBackup.includes(path)) cluster.lastBackup = [];
}

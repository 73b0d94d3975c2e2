/** The nightly job, and what can happen to it. */

import { join } from 'node:path';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { type BackupContents, NO_CUT } from '../../../../runtime/node/backup/backup-contents.ts';
import { checkFiles, labelsIn, namesAsMissing } from './backup-check.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import { BackupLoad } from './backup-load.ts';
import { checkData } from './data-check.ts';
import { type Group, membersOf } from './data-set.ts';
import { stop } from './fault-steps.ts';
import { foundGroup, removeGroup } from './group-steps.ts';
import type { MemberMachine } from './member-machine.ts';
import { type Cluster, type Step, without } from './operated-cluster.ts';
import { textOf } from './operator.ts';

const NIGHTLY = join(BACKUP_FOLDER, 'nightly');
/** More than the number of files that are kept if none has a last copy. */
const NIGHT_COUNT = 5;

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

/** Only a backup that no recent fault disturbs must be a cut, and must not delay writes. */
const backUpCalmCluster: Step = (cluster) => {
  if (cluster.absent.length > 0 || cluster.data.length === 0) return null;
  return async () => {
    await cluster.awaitCalm();
    await backUpCluster(cluster)?.();
  };
};

/** The member stays down until the others have taken writes, so its restart cannot be what ends a pause. */
const crashDuringBackup: Step = (cluster) => {
  const { operator, running } = cluster;
  const { random } = operator;
  if (cluster.data.length === 0 || running.length < 3) return null;
  return async () => {
    const machine = random.pick(running);
    operator.note(`back up on ${machine.id}, which crashes`);
    const backup = tryBackup(cluster, machine);
    await operator.sleep(random.below(random.pick([100, 500])));
    machine.state = 'down';
    machine.hasPower = random.chance(0.5);
    machine.crash();
    await backup;
    await checkData(cluster);
    await cluster.start([machine]);
  };
};

/** A group is backed up, and then all its hosts are down for one night or for several. */
const backUpWithoutHosts: Step = (cluster) => {
  const { operator, members } = cluster;
  const isOnMinority = (group: Group) =>
    cluster.serves(group) && 2 * membersOf(group).length < members.length;
  const group = operator.random.pick(cluster.groups.filter(isOnMinority));
  if (group === undefined || cluster.absent.length > 0) return null;
  return async () => {
    const hosts = cluster.runnersOf(group);
    operator.note(`back up ${group.name}, and stop its hosts`);
    await tryBackup(cluster, operator.random.pick(hosts));
    for (const host of hosts) await stop(cluster, host);
    const machine = operator.random.pick(cluster.running);
    // Each night has a group that is gone the next day, so that each file has something that the next lacks.
    for (let night = operator.random.pick([1, NIGHT_COUNT]); night > 0; night -= 1) {
      const passing = cluster.hasQuorum && (await foundGroup(cluster, cluster.newName('g'), [machine]));
      await tryBackup(cluster, machine);
      if (passing) await removeGroup(cluster, passing);
    }
    await cluster.start(hosts);
  };
};

/** A backup that may fail or lack groups. Its file is checked all the same. */
const tryBackup = (cluster: Cluster, machine: MemberMachine) =>
  cluster.operator.attempt(() => backUpTo(cluster, machine, NIGHTLY, true), 600_000);

/** Uses a member that has everything, or else follows "Back up several hosts". Rejects if it lacks data. */
async function runJob(cluster: Cluster): Promise<void> {
  const { running, groups } = cluster;
  const hasAll = (machine: MemberMachine) =>
    groups.every((group) => machine.groups.has(group.name) || cluster.runnersOf(group).length === 0);
  const [complete] = cluster.operator.random.sample(running.filter(hasAll), 1);
  if (complete !== undefined) {
    const { missing } = await backUpTo(cluster, complete, NIGHTLY, false);
    cluster.lastBackup = [NIGHTLY];
    // A backup names such a table until the operator restores or drops it.
    const unfinished = without(cluster.unfinishedTables, ...cluster.tables.map(({ name }) => name));
    const isDue = (line: string) =>
      line.startsWith('any group')
        ? cluster.hasQuorum
        : !unfinished.some((name) => line === `the table "${name}", which was being restored`);
    if (missing.some(isDue)) throw new Error(`It lacks ${missing.join(', ')}.`);
    return;
  }
  const pathOf = ({ id }: MemberMachine) => join(BACKUP_FOLDER, `host-${id}`);
  // If the job fails halfway, these files are of different backups.
  if (!cluster.lastBackup.includes(NIGHTLY)) cluster.lastBackup = [];
  const labels: string[] = [];
  for (const machine of running)
    labels.push(...labelsIn(await backUpTo(cluster, machine, pathOf(machine), true)));
  cluster.lastBackup = running.map(pathOf);
  const absent = groups.find(({ label }) => !labels.includes(label));
  if (absent !== undefined) throw new Error(`No file has ${absent.label}.`);
}

/** Backs up under load, and checks the files. Sometimes a second job writes to the same path meanwhile. */
async function backUpTo(cluster: Cluster, machine: MemberMachine, path: string, allowMissing: boolean) {
  const { operator } = cluster;
  const { random } = operator;
  const data = structuredClone(cluster.data);
  const load = new BackupLoad(cluster);
  const jobs = [runBackup(cluster, machine, path, allowMissing)];
  if (random.chance(0.3)) {
    const rival = random.pick(cluster.running);
    jobs.push(
      operator.sleep(random.below(random.pick([2, 30]))).then(() => runBackup(cluster, rival, path, true)),
    );
  }
  const outcomes = await load.during(cluster.data, Promise.all(jobs));
  const results = outcomes.flatMap((each) => (each instanceof Error ? [] : each));
  await checkFiles(cluster, { path, data, results, load });

  const outcome = outcomes[0] as BackupContents | Error;
  if (!(outcome instanceof Error)) return outcome;
  if (outcome.name === 'BackupFileError') moveAwayIfForeign(cluster, machine, path);
  throw outcome;
}

/** Resolves with the contents of the file if it was written, even if it lacks a group. */
async function runBackup(cluster: Cluster, machine: MemberMachine, path: string, allowMissing: boolean) {
  const { operator } = cluster;
  const outcome = await operator.attempt(() =>
    machine.call(({ member }) => backUp(member, path, { allowMissing })),
  );
  const isIncomplete = outcome instanceof Error && outcome.name === 'IncompleteBackupError';
  const contents: BackupContents | Error = isIncomplete ? Reflect.get(outcome, 'result') : outcome;
  if (contents instanceof Error) {
    operator.note(`  ${machine.id} to ${path}: ${textOf(contents)}`);
    return contents;
  }
  operator.note(
    `  ${machine.id} to ${path}: ${labelsIn(contents).join(', ')}; missing [${contents.missing}]`,
  );
  const lacksGroup = cluster.groups.some((group) => namesAsMissing(contents, group));
  const isTorn = contents.warnings.includes(NO_CUT);
  if (isIncomplete ? allowMissing && !isTorn : isTorn || (lacksGroup && !allowMissing))
    operator.fail(
      'backup',
      `With allowMissing: ${allowMissing}, it ${isIncomplete ? 'rejects' : 'resolves'}.`,
    );
  return contents;
}

/**
 * A backup must replace its cluster's own file, and the one that was restored, if they have a group in
 * common. Of other files it may not know that they are older.
 */
function moveAwayIfForeign(cluster: Cluster, machine: MemberMachine, path: string): void {
  const file = cluster.files.get(path);
  if (file === undefined) return;
  const isOwn = file.generation === cluster.generation || cluster.restoredFrom.includes(path);
  const isCommon = ({ identity }: { identity: string }) =>
    cluster.groups.some((group) => group.identity === identity && machine.groups.has(group.name));
  if (isOwn && file.data.some((set) => set.kind === 'map' || isCommon(set))) return;
  cluster.operator.note(`  move ${path} away`);
  cluster.operator.environment.files.remove(path);
  cluster.files.delete(path);
  if (cluster.lastBackup.includes(path)) cluster.lastBackup = [];
}

export const backupSteps = [backUpCalmCluster, backUpWithoutHosts, crashDuringBackup];

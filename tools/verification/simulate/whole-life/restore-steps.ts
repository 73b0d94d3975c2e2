/** Starts a new cluster from a backup, as in docs/library/backup.md, or from survivors. */

import { join } from 'node:path';
import { defined } from '../../../../runtime/base/assert.ts';
import { type BackupContents, checkBackup } from '../../../../runtime/node/backup/backup-contents.ts';
import { restoreBackupIn } from '../../../../runtime/node/backup/restore-backup.ts';
import { saveTablesIn } from '../../../../runtime/node/backup/save-tables.ts';
import { DATA_DIRECTORY } from '../hosts/simulated-files.ts';
import { labelsIn, namesAsMissing } from './backup-check.ts';
import { BACKUP_FOLDER } from './backup-folder.ts';
import { checkData } from './data-check.ts';
import { type DataSet, type Group, newSharedMap } from './data-set.ts';
import { stop } from './fault-steps.ts';
import type { MemberMachine } from './member-machine.ts';
import { type Cluster, idsOf, type Step, without } from './operated-cluster.ts';
import { startRestored } from './restored-start.ts';

/** Long enough for each replica that runs to catch up, and longer than the clocks differ. */
const QUIET_TICKS = 8000;

interface Expected {
  /** What the files must bring back, unless they report it as missing. It may name a set twice. */
  readonly due: readonly DataSet[];
  /** The part of `due` that the operator has deleted since the backup. */
  readonly optional: readonly DataSet[];
  /** The groups that no file has, although one may have a deleted group of the same name. */
  readonly unsaved: readonly Group[];
}

const dataIn = ({ files }: Cluster, paths: readonly string[]) =>
  paths.flatMap((path) => defined(files.get(path)).data);

const restoreLastBackup: Step = (cluster) => {
  const paths = cluster.lastBackup;
  if (paths.length === 0) return null;
  return async () => {
    cluster.operator.note(`restore ${paths}`);
    await restore(cluster, paths, { due: dataIn(cluster, paths), optional: [], unsaved: [] });
  };
};

/** "Nodes" in docs/operations/recovery.md. */
const forceNewCluster: Step = (cluster) => {
  const { operator } = cluster;
  const [group] = cluster.groups;
  if (!cluster.isOfNodes || group === undefined || !cluster.serves(group)) return null;
  return async () => {
    const survivor = defined((await loseAllBut(cluster, 1))[0]);
    operator.note(`force a new cluster on ${survivor.id}`);
    // "It takes effect once; to use it again, first start the server without it."
    if (cluster.generation > 0) {
      await cluster.start([survivor]);
      await stop(cluster, survivor);
    }
    const { setup } = survivor;
    survivor.setup = { ...setup, forceNewCluster: true };
    await cluster.start([survivor]);
    survivor.setup = setup;
    group.voters = [survivor.id];
    group.learners = [];
    cluster.generation += 1;
  };
};

/** "Hosts" in docs/operations/recovery.md. */
const recoverFromSurvivors: Step = (cluster) => {
  const { operator } = cluster;
  if (cluster.isOfNodes || !cluster.hasQuorum || cluster.data.length === 0) return null;
  const candidates = cluster.running.filter(({ groups }) => cluster.hasSharedMap || groups.size > 0);
  // Without a quorum, a replica may lag by any number of changes, and the operator would not know its voters.
  const mayLag = (group: Group) => !cluster.serves(group) && cluster.runnersOf(group).length > 0;
  if (candidates.length === 0 || cluster.groups.some(mayLag)) return null;
  return async () => {
    const current = cluster.data.filter((set) => cluster.serves(set));
    const count = operator.random.between(1, Math.ceil(cluster.members.length / 2));
    const survivors = await loseAllBut(cluster, count, candidates);
    const saved = await saveOffline(cluster, survivors);
    const backup = cluster.lastBackup;
    operator.note(`recover from ${idsOf(survivors)} and [${backup}]`);
    const contents = await operator.insist('read the files', () => checkBackup(operator.environment, saved));
    const due = cluster.data.flatMap((set) => {
      if (set.kind === 'group' && !survivors.some(({ groups }) => groups.has(set.name)))
        // It ran only on lost hosts, and must be named. If a file lists it, that must have the data.
        return [{ ...set, keys: labelsIn(contents).includes(set.label) ? set.keys : [] }];
      // A table may lack shards, and only the application can read the log of its state machine.
      const mayBeMissing = set.kind === 'table' || (set.kind === 'group' && set.hasStateMachine);
      const isMissing = namesAsMissing(contents, set);
      if (isMissing && !mayBeMissing) operator.fail('restore', `No survivor has saved ${set.label}.`);
      return [{ ...set, keys: !isMissing && current.includes(set) ? set.keys : [] }];
    });
    const isReplaced = ({ label, identity }: DataSet) =>
      cluster.data.some((set) => set.label === label && set.identity !== identity);
    const older = dataIn(cluster, backup).flatMap((set) =>
      isReplaced(set) ? [] : withoutGivenUpKeys(cluster, set),
    );
    const available = [...labelsIn(contents), ...older.map(({ label }) => label)];
    const unsaved = cluster.groups.filter(({ label }) => !available.includes(label));
    const deleted = older.filter((set) => cluster.isDeleted(set));
    await restore(cluster, [...saved, ...backup], { due: [...due, ...older], optional: deleted, unsaved });
  };
};

/** Survivors win over a backup, even if the operator has since gone back to older data. */
function withoutGivenUpKeys({ data }: Cluster, old: DataSet): DataSet {
  const { keys } = data.find(({ label }) => label === old.label) ?? old;
  return { ...old, keys: old.keys.filter((key) => keys.includes(key)) };
}

/** Survivors may lack the last writes. They get time to catch up, so that the check can demand all. */
async function loseAllBut(cluster: Cluster, count: number, candidates = cluster.running) {
  const { operator } = cluster;
  await operator.sleep(QUIET_TICKS);
  await checkData(cluster);
  await operator.sleep(1000);
  const survivors = operator.random.sample(candidates, count);
  operator.note(`lose all but ${idsOf(survivors)}`);
  for (const machine of without(cluster.members, ...survivors)) cluster.discard(machine);
  for (const machine of survivors) await stop(cluster, machine);
  return survivors;
}

/** Runs `raftchart tables save`, and resolves with the paths of its files. */
async function saveOffline(cluster: Cluster, survivors: readonly MemberMachine[]): Promise<string[]> {
  const { operator } = cluster;
  const outputDir = join(BACKUP_FOLDER, cluster.newName('saved-'));
  const options = { dataDir: DATA_DIRECTORY, outputDir, onProgress: () => undefined };
  for (const machine of survivors)
    await operator.insist(`save ${machine.id}`, () =>
      machine.runOffline((each) => saveTablesIn(each, options)),
    );
  return operator.environment.files.list(outputDir).map((name) => join(outputDir, name));
}

async function restore(cluster: Cluster, paths: readonly string[], expected: Expected): Promise<void> {
  const { operator } = cluster;
  const ids = drawIds(cluster);
  for (const machine of cluster.members) cluster.discard(machine);
  // "The clock must not be behind that of an earlier restore."
  await operator.sleep(1000);
  cluster.install(ids);
  const contents = await stage(cluster, paths);
  operator.note(`  on ${ids}: ${labelsIn(contents).join(', ')}; missing [${contents.missing}]`);
  cluster.generation += 1;
  cluster.restoredFrom = paths;
  cluster.unfinishedTables = contents.missing.flatMap(
    (line) => /"(.+)", which was being/.exec(line)?.[1] ?? [],
  );
  await startRestored(cluster, restoredData(cluster, contents, expected));
}

/** The same ids, some of them, or none. */
function drawIds(cluster: Cluster): string[] {
  const { random } = cluster.operator;
  const old = idsOf(cluster.members);
  if (random.chance(0.4)) return old;
  const count = random.pick([1, 3, 3, 3, 4, 5]);
  const kept = random.sample(old, random.between(0, count));
  return [...kept, ...Array.from({ length: count - kept.length }, () => cluster.newId())];
}

async function stage({ operator, members }: Cluster, paths: readonly string[]): Promise<BackupContents> {
  const stageOn = (machine: MemberMachine) =>
    operator.insist(`restore on ${machine.id}`, () =>
      machine.runOffline((each) => restoreBackupIn(each, paths, DATA_DIRECTORY, { allowMissing: true })),
    );
  return defined((await Promise.all(members.map(stageOn)))[0]);
}

/** The sets that the restore has listed, each with the keys that it must have. */
function restoredData(
  cluster: Cluster,
  contents: BackupContents,
  { due, optional, unsaved }: Expected,
): DataSet[] {
  const { operator } = cluster;
  const labels = labelsIn(contents);
  const omitted = without(due, ...optional).find(
    (set) => !labels.includes(set.label) && !namesAsMissing(contents, set),
  );
  if (omitted) operator.fail('restore', `The restore lacks ${omitted.label}, and does not say so.`);
  const mistaken = unsaved.find(({ label }) => labels.includes(label));
  if (mistaken) operator.fail('restore', `The restore takes a deleted group for ${mistaken.label}.`);
  // A restore always creates the shared group.
  const sharedMap = newSharedMap();
  const expected = cluster.isOfNodes ? labels : without(labels, sharedMap.label);
  if (cluster.hasSharedMap) expected.push(sharedMap.label);
  return expected.map((label) => {
    const copies = [...due, sharedMap].filter((set) => set.label === label);
    const copy = copies.find(({ keys }) => keys.length > 0) ?? copies.at(-1);
    if (copy === undefined) return operator.fail('restore', `The restore brings back ${label}.`);
    // The settings of a table are the newest ones, even if its rows come from an older file.
    const newest = copies[0]?.kind === 'table' && { copies: copies[0].copies };
    return structuredClone({ ...copy, ...newest, keys: namesAsMissing(contents, copy) ? [] : copy.keys });
  });
}

export const restoreSteps = [restoreLastBackup, forceNewCluster, recoverFromSurvivors];

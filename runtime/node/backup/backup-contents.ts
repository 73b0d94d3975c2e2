/** Checks the files of a backup, and finds the newest copy of each group and table in them. */

import { createHash } from 'node:crypto';
import { invalidArgument } from '../../base/option-checks.ts';
import { DIRECTORY } from '../../groups/raft-host.ts';
import type { History, Point } from '../cluster/history.ts';
import type { Environment } from '../system/environment.ts';
import {
  BackupReader,
  type BackupSink,
  isOfAllShards,
  replaceBackup,
  type StoredItem,
} from './backup-file.ts';
import { type GroupHeader, labelOf, labelOfNamesake, type Manifest } from './backup-headers.ts';
import {
  copiesByGroup,
  firstHeaders,
  headerOfFile,
  isSaved,
  mixtureIn,
  newestCopy,
} from './combine-files.ts';
import type { KeptFile } from './kept-files.ts';
import { ancestorsAfter, latestHistory, markOf } from './lineage.ts';
import { checkFiles, type RestoreTableOptions, sourcesOf, type TableSources } from './restore-table.ts';

export interface BackupContents {
  /** When the backup began, in Unix milliseconds. Null for the files of single tables. */
  readonly createdMs: number | null;
  /** The history of the node, or of the hosts. Null if that had no id. */
  readonly history: History | null;
  /** What it has, such as 'the table "orders"', and the size of that in the file. */
  readonly items: readonly { readonly item: string; readonly bytes: number }[];
  /** The groups, tables and key ranges that the cluster had, and the backup lacks. */
  readonly missing: readonly string[];
  /**
   * Says where the missing groups are, and if the backup is not from one moment. For the files of
   * `raftchart tables save`, it says what comes from a backup instead.
   */
  readonly warnings: readonly string[];
}

export interface BackUpResult extends BackupContents {
  /** Null unless the previous file at the path has data that this backup lacks, and so stays beside it. */
  readonly kept: KeptFile | null;
}

export interface Backup extends BackupContents {
  readonly groups: ReadonlyMap<string, StoredItem<GroupHeader>>;
  readonly tables: readonly TableSources[];
  /** The tables that it lacks because their restore had not finished. */
  readonly restoring: readonly string[];
  /** The part of `missing` for which a restore is refused. */
  readonly lacking: readonly string[];
  /** The ancestors of the history of a directory that is restored from this backup. */
  readonly directoryAncestors: readonly Point[];
  /** Describes files that seem to be of different backups, or is null. */
  readonly mixture: string | null;
  /** The same for the same files, in any order and under any names. */
  readonly digest: string;
}

const BEING_RESTORED = ', which was being restored';

export const NO_CUT =
  'The groups and shards in this backup are not from one moment, so it may have a write and lack an earlier ' +
  'one. That happens while a host is overloaded or short of memory, or creates groups all the time, or if ' +
  'an old release has written the file.';

/** What a new backup says if it lacks a group, or is not from one moment; otherwise null. */
export function shortfallOf(
  file: string,
  { missing, warnings }: BackupContents,
  allowMissing = false,
): string | null {
  const lacked = allowMissing ? [] : missing.filter((item) => !item.endsWith(BEING_RESTORED));
  if (lacked.length === 0)
    return warnings.includes(NO_CUT) ? `The backup ${file} was written. ${NO_CUT} Back up again.` : null;
  return (
    `The backup ${file} was written, but lacks ${lacked.join(', ')}. Start the hosts that are down, and use one ` +
    'on which all groups are open and have a leader. Or set allowMissing (--allow-missing), and back up the ' +
    'other hosts too. If you have deleted a group, call removeGroup on its last hosts too. If they are gone for ' +
    'good, call it with allowDataLoss: true.'
  );
}

export const contentsOf = ({ createdMs, history, items, missing, warnings }: Backup): BackupContents => ({
  createdMs,
  history,
  items,
  missing,
  warnings,
});

/** Reads the files completely. Rejects with BackupFileError, or InvalidOptionsError if they do not match. */
export function checkBackup(
  environment: Environment,
  files: readonly string[],
  options: RestoreTableOptions = {},
): Promise<BackupContents> {
  return BackupReader.using(environment, files, async (readers) => {
    return contentsOf(await readBackup(readers, options));
  });
}

/** Checks the file that `fill` writes before it replaces `path`. */
export async function saveBackup(
  environment: Environment,
  path: string,
  fill: (sink: BackupSink) => Promise<unknown>,
  options: RestoreTableOptions = {},
): Promise<BackUpResult> {
  const { result, kept } = await replaceBackup(environment, path, async (sink, written) => {
    await fill(sink);
    return await checkBackup(environment, [written], options);
  });
  return { ...result, kept };
}

export async function readBackup(
  readers: readonly BackupReader[],
  options: RestoreTableOptions,
): Promise<Backup> {
  const stored = await checkFiles(readers, options);
  const manifests = stored.flatMap(({ header }) => ('member' in header ? [header] : []));
  const [first] = manifests;
  checkOneCluster(manifests);
  const firsts = firstHeaders(stored);
  const copies = copiesByGroup(stored);
  const groups = new Map([...copies].map(([group, all]) => [group, newestCopy(all, firsts)]));
  const names = new Set(stored.flatMap(({ header }) => ('name' in header ? [header.name] : [])));
  // Without any name, `sourcesOf` explains why these shards cannot be used.
  const isNameless = names.size === 0 && stored.some(isOfAllShards);
  const tables = (isNameless ? [undefined] : [...names]).map((name) => sourcesOf(stored, name));
  const hasGroup = (group: string) =>
    group === DIRECTORY ? manifests.some(({ directory }) => directory != null) : groups.has(group);
  const missing = manifests
    .flatMap((manifest) => manifest.missing)
    .filter((item) => ('name' in item ? !names.has(item.name) : !hasGroup(item.group)));
  const lacking = [
    ...new Set(missing.map(labelOf)),
    ...new Set(manifests.flatMap(({ namesakes = [] }) => namesakes.map(labelOfNamesake))),
    ...[...copies].flatMap(([group, all]) => unsavedReplicaOf(group, all, firsts)),
    ...tables.flatMap(({ header, missing }) =>
      missing.length > 0 ? [`key ranges of ${labelOf(header)}`] : [],
    ),
  ];
  // A restore that has crashed leaves such a table behind. It must not get every later backup refused.
  const restoring = new Set(
    manifests.flatMap(({ restoring = [] }) => restoring).filter((name) => !names.has(name)),
  );
  const unknown = new Set(manifests.flatMap((manifest) => manifest.unknown ?? []));
  const directories = firsts.flatMap(({ header }) => markOf(header) ?? []);
  const description = stored.map(({ header, bytes }) => JSON.stringify([header, bytes])).sort();
  return {
    groups,
    tables,
    restoring: [...restoring],
    directoryAncestors: ancestorsAfter(directories),
    history:
      latestHistory(directories) ?? stored.flatMap(({ header }) => markOf(header)?.history ?? [])[0] ?? null,
    mixture: mixtureIn(stored),
    createdMs: first === undefined ? null : Math.min(...manifests.map(({ createdMs }) => createdMs)),
    items: [...groups.values(), ...tables].map(({ header, bytes }) => ({ item: labelOf(header), bytes })),
    lacking,
    missing: [...lacking, ...[...restoring].map((name) => labelOf({ name }) + BEING_RESTORED), ...unknown],
    warnings: [...warningsOf(stored, [...groups.values()], tables), ...remarksOn(stored, missing)],
    digest: createHash('sha256').update(description.join()).digest('hex'),
  };
}

function remarksOn(stored: readonly StoredItem[], missing: Manifest['missing']): readonly string[] {
  const places = missing.flatMap((item) =>
    'hosts' in item && item.hosts.length > 0 ? `Look for ${labelOf(item)} on ${item.hosts.join(', ')}.` : [],
  );
  return [...(isTorn(stored) ? [NO_CUT] : []), ...new Set(places)];
}

/** Whether a backup of a running cluster has several groups or shards, which are no consistent cut. */
function isTorn(stored: readonly StoredItem[]): boolean {
  return firstHeaders(stored).some(({ header, file }) => {
    const items = stored.filter((item) => item.file === file);
    const sections = items.flatMap((item) => item.sections);
    const count = sections.length + items.filter((item) => 'group' in item.header).length;
    const isCut = 'isCut' in header && header.isCut === true && !sections.some(({ isLate }) => isLate);
    if ('isCut' in header && !header.isCut) return true;
    return count > 1 && !isCut && !isSaved(header);
  });
}

function checkOneCluster([first, ...others]: readonly Manifest[]): void {
  if (others.every(({ cluster }) => cluster !== undefined && cluster === first?.cluster)) return;
  throw invalidArgument(
    'Cannot combine these backups: they are not from the hosts of one cluster. Pass a single backup.',
  );
}

/** A backup must not stand in for newer data that the operator can still save. */
function unsavedReplicaOf(group: string, copies: readonly StoredItem[], stored: readonly StoredItem[]) {
  const isUnread = stored.some(({ header }) => 'member' in header && header.unread?.includes(group));
  if (!isUnread || copies.some((copy) => isSaved(headerOfFile(copy, stored)))) return [];
  return `the surviving replica of ${labelOf({ group })} (run tables save again with --machines)`;
}

/** Only a majority of the directory knows every group, and a recovery has lost that. */
function warningsOf(
  stored: readonly StoredItem[],
  groups: readonly StoredItem<GroupHeader>[],
  tables: readonly TableSources[],
): readonly string[] {
  const backups = firstHeaders(stored).filter(({ header }) => !isSaved(header));
  if (backups.length === firstHeaders(stored).length) return [];
  const uses = backups.flatMap(({ file }) => {
    const labels = [
      ...groups.filter((item) => item.file === file).map(({ header }) => labelOf(header)),
      ...tables
        .filter(({ ranges }) => ranges.some(({ source }) => source?.file === file))
        .map(({ header }) => `key ranges of ${labelOf(header)}`),
    ];
    return labels.length === 0 ? [] : `Only as recent as the backup ${file.path}: ${labels.join(', ')}.`;
  });
  const unknown =
    'A group that ran only on lost hosts cannot be named if the survivors have never heard of it';
  const hasBackup = backups.some(({ header }) => 'member' in header);
  return [hasBackup ? `${unknown}, unless the backup has it.` : `${unknown}. Add your last backup.`, ...uses];
}

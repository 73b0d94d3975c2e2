/** The headers in a backup file. They are stored as JSON, so the field names are fixed. */

import { formatValue } from '../../base/format-value.ts';
import { DIRECTORY, SHARED_GROUP } from '../../groups/raft-host.ts';
import type { TableRecord } from '../../tables/table-record.ts';
import type { History, Point } from '../cluster/history.ts';

/** Precedes the rows of a table. */
export interface BackupHeader extends Pick<TableRecord, 'splitBy' | 'keepTogether' | 'partBytes'> {
  readonly name: string;
  readonly copies: number;
  /** Tells the table from a dropped one of the same name. Earlier releases omit it. */
  readonly firstVersion?: number;
  /** Only for a table that was restored: the points from which it continues. Earlier releases omit it. */
  readonly restoredFrom?: readonly Point[] | undefined;
  /** Only in a file saved from a stopped host. Files can be combined if they have the same value. */
  readonly origin?: string;
  /** Only with `origin`: the id of the cluster, and the shards that the host knew to be the table's. */
  readonly cluster?: string;
  readonly shards?: readonly number[];
  /** Only in the first header of a file. Earlier releases omit it. */
  readonly directory?: Mark;
  /** Only in the first header of a file: see the manifest. */
  readonly isCut?: boolean;
}

/** The header of a file with the shards of all tables, from a host that has lost its directory. */
export interface ShardsHeader {
  readonly cluster: string;
  readonly directory?: never;
}

/** The first header of a file with everything that a node or host stores. Groups and tables follow. */
export interface Manifest {
  readonly member: string;
  /** Only from a host. */
  readonly cluster: string | undefined;
  readonly createdMs: number;
  /** What the cluster has, and this file leaves out. Earlier releases omit the hosts of a group. */
  readonly missing: readonly (ItemName | PlacedGroup)[];
  /** The groups that it leaves out because it has another of that name. Earlier releases omit this. */
  readonly namesakes?: readonly PlacedGroup[];
  /** The tables that it leaves out because they are being restored. Earlier releases omit this. */
  readonly restoring?: readonly string[];
  /** Describes groups that it may lack, and cannot name. Earlier releases omit this. */
  readonly unknown?: readonly string[];
  /** True if the groups and shards are a consistent cut. Earlier releases omit this, and took none. */
  readonly isCut?: boolean;
  /** The history ids of the groups that the application has deleted. Earlier releases omit this. */
  readonly deleted?: readonly string[];
  /** Null unless the member is a host with a directory. Earlier releases omit this, and `isSaved`. */
  readonly directory?: Mark | null;
  /** True if the file was saved from a stopped host, so that `createdMs` says nothing about its data. */
  readonly isSaved?: boolean;
  /** Only with `isSaved`: the missing groups whose replicas are intact, but need the application's code. */
  readonly unread?: readonly string[];
}

export type Absences = Pick<Manifest, 'missing' | 'unknown' | 'namesakes' | 'deleted'>;

interface PlacedGroup {
  readonly group: string;
  readonly hosts: readonly string[];
}

export const labelOfNamesake = ({ group, hosts }: PlacedGroup) =>
  `a second copy of ${labelOf({ group })} on ${hosts.join(', ')} (copy it into a group with a new name, and remove it)`;

/** The name of a group or of a table. */
export type ItemName = Pick<GroupHeader, 'group'> | Pick<BackupHeader, 'name'>;

/** Precedes the snapshot of a Raft group. A node's has the name of the shared group of hosts. */
export interface GroupHeader {
  readonly group: string;
  /** The position of the snapshot in the log. */
  readonly term: number;
  readonly index: number;
  readonly voters: readonly string[];
  /** As in a configuration: the future voters are learners too. Earlier releases omit both. */
  readonly learners?: readonly string[];
  readonly futureVoters?: readonly string[];
  /** The kind of the byte-level state machine, as in `state-machine.json`. */
  readonly machine: string;
  /** Null if the group had no id yet. Earlier releases omit it. */
  readonly history?: History | null;
}

export type Header = BackupHeader | ShardsHeader | Manifest | GroupHeader;

/** The point at which a group or the directory was read. */
export interface Mark extends Omit<Point, 'id'> {
  /** Null if the group had no id yet. */
  readonly history: History | null;
  /** That of the header, in the file of one table. */
  readonly firstVersion?: number | undefined;
}

export function labelOf(header: ItemName): string {
  if ('name' in header) return `the table ${formatValue(header.name)}`;
  if (header.group === DIRECTORY) return 'the tables';
  return header.group === SHARED_GROUP ? 'maps and machines' : `the group ${formatValue(header.group)}`;
}

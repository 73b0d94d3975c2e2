/** What the operator knows of a map, a group or a table. Each key is written once, so its data is a set. */

import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { labelOf } from '../../../../runtime/node/backup/backup-headers.ts';

interface Keys {
  readonly name: string;
  /** As in the `items` of a backup. */
  readonly label: string;
  /** Tells it from a deleted set of the same name. A restore keeps it. */
  readonly identity: string;
  /** Those that it must have. It may have others, whose writes were not acknowledged. */
  keys: string[];
}

/** A map in the shared group of hosts. */
interface SharedMap extends Keys {
  readonly kind: 'map';
}

/** A group of the application, or a whole cluster of nodes. */
export interface Group extends Keys {
  readonly kind: 'group';
  /** Otherwise its keys are in a map. */
  readonly hasStateMachine: boolean;
  voters: string[];
  learners: string[];
  /** The hosts that have deleted their replica. They cannot use the group's name again. */
  formerHosts: string[];
}

export interface TableData extends Keys {
  readonly kind: 'table';
  readonly splitBy: 'range' | 'hash';
  copies: number;
  /** Whether each shard is known to have three replicas or more. */
  isRedundant: boolean;
  isRestoring: boolean;
}

export type DataSet = SharedMap | Group | TableData;

export const membersOf = ({ voters, learners }: Group) => [...voters, ...learners];

const newKeys = (name: string, label: string): Keys => ({ name, label, identity: name, keys: [] });

export function newSharedMap(): SharedMap {
  return { kind: 'map', ...newKeys(SHARED_GROUP, labelOf({ group: SHARED_GROUP })) };
}

export function newGroup(name: string, voters: string[], hasStateMachine: boolean): Group {
  const keys = newKeys(name, labelOf({ group: name }));
  return { kind: 'group', ...keys, hasStateMachine, voters, learners: [], formerHosts: [] };
}

export function newTable(name: string, splitBy: TableData['splitBy'], copies: number): TableData {
  const keys = newKeys(name, labelOf({ name }));
  return { kind: 'table', ...keys, splitBy, copies, isRedundant: false, isRestoring: false };
}

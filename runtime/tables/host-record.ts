/** The directory's record of the hosts. It is stored as JSON, so its field names are fixed. */

import { RaftError } from '../base/errors.ts';

/** A retiring host is drained, and then becomes removed. A removed name is never used again. */
export type HostState = 'active' | 'retiring' | 'removed';

export interface HostRecord {
  readonly name: string;
  /** Lets the planner add a former voter to the directory again, as a learner. */
  readonly address: string;
  readonly state: HostState;
}

export interface HostsRecord {
  /** Incremented by every update of the record. */
  readonly version: number;
  readonly hosts: readonly HostRecord[];
  /** The initial voters of the shared group. Absent until all hosts are to open that group. */
  readonly sharedVoters?: readonly string[];
  readonly sharedChange?: SharedChange | undefined;
}

/** While the directory has the voters `from`, the shared group is to have the voters `to`. */
export interface SharedChange {
  readonly from: readonly string[];
  readonly to: readonly string[];
  /** Set by the leader of the shared group, once it has committed these voters. */
  readonly isDone: boolean;
}

/** The hosts, with one of them added or updated. A new host is active. */
export function withHost(
  hosts: readonly HostRecord[],
  change: Pick<HostRecord, 'name'> & Partial<HostRecord>,
): readonly HostRecord[] {
  const before = hosts.find(({ name }) => name === change.name);
  const others = hosts.filter((host) => host !== before);
  return [...others, { address: '', state: 'active', ...before, ...change }];
}

/** The host was retired or removed, and the other hosts no longer accept it. */
export class HostRemovedError extends RaftError {
  override readonly name = 'HostRemovedError';
  override readonly outcome = 'refused';

  constructor(host: string) {
    super(
      `The host ${host} was removed from the cluster, and its name cannot be used again. To add the machine, ` +
        'open it with a new id, an empty dataDir and joinExisting: true.',
    );
  }
}

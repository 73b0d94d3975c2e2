/** The options with which a host opens and removes a group. */

import type { TypesOf } from '../base/option-checks.ts';
import { commonOptions } from '../base/passed-options.ts';
import { numericOptions, quotaRange } from '../raft/option-ranges.ts';
import type { RaftNodeOptions } from '../raft/raft-node-options.ts';
import type { StateMachine } from '../raft/state-machine.ts';

/** The options that `openGroup` passes on to RaftNode. */
export const passedOptions = [...commonOptions, 'onLeader'] as const;

export interface OpenGroupOptions extends Pick<RaftNodeOptions, (typeof passedOptions)[number]> {
  /**
   * The ids of the group's initial voters. Every host must pass the same ids. They apply only to a new group;
   * afterwards its log determines the membership. Default: all `peers` of the host.
   */
  readonly members?: readonly string[];
  /**
   * True if this host was added to a running group with `reconfigure`. Applies only the first time that the
   * group is opened here. Default: false.
   */
  readonly joinExisting?: boolean;
  /** The group's state machine, as in `openNode`. Locks, maps and `whileLeading` work without one. */
  readonly stateMachine?: StateMachine;
}

export interface RemoveGroupOptions {
  /**
   * Gives up the whole group, because its other hosts are gone for good. This host need not have a replica.
   * Default: false.
   */
  readonly allowDataLoss?: boolean;
}

/** The options of an internal group. */
export type InternalGroupOptions = OpenGroupOptions & Pick<RaftNodeOptions, 'machineVersion'>;

export const openGroupOptions: TypesOf<OpenGroupOptions> = {
  ...numericOptions,
  members: 'list',
  joinExisting: 'flag',
  stateMachine: 'any',
  machines: 'list',
  quotaBytes: quotaRange,
  priorities: 'object',
  onLeader: 'function',
  onFailure: 'function',
  core: 'object',
};

export const removeGroupOptions: TypesOf<RemoveGroupOptions> = { allowDataLoss: 'flag' };

/** What a host is assembled from. */

import type { Checksum } from '../../generated/messages/byte-reader.ts';
import type { NodeStoppedError } from '../base/errors.ts';
import type { RaftNode } from '../member/raft-node.ts';
import type { Clock, Random } from '../raft/clock/clock.ts';
import type { RaftNodeOptions } from '../raft/raft-node-options.ts';
import type { PromiseRecord, ServerAdmission } from '../raft/surroundings.ts';
import type { SpaceLimits } from '../store/key-value-machine.ts';
import type { HostClock } from './host-clock.ts';
import type { HostStorage } from './host-storage.ts';
import type { HostTransport } from './host-transport.ts';
import type { HostVersions } from './host-versions.ts';
import type { RecordFile } from './known-groups.ts';

/** What admission and the negotiation of versions say about the directory. */
export interface HostAdmission {
  /** Why the directory may not have names yet, and what to do; null if it may. */
  awaitedUpgrade(): string | null;
  /** The same for founding it with this host's `peers`. `neighbours` must end up in the same cluster. */
  reasonNotToFound(neighbours: readonly string[]): string | null;
  /** Undefined unless the host has said that it has no records of groups. */
  peersOfNewHost(host: string): readonly string[] | undefined;
  /** Lets a host that was started as a founder be added to the directory of others. */
  becomeJoiner(): void;
}

export interface RaftHostDependencies {
  readonly id: string;
  /** Default: unknown. */
  readonly clusterId?: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly joinExisting: boolean;
  readonly clock: HostClock;
  /** Shows the same time as `clock`, but its timers do not keep the process alive. */
  readonly backgroundClock: Clock;
  readonly random: Random;
  readonly storage: HostStorage;
  /** Default: none, and the known groups are kept in memory. */
  readonly recordFile?: RecordFile;
  readonly transport: HostTransport;
  readonly onProblem: NonNullable<RaftNodeOptions['onProblem']>;
  /** A faster CRC-32 for the snapshots of shards. Default: the portable one. */
  readonly checksum?: Checksum;
  /** Default: all hosts run this build. */
  readonly versions?: HostVersions;
  /** For all replicas of tables on this host. Default: none. */
  readonly quota?: SpaceLimits;
  readonly lostAfterMs?: number;
  readonly machines?: NonNullable<RaftNodeOptions['machines']>;
  readonly onFailure?: (error: NodeStoppedError) => void;
  /** Called if a group that has no `onFailure` stops itself, unless the whole host has failed. */
  readonly onGroupFailure?: (error: NodeStoppedError) => void;
  /** Called when the group behind `sharedStore` has been opened. */
  readonly onSharedNode?: (node: RaftNode) => void;
  /** Called when the directory has been opened. */
  readonly onDirectory?: (node: RaftNode) => void;
  /** Higher than every fencing token before the cluster was restored. Null if it was not. */
  readonly tokenFloor?: () => number | null;
  readonly hasInternalEntries?: (() => boolean) | undefined;
  /** Default: the host may always campaign. */
  readonly admissionOf?: (group: string) => ServerAdmission;
  /** Default: all hosts are new, run this build, and have the same `peers` unless they join. */
  readonly admission?: HostAdmission;
  /** Asked only for the application's groups: the others always have the default timeouts. */
  readonly promisesOf?: (group: string) => PromiseRecord;
  /** Lets the simulator watch a group. */
  readonly probe?: ((name: string, options: RaftNodeOptions) => RaftNodeOptions) | undefined;
  /** Called by `close`, just before the groups stop. It disconnects the clients before it returns. */
  readonly onClose?: () => Promise<void> | undefined;
}

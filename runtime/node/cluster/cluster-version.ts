/**
 * The cluster version determines which builds of raftchart may be members, and which messages and disk
 * formats they use. It never decreases. A server learns it from its disk and from its peers, and then rejects
 * builds that support only earlier cluster versions. See docs/internals/versions.md.
 */

import { crc32 } from 'node:zlib';
import { MESSAGE_LAYOUTS, type MessageLayout } from '../../../generated/messages/peer-codec.ts';
import { COMMAND_VERSION } from '../../store/command-version.ts';

/**
 * The first cluster version in which a log entry may raise the machine version. Every cluster starts at 1.
 */
export const WITH_MACHINE_VERSIONS = 2;

/**
 * The first cluster version in which hosts may raise the table version. The release that predates it accepts
 * cluster version 2 on hosts too, although it never raises it.
 */
export const WITH_TABLE_VERSIONS = 3;

/**
 * The first cluster version in which the log may hold commands of typed machines. An earlier build would skip
 * them as malformed, and diverge.
 */
export const WITH_TYPED_MACHINES = 4;

/**
 * The first cluster version in which the log holds the changes of typed commands instead of their calls, and
 * session ids are salted.
 */
export const WITH_CHANGES = 5;

/** The first cluster version in which a leader job raises the fencing tokens of locks to its own. */
export const WITH_TOKEN_FLOOR = 6;

/** The first cluster version in which every cluster has a history id, and handshakes and queries carry it. */
export const WITH_HISTORIES = 6;

/** The first cluster version with a second connection to each peer, for express messages. */
export const WITH_EXPRESS = 6;

/** The first cluster version in which every member can run a batch of typed commands. */
export const WITH_BATCHES = 6;

/**
 * The formats of log segments and snapshot files, in ascending order of `since`: the cluster version from
 * which a row applies. Never edit a row: after a rollback, the previous release could not read the files.
 * Instead, append a row whose `since` no release has used yet.
 */
export const DISK_FORMATS = [{ since: 1, log: 4, snapshot: 3 }] as const;

/** The highest cluster version that this build supports. */
export const LATEST_CLUSTER_VERSION = Math.max(
  WITH_TOKEN_FLOOR,
  ...DISK_FORMATS.map(({ since }) => since),
  ...MESSAGE_LAYOUTS.map(({ since }) => since),
);

/** The message layout that servers use at a cluster version. */
export function messagesOf(clusterVersion: number): MessageLayout {
  return MESSAGE_LAYOUTS.findLast(({ since }) => since <= clusterVersion) ?? MESSAGE_LAYOUTS[0];
}

/**
 * The fingerprint that two servers compare in their handshake. It covers the message layout, the command
 * version and the cluster version.
 */
export function layoutOf(clusterVersion: number, commandVersion = COMMAND_VERSION): number {
  const { hash } = messagesOf(clusterVersion);
  // Releases that predate cluster versions send the bare hash, so they can connect until the cluster version
  // is raised.
  if (clusterVersion === 1 && commandVersion === 1) return hash;
  return crc32(`${hash} ${commandVersion} ${clusterVersion}`);
}

const layouts = Array.from({ length: LATEST_CLUSTER_VERSION }, (_, index) => layoutOf(index + 1));

/** The cluster version for a fingerprint. Null if the peer's messages, commands or version are unknown. */
export function clusterVersionWith(layout: number): number | null {
  const index = layouts.indexOf(layout);
  return index === -1 ? null : index + 1;
}

export class ClusterVersion {
  /**
   * The cluster version to which the leader raises the cluster before it raises the machine version. It is
   * not the latest one, which would lock out earlier builds while an operator may still want to roll back.
   */
  readonly wanted: number;
  #current = 1;
  readonly #listeners: ((version: number) => void)[] = [];

  constructor(wanted = WITH_MACHINE_VERSIONS) {
    this.wanted = wanted;
  }

  get current(): number {
    return this.#current;
  }

  /** Registers a listener that `raise` calls synchronously, in the order of registration. */
  onRaise(listener: (version: number) => void): void {
    this.#listeners.push(listener);
  }

  raise(version: number): void {
    if (version <= this.#current) return;
    this.#current = version;
    for (const listener of this.#listeners) listener(version);
  }
}

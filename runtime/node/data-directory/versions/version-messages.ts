/** The JSON queries and responses with which servers agree on the machine version. */

import type { NodeId } from '../../../../generated/vocabulary.ts';
import { fromJson, toJson, type Unchecked } from '../../base/json.ts';
import { WITH_CHANGES } from '../../cluster/cluster-version.ts';
import { rejectionOf } from '../../transport/peer-query.ts';

type VersionQuery =
  | { readonly ask: 'machineVersion' }
  /** Asks the leader to raise the version, which only the leader can do. */
  | { readonly ask: 'raiseMachineVersion'; readonly version: number };

/** What the binary of a server supports. */
export interface SupportedVersion {
  /** The highest machine version; 0 if the server does not respond. */
  readonly supported: number;
  /** The cluster version that it asks for when the machine version rises. */
  readonly clusterVersion: number;
  /** The highest cluster version that its build knows. Builds that predate typed machines omit it. */
  readonly latestClusterVersion?: number;
  /**
   * For how many milliseconds it has supported that cluster version. Builds up to cluster version 4 omit it,
   * and so does a server that is still replaying its log, because that may yet call for a rollback.
   */
  readonly latestForMs?: number | undefined;
  /**
   * The highest cluster version of the build with which the server founded its cluster, or 1 if that was
   * below 5. Null if it joined later. Builds up to cluster version 5 omit it.
   */
  readonly foundedWith?: number | null;
  /**
   * For how many milliseconds the server has supported its highest machine version. See also
   * `beganWithLatest`.
   */
  readonly forMs: number;
  /** The version of raftchart. Null if it is unknown. */
  readonly build: string | null;
  /** True if an operator has put the upgrade on hold on this server. */
  readonly isHeld: boolean;
}

export interface MemberVersion extends SupportedVersion {
  readonly id: NodeId;
}

export const encodeVersionMessage: (message: VersionQuery | SupportedVersion) => Uint8Array = toJson;

/** Returns null for any other kind of query. */
export function decodeVersionQuery(bytes: Uint8Array): VersionQuery | null {
  const { ask, version }: { ask?: unknown; version?: unknown } = fromJson(bytes) ?? {};
  if (ask === 'machineVersion') return { ask };
  if (ask !== 'raiseMachineVersion' || typeof version !== 'number') return null;
  return Number.isSafeInteger(version) ? { ask, version } : null;
}

/** Parses a peer's response to the version query. Never rejects. */
export async function supportedVersionOf(response: Promise<Uint8Array>): Promise<SupportedVersion> {
  try {
    const value = fromJson(await response);
    return isSupport(value) ? value : NO_RESPONSE;
  } catch (thrown) {
    // The first releases do not know the query, and reject it with this reason.
    return rejectionOf(thrown) === 'wrongVersion' ? FIRST_RELEASES : NO_RESPONSE;
  }
}

/** A founder reports `latestForMs` as the time since 1970. No other server can report more than 30 years. */
const FOUNDER_FOR_MS = 1e12;

/** Whether the member has founded a cluster that starts at its highest machine version. */
export const beganWithLatest = ({ forMs }: SupportedVersion): boolean => forMs > FOUNDER_FOR_MS;

/**
 * `foundedWith`, which is inferred for the builds that omit it. Null if the member has joined later, does not
 * respond, or is such a build and still replays its log.
 */
export function foundingVersionOf(member: SupportedVersion): number | null {
  const { supported, foundedWith, latestClusterVersion = 1, latestForMs } = member;
  if (supported === 0) return null;
  if (foundedWith !== undefined) return foundedWith;
  if (latestClusterVersion < WITH_CHANGES) return 1;
  if (latestForMs === undefined) return null;
  return latestForMs > FOUNDER_FOR_MS ? latestClusterVersion : 1;
}

const NO_RESPONSE: SupportedVersion = {
  supported: 0,
  clusterVersion: 1,
  forMs: 0,
  build: null,
  isHeld: false,
};
const FIRST_RELEASES: SupportedVersion = { ...NO_RESPONSE, supported: 1 };

function isSupport(value: unknown): value is SupportedVersion {
  const { supported, clusterVersion, forMs }: Unchecked<SupportedVersion> = value ?? {};
  return [supported, clusterVersion].every(Number.isSafeInteger) && typeof forMs === 'number';
}

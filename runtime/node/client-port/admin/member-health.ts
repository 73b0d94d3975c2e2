/** Asks the members of a cluster of nodes whether they are healthy. Hosts put that into their reports. */

import { membersOf, type NodeId } from '../../../../generated/vocabulary.ts';
import type { HealthProblem } from '../../../member/health.ts';
import type { RaftNode } from '../../../member/raft-node.ts';
import { fromJson, toJson } from '../../base/json.ts';
import { partsOfNode } from '../../data-directory/member-parts.ts';
import { encodeVersionMessage, supportedVersionOf } from '../../data-directory/versions/version-messages.ts';

const QUERY_TIMEOUT_MS = 2000;

/** Handles a health query from a peer. Returns null for any other query. */
export function answerHealthQuery(node: RaftNode, query: Uint8Array): Uint8Array | null {
  return Object(fromJson(query)).ask === 'health' ? toJson({ problem: node.healthProblem }) : null;
}

/** The problem of `node` and of each connected member, or null for a healthy one. */
export async function healthOfMembers(node: RaftNode): Promise<ReadonlyMap<string, HealthProblem | null>> {
  const others = await Promise.all(
    connectedTo(node).map(async (id) => [id, await problemOf(node, id)] as const),
  );
  return new Map([[node.id, node.healthProblem], ...others]);
}

/** The option `machineVersion` of `node` and of each connected member, or null for a silent one. */
export async function versionsOfMembers(node: RaftNode): Promise<ReadonlyMap<string, number | null>> {
  const query = encodeVersionMessage({ ask: 'machineVersion' });
  const versionOf = async (id: NodeId) => {
    const response = partsOfNode(node)?.queryPeer(id, query, QUERY_TIMEOUT_MS);
    return [id, (response && (await supportedVersionOf(response)).supported) || null] as const;
  };
  return new Map([
    [node.id, node.supportedVersion],
    ...(await Promise.all(connectedTo(node).map(versionOf))),
  ]);
}

const connectedTo = (node: RaftNode): readonly NodeId[] =>
  membersOf(node.status().configuration).filter((id) => id !== node.id && node.isReachable(id));

/** The founders that a new cluster waits for. Undefined if that is not why the node has no leader. */
export function awaitedFoundersOf(node: RaftNode): readonly string[] | undefined {
  const bar = node.campaignBar;
  return bar?.reason === 'awaitsFounders' && node.status().leaderId === null ? bar.peers : undefined;
}

async function problemOf(node: RaftNode, peer: NodeId): Promise<HealthProblem | null> {
  try {
    const response = await partsOfNode(node)?.queryPeer(peer, toJson({ ask: 'health' }), QUERY_TIMEOUT_MS);
    return Object(response && fromJson(response)).problem ?? null;
  } catch {
    return 'silent';
  }
}

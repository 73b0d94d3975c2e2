/** The options that place a member in its cluster, and the standalone node, which has none of them. */

import { membersOf } from '../../../generated/vocabulary.ts';
import { invalidArgument, requireOptions } from '../../base/option-checks.ts';
import type { RaftNode } from '../../member/raft-node.ts';

/** What a standalone node uses. The id and the token are on disk, and must not change. */
export const STANDALONE = { id: 'n1', clusterToken: 'default', peers: { n1: '' } } as const;
const PEER_OPTIONS = ['listen', 'seeds', 'tls', 'joinExisting', 'joins', 'grow', 'forceNewCluster'] as const;
type ClusterOption = keyof typeof STANDALONE | (typeof PEER_OPTIONS)[number];

/** The options of a standalone node: the only member of its cluster, without a peer port. */
export type Standalone<Options> = Omit<Options, ClusterOption> & { readonly [_ in ClusterOption]?: never };

/** Throws InvalidOptionsError. */
export function requireMemberOptions(call: string, options: object): void {
  const example = "{ id: 'n1', dataDir: './data', clusterToken: 'shop', peers: { n1: '10.0.0.1:2380', … } }";
  requireOptions(call, options, ['id', 'dataDir', 'clusterToken', 'peers'], example);
}

/** Throws InvalidOptionsError if the call lacks options of the form that it uses. */
export function isStandaloneCall(call: string, options: object): boolean {
  // These count even if they are undefined: settings that are missing by accident must not found a cluster.
  const isNamed = Object.keys(STANDALONE).some((name) => name in options);
  const isMember = isNamed || PEER_OPTIONS.some((name) => Reflect.get(options, name));
  if (isMember) requireMemberOptions(call, options);
  else requireOptions(call, options, ['dataDir'], "{ dataDir: './data' }");
  return !isMember;
}

/** Call this after the start, which has read the members from the log. Throws InvalidOptionsError. */
export function keepAlone(node: RaftNode, dataDir: string): void {
  const next = "Open it with id: 'n1', clusterToken: 'default' and peers: see docs/library/nodes.md.";
  // A voter that the node cannot reach would cost the quorum.
  node.reconfigure = () => Promise.reject(invalidArgument(`A standalone node cannot add members. ${next}`));
  const members = membersOf(node.status().configuration);
  if (members.length === 1 && members[0] === node.id) return;
  const cluster = `the cluster of ${members.join(', ') || 'other servers'}`;
  throw invalidArgument(`Cannot open ${dataDir} as a standalone node: it belongs to ${cluster}. ${next}`);
}

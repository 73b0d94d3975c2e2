/**
 * Which hosts found the directory for the names of groups. Hosts need not have the same `peers`, and two
 * lists could each elect a leader. Their hosts would then have two histories, and refuse each other.
 */

import type { AdmissionState, Card, FoundingBar, HostFacts } from '../admission.ts';

/** The hosts that this one lists, those that they list, and so on. Null if the list of one is unknown. */
function reachedFrom(
  host: string,
  lists: ReadonlyMap<string, readonly string[]>,
): ReadonlySet<string> | null {
  const reached = new Set([host]);
  for (const each of reached) {
    const listed = lists.get(each);
    if (listed === undefined) return null;
    for (const other of listed) reached.add(other);
  }
  return reached;
}

/**
 * Null if the host may found the directory with its `peers`. That is so if the lists lead from each of them
 * to all of them and to no other host, because two such sets are equal or disjoint. The lists must also lead
 * there from its `neighbours`, with which it shares groups. `cards` are those of the hosts that it has met.
 */
export function foundingBarOf(
  state: Pick<AdmissionState, 'history' | 'waitsFor' | 'isJoiner'>,
  own: HostFacts & { readonly name: string },
  cards: readonly Card[],
  neighbours: readonly string[],
): FoundingBar | null {
  const members = cards.filter((card) => card.history !== null || card.hasEntries).map(({ name }) => name);
  if (state.history !== null || state.waitsFor !== null || members.length > 0)
    return { reason: 'exists', hosts: state.waitsFor === null ? members : [state.waitsFor] };
  // One that has groups may be all that is left of a cluster whose founders were replaced.
  if (state.isJoiner && !own.hasGroups) return { reason: 'isJoiner', hosts: [] };
  const lists = new Map(cards.flatMap(({ name, host }) => (host ? [[name, host.peers] as const] : [])));
  lists.set(own.name, own.peers);
  const hosts = [...new Set([...own.peers, ...neighbours])];
  const unmet = hosts.filter((host) => !lists.has(host));
  if (unmet.length > 0) return { reason: 'unmet', hosts: unmet };
  const agrees = (host: string) => {
    const reached = reachedFrom(host, lists);
    if (reached === null || !reached.has(own.name)) return false;
    return !own.peers.includes(host) || reached.size === own.peers.length;
  };
  const dissenters = hosts.filter((host) => !agrees(host));
  return dissenters.length === 0 ? null : { reason: 'otherPeers', hosts: dissenters };
}

/** Calculates the configuration that results from membership changes. @paper §6, @thesis §4 */

import type { MemberChange } from '../events.ts';
import type { Configuration, MemberAddress, NodeId } from '../vocabulary.ts';
import { configurationWith } from './membership.ts';

/** The members while the changes are being made. */
interface Draft {
  readonly voters: Set<NodeId>;
  readonly learners: Set<NodeId>;
  readonly futureVoters: Set<NodeId>;
  readonly addresses: Map<NodeId, string>;
}

/** The limit of the lists in a configuration. */
const MAX_MEMBERS = 64;

/**
 * Returns the members after all changes, made in order; null if one of them is not possible. Turning a voter
 * into a learner takes two changes, because a joint configuration cannot list it as both. Adding a removed
 * server again also takes two, so that its old progress no longer counts. @paper §6
 */
export function changedConfiguration(
  configuration: Configuration,
  changes: readonly MemberChange[],
): Configuration | null {
  const draft: Draft = {
    voters: new Set(configuration.voters),
    learners: new Set(configuration.learners),
    futureVoters: new Set(configuration.futureVoters),
    addresses: new Map(configuration.addresses.map(({ id, address }) => [id, address])),
  };
  const known = new Set(draft.addresses.keys());
  for (const change of changes) {
    const isReturn = change.kind.startsWith('add') && known.has(change.id);
    if (isReturn || !applyChange(draft, change)) return null;
  }
  if (draft.voters.size === 0 || draft.addresses.size > MAX_MEMBERS) return null;
  const addresses: MemberAddress[] = [...draft.addresses].map(([id, address]) => ({ id, address }));
  const next = configurationWith([...draft.voters], [...draft.learners], addresses);
  return { ...next, futureVoters: [...draft.futureVoters].sort() };
}

/** Returns false if the change is not possible. */
function applyChange(draft: Draft, { kind, id, address }: MemberChange): boolean {
  const { voters, learners, futureVoters, addresses } = draft;
  switch (kind) {
    case 'addLearner':
    case 'addFutureVoter':
    case 'addVoter':
      if (addresses.has(id)) return false;
      addresses.set(id, address);
      (kind === 'addVoter' ? voters : learners).add(id);
      if (kind === 'addFutureVoter') futureVoters.add(id);
      return true;
    case 'promote':
      futureVoters.delete(id);
      return learners.delete(id) && voters.add(id).has(id);
    case 'remove':
      voters.delete(id);
      learners.delete(id);
      futureVoters.delete(id);
      return addresses.delete(id);
    case 'update':
      if (!addresses.has(id)) return false;
      addresses.set(id, address);
      return true;
  }
}

/** If the voters stay the same, the change needs no joint configuration. @paper §6 */
export function sameVoters(one: Configuration, other: Configuration): boolean {
  return one.voters.length === other.voters.length && one.voters.every((id) => other.voters.includes(id));
}

/** Returns C-old,new: both sets of voters decide, and the members of both receive the log. @paper §6 */
export function jointConfiguration(old: Configuration, next: Configuration): Configuration {
  const oldVoters = old.voters;
  const voting = new Set([...next.voters, ...oldVoters]);
  const known = [...next.addresses, ...old.addresses];
  const { addresses } = configurationWith([...voting], next.learners, known);
  return { ...next, oldVoters, addresses };
}

/** Returns C-new. Servers that vote only in C-old are no longer members. @paper §6 */
export function configurationAfterJoint(joint: Configuration): Configuration {
  const { voters, learners, futureVoters, addresses } = joint;
  return { ...configurationWith(voters, learners, addresses), futureVoters };
}

/** Decides, from what is known about a name, how a host without data of that name may open a group. */

import { hasMajority, hasMajorityWithout } from '../../generated/admission-vocabulary.ts';
import { InvalidOptionsError } from '../base/errors.ts';
import { areEqual, deletersOf, isActive, isMemberOf, type KnownGroup, mayBeEqual } from './group-records.ts';

export interface Opening {
  readonly name: string;
  readonly host: string;
  /** The initial voters that the host proposes, sorted. None if it joins. */
  readonly founders: readonly string[];
  /** The kind of its state machine, or null. */
  readonly machine: string | null;
}

export const cannotOpen = (name: string, reason: string) =>
  new InvalidOptionsError(`Cannot open the group "${name}": ${reason}`);

const exists = ({ hosts }: KnownGroup) => hosts.length > 0;

/** The group that has the name now, if one does. */
export function ownerAmong(groups: readonly KnownGroup[]): KnownGroup | undefined {
  const founded = groups.filter((group) => exists(group) && group.isFounded);
  return founded.find(({ founders }) => founders.length > 0) ?? founded[0];
}

/** Another group that runs under the name of this one. */
export function namesakeOf(own: KnownGroup, groups: readonly KnownGroup[]): KnownGroup | undefined {
  const isRival = (group: KnownGroup) => group.isFounded && !mayBeEqual(group.founders, own.founders);
  return exists(own) && own.isFounded ? groups.find((group) => exists(group) && isRival(group)) : undefined;
}

/** Why the host could never serve the existing group; null if it can. */
export function reasonNotToJoin(group: KnownGroup, { host, founders, machine }: Opening): string | null {
  const isMember = group.voters.length > 0 ? isMemberOf(group, host) : group.founders.includes(host);
  if (founders.length > 0 && !isMember)
    return (
      `it exists on ${group.hosts.join(', ')}, and ${host} is not a member. Add ${host} with reconfigure, ` +
      'and open the group there with joinExisting: true. Or choose another name.'
    );
  const others = group.records.filter((record) => isActive(record) && record.host !== host);
  const kinds = others.flatMap((record) => record.machine ?? []);
  if (machine !== null && kinds.length > 0 && !kinds.includes(machine))
    return `it runs with ${kinds[0]}, and this is ${machine}. Pass the same stateMachine as on its other hosts.`;
  const loss = lossOfMajority(group, group.voters);
  return loss && `${loss} Choose another name.`;
}

/** Says so if too many of these voters have deleted their replicas; otherwise null. */
export function lossOfMajority(group: KnownGroup, voters: readonly string[]): string | null {
  const deleters = deletersOf(group);
  if (voters.length === 0 || hasMajorityWithout(voters, deleters)) return null;
  return `it was deleted on ${deleters.join(', ')}, so it has no majority.`;
}

/**
 * Why the host cannot found the group, which no host has founded yet; null if it may try. `groups` are all
 * that have had the name, `hosts` are those that could run it, and `listed` are all that any host has heard of.
 */
export function reasonNotToFound(
  groups: readonly KnownGroup[],
  { host, founders }: Opening,
  hosts: readonly string[],
  listed: readonly string[],
): string | null {
  if (groups.some((group) => group.isFounded && areEqual(group.founders, founders)))
    return 'it was deleted, and another host may still have its old log. Choose a name that was never used.';
  if (!founders.includes(host))
    return `${host} is not among its members, ${founders.join(', ')}. Open it only on those hosts.`;
  if (!hasMajority(founders, hosts)) {
    const unknown = founders.filter((each) => !hosts.includes(each)).join(', ');
    return `it would have no majority without ${unknown}, which peers does not list, or which was removed. Correct members.`;
  }
  const deleters = groups.flatMap(deletersOf);
  if (!hasMajorityWithout(founders, deleters))
    return `it was deleted on ${deleters.join(', ')}, which cannot use the name again. Choose another name.`;
  const stranger = founders.find((each) => !listed.includes(each));
  if (stranger !== undefined)
    return `its member ${stranger} is not in peers, and has not joined. Correct members, or list it.`;
  const rival = groups.find((group) => exists(group) && !mayBeEqual(group.founders, founders));
  if (rival === undefined) return null;
  return (
    `${rival.hosts.join(', ')} has opened it with the members ${rival.founders.join(', ')}, and this host ` +
    `with ${founders.join(', ')}. Pass the same members on all hosts, and open it again.`
  );
}

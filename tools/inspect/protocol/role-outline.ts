/** The roles of a server and the transitions between them, from the generated table of branches. */

import type { Branch } from '../../../generated/branch.ts';

export interface RoleOutline {
  /** The top-level states with transitions of their own, in the order of the chart. */
  readonly roles: readonly string[];
  readonly edges: readonly RoleEdge[];
}

/** All branches that lead from one role to another one. */
export interface RoleEdge {
  readonly from: string;
  readonly to: string;
  readonly branches: readonly Branch[];
}

export const roleOf = (path: string) => path.split('.')[0] ?? '';

export function roleOutline(branches: readonly Branch[]): RoleOutline {
  const roles = [...new Set(branches.map(({ state }) => roleOf(state)))].filter((role) => role !== '');
  const edges = roles.flatMap((from) =>
    roles.flatMap((to) => {
      const between = from === to ? [] : branches.filter((branch) => leads(branch, from, to, branches));
      return between.length === 0 ? [] : [{ from, to, branches: between }];
    }),
  );
  return { roles, edges };
}

function leads(branch: Branch, from: string, to: string, all: readonly Branch[]): boolean {
  if (branch.target === null || roleOf(branch.target) !== to) return false;
  if (branch.state !== '') return roleOf(branch.state) === from;
  // A role with an unguarded handler for the event never falls through to the root's branches.
  return !all.some(({ state, on, guard }) => state === from && on === branch.on && guard === null);
}

/** The most characters that fit beside an arrow. A longer reason is replaced with the name of the trigger. */
const MAX_LABEL = 30;

/** The usual reason for the transition, in a few words: 'a majority voted for it', 'election timeout'. */
export function edgeLabel({ from, branches }: RoleEdge): string {
  // Eventless transitions describe the normal course of the protocol, so they make the best label.
  const own = branches.find(({ state, on }) => roleOf(state) === from && on === 'always');
  const usual = mostCommon(branches);
  const branch = usual.length > 1 ? usual[0] : (own ?? usual[0]);
  if (branch === undefined) return '';
  const reason = reasonOf(branch);
  const isCommon = usual.every((other) => reasonOf(other) === reasonOf(usual[0] as Branch));
  return isCommon && reason !== '' && reason.length <= MAX_LABEL ? reason : triggerWords(branch);
}

/** The largest group of branches with the same guard. */
function mostCommon(branches: readonly Branch[]): readonly Branch[] {
  const groups = branches.map(({ guard }) => branches.filter((other) => other.guard === guard));
  return groups.reduce((largest, group) => (group.length > largest.length ? group : largest), []);
}

/** The first clause of the branch's description in the spec: 'a majority voted for it'. */
export function reasonOf({ why }: Branch): string {
  const [clause = ''] = why.split(/[,.:;](?:\s|$)/);
  const text = clause.replace(/^The server\b/, 'it').replace(/\bthis server\b/i, 'it');
  return text.charAt(0).toLowerCase() + text.slice(1);
}

/** The timer, guard or event of a branch, in words: 'election timeout', 'term is newer'. */
function triggerWords({ on, guard }: Branch): string {
  if (on.startsWith('after ')) return spacedName(on.slice('after '.length));
  return spacedName((guard ?? on).split(' && ')[0] ?? '');
}

/** 'majorityGranted' becomes 'majority granted'. */
export const spacedName = (name: string) =>
  name
    .replace(/^!\s*/, 'not ')
    .replace(/([a-z])([A-Z])/g, '$1 $2')
    .toLowerCase();

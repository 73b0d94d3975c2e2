/** The role, the term and the availability of a server at one moment. */

import type { Timeline } from '../timeline/timeline.ts';
import type { Period, Role } from './what-happened.ts';

export type ServerStatus = Pick<Period, 'role' | 'state' | 'term' | 'availability'>;

export function serverStatusAt(timeline: Timeline, server: string, moment: number): ServerStatus {
  const snapshot = timeline.snapshotAt(server, moment);
  const availability = timeline.availabilityAt(server, moment);
  const term = snapshot?.view?.currentTerm ?? 0;
  if (availability === 'down') return { ...downStatus, term };
  const role = roleOf(snapshot?.view?.role ?? '');
  return { role, state: role === 'other' ? stateText(snapshot?.value) : role, term, availability };
}

const roles: readonly string[] = ['follower', 'preCandidate', 'candidate', 'leader', 'halted'];
/** A cache by path: there are few paths, and every step looks one up. */
const known = new Map<string, Role>();

/** The role of a Raft server, from the path of its state: 'leader.supported.heartbeat'. */
export function roleOf(path: string): Role {
  const found = known.get(path);
  if (found !== undefined) return found;
  const [name = ''] = path.split('.', 1);
  const role = roles.includes(name) ? (name as Role) : 'other';
  known.set(path, role);
  return role;
}

/** A server that was down starts as a follower. */
export const downStatus = { role: 'follower', state: 'down', availability: 'down' } as const;

/** 'red.walk' for { red: 'walk' }. Parallel states are separated by commas. */
function stateText(value: unknown): string {
  if (typeof value !== 'object' || value === null) return String(value ?? '');
  return Object.entries(value)
    .map(([name, inner]) => [name, stateText(inner)].filter((part) => part !== '').join('.'))
    .join(', ');
}

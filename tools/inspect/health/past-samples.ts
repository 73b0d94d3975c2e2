/** Backfills the samples before the first poll from the last hour of history that each member keeps. */

import {
  HISTORY_STEP_MS,
  type PastRole,
  type PastValues,
} from '../../../runtime/server/api/pages/metrics/server-history.ts';
import type { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { type HealthSample, type MemberSample, NO_CONNECTION, RETENTION_MS } from './sample.ts';

export interface PastOfServer {
  readonly roles: readonly PastRole[];
  readonly values: readonly PastValues[];
}

/** Resolves with null if the server does not respond, or if its version keeps no history. */
export async function pastOf(
  client: ClusterClient,
  endpoint: string,
  timeoutMs: number,
): Promise<PastOfServer | null> {
  try {
    const response = await client.send(`${endpoint}/metrics?history`, {
      signal: AbortSignal.timeout(timeoutMs),
    });
    return (await response.json()) as PastOfServer;
  } catch {
    return null;
  }
}

/** What one server reports about one point in time. */
interface View {
  readonly id: string;
  readonly role: PastRole;
  readonly values: PastValues;
}

/** `pasts` is keyed by member ID. `first` is the first polled sample. */
export function pastSamples(
  first: HealthSample,
  pasts: ReadonlyMap<string, PastOfServer>,
): readonly HealthSample[] {
  const steps = RETENTION_MS / HISTORY_STEP_MS - 1;
  const times = Array.from({ length: steps }, (_, at) => first.timeMs - (steps - at) * HISTORY_STEP_MS);
  return times.flatMap((timeMs) => {
    const views = [...pasts].flatMap(([id, past]) => viewAt(id, past, timeMs) ?? []);
    return views.length === 0 ? [] : [sampleFrom(first, views, timeMs)];
  });
}

/** Null if the server was not running at that time. */
function viewAt(id: string, { roles, values }: PastOfServer, timeMs: number): View | null {
  const role = roles.findLast((each) => each.timeMs <= timeMs);
  const latest = values.findLast((each) => each.timeMs <= timeMs);
  const isRunning = latest !== undefined && timeMs - latest.timeMs < 2 * HISTORY_STEP_MS;
  return role === undefined || !isRunning ? null : { id, role, values: latest };
}

function sampleFrom(first: HealthSample, views: readonly View[], timeMs: number): HealthSample {
  const newest = views.reduce((one, other) => (other.role.term > one.role.term ? other : one));
  const { term } = newest.role;
  const leaderId = views.find(({ role }) => role.term === term && role.leaderId !== null)?.role.leaderId;
  const sum = (read: (values: PastValues) => number) =>
    views.reduce((total, { values }) => total + read(values), 0);
  const responses = views.flatMap(({ values }) => values.answerMs ?? []);
  return {
    ...first,
    timeMs,
    term,
    leader: first.members.find(({ id }) => id === leaderId)?.name ?? null,
    doneWrites: sum(({ doneWrites }) => doneWrites),
    failedWrites: sum(({ failedWrites }) => failedWrites),
    answerMs: responses.length === 0 ? null : Math.max(...responses),
    members: first.members.map((member) => memberFrom(member, views, leaderId ?? null)),
    resources: [],
    isStoreFull: views.some(({ values }) => values.isStoreFull),
  };
}

/**
 * The member's state at a past time. A restart erases a server's own history, so without one the member
 * counts as down only if all of its peers found it unreachable.
 */
function memberFrom(member: MemberSample, views: readonly View[], leaderId: string | null): MemberSample {
  const own = views.find(({ id }) => id === member.id);
  const isDown = own === undefined && views.every(({ role }) => role.unreachable.includes(member.id));
  const isCandidate = /candidate/i.test(own?.role.role ?? '');
  const role = member.isLearner
    ? 'learner'
    : member.id === leaderId
      ? 'leader'
      : isCandidate
        ? 'candidate'
        : 'follower';
  return {
    ...member,
    role: isDown ? 'down' : role,
    term: own?.role.term ?? (views[0] as View).role.term,
    reason: isDown ? NO_CONNECTION : null,
    lacksLeader: own !== undefined && leaderId !== null && own.role.leaderId !== leaderId,
    behindMs: null,
    learned: null,
    diskMs: own?.values.diskMs ?? null,
    networkMs: null,
    processor: own?.values.processor ?? null,
  };
}

/** Turns each poll of the servers into a sample. */

import { estimateP99Ms } from '../../../runtime/base/histogram.ts';
import { WRITES } from '../../../runtime/server/api/pages/metrics/server-history.ts';
import type { MemberResponse } from '../../lib/members/ask-server.ts';
import type { ClusterStatus, MemberStatus } from '../../lib/members/cluster-status.ts';
import { type Metrics, numberIn } from '../../lib/members/metrics-text.ts';
import { bucketsOf, increase, joinedBuckets } from './metric-changes.ts';
import {
  DOWN_MS,
  type HealthSample,
  type MemberRole,
  type MemberSample,
  REFUSED,
  type Resource,
} from './sample.ts';

const isWrite = ({ grpc_method = '' }: Readonly<Record<string, string>>) => WRITES.test(grpc_method);

/** The leader's last log index at a point in time. */
interface LogEnd {
  readonly timeMs: number;
  readonly index: number;
  readonly term: number;
}

export interface Poll {
  readonly status: ClusterStatus;
  /** By member ID. */
  readonly responses: ReadonlyMap<string, MemberResponse>;
  readonly isStoreFull: boolean;
  /** Expiry times, by endpoint. */
  readonly certificates: ReadonlyMap<string, number>;
}

/** A member is down only after this many missed polls: on a busy machine, responses and polls may be late. */
export const DOWN_POLLS = 3;
/** Replication lag is capped at this value. */
const REMEMBERED_MS = 10 * 60_000;

export class Sampler {
  /** The latest metrics of each member. They outlast missed polls, which a busy machine has in most pairs. */
  readonly #before = new Map<string, { readonly metrics: Metrics; readonly timeMs: number }>();
  #logEnds: LogEnd[] = [];
  /** The number of consecutive polls that each member has missed. */
  readonly #missed = new Map<string, number>();
  /** The last round-trip time to each member. Servers measure it less often than it is polled. */
  readonly #networkMs = new Map<string, number>();

  take({ status: polled, responses, isStoreFull, certificates }: Poll): HealthSample {
    const status = { ...polled, leader: leaderIn(polled) };
    const { timeMs, members } = status;
    const written = [...responses].flatMap(([id, response]) => this.#readingsOf(id, response, timeMs) ?? []);
    const count = (isDone: boolean) =>
      written.reduce(
        (sum, reading) =>
          sum +
          increase(
            reading,
            'grpc_server_handled_total',
            (labels) => isWrite(labels) && (labels.grpc_code === 'OK') === isDone,
          ) /
            reading.seconds,
        0,
      );
    this.#noteLog(status, responses);
    const sample = {
      timeMs,
      term: status.term,
      leader: status.leader,
      doneWrites: count(true),
      failedWrites: count(false),
      answerMs: estimateP99Ms(
        joinedBuckets(written.map((reading) => bucketsOf(reading, 'grpc_server_handling_seconds', isWrite))),
      ),
      members: members.map((member) => this.#memberSample(member, { status, responses, certificates })),
      resources: resourcesOf(members.map(({ id, name }) => [name, responses.get(id)?.metrics ?? new Map()])),
      isStoreFull,
      ...revisionIn(responses),
    };
    for (const [id, { metrics }] of responses)
      if (metrics.size > 0) this.#before.set(id, { metrics, timeMs });
    return sample;
  }

  /** The member's metrics beside its previous ones, and the time between them. Null if either is missing. */
  #readingsOf(id: string, response: MemberResponse | undefined, timeMs: number) {
    const before = this.#before.get(id);
    if (before === undefined || response === undefined) return null;
    const seconds = Math.max(0.001, (timeMs - before.timeMs) / 1000);
    return { before: before.metrics, after: response.metrics, seconds };
  }

  #memberSample(
    member: MemberStatus,
    { status, responses, certificates }: Omit<Poll, 'isStoreFull'>,
  ): MemberSample {
    const { id, own, silence, isLearner, lag } = member;
    const last = this.#logEnds.at(-1)?.index ?? 0;
    const readings = this.#readingsOf(id, responses.get(id), status.timeMs);
    const leaderId = status.members.find((each) => each.name === status.leader)?.id ?? '';
    // A new learner has no client URL until it has caught up, so only the leader knows whether it is up.
    const peers = responses.get(leaderId)?.metrics.get('raftchart_peer_reachable') ?? [];
    const isLearning = isLearner && peers.some(({ labels, value }) => labels.member === id && value === 1);
    return {
      name: nameOf(member, responses),
      id,
      address: member.endpoint?.replace(/^https?:\/\//, '') ?? '',
      role: this.#isDown(member) && !isLearning ? 'down' : roleOf(member, status.leader),
      isLearner,
      term: own?.term ?? status.term,
      reason: isLearning ? null : (silence?.reason ?? null),
      lacksLeader: lacksLeader(responses.get(id), leaderId),
      behindMs: this.#behindMs(member, status),
      learned: isLearner && lag !== null && last > 0 ? 1 - lag / last : null,
      diskMs: readings && estimateP99Ms(bucketsOf(readings, 'etcd_disk_wal_fsync_duration_seconds')),
      networkMs: this.#networkTo(id, {
        before: this.#before.get(leaderId)?.metrics,
        after: responses.get(leaderId)?.metrics,
      }),
      processor: readings && increase(readings, 'process_cpu_seconds_total') / readings.seconds,
      isDiskFull: own?.diskIsFull === true,
      certificateEndsMs: certificates.get(member.endpoint ?? '') ?? null,
    };
  }

  /** Counts missed polls, so it must be called exactly once per member and poll. */
  #isDown({ id, silence }: MemberStatus): boolean {
    const missed = silence === null ? 0 : (this.#missed.get(id) ?? 0) + 1;
    this.#missed.set(id, missed);
    // A refused connection is no late response: the process has exited.
    return silence?.reason === REFUSED || (missed >= DOWN_POLLS && (silence?.silentMs ?? 0) >= DOWN_MS);
  }

  #networkTo(
    id: string,
    { before, after }: { readonly before: Metrics | undefined; readonly after: Metrics | undefined },
  ) {
    if (before === undefined || after === undefined) return null;
    const name = 'etcd_network_peer_round_trip_time_seconds';
    const measured = estimateP99Ms(bucketsOf({ before, after }, name, ({ To }) => To === id));
    if (measured !== null) this.#networkMs.set(id, measured);
    return this.#networkMs.get(id) ?? null;
  }

  #noteLog({ timeMs, members, leader }: ClusterStatus, responses: ReadonlyMap<string, MemberResponse>): void {
    const id = members.find(({ name }) => name === leader)?.id ?? '';
    const index = numberIn(responses.get(id)?.metrics ?? new Map(), 'raftchart_last_log_index');
    const term = responses.get(id)?.term ?? 0;
    // Lag counts only while one leader responds: a new or stalled leader is no fault of its followers.
    this.#logEnds = this.#logEnds.filter((end) => end.term === term && timeMs - end.timeMs < REMEMBERED_MS);
    if (index !== null) this.#logEnds.push({ timeMs, index, term });
  }

  /** The member's replication lag as a time. Null for the leader itself, and if no leader responds. */
  #behindMs({ lag, name }: MemberStatus, { timeMs, leader }: ClusterStatus): number | null {
    const last = this.#logEnds.at(-1);
    if (lag === null || leader === name || last === undefined) return null;
    if (lag === 0) return 0;
    const index = last.index - lag;
    const at = this.#logEnds.findLastIndex((end) => end.index <= index);
    const [before, after] = [this.#logEnds[at], this.#logEnds[at + 1]];
    if (before === undefined || after === undefined) return timeMs - (this.#logEnds[0] as LogEnd).timeMs;
    // Interpolates, assuming that the leader appended entries at a constant rate between two polls.
    const share = (index - before.index) / (after.index - before.index);
    return timeMs - (before.timeMs + share * (after.timeMs - before.timeMs));
  }
}

/** Until their election timeout, followers still name a leader that has exited or stepped down. */
function leaderIn({ leader, members }: ClusterStatus): string | null {
  const { own = null, silence = null } = members.find(({ name }) => name === leader) ?? {};
  return silence?.reason === REFUSED || (own !== null && own.role !== 'leader') ? null : leader;
}

/** `leaderId` is '' if the cluster has no leader. */
const lacksLeader = (response: MemberResponse | undefined, leaderId: string) =>
  response !== undefined && leaderId !== '' && response.leaderId !== leaderId;

function revisionIn(responses: Poll['responses']): Pick<HealthSample, 'revision'> {
  const all = [...responses.values()].flatMap(({ revision }) => revision ?? []);
  return all.length === 0 ? {} : { revision: Math.max(...all) };
}

/** The member's name. A member that has never started has no name yet, so its peer address is used. */
function nameOf({ id, name }: MemberStatus, responses: Poll['responses']): string {
  if (name !== id) return name;
  const listed = [...responses.values()].flatMap(({ members }) => members).find((each) => each.id === id);
  return listed?.peerUrls?.[0]?.replace(/^https?:\/\//, '') ?? id;
}

function roleOf({ name, own, isLearner }: MemberStatus, leader: string | null): MemberRole {
  if (isLearner) return 'learner';
  if (leader === name) return 'leader';
  return /candidate/i.test(own?.role ?? '') ? 'candidate' : 'follower';
}

/** For each kind of resource, the usage of the member that is closest to its limit. */
export function resourcesOf(members: readonly (readonly [name: string, Metrics])[]): readonly Resource[] {
  const all = (kind: Resource['kind'], usedName: string, limitName: string): Resource[] =>
    members.flatMap(([member, metrics]) => {
      const [measured, limit] = [numberIn(metrics, usedName), numberIn(metrics, limitName)];
      const used = kind === 'disk' && measured !== null && limit !== null ? limit - measured : measured;
      return used === null || limit === null || limit === 0 ? [] : [{ kind, member, used, limit }];
    });
  const fullest = (resources: readonly Resource[]) =>
    resources.toSorted((one, other) => other.used / other.limit - one.used / one.limit).slice(0, 1);
  return [
    ...fullest(all('store', 'etcd_mvcc_db_total_size_in_bytes', 'etcd_server_quota_backend_bytes')),
    ...fullest(all('disk', 'raftchart_disk_free_bytes', 'raftchart_disk_size_bytes')),
    ...fullest(all('files', 'process_open_fds', 'process_max_fds')),
  ];
}

/** Polls the servers of a cluster. It remembers their endpoints and the times of their last responses. */

import type { FetchStatus, ListedMember, MemberResponse, NoResponse } from './ask-server.ts';
import type {
  ClusterStatus,
  FollowerProgress,
  MemberStatus,
  ServerStatus,
  Silence,
} from './cluster-status.ts';
import { type Metrics, numberIn } from './metrics-text.ts';

export interface WatcherOptions {
  readonly endpoints: readonly string[];
  /** True if the endpoints are defaults. An endpoint at which no server responds then causes no warning. */
  readonly areGuessed: boolean;
  readonly fetchStatus: FetchStatus;
  readonly nowMs: () => number;
}

/** No server has responded yet. */
export interface NoServer {
  /** By endpoint. */
  readonly reasons: ReadonlyMap<string, NoResponse>;
}

/** The results of one poll, by endpoint. */
type Results = ReadonlyMap<string, MemberResponse | NoResponse>;

const isResponse = (result: MemberResponse | NoResponse): result is MemberResponse => 'memberId' in result;

export class ClusterWatcher {
  readonly #options: WatcherOptions;
  readonly #beginMs: number;
  /** The endpoint at which each member has responded, by its id. */
  readonly #endpoints = new Map<string, string>();
  readonly #lastResponsesMs = new Map<string, number>();
  /**
   * The newest member list. It is kept between polls, so that a member is polled even if all others are down.
   */
  #members: readonly ListedMember[] = [];
  #clusterId: string | null = null;
  #term = 0;

  constructor(options: WatcherOptions) {
    this.#options = options;
    this.#beginMs = options.nowMs();
  }

  /** Polls all servers. Returns NoServer only until the first response has arrived. */
  async poll(): Promise<ClusterStatus | NoServer> {
    const results = await this.#pollAll();
    const timeMs = this.#options.nowMs();
    const notes: string[] = [];
    const responses = this.#responsesOfCluster(results, notes);
    for (const { memberId } of responses.values()) this.#lastResponsesMs.set(memberId, timeMs);
    if (this.#clusterId === null) return { reasons: results as ReadonlyMap<string, NoResponse> };
    const newest = newestOf([...responses.values()]);
    if (newest !== null) this.#members = newest.members;
    const { leaderId, leader } = leaderOf([...responses.values()]);
    this.#term = Math.max(this.#term, ...[...responses.values()].map(({ term }) => term));
    const members = this.#members.map((member) => {
      const response = [...responses.values()].find(({ memberId }) => memberId === member.id) ?? null;
      return this.#memberStatus(member, { response, leader, results, timeMs });
    });
    members.sort((one, other) => one.name.localeCompare(other.name, 'en', { numeric: true }));
    return {
      timeMs,
      clusterId: this.#clusterId,
      term: this.#term,
      leader: members.find(({ id }) => id === leaderId)?.name ?? leaderId,
      members,
      notes: [...notes, ...this.#unknownEndpoints(results, responses)],
    };
  }

  /** Polls all known endpoints, and then any other members that the responses list. */
  async #pollAll(): Promise<Results> {
    const results = new Map<string, MemberResponse | NoResponse>();
    for (let pending = this.#knownEndpoints(); pending.length > 0; pending = this.#newEndpoints(results)) {
      const responses = await Promise.all(pending.map((endpoint) => this.#options.fetchStatus(endpoint)));
      for (const [i, response] of responses.entries()) results.set(pending[i] as string, response);
    }
    return results;
  }

  #knownEndpoints(): readonly string[] {
    return [...new Set([...this.#options.endpoints, ...this.#endpoints.values()])];
  }

  /** The endpoints of members that have not responded, except those already tried in this poll. */
  #newEndpoints(results: Results): readonly string[] {
    const responses = [...results.values()].filter(isResponse);
    const present = new Set(responses.map(({ memberId }) => memberId));
    const listed = [...this.#members, ...responses.flatMap(({ members }) => members)];
    const missing = listed.filter(({ id }) => !present.has(id));
    const urls = missing.flatMap(({ clientUrls }) => clientUrls.map(withoutSlash));
    return [...new Set(urls)].filter((url) => !results.has(url));
  }

  /**
   * One response per member of this cluster, by endpoint. The first response decides which cluster is shown.
   */
  #responsesOfCluster(results: Results, notes: string[]): ReadonlyMap<string, MemberResponse> {
    const responses = new Map<string, MemberResponse>();
    const present = new Set<string>();
    for (const [endpoint, response] of results) {
      if (!isResponse(response)) continue;
      this.#clusterId ??= response.clusterId;
      if (response.clusterId !== this.#clusterId)
        notes.push(`${endpoint} belongs to another cluster, ${response.clusterId}, and is not shown.`);
      else if (!present.has(response.memberId)) {
        present.add(response.memberId);
        responses.set(endpoint, response);
        this.#endpoints.set(response.memberId, endpoint);
      }
    }
    return responses;
  }

  #memberStatus(member: ListedMember, poll: MemberPoll): MemberStatus {
    const { id, isLearner } = member;
    const { response, leader } = poll;
    const endpoint = this.#endpoints.get(id) ?? member.clientUrls.map(withoutSlash)[0] ?? null;
    const followed = leader === null ? null : followerProgress(leader.metrics, id);
    return {
      id,
      name: member.name === '' ? id : member.name,
      endpoint,
      isLearner,
      own: response === null ? null : serverStatus(response),
      silence: response === null ? this.#silence(id, endpoint, poll) : null,
      lag: lagOf(response, leader, followed),
      followed,
    };
  }

  #silence(id: string, endpoint: string | null, { results, timeMs }: MemberPoll): Silence {
    const lastMs = this.#lastResponsesMs.get(id);
    const result = endpoint === null ? undefined : results.get(endpoint);
    const reason = result === undefined ? 'its address is unknown' : reasonOf(result);
    return { silentMs: timeMs - (lastMs ?? this.#beginMs), hasAnswered: lastMs !== undefined, reason };
  }

  /** Warnings about endpoints that belong to no member. */
  #unknownEndpoints(results: Results, responses: ReadonlyMap<string, MemberResponse>): readonly string[] {
    const members = new Set(this.#members.map(({ id }) => id));
    const removed = [...responses]
      .filter(([, { memberId }]) => !members.has(memberId))
      .map(
        ([endpoint, { memberId }]) =>
          `The server at ${endpoint} has the id ${memberId}, but is not a member.`,
      );
    if (this.#options.areGuessed) return removed;
    const urls = this.#members.flatMap(({ clientUrls }) => clientUrls.map(withoutSlash));
    const known = new Set([...urls, ...this.#endpoints.values()]);
    const silent = this.#options.endpoints.flatMap((endpoint) => {
      const result = results.get(endpoint);
      if (result === undefined || isResponse(result) || known.has(endpoint)) return [];
      return [`${endpoint} does not answer (${result.reason}), and is not the address of a member.`];
    });
    return [...removed, ...silent];
  }
}

interface MemberPoll {
  /** The member's own response. */
  readonly response: MemberResponse | null;
  /** The leader's response. */
  readonly leader: MemberResponse | null;
  readonly results: Results;
  readonly timeMs: number;
}

const withoutSlash = (url: string) => url.replace(/\/$/, '');

const reasonOf = (result: MemberResponse | NoResponse) =>
  isResponse(result) ? `its address belongs to another member, ${result.memberId}` : result.reason;

/** The response with the highest commit index, because it has the newest list of members. */
function newestOf(responses: readonly MemberResponse[]): MemberResponse | null {
  return responses.reduce<MemberResponse | null>(
    (newest, response) => (newest === null || response.commitIndex > newest.commitIndex ? response : newest),
    null,
  );
}

/**
 * The leader of the highest term in which any server knows one. `leader` is the leader's own response, or
 * null if the leader is unreachable or has stepped down.
 */
function leaderOf(responses: readonly MemberResponse[]): {
  readonly leaderId: string | null;
  readonly leader: MemberResponse | null;
} {
  const withLeader = responses.filter(({ leaderId }) => leaderId !== null);
  const term = Math.max(...withLeader.map((response) => response.term));
  const leaderId = withLeader.find((response) => response.term === term)?.leaderId ?? null;
  return { leaderId, leader: responses.find((response) => isLeader(response, leaderId)) ?? null };
}

const isLeader = ({ memberId, leaderId }: MemberResponse, known: string | null) =>
  memberId === known && leaderId === known;

function serverStatus({
  memberId,
  leaderId,
  term,
  commitIndex,
  lastApplied,
  metrics,
}: MemberResponse): ServerStatus {
  const diskFull = numberIn(metrics, 'raftchart_disk_full');
  const { role, state = null } = metrics.get('raftchart_role')?.[0]?.labels ?? {};
  return {
    role: role ?? (leaderId === memberId ? 'leader' : 'follower'),
    state,
    term,
    firstLogIndex: numberIn(metrics, 'raftchart_first_log_index'),
    lastLogIndex: numberIn(metrics, 'raftchart_last_log_index'),
    commitIndex,
    lastApplied,
    diskIsFull: diskFull === null ? null : diskFull !== 0,
    build: metrics.get('raftchart_build_info')?.[0]?.labels.version ?? null,
    version: numberIn(metrics, 'raftchart_cluster_version'),
  };
}

function followerProgress(metrics: Metrics, id: string): FollowerProgress | null {
  const sampleOf = (name: string) =>
    metrics.get(`raftchart_follower_${name}`)?.find(({ labels }) => labels.member === id);
  const progress = sampleOf('progress')?.labels.progress;
  if (progress === undefined) return null;
  const numberOf = (name: string) => sampleOf(name)?.value ?? 0;
  return {
    progress,
    nextIndex: numberOf('next_index'),
    matchIndex: numberOf('match_index'),
    inFlightMessages: numberOf('in_flight_messages'),
    inFlightBytes: numberOf('in_flight_bytes'),
  };
}

/**
 * Computes the lag from the leader's metrics alone, because they were sampled at one instant. If the leader
 * does not report a match index (etcd does not), falls back to the difference of the two commit indexes.
 */
function lagOf(
  response: MemberResponse | null,
  leader: MemberResponse | null,
  followed: FollowerProgress | null,
): number | null {
  if (leader === null || leader === response) return null;
  const last = numberIn(leader.metrics, 'raftchart_last_log_index');
  if (last !== null && followed !== null) return last - followed.matchIndex;
  return response === null ? null : Math.max(leader.commitIndex - response.commitIndex, 0);
}

/** Asks one server for its status, its members and its metrics. */

import { z } from 'zod';
import { asksForLogin, tokenOf } from './login.ts';
import { type Metrics, metricsIn } from './metrics-text.ts';

export interface ListedMember {
  /** In hexadecimal, as etcdctl prints it. */
  readonly id: string;
  /** Empty until the member has started for the first time. */
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly peerUrls?: readonly string[];
  readonly isLearner: boolean;
}

export interface ServerAnswer {
  readonly clusterId: string;
  readonly memberId: string;
  /** Null if the server knows no leader. */
  readonly leaderId: string | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** Of the store. */
  readonly revision?: number;
  readonly members: readonly ListedMember[];
  /** Empty if the server has no page with metrics. */
  readonly metrics: Metrics;
}

export interface NoAnswer {
  /** A short reason, without a full stop. */
  readonly reason: string;
}

/** Never rejects. */
export type AskServer = (endpoint: string) => Promise<ServerAnswer | NoAnswer>;

/** The JSON gateway sends 64-bit numbers as strings, and omits zeros. */
const long = z.union([z.string().regex(/^\d+$/), z.number()]).default('0');
const id = long.transform((text) => BigInt(text).toString(16));
const index = long.transform(Number);
const status = z.object({
  header: z.object({ cluster_id: id, member_id: id, revision: index }),
  leader: id,
  raftTerm: index,
  raftIndex: index,
  raftAppliedIndex: index,
});
const memberList = z.object({
  members: z
    .array(
      z.object({
        ID: id,
        name: z.string().default(''),
        clientURLs: z.array(z.string()).default([]),
        peerURLs: z.array(z.string()).default([]),
        isLearner: z.boolean().default(false),
      }),
    )
    .default([]),
});

const INVALID_TOKEN = 'status 401';

const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'connection refused',
  ECONNRESET: 'connection lost',
  UND_ERR_SOCKET: 'connection lost',
  ENOTFOUND: 'unknown host name',
  EHOSTUNREACH: 'host unreachable',
  ENETUNREACH: 'network unreachable',
};

/** @param user As `name:password`, if the cluster has users. Any user will do. */
export function askServer(timeoutMs: number, user: string | null = null): AskServer {
  /** One login serves all servers. */
  let login: Promise<string> | undefined;
  const forgetLogin = (thrown: unknown): never => {
    login = undefined;
    throw thrown;
  };
  return async (endpoint) => {
    const signal = AbortSignal.timeout(timeoutMs);
    try {
      if (user !== null) login ??= tokenOf(endpoint, user, signal).catch(forgetLogin);
      const headers = login === undefined ? {} : { authorization: await login };
      const [statusJson, listJson, metrics] = await Promise.all([
        post(`${endpoint}/v3/maintenance/status`, headers, signal),
        post(`${endpoint}/v3/cluster/member/list`, headers, signal),
        metricsAt(endpoint, signal),
      ]);
      return answerOf(status.parse(statusJson), memberList.parse(listJson), metrics);
    } catch (thrown) {
      const reason = reasonOf(thrown, timeoutMs);
      if (reason.startsWith(INVALID_TOKEN)) login = undefined;
      return { reason };
    }
  };
}

function answerOf(
  { header, leader, raftTerm, raftIndex, raftAppliedIndex }: z.infer<typeof status>,
  { members }: z.infer<typeof memberList>,
  metrics: Metrics,
): ServerAnswer {
  return {
    clusterId: header.cluster_id,
    memberId: header.member_id,
    leaderId: leader === '0' ? null : leader,
    term: raftTerm,
    commitIndex: raftIndex,
    lastApplied: raftAppliedIndex,
    revision: header.revision,
    members: members.map(({ ID, name, clientURLs, peerURLs, isLearner }) => ({
      id: ID,
      name,
      clientUrls: clientURLs,
      peerUrls: peerURLs,
      isLearner,
    })),
    metrics,
  };
}

async function post(url: string, headers: Record<string, string>, signal: AbortSignal): Promise<unknown> {
  const response = await fetch(url, { method: 'POST', headers, body: '{}', signal });
  if (response.ok) return response.json();
  const text = await response.text();
  if (asksForLogin(text)) throw new Error('the cluster has users, and needs a login');
  throw new Error(`status ${response.status} for ${url.slice(url.indexOf('/v3/'))}`);
}

async function metricsAt(endpoint: string, signal: AbortSignal): Promise<Metrics> {
  const response = await fetch(`${endpoint}/metrics`, { signal });
  if (response.ok) return metricsIn(await response.text());
  await response.body?.cancel();
  return new Map();
}

export function reasonOf(thrown: unknown, timeoutMs: number): string {
  if (thrown instanceof z.ZodError || thrown instanceof SyntaxError) return "no server with etcd's API";
  if (!(thrown instanceof Error)) return String(thrown);
  if (thrown.name === 'TimeoutError') return `no answer within ${timeoutMs / 1000} s`;
  const { cause } = thrown;
  if (!(cause instanceof Error)) return thrown.message;
  const code = 'code' in cause ? String(cause.code) : '';
  return reasons[code] ?? (cause.message === '' ? code : cause.message);
}

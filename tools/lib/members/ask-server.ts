/** Fetches the status, the member list and the metrics of one server. */

import { z } from 'zod';
import {
  ClusterClient,
  reasonOf,
  ServerRefusalError,
} from '../../../runtime/server/command-line/client/cluster-client.ts';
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

export interface MemberResponse {
  readonly clusterId: string;
  readonly memberId: string;
  /** Null if the server knows no leader. */
  readonly leaderId: string | null;
  readonly term: number;
  readonly commitIndex: number;
  readonly lastApplied: number;
  /** The revision of the key-value store. */
  readonly revision?: number;
  readonly members: readonly ListedMember[];
  /** Empty if the server does not serve /metrics. */
  readonly metrics: Metrics;
}

export interface NoResponse {
  /** A short reason, without a full stop. */
  readonly reason: string;
  /** True if the server is up, but authentication is required, was rejected, or needs a leader. */
  readonly isRejected?: true;
}

/** Never rejects. */
export type FetchStatus = (endpoint: string) => Promise<MemberResponse | NoResponse>;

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

/** If authentication is enabled, `client` may authenticate as any user. */
export function statusFetcher(timeoutMs: number, client = new ClusterClient()): FetchStatus {
  return async (endpoint) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const call = { body: {}, signal };
    // /metrics needs no authentication, so it is available even without a leader.
    const metrics = client
      .send(`${endpoint}/metrics`, { signal })
      .then(metricsOf)
      .catch((): Metrics => new Map());
    try {
      // The first request obtains the auth token that the second one reuses.
      const own = status.parse(await client.json(endpoint, '/v3/maintenance/status', call));
      const list = await client.json(endpoint, '/v3/cluster/member/list', call);
      return responseOf(own, memberList.parse(list), await metrics);
    } catch (thrown) {
      const isRejected = thrown instanceof ServerRefusalError && [400, 401, 403].includes(thrown.status);
      if (!isRejected && (await metrics).get('etcd_server_has_leader')?.[0]?.value === 0)
        return {
          reason:
            `${endpoint} runs but has no leader; start a majority of the servers, or all of them if the ` +
            `cluster is new (${endpoint}/readyz then names the missing ones)`,
          isRejected: true,
        };
      return { reason: reasonOf(thrown, timeoutMs), ...(isRejected ? { isRejected } : {}) };
    }
  };
}

function responseOf(
  { header, leader, raftTerm, raftIndex, raftAppliedIndex }: z.infer<typeof status>,
  { members }: z.infer<typeof memberList>,
  metrics: Metrics,
): MemberResponse {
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

async function metricsOf(response: Response): Promise<Metrics> {
  if (response.ok) return metricsIn(await response.text());
  await response.body?.cancel();
  return new Map();
}

/** Polls the status and metrics of a cluster's servers. */

import { ClusterClient } from '../../../runtime/server/command-line/client/cluster-client.ts';
import { type MemberResponse, statusFetcher } from '../../lib/members/ask-server.ts';
import type { ClusterStatus } from '../../lib/members/cluster-status.ts';
import { ClusterWatcher } from '../../lib/members/cluster-watcher.ts';
import { Certificates } from './certificate-expiry.ts';
import { POLL_TIMEOUT_MS, type Poller } from './health-watch.ts';
import { pastOf, pastSamples } from './past-samples.ts';
import type { HealthSample } from './sample.ts';
import { Sampler } from './sampler.ts';

export class ServerPoller implements Poller {
  readonly #client: ClusterClient;
  readonly #watcher: ClusterWatcher;
  readonly #sampler = new Sampler();
  readonly #certificates = new Certificates();
  readonly #responses = new Map<string, MemberResponse>();
  /** The endpoint of a member that responded to the latest poll. */
  #endpoint: string | undefined;
  #isFirst = true;
  /** Keeps its last value while no member responds. */
  #isStoreFull = false;

  constructor(endpoints: readonly string[], client = new ClusterClient()) {
    this.#client = client;
    const fetchStatus = statusFetcher(POLL_TIMEOUT_MS, client);
    this.#watcher = new ClusterWatcher({
      endpoints,
      areGuessed: false,
      nowMs: Date.now,
      fetchStatus: async (endpoint) => {
        const response = await fetchStatus(endpoint);
        if ('memberId' in response) this.#responses.set(response.memberId, response);
        return response;
      },
    });
  }

  async poll(): Promise<readonly HealthSample[]> {
    this.#responses.clear();
    const alarm = this.#endpoint === undefined ? null : hasNoSpace(this.#client, this.#endpoint);
    const status = await this.#watcher.poll();
    if (!('members' in status)) return [];
    const endpoints = status.members.flatMap(({ own, endpoint }) => (own === null ? [] : (endpoint ?? [])));
    this.#endpoint = endpoints[0];
    const isStoreFull = (await alarm) ?? this.#isStoreFull;
    this.#isStoreFull = isStoreFull;
    this.#certificates.fetch(endpoints);
    const certificates = this.#certificates.endsMs;
    const sample = this.#sampler.take({ status, responses: this.#responses, isStoreFull, certificates });
    const before = this.#isFirst ? await backfill(this.#client, sample, status) : [];
    this.#isFirst = false;
    return [...before, sample];
  }
}

/** Fetches the history from before the inspector started. */
async function backfill(
  client: ClusterClient,
  sample: HealthSample,
  { members }: ClusterStatus,
): Promise<readonly HealthSample[]> {
  const pasts = await Promise.all(
    members.map(async ({ id, endpoint, own }) => {
      const past = own === null || endpoint === null ? null : await pastOf(client, endpoint, POLL_TIMEOUT_MS);
      return past === null ? [] : [[id, past] as const];
    }),
  );
  return pastSamples(sample, new Map(pasts.flat()));
}

/** Uses /health because, unlike the alarm list, it needs no authentication. Null: no response. */
async function hasNoSpace(client: ClusterClient, endpoint: string): Promise<boolean | null> {
  try {
    const response = await client.send(`${endpoint}/health?serializable=true`, {
      signal: AbortSignal.timeout(POLL_TIMEOUT_MS),
    });
    return (await response.text()).includes('NOSPACE');
  } catch {
    return null;
  }
}

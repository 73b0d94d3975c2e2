/** Polls the health endpoints of a cluster's hosts. */

import { visibleText } from '../../../../runtime/base/visible-text.ts';
import type { HostHealth } from '../../../../runtime/node/metrics/host-health.ts';
import { ClusterClient } from '../../../../runtime/server/command-line/client/cluster-client.ts';
import { fetchHostHealth, type NoHost } from '../../../lib/members/ask-host.ts';
import { POLL_TIMEOUT_MS, type Poller } from '../health-watch.ts';
import type { HealthSample } from '../sample.ts';
import { HostSampler } from './host-sampler.ts';

/** Longer than for later polls, because the first request of a process also has to load the HTTP client. */
const FIRST_POLL_TIMEOUT_MS = 5000;
const HOW_TO_SERVE = 'Pass the URLs at which your application serves `hostHealth(host)`, one per host.';

export class HostPoller implements Poller {
  readonly #urls: readonly string[];
  readonly #client: ClusterClient;
  readonly #sampler = new HostSampler();
  #history: string | undefined;
  #hasAnswer = false;

  constructor(urls: readonly string[], client = new ClusterClient()) {
    this.#client = client;
    this.#urls = urls;
  }

  async poll(): Promise<readonly HealthSample[]> {
    const answers = await pollAll(this.#client, this.#urls, POLL_TIMEOUT_MS);
    for (const [url, answer] of answers) {
      if ('reason' in answer) continue;
      this.#hasAnswer = true;
      this.#history ??= answer.history;
      if (answer.history !== undefined && answer.history !== this.#history)
        answers.set(url, { reason: 'a host of another cluster has its address', isOtherPage: true });
    }
    return this.#hasAnswer ? [this.#sampler.take(Date.now(), answers)] : [];
  }
}

/**
 * Checks the URLs at startup, and resolves with a warning for each host that does not respond. Rejects, with
 * the reason and the fix, if a URL is wrong or if no host responds.
 */
export async function checkHosts(
  urls: readonly string[],
  client = new ClusterClient(),
): Promise<readonly string[]> {
  const hosts = new Map<string, HostHealth>();
  const silent: string[] = [];
  for (const [url, answer] of await pollAll(client, urls, FIRST_POLL_TIMEOUT_MS)) {
    if (!('reason' in answer)) {
      checkCompatible(hosts, url, answer);
      hosts.set(url, answer);
    } else if (answer.isOtherPage) throw new Error(`Cannot show ${url}: ${answer.reason}. ${HOW_TO_SERVE}`);
    else silent.push(`${url} does not respond (${answer.reason}).`);
  }
  if (hosts.size > 0) return silent;
  throw new Error(`Cannot show any host: ${silent.join(' ')} Check that they are running. ${HOW_TO_SERVE}`);
}

function checkCompatible(
  hosts: ReadonlyMap<string, HostHealth>,
  url: string,
  { id, history }: HostHealth,
): void {
  for (const [otherUrl, other] of hosts) {
    const because = (reason: string) =>
      new Error(visibleText(`Cannot show ${otherUrl} with ${url}: ${reason}`));
    if (history !== undefined && other.history !== undefined && other.history !== history)
      throw because(
        `${other.id} and ${id} belong to different clusters. Name the hosts of one ` +
          'cluster, and start another inspector for the others, with --port.',
      );
    if (other.id === id) throw because(`both are the host ${id}. Name each host once.`);
  }
}

async function pollAll(
  client: ClusterClient,
  urls: readonly string[],
  timeoutMs: number,
): Promise<Map<string, HostHealth | NoHost>> {
  return new Map(
    await Promise.all(urls.map(async (url) => [url, await fetchHostHealth(client, url, timeoutMs)] as const)),
  );
}

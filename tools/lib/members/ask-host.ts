/** Fetches the `hostHealth` document from a multi-group host. */

import { z } from 'zod';
import { HOST_HEALTH, type HostHealth } from '../../../runtime/node/metrics/host-health.ts';
import { type ClusterClient, reasonOf } from '../../../runtime/server/command-line/client/cluster-client.ts';
import type { NoResponse } from './ask-server.ts';

export interface NoHost extends NoResponse {
  /** True if the URL responded, but not with a `hostHealth` document that this version can read. */
  readonly isOtherPage: boolean;
}

const names = z.array(z.string());
const heading = z.object({ format: z.literal(HOST_HEALTH.format), version: z.number() });
const health = z.object({
  format: z.literal(HOST_HEALTH.format),
  version: z.literal(HOST_HEALTH.version),
  id: z.string(),
  history: z.string().optional(),
  hosts: z.array(z.object({ id: z.string(), isReachable: z.boolean() })),
  removed: names,
  groups: z.array(
    z.object({
      name: z.string(),
      voters: z.array(names),
      term: z.number(),
      leaderId: z.string().nullable(),
      commitIndex: z.number(),
      openRequests: z.number(),
    }),
  ),
  parts: z.array(
    z.object({
      group: z.string(),
      table: z.string(),
      members: names,
      copies: z.number().exactOptional(),
      keys: z.union([z.number(), z.object({ from: z.string(), to: z.string().nullable() })]),
    }),
  ),
  isDiskFull: z.boolean(),
  metrics: z.string(),
});

/** Never rejects. */
export async function fetchHostHealth(
  client: ClusterClient,
  url: string,
  timeoutMs: number,
): Promise<HostHealth | NoHost> {
  try {
    const response = await client.send(url, { signal: AbortSignal.timeout(timeoutMs) });
    const text = await response.text();
    // A 5xx status may come from a proxy in front of a host that is down.
    const isOtherPage = response.status < 500;
    return response.ok
      ? healthIn(text)
      : { reason: `it answers with status ${response.status}`, isOtherPage };
  } catch (thrown) {
    return { reason: reasonOf(thrown, timeoutMs), isOtherPage: false };
  }
}

function healthIn(text: string): HostHealth | NoHost {
  const json = parsed(text);
  const { data } = health.safeParse(json);
  if (data !== undefined) return data;
  const version = heading.safeParse(json).data?.version ?? HOST_HEALTH.version;
  const reason =
    version === HOST_HEALTH.version
      ? 'its answer is not the text of hostHealth'
      : `its answer has version ${version} of the format, and this inspector reads version ${HOST_HEALTH.version}`;
  return { reason, isOtherPage: true };
}

function parsed(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

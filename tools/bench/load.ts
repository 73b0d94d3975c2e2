/** Runs clients that always have one request in flight each (closed-loop load). */

export interface LoadFigures {
  readonly clients: number;
  readonly putsPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The number of failed requests. The result is valid only if it is 0. */
  readonly failed: number;
  /** The number of requests that were sent, if the client counts them. */
  readonly requests?: number;
}

export interface LoadOptions {
  readonly clients: number;
  readonly warmupMs: number;
  readonly durationMs: number;
  /** Limits the rate of all clients together. Default: no limit. */
  readonly perSecond?: number;
}

const toHundredths = (number: number) => Math.round(number * 100) / 100;

function percentile(sorted: Float64Array, share: number): number {
  return toHundredths(sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * share))] ?? 0);
}

/** Sends a request of a client, and calls `onResponse` once. `failure` is null if the request succeeded. */
export type Send = (client: number, onResponse: (failure: Error | null) => void) => void;

/**
 * Each client sends its next request when the previous one completes. A request counts if it completes after
 * the warm-up, even if it started earlier. Otherwise throughput would be short by one request per client.
 */
export function runLoad(options: LoadOptions, send: Send): Promise<LoadFigures> {
  const start = performance.now();
  const spacingMs = 1000 / (options.perSecond ?? Number.POSITIVE_INFINITY);
  const begin = start + options.warmupMs;
  const end = begin + options.durationMs;
  const latencies: number[] = [];
  let failed = 0;
  let running = options.clients;
  return new Promise((resolve) => {
    const startClient = (client: number) => {
      let sentMs = 0;
      let dueMs = start + client * spacingMs;
      const sendNow = () => {
        sentMs = performance.now();
        dueMs += options.clients * spacingMs;
        send(client, onResponse);
      };
      const sendWhenDue = (now: number) => (dueMs <= now ? sendNow() : void setTimeout(sendNow, dueMs - now));
      const onResponse = (failure: Error | null) => {
        const now = performance.now();
        if (failure !== null) failed += 1;
        else if (now >= begin && now <= end) latencies.push(now - sentMs);
        if (Math.max(now, dueMs) < end) return sendWhenDue(now);
        running -= 1;
        if (running === 0) resolve(figuresOf(options, latencies, failed));
      };
      sendWhenDue(start);
    };
    for (let client = 0; client < options.clients; client += 1) startClient(client);
  });
}

/** `latencies` are in milliseconds, and cover the requests that completed within the measured interval. */
function figuresOf(options: LoadOptions, latencies: readonly number[], failed: number): LoadFigures {
  const sorted = Float64Array.from(latencies).sort();
  return {
    clients: options.clients,
    putsPerSecond: Math.round((latencies.length * 1000) / options.durationMs),
    p50Ms: percentile(sorted, 0.5),
    p99Ms: percentile(sorted, 0.99),
    failed,
  };
}

/** Load results, plus the servers' CPU time per request. */
export interface MeasuredLoad extends LoadFigures {
  /** CPU time of the leader per request, summed over all its threads. */
  readonly leaderMicroseconds: number;
  /** CPU time of a follower per request, averaged over the followers. */
  readonly followerMicroseconds: number;
}

/**
 * Runs the load twice: to warm up, and to measure. `processorMicroseconds` returns the CPU time of each
 * server since its start, the leader first.
 */
export async function measureLoad(
  options: LoadOptions,
  run: (options: LoadOptions) => Promise<LoadFigures>,
  cpuMicroseconds: () => Promise<readonly number[]>,
): Promise<MeasuredLoad> {
  const { clients, warmupMs, durationMs } = options;
  await run({ ...options, warmupMs: 0, durationMs: warmupMs });
  const before = await cpuMicroseconds();
  const figures = await run({ ...options, warmupMs: 0 });
  const after = await cpuMicroseconds();
  // Unless the rate is limited, each client's last request completes after the measured interval. The
  // throughput omits it, but the CPU time includes it.
  const late = options.perSecond === undefined ? clients : 0;
  const requests = figures.requests ?? (figures.putsPerSecond * durationMs) / 1000 + late;
  const [leader = 0, ...followers] = after.map((time, at) => (time - (before[at] ?? 0)) / requests);
  const ofFollowers = followers.reduce((sum, time) => sum + time, 0);
  return { ...figures, leaderMicroseconds: leader, followerMicroseconds: ofFollowers / followers.length };
}

/** Returns the median, or 0 for an empty list. */
export function median(figures: readonly number[]): number {
  return [...figures].sort((one, other) => one - other)[figures.length >> 1] ?? 0;
}

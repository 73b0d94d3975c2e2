/**
 * Estimates each server's clock offset from the messages between servers, as NTP does: a message is received
 * after it was sent, so the fastest one in each direction bounds the offset.
 */

/** By link: the shortest apparent transit time, measured with the clocks of sender and receiver. */
export type FastestMs = ReadonlyMap<string, number>;

export const linkOf = (from: string, to: string) => `${from} ${to}`;

/** Clocks within this distance count as equal. */
const EQUAL_MS = 50;

/** The clock offset of each server, in milliseconds. Null if no messages connect it to the others. */
export type ClocksAhead = ReadonlyMap<string, number | null>;

export function clocksAhead(servers: readonly string[], fastest: FastestMs): ClocksAhead {
  const ahead = largestGroup(servers, fastest);
  const reference = mostCommon([...ahead.values()]);
  return new Map(
    servers.map((server) => {
      const known = ahead.get(server);
      return [server, known === undefined ? null : known - reference];
    }),
  );
}

/** The offsets of the servers that messages connect with `first`, relative to its clock. */
function offsetsFrom(first: string, servers: readonly string[], fastest: FastestMs): Map<string, number> {
  const ahead = new Map<string, number>();
  const follow = (server: string, aheadMs: number) => {
    ahead.set(server, aheadMs);
    for (const other of servers) {
      const difference = differenceMs(server, other, fastest);
      if (difference !== null && !ahead.has(other)) follow(other, aheadMs + difference);
    }
  };
  follow(first, 0);
  return ahead;
}

/** True if messages connect all servers, directly or indirectly. */
export const isLinked = (servers: readonly string[], fastest: FastestMs) =>
  largestGroup(servers, fastest).size === servers.length;

function largestGroup(servers: readonly string[], fastest: FastestMs): ReadonlyMap<string, number> {
  const groups = servers.map((server) => offsetsFrom(server, servers, fastest));
  return groups.reduce((one, other) => (other.size > one.size ? other : one), new Map());
}

/**
 * How far the clock of `other` is ahead of that of `one`. 0 if no message arrives before it was sent, so that
 * no correction is needed. Null if they have not exchanged messages, or if the offset is not constant.
 */
function differenceMs(one: string, other: string, fastest: FastestMs): number | null {
  const [there, back] = [fastest.get(linkOf(one, other)), fastest.get(linkOf(other, one))];
  if (there === undefined || back === undefined || there + back < -EQUAL_MS) return null;
  return there >= 0 && back >= 0 ? 0 : (there - back) / 2;
}

/** The offset that is closest to the most other offsets. Its clock becomes the reference for all servers. */
function mostCommon(all: readonly number[]): number {
  const agreeing = (one: number) => all.filter((other) => Math.abs(one - other) < EQUAL_MS).length;
  return all.reduce((best, one) => (agreeing(one) > agreeing(best) ? one : best), all[0] ?? 0);
}

/** Smaller offsets are corrected without a warning. */
const MIN_REPORTED_MS = 10;

/** The warning about clock skew, or null. */
export function clockWarning(clocks: ClocksAhead): string | null {
  const known = [...clocks].flatMap(([server, ms]) => (ms === null ? [] : [{ server, ms }]));
  const wrong = known.filter(({ ms }) => Math.abs(ms) >= MIN_REPORTED_MS);
  const sentences = wrong.map(
    ({ server, ms }) =>
      `The clock of ${server} is ${durationText(Math.abs(ms))} ${ms > 0 ? 'ahead' : 'behind'}; its times were corrected.`,
  );
  const unknown = [...clocks.keys()].filter((server) => clocks.get(server) === null);
  if (unknown.length > 0)
    sentences.push(
      `No messages link ${unknown.join(' and ')} with the other servers, so the order of their steps is a guess.`,
    );
  return sentences.length === 0 ? null : sentences.join(' ');
}

function durationText(ms: number): string {
  if (ms < 1_000) return `${Math.round(ms)} ms`;
  return ms < 120_000 ? `${(ms / 1_000).toFixed(1)} s` : `${Math.round(ms / 60_000)} min`;
}

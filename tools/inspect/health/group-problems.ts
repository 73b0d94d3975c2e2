/** Detects problems of the Raft groups on a set of hosts. */

import { beganAt, sinceWhen } from './events.ts';
import type { Verdict } from './health-verdict.ts';
import { DOWN_MS, type GroupsSample, type HealthSample } from './sample.ts';
import { duration } from './time-words.ts';
import { counted, inWords } from './words.ts';

/**
 * How long a replica may stay closed before it is reported. An application opens its groups one at a time.
 */
const NOT_OPEN_MS = 30_000;
/** How long a shard may lack a replica before it is reported. A restart or a repair is normally faster. */
const UNDER_REPLICATED_MS = 30_000;

export function withLeaderlessGroups(samples: readonly HealthSample[], groups: GroupsSample): Verdict | null {
  const failure = groups.details?.failure ?? null;
  if (failure === null) return null;
  const { count, firstMs, lastMs, clientsSee, toDo, names } = failure;
  const lasted = duration((samples.at(-1) as HealthSample).timeMs - firstMs);
  // Hosts keep no history, so an outage may have begun before the first poll.
  const about = lastMs - firstMs > DOWN_MS ? 'up to ' : firstMs === samples[0]?.timeMs ? 'at least ' : '';
  const [have, them] = count === 1 ? ['has', 'it'] : ['have', 'them'];
  return {
    severity: 'bad',
    headline: `${someOf(count, groups)} ${have} had no leader for ${about}${lasted}: writes to ${them} fail.`,
    more: '',
    help: { clientsSee, toDo, command: null, began: beganAt(samples, firstMs), groups: names },
    sinceMs: firstMs,
  };
}

/** Reports replicas that are not open although their host is running. */
export function withClosedReplicas(samples: readonly HealthSample[], groups: GroupsSample): Verdict | null {
  const since = sinceWhen(samples, (sample) => (sample.groups?.notOpen ?? 0) > 0);
  if (since === null || (samples.at(-1) as HealthSample).timeMs - since < NOT_OPEN_MS) return null;
  const hosts = inWords(groups.details?.notOpenOn ?? [], 'or');
  return {
    severity: 'risk',
    headline: `${someOf(groups.notOpen, groups)} ${groups.notOpen === 1 ? 'does' : 'do'} not run on ${hosts}.`,
    more: riskOf(groups),
    help: {
      clientsSee: "Nothing, as long as a majority of each group's replicas is running.",
      toDo: 'Open each group on all of its members. If a group has stopped itself, onFailure says why.',
      command: null,
      began: [],
    },
    sinceMs: since,
  };
}

export function withUnderReplicatedShards(
  samples: readonly HealthSample[],
  groups: GroupsSample,
): Verdict | null {
  const since = sinceWhen(samples, (sample) => (sample.groups?.underReplicated ?? 0) > 0);
  if (since === null || (samples.at(-1) as HealthSample).timeMs - since < UNDER_REPLICATED_MS) return null;
  const count = groups.underReplicated;
  return {
    severity: 'risk',
    headline: `${counted(count)} ${count === 1 ? 'shard is' : 'shards are'} under-replicated.`,
    more: "Fewer replicas are running than the table's copies.",
    help: {
      clientsSee: "Nothing, as long as a majority of each shard's replicas is running.",
      toDo:
        'Start the hosts that are down, or add a host. The replicas of a silent host are replaced after ' +
        'lostAfterMs, or at once after removeHost. tablesStatus says what is in the way.',
      command: null,
      began: [],
    },
    sinceMs: since,
  };
}

/** Describes the impact of one more host failure. */
export function riskOf(groups: GroupsSample): string {
  if (groups.withoutSpare === 0) return 'The cluster tolerates one more host failure.';
  return `If another host fails, writes to up to ${someOf(groups.withoutSpare, groups)} fail.`;
}

function someOf(count: number, groups: GroupsSample): string {
  return `${counted(count)} of ${counted(groups.count)} ${groups.count === 1 ? 'group' : 'groups'}`;
}

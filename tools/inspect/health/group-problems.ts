/** What can be wrong with the groups of hosts. */

import { beganAt, sinceWhen } from './events.ts';
import type { Verdict } from './problems.ts';
import { DOWN_MS, type GroupsSample, type HealthSample } from './sample.ts';
import { duration } from './time-words.ts';
import { counted, inWords } from './words.ts';

/** Programs open their groups one after the other. */
const NOT_OPEN_MS = 30_000;

export function withLeaderlessGroups(samples: readonly HealthSample[], groups: GroupsSample): Verdict | null {
  const failure = groups.details?.failure ?? null;
  if (failure === null) return null;
  const { count, firstMs, lastMs, clientsSee, toDo, names } = failure;
  const lasted = duration((samples.at(-1) as HealthSample).timeMs - firstMs);
  // Hosts do not remember what happened before the first poll.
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

/** The host runs, but the copy does not. */
export function withClosedCopies(samples: readonly HealthSample[], groups: GroupsSample): Verdict | null {
  const since = sinceWhen(samples, (sample) => (sample.groups?.notOpen ?? 0) > 0);
  if (since === null || (samples.at(-1) as HealthSample).timeMs - since < NOT_OPEN_MS) return null;
  const hosts = inWords(groups.details?.notOpenOn ?? [], 'or');
  return {
    severity: 'risk',
    headline: `${someOf(groups.notOpen, groups)} ${groups.notOpen === 1 ? 'does' : 'do'} not run on ${hosts}.`,
    more: riskOf(groups),
    help: {
      clientsSee: 'Nothing, while a majority of the copies of each group runs.',
      toDo: 'Open each group on all of its members. If a group has stopped itself, onFailure says why.',
      command: null,
      began: [],
    },
    sinceMs: since,
  };
}

/** What the next failure would do. */
export function riskOf(groups: GroupsSample): string {
  if (groups.withoutSpare === 0) return 'Another host can fail without harm.';
  return `If another host fails, writes to up to ${someOf(groups.withoutSpare, groups)} fail.`;
}

function someOf(count: number, groups: GroupsSample): string {
  return `${counted(count)} of ${counted(groups.count)} ${groups.count === 1 ? 'group' : 'groups'}`;
}

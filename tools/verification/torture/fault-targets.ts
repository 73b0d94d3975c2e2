/** Chooses the targets of a fault when it begins, because the leader is not known earlier. */

import { SeededRandom } from '../../lib/seeded-random.ts';
import type { Cut } from './network.ts';
import type { ScheduledFault } from './schedule.ts';

/** A fault that targets the leader hits a random server if there is no leader. */
export function targetsOf(
  fault: ScheduledFault,
  names: readonly string[],
  leader: string | null,
): readonly string[] {
  const random = new SeededRandom(fault.draw, 'victims');
  const inRandomOrder = random.sample(names);
  const minority = Math.floor((names.length - 1) / 2);
  if (fault.targets === 'all') return names;
  if (fault.targets === 'minority') return inRandomOrder.slice(0, minority);
  if (fault.targets === 'follower') return inRandomOrder.filter((name) => name !== leader).slice(0, 1);
  if (isForLeader(fault) && leader !== null) return [leader];
  return inRandomOrder.slice(0, 1);
}

const isForLeader = ({ kind, targets }: ScheduledFault) => targets === 'leader' || kind === 'isolate-leader';

/**
 * The connections that a network fault cuts. In a partition, the target is cut off together with some others.
 * A bridge is the only server that still reaches both halves of the others.
 */
export function cutsOf(fault: ScheduledFault, names: readonly string[], target: string): readonly Cut[] {
  const random = new SeededRandom(fault.draw, 'cuts');
  if (fault.kind === 'one-way') return oneWay(target, names, random.chance(0.5));
  if (fault.kind === 'isolate-leader') return separate([target], names);
  const rest = random.sample(names.filter((name) => name !== target));
  if (fault.kind === 'bridge') return separate(rest.slice(0, Math.floor(rest.length / 2)), rest);
  return separate([target, ...rest.slice(0, random.below(Math.floor(names.length / 2)))], names);
}

/** Cuts everything that one server sends, if `isMute`, or everything that it receives. */
function oneWay(name: string, names: readonly string[], isMute: boolean): readonly Cut[] {
  const others = names.filter((other) => other !== name);
  return others.map((other) => (isMute ? [name, other] : [other, name]));
}

/** Cuts every connection between some servers and all others, in both directions. */
function separate(some: readonly string[], all: readonly string[]): readonly Cut[] {
  const others = all.filter((name) => !some.includes(name));
  return some.flatMap((name) =>
    others.flatMap((other): Cut[] => [
      [name, other],
      [other, name],
    ]),
  );
}

/** Samples of a cluster of three members, two seconds apart. */

import type { HealthSample, MemberRole, MemberSample } from '../../../tools/inspect/health/sample.ts';

const STEP_MS = 2000;

export interface Moment extends Partial<Omit<HealthSample, 'members'>> {
  /** The members that are down. Default: none. */
  readonly down?: readonly string[];
  readonly changes?: Partial<MemberSample>;
}

export function samplesOf(...moments: readonly Moment[]): readonly HealthSample[] {
  return moments.map(({ down = [], changes = {}, ...moment }, at) => {
    const { leader = 'n1', term = 1 } = moment;
    const roleOf = (name: string): MemberRole =>
      down.includes(name) ? 'down' : name === leader ? 'leader' : 'follower';
    return {
      timeMs: at * STEP_MS,
      term,
      leader,
      doneWrites: 100,
      failedWrites: 0,
      answerMs: 4,
      resources: [],
      isStoreFull: false,
      ...moment,
      members: ['n1', 'n2', 'n3'].map((name) => ({
        name,
        id: `id-of-${name}`,
        address: `${name}:2379`,
        role: roleOf(name),
        isLearner: false,
        term,
        reason: down.includes(name) ? 'connection refused' : null,
        behindMs: null,
        learned: null,
        diskMs: 1,
        networkMs: 1,
        processor: 0.1,
        isDiskFull: false,
        certificateEndsMs: null,
        ...changes,
      })),
    };
  });
}

export function times(count: number, moment: Moment = {}): readonly Moment[] {
  return Array.from({ length: count }, () => moment);
}

import { afterEach, describe, expect, it, vi } from 'vitest';
import { ALL_ASPECTS } from '../../../../spec/properties/server-changes.ts';
import { injectableBugs } from '../../../../tools/verification/bugs/all-bugs.ts';
import { type EditedSimulator, editSimulator } from '../../../../tools/verification/bugs/edited-simulator.ts';
import { changesOf, type KnownBug } from '../../../../tools/verification/bugs/known-bug.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { firstFailure } from './first-failure.ts';
import { foundIn } from './seeds.ts';

const ticks = 2500;

/** A seed that finds the fault in few steps. Default: 1. If it no longer does, the next ones are tried. */
const firstSeeds: Readonly<Record<string, number>> = {
  'repeated-vote-counts-again': 26,
  'up-to-date-compares-separately': 64,
  'up-to-date-if-longer-or-later': 30,
  'no-up-to-date-check': 15,
  'grants-pre-votes-under-leader': 48,
  'votes-under-leader': 10,
  'leads-without-majority': 57,
  'newer-term-in-answer-overlooked': 6,
  'commits-old-term-by-counting': 19,
  'follower-commits-unverified': 20,
  'truncates-without-conflict': 18,
  'empty-append-unchecked': 8,
  'stale-rejection-moves-next-below-match': 29,
  'leader-counts-undurable-copy': 3,
  'saved-notice-by-index-only': 76,
  'applies-one-page': 2,
  'applies-before-durable': 2,
  'answers-swapped': 3,
  'answers-of-earlier-session': 145,
  'second-change-under-way': 36,
  'new-half-decides-alone': 2,
  'successor-stays-joint': 12,
  'snapshot-restores-new-half': 285,
  'restart-forgets-configurations': 2,
  'removed-leader-stays': 44,
  'own-snapshot-installed': 88,
  'old-snapshot-taken': 20,
  'piece-at-any-offset': 428,
  'snapshot-never-sent': 2,
  'log-replayed-twice-after-snapshot': 3,
  'commit-index-starts-below-snapshot': 2,
  'proposals-outlive-leadership': 8,
  'lease-counts-from-the-answer': 20,
  'lease-outlives-a-transfer': 20,
  'leads-without-disk': 137,
  'failed-write-ignored': 2,
  'missing-vote-read-as-term-0': 2,
  'votes-twice': 4,
  'voters-never-stand-again': 33,
  'question-before-durable': 8,
  'half-commits': 2,
  'entries-without-what-comes-before': 2,
  'leader-never-backs-off': 33,
  'transport-alters-terms': 4,
  'single-server-changes-too-early': 9,
  'caught-up-by-snapshot-unseen': 179,
  'lost-disk-trusted': 38,
  'sessions-left-out-of-snapshot': 3,
  'duplicate-call-applied-again': 7,
  'call-of-expired-session-applied': 4,
  'lease-renewed-without-majority': 280,
  'lease-ignores-clock-drift': 33,
  'shared-lock-beside-exclusive': 88,
  'lock-trusted-after-pause': 82,
  'request-of-any-size': 53,
  'vote-written-before-term': 8,
  'candidate-forgets-its-vote': 2,
  'acknowledgement-before-durable': 2,
  'copies-not-sorted': 2,
  'commits-without-quorum': 2,
  'entries-not-persisted': 2,
  'entries-without-sync': 2,
  'emptied-disk': 2,
  'snapshot-omits-a-key': 5,
  'snapshot-acknowledged-before-durable': 2,
  'log-purged-before-snapshot-is-durable': 2,
  'snapshot-without-sync': 2,
  'lease-never-expires': 33,
};

const seedsFrom = (first: number, count: number) =>
  Array.from({ length: count }, (_, offset) => first + offset);

/** Makes every step report that every aspect has changed. */
function askEveryInvariant({ ServerChanges }: EditedSimulator): void {
  const { update } = ServerChanges.prototype;
  vi.spyOn(ServerChanges.prototype, 'update').mockImplementation(function (
    this: InstanceType<typeof ServerChanges>,
    ...parameters
  ) {
    update.apply(this, parameters);
    return ALL_ASPECTS;
  });
}

afterEach(() => vi.restoreAllMocks());

describe('an injected bug is found, in the very step in which asking every invariant finds it:', () => {
  it.each([...injectableBugs])('%s', async (name, bug) => {
    const simulator = await editSimulator(bug);
    const { simulate: run } = simulator;
    const { outcome } = await firstFailure(seedsFrom(firstSeeds[name] ?? 1, 60), { ticks, run });
    if (outcome === null) throw new Error(`No seed finds ${name}.`);

    askEveryInvariant(simulator);

    expect(foundIn(await run(drawPlan(outcome.seed, ticks)))).toEqual(foundIn(outcome));
  });
});

describe('changes of one voter without a joint configuration', () => {
  it('are no fault as long as the leader has committed something in its term (thesis §4.1)', async () => {
    const tooEarly = injectableBugs.get('single-server-changes-too-early') as KnownBug;
    const changes = changesOf(tooEarly).filter(({ path }) => path !== 'spec/machines/leader.ts');
    const { simulate: run } = await editSimulator({ ...tooEarly, changes });

    const { outcome } = await firstFailure(seedsFrom(40, 20), { ticks, run });

    expect(outcome).toBeNull();
  });
});

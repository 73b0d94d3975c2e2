/** From a broken lemma to a violation that users would see. */

import { afterAll, expect, it } from 'vitest';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { severityOf } from '../../../../tools/verification/search/finding.ts';
import { search } from '../../../../tools/verification/search/search.ts';
import { plantedBug } from '../../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../../tools/verification/verify/self-check/search-edit.ts';

/** The length of one search of `verify --deep`. */
const PHASES = 100_000;
/** The searches of `verify --deep 6`. */
const DEEP_SEEDS = [1, 2, 3, 4, 5, 6];

const planter = new EditPlanter();
afterAll(() => planter.close());

const plant = (file: string, from: string, to: string) =>
  planter.plant(plantedBug({ id: file, name: file, why: '', path: `spec/rules/${file}`, from, to }));

it('the deep search finds nothing in the unedited protocol', () => {
  const { finding } = search({
    core: generatedCore,
    seed: 1,
    isDeep: true,
    mayContinue: (phases) => phases < 15_000,
  });

  expect(finding).toBeNull();
});

it('goes on from the run that has broken a lemma, to two leases after a late TimeoutNow', async () => {
  const searchEdit = await plant(
    'transfer.ts',
    '  if (transfer.token !== null) effects',
    '  state.leaseIsRevoked = false;\n  if (transfer.token !== null) effects',
  );
  const { brokenRun } = searchEdit({ seed: 1, mayContinue: (phases) => phases < 13_000 }, false);

  const found = [1, 2, 3].map((seed) =>
    searchEdit({ seed, isDeep: true, brokenRun, mayContinue: (phases) => phases < 10_000 }),
  );

  expect(brokenRun?.severity).toBe('lemma');
  expect(found).toMatchObject(Array(3).fill({ finding: { severity: 'safety' } }));
});

it('a broken lemma that shortening turns into a safety violation ends the search', async () => {
  const [from, to] = ['return index < state.logStart.index || termAt', 'return termAt'];
  const searchEdit = await plant('append-entries.ts', from, to);
  const early: string[] = [];

  const findings = [1, 2, 3, 4].map((seed) => {
    const onFinding = (one: Parameters<typeof severityOf>[0]) => early.push(severityOf(one));
    return searchEdit({ seed, onFinding, mayContinue: (phases) => phases < PHASES }, false).finding;
  });

  expect(early).not.toContain('safety');
  expect(findings.map((finding) => finding && severityOf(finding))).toContain('safety');
});

it.each([
  {
    name: 'a snapshot replaces the configurations after it',
    firstSeed: 1,
    edit: [
      'install-snapshot.ts',
      'forgetConfigurationsBefore(state, index);',
      'restartConfigurations(state, index, snapshot.configuration);',
    ],
  },
  {
    name: 'an entry of an earlier term commits once all voters have it',
    firstSeed: 2,
    edit: [
      'commitment.ts',
      'index > state.commitIndex && termAt(state, index) === state.currentTerm;',
      `index > state.commitIndex && (termAt(state, index) === state.currentTerm ||
        [...state.configuration.voters, ...state.configuration.oldVoters].every((id) =>
          (id === state.id ? state.durableIndex : (state.followers.get(id)?.matchIndex ?? 0)) >= index));`,
    ],
  },
] as const)(
  'if $name, a lemma breaks first, and the deep search finds a safety violation',
  async ({ name, firstSeed, edit }) => {
    const [file, from, to] = edit;
    const searchEdit = await plant(file, from, to);
    const severityWith = (seed: number, isDeep: boolean) => {
      const { finding } = searchEdit({
        seed,
        isDeep,
        phasesAfterFinding: 0,
        mayContinue: (phases) => phases < PHASES,
      });
      return finding && severityOf(finding);
    };

    expect(severityWith(1, false)).toBe('lemma');
    // A single search misses such a violation up to half of the time.
    // Their order does not affect the result, so the one that has found it before goes first.
    const seeds = new Set([firstSeed, ...DEEP_SEEDS]);
    const found = [...seeds].find((seed) => severityWith(seed, true) === 'safety');
    expect(DEEP_SEEDS).toContain(found);
    if (found !== firstSeed) process.stderr.write(`To save time, set firstSeed of "${name}" to ${found}.\n`);
  },
  // The usual limit against a hang is for one search.
  6 * 900_000,
);

it.each([
  [' && hasFinishedItsWork(state);', ';', /n\d never applies entry/],
  ['futureVoters.includes(id) || ', '', /n\d is never promoted/],
  [' && isMajority(state.configuration, new Set([state.id, ...connected]))', '', /never steps down/],
])('a cluster that quiesces without `%s` stalls', async (from, to, expected) => {
  const searchEdit = await plant('rest.ts', from, to);

  const { finding } = searchEdit({
    seed: 1,
    isDeep: true,
    mayContinue: (phases) => phases < PHASES,
  });

  expect(finding).toMatchObject({
    severity: 'liveness',
    violation: { id: 'quiescence', seen: expect.stringMatching(expected) },
  });
});

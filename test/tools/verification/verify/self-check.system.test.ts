/** The search finds bugs that are planted in the specification. */

import { afterAll, describe, expect, it } from 'vitest';
import type { SearchedEdit } from '../../../../tools/verification/verify/self-check/edit-worker.ts';
import {
  otherBugs,
  type PlantedEdit,
  plantedBug,
  plantedEdits,
} from '../../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../../tools/verification/verify/self-check/search-edit.ts';
import { describeSelfCheck, judged } from '../../../../tools/verification/verify/self-check/self-check.ts';
import { sampleOf } from '../../../setup/tier.ts';

const editOf = (id: string) => plantedEdits.find((edit) => edit.id === id) as PlantedEdit;

const foundNothing: SearchedEdit = {
  violation: null,
  severity: null,
  seen: null,
  seed: 2,
  isNearEdit: false,
  seconds: 15,
  phases: 100_000,
};
const foundStaleRead: SearchedEdit = {
  ...foundNothing,
  violation: 'I15',
  severity: 'safety',
  seen: 'It is stale.',
  seconds: 0.4,
};
const foundStall: SearchedEdit = {
  ...foundNothing,
  violation: 'standstill',
  severity: 'liveness',
  seen: 'It stands.',
};

describe('the self-check', () => {
  it.each([
    ['read-before-own-commit', foundStaleRead, 'found'],
    ['read-before-own-commit', foundStall, 'found'],
    ['read-before-own-commit', foundNothing, 'missed'],
    ['equal-election-timeouts', foundNothing, 'hidden'],
    ['witness', foundStall, 'found'],
    ['witness', foundStaleRead, 'missed'],
    ['unedited', foundNothing, 'silent'],
    ['flexible-quorums', { ...foundNothing, violation: 'model', severity: 'lemma' }, 'silent'],
    ['flexible-quorums', foundStaleRead, 'false alarm'],
    ['unedited', foundStall, 'false alarm'],
  ] as const)('judges %s with %o: %s', (id, found, judgement) => {
    expect(judged(editOf(id), found).judgement).toBe(judgement);
  });

  it('reports which edits were found, and gives reasons for the others', () => {
    const edits = [
      judged(editOf('read-before-own-commit'), foundStaleRead),
      judged(editOf('read-without-quorum'), foundNothing),
      judged(editOf('equal-election-timeouts'), foundNothing),
      judged(editOf('unedited'), foundStaleRead),
    ];

    const text = describeSelfCheck(edits, 6).join('\n');

    expect(text).toContain('Found: 1 of 3 planted bugs');
    expect(text).toContain('0.4 s  read-before-own-commit a read is answered before');
    expect(text).toContain(
      `equal-election-timeouts all election timeouts are equal\n    The search chooses which timer`,
    );
    expect(text).toContain('6 named bugs');
    expect(text).toContain('FALSE ALARMS: 1\n  unedited specification\n    It is stale.');
    expect(text).toContain('MISSED: 1\n  read-without-quorum ');
  });

  it('gives reasons only for bugs that it plants', () => {
    expect(otherBugs.filter((bug) => bug.hiddenFromSearch !== undefined)).toEqual([]);
  });
});

/** About as many as a search of `npm run verify` takes on a slow machine. */
const PHASES = 100_000;

describe('the search soon finds', () => {
  const planter = new EditPlanter();
  afterAll(() => planter.close());

  const conditions = [
    ['exercises/forget-vote', 'a server keeps its vote throughout the term'],
    ['exercises/count-every-vote', /counts only durable votes|is elected by a quorum/],
    ['exercises/read-at-commit-index', /^a read .* term/],
    ['commit-old-terms', /only of an entry of its own term/],
  ] as const;

  it.for(sampleOf(conditions, { oneIn: 4 }))(
    'the condition of the model that %s breaks, without knowing the edit',
    async ([id, condition], { skip }) => {
      const notice = editOf(id).staleNotice?.() ?? null;
      if (notice !== null) skip(notice);
      const search = await planter.plant(editOf(id));

      const options = { phasesAfterFinding: 0, mayContinue: (phases: number) => phases < PHASES };

      const findings = [1, 2].map((seed) => search({ ...options, seed }, false).finding);

      expect(findings).not.toContain(null);
      // If the first wrong step also does harm, the search reports the harm instead.
      expect(findings.map((finding) => finding?.violation)).toContainEqual(
        expect.objectContaining({ id: 'model', name: expect.stringMatching(condition) }),
      );
    },
  );

  it('a majority that is too small only for six or more voters', async () => {
    const [from, to] = ['Math.floor(voters.length / 2)', 'Math.round(voters.length * 0.4)'];
    const bug = { id: 'quorum', name: '', why: '', path: 'spec/rules/quorum.ts', from, to };
    const search = await planter.plant(plantedBug(bug));

    const { finding } = search({ seed: 1, mayContinue: (phases) => phases < 300 });

    expect(finding?.violation.id).toBe('I74');
  });
});

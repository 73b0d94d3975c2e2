/** The whole self-check, and bugs that need unusual inputs. */

import { afterAll, describe, expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { plantedBug } from '../../../../tools/verification/verify/self-check/planted-edits.ts';
import { EditPlanter } from '../../../../tools/verification/verify/self-check/search-edit.ts';
import { TestProcess } from '../../../setup/test-process.ts';
import './self-check.system.test.ts';

/** About as many as a search of `npm run verify` takes on a slow machine. */
const PHASES = 100_000;

/** The usual limit against a hang is too short for about a hundred searches. */
const HANG_MS = 2 * 3_600_000;

it('npm run verify -- --self-check misses no bug, and raises no false alarm', {
  timeout: HANG_MS,
}, async () => {
  const words = ['--import', 'tsx', 'tools/verification/verify/main.ts', '--self-check', '--skip-hidden'];
  const check = new TestProcess([process.execPath, ...words], { cwd: repository });

  const { code } = await check.ended;

  expect(code, check.output).toBe(0);
  expect(check.stdout).toMatch(/^Found: [1-9]\d* of/m);
});

describe('the search soon finds', () => {
  const planter = new EditPlanter();
  afterAll(() => planter.close());

  /** Each needs an unusual input, or a lemma that asks the server before the rare situation occurs. */
  it.each([
    ['I24', 'machines/follower.ts', "and(['mayCampaign', 'mayBecomeCandidate', ", "and(['mayCampaign', "],
    ['I57', 'rules/replication.ts', 'command.byteLength === 0 ?', 'command.byteLength <= 1 ?'],
    ['halt', 'rules/install-snapshot.ts', 'mark.bytes === bytes', 'mark.bytes <= bytes'],
    ['I48', 'rules/reconfiguration.ts', 'supporters = []', 'supporters = membersOf(configuration)'],
    ['I58', 'rules/rest.ts', 'futureVoters.includes(id) ||', ''],
    ['I14', 'rules/durability.ts', 'message.installed ? message.lastIncludedIndex : 0', '0'],
    ['model', 'rules/leadership.ts', 'ledTerm(state) !== term ||', 'state.currentTerm !== term ||'],
    ['I73', 'boot.ts', 'log[before]?.term === start.term ?', 'before >= 0 ?'],
    [
      'I73',
      'boot.ts',
      'log[before]?.term === start.term ?',
      '(log[before] as LogEntry).term >= start.term ?',
    ],
  ])('%s, after an edit of %s', async (id, file, from, to) => {
    const search = await planter.plant(plantedBug({ id, name: id, why: '', path: `spec/${file}`, from, to }));

    const found = search({ seed: 1, phasesAfterFinding: 0, mayContinue: (phases) => phases < PHASES });

    // If the edit also stalls the cluster, that is the finding, and the broken lemma comes beside it.
    expect([found.finding?.violation.id, found.brokenRun?.violation.id]).toContain(id);
  });

  /** Each violates several properties, and the seed decides which of them a search meets first. */
  it.each([
    ['answer', 'rules/clients.ts', 'next.token += share;', 'next.token += 1;'],
    [
      'model',
      'rules/leases.ts',
      'leaseLimits.yieldsToOperator !== true',
      'leaseLimits.yieldsToOperator === false',
    ],
  ])('%s among others, after an edit of %s', async (id, file, from, to) => {
    const bug = { id, name: id, why: '', path: `spec/${file}`, from, to };
    const search = await planter.plant(plantedBug(bug));
    const options = { phasesAfterFinding: 0, mayContinue: (phases: number) => phases < PHASES };

    const found = Array.from({ length: 5 }, (_, seed) => search({ ...options, seed }).finding?.violation.id);

    expect(found).toContain(id);
    expect(found).not.toContain(undefined);
  });
});

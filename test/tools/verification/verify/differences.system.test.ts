import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import {
  ACCEPTED_FAILURES,
  acceptDifferences,
} from '../../../../tools/verification/verify/differences/accepted-failures.ts';
import { isSafetyCritical, titleOf } from '../../../../tools/verification/verify/differences/difference.ts';
import { findDifferences } from '../../../../tools/verification/verify/differences/find-differences.ts';

const repository = fileURLToPath(new URL('../../../..', import.meta.url));

/** Tests of a protocol in which three servers are a majority of three, and which ends with a commit. */
const files = {
  'test/spec/paper/quorums.test.ts': `
    import { expect, test } from 'vitest';
    const leading = { server: { majority: 3, role: 'leader', votes: ['n1', 'n2'] } };

    test('a majority of three is two (§5.2)', () => expect(leading.server.majority).toBe(2));
    test('a candidate needs two votes (§5.2)', () => expect(leading.server).toMatchObject({ role: 'candidate' }));
    test('a duplicate vote counts once (§5.2)', () => expect(leading.server.votes).toEqual(['n1', 'n2']));
    test('each server has one vote (§5.2)', () => expect(leading.server.votes).toEqual(['n1']));`,
  'test/spec/scenarios/scenarios.test.ts': `
    import { readFileSync } from 'node:fs';
    import { describe, expect, test } from 'vitest';
    import { SafetyViolationError } from '../../../tools/verification/scenario/scenario-observer.ts';
    const written = readFileSync(new URL('commit.scenario.txt', import.meta.url), 'utf8');

    describe('scenarios', () => {
      test('A commit [commit.scenario.txt]', () => expect('settle\\n    n1: commit 1').toBe(written));
      test('Two leaders [leaders.scenario.txt]', () => {
        throw new Error('line 7: n2 leads, too', { cause: new SafetyViolationError() });
      });
    });`,
  'test/spec/scenarios/commit.scenario.txt': 'settle\n    n1: commit 0',
  [ACCEPTED_FAILURES]: `# Accepted
test/spec/paper/quorums.test.ts: a candidate needs two votes (§5.2)
    role: candidate → leader

test/spec/paper/quorums.test.ts: a duplicate vote counts once (§5.2)
    votes: n1, n2 → n1

test/spec/paper/quorums.test.ts: each server has one vote (§5.2)
    votes: n1 → n1, n2, n3

test/spec/paper/quorums.test.ts: a learner has no vote (thesis §4.2.1)
    role: follower → candidate
`,
};

/** It cannot be accepted. */
const violation = {
  kind: 'failure',
  path: 'test/spec/scenarios/leaders.scenario.txt',
  title: 'Two leaders',
  isViolation: true,
  message: 'line 7: n2 leads, too',
};

let root = '';
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'raftchart-differences-'));
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  cpSync(join(repository, 'vitest.config.ts'), join(root, 'vitest.config.ts'));
  for (const name of ['tools', 'node_modules']) symlinkSync(join(repository, name), join(root, name));
});
afterEach(() => rmSync(root, { recursive: true }));

test('failing tests and changed scenarios are found, and accepted ones are expected from then on', async () => {
  const path = 'test/spec/paper/quorums.test.ts';

  const found = await findDifferences(root);
  const changed = acceptDifferences(root, found);

  const tests = found.filter(({ kind }) => kind === 'test');
  expect(tests).toEqual([
    {
      kind: 'test',
      isSafety: false,
      path,
      line: 5,
      testName: 'a majority of three is two (§5.2)',
      changes: [{ name: 'majority', before: '2', after: '3' }],
    },
    {
      kind: 'test',
      isSafety: false,
      path,
      line: 8,
      testName: 'each server has one vote (§5.2)',
      changes: [{ name: 'votes', before: 'n1', after: 'n1, n2' }],
    },
  ]);
  expect(found.filter(({ kind }) => kind !== 'test')).toEqual([
    { kind: 'outdated', path, testName: 'a duplicate vote counts once (§5.2)' },
    {
      kind: 'scenario',
      path: 'test/spec/scenarios/commit.scenario.txt',
      title: 'A commit',
      before: 'settle\n    n1: commit 0',
      after: 'settle\n    n1: commit 1',
    },
    violation,
    { kind: 'outdated', path, testName: 'a learner has no vote (thesis §4.2.1)' },
  ]);
  expect(changed).toEqual([ACCEPTED_FAILURES, 'test/spec/scenarios/commit.scenario.txt']);
  expect(readFileSync(join(root, ACCEPTED_FAILURES), 'utf8').split('\n').slice(3)).toEqual([
    `${path}: a candidate needs two votes (§5.2)`,
    '    role: candidate → leader',
    '',
    `${path}: a majority of three is two (§5.2)`,
    '    majority: 2 → 3',
    '',
    `${path}: each server has one vote (§5.2)`,
    '    votes: n1 → n1, n2',
    '',
  ]);
  expect(await findDifferences(root)).toEqual([violation]);
});

test('a safety test is known by its tag, not by its title, and no record excuses it', async () => {
  const path = 'test/spec/paper/quorums.test.ts';
  const tagged = files[path].replace("two votes (§5.2)',", "$& { tags: 'safety' },");
  writeFileSync(join(root, path), tagged.replace('a majority of three is two (§5.2)', 'a lease (§6)'));
  // In two parts, or vitest would give the tag to this file.
  const moduleTag = ['//', '@module-tag safety'].join(' ');
  writeFileSync(
    join(root, 'test/spec/paper/whole.test.ts'),
    `${moduleTag}\nimport { expect, test } from 'vitest';\ntest('any', () => expect(1).toBe(2));`,
  );

  const found = await findDifferences(root);

  expect(found.filter(isSafetyCritical).map(titleOf)).toEqual(['a candidate needs two votes (§5.2)', 'any']);
});

test('the list of accepted failures is removed with its last entry', () => {
  const tests = [...files[ACCEPTED_FAILURES].matchAll(/^(test\S+): (.*)$/gm)];
  const holdAgain = tests.map(
    ([, path = '', testName = '']) => ({ kind: 'outdated', path, testName }) as const,
  );

  acceptDifferences(root, holdAgain);

  expect(holdAgain).toHaveLength(4);
  expect(existsSync(join(root, ACCEPTED_FAILURES))).toBe(false);
});

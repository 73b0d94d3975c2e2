/** The list of unchecked code, against edited copies of the spec. */

import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { repository } from '../../../../tools/build/repository.ts';
import { nameOfBranch, searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { ProtocolCode } from '../../../../tools/verification/verify/safety/code-units.ts';
import { findUnchecked, readList } from '../../../../tools/verification/verify/safety/unchecked-list.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

let root = '';

beforeEach(() => {
  root = newDirectory();
  cpSync(join(repository, 'spec'), join(root, 'spec'), { recursive: true });
});

function edit(name: string, from: string | RegExp, to: string): void {
  const path = join(root, 'spec', name);
  const text = readFileSync(path, 'utf8');
  expect(text).toMatch(from);
  writeFileSync(path, text.replace(from, to));
}

/** As after a search in which every probe had both outcomes. */
function unchecked(branches = searchedBranches) {
  const code = new ProtocolCode(root);
  const outcomes = new Set(Array(2 * code.probes.probes.length).keys());
  const units = code.units({ branches: new Set(branches.map(({ number }) => number)), outcomes });
  return findUnchecked(units, readList(root));
}

it('every entry is current, and the tests that it names exist', () => {
  const tests = readList(root).flatMap(({ reason }) => reason.match(/test\/[^\s,]+/g) ?? []);

  expect(unchecked()).toEqual([]);
  expect(tests.filter((path) => !existsSync(join(repository, path)))).toEqual([]);
});

it.each([
  ['timers.ts', 'Math.max(1, share', 'Math.max(0, share', 'spec/timers.ts: timerStretch'],
  ['rules/check-quorum.ts', 'PERIODS = ', 'PERIODS = 1', 'spec/rules/check-quorum.ts: excusedPeriodsFromNow'],
  ['log-record.ts', 'this.#start = start;', 'this.#start = 0;', 'spec/log-record.ts'],
  ['machines/lift-plain-rules.ts', '{ ...context }', 'context', 'spec/machines/lift-plain-rules.ts'],
  ['vocabulary.ts', '@maxBytes 10485760', '@maxBytes 65536', 'limits of spec/vocabulary.ts'],
  ['rules/terms.ts', /$/, 'export const forRuntime = () => 1;\n', 'spec/rules/terms.ts: forRuntime'],
  [
    'rules/express.ts',
    'function travelsExpress',
    'type travelsExpress',
    'spec/rules/express.ts: travelsExpress',
  ],
  ['unchecked.txt', /.* timerStretch\n/, '', 'spec/timers.ts: timerStretch'],
  ['unchecked.txt', /.*machines\/lift.ts\n/, '', 'spec/machines/lift.ts'],
  ['unchecked.txt', /.*has no wall clocks.*\n/, '', 'spec/rules/clocks.ts'],
])('an edit of %s at %s is not checked', (file, from, to, expected) => {
  edit(file, from, to);

  expect(unchecked().map(({ name }) => name)).toEqual([expected]);
});

it('changed code gets its tests, and the entry that the report prints settles it', () => {
  edit('timers.ts', 'Math.max(1, share', 'Math.max(2, share');

  const [{ tests = [], lines = [] } = {}] = unchecked();
  edit('unchecked.txt', /.* timerStretch$/m, lines.at(-1)?.split('now: ')[1] ?? '');

  expect(tests).toEqual(['test/spec/paper/lease-timers.test.ts']);
  expect(unchecked()).toEqual([]);
});

it('comments, formatting and the line ends of Windows change no entry', () => {
  edit(
    'timers.ts',
    'Math.max(1, share / TOLERATED_DELAY_SHARE)',
    'Math.max(\n1, // one\nshare / TOLERATED_DELAY_SHARE,\n)',
  );
  for (const file of ['timers.ts', 'log-record.ts', 'vocabulary.ts', 'unchecked.txt']) {
    edit(file, /\n/g, '\r\n');
    edit(file, /^/, '\uFEFF');
  }

  expect(unchecked()).toEqual([]);
});

it('a transition that no run took is named with what it does', () => {
  const name = 'follower, after electionTimeout';

  const found = unchecked(searchedBranches.filter((branch) => nameOfBranch(branch) !== name));

  expect(found).toMatchObject([{ name }]);
  expect(found[0]?.lines[0]).toContain(
    'goes to follower and runs forgetLeader: "A server that admission bars',
  );
});

it('a transition that only ignores needs an entry only if it keeps a local event from an action', () => {
  const acting = searchedBranches.filter(({ target, actions }) => target !== null || actions.length > 0);

  const names = unchecked(acting).map(({ name }) => name);

  expect(names).toContain('any state, CompactionRequested, if snapshotCoversRequest');
  expect(names).not.toContain('any state, SnapshotSaved');
  expect(names.filter((name) => /^[^,]+, \w+(Request|Response)\b/.test(name))).toEqual([]);
});

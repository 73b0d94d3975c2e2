/** Reads and writes the list of protocol tests that are expected to fail. */

import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Change, Difference } from './difference.ts';

export const ACCEPTED_FAILURES = 'test/spec/paper/accepted-differences.txt';

const header = `# Tests that are expected to fail, and the values that differ: expected → actual.
# Each must fail in exactly this way. \`npm run verify -- --accept\` writes this file.
`;

/** The changes of each test, formatted by `formatChange` and keyed by `testKey`. */
export type AcceptedFailures = ReadonlyMap<string, readonly string[]>;

/** `test/spec/paper/elections.test.ts: a duplicate vote counts once (§5.2)`. */
export function testKey(path: string, testName: string): string {
  return `${path}: ${testName}`;
}

export function formatChange({ name, before, after }: Change): string {
  const values = before === '' ? after : `${before} → ${after}`;
  return name === '' ? values : `${name}: ${values}`;
}

/** Returns an empty map if the file `ACCEPTED_FAILURES` does not exist. */
export function readAcceptedFailures(root: string): AcceptedFailures {
  const path = join(root, ACCEPTED_FAILURES);
  const accepted = new Map<string, string[]>();
  let key = '';
  for (const line of existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []) {
    if (line.trim() === '' || line.startsWith('#')) continue;
    if (!/^\s/.test(line)) key = line.trim();
    accepted.set(key, /^\s/.test(line) ? [...(accepted.get(key) ?? []), line.trim()] : []);
  }
  return accepted;
}

/** Removes the file if no failure is accepted. */
function writeAcceptedFailures(root: string, accepted: AcceptedFailures): void {
  const path = join(root, ACCEPTED_FAILURES);
  if (accepted.size === 0) return rmSync(path, { force: true });
  const records = [...accepted]
    .sort()
    .map(([key, changes]) => ['', key, ...changes.map((one) => `    ${one}`)]);
  writeFileSync(path, `${header}${records.flat().join('\n')}\n`);
}

/**
 * Writes the new transcripts to the scenario files, and the failing tests to
 * `test/spec/paper/accepted-differences.txt`. Returns the changed paths, relative to the root. Differences of the
 * kind `failure` cannot be accepted and are skipped.
 */
export function acceptDifferences(root: string, differences: readonly Difference[]): readonly string[] {
  const accepted = new Map(readAcceptedFailures(root));
  const paths = new Set<string>();
  for (const difference of differences) {
    if (difference.kind === 'failure') continue;
    if (difference.kind === 'scenario') {
      writeFileSync(join(root, difference.path), difference.after);
      paths.add(difference.path);
      continue;
    }
    const key = testKey(difference.path, difference.testName);
    if (difference.kind === 'outdated') accepted.delete(key);
    else accepted.set(key, difference.changes.map(formatChange));
    paths.add(ACCEPTED_FAILURES);
  }
  if (paths.has(ACCEPTED_FAILURES)) writeAcceptedFailures(root, accepted);
  return [...paths];
}

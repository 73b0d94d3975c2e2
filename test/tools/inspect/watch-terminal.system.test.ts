/** `npm run inspect -- --watch` in a terminal, on a copy of the repository. */

import { beforeAll, expect, it } from 'vitest';
import { CHART, RESULTS, unedited, WatchedCopy } from './watched-copy.ts';

const GUARDS = "'voteIsFree', 'logIsUpToDate'";

let watched: WatchedCopy;
beforeAll(async () => {
  watched = await WatchedCopy.open();
  return () => watched.close();
});

// It comes first, so the others show that the watcher recovers.
it('an error in loading the chart is reported with its line', async () => {
  const output = await watched.save(`${unedited}JSON.parse('{');\n`, /Fix|is up to date/);

  expect(output).toContain(`${CHART}:${unedited.split('\n').length}`);
});

it('an unsafe edit gets its counterexample from the first search', async () => {
  const output = await watched.save(unedited.replace(GUARDS, "'logIsUpToDate'"), ...RESULTS);

  expect(output).toContain('SAFETY VIOLATION. This property does not hold: At most one leader');
  expect(output).not.toContain('verify is running');
});

it('a safe edit gets the tests of its transition, and the same code as from a new generator', async () => {
  const output = await watched.save(unedited.replace(GUARDS, "'logIsUpToDate', 'voteIsFree'"), ...RESULTS);

  expect(output).toMatch(
    /edited transitions: 1 of 1 pass.\n {2}✓ follower RequestVoteRequest \[.*\] → follower/,
  );
  expect(output).toContain('has found no violation');
  expect(await watched.start('tools/generate/main.ts', '--check').succeeded()).toBe('');
});

import { expect, it, onTestFinished } from 'vitest';
import { RESULTS, unedited, WatchedCopy } from './watched-copy.ts';

it('an edit from before the start gets its verdict, and all path tests run once it is undone', async () => {
  const watched = await WatchedCopy.open(unedited.replace("'voteIsFree', ", ''));
  onTestFinished(() => watched.close());
  expect(await watched.prints(...RESULTS)).toContain('SAFETY VIOLATION');

  const output = await watched.save(unedited, ...RESULTS);

  expect(output).toMatch(/✓ Path tests of all transitions: (\d+) of \1 pass/);
});

import { expect, it, onTestFinished } from 'vitest';
import { RESULTS, unedited, WatchedCopy } from './watched-copy.ts';

it('all path tests run once the edit is undone', async () => {
  const watched = await WatchedCopy.open();
  onTestFinished(() => watched.close());
  await watched.save(unedited.replace("'voteIsFree', 'logIsUpToDate'", "'logIsUpToDate'"), ...RESULTS);

  const output = await watched.save(unedited, ...RESULTS);

  expect(output).toMatch(/✓ Path tests of all transitions: (\d+) of \1 pass/);
});

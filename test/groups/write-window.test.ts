/** The changes that a host has in flight to one shard. */

import { expect, it } from 'vitest';
import { OutcomeUnknownError } from '../../runtime/raft/errors.ts';
import { WriteWindow } from '../../runtime/tables/write-window.ts';

const MEBIBYTE = 2 ** 20;

/** Changes of equal size, which complete when the test says so. */
function burstOf(count: number, bytes: number) {
  const window = new WriteWindow();
  const sent: { number: number; succeed: (value: string) => void; fail: (error: Error) => void }[] = [];
  const results = Array.from({ length: count }, (_, number) =>
    window
      .run(bytes, () => new Promise<string>((succeed, fail) => sent.push({ number, succeed, fail })))
      .catch(({ name, outcome }) => `${name} ${outcome}`),
  );
  return { sent, results };
}

it.each([
  [MEBIBYTE, 2],
  [1, 1024],
])('sends changes of %i bytes in order, %i at a time', async (bytes, inFlight) => {
  const { sent, results } = burstOf(inFlight + 5, bytes);
  expect(sent).toHaveLength(inFlight);

  sent[0]?.succeed('done');
  await results[0];

  expect(sent.slice(inFlight).map(({ number }) => number)).toEqual([inFlight]);
});

it('rejects a change if more than 64 MiB would be outstanding', async () => {
  const { results } = burstOf(65, MEBIBYTE);

  expect(await results[64]).toBe('QueueFullError refused');
});

it('rejects the waiting changes when one in flight fails', async () => {
  const { sent, results } = burstOf(3, 2 * MEBIBYTE);

  sent[0]?.fail(new OutcomeUnknownError('The leader has failed.'));

  const refused = 'RequestTimeoutError refused';
  expect(await Promise.all(results)).toEqual(['OutcomeUnknownError unknown', refused, refused]);
  expect(sent).toHaveLength(1);
});

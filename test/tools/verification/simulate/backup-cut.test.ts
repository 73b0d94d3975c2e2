/** The check that a backup is a consistent cut. */

import { expect, it } from 'vitest';
import { BackupWriter } from '../../../../runtime/node/backup/backup-file.ts';
import { labelOf } from '../../../../runtime/node/backup/backup-headers.ts';
import { ChainedWrites } from '../../../../tools/verification/simulate/backup-cut.ts';

/** Writes `<link 1>` to the group a, and then `<link 2>` to b. */
async function chainOfTwo({ isFirstAcknowledged = true } = {}): Promise<ChainedWrites> {
  let count = 0;
  const chain = new ChainedWrites(() => ++count);
  await chain.add(labelOf({ group: 'a' }), async () => isFirstAcknowledged);
  await chain.add(labelOf({ group: 'b' }), async () => true);
  return chain;
}

/** A backup whose snapshots have these strings, with one character in each chunk. */
async function fileOf(snapshots: Readonly<Record<string, string>>, isCut = true): Promise<Buffer> {
  const frames: Uint8Array[] = [];
  const writer = new BackupWriter(async (bytes) => void frames.push(bytes));
  await writer.begin({ member: 'h1', cluster: 'shop', createdMs: 1, missing: [], directory: null, isCut });
  for (const [group, text] of Object.entries(snapshots)) {
    const chunks = [...text].map((character) => Buffer.from(character));
    await writer.beginItem({ group, term: 1, index: 1, voters: ['h1'], machine: 'none' });
    await writer.addSnapshot({ next: () => chunks.shift() ?? null, close: () => undefined });
  }
  await writer.end();
  return Buffer.concat(frames);
}

it('a file that has a write but lacks an earlier one is torn', async () => {
  const chain = await chainOfTwo();

  const tear = await chain.tearIn(await fileOf({ a: '', b: '<link 2>' }));

  expect(tear).toMatch(/has <link 2> in the group "b", but lacks the earlier <link 1> in the group "a"/);
});

it.each([
  ['has no write', { a: '', b: '' }, true],
  ['has the first write', { a: '<link 1>', b: '' }, true],
  ['has both writes', { a: '<link 1>', b: '<link 2>' }, true],
  ['lacks the group of the first write', { b: '<link 2>' }, true],
  ['says that it is no cut', { a: '', b: '<link 2>' }, false],
])('a file that %s passes', async (_, snapshots, isCut) => {
  const chain = await chainOfTwo();

  expect(await chain.tearIn(await fileOf(snapshots, isCut))).toBeNull();
});

it('a file may lack a write that was never acknowledged', async () => {
  const chain = await chainOfTwo({ isFirstAcknowledged: false });

  expect(await chain.tearIn(await fileOf({ a: '', b: '<link 2>' }))).toBeNull();
});

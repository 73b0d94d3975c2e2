/** A stored layout is used only if it is whole, and belongs to the same graph. */

import { statSync, truncateSync, utimesSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { placeOnce } from '../../../tools/generate/chart/stored-layouts.ts';
import { SpecFixture } from './spec-fixture.ts';

const fixture = new SpecFixture();
afterAll(() => fixture.remove());

const pathOf = (name: string) => join(fixture.root, 'layouts', name);
const graphOf = (width: number) => ({ id: 'chart', children: [{ id: 'box', width, height: 10 }] });

it('does not lay out the same graph again', async () => {
  const first = await placeOnce(pathOf('same'), graphOf(10));
  utimesSync(pathOf('same'), 0, 0);

  expect(await placeOnce(pathOf('same'), graphOf(10))).toEqual(first);
  expect(statSync(pathOf('same')).mtimeMs).toBe(0);
});

it('lays out a graph that has changed', async () => {
  await placeOnce(pathOf('changed'), graphOf(10));

  expect(await placeOnce(pathOf('changed'), graphOf(20))).toMatchObject(graphOf(20));
});

it('ignores a torn file', async () => {
  await placeOnce(pathOf('torn'), graphOf(10));
  truncateSync(pathOf('torn'), statSync(pathOf('torn')).size - 1);

  expect(await placeOnce(pathOf('torn'), graphOf(10))).toMatchObject(graphOf(10));
});

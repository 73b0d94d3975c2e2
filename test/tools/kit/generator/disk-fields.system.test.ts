/** Which fields `save` gets for a chart, by the system that checks it. */

import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { diskOf } from '../../../../tools/kit/generator/disk-fields.ts';
import type { ProjectChart } from '../../../../tools/kit/generator/project-chart.ts';

const shop = createMachine({ context: { paid: false, isBooking: false } });
const actors = { east: shop, west: shop.provide({}) };

it.each<[string, System, unknown]>([
  ['its `disk` fields, also behind provide()', { actors, crashes: 1, disk: { west: ['paid'] } }, ['paid']],
  ['a refusal by default', { actors }, expect.stringContaining('Add crashes: 1, disk: { east: […] } in')],
  [
    'a refusal if nothing crashes',
    { actors, disk: { west: ['paid'] } },
    expect.stringContaining('Add crashes: 1 in'),
  ],
  [
    'a refusal if the system lacks it',
    { actors: { other: createMachine({}) }, crashes: 1 },
    expect.stringContaining('Add it to `actors`'),
  ],
  [
    'a refusal if it crashes without `disk`',
    { actors, crashes: 1 },
    expect.stringContaining('Add disk: { east'),
  ],
  [
    'a refusal if its actors store different fields',
    { actors, disk: { east: ['paid'], west: ['isBooking'] } },
    expect.stringContaining('east, west share this chart'),
  ],
])('a chart gets %s', (_, given, expected) => {
  expect(
    diskOf(
      { machine: shop, source: 'spec/shop.machine.ts', isFactory: false } as unknown as ProjectChart,
      given,
    ),
  ).toEqual(expected);
});

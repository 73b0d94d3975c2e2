/** Which fields `save` gets for a chart, by the system that checks it. */

import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { System } from '../../../../tools/kit/checker/system.ts';
import { diskOf } from '../../../../tools/kit/generator/disk-fields.ts';
import type { ProjectChart } from '../../../../tools/kit/generator/project-chart.ts';

const shop = createMachine({ context: { paid: false, isBooking: false } });
const actors = { east: shop, west: shop.provide({}) };

it.each<[string, System, unknown]>([
  ['its `disk` fields, also behind provide()', { actors, disk: { west: ['paid'] } }, ['paid']],
  ['the whole context if nothing crashes', { actors }, undefined],
  [
    'the whole context if the system lacks it',
    { actors: { other: createMachine({}) }, crashes: 1 },
    undefined,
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

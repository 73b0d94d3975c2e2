import { expect, it } from 'vitest';
import { Availability } from '../../../tools/inspect/timeline/availability.ts';

it('a silent server may have taken steps, unless it is paused', () => {
  const [running, paused] = [new Availability(), new Availability()];
  paused.note('pause', 1, 1000);

  for (const server of [running, paused]) server.note('disconnected', 2, 6000);

  expect([running, paused].map(({ isDisconnected }) => isDisconnected.at(2) === true)).toEqual([true, false]);
});

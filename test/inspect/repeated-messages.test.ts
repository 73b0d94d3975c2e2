import { expect, it } from 'vitest';
import type { Inspection } from '../../tools/inspect/protocol/inspection.ts';
import { RepeatedMessages } from '../../tools/inspect/timeline/repeated-messages.ts';
import { liveTraffic } from './live-traffic.ts';

it('after a lost connection, a page only takes the messages that it does not have', () => {
  const { beginning, cycle } = liveTraffic();
  const messages = [...beginning, ...cycle].map((text) => JSON.parse(text) as Inspection);
  const repeated = new RepeatedMessages();
  const isNew = (message: Inspection) => !repeated.has(message);
  const before = messages.slice(0, beginning.length);

  const first = before.filter(isNew);
  repeated.expect();
  const second = messages.filter(isNew);

  expect(first).toEqual(before);
  expect(second).toEqual(messages.slice(-second.length));
  expect(second.length).toBeGreaterThan(0);
  expect(second.length).toBeLessThanOrEqual(cycle.length);
  expect(repeated.has(second.at(-1) as Inspection)).toBe(false);
});

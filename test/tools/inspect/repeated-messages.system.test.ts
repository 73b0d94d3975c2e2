import { expect, it } from 'vitest';
import type { Inspection, TracedStep } from '../../../tools/inspect/protocol/inspection.ts';
import { RepeatedMessages } from '../../../tools/inspect/timeline/repeated-messages.ts';
import { liveTraffic } from './live-traffic.ts';

const messagesIn = (texts: readonly string[]) => texts.map((text) => JSON.parse(text) as Inspection);
const stepsIn = (texts: readonly string[]) =>
  texts.flatMap((text): TracedStep => JSON.parse(text).raft ?? []);

it.each([
  ['messages', messagesIn],
  ['steps', stepsIn],
])('after a lost connection, a page only takes the %s that it does not have', (_, parse) => {
  const { beginning, cycle } = liveTraffic(5000);
  const messages = parse([...beginning, ...cycle]);
  const repeated = new RepeatedMessages();
  const isNew = (message: Inspection | TracedStep) => !repeated.has(message);
  const before = parse(beginning);

  const first = before.filter(isNew);
  repeated.expect();
  const second = messages.filter(isNew);

  expect(first).toEqual(before);
  expect(second).toEqual(messages.slice(-second.length));
  expect(second.length).toBeGreaterThan(0);
  expect(second.length).toBeLessThanOrEqual(parse(cycle).length);
  expect(repeated.has(second.at(-1) as Inspection)).toBe(false);
});

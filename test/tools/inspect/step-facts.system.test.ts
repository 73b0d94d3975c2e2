import { expect, it } from 'vitest';
import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { factsOf } from '../../../tools/inspect/timeline/step-facts.ts';

const requestsOf = (fields: object) => {
  const event = { type: 'ReconfigurationRequested', token: 1, ...fields };
  return factsOf({ event, orders: [] } as unknown as StepLine)?.requests ?? [];
};

it('a change of members is the request of a client, and a new store version is not', () => {
  expect(requestsOf({ changes: [{ kind: 'remove', id: 'n3' }] })).toMatchObject([{ text: 'remove n3' }]);
  expect(requestsOf({ changes: [], version: { base64: 'BAAAAA==' }, supporters: ['n1'] })).toEqual([]);
});

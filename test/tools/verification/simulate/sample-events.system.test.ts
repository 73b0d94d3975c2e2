import { expect, it } from 'vitest';
import { chartEvents, eventFields, messageTypes } from '../../../../generated/event-fields.ts';
import { refusePeerMessage } from '../../../../generated/messages/refuse-messages.ts';
import type {
  AppendEntriesRequest,
  NodeId,
  PeerMessage,
  ServerEvent,
} from '../../../../generated/vocabulary.ts';
import { pairwise } from '../../../../tools/lib/chart/combinations.ts';
import { objectsWith } from '../../../../tools/lib/chart/field-values.ts';
import { otherLocalEvents, sampleEvents } from '../../../../tools/lib/chart/sample-events.ts';
import { ServerUnderTest } from '../../../spec/paper/server-fixture.ts';

const servers = ['n1', 'n2', 'n3'] as NodeId[];
const types = [...new Set([...messageTypes, ...chartEvents.server])] as (ServerEvent | PeerMessage)['type'][];

const follower = () => new ServerUnderTest({ term: 3, log: [1, 2, 2] }).server;

it.each(types)('%s has samples with each of its fields', (type) => {
  const events = sampleEvents(type, { state: follower(), servers });

  expect(events.length).toBeGreaterThan(0);
  expect(events.length).toBeLessThan(250);
  for (const event of events) expect(event).toMatchObject({ type });
  for (const name of Object.keys(eventFields[type] ?? {}))
    expect(events.some((event) => name in event)).toBe(true);
});

it.each(messageTypes)('%s has samples that are well formed, from each other server', (type) => {
  const messages = sampleEvents(type as PeerMessage['type'], { state: follower(), servers });

  expect(messages.map(refusePeerMessage).filter((refusal) => refusal !== null)).toEqual([]);
  expect(new Set(messages.map(({ from }) => from))).toEqual(new Set(['n2', 'n3']));
});

it('samples of a small message are all combinations', () => {
  const votes = sampleEvents('RequestVoteResponse', { state: follower(), servers });

  const cases = votes.map(({ from, term, voteGranted }) => `${from} ${term} ${voteGranted}`);
  const expected = ['n2', 'n3'].flatMap((from) =>
    [2, 3, 4].flatMap((term) => [`${from} ${term} true`, `${from} ${term} false`]),
  );
  expect(cases.sort()).toEqual(expected.sort());
});

const logPositions = ['0 ', '0 1', '3 ', '3 4', '3 4,5', '4 ', '4 5'];

const positionOf = ({ prevLogIndex, entries }: AppendEntriesRequest) =>
  `${prevLogIndex} ${entries.map(({ index }) => index)}`;

it('samples of AppendEntries extend, replace and exceed the log of the receiver', () => {
  const requests = sampleEvents('AppendEntriesRequest', { state: follower(), servers });

  expect([...new Set(requests.map(positionOf))].sort()).toEqual(logPositions);
});

it('new fields leave no log position out, and occur with each of their values at each prevLogIndex', () => {
  const newFields = {
    isUrgent: { kind: 'boolean' },
    isLast: { kind: 'boolean' },
    hops: { kind: 'number' },
  } as const;
  const around = { state: follower(), servers, from: 'n2' as NodeId, mayContradict: true };
  const isWellFormed = (object: object) => {
    const known = Object.entries(object).filter(([name]) => !(name in newFields));
    return refusePeerMessage({ type: 'AppendEntriesRequest', ...Object.fromEntries(known) }) === null;
  };

  const requests = objectsWith({ ...newFields, ...eventFields.AppendEntriesRequest }, around, isWellFormed);

  const samples = requests as readonly (AppendEntriesRequest & Record<keyof typeof newFields, unknown>)[];
  expect([...new Set(samples.map(positionOf))].sort()).toEqual(logPositions);
  for (const index of [0, 3, 4]) {
    const there = samples.filter(({ prevLogIndex }) => prevLogIndex === index);
    expect(new Set(there.map(({ isUrgent }) => isUrgent))).toEqual(new Set([true, false]));
    expect(new Set(there.map(({ isLast }) => isLast))).toEqual(new Set([true, false]));
    expect(new Set(there.map(({ hops }) => hops))).toEqual(new Set([0, 1, 2]));
  }
  expect(samples.length).toBeLessThan(200);
});

it('every two values of different lists occur together, though there are few combinations', () => {
  const lists = Array.from({ length: 6 }, (_, list) => [0, 1, 2].map((place) => `${list}.${place}`));

  const combinations = pairwise(lists);

  const pairs = combinations.flatMap((values) =>
    values.flatMap((one, place) => values.slice(place + 1).map((other) => `${one} ${other}`)),
  );
  expect(new Set(pairs).size).toBe(15 * 9);
  expect(combinations.length).toBeLessThan(40);
});

it('every present event has a rule that says when it may happen', () => {
  expect(otherLocalEvents({ state: follower(), servers })).toEqual([]);
});

/** No message of a program ends the inspector, or keeps a page from showing other programs. */

import { once } from 'node:events';
import fc from 'fast-check';
import { expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { InspectionHub } from '../../../tools/inspect/serve/inspection-hub.ts';
import { ProgramIds } from '../../../tools/inspect/serve/program-ids.ts';
import { activePaths } from '../../../tools/inspect/timeline/moment.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { candidatesAt } from '../../../tools/inspect/why/program-step.ts';
import { isOn, lampProgram, startInspector } from './started-inspector.ts';
import { isNote, MemoryPage, WatchingPage } from './watching-page.ts';

async function connect(url: string): Promise<WebSocket> {
  const socket = new WebSocket(url.replace('http', 'ws'));
  onTestFinished(() => socket.terminate());
  await once(socket, 'open');
  return socket;
}

const anything = fc.jsonValue({ maxDepth: 2 });
/** Mostly a valid value, so that a message gets past the checks of its other fields. */
const mostly = (valid: fc.Arbitrary<unknown>) => fc.oneof({ arbitrary: valid, weight: 8 }, anything);
const id = mostly(fc.constantFrom('a', 'b', 'constructor', 1));
const eventType = fc.constantFrom('GO', 'xstate.init', 'AppendEntriesRequest', 'toString', 7);
const chart = fc.record({
  id,
  initial: id,
  states: fc.record({ a: mostly(fc.record({ on: fc.record({ GO: id }) })) }),
});
const messages = fc.record(
  {
    type: fc.constantFrom('@xstate.actor', '@xstate.event', '@xstate.snapshot', '@raftchart.note'),
    ...{ sessionId: id, rootId: id, parentId: id, sourceId: id, name: id },
    createdAt: mostly(fc.constant('5')),
    definition: mostly(chart.map((config) => JSON.stringify(config))),
    event: mostly(
      fc.record({ type: mostly(eventType), entries: fc.array(anything), prevLogIndex: id, term: id }),
    ),
    snapshot: mostly(fc.record({ status: mostly(fc.constant('active')), value: fc.oneof(id, anything) })),
    ...{ note: anything, raft: anything, known: anything },
  },
  { requiredKeys: ['type', 'sessionId', 'event'] },
);

it('random messages of a program are rejected or shown, and so is the next program', async () => {
  const seed = Date.now();
  const { url } = await startInspector({ stately: true });
  const [page, stately] = [new WatchingPage(url), new WatchingPage(url, 'watch=essentials')];
  const socket = await connect(url);

  for (const message of fc.sample(messages, { seed, numRuns: 1000 })) socket.send(JSON.stringify(message));
  socket.send('{"type":"@xstate.snapshot","sessionId":"last","snapshot":{"value":"on"}}');
  lampProgram(url);
  for (const one of [page, stately]) for (const name of [/^last$/, /^lamp$/]) await one.until(isOn(name));

  const timeline = new Timeline();
  const show = () => {
    for (const message of page.messages) timeline.take(message);
    new RunHistory(timeline).update();
    for (let moment = 0; moment <= timeline.last; moment += 1) {
      activePaths(timeline.moment(moment)?.snapshot?.value ?? '');
      candidatesAt(timeline, moment);
    }
  };
  expect(show, `seed ${seed}`).not.toThrow();
  expect(timeline.last).toBeGreaterThan(100);
  expect(timeline.actorsAt(timeline.last).filter((actor) => timeline.isServer(actor.id))).toEqual([]);
});

it.each([
  ['it is not JSON', 'hello'],
  ['(sessionId: expected string, but it is missing)', '{"type":"@xstate.event"}'],
  ['nested more than 100 levels deep', `${'['.repeat(100_000)}${']'.repeat(100_000)}`],
  ['it has more than 4 MiB', `"${'x'.repeat(4 * 1_048_576)}"`],
])('a page is told why a message was rejected: %s', async (reason, text) => {
  const { url } = await startInspector();
  const socket = await connect(url);

  socket.send(text);

  const note = await new WatchingPage(url).until(isNote('rejected'));
  expect(note).toMatchObject({ note: { text: expect.stringContaining(reason) } });
});

it('the 33rd program is disconnected with the reason, whatever path it asks for', async () => {
  const { url } = await startInspector();
  for (let count = 0; count < 32; count += 1) await connect(`${url}//`);

  const [, reason] = await once(new WebSocket(url.replace('http', 'ws')), 'close');

  expect(String(reason)).toContain('the limit is 32');
  expect(await new WatchingPage(url).until(isNote('rejected'))).toMatchObject({
    note: { text: `${reason}` },
  });
});

const actor = (sessionId: string, name: string) =>
  ({ type: '@xstate.actor', sessionId, name, definition: '{}' }) as Inspection;
const snapshot = (sessionId: string, status: string, context = '') =>
  ({ type: '@xstate.snapshot', sessionId, snapshot: { status, context } }) as unknown as Inspection;

it('a program may start any number of actors, but only 10,000 may run at once', () => {
  const taken = new Map<string, ProgramIds>();
  const ids = new ProgramIds(taken);

  for (let number = 0; number < 11_000; number += 1)
    for (const message of [actor(`ends ${number}`, 'poll'), snapshot(`ends ${number}`, 'done')])
      ids.renamed(message);
  for (let number = 0; number < 10_000; number += 1) ids.renamed(actor(`runs ${number}`, 'poll'));

  expect(taken.size).toBe(10_000);
  expect(() => ids.renamed(actor('one more', 'poll'))).toThrow('more than 10000 running actors');
});

it.each([
  ['promises that resolve', (id: string) => [actor(id, id), snapshot(id, 'done')]],
  ['promises that reject', (id: string) => [actor(id, id), snapshot(id, 'error')]],
  [
    'a context that grows',
    (id: string) => [snapshot('machine', 'active', 'x'.repeat(id === '99' ? 40_000 : Number(id) * 10))],
  ],
])(
  'a new page gets the chart of a running machine after %s',
  (_, messagesOf: (id: string) => Inspection[]) => {
    const hub = new InspectionHub({ nowMs: () => 0, bounds: { messages: 100, characters: 80_000 } });
    const source = hub.open();
    source.publish(actor('machine', 'machine'));

    for (let number = 0; number < 300; number += 1)
      for (const message of messagesOf(`${number}`)) source.publish(message);

    const page = new MemoryPage();
    hub.addPage(page);
    expect(page.messages[0]).toMatchObject({ type: '@xstate.actor', name: 'machine' });
  },
);

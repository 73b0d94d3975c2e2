/** Pages get every message, or a note about skipped ones and then the whole state again. */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { InspectionHub } from '../../../tools/inspect/serve/inspection-hub.ts';
import { LiveServer } from '../../../tools/inspect/serve/live-server.ts';
import { statelySocket } from '../../../tools/inspect/serve/stately.ts';
import { watchedNode } from './watched-server.ts';
import { isNote, MemoryPage } from './watching-page.ts';

const nowMs = () => 5;
const many = { messages: 1000, characters: 1_000_000 };

function message(type: '@xstate.actor' | '@xstate.snapshot', sessionId: string, value = ''): Inspection {
  return { type, sessionId, createdAt: '1', snapshot: { status: 'active', value } } as unknown as Inspection;
}

const stopped = (sessionId: string) =>
  ({
    type: '@xstate.snapshot',
    sessionId,
    createdAt: '1',
    snapshot: { status: 'stopped' },
  }) as unknown as Inspection;

const namesOf = (messages: readonly Inspection[]) =>
  messages.map((each) => (each.type === '@raftchart.note' ? each.note.kind : JSON.stringify(each).slice(9)));

describe('the inspection hub', () => {
  it('keeps registrations, last snapshots and the newer half of the messages at its limit', () => {
    const hub = new InspectionHub({ nowMs, bounds: { messages: 20, characters: 1_000_000 } });
    const source = hub.open();
    for (const id of ['a', 'b', 'c']) source.publish(message('@xstate.actor', id));
    source.publish(stopped('c'));
    for (let number = 1; number <= 17; number += 1)
      source.publish(message('@xstate.snapshot', 'a', String(number)));

    const page = new MemoryPage();
    hub.addPage(page);

    expect(page.messages.slice(0, 2)).toMatchObject([
      { type: '@xstate.actor', sessionId: 'a' },
      { type: '@xstate.actor', sessionId: 'b' },
    ]);
    const kept = [7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17].map((value) => ({
      snapshot: { value: `${value}` },
    }));
    expect(page.messages.slice(2)).toMatchObject([
      ...kept,
      { note: { kind: 'dropped', server: null, count: 8 } },
    ]);
  });

  it('does not ask a source for its state again because that state is large', () => {
    const hub = new InspectionHub({ nowMs, bounds: { messages: 1000, characters: 50_000 } });
    const renew = vi.fn();
    const source = hub.open(renew);
    const publish = (characters: number) =>
      source.publish(message('@xstate.snapshot', 'a', 'x'.repeat(characters)));
    source.begin([message('@xstate.snapshot', 'a', 'x'.repeat(49_000))], false);

    publish(49_000);
    const early = renew.mock.calls.length;
    publish(1000);

    expect([early, renew.mock.calls.length]).toEqual([0, 1]);
  });

  it('stays within its limit for long messages, too', () => {
    const hub = new InspectionHub({ nowMs, bounds: { messages: 1000, characters: 50_000 } });
    const source = hub.open();

    for (let number = 0; number < 200; number += 1)
      source.publish(message('@xstate.snapshot', String(number), 'x'.repeat(1000)));

    expect(source.buffer.characters).toBeLessThanOrEqual(51_500);
    expect(source.buffer.all.length).toBeGreaterThan(10);
  });

  it('sends a page the messages of all sources in the order of their arrival', () => {
    const hub = new InspectionHub({ nowMs });
    const [one, other] = [hub.open(), hub.open()];
    one.publish(message('@xstate.actor', 'a'));
    other.publish(message('@xstate.actor', 'b'));
    one.publish(message('@xstate.snapshot', 'a'));

    const page = new MemoryPage();
    hub.addPage(page);

    expect(page.messages.map((each) => 'sessionId' in each && each.sessionId)).toEqual(['a', 'b', 'a']);
  });

  it('drops the messages of programs that disconnected long ago', () => {
    const hub = new InspectionHub({ nowMs });
    for (let number = 0; number < 12; number += 1) {
      const source = hub.open();
      source.publish(message('@xstate.actor', `x:${number}`));
      hub.close(source);
    }

    const page = new MemoryPage();
    hub.addPage(page);

    expect(page.messages).toHaveLength(8);
    expect(page.messages[0]).toMatchObject({ sessionId: 'x:4' });
  });
});

describe('a slow page', () => {
  it('misses messages, and then gets their number and the current state', () => {
    const hub = new InspectionHub({ nowMs, bounds: many });
    const [slow, quick] = [new MemoryPage(), new MemoryPage()];
    hub.addPage(slow);
    hub.addPage(quick);
    const source = hub.open();
    source.publish(message('@xstate.actor', 'a'));

    slow.bufferedAmount = 100_000_000;
    for (const value of ['1', '2', '3']) source.publish(message('@xstate.snapshot', 'a', value));
    const whileSlow = slow.messages.length;
    slow.bufferedAmount = 0;
    for (const value of ['4', '5']) source.publish(message('@xstate.snapshot', 'a', value));

    expect(quick.messages).toHaveLength(6);
    expect(whileSlow).toBe(1);
    expect(namesOf(slow.messages)[1]).toBe('dropped');
    expect(slow.messages.slice(1)).toMatchObject([
      { timeMs: 5, note: { server: null, count: 4 } },
      { type: '@xstate.actor', sessionId: 'a' },
      { snapshot: { value: '4' } },
      { snapshot: { value: '5' } },
    ]);
  });

  it('gets the whole state of a source again, and other pages do not', () => {
    const hub = new InspectionHub({ nowMs, bounds: many });
    const [slow, quick] = [new MemoryPage(), new MemoryPage()];
    hub.addPage(slow);
    hub.addPage(quick);
    let renewals = 0;
    const source = hub.open(() => (renewals += 1));
    slow.bufferedAmount = 100_000_000;
    source.publish(message('@xstate.snapshot', 'a', '1'));
    slow.bufferedAmount = 0;
    source.publish(message('@xstate.snapshot', 'a', '2'));
    source.publish(message('@xstate.snapshot', 'a', '3'));

    source.begin([message('@xstate.actor', 'a'), message('@xstate.snapshot', 'a', '3')], true);
    source.publish(message('@xstate.snapshot', 'a', '4'));

    expect(renewals).toBe(1);
    expect(quick.messages).toMatchObject(['1', '2', '3', '4'].map((value) => ({ snapshot: { value } })));
    expect(slow.messages).toMatchObject([
      { note: { kind: 'dropped', count: 3 } },
      { type: '@xstate.actor' },
      { snapshot: { value: '3' } },
      { snapshot: { value: '4' } },
    ]);
  });

  it("is disconnected if it is Stately's, which could not learn of the actors that have stopped", () => {
    const hub = new InspectionHub({ nowMs, bounds: many });
    const slow = { bufferedAmount: 100_000_000, send: vi.fn(), terminate: vi.fn() };
    hub.addPage(statelySocket(slow, false), 'essentials');

    hub.open().publish(stopped('a'));

    expect(slow.terminate).toHaveBeenCalled();
  });

  it('has time to receive the stored messages', () => {
    const hub = new InspectionHub({ nowMs, bounds: { messages: 100, characters: 100_000_000 } });
    const source = hub.open();
    source.publish(message('@xstate.snapshot', 'a', 'x'.repeat(30_000_000)));
    const page = new MemoryPage();
    hub.addPage(page);
    page.bufferedAmount = 30_000_000;

    source.publish(message('@xstate.snapshot', 'a', 'next'));

    expect(page.messages).toHaveLength(2);
  });
});

const stepsIn = (messages: readonly Inspection[]) =>
  messages.flatMap((each) =>
    each.type === '@xstate.snapshot'
      ? (each.raft?.lines ?? []).flatMap((line) => (line.kind === 'step' ? [line.step] : []))
      : [],
  );

describe('a server that sends more messages than are stored', () => {
  it('sends its whole state again for new pages, and open pages miss nothing and get nothing twice', async () => {
    const { url } = await watchedNode();
    const hub = new InspectionHub({ nowMs, bounds: { messages: 40, characters: 1_000_000 } });
    const early = new MemoryPage();
    hub.addPage(early);
    const node = new LiveServer({ hub, server: { endpoint: url }, nowMs });
    onTestFinished(() => node.close());

    await early.until((messages) => stepsIn(messages).length > 60);
    const late = new MemoryPage();
    hub.addPage(late);

    const steps = stepsIn(early.messages);
    expect(steps).toEqual(steps.map((_, position) => (steps[0] as number) + position));
    expect(early.messages.filter(({ type }) => type === '@xstate.actor')).toHaveLength(1);
    expect(early.messages.some(isNote('down'))).toBe(false);
    expect(late.messages.length).toBeLessThan(early.messages.length);
    expect(early.messages.some(isNote('dropped'))).toBe(false);
    expect(late.messages.slice(0, 2)).toMatchObject([
      { type: '@xstate.actor', sessionId: 'n1' },
      {
        type: '@xstate.snapshot',
        raft: { lines: expect.arrayContaining([expect.objectContaining({ kind: 'gap' })]) },
      },
    ]);
  });
});

/** The inspector's server passes messages from programs and servers to pages. */

import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { membersFrom } from '../../../runtime/server/command-line/start/members.ts';
import { inspectorWith } from '../../../tools/inspect/serve/cluster-inspector.ts';
import { eventually } from '../../product/server/eventually.ts';
import { isOn, lampProgram, startInspector } from './started-inspector.ts';
import { watchedNode } from './watched-server.ts';
import { isNote, WatchingPage } from './watching-page.ts';

describe('an XState program', () => {
  it('is shown in an open page', async () => {
    const { url } = await startInspector();
    const page = new WatchingPage(url);

    lampProgram(url);

    await page.until(isOn(/^lamp$/));
    const { sessionId } = page.messages[0] as { sessionId: string };
    expect(page.messages[0]).toMatchObject({ type: '@xstate.actor', name: 'lamp' });
    expect(JSON.parse((page.messages[0] as { definition: string }).definition)).toMatchObject({ id: 'lamp' });
    expect(page.of(sessionId)).toContainEqual(
      expect.objectContaining({ type: '@xstate.event', event: { type: 'Pressed' } }),
    );
  });

  it('is shown in a page that opens later, in the same order', async () => {
    const { url } = await startInspector();
    const early = new WatchingPage(url);
    lampProgram(url);
    await early.until(isOn(/^lamp$/));

    const late = new WatchingPage(url);

    await late.until(isOn(/^lamp$/));
    expect(late.messages).toEqual(early.messages);
  });

  it('is distinguished from another one with the same names', async () => {
    const { url } = await startInspector();
    const page = new WatchingPage(url);
    const tell = async (value: string) => {
      const socket = new WebSocket(url.replace('http', 'ws'));
      onTestFinished(() => socket.terminate());
      await new Promise((resolve) => socket.once('open', resolve));
      const message = { type: '@xstate.snapshot', sessionId: 'x:0', rootId: 'x:0', snapshot: { value } };
      socket.send(JSON.stringify(message));
      return page.until((message) => JSON.stringify(message).includes(value));
    };

    const names = [await tell('first'), await tell('second')];

    expect(names).toMatchObject([{ sessionId: 'x:0' }, { sessionId: 'x:0 2', rootId: 'x:0 2' }]);
  });

  it('may send events to which no state follows', async () => {
    const { url } = await startInspector();
    const page = new WatchingPage(url);
    const count = 20;

    for (let sent = 0; sent < count; sent += 1) {
      const socket = new WebSocket(url.replace('http', 'ws'));
      onTestFinished(() => socket.terminate());
      await new Promise((resolve) => socket.once('open', resolve));
      socket.send(`{"type":"@xstate.event","sessionId":"x:${sent}","event":{"type":"Last"}}`);
    }
    await page.until(() => page.messages.length === count);

    expect(page.messages.every(({ type }) => type === '@xstate.event')).toBe(true);
  });
});

describe('a server of a cluster', () => {
  it('is shown with its chart, log and steps, and as down until it restarts', async () => {
    const first = await watchedNode();
    const { url } = await startInspector({ servers: [{ endpoint: first.url }] });
    const page = new WatchingPage(url);

    const step = await page.until(
      (message) => message.type === '@xstate.snapshot' && message.raft?.lines.at(-1)?.kind === 'step',
    );
    await first.stop();
    await page.until(isNote('down'));
    const down = page.messages.length;
    await watchedNode(Number(new URL(first.url).port));
    await page.until(isNote('up'));

    expect(page.messages[0]).toMatchObject({
      type: '@xstate.actor',
      sessionId: 'n1',
      name: 'server',
    });
    expect(step).toMatchObject({ sessionId: 'n1', raft: { view: { role: expect.any(String) } } });
    const anew = page.messages.slice(down).find(({ type }) => type === '@xstate.actor');
    expect(anew).toMatchObject({ sessionId: 'n1', name: 'server' });
  });

  it('that refuses or is not reachable is reported once, with the reason', async () => {
    const gone = await watchedNode();
    await gone.stop();
    const { url } = await startInspector({ servers: [{ endpoint: gone.url }] });
    const page = new WatchingPage(url);

    const note = await page.until(isNote('down'));

    expect(note).toMatchObject({
      note: { server: gone.url, text: `${gone.url} is not sending its trace: connection refused.` },
    });
    expect(note).toMatchObject({ note: { wasDown: true } });
  });
});

describe('the inspector of a local cluster', () => {
  it('follows its servers only while a page is open', async () => {
    const { live, url: endpoint } = await watchedNode();
    const { url } = await startInspector({ servers: [{ endpoint }], isAlwaysOn: false });
    const before = live.isWatched;
    const page = new WatchingPage(url);
    await page.until(({ type }) => type === '@xstate.snapshot');
    const during = live.isWatched;

    page.close();
    await eventually('the server has no watcher', () => !live.isWatched);
    const next = new WatchingPage(url);
    await next.until(({ type }) => type === '@xstate.snapshot');

    expect([before, during]).toEqual([false, true]);
    expect(next.messages[0]).toMatchObject({
      type: '@xstate.actor',
      sessionId: 'n1',
      name: 'server',
    });
  });

  it('does not start without a built page, and takes another port if its own is in use', async () => {
    const members = membersFrom(2379, ['n1']);
    const { url } = await startInspector();
    const taken = Number(new URL(url).port);

    const options = { port: taken, user: null, processes: null };

    const inspectors = [
      await inspectorWith(null, members, options),
      await inspectorWith('/nowhere', members, options),
    ];

    onTestFinished(() => inspectors[1]?.close());
    expect(inspectors[0]).toBeNull();
    expect(inspectors[1]?.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+$/);
    expect(inspectors[1]?.url).not.toBe(url);
  });
});

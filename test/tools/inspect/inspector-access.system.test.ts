/** Access to the inspector, its pages and its command line. */

import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WebSocket } from 'ws';
import { readCommandLine } from '../../../tools/inspect/serve/command-line.ts';
import { statelyNotice } from '../../../tools/inspect/serve/stately.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { isOn, lampProgram, shopProgram, startInspector, statusFor } from './started-inspector.ts';
import { watchedNode } from './watched-server.ts';
import { WatchingPage } from './watching-page.ts';

/** Opens a WebSocket with these headers. Resolves with 'open' or the status of the refusal. */
function attempt(
  url: string,
  headers: Readonly<Record<string, string>>,
): Promise<number | 'open' | undefined> {
  return new Promise((resolve) => {
    const socket = new WebSocket(`${url.replace('http', 'ws')}/inspect?watch`, { headers });
    onTestFinished(() => socket.terminate());
    socket.on('open', () => resolve('open'));
    socket.on('unexpected-response', (_, { statusCode }) => resolve(statusCode));
    socket.on('error', () => {});
  });
}

describe('the inspector', () => {
  it.each([
    [{ origin: 'https://elsewhere.example' }, 403],
    [{ host: 'rebound.example' }, 403],
    [{ origin: 'null' }, 403],
    [{ origin: 'http://localhost:5173' }, 'open'],
    [{}, 'open'],
  ] as const)('lets a WebSocket with %j watch: %s', async (headers, outcome) => {
    const { url } = await startInspector();

    expect(await attempt(url, headers)).toBe(outcome);
  });

  it('serves the built page, and no other file', async () => {
    const folder = newDirectory();
    const page = join(folder, 'inspect');
    await mkdir(join(page, 'assets'), { recursive: true });
    await writeFile(join(page, 'index.html'), '<p>the page</p>');
    await writeFile(join(page, 'assets', 'main.js'), 'main()');
    await writeFile(join(folder, 'secret.txt'), 'secret');
    const { url } = await startInspector({ page });

    const index = await fetch(`${url}/`);
    const script = await fetch(`${url}/assets/main.js`);

    expect([index.headers.get('content-type'), await index.text()]).toEqual([
      'text/html; charset=utf-8',
      '<p>the page</p>',
    ]);
    expect(script.headers.get('content-type')).toBe('text/javascript; charset=utf-8');
    for (const path of [
      '/..%2fsecret.txt',
      '/%2e%2e/secret.txt',
      '/assets',
      '/none.js',
      '/%zz',
      '/stately',
      `/${'x'.repeat(5000)}`,
    ])
      expect(await statusFor(url + path, '127.0.0.1')).toBe(404);
    expect(await statusFor(`${url}/`, 'rebound.example')).toBe(403);
  });

  it('with a user shows nothing without the token in its address, but programs can still send', async () => {
    const { url: endpoint } = await watchedNode();
    const { client } = readCommandLine(['--user', 'root:secret']);
    const page = newDirectory();
    await writeFile(join(page, 'index.html'), '<p>the page</p>');
    const { url } = await startInspector({ page, servers: [{ endpoint, client }] });
    const { origin } = new URL(url);

    for (const path of ['/', '/health', '/commands', `/token-${'0'.repeat(32)}/`])
      expect(await statusFor(origin + path, '127.0.0.1')).toBe(403);
    expect(await attempt(origin, {})).toBe(403);

    const opened = await fetch(url);
    expect([opened.url, await opened.text()]).toEqual([`${url}/`, '<p>the page</p>']);
    lampProgram(origin);
    await new WatchingPage(url).until(isOn(/^lamp$/));
  });

  it('explains how to build the page if it is not built', async () => {
    const { url } = await startInspector();

    const response = await fetch(url);

    expect([response.status, await response.text()]).toMatchObject([
      503,
      expect.stringContaining('npm run build'),
    ]);
  });

  it("serves Stately's inspector on request, and sends it the current charts", async () => {
    const { url } = await startInspector({ stately: true });
    const page = new WatchingPage(url);
    lampProgram(url);
    await page.until(isOn(/^lamp$/));

    const text = await (await fetch(`${url}/stately`)).text();
    const late = new WatchingPage(url, 'watch=essentials');
    await late.until(isOn(/^lamp$/));

    expect(text).toContain('src="https://stately.ai/inspect"');
    expect(late.messages.map(({ type }) => type)).toEqual(['@xstate.actor', '@xstate.snapshot']);
  });

  it.each([
    [false, false],
    [true, true],
  ])("sends Stately's page keys and values only on request (%s)", async (statelyValues, isSent) => {
    const { url } = await startInspector({ stately: true, statelyValues });
    const page = new WatchingPage(url, 'watch=essentials');
    shopProgram(url);

    await page.until((message) => JSON.stringify(message).includes('"value":"closed"'));

    const text = JSON.stringify(page.messages);
    expect(text).toContain('SOLD_OUT');
    expect([text.includes('lamp'), text.includes('inStock\\":5')]).toEqual([isSent, isSent]);
    expect(statelyNotice(url, statelyValues)).toContain(isSent ? 'with all keys' : 'without keys');
  });
});

describe('the command line of the inspector', () => {
  it('has defaults for a local cluster and port 2390', () => {
    const words = ['--endpoints', '10.0.0.1:2379,http://[::1]:80', '--port', '0', '--stately'];

    expect(readCommandLine([])).toEqual({
      traces: [],
      endpoints: ['http://127.0.0.1:2379', 'http://127.0.0.1:2381', 'http://127.0.0.1:2383'],
      hosts: [],
      client: expect.any(Object),
      port: 2390,
      stately: false,
      statelyValues: false,
      watch: false,
      allowFaults: false,
    });
    expect(readCommandLine(words)).toMatchObject({
      endpoints: ['http://10.0.0.1:2379', 'http://[::1]:80'],
      port: 0,
      stately: true,
      statelyValues: false,
    });
    expect(readCommandLine(['--endpoints', ''])).toMatchObject({ endpoints: [] });
  });

  it.each([
    [['--port', 'http'], '--port takes a number from 0 to 65535, not "http".'],
    [['--port', '65536'], '--port takes a number from 0 to 65535, not "65536".'],
    [['--endpoints', 'here'], '"http://here" is not a URL of the form http://host:port'],
  ])('refuses %j', (words, problem) => {
    expect(() => readCommandLine(words)).toThrow(problem);
  });
});

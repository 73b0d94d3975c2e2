/** The route /trace of a real server. */

import { readFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { describe, expect, it } from 'vitest';
import type { TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { serve } from '../../runtime/server/api/served.ts';
import { verdictOn } from '../trace/traced-cluster.ts';
import { watchedNode } from './watched-server.ts';

/** Reads lines until `isEnough`, or to the end. */
async function linesOf(response: Response, isEnough: (lines: readonly string[]) => boolean) {
  const reader = (response.body as ReadableStream<Uint8Array>).getReader();
  const decoder = new TextDecoder();
  let text = '';
  const lines = () => text.split('\n').slice(0, -1);
  while (!isEnough(lines())) {
    const { done, value } = await reader.read();
    if (done) break;
    text += decoder.decode(value, { stream: true });
  }
  return lines();
}

const stepsIn = (lines: readonly string[]) =>
  lines.map((line) => JSON.parse(line) as TraceLine).filter(({ kind }) => kind === 'step');

describe('/trace', () => {
  it('streams every step, in addition to the trace file, and both are valid', async () => {
    const { url, tracePath, stop } = await watchedNode();

    const response = await fetch(`${url}/trace`);
    await fetch(`${url}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ==","value":"Yg=="}' });
    const lines = await linesOf(response, (read) => JSON.stringify(read).includes('ClientProposal'));
    await stop();

    const file = readFileSync(tracePath, 'utf8').trimEnd().split('\n');
    expect(response.headers.get('content-type')).toBe('application/x-ndjson');
    expect(JSON.parse(lines[0] as string)).toMatchObject({ kind: 'life', server: 'n1' });
    expect(stepsIn(lines).length).toBeGreaterThan(0);
    expect([verdictOn(lines).text, verdictOn(file).text]).toEqual(['', '']);
    expect(stepsIn(file)).toEqual(
      expect.arrayContaining([
        expect.objectContaining({ event: expect.objectContaining({ type: 'Booted' }) }),
      ]),
    );
  });

  it('streams to several clients at once', async () => {
    const { url } = await watchedNode();
    const responses = [await fetch(`${url}/trace`), await fetch(`${url}/trace`)];

    await fetch(`${url}/v3/kv/put`, { method: 'POST', body: '{"key":"YQ==","value":"Yg=="}' });

    for (const response of responses) {
      const lines = await linesOf(response, (read) => read.join().includes('ClientProposal'));
      expect(lines.join()).toContain('ClientProposal');
      expect(verdictOn(lines).text).toBe('');
    }
  });

  it.each([
    ['GET', 'page.example:2379', 403],
    ['GET', '127.0.0.1.page.example', 403],
    ['POST', 'n1.example:2379', 200],
    ['GET', 'localhost:2379', 200],
    ['GET', '10.0.0.1:2379', 200],
    ['GET', '[fd00::1]:2379', 200],
  ])('responds to a %s with the Host header %s with status %d', async (method, host, status) => {
    const { url } = await watchedNode();

    const response = await new Promise<IncomingMessage>((resolve) =>
      request(`${url}/trace`, { method, headers: { host } }, resolve).end(),
    );
    response.destroy();

    expect(response.statusCode).toBe(status);
  });

  it('ends when the server stops', async () => {
    const { url, stop } = await watchedNode();
    const response = await fetch(`${url}/trace`);

    const [text] = await Promise.all([response.text(), stop()]);

    expect(text.endsWith('\n')).toBe(true);
  });

  it('names the missing flag if the server is not watchable', async () => {
    const { url } = await serve();

    const response = await fetch(`${url}/trace`);

    expect(response.status).toBe(403);
    expect(await response.json()).toMatchObject({
      error: 'this server cannot be watched. Start it with --watchable.',
    });
  });

  it('ends at once when its server has stopped', async () => {
    const { node, server, url } = await watchedNode();
    await node.stop();

    const response = await fetch(`${url}/trace`);

    expect(await response.json()).toMatchObject({ error: 'etcdserver: server stopped' });
    await server.close(0);
  });

  it('refuses an invalid number', async () => {
    const watched: unknown[] = [];
    const { url } = await serve({ trace: { watch: (...given) => watched.push(given) } });

    const response = await fetch(`${url}/trace?entries=few`);

    expect([response.status, await response.json()]).toMatchObject([
      400,
      { error: '"few" is not a number of entries.' },
    ]);
    expect(watched).toEqual([]);
  });
});

/** `npm run inspect -- FILE…` offers these files to its page. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { checkTraceFiles } from '../../../tools/inspect/serve/check-trace-file.ts';
import { readCommandLine } from '../../../tools/inspect/serve/command-line.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { counterexampleLines } from './counterexample.ts';
import { startInspector, statusFor } from './started-inspector.ts';

function folderWith(files: Readonly<Record<string, string | Buffer>>): string {
  const folder = newDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
  return folder;
}

/** The addresses that the server writes into the page. */
async function tracesIn(url: string): Promise<readonly string[]> {
  const html = await (await fetch(url)).text();
  return /<meta name="traces" content="([^"]*)"/.exec(html)?.[1]?.split(' ') ?? [];
}

describe('the inspector with trace files', () => {
  it('offers exactly these files, also with equal or unusual names', async () => {
    const names = ['a/n1.ndjson', 'b/n1.ndjson', `b/50% "of" $& <n2>.ndjson`];
    const files = Object.fromEntries(names.map((name) => [name, `trace of ${name}\n`]));
    const folder = folderWith({ ...files, 'a/other.ndjson': 'secret', 'page/index.html': '<head></head>' });
    const traces = names.map((name) => join(folder, name));

    const { url } = await startInspector({ page: join(folder, 'page'), traces });

    const addresses = await tracesIn(url);
    const texts = await Promise.all(
      addresses.map(async (address) => (await fetch(`${url}/${address}`)).text()),
    );
    expect(texts).toEqual(names.map((name) => `trace of ${name}\n`));
    for (const path of [
      'traces/1/other.ndjson',
      'traces/3/n1.ndjson',
      'traces/1/',
      'traces/1/..%2fother.ndjson',
    ])
      expect((await fetch(`${url}/${path}`)).status).toBe(404);
  });

  it('refuses to send them to pages of other sites', async () => {
    const folder = folderWith({ 'run.ndjson': 'text' });
    const { url } = await startInspector({ traces: [join(folder, 'run.ndjson')] });
    const address = `${url}/traces/1/run.ndjson`;

    const foreign = await fetch(address, { headers: { origin: 'https://elsewhere.example' } });

    expect(foreign.status).toBe(403);
    expect(await statusFor(address, 'rebound.example')).toBe(403);
    expect(await statusFor(address, '127.0.0.1')).toBe(200);
  });

  it('says why it cannot send a file that was removed', async () => {
    const folder = folderWith({ 'run.ndjson': 'text' });
    const { url } = await startInspector({ traces: [join(folder, 'run.ndjson')] });
    rmSync(join(folder, 'run.ndjson'));

    const response = await fetch(`${url}/traces/1/run.ndjson`);

    expect([response.status, await response.text()]).toEqual([404, expect.stringContaining('no such file')]);
  });
});

describe('the check of trace files', () => {
  const lines = counterexampleLines();
  const cluster = lines.join('\n');
  /** The trace of one server begins with this line, too. */
  const server = String(lines.find((line) => line.startsWith('{"kind":"life"')));

  it('accepts a trace with blank lines before it, a packed one, and traces of several servers', async () => {
    const folder = folderWith({
      'run.ndjson': `\n\n${cluster}`,
      'run.ndjson.gz': gzipSync(cluster),
      'n1.ndjson': server,
      'n2.ndjson': server.replace('"server":"n1"', '"server":"n2"'),
    });

    for (const names of [['run.ndjson'], ['run.ndjson.gz'], ['n1.ndjson', 'n2.ndjson']])
      await expect(checkTraceFiles(names.map((name) => join(folder, name)))).resolves.toBeUndefined();
  });

  it.each([
    ['none.ndjson', 'there is no file /'],
    ['folder', 'it is not a regular file. Pass the trace files themselves.'],
    ['empty.ndjson', 'it is empty. Record the run again'],
    ['blank.ndjson', 'it is empty. Record the run again'],
    ['notes.txt', '2: the line is not JSON. Open a file written by `raftchart serve --trace`'],
    ['package.json', '1: the line is not JSON.'],
    ['other.ndjson', '1: it is not a trace line.'],
    ['incomplete.ndjson', '1: it is not a trace line.'],
    ['picture.png', 'line 1 is not UTF-8 text.'],
    ['newer.ndjson', 'it has version 99 of the format'],
    ['part.ndjson.gz', 'its gzip data is incomplete or corrupt. Copy it again.'],
  ])('refuses %s: %s', async (name, reason) => {
    const folder = folderWith({
      'folder/n1.ndjson': server,
      'empty.ndjson': '',
      'blank.ndjson': '\n \n',
      'notes.txt': '\nNotes',
      'package.json': '{\n  "kind": "step"\n}',
      'other.ndjson': '{"kind":"other"}',
      'incomplete.ndjson': '{"kind":"step"}',
      'newer.ndjson': '{"kind":"life","format":"raftchart-trace","version":99}',
      'part.ndjson.gz': gzipSync(server).subarray(0, 100),
      'picture.png': Buffer.from([0x89, 0x50, 0, 0xff, 0x0a]),
    });

    const checked = checkTraceFiles([join(folder, name)]);

    await expect(checked).rejects.toThrow(`${join(folder, name)}:`);
    await expect(checked).rejects.toThrow(reason);
  });

  it('refuses the trace of a whole cluster beside other files', async () => {
    const folder = folderWith({ 'n1.ndjson': server, 'run.ndjson': cluster });

    const checked = checkTraceFiles([join(folder, 'n1.ndjson'), join(folder, 'run.ndjson')]);

    await expect(checked).rejects.toThrow('it describes a whole cluster. Open it alone.');
  });
});

it('with trace files, the command line names no servers unless --endpoints is given', () => {
  expect(readCommandLine(['n1.ndjson', '--port', '0', 'n2.ndjson'])).toMatchObject({
    traces: ['n1.ndjson', 'n2.ndjson'],
    endpoints: [],
    port: 0,
  });
  expect(readCommandLine(['n1.ndjson', '--endpoints', '127.0.0.1:2379'])).toMatchObject({
    traces: ['n1.ndjson'],
    endpoints: ['http://127.0.0.1:2379'],
  });
});

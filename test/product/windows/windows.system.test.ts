/** The generator, the library and a local cluster, with Windows' Node under Wine. */

import { once } from 'node:events';
import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { WebSocket } from 'ws';
import { installWine, WindowsCheckout, type WindowsProgram } from './wine.ts';

const checkout = new WindowsCheckout();
let hasWine = false;

beforeAll(() => {
  hasWine = installWine();
  if (hasWine) checkout.install();
});
beforeEach(({ skip }) => skip(!hasWine, "Wine (from Debian) or Windows' Node (from conda-forge) is missing"));
afterAll(() => checkout.remove());

/** Waits until the output has this pattern, and returns its first group. */
async function printed(program: WindowsProgram, pattern: RegExp): Promise<string> {
  await expect.poll(() => program.process.hasEnded || pattern.test(program.output())).toBe(true);
  expect(program.output()).toMatch(pattern);
  return pattern.exec(program.output())?.[1] ?? '';
}

async function post(url: string | URL, body: string): Promise<string> {
  const response = await fetch(url, { method: 'POST', body, headers: { connection: 'close' } });
  const text = await response.text();
  expect(response.status, text).toBe(200);
  return text;
}

const [key, value] = [btoa('fruit'), btoa('pear')];

it('generate --check names the one generated file that was changed', async () => {
  appendFileSync(join(checkout.folder, 'generated/server/step.ts'), '// changed\n');

  const check = checkout.node('--import', 'tsx', 'tools/generate/main.ts', '--check');

  expect((await check.process.ended).code, check.output()).toBe(1);
  expect(check.output().match(/generated\/\S+\.\w+/g)).toEqual(['generated/server/step.ts']);
});

it("the README's example keeps its data when its process is killed", async () => {
  const readme = readFileSync(join(checkout.folder, 'README.md'), 'utf8');
  const example = (/```ts\n(import .*?)```/s.exec(readme)?.[1] ?? '').replace(
    'await node.close();',
    'setInterval(() => {}, 1000);',
  );
  writeFileSync(join(checkout.folder, 'seats.js'), transformSync(example, { loader: 'ts' }).code);

  const first = checkout.node('seats.js');
  await printed(first, /^Ann$/m);
  await printed(checkout.node('seats.js'), /StorageLockedError: Cannot open/);
  await first.process.end();
  const second = checkout.node('seats.js');

  await printed(second, /^Ann$/m);
  expect([first, second].map((each) => each.output().includes('7A is taken'))).toEqual([false, true]);
  await second.process.end();
});

it('start takes a put, pauses, kills and restarts a server, and stops at Ctrl-C', async () => {
  const flags = ['--json', '--allow-faults', '--nodes', '1', '--base-port', '0', '--data-dir', 'cluster'];
  const cluster = checkout.node('dist/tools/command-line/main.js', 'start', ...flags);
  const inspector = await printed(cluster, /"event":"inspector","url":"(.*?)"/);
  const endpoint = await printed(cluster, /"endpoint":"(.*?)"/);
  // The inspector takes commands only while a page is open.
  await once(new WebSocket(`${inspector}/inspect?watch=essentials`), 'open');
  const press = (button: string) => post(new URL('/commands', inspector), `${button} n1`);

  await post(`${endpoint}/v3/kv/put`, JSON.stringify({ key, value }));
  await press('pause');
  const read = post(`${endpoint}/v3/kv/range`, JSON.stringify({ key }));
  // A server that ran would respond during these round trips. One resume must undo all the pauses.
  for (let count = 0; count < 20; count += 1) await press('pause');
  expect(await Promise.race([read, 'no response'])).toBe('no response');
  await press('resume');
  expect(await read).toContain(value);
  await press('crash');
  await printed(cluster, /"event":"exit"/);
  await press('restart');
  await printed(cluster, /"event":"exit".*"event":"leader"/s);
  expect(await post(`${endpoint}/v3/kv/range`, JSON.stringify({ key }))).toContain(value);
  // Wine turns this signal into the event of Ctrl-C.
  const { code } = await cluster.process.end('SIGINT');

  expect([code, cluster.output().trim().split('\n').at(-1)]).toEqual([0, '{"event":"stopped"}']);
  expect(readFileSync(join(checkout.folder, 'cluster/n1.log'), 'utf8')).toContain('parent process has ended');
});

it('three servers replicate a put', async () => {
  const flags = ['--json', '--base-port', '0', '--data-dir', 'three'];
  const cluster = checkout.node('dist/tools/command-line/main.js', 'start', ...flags);
  await printed(cluster, /("endpoint":.*){3}/s);
  const endpoints = [...cluster.output().matchAll(/"endpoint":"(.*?)"/g)].map(([, endpoint]) => endpoint);

  await post(`${endpoints[0]}/v3/kv/put`, JSON.stringify({ key, value }));

  expect(new Set(endpoints).size).toBe(3);
  for (const endpoint of endpoints)
    expect(await post(`${endpoint}/v3/kv/range`, JSON.stringify({ key }))).toContain(value);
  expect((await cluster.process.end('SIGINT')).code).toBe(0);
});

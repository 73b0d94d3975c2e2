/** The TypeScript in the documents compiles as it stands. Programs that need no other machine also run. */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { repositoryFiles } from '../../tidy/source-file.ts';
import { pollPause } from '../server/eventually.ts';
import { compilePrograms, programsIn } from './documented-programs.ts';
import { linkPackage } from './packed-package.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftchart-documents-'));
const programs = repositoryFiles(repository, /\.md$/).flatMap(programsIn);
let errors = '';

beforeAll(() => {
  linkPackage(folder, 'raftchart', '..');
  const withNode = programs.find(({ text }) => text.includes('const node = '));
  const mistake = { path: 'mistake.ts', text: `${withNode?.text}\nnode.unknown();` };
  errors = compilePrograms(folder, [...programs, mistake]);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const errorsIn = (path: string) => errors.split('\n').filter((line) => line.startsWith(`${path}(`));

it.each(programs)('$path compiles with the documented flags', ({ path }) => {
  expect(errorsIn(path)).toEqual([]);
});

it('an error in an example is found', () => {
  expect(errorsIn('mistake.ts')).toEqual([expect.stringContaining("'unknown' does not exist")]);
});

it.each([
  ['orders', 2],
  ['order', 1],
  ['queue', 1],
])('the example %s.test.ts passes without a network', (name, count) => {
  const { status, stdout } = spawnSync(
    process.execPath,
    ['--test-reporter=tap', `docs/library/${name}.test.js`],
    {
      cwd: folder,
      encoding: 'utf8',
    },
  );

  expect(stdout).toContain(`# pass ${count}`);
  expect(status).toBe(0);
});

it("the README's example runs as it stands, and finds its data in a second run", () => {
  const { path = '' } = programs.find(({ text }) => text.includes("name: 'seats'")) ?? {};
  const run = () =>
    spawnSync(process.execPath, [path.replace(/ts$/, 'js')], { cwd: folder, encoding: 'utf8' });

  expect([run(), run()]).toMatchObject([
    { status: 0, stdout: 'Ann\n' },
    { status: 0, stdout: 'seats.book was refused: 7A is taken\nAnn\n' },
  ]);
});

it('the example of a service is ready, has metrics, and ends at SIGTERM while a connection is busy', async () => {
  const port = await freePortRun(2);
  const code = readFileSync(join(folder, 'docs/library/service.js'), 'utf8')
    .replace(/peers: .*,/, `peers: { n1: '127.0.0.1:${port}' },`)
    .replace('9090', `${port + 1}, '127.0.0.1'`);
  writeFileSync(join(folder, 'service.js'), code);
  const env = { ...process.env, PEER_SECRET: 'the secret of the peers' };
  const service = new TestProcess([process.execPath, 'service.js'], { cwd: folder, env, stdio: 'inherit' });
  const get = (path: string) => fetch(`http://127.0.0.1:${port + 1}${path}`).catch(() => undefined);

  while (service.isRunning && !(await get('/readyz'))?.ok) await pollPause();
  const alive = await get('/livez');
  const metrics = await (await get('/metrics'))?.text();
  // The second request never ends, so the connection is never idle.
  const busy = connect(port + 1, '127.0.0.1').on('error', () => {});
  busy.write('GET /livez HTTP/1.1\r\nHost: a\r\n\r\nGET /livez HTTP/1.1\r\n');
  await once(busy, 'data');
  const { code: exitCode } = await service.end('SIGTERM');

  expect(alive?.status).toBe(200);
  expect(metrics).toContain('\netcd_server_has_leader 1\n');
  expect(metrics).toContain('raftchart_role{role="leader"');
  expect(metrics).toContain('etcd_disk_wal_fsync_duration_seconds_bucket');
  expect(exitCode).toBe(0);
});

it('the example of a durable actor charges once, survives SIGKILL, and ends when it gets SIGTERM', async () => {
  const code = readFileSync(join(folder, 'docs/library/shop.js'), 'utf8');
  const peers = `peers = { n1: '127.0.0.1:${await freePortRun(1)}' };`;
  writeFileSync(join(folder, 'docs/library/one-shop.js'), code.replace(/peers = .*/, peers));

  let printed = '';
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const shop = new TestProcess([process.execPath, 'one-shop.js'], { cwd: join(folder, 'docs/library') });
    await shop.until(() => shop.stdout.includes('isCharged: true'));
    expect((await shop.end(signal)).code).toBe(signal === 'SIGTERM' ? 0 : null);
    printed += shop.stdout;
  }

  expect(printed.match(/^charge 500 key \w{32}$/gm)).toHaveLength(1);
});

it('the bank on SQLite rolls back a refused transfer, and finds its data in a second run', async () => {
  const port = await freePortRun(3);
  const project = newDirectory();
  linkPackage(project, 'raftchart', '..');
  const files = repositoryFiles(repository, /^docs\/library\/sqlite\//);
  expect(compilePrograms(project, files, 'types-node-newest')).toBe('');
  const cwd = join(project, 'docs/library/sqlite');
  const code = readFileSync(join(cwd, 'bank-cluster.js'), 'utf8');
  const withFreePorts = code.replaceAll(/:238(\d)/g, (_, member) => `:${port + Number(member) - 1}`);
  writeFileSync(join(cwd, 'free-bank.js'), withFreePorts);
  const run = () => new TestProcess([process.execPath, 'free-bank.js'], { cwd }).succeeded();

  expect([await run(), await run()]).toEqual([
    "Not enough money\n{ name: 'Bob', balance: 30 }\n",
    "Not enough money\n{ name: 'Bob', balance: 60 }\n",
  ]);
});

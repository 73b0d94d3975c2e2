/**
 * The TypeScript in the documents works as a new user has it: with the installed package, the settings of
 * `tsc --init`, and the oldest supported Node.
 */

import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../tools/build/repository.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { TestProcess } from '../../setup/test-process.ts';
import { repositoryFiles } from '../../tidy/source-file.ts';
import { compilePrograms, programsIn } from './documented-programs.ts';
import { installCompiled, linkPackage, oldestNode } from './packed-package.ts';
import { reachableValues } from './reachable-values.ts';
import { entryPoints } from './typescript-programs.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftchart-documents-'));
const programs = repositoryFiles(repository, /\.md$/).flatMap(programsIn);
const { program: node, major } = oldestNode();
const secrets = {
  PEER_SECRET: 'the secret of the peers',
  CLIENT_SECRET: 'the secret of the clients',
  ADMIN_SECRET: 'the secret of the operators',
};
/** What `start` makes a program print after its last statement. */
const END = 'The example has ended.';
let errors: readonly string[] = [];

beforeAll(() => {
  installCompiled(folder);
  const withNode = programs.find(({ text }) => text.includes('const node = '));
  const text = `${withNode?.text}\nnode.unknown();\nawait using disposed = node;`;
  const all = [...programs, reachableValues, { path: 'mistake.ts', text }];
  errors = compilePrograms(folder, all)
    .split(/\n(?! )/)
    .filter(Boolean);
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const errorsIn = (path: string) => errors.filter((error) => error.startsWith(`${path}(`));
const compiled = (path: string) => join(folder, path.replace(/ts$/, 'js'));
const library = (name: string) => `docs/library/${name}`;

/**
 * Starts an example in an empty directory. Its cluster is reduced to the first member, which gets `port` for
 * its peers and the next one for its clients, on loopback.
 */
function start(path: string, port: number, variables: Readonly<Record<string, string>> = {}): TestProcess {
  const code = readFileSync(compiled(path), 'utf8')
    // From there on, the page about tables lists operations that need further hosts.
    .replace(/^import \{ dropTable.*/ms, '')
    .replaceAll(/\b(peers(?::| =) \{ \w+: )'.*?\}/g, `$1'127.0.0.1:${port}' }`)
    .replaceAll(/\b(listen: |endpoints: \[)['`][^\]}]*?(\$\{id\}`)?(?= \}|\])/g, `$1'127.0.0.1:${port + 1}'`);
  // An address that is written in another way would remain, and the example would dial it.
  expect(code).not.toContain('10.0.0.');
  const copy = compiled(path).replace(/js$/, `${port}.js`);
  writeFileSync(copy, `${code}\nconsole.error('${END}');`);
  const env = { ...process.env, ...secrets, ...variables };
  return new TestProcess([node, copy], { cwd: newDirectory(), env });
}

it.each(programs)('$path compiles with the settings of tsc --init', ({ path }) => {
  expect(errorsIn(path)).toEqual([]);
});

it('an error in an example is found, and the compiler reports nothing else', () => {
  expect(errors).toEqual([expect.stringMatching(/^mistake.ts.*'unknown' does not exist/)]);
});

it('a program can export any value that it gets from the package, without a type annotation', () => {
  expect(errorsIn(reachableValues.path)).toEqual([]);

  const declarations = readFileSync(join(folder, 'reachable-values.d.ts'), 'utf8');
  for (const name of ['Lock', 'RemoteCall', 'Table', 'ActorWorker', 'RaftClient', 'TestCluster'])
    expect(declarations).toMatch(new RegExp(`\\.${name}\\b`));
});

// `tsc --init` loads no global types, and above, one example loads them for all.
it("each entry point but the portable one loads Node's types, and examples that use Node import one", () => {
  const typesOf = (name: string) =>
    join(folder, `node_modules/raftchart/dist/runtime/entry-points/${name}.d.ts`);
  const loadsTypes = (path: string) => readFileSync(typesOf(basename(path)), 'utf8').includes('types="node"');
  const usingNode = programs.filter(({ text }) => /from 'node:|\bprocess\.|\bBuffer\b/.test(text));

  expect(entryPoints.filter((path) => !loadsTypes(path))).toEqual(['raftchart']);
  expect(usingNode.filter(({ text }) => !text.includes("from 'raftchart/"))).toEqual([]);
});

const { engines } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

it.skipIf(!engines.node.startsWith(`^${major}.`))('the oldest supported Node parses every example', () => {
  const script = `
    for (const path of process.argv.slice(1))
      try { new vm.SourceTextModule(fs.readFileSync(path, 'utf8')); } catch { console.log(path); }`;
  const paths = [...programs.map(({ path }) => path), 'mistake.ts'].map(compiled);

  const { stdout } = spawnSync(node, ['--experimental-vm-modules', '--eval', script, ...paths]);

  expect(stdout.toString()).toBe(`${compiled('mistake.ts')}\n`);
});

/** The programs that end by themselves, with their output. */
const finite = [
  [library('README.md.ts'), 'true\n'],
  [library('assembled.ts'), ''],
  [library('testing.md.ts'), ''],
  ['tools/trace/README.md.ts', ''],
] as const;

/** The programs that keep running: members, each with its clients, and what the last one prints. */
const services = [
  [[library('member.ts')], '8 8'],
  [[library('queue-member.ts'), library('queue-worker.ts')], 'sending welcome-ann to ann@example.com'],
  [[library('shop-member.ts'), library('worker.ts')], 'paying with fencing token'],
  [[library('shop-member.ts'), library('billing.ts')], 'billing with fencing token'],
  [['docs/operations/security.md.ts'], END],
  [['docs/operations/upgrades.md.ts'], END],
  [[library('leader-election.md.ts')], 'working with fencing token'],
  [[library('maps.md.ts')], "ann { items: [ 'pear', 'plum' ] }"],
  [[library('tables.md.ts')], END],
] as const;

it('the examples that end by themselves run', async () => {
  const port = await freePortRun(finite.length);

  const printed = await Promise.all(finite.map(([path], index) => start(path, port + index).succeeded()));

  expect(printed).toEqual(finite.map(([, output]) => output));
});

it('the examples of members and their clients run', async () => {
  const port = await freePortRun(2 * services.length);

  const running = services.map(async ([paths, output], index) => {
    const processes = paths.map((path) => start(path, port + 2 * index));
    await processes.at(-1)?.prints(output);
    return processes.every(({ isRunning }) => isRunning);
  });

  expect(await Promise.all(running)).not.toContain(false);
});

it.each([
  ['orders', 2],
  ['order', 1],
  ['queue', 1],
])('the example %s.test.ts passes without a network', (name, count) => {
  const { status, stdout } = spawnSync(node, ['--test-reporter=tap', `docs/library/${name}.test.js`], {
    cwd: folder,
    encoding: 'utf8',
  });

  expect(stdout).toContain(`# pass ${count}`);
  expect(status).toBe(0);
});

it("the README's example runs as it stands, and finds its data in a second run", () => {
  const { path = '' } = programs.find(({ text }) => text.includes("name: 'seats'")) ?? {};
  const run = () => spawnSync(node, [path.replace(/ts$/, 'js')], { cwd: folder, encoding: 'utf8' });

  expect([run(), run()]).toMatchObject([
    { status: 0, stdout: 'Ann\n' },
    { status: 0, stdout: 'seats.book was refused: 7A is taken\nAnn\n' },
  ]);
});

it('the production service is ready, has the metrics of its page, is backed up, and ends at SIGTERM', async () => {
  const port = await freePortRun(3);
  const [endpoint, monitorPort] = [`127.0.0.1:${port + 1}`, port + 2];
  const service = start(library('service.ts'), port, {
    ID: 'n1',
    PEERS: JSON.stringify({ n1: `127.0.0.1:${port}` }),
    LISTEN: endpoint,
    MONITOR_PORT: String(monitorPort),
  });
  const get = (path: string) => fetch(`http://127.0.0.1:${monitorPort}${path}`);
  const page = readFileSync(join(repository, 'docs/operations/monitoring.md'), 'utf8');
  const alerts = page.split(/^## /m).find((section) => section.startsWith('Alerts for a program\n'));
  // Only a leader with followers has this one.
  const named = alerts?.match(/\b(etcd|raftchart)_(?!follower_caught_up)\w+/g) ?? [];

  await service.serves(async () => (await get('/readyz')).ok);
  const alive = await get('/livez');
  const response = await get('/metrics');
  const served = (await response.text()).match(/^\w+/gm);
  const backup = ['admin', 'backup', 'shop.backup', '--keep', '14', '--endpoints', endpoint];
  const [cwd, env] = [newDirectory(), { ...process.env, RAFTCHART_ADMIN_SECRET: secrets.ADMIN_SECRET }];
  const command = join(repository, 'dist/tools/command-line/main.js');
  await new TestProcess([node, command, ...backup], { cwd, env }).succeeded();
  // The second request never ends, so the connection is never idle.
  const busy = connect(monitorPort, '127.0.0.1').on('error', () => {});
  busy.write('GET /livez HTTP/1.1\r\nHost: a\r\n\r\nGET /livez HTTP/1.1\r\n');
  await once(busy, 'data');
  const { code: exitCode } = await service.end('SIGTERM');

  expect(alive.status).toBe(200);
  expect(response.headers.get('content-type')).toBe('text/plain; version=0.0.4');
  expect(named).toContain('etcd_server_has_leader');
  expect(named.filter((name) => !served?.includes(name))).toEqual([]);
  expect(readdirSync(cwd)).toEqual([expect.stringMatching(/^shop-\d{8}T\d{6}Z\.backup$/)]);
  expect(exitCode).toBe(0);
});

it('the example of a durable actor charges once, survives SIGKILL, and ends when it gets SIGTERM', async () => {
  const code = readFileSync(join(folder, 'docs/library/shop.js'), 'utf8');
  const peers = `peers = { n1: '127.0.0.1:${await freePortRun(1)}' };`;
  writeFileSync(join(folder, 'docs/library/one-shop.js'), code.replace(/peers = .*/, peers));

  let printed = '';
  for (const signal of ['SIGKILL', 'SIGTERM'] as const) {
    const shop = new TestProcess([node, 'one-shop.js'], { cwd: join(folder, 'docs/library') });
    await shop.until(() => shop.stdout.includes('isCharged: true'));
    expect((await shop.end(signal)).code).toBe(signal === 'SIGTERM' ? 0 : null);
    printed += shop.stdout;
  }

  expect(printed.match(/^charge 500 key \w{32}$/gm)).toHaveLength(1);
});

// The manual says that this example needs Node 24, which is the one that runs this tier.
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

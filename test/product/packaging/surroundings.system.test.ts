/** The library in bundles, and in a realm of its own as under Jest. */

import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type BuildOptions, build } from 'esbuild';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { packageVersion } from '../../../runtime/base/package-version.ts';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import { repository } from '../../../tools/build/repository.ts';

const folder = mkdtempSync(join(tmpdir(), 'raftchart-bundle-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const program = `
  import { openHost, openMap, openNode, openNodeInThread, openTable, RaftError } from 'raftchart/node';
  const optionsOf = (dataDir) => ({ id: 'n1', dataDir, clusterToken: 'test', peers: { n1: process.env.PEER } });
  async function main() {
    const stateMachine = { apply: (command) => command, query: (query) => query };
    const node = await openNode({ ...optionsOf('node'), stateMachine });
    console.log(Buffer.from(await node.propose(Buffer.from('node'))).toString());
    await node.close();
    const host = await openHost(optionsOf('host'));
    const table = await openTable(host, 'prices', { splitBy: 'range', copies: 1 });
    await table.set('pear', 'table');
    console.log(await table.get('pear'));
    await host.close();
    const threadNode = await openNodeInThread(optionsOf('thread'));
    await openMap(threadNode, 'prices').set('pear', 'thread');
    console.log(await openMap(threadNode, 'prices').get('pear'));
    console.log(await threadNode.transferLeadership('n2').catch((error) => error instanceof RaftError));
    await threadNode.close();
  }
  main().catch(({ message }) => console.log(message));`;

const bundle = (outfile: string, options: BuildOptions) =>
  build({
    bundle: true,
    minify: true,
    platform: 'node',
    logLevel: 'error',
    outfile: join(folder, outfile),
    ...options,
  });

const stdin = { contents: program, resolveDir: repository };

beforeAll(() =>
  Promise.all([
    bundle('whole/program.mjs', { stdin, format: 'esm' }),
    bundle('whole/program.cjs', { stdin, format: 'cjs' }),
    bundle('alone/program.cjs', { stdin, format: 'cjs' }),
    bundle('whole/raftchart-thread.mjs', {
      entryPoints: [join(repository, 'dist/bundle/thread.js')],
      format: 'esm',
    }),
  ]),
);

async function outputOf(...words: readonly string[]): Promise<string> {
  const env = { ...process.env, NODE_PATH: '', PEER: `127.0.0.1:${await freePortRun(1)}` };
  const cwd = mkdtempSync(join(folder, 'data-'));
  return (await promisify(execFile)(process.execPath, words, { cwd, env })).stdout;
}

const expected = 'node\ntable\nthread\ntrue\n';

it.each(['program.mjs', 'program.cjs'])('works in the minified bundle %s', async (file) => {
  expect(await outputOf(join(folder, 'whole', file))).toBe(expected);
});

it('works in a context of node:vm, as under Jest', async () => {
  const script = `
    const __filename = process.argv[1];
    const globals = { require, __filename };
    const own = vm.runInNewContext('Object.getOwnPropertyNames(globalThis)');
    for (const name of Object.getOwnPropertyNames(globalThis))
      if (!own.includes(name) && !require('node:module').isBuiltin(name)) globals[name] ??= globalThis[name];
    vm.runInNewContext(fs.readFileSync(__filename, 'utf8'), { ...globals, process, console });`;

  expect(await outputOf('--eval', `{${script}}`, join(folder, 'whole/program.cjs'))).toBe(expected);
});

it('says how a bundle gets the file for a thread', async () => {
  const printed = await outputOf(join(folder, 'alone/program.cjs'));

  expect(printed).toMatch(
    /^node\ntable\nCannot start the thread .* bundle 'raftchart\/thread' as an ES module to /,
  );
});

it('has the version of package.json', () => {
  expect(packageVersion()).toBe(JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8')).version);
});

/**
 * The package as users install it, from git or from an archive. Programs in TypeScript compile with it, also
 * if the compiler checks the types of all dependencies.
 */

import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build } from 'esbuild';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { freePortRun } from '../../../runtime/server/command-line/start/cluster-ports.ts';
import {
  type Member,
  memberFlags,
  membersFrom,
  toArguments,
} from '../../../runtime/server/command-line/start/members.ts';
import { ServerProcess } from '../../../runtime/server/command-line/start/server-process.ts';
import { currentBundle } from '../../../tools/command-line/command-bundle.ts';
import { brokenLinksIn, fileTreeOf } from '../../tidy/documents.ts';
import { compilePrograms, programsIn } from './documented-programs.ts';
import { installedNodes, PackedPackage } from './packed-package.ts';
import { commonJs, compile, projects } from './typescript-programs.ts';

let packed: PackedPackage;
let compiledByInstalls: readonly string[];
beforeAll(() => {
  packed = new PackedPackage();
  compiledByInstalls = [...packed.prepareAfter('ci'), ...packed.prepareAfter('install')];
  packed.install();
  writeFileSync(join(packed.project, 'package.json'), '{ "type": "module" }');
});
afterAll(() => packed.remove());

it('is compiled when it is packed, and not by an install in the repository', () => {
  expect(compiledByInstalls).toEqual([]);
  expect(packed.files().map(({ path }) => path)).toContain(join('dist', 'bundle', 'raftchart.js'));
});

it('exports the library and its part for Node', () => {
  const program = `
    const library = await import('raftchart');
    const { openNode } = await import('raftchart/node');
    console.log(typeof library.step, typeof library.openSession, typeof openNode);`;

  const printed = packed.run('--input-type=module', '--eval', program);

  expect(printed).toBe('function function function');
});

it.each(installedNodes)('opens a node in a thread, until it stops or is refused: %s', async (program) => {
  const address = `127.0.0.1:${await freePortRun(1)}`;
  const dataDir = `data-${installedNodes.indexOf(program)}`;
  const options = { id: 'n1', dataDir, clusterToken: 'packed', peers: { n1: address } };
  const script = `
    const { openNodeInThread } = await import('raftchart/node');
    const options = ${JSON.stringify(options)};
    const empty = new URL('data:text/javascript,');
    await openNodeInThread({ ...options, stateMachine: empty }).catch(({ name }) => console.log(name));
    const node = await openNodeInThread(options);
    console.log(await node.whileLeading(({ isHeld }) => isHeld()));
    await node.stop();`;

  const printed = packed.runWith(program, '--input-type=module', '--eval', script);

  expect(printed).toBe('InvalidOptionsError\ntrue');
});

it('has CommonJS for loaders that cannot require ES modules, as that of Jest, and else only one copy', async () => {
  const options = {
    id: 'n1',
    dataDir: 'data-jest',
    clusterToken: 'packed',
    peers: { n1: `127.0.0.1:${await freePortRun(1)}` },
  };
  const script = `
    const { openNodeInThread, RaftError } = require('raftchart/node');
    import('raftchart').then(async (imported) => {
      const node = await openNodeInThread(${JSON.stringify(options)});
      console.log(RaftError === require('raftchart').RaftError, RaftError === imported.RaftError);
      await node.stop();
    });`;
  const words = ['--input-type=commonjs', '--eval', script];

  expect(packed.run('--no-experimental-require-module', ...words)).toBe('true false');
  expect(packed.run(...words)).toBe('true true');
});

it('has a test cluster, also as CommonJS', () => {
  const script = `
    const { defineMachine, openMachine } = require('raftchart');
    const echo = defineMachine({ name: 'echo', state: {}, commands: { say: (_, text) => text } });
    require('raftchart/testing').testCluster({ machines: [echo] }).then(async (cluster) => {
      console.log(await openMachine(cluster, echo).commands.say('hello'));
      await cluster.close();
    });`;

  expect(packed.run('--no-experimental-require-module', '--input-type=commonjs', '--eval', script)).toBe(
    'hello',
  );
});

it('has durable actors, also as CommonJS, once XState is installed', () => {
  const folder = join(packed.project, 'node_modules/xstate');
  const script = `
    const { actorStore, openActors } = require('raftchart/actors');
    const door = require('xstate').createMachine({ id: 'door', initial: 'shut', states: { shut: {} } });
    require('raftchart/testing').testCluster({ machines: [actorStore] }).then(async (cluster) => {
      console.log((await openActors(cluster, door).start('front')).value);
      await cluster.close();
    });`;
  packed.link('xstate', 'xstate');
  onTestFinished(() => rmSync(folder));

  for (const flags of [[], ['--no-experimental-require-module']])
    expect(packed.run(...flags, '--input-type=commonjs', '--eval', script)).toBe('shut');
});

it('has the command line', () => {
  const { version } = JSON.parse(packed.files().find(({ path }) => path === 'package.json')?.text ?? '{}');

  const printed = packed.run('node_modules/raftchart/dist/tools/command-line/main.js', '--version');

  expect(printed).toBe(version);
});

it('bundles each export only once, and classes under their own names', () => {
  const script = `
    const seen = new Map();
    for (const path of ['raftchart', 'node', 'client', 'testing', 'actors']) {
      const bundled = await import(path === 'raftchart' ? path : 'raftchart/' + path);
      const separate = await import('./node_modules/raftchart/dist/runtime/entry-points/' + path + '.js');
      for (const [name, value] of Object.entries(separate)) {
        if (/^[A-Z]/.test(name) && bundled[name].name !== value.name) console.log('renamed', name);
        if (seen.has(value) && seen.get(value) !== bundled[name]) console.log('copied', name);
        seen.set(value, bundled[name]);
      }
    }
    console.log(seen.size > 50);`;
  packed.link('xstate', 'xstate');
  onTestFinished(() => rmSync(join(packed.project, 'node_modules/xstate')));

  expect(packed.run('--input-type=module', '--eval', script)).toBe('true');
});

it('gives the machines of a thread and of `tables save` the library that runs them', () => {
  // A getter shows who reads the module.
  const machine = `
    import { writeFileSync } from 'node:fs';
    export const spy = { get caller() { writeFileSync('stack', new Error().stack); } };`;
  const thread = `
    const machines = [require('node:url').pathToFileURL('machine.js')];
    require('raftchart/node').openNodeInThread({ dataDir: 'data-spy', machines });`;
  const command = 'node_modules/raftchart/dist/tools/command-line/main.js';
  writeFileSync(join(packed.project, 'machine.js'), machine);

  for (const words of [
    ['--input-type=commonjs', '--eval', thread],
    [command, 'tables', 'save', 'saved', '--data-dir', 'data-spy', '--machines', 'machine.js'],
  ]) {
    expect(() => packed.run(...words)).toThrow('exports no result of defineMachine');
    expect(readFileSync(join(packed.project, 'stack'), 'utf8')).toMatch(/at loadMachines .*dist.bundle/);
  }
});

it('has a bundle of `serve` that runs a server, and the licenses of the packages in it', async () => {
  const [member] = membersFrom(await freePortRun(2), ['n1']) as [Member];
  const folder = join(packed.project, 'node_modules/raftchart/dist/tools/command-line');
  const server: ServerProcess = new ServerProcess({
    entryPoint: join(folder, 'main.js'),
    flags: toArguments(memberFlags(member, [member], packed.project)),
    logPath: join(packed.project, 'serve.log'),
    onReport: ({ kind }) => kind === 'leader' && server.signal('SIGTERM'),
  });

  expect(currentBundle('serve', pathToFileURL(join(folder, 'main.js')).href)).not.toBeNull();
  expect((await server.ended).code, server.output).toBe(0);
  expect(readFileSync(join(folder, 'serve.bundle.licenses.txt'), 'utf8')).toMatch(/^pino .*: MIT$/m);
});

it('has the manual, with no broken link or image', () => {
  const installed = fileTreeOf(join(packed.project, 'node_modules/raftchart'));

  expect(installed.paths).toEqual(
    expect.arrayContaining(['README.md', 'docs/README.md', 'docs/library/sqlite/sqlite-machine.ts']),
  );
  expect(brokenLinksIn(installed)).toEqual([]);
});

it('compiles the examples of its manual', () => {
  const programs = fileTreeOf(join(packed.project, 'node_modules/raftchart')).documents.flatMap(programsIn);

  expect(programs.length).toBeGreaterThan(5);
  expect(compilePrograms(join(packed.project, 'manual'), programs)).toBe('');
});

it('refers to no missing source map', () => {
  const texts = packed.files().filter(({ path }) => /\.(js|ts)$/.test(path));

  expect(texts.filter(({ text }) => text.includes('//# sourceMappingURL='))).toEqual([]);
});

it('allows bundlers to drop unused code', async () => {
  const { metafile, outputFiles } = await build({
    stdin: { contents: "export { step } from 'raftchart';", resolveDir: packed.project },
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'browser',
  });

  const [output] = Object.values(metafile.outputs);
  const used = Object.entries(output?.inputs ?? {}).filter(([, { bytesInOutput }]) => bytesInOutput > 0);
  const others = used.filter(([path]) => !path.endsWith('raftchart/dist/bundle/protocol.chunk.js'));
  const module = await import(`data:text/javascript;base64,${btoa(outputFiles[0]?.text ?? '')}`);
  expect(others).toEqual([]);
  expect(typeof module.step).toBe('function');
});

describe.each([
  ['typescript-oldest', '@types/node'],
  ['typescript', '@types/node'],
  ['typescript', 'types-node-newest'],
])('with the compiler %s and the types %s', (compiler, nodeTypes) => {
  let printed: string;
  beforeAll(() => {
    packed.link('@types/node', nodeTypes);
    packed.link('xstate');
    printed = compile(packed.project, compiler, projects);
    rmSync(join(packed.project, 'node_modules/xstate'));
  });

  /** Complaints about the package itself concern every project. */
  function complaints(project: keyof typeof projects): readonly string[] {
    const others = Object.keys(projects).filter((name) => name !== project);
    const lines = printed.split('\n').filter((line) => line !== '');
    return lines.filter((line) => !others.some((name) => line.startsWith(`${name}/`)));
  }

  it('modules compile with node16, in CommonJS with import()', () => {
    expect(complaints('node16')).toEqual([]);
  });

  it('every entry point compiles', () => {
    expect(complaints('everything')).toEqual([]);
  });

  it('modules compile for a bundler', () => {
    expect(complaints('bundler')).toEqual([]);
  });

  it('modules compile with nodenext and the other settings that `tsc --init` writes', () => {
    expect(complaints('nodenext')).toEqual([]);
  });

  it('CommonJS compiles with commonjs, and runs', () => {
    expect(complaints('commonjs')).toEqual([]);
    expect(packed.run('commonjs/program.cjs')).toBe('function function');
  });
});

it('CommonJS compiles with nodenext, which first allowed it in TypeScript 5.8', () => {
  const options = { module: 'nodenext', target: 'es2022' };

  expect(
    compile(packed.project, 'typescript', { newest: { files: { 'program.cts': commonJs }, options } }),
  ).toBe('');
});

/** Programs of users in TypeScript, and their compilers. */

import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const repository = fileURLToPath(new URL('../../..', import.meta.url));
const readme = readFileSync(join(repository, 'README.md'), 'utf8');

/** The library example of the README, and every export. `@ts-expect-error` is an error if a role is `any`. */
const esModule = `${/```ts\n(import .*?)```/s.exec(readme)?.[1]}
import * as everything from 'raftchart/node';
// @ts-expect-error: a role is a string.
export const role: number = node.status().role;
// @ts-expect-error: a seat is a string.
await commands.book({ seat: 7, guest: 'Ann' });
console.log(typeof everything.openNode);
`;
export const commonJs = `import { step } from 'raftchart';
import { openNode, type RaftNode } from 'raftchart/node';

// @ts-expect-error: a role is a string.
export const roleOf = (node: RaftNode): number => node.status().role;
console.log(typeof step, typeof openNode);
`;
const importing = `export async function openedRole() {
  const { openNode } = await import('raftchart/node');
  const node = await openNode({ id: 'n1', dataDir: 'data', clusterToken: 'one', peers: { n1: 'localhost:1' } });
  // @ts-expect-error: a role is a string.
  const role: number = node.status().role;
  return role;
}
`;

interface Project {
  readonly files: Readonly<Record<string, string>>;
  readonly options: object;
}

const { exports } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));
/** The import paths that have both code and types. */
export const entryPoints: readonly string[] = Object.keys(exports)
  .filter((path) => exports[path].types !== undefined && exports[path].default !== undefined)
  .map((path) => `raftchart${path.slice(1)}`);
const everyEntryPoint = entryPoints
  .map((path, index) => `export * as entry${index} from '${path}';\n`)
  .join('');

/** By their folders. */
export const projects = {
  everything: {
    files: { 'program.mts': everyEntryPoint },
    options: { module: 'nodenext', target: 'es2022' },
  },
  node16: {
    files: { 'program.ts': esModule, 'importing.cts': importing },
    options: { module: 'node16', target: 'es2022', lib: ['es2022'] },
  },
  bundler: {
    files: { 'program.ts': esModule },
    options: { module: 'esnext', moduleResolution: 'bundler', target: 'esnext' },
  },
  nodenext: {
    files: { 'program.ts': esModule },
    options: {
      module: 'nodenext',
      target: 'esnext',
      types: [],
      noUncheckedIndexedAccess: true,
      exactOptionalPropertyTypes: true,
      verbatimModuleSyntax: true,
      isolatedModules: true,
    },
  },
  commonjs: { files: { 'program.cts': commonJs }, options: { module: 'commonjs', target: 'es2022' } },
};

/**
 * The words for Node that start a compiler. The V8 options of the tests also suit the oldest one. The threads
 * of the newest one would each resolve the same types.
 */
export function compilerWords(compiler: string, ...flags: readonly string[]): readonly string[] {
  const v8Options = process.execArgv.filter((word) => /^--[\w-]+=\d+$/.test(word));
  const threads = compiler === 'typescript' ? ['--singleThreaded'] : [];
  return [...v8Options, join(repository, 'node_modules', compiler, 'bin/tsc'), ...flags, ...threads];
}

/**
 * Compiles the projects in one run, which reads the package once. `installed` has the package installed. The
 * types of all dependencies are checked, too, but not those that belong to the compiler. Returns what the
 * compiler prints.
 */
export function compile(
  installed: string,
  compiler: string,
  compiled: Readonly<Record<string, Project>>,
): string {
  for (const [name, { files, options }] of Object.entries(compiled)) {
    const folder = join(installed, name);
    mkdirSync(folder, { recursive: true });
    for (const [file, text] of Object.entries(files)) writeFileSync(join(folder, file), text);
    const compilerOptions = { strict: true, skipLibCheck: false, skipDefaultLibCheck: true, ...options };
    const settings = JSON.stringify({ compilerOptions, files: Object.keys(files) });
    writeFileSync(join(folder, 'tsconfig.json'), settings);
  }
  const words = compilerWords(compiler, '--build', '--force', '--pretty', 'false', ...Object.keys(compiled));
  return spawnSync(process.execPath, words, { cwd: installed, encoding: 'utf8' }).stdout;
}

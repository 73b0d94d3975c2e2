/**
 * Bundles the compiled library into dist/bundle, because Node takes longer to find and link its 500 modules than
 * to run them. All entry points share their chunks, so that a process has one copy of each class.
 */

import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { isAbsolute, join } from 'node:path';
import { fileURLToPath } from 'node:url';
// esbuild would rename each class that refers to itself, which shows in stack traces and in `constructor.name`.
import { build } from 'rolldown';

const built = fileURLToPath(new URL('../../dist', import.meta.url));
const folder = join(built, 'bundle');
const entryPoints = ['raftchart', 'node', 'client', 'testing', 'actors'];

/** Each command imports its code when it runs, so that of the others can be left out. */
const onlyTablesCommand = {
  name: 'only-tables-command',
  resolveDynamicImport: (_, importer) =>
    /command-line|(snapshot-commands|restore-command)\.js$/.test(importer.slice(built.length)) ? false : null,
};

const { output } = await build({
  cwd: built,
  input: {
    ...Object.fromEntries(entryPoints.map((name) => [name, `./runtime/entry-points/${name}.js`])),
    thread: './runtime/node/thread/node-thread.js',
    // `raftchart tables` loads the application's machines, which import the library.
    tables: './tools/command-line/run.js',
  },
  external: (path) => !path.startsWith('.') && !isAbsolute(path),
  plugins: [onlyTablesCommand],
  // The main entry point also runs in browsers.
  platform: 'neutral',
  write: false,
  output: {
    chunkFileNames: '[name].chunk.js',
    comments: { jsdoc: false },
    minifyInternalExports: false,
    // The bundler of an application can drop whole chunks, but not all unused code within one.
    codeSplitting: { groups: [{ name: 'protocol', test: /dist[/\\](spec|generated)[/\\]/ }] },
  },
});

mkdirSync(folder, { recursive: true });
const outdated = new Set(readdirSync(folder));
for (const { fileName, code } of output) {
  // Rename, so that a program that starts meanwhile never reads half a file.
  const temporary = join(built, `${process.pid}.new`);
  writeFileSync(temporary, code);
  renameSync(temporary, join(folder, fileName));
  outdated.delete(fileName);
}
for (const name of outdated) rmSync(join(folder, name), { force: true });

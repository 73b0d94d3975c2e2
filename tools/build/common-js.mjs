/**
 * Copies the compiled library to dist/commonjs as CommonJS, for Jest, whose `require` cannot load ES modules.
 * Node and bundlers use the ES modules also for `require`, so a program has one copy of each class.
 */

import { mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const built = fileURLToPath(new URL('../../dist', import.meta.url));
const outdir = join(built, 'commonjs');
const modules = ['spec', 'generated', 'runtime']
  .flatMap((folder) =>
    readdirSync(join(built, folder), { recursive: true }).map((path) => join(built, folder, path)),
  )
  // Skip the worker thread's entry point: the thread runs outside of Jest, and must load the same ES modules
  // as the state machine that it hosts.
  .filter((path) => path.endsWith('.js') && !path.endsWith('node-thread.js'));

rmSync(outdir, { recursive: true, force: true });
mkdirSync(outdir);
writeFileSync(join(outdir, 'package.json'), '{ "type": "commonjs", "sideEffects": false }\n');
await build({
  entryPoints: modules,
  outbase: built,
  outdir,
  format: 'cjs',
  platform: 'node',
  supported: { 'dynamic-import': false },
  define: { 'import.meta.url': '__filename' },
  logLevel: 'warning',
});

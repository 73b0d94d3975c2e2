/** A program that uses the library does not pay for loading the etcd server, and needs no XState. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';

const { exports: entries } = JSON.parse(readFileSync(join(repository, 'package.json'), 'utf8'));

/** The files and packages that Node loads when it imports this file. */
async function modulesOf(file: string): Promise<readonly string[]> {
  const { metafile } = await build({
    absWorkingDir: repository,
    entryPoints: [file],
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
  });
  const loaded = new Set([file.replace(/^\.\//, '')]);
  for (const path of loaded)
    for (const { kind, path: imported } of metafile.inputs[path]?.imports ?? [])
      if (kind !== 'dynamic-import') loaded.add(imported);
  return [...loaded];
}

/** An entry point that has only types loads nothing. */
const loadable = Object.keys(entries).filter((name) => `${Object.keys(entries[name])}` !== 'types');

const serverModulesOf = async (file: string) =>
  (await modulesOf(file)).filter((path) =>
    /^(@connectrpc|@bufbuild|zod|pino)|server\/(api|http2)\/|api-server/.test(path),
  );

it.each(loadable)('the entry point %s loads nothing of the etcd API', async (name) => {
  expect(await serverModulesOf(entries[name].default ?? entries[name])).toEqual([]);
});

it('raftchart/node loads a few bundled files, and not its hundreds of modules', async () => {
  const modules = await modulesOf(entries['./node'].default);

  expect(modules.filter((path) => !path.startsWith('node:')).length).toBeLessThan(40);
});

it('a module that does load it is found', async () => {
  expect(await serverModulesOf('dist/runtime/server/api/api-server.js')).toContain('@connectrpc/connect');
});

it.each(loadable)('the entry point %s loads XState only if it is that of actors', async (name) => {
  const modules = await modulesOf(entries[name].default ?? entries[name]);

  expect(modules.includes('xstate')).toBe(name === './actors');
});

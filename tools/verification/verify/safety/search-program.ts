/**
 * Bundles the search worker, the simulator, and the core from before the edit. A process that loads one file
 * starts seconds faster than one that compiles hundreds.
 */

import { existsSync, realpathSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { Overlay } from '../../bugs/bundle.ts';
import { PROBE_MODULE } from '../../search/probe.ts';
import { SIMULATOR } from '../steps.ts';
import { baseOfEdit, gitIn, pathsIn } from './spec-edit.ts';

/** Paths relative to the root. */
export interface SearchProgram {
  readonly worker: string;
  /** The bundle of the core from before the edit. Null if there is no git history to compare with. */
  readonly oldCore: string | null;
  /** Likewise, that of replay-finding.ts. */
  readonly oldReplay: string | null;
}

/**
 * The folder for the bundles. It must be two levels below the root, because bundled code from tools/build/
 * locates the repository relative to its own file. It must not be inside `.cache/verify`, which is a symlink
 * in a project created from the Raft template.
 */
const folder = '.cache/search';

/** `probed` replaces files of the spec in the worker. */
export async function bundleSearch(root: string, probed: Overlay): Promise<SearchProgram> {
  const worker = `${folder}/search-worker.mjs`;
  const sources = new Map(
    Object.entries(probed).map(([path, text]) => [realpathSync(join(root, path)), text]),
  );
  const [oldCore, oldReplay] = await Promise.all([
    // The verdict must not depend on whether an earlier commit compiles.
    bundleOld(root, 'generated/server/step.ts').catch(() => null),
    bundleOldReplay(root).catch(() => null),
    bundle(root, 'tools/verification/verify/safety/search-worker.ts', worker, [
      findingProbes(root),
      loading(sources),
    ]),
  ]);
  return { worker, oldCore, oldReplay };
}

export const bundleSimulator = (root: string) =>
  bundle(root, 'tools/verification/simulate/main.ts', SIMULATOR, []);

/** Bundles any other program. Returns the path of the bundle. */
export async function bundleProgram(root: string, entry: string): Promise<string> {
  const path = `${folder}/${basename(entry, '.ts')}.mjs`;
  await bundle(root, entry, path, []);
  return path;
}

async function bundleOld(root: string, entry: string): Promise<string | null> {
  const before = sourcesBefore(root);
  if (before === null) return null;
  const path = `${folder}/old-${basename(entry, '.ts')}.mjs`;
  await bundle(root, entry, path, [withoutExistenceCheck, loading(before)]);
  return path;
}

/** If git lacks the earlier generated/, a replay would run the edited chart, and excuse it. */
async function bundleOldReplay(root: string): Promise<string | null> {
  const base = baseOfEdit(root);
  const changed = base && gitIn(root)('diff', '--diff-filter=M', base, '--', 'generated/spec-digest.txt');
  return changed ? bundleOld(root, 'tools/verification/verify/safety/replay-finding.ts') : null;
}

/** Where `spec/` is a symlink, a relative path does not lead from it to the tools. */
const findingProbes = (root: string): Plugin => ({
  name: 'probes',
  setup(builder) {
    const path = realpathSync(join(root, PROBE_MODULE));
    builder.onResolve({ filter: /\/search\/probe\.ts$/ }, () => ({ path }));
  },
});

async function bundle(
  root: string,
  entry: string,
  outfile: string,
  plugins: readonly Plugin[],
): Promise<void> {
  await build({
    absWorkingDir: root,
    entryPoints: [entry],
    outfile,
    plugins: [...plugins],
    bundle: true,
    packages: 'external',
    // Only `simulate --inject-bug` imports this. Bundled, it would load ts-morph at every start.
    external: ['*/edited-simulator.ts'],
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'silent',
  });
}

/** The previous contents of the protocol files that the edit changed or removed, by absolute path. */
function sourcesBefore(root: string): ReadonlyMap<string, string> | null {
  const base = baseOfEdit(root);
  if (base === null) return null;
  const git = gitIn(root);
  const changed = git(
    'diff',
    '--name-only',
    '--no-renames',
    '--relative',
    '--diff-filter=MD',
    base,
    '--',
    'spec',
    'generated',
  );
  return new Map(
    pathsIn(changed).map((path) => [
      join(realpathSync(join(root, 'spec')), '..', path),
      git('show', `${base}:./${path}`),
    ]),
  );
}

/** The edit may have removed a file that the old core imports. */
const withoutExistenceCheck: Plugin = {
  name: 'without existence check',
  setup(builder) {
    builder.onResolve({ filter: /^\./ }, ({ path, resolveDir }) =>
      existsSync(resolve(resolveDir, path)) ? undefined : { path: resolve(resolveDir, path) },
    );
  },
};

function loading(sources: ReadonlyMap<string, string>): Plugin {
  return {
    name: 'other sources',
    setup(builder) {
      builder.onLoad({ filter: /(spec|generated).*\.ts$/ }, ({ path }) => {
        const contents = sources.get(path);
        return contents === undefined
          ? undefined
          : { contents, loader: 'ts', resolveDir: resolve(path, '..') };
      });
    },
  };
}

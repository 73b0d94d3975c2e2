/**
 * Loads the store with small blocks, chunks and batches, so that a few dozen keys cross their boundaries.
 * Every large constant in runtime/store may shrink, also a new one, unless it is named here.
 */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { basename, dirname } from 'node:path';
import { build, type Plugin } from 'esbuild';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';

const CONSTANT = /^((?:export )?const ([A-Z_]+) = )(\d[\d_ *]*);/gm;
/** Tags, times, estimates of memory, and limits that change responses. */
const FIXED = /^(PAGE|SHARDS|MAX_DEPTH|MAX_\w*OPERATIONS|\w+_MS|(KEY|VERSION|LEASE|ENTRY|MAX_FILE)_BYTES)$/;

/** Replaces the value of each constant by a call of `sizeOf`. */
const variableSizes: Plugin = {
  name: 'variable-sizes',
  setup: (bundler) =>
    bundler.onLoad({ filter: /runtime.store./ }, ({ path }) => {
      if (path.startsWith(dirname(import.meta.dirname))) return undefined;
      const contents = readFileSync(path, 'utf8').replace(CONSTANT, (line, head, name, value) =>
        FIXED.test(name) ? line : `${head}sizeOf('${basename(path)} ${name}', ${value});`,
      );
      return { contents, loader: 'ts' };
    }),
};

function sizeOf(seed: number, name: string, realSize: number): number {
  // Small constants are tags and offsets, except for one batch size.
  if (realSize < 32 && !name.endsWith('SWEPT_PER_COMMAND')) return realSize;
  const shrunkShare = new SeededRandom(seed).pick([0.5, 0.9, 1]);
  const random = new SeededRandom(seed, name);
  if (!random.chance(shrunkShare)) return realSize;
  return Math.min(realSize, random.pick(name.includes('BYTES') ? [32, 64, 256] : [2, 4, 8]));
}

/** Bundles `run.ts` with the store. Returns a function that loads it anew, with the sizes of a seed. */
export async function bundleRun(): Promise<(seed: number) => typeof import('./run.ts')> {
  const { outputFiles } = await build({
    entryPoints: [`${import.meta.dirname}/run.ts`],
    bundle: true,
    write: false,
    platform: 'node',
    packages: 'external',
    plugins: [variableSizes],
  });
  const evaluate = new Function('module', 'require', 'sizeOf', outputFiles[0]?.text ?? '');
  return (seed) => {
    const module = { exports: {} as typeof import('./run.ts') };
    evaluate(module, createRequire(import.meta.url), sizeOf.bind(null, seed));
    return module.exports;
  };
}

/** Bundles the compiled `raftchart serve` with its packages. See ../command-line/command-bundle.ts. */

import { readdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const folder = fileURLToPath(new URL('../../dist/tools/command-line', import.meta.url));

/** Each command imports its code when it runs, so that of the others can be left out. */
const onlyServe = {
  name: 'only-serve',
  setup: (bundler) =>
    bundler.onResolve({ filter: /^\./ }, ({ kind, importer, path }) => {
      const isOtherCommand =
        importer.startsWith(folder) || importer.includes('snapshot-files') || path.startsWith('./start/');
      return kind === 'dynamic-import' && isOtherCommand ? { external: true } : undefined;
    }),
};

const { outputFiles, metafile } = await build({
  absWorkingDir: folder,
  entryPoints: ['run.js'],
  bundle: true,
  write: false,
  metafile: true,
  platform: 'node',
  format: 'esm',
  plugins: [onlyServe],
  // It is optional, and has a native library.
  external: ['koffi'],
  // CommonJS packages call `require` for Node's modules, which ES modules do not have.
  banner: {
    js: `import { createRequire as requireFrom } from 'node:module'; const require = requireFrom(import.meta.url);`,
  },
  logLevel: 'warning',
});

function licenseOf(root) {
  const { name, version, license } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const file = readdirSync(root).find((each) => /^licen[cs]e/i.test(each));
  return `${name} ${version}: ${license}\n\n${file === undefined ? '' : readFileSync(join(root, file), 'utf8')}`;
}

const packageRoots = Object.keys(metafile.inputs).flatMap(
  (path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path) ?? [],
);
const licenses = [...new Set(packageRoots)].sort().map((root) => licenseOf(join(folder, root)));
writeFileSync(join(folder, 'serve.bundle.licenses.txt'), licenses.join('\n\n'));
// Rename, so that a server that starts meanwhile never reads half a bundle.
writeFileSync(join(folder, 'serve.bundle.new'), outputFiles[0].contents);
renameSync(join(folder, 'serve.bundle.new'), join(folder, 'serve.bundle.js'));

/** Bundles a program with edited sources. */

import { existsSync, readFileSync } from 'node:fs';
import { basename, join, posix, relative, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { type Edit, nodesIn, Source, ts } from './syntax.ts';

/** Full file contents by path relative to the repository root. They override the files on disk. */
export type Overlay = Readonly<Record<string, string>>;

export interface Program {
  /** The source of the entry module, with imports relative to the root. */
  readonly entry: string;
  /** Module substitutions, passed to esbuild's `alias` option. */
  readonly alias?: Readonly<Record<string, string>>;
  readonly outfile: string;
}

export async function bundle(root: string, overlay: Overlay, program: Program): Promise<void> {
  const { entry, alias = {}, outfile } = program;
  await build({
    absWorkingDir: root,
    stdin: { contents: entry, resolveDir: root, sourcefile: 'entry.ts', loader: 'ts' },
    alias,
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    logLevel: 'silent',
    plugins: [overlaid(root, overlay)],
  });
}

/**
 * Paths that the overlay plugin rewrites even if they were not edited. esbuild reads all other unedited files
 * itself, which is much faster.
 */
const changedPaths = [
  'spec/rules/',
  'spec/boot.ts',
  'spec/state.ts',
  'generated/server/',
  'generated/follower-progress/',
  'test/spec/paper/',
  'test/spec/scenarios/',
];

function overlaid(root: string, overlay: Overlay): Plugin {
  const paths = [...Object.keys(overlay), ...changedPaths].map((path) => path.replaceAll('.', '\\.'));
  const filter = new RegExp(`/(${paths.join('|')})`);
  const created = Object.keys(overlay)
    .map((path) => join(root, path))
    .filter((path) => !existsSync(path));
  return {
    name: 'overlay',
    setup(builder) {
      for (const full of created) {
        builder.onResolve({ filter: endingIn(basename(full)) }, ({ path, resolveDir }) =>
          resolve(resolveDir, path) === full ? { path: full } : undefined,
        );
      }
      builder.onLoad({ filter }, ({ path }) => {
        const name = relative(root, path);
        const text = overlay[name] ?? readFileSync(path, 'utf8');
        return { contents: preparedText(root, name, text), loader: 'ts' };
      });
    },
  };
}

const endingIn = (name: string) => new RegExp(`/${name.replaceAll('.', '\\.')}$`);

/** The source of a module, made relocatable and with loop limits added. */
export const preparedText = (root: string, path: string, text: string) =>
  withOriginalUrl(root, path, withLimits(path, text));

const withLimitsByText = new Map<string, string>();

/**
 * Adds loop limits to the rules and the generated code. Results are cached, because most files are the same
 * in all bundles.
 */
function withLimits(path: string, text: string): string {
  if (!/^(spec\/rules|spec\/state|generated\/(server|follower-progress))\b/.test(path)) return text;
  if (!/\b(for|while)\s*(await\s*)?\(/.test(text) && !path.endsWith('/step.ts')) return text;
  const known = withLimitsByText.get(text);
  if (known !== undefined) return known;
  const limited = withLoopLimits(path, text);
  if (withLimitsByText.size < 100) withLimitsByText.set(text, limited);
  return limited;
}

/** The code runs from another location, so `import.meta.url` is replaced with the file's original URL. */
function withOriginalUrl(root: string, path: string, text: string): string {
  return text.replaceAll('import.meta.url', JSON.stringify(pathToFileURL(join(root, path)).href));
}

const loopLimit = 'tools/verification/bugs/loop-limit.ts';
const steps: ReadonlySet<string> = new Set(['start', 'step']);

/** Makes every loop count its iterations (see loop-limit.ts). `start` and `step` reset the counter. */
function withLoopLimits(path: string, text: string): string {
  const source = new Source(path, text);
  const edits = nodesIn(source.tree).flatMap((node) => [...limitsAt(source, node)]);
  if (edits.length === 0) return text;
  return `import * as $loopLimit from '${posix.relative(posix.dirname(path), loopLimit)}';\n${source.with(edits)}`;
}

function* limitsAt(source: Source, node: ts.Node): Generator<Edit> {
  if (ts.isForStatement(node) || ts.isForOfStatement(node) || ts.isWhileStatement(node)) {
    const { statement } = node;
    const start = statement.getStart(source.tree);
    yield { start, end: start, text: '{ $loopLimit.countRound();' };
    yield { start: statement.getEnd(), end: statement.getEnd(), text: '}' };
  }
  const isStep = ts.isFunctionDeclaration(node) && node.name !== undefined && steps.has(node.name.text);
  if (isStep && node.body !== undefined && source.path.endsWith('/step.ts')) {
    const start = node.body.getStart(source.tree) + 1;
    yield { start, end: start, text: ' $loopLimit.resetRounds();' };
  }
}

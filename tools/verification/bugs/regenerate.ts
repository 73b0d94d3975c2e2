/** Runs the generator on an edited specification, in a temporary folder. */

import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { repository } from '../../build/repository.ts';
import { BundledSource } from '../../generate/bundled-source.ts';
import { emitCodec } from '../../generate/codec/emit-codec.ts';
import { emitEventFields } from '../../generate/emit/emit-event-fields.ts';
import { type Emitter, translate } from '../../generate/generate.ts';
import type { GeneratedFile } from '../../generate/printer.ts';
import { ChartRefused } from '../../generate/refusal.ts';
import { SpecSource } from '../../generate/spec-source.ts';
import type { Overlay } from './bundle.ts';
import { nodesIn, Source, ts } from './syntax.ts';

export type Regenerated = { readonly overlay: Overlay } | { readonly refusal: string };

/** True if the edit changes a chart. Only then must the code be regenerated. */
export const touchesChart = (texts: Overlay) =>
  Object.keys(texts).some((path) => path.startsWith('spec/machines/'));

/** The files that list the rules of the charts. */
const setups = ['spec/machines/server-setup.ts', 'spec/machines/follower-progress.machine.ts'];

/**
 * Returns the edited files together with the code generated from them. Throws an Error if the generator
 * rejects them.
 */
export async function withGenerated(texts: Overlay): Promise<Overlay> {
  mkdirSync(join(repository, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(repository, '.cache', 'edit-'));
  try {
    const result = await regenerate(repository, texts, folder);
    if ('refusal' in result) throw new Error(`The generator refuses the edit: ${result.refusal}`);
    return result.overlay;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/**
 * `folder` must be inside the repository, so that the copy of the spec in it can resolve imports from
 * `node_modules`. Calls must not run concurrently.
 */
export async function regenerate(root: string, texts: Overlay, folder: string): Promise<Regenerated> {
  try {
    const files = await translated(root, texts, folder);
    const generated = files.map(({ path, text }) => [`generated/${path}`, text]);
    return { overlay: { ...texts, ...Object.fromEntries(generated) } };
  } catch (error) {
    return { refusal: error instanceof Error ? error.message : String(error) };
  }
}

/**
 * If an edit removes the last use of a rule, the rule is also removed from the setup. Otherwise the generator
 * would reject the unused name, and the edit could not run.
 */
async function translated(root: string, texts: Overlay, folder: string): Promise<readonly GeneratedFile[]> {
  try {
    return await translatedCopy(root, texts, folder);
  } catch (error) {
    const unused = error instanceof ChartRefused ? unusedNamesIn(error) : null;
    if (unused === null) throw error;
    const corrected = setups.map((path) => {
      const text = texts[path] ?? readFileSync(join(root, path), 'utf8');
      return [path, withoutDeclared(path, text, unused)] as const;
    });
    return translatedCopy(root, { ...texts, ...Object.fromEntries(corrected) }, folder);
  }
}

async function translatedCopy(
  root: string,
  texts: Overlay,
  folder: string,
): Promise<readonly GeneratedFile[]> {
  const copy = mkdtempSync(join(folder, 'chart-'));
  try {
    // In a project made from Raft, spec/ is a link. Edits of a copied link would change the user's files.
    cpSync(join(root, 'spec'), join(copy, 'spec'), { recursive: true, dereference: true, filter: isText });
    for (const [path, text] of Object.entries(texts)) {
      if (path.startsWith('spec/')) writeFileSync(join(copy, path), text);
    }
    return await translate(sourceIn(copy, root, texts), 'spec/messages.ts' in texts ? [emitMessages] : []);
  } finally {
    rmSync(copy, { recursive: true });
  }
}

const emitMessages: Emitter = async (source, charts) => [
  ...emitCodec(source),
  emitEventFields(source, charts),
];

const isText = (path: string) => !path.endsWith('tsconfig.json');

/**
 * For each repository root, the most recently parsed spec, and the paths of its edited files outside
 * spec/machines.
 */
const lastRead = new Map<string, { readonly source: SpecSource; readonly paths: readonly string[] }>();

/**
 * Parses only the charts and the edited files again. The other rules and types are reused from the previous
 * call, because most edits leave them unchanged.
 */
function sourceIn(copy: string, root: string, texts: Overlay): SpecSource {
  const last = lastRead.get(root) ?? { source: new SpecSource(root), paths: [] };
  // Drop the cache entry first, so that the next call parses the whole spec if this one throws.
  lastRead.delete(root);
  const paths = Object.keys(texts).filter((path) => /^spec\/(?!machines\/).*\.ts$/.test(path));
  const textOf = (file: string) => (existsSync(file) ? readFileSync(file, 'utf8') : null);
  const edits = new Map([...last.paths, ...paths].map((path) => [path, textOf(join(copy, path))]));
  const source = new BundledSource(copy, last.source, edits);
  lastRead.set(root, { source, paths });
  return source;
}

/** The names that are declared but unused. Null if the generator reported any other error. */
function unusedNamesIn({ refusals }: ChartRefused): ReadonlySet<string> | null {
  const names = refusals.map(({ problem }) => / '(\w+)' is declared in setup\(\)/.exec(problem)?.[1]);
  return names.every((name) => name !== undefined) ? new Set(names) : null;
}

function withoutDeclared(path: string, text: string, names: ReadonlySet<string>): string {
  const source = new Source(path, text);
  const edits = nodesIn(source.tree)
    .filter(ts.isObjectLiteralExpression)
    .flatMap(({ properties }) =>
      properties.flatMap((property, index) =>
        property.name !== undefined && names.has(property.name.getText())
          ? [source.remove(properties, index)]
          : [],
      ),
    );
  return source.with(edits);
}

/** Finds the files and folders that a Markdown document names without linking to them. */

import { posix } from 'node:path';
import { typeScriptBlocks, withoutCodeBlocks } from './documents.ts';
import type { SourceFile } from './source-file.ts';

/** Without a folder, only its extension tells a file from a state such as `follower.hearing`. */
const EXTENSIONS = '[cm]?[jt]sx?|md|(nd)?json|ya?ml|toml|txt|html|css|svg|png|proto|patch|service|tgz|sh|go';
const FILE_NAME = new RegExp(`\\.(${EXTENSIONS})$`);
/** Leaves out URLs, absolute paths, scoped packages, and words with a placeholder such as `<n>` or `…`. */
const PATH = /^(?!\/)[\w.*{},/-]+$/;
const WITHIN_REPOSITORY = /^(\.\.?\/)*(\.ci|dist|docs|generated|runtime|spec|test|tools)\//;

const wordsOf = (text: string): readonly string[] =>
  text
    .split(/[\s`'"()|=;]+/)
    .map((word) => word.replace(/^\[|[\],:]+$|(?<=[\w/])\.$/g, '').replace(/(?<=\.\w+)(:\d+|#[\w-]+)$/, ''))
    .filter((word) => PATH.test(word) && /[a-z]/.test(word));

/** A table with a column headed "In `test/`" names paths below that folder, also bare ones like `paper`. */
function pathsInTables(text: string): readonly string[] {
  return (text.match(/^(?:\|.*\n?)+/gm) ?? []).flatMap((table) => {
    const [headings = [], ...rows] = table.split('\n').map((row) => row.split('|'));
    return headings.flatMap((heading, column) => {
      const folder = /^ In `(.*\/)` $/.exec(heading)?.[1];
      if (folder === undefined) return [];
      const cells = rows.flatMap((row) => row[column]?.match(/`[^`]+`/g) ?? []);
      return wordsOf(cells.join(' ')).map((word) => folder + word);
    });
  });
}

/**
 * In inline code, every word with a slash or an extension counts. Prose and code blocks have many other words
 * like that, such as units and the imports of examples, so there a path must begin with a top-level folder,
 * or be the folder with which a line of a listing begins.
 */
function namedPaths(text: string): readonly string[] {
  const withoutLinks = text.replaceAll(/\]\([^)\s]+\)/g, ']');
  const inlineCode = withoutCodeBlocks(withoutLinks).match(/`[^`]+`/g) ?? [];
  const listed = withoutLinks.match(/^ *[\w-]+\/(?= {2}|$)/gm) ?? [];
  return [
    ...wordsOf(inlineCode.join(' ')).filter((word) => word.includes('/') || FILE_NAME.test(word)),
    ...pathsInTables(withoutLinks),
    ...wordsOf(listed.join(' ')),
    ...wordsOf(withoutLinks).filter((word) => WITHIN_REPOSITORY.test(word)),
  ].filter((word) => !/^\.\w+$/.test(word));
}

/** Expands `a/{b,c}` to `a/b` and `a/c`, so that each of them has to exist. */
function alternativesOf(name: string): readonly string[] {
  const [braces, choices = ''] = /\{([^{}]*)\}/.exec(name) ?? [];
  if (braces === undefined) return [name];
  return choices.split(',').flatMap((choice) => alternativesOf(name.replace(braces, choice)));
}

/** The source of a regular expression for a name with `*` and `**`. */
const patternOf = (name: string): string =>
  name.replaceAll(/\*\*\/?|[*.{}]/g, (sign) => {
    if (sign.startsWith('**')) return '.*';
    return sign === '*' ? '[^/]*' : `\\${sign}`;
  });

/** Whether the name, which may have stars, is one of the paths or a folder of one. */
const isAmong = (paths: readonly string[], name: string, start = '^'): boolean => {
  const pattern = new RegExp(`${start}${patternOf(name)}${name.endsWith('/') ? '' : '(/|$)'}`);
  return paths.some((path) => pattern.test(path));
};

/**
 * A name counts from the document's folder or from the root. One that does not begin with a top-level folder
 * may count from any folder, because tables give the common part of their paths once, in the heading.
 */
function exists(name: string, document: string, paths: readonly string[]): boolean {
  const source = name.replace(/^(?:\.\/)?dist\/((?:generated|runtime|spec|tools)\/.*)\.js$/, '$1.ts');
  return (
    isAmong(paths, posix.join(posix.dirname(document), source)) ||
    isAmong(paths, posix.normalize(source), WITHIN_REPOSITORY.test(source) ? '^' : '(^|/)')
  );
}

/** The examples that a page tells its readers to save under a name, and what the compiler makes of them. */
const examplesIn = (text: string): readonly string[] =>
  typeScriptBlocks(text).flatMap(({ file }) =>
    file === undefined || file.includes('/') ? [] : [file.replace(/ts$/, '{ts,js}')],
  );

/** The names in a document that are not among `paths`. `exceptions` are whole names, and may be patterns. */
export function missingPaths(
  { path, text }: SourceFile,
  paths: readonly string[],
  exceptions: readonly string[] = [],
): readonly string[] {
  const patterns = [...exceptions, ...examplesIn(text)].flatMap(alternativesOf).map(patternOf);
  const excepted = new RegExp(`^(\\./)?(${patterns.join('|')})/?$`);
  const names = new Set(namedPaths(text).flatMap(alternativesOf));
  return [...names].filter((name) => !excepted.test(name) && !exists(name, path, paths));
}

/** Finds what an edit of the specification has changed, by comparing it with git's history. */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { isSourceFile } from '../../../lib/source-file.ts';

export interface SpecEdit {
  /** The previous text of each edited file, by its path. Null for a new file. */
  readonly before: ReadonlyMap<string, string | null>;
  /** The functions, constants and classes of the protocol that are new, or whose code differs. */
  readonly functions: ReadonlySet<string>;
  /** The messages that are new, or whose fields or tags differ. */
  readonly messages: ReadonlySet<string>;
  /** The edited files with lemmas, invariants and their helpers. Empty if the spec had no lemmas before. */
  readonly lemmaFiles: readonly string[];
}

/** The tags in comments that the codec obeys, with their values. */
const TAGS = /@(since|until|default|max\w+|min\w+)[\s*]+[^\s*]+/g;

const isLemmaFile = (path: string) => /^spec\/(lemmas|proof|properties)\//.test(path);

/**
 * True for files that are compared function by function. This excludes the charts, which are compared
 * transition by transition, and the lemmas and invariants, which check the protocol but are not part of it.
 */
export const hasFunctions = (path: string) =>
  isSourceFile(path) && !/^spec\/(machines|variants)\//.test(path) && !isLemmaFile(path);

/**
 * In a project created from the Raft template, `spec/` is a symlink, and git must run in the project. That
 * may be a subdirectory of its repository, so paths need `--relative` or `./`.
 */
export function gitIn(root: string): (...words: string[]) => string {
  const cwd = dirname(realpathSync(join(root, 'spec')));
  return (...words) =>
    execFileSync('git', words, {
      cwd,
      encoding: 'utf8',
      maxBuffer: 1 << 28,
      stdio: ['ignore', 'pipe', 'ignore'],
    });
}

/** The extent of an edit in git's history. */
interface Edited {
  /** The commit before the edit. */
  readonly base: string;
  /** The changed files of `spec/`. */
  readonly paths: readonly string[];
}

/**
 * The uncommitted changes of `spec/` or, if there are none, the last commit that changed it. Null if there is
 * no history.
 */
function findEdited(root: string): Edited | null {
  const git = gitIn(root);
  const changedSince = (base: string) =>
    pathsIn(git('diff', '--name-only', '--no-renames', '--relative', base, '--', 'spec'));
  try {
    const untracked = pathsIn(git('ls-files', '--others', '--exclude-standard', '--', 'spec'));
    const pending = [...changedSince('HEAD'), ...untracked];
    if (pending.length > 0) return { base: 'HEAD', paths: pending };
    const base = `${git('log', '-1', '--format=%H', '--', 'spec').trim()}~1`;
    return { base, paths: changedSince(base) };
  } catch {
    return null;
  }
}

/** The commit before the edit. Null if there is no git history. */
export const baseOfEdit = (root: string): string | null => findEdited(root)?.base ?? null;

/** Says what is taken as the edit. Null if there is no git history. */
export function describeBaseline(root: string): string | null {
  const base = baseOfEdit(root);
  if (base === null) return null;
  const titleOf = (commit: string) => gitIn(root)('log', '-1', '--format=%h "%s"', commit).trim();
  if (base === 'HEAD') return `the uncommitted changes of spec/ since ${titleOf(base)}`;
  return `the last commit that changed spec/, ${titleOf(base.replace(/~1$/, ''))}`;
}

/** Compares `spec/` with its version before the edit. The edit is empty if there is no git history. */
export function findSpecEdit(root: string): SpecEdit {
  const edit = {
    before: new Map<string, string | null>(),
    functions: new Set<string>(),
    messages: new Set<string>(),
  };
  const edited = findEdited(root);
  if (edited === null) return { ...edit, lemmaFiles: [] };
  const git = gitIn(root);
  const known = new Set(git('ls-tree', '-r', '--name-only', edited.base, '--', 'spec').split('\n'));
  for (const path of edited.paths) {
    const before = known.has(path) ? git('show', `${edited.base}:./${path}`) : null;
    edit.before.set(path, before);
    if (!hasFunctions(path)) continue;
    const changed = (partsIn: typeof functionsIn) => {
      const old = partsIn(before ?? '');
      return [...partsIn(textOf(root, path))].flatMap(([name, code]) => (old.get(name) === code ? [] : name));
    };
    for (const name of changed(functionsIn)) edit.functions.add(name);
    if (path === 'spec/messages.ts') edit.messages = new Set(changed(messagesIn));
  }
  const hadLemmas = [...known].some((path) => path.startsWith('spec/lemmas/'));
  return { ...edit, lemmaFiles: hadLemmas ? edited.paths.filter(isLemmaFile) : [] };
}

/** The changed lines as git shows them: `- old`, `+ new`. Omits lists of names, and untagged comments. */
export function changedLines(root: string): readonly string[] {
  const edited = findEdited(root);
  if (edited === null) return [];
  return gitIn(root)('diff', '--unified=0', edited.base, '--', 'spec/*.ts')
    .split('\n')
    .filter((line) => /^[+-](?![+-]{2} )/.test(line))
    .filter((line) => line.match(TAGS) || !/^.\s*($|\*|\/[*/]|import |\} from |\w+,$)/.test(line))
    .map((line) => `${line[0]} ${line.slice(1).trimEnd()}`);
}

/** The TypeScript paths in git's output. */
export const pathsIn = (list: string) => list.split('\n').filter(isSourceFile);

/** The text of a file; empty if the edit has removed it. */
export const textOf = (root: string, path: string) =>
  existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '';

export const withoutComments = (text: string) => text.replaceAll(/\/\*[\s\S]*?\*\/|(?:^|\s)\/\/.*$/gm, '');

/**
 * The functions, constants and classes of a file, without comments and white space. An import under another
 * name counts as a constant, so that its users are found to depend on what it imports.
 */
export function functionsIn(text: string): ReadonlyMap<string, string> {
  const code = withoutComments(text);
  const parts = code.split(/^(?=(?:export )?(?:function|const|let|class|interface|type|import)\b)/m);
  return new Map(
    parts.flatMap((part): (readonly [string, string])[] => {
      if (part.startsWith('import'))
        return [...part.matchAll(/(\w+) as (\w+)/g)].map(([, name = '', alias = '']) => [alias, name]);
      const name = /^(?:export )?(?:function\*?|const|let|class) (\w+)/.exec(part)?.[1];
      const declaration = part.replace(/^export /, '').replaceAll(/\s+/g, ' ');
      return name === undefined ? [] : [[name, declaration.trim()]];
    }),
  );
}

/** The interfaces of a file. Of their comments, also the one before each, only the tags remain. */
function messagesIn(text: string): ReadonlyMap<string, string> {
  const code = text.replaceAll(/\/\*[\s\S]*?\*\//g, (comment) => comment.match(TAGS)?.join(' ') ?? '');
  const found = code.replaceAll('*', '').matchAll(/(?:^@[^{;]*)?^export interface (\w+)[\s\S]*?^\}/gm);
  return new Map([...found].map(([whole, name = '']) => [name, whole.replaceAll(/\s+/g, ' ')]));
}

/** Sorted, because the order of the probes steers the search. */
export function specFiles(root: string): readonly string[] {
  return readdirSync(join(root, 'spec'), { recursive: true, encoding: 'utf8' })
    .map((name) => `spec/${name.replaceAll('\\', '/')}`)
    .filter(isSourceFile)
    .sort();
}

/** The functions of the protocol, with the file of each. */
export function protocolFunctions(root: string): readonly ProtocolFunction[] {
  return specFiles(root)
    .filter(hasFunctions)
    .flatMap((path) => [...functionsIn(textOf(root, path))].map(([name, code]) => ({ name, path, code })));
}

export interface ProtocolFunction {
  readonly name: string;
  readonly path: string;
  readonly code: string;
}

/** Finds what an edit of the specification has changed, by comparing it with git's history. */

import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

export interface SpecEdit {
  /** New functions of the protocol, and those whose code differs. */
  readonly functions: ReadonlySet<string>;
  /** New messages and events. */
  readonly events: ReadonlySet<string>;
  /** All names in the changed lines of the charts. */
  readonly namesInCharts: ReadonlySet<string>;
}

/**
 * True for files that are compared function by function. This excludes the charts, which are compared line by
 * line, and the invariants, which check the protocol but are not part of it.
 */
const hasFunctions = (path: string) =>
  path.endsWith('.ts') && !/^spec\/(machines|variants|invariant|cluster-view|server-changes)/.test(path);

/** In a project created from the Raft template, `spec/` is a symlink, and git must run in the project. */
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
  try {
    const pending = pathsIn(git('status', '--porcelain', '--untracked-files=all', '--', 'spec'), 3);
    if (pending.length > 0) return { base: 'HEAD', paths: pending };
    const last = git('log', '-1', '--format=%H', '--', 'spec').trim();
    return { base: `${last}~1`, paths: pathsIn(git('diff', '--name-only', `${last}~1`, last, '--', 'spec')) };
  } catch {
    return null;
  }
}

/** The commit before the edit. Null if there is no git history. */
export const baseOfEdit = (root: string): string | null => findEdited(root)?.base ?? null;

/** Compares `spec/` with its version before the edit. All sets are empty if there is no git history. */
export function findSpecEdit(root: string): SpecEdit {
  const edit = { functions: new Set<string>(), events: new Set<string>(), namesInCharts: new Set<string>() };
  const edited = findEdited(root);
  if (edited === null) return edit;
  const git = gitIn(root);
  const known = new Set(git('ls-tree', '-r', '--name-only', edited.base, '--', 'spec').split('\n'));
  for (const path of edited.paths) {
    const before = known.has(path) ? git('show', `${edited.base}:${path}`) : '';
    const now = existsSync(join(root, path)) ? readFileSync(join(root, path), 'utf8') : '';
    compare(path, { before, now }, edit);
  }
  return edit;
}

/** The changed lines as git shows them: `- old`, `+ new`. Omits comments and lists of names. */
export function changedLines(root: string): readonly string[] {
  const edited = findEdited(root);
  if (edited === null) return [];
  const { base } = edited;
  const range = base === 'HEAD' ? [base] : [base, base.replace('~1', '')];
  return gitIn(root)('diff', '--unified=0', ...range, '--', 'spec/*.ts')
    .split('\n')
    .filter(
      (line) => /^[+-](?![+-]{2} )/.test(line) && !/^.\s*($|\*|\/[*/]|import |\} from |\w+,$)/.test(line),
    )
    .map((line) => `${line[0]} ${line.slice(1).trimEnd()}`);
}

/** The TypeScript paths in git's output. `start` is the column at which a path begins. */
function pathsIn(list: string, start = 0): readonly string[] {
  return list
    .split('\n')
    .map((line) => line.slice(start))
    .filter((path) => path.endsWith('.ts'));
}

interface Versions {
  readonly before: string;
  readonly now: string;
}

function compare(
  path: string,
  { before, now }: Versions,
  edit: { readonly [Key in keyof SpecEdit]: Set<string> },
): void {
  const eventTypes = /^ {2}readonly type: '(\w+)'/gm;
  const oldEvents = namesIn(before, eventTypes);
  for (const name of namesIn(now, eventTypes)) if (!oldEvents.has(name)) edit.events.add(name);
  if (hasFunctions(path)) {
    const old = functionsIn(before);
    for (const [name, code] of functionsIn(now)) if (old.get(name) !== code) edit.functions.add(name);
  }
  if (path.startsWith('spec/machines/')) {
    const changed = [...linesOnlyIn(before, now), ...linesOnlyIn(now, before)].join('\n');
    for (const name of namesIn(changed, /'(\w+)'/g)) edit.namesInCharts.add(name);
  }
}

function linesOnlyIn(text: string, other: string): readonly string[] {
  const known = new Set(other.split('\n'));
  return text.split('\n').filter((line) => !known.has(line));
}

const namesIn = (text: string, pattern: RegExp): ReadonlySet<string> =>
  new Set([...text.matchAll(pattern)].map(([, name = '']) => name));

/** The functions of a file, without comments and white space. */
export function functionsIn(text: string): ReadonlyMap<string, string> {
  const code = text.replaceAll(/\/\*[\s\S]*?\*\/|^\s*\/\/.*$/gm, '');
  const parts = code.split(/^(?=(?:export )?(?:function|const|interface|type|import) )/m);
  return new Map(
    parts.flatMap((part) => {
      const name = /^(?:export )?(?:function|const) (\w+)/.exec(part)?.[1];
      return name === undefined ? [] : [[name, part.replaceAll(/\s+/g, ' ').trim()] as const];
    }),
  );
}

/** The functions of the protocol, with the file of each. */
export function protocolFunctions(root: string): readonly ProtocolFunction[] {
  return readdirSync(join(root, 'spec'), { recursive: true, encoding: 'utf8' })
    .map((name) => `spec/${name.replaceAll('\\', '/')}`)
    .filter(hasFunctions)
    .flatMap((path) =>
      [...functionsIn(readFileSync(join(root, path), 'utf8'))].map(([name, code]) => ({ name, path, code })),
    );
}

export interface ProtocolFunction {
  readonly name: string;
  readonly path: string;
  readonly code: string;
}

/**
 * A bug, defined as exact text replacements in the sources. Injection fails if the text is no longer there.
 */

/** The flag of `npm run simulate` that a bug needs. `cluster` is the default, which has no flag. */
export type SimulatorMode =
  | 'cluster'
  | 'tables'
  | 'deploys'
  | 'restore'
  | 'histories'
  | 'life'
  | 'slow'
  | 'actors'
  | 'on-disk';

export interface Simulation {
  readonly mode: SimulatorMode;
  /** The id of the check that must fail. In the mode `cluster`, any check may. */
  readonly check?: string;
  /** A seed that finds the bug in its test. If it no longer does, the next ones are tried. */
  readonly firstSeed: number;
}

interface BugRecord {
  /** The name in reports, and for `npm run simulate -- --inject-bug`. */
  readonly id: string;
  /** What the code does wrong. */
  readonly name: string;
  /** The harm that follows. */
  readonly why: string;
  /** How the simulator finds the bug. Without it, `--inject-bug` does not offer the bug. */
  readonly simulation?: Simulation;
  /** Within which bounds the explorer finds the bug, and what it reports. */
  readonly exploration?: {
    readonly bounds: 'replacement' | 'newcomer' | 'twoChanges';
    readonly violation: RegExp;
  };
  /** The protocol tests cannot see the bug, because it is in the runtime or concerns timing. */
  readonly needsSimulator?: true;
  /** Why the search of `npm run verify` cannot detect the bug. */
  readonly hiddenFromSearch?: string;
}

export const ONLY_DISRUPTS =
  'It only causes needless elections. The search checks whether the cluster recovers, not when.';
export const NEEDS_LASTING_FAULT =
  'The cluster stalls only while a link or a disk fails. The liveness check has no such faults.';

export interface Replacement {
  readonly path: string;
  /** This text must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

export type KnownBug = BugRecord & (Replacement | { readonly changes: readonly Replacement[] });

export const changesOf = (bug: KnownBug): readonly Replacement[] => ('changes' in bug ? bug.changes : [bug]);

/** Applies the bug's replacements. Returns the full contents of the changed files, by path. */
export function textsWith(bug: KnownBug, read: (path: string) => string): Readonly<Record<string, string>> {
  const texts: Record<string, string> = {};
  for (const change of changesOf(bug)) {
    const text = texts[change.path] ?? read(change.path);
    texts[change.path] = replaced(bug.id, text, change);
  }
  return texts;
}

/** Matches the text regardless of line breaks, because the formatter may move them. */
function asPattern(from: string): RegExp {
  const [, start = '', code = '', end = ''] = /^(\s*)(.*?)(\s*)$/s.exec(from) ?? [];
  const words = code.split(/\s+/).map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return new RegExp(`${start}${words.join('\\s+')}${end}`, 'g');
}

function replaced(id: string, text: string, { path, from, to }: Replacement): string {
  const pattern = asPattern(from);
  const count = text.match(pattern)?.length ?? 0;
  if (count === 1) return text.replace(pattern, () => to);
  throw new Error(
    `Cannot inject the bug ${id} in ${path}: the code that it replaces occurs ${count} times instead of once:\n${from}\n` +
      'Update the quotation in tools/verification/bugs/.',
  );
}

/**
 * A bug, defined as exact text replacements in the sources. Injection fails if the text is no longer there.
 */

interface NamedBug {
  /**
   * The number in the list of bugs of real implementations, followed by a letter if the bug can be injected
   * in several ways. A bug that is not in the list has a name instead.
   */
  readonly id: string;
  /** The name for `npm run simulate -- --inject-bug`, if the simulator is tested with this bug. */
  readonly injectAs?: string;
  readonly name: string;
  readonly why: string;
}

export interface Replacement {
  readonly path: string;
  /** This text must occur exactly once in the file. */
  readonly from: string;
  readonly to: string;
}

export type KnownBug = NamedBug & (Replacement | { readonly changes: readonly Replacement[] });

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
export function asPattern(from: string): RegExp {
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

/** Reads the list of code that the search does not check, and compares it with the code as it is. */

import { textOf } from './spec-edit.ts';

export const UNCHECKED_LIST = 'spec/unchecked.txt';

/** What the list can name: a file, a function or constant, the limits of a file's fields, or a transition. */
export interface CodeUnit {
  /** It begins with the path, except for a transition. */
  readonly name: string;
  readonly digest: string;
  /** What the search has not checked of it. */
  readonly gaps: readonly string[];
}

export interface ListEntry {
  readonly name: string;
  readonly digest: string;
  readonly reason: string;
}

/** Code that is neither checked nor listed as it is. */
export interface Unchecked {
  readonly name: string;
  /** What is wrong, and what the list would have to say. */
  readonly lines: readonly string[];
  /** The test files that its entry names. */
  readonly tests: readonly string[];
}

/** In each paragraph, the entries share the indented lines as their reason. */
export function readList(root: string): readonly ListEntry[] {
  return textOf(root, UNCHECKED_LIST)
    .replace(/^\uFEFF/, '')
    .split(/\n\s*\n/)
    .flatMap((paragraph) => {
      const lines = paragraph.split('\n').filter((line) => !/^\s*(#|$)/.test(line));
      const isEntry = (line: string) => /^(\S|\s+[\da-f]{12}\s)/.test(line);
      const reason = lines.filter((line) => !isEntry(line)).join(' ');
      return lines.filter(isEntry).map((line) => {
        const [digest = '', ...words] = line.trim().split(/\s+/);
        return { name: words.join(' '), digest, reason };
      });
    });
}

export function findUnchecked(units: readonly CodeUnit[], list: readonly ListEntry[]): readonly Unchecked[] {
  const isListed = ({ name }: CodeUnit) =>
    list.some((entry) => name === entry.name || name.startsWith(`${entry.name}: `));
  const unlisted = units
    .filter((unit) => unit.gaps.length > 0 && !isListed(unit))
    .map(({ name, digest, gaps }) => ({
      name,
      lines: [...gaps, `Its entry would be: ${digest} ${name}`],
      tests: [],
    }));
  const outdated = list.flatMap((entry) => {
    const lines = objectionsTo(
      entry,
      units.find(({ name }) => name === entry.name),
    );
    const tests = entry.reason.match(/\btest\/\S+\.test\.ts/g) ?? [];
    return lines.length === 0 ? [] : { name: entry.name, lines, tests };
  });
  return [...unlisted, ...outdated];
}

function objectionsTo({ name, digest, reason }: ListEntry, unit: CodeUnit | undefined): readonly string[] {
  if (unit === undefined) return [`The list has the line "${digest} ${name}", but there is no such code.`];
  if (reason === '') return ['Its entry needs a reason or a test, on an indented line below it.'];
  if (unit.digest === digest) return [];
  return [
    `It has changed since it was listed with this reason: ${reason.replaceAll(/\s+/g, ' ').trim()}`,
    ...unit.gaps,
    `If the reason still holds and its tests pass, replace its entry. It is now: ${unit.digest} ${name}`,
  ];
}

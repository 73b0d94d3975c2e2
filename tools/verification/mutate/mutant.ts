/** A mutant: the specification with one small change. */

import { createHash } from 'node:crypto';
import type { Edit, Source } from '../bugs/syntax.ts';

export type MutantKind = 'chart' | 'rule' | 'named';

export interface Mutant {
  /** Names the location and the change. It has no line numbers, so edits elsewhere do not change the id. */
  readonly id: string;
  readonly kind: MutantKind;
  readonly path: string;
  /** The first changed line, from 1. */
  readonly line: number;
  /** The full contents of the changed files, by path. */
  readonly texts: Readonly<Record<string, string>>;
  /** The changed rule, or the rules that the changed transition names. */
  readonly rules: readonly string[];
  /** The first and last line of the transition or rule that contains the change. */
  readonly span: readonly [number, number];
}

function fingerprintOf(texts: Readonly<Record<string, string>>): string {
  const hash = createHash('sha256');
  for (const path of Object.keys(texts).sort()) hash.update(`${path}\0${texts[path]}\0`);
  return hash.digest('hex').slice(0, 32);
}

/** One mutation of the source of a chart or rule. */
export interface Change {
  /** A short description, which becomes a part of the mutant's id. */
  readonly what: string;
  readonly edits: readonly Edit[];
  /** The edited file, if it is not the file of the transition. */
  readonly elsewhere?: Source;
}

/** Drops mutants whose source equals another mutant's or the original. Appends a number to duplicate ids. */
export function distinct(
  mutants: Iterable<Mutant>,
  originals: Readonly<Record<string, string>>,
): readonly Mutant[] {
  const seen = new Set(Object.entries(originals).map(([path, text]) => fingerprintOf({ [path]: text })));
  const ids = new Map<string, number>();
  const kept: Mutant[] = [];
  for (const mutant of mutants) {
    const count = (ids.get(mutant.id) ?? 0) + 1;
    ids.set(mutant.id, count);
    const fingerprint = fingerprintOf(mutant.texts);
    if (seen.has(fingerprint)) continue;
    seen.add(fingerprint);
    kept.push(count === 1 ? mutant : { ...mutant, id: `${mutant.id} (${count})` });
  }
  return kept;
}

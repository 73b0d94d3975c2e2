/** Selects mutants by the flags of the command line. */

import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodesIn, Source, ts } from '../bugs/syntax.ts';
import type { Settings } from './command-line.ts';
import type { Mutant } from './mutant.ts';

type Selection = Pick<Settings, 'only' | 'changed' | 'named' | 'sample' | 'seed'>;

export function selected(root: string, mutants: readonly Mutant[], selection: Selection): readonly Mutant[] {
  const { only, changed, named, sample, seed } = selection;
  const isTouched = changed === null ? () => true : touchedSince(root, changed);
  const chosen = mutants.filter(
    (mutant) =>
      (only === null || mutant.id.includes(only)) && (!named || mutant.kind === 'named') && isTouched(mutant),
  );
  return sample === null ? chosen : sampled(chosen, sample, seed);
}

/** The same count and seed always select the same mutants, in the order of the list. */
function sampled(mutants: readonly Mutant[], count: number, seed: number): readonly Mutant[] {
  let state = seed;
  const ranked = mutants.map((mutant, index) => {
    state = (Math.imul(state ^ index, 0x9e37_79b1) + 0x7f4a_7c15) >>> 0;
    const rank = Math.imul(state ^ (state >>> 15), 0x85eb_ca6b) >>> 0;
    return { mutant, index, rank };
  });
  const first = ranked.sort((one, other) => one.rank - other.rank).slice(0, count);
  return first.sort((one, other) => one.index - other.index).map(({ mutant }) => mutant);
}

/** A range of changed lines of a file, from 1. Both ends are included. */
interface Hunk {
  readonly path: string;
  readonly from: number;
  readonly through: number;
}

/**
 * Selects mutants of a changed line, of the rule that contains it, and of transitions that name this rule.
 */
function touchedSince(root: string, commit: string): (mutant: Mutant) => boolean {
  const hunks = hunksSince(root, commit);
  const rules = new Set(hunks.flatMap((hunk) => rulesIn(root, hunk)));
  return ({ path, span: [from, through], rules: own }) =>
    hunks.some((hunk) => hunk.path === path && hunk.from <= through && from <= hunk.through) ||
    own.some((rule) => rules.has(rule));
}

export function hunksIn(diff: string): readonly Hunk[] {
  const hunks: Hunk[] = [];
  let path = '';
  for (const line of diff.split('\n')) {
    if (line.startsWith('+++ ')) path = line.slice(4).replace(/^b\//, '');
    const [, start, count = '1'] = /^@@ -\S+ \+(\d+)(?:,(\d+))? @@/.exec(line) ?? [];
    if (start === undefined) continue;
    const from = Number(start);
    hunks.push({ path, from, through: Math.max(from, from + Number(count) - 1) });
  }
  return hunks;
}

function hunksSince(root: string, commit: string): readonly Hunk[] {
  try {
    const given = ['diff', '--unified=0', '--no-color', commit, '--', 'spec', 'runtime'];
    return hunksIn(execFileSync('git', given, { cwd: root, encoding: 'utf8', stdio: 'pipe' }));
  } catch (cause) {
    throw new Error(`Cannot compare with ${commit}: git does not know this commit. Name another one.`, {
      cause,
    });
  }
}

/** The functions that a hunk changes, and the functions of the same file that call them. */
function rulesIn(root: string, { path, from, through }: Hunk): readonly string[] {
  if (!path.endsWith('.ts')) return [];
  const source = new Source(path, textOf(join(root, path)));
  const rules = source.tree.statements.filter(ts.isFunctionDeclaration);
  const isTouched = (rule: ts.Node) =>
    from <= source.lineOf(rule.getEnd()) && source.lineOf(rule.getStart()) <= through;
  const touched = new Set(rules.filter(isTouched).flatMap(({ name }) => name?.text ?? []));
  for (let size = -1; size !== touched.size; ) {
    size = touched.size;
    for (const rule of rules)
      if (rule.name !== undefined && refersTo(rule, touched)) touched.add(rule.name.text);
  }
  return [...touched];
}

function refersTo(rule: ts.Node, wanted: ReadonlySet<string>): boolean {
  return nodesIn(rule).some((node) => ts.isIdentifier(node) && wanted.has(node.text));
}

function textOf(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

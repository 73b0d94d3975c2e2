/** Finds warnings: problems that may wait during editing, but must be fixed before a commit. */

import type { GeneratedFile } from '../printer.ts';
import type { Refusal } from '../refusal.ts';
import type { TypeProblem } from '../type-check.ts';
import type { Sources } from './spec-sources.ts';

/** The compiler's codes for unused names. Many other errors cause them as a side effect. */
const UNUSED = new Set([6133, 6138, 6192, 6196, 6198, 6199]);
export const isUnusedName = ({ code }: TypeProblem) => UNUSED.has(code);

/** `problems` are the errors of the compiler, and `files` is the generated code. */
export function unfinished(
  sources: Sources,
  problems: readonly TypeProblem[],
  files: readonly GeneratedFile[],
): readonly Refusal[] {
  const rules = exportedRules(sources);
  return [...unusedNames(problems), ...unusedRules(rules, sources, files)];
}

function unusedNames(problems: readonly TypeProblem[]): readonly Refusal[] {
  return problems.filter(isUnusedName).map(({ path, line, column, lines: [first = ''] }) => ({
    location: `${path}:${line}`,
    column,
    problem: first,
    fix: 'Use it, or delete it.',
  }));
}

interface ExportedRule {
  readonly name: string;
  readonly location: string;
}

function exportedRules(sources: Sources): readonly ExportedRule[] {
  const declaration = /export function (\w+)/g;
  return [...sources]
    .filter(([path]) => path.startsWith('spec/rules/'))
    .flatMap(([path, text]) =>
      [...text.matchAll(declaration)].map(({ 1: name = '', index }) => {
        const line = text.slice(0, index).split('\n').length;
        return { name, location: `${path}:${line}` };
      }),
    );
}

function unusedRules(
  rules: readonly ExportedRule[],
  sources: Sources,
  files: readonly GeneratedFile[],
): readonly Refusal[] {
  const all = [...sources.values()].join('\n');
  const counts = new Map<string, number>();
  for (const word of all.match(/\w+/g) ?? []) counts.set(word, (counts.get(word) ?? 0) + 1);
  return rules
    .filter(({ name }) => counts.get(name) === 1)
    .filter(({ name }) => !files.some(({ text }) => new RegExp(`\\b${name}\\b`).test(text)))
    .map(({ name, location }) => ({
      location,
      problem: `The rule '${name}' is not used.`,
      fix: 'Declare it in setup() and name it in a chart, or delete it.',
    }));
}

/**
 * Translates charts into code, without formatting and checking it, and explains type errors. The process
 * stays between edits, so that its code is compiled and the types of the rules are known. Each request has a
 * new folder, because an imported module never changes.
 */

import { BundledSource } from '../../generate/bundled-source.ts';
import { translate } from '../../generate/generate.ts';
import { syntaxRefused } from '../../generate/mistakes/syntax.ts';
import { mismatches, namesRefused } from '../../generate/mistakes/type-mistakes.ts';
import { ChartRefused, type Refusal } from '../../generate/refusal.ts';
import type { SpecSource } from '../../generate/source.ts';
import type { TypeProblem } from '../../generate/type-check.ts';
import type { GeneratorResult } from './generator.ts';
import { mistakesOf } from './mistakes.ts';
import { changesBetween, isOfMachines, type Texts, textsIn } from './spec-texts.ts';
import type { TranslatorRequest } from './translator.ts';

/** The last source, and its files other than the machines. */
let known: { readonly source: SpecSource; readonly rules: Texts } | null = null;

process.on('message', async ({ id, folder, problems }: TranslatorRequest) => {
  process.send?.({ id, result: await answer(folder, problems) });
});

async function answer(folder: string, problems: readonly TypeProblem[]): Promise<GeneratorResult> {
  try {
    if (problems.length > 0) return { mistakes: mistakesOf(await explained(folder, problems)) };
    return { files: await translate(sourceIn(folder)) };
  } catch (cause) {
    // The generator explains other errors.
    return { mistakes: cause instanceof ChartRefused ? mistakesOf(cause.refusals) : [] };
  }
}

/** Reads only the files that have changed since the last request. */
function sourceIn(folder: string): SpecSource {
  const rules: Texts = new Map([...textsIn(folder, 'spec')].filter(([path]) => !isOfMachines(path)));
  const before = known;
  // If reading fails, the next request starts from the beginning.
  known = null;
  const edits = changesBetween(before?.rules ?? rules, rules).map(
    ({ path, after }) => [path, after] as const,
  );
  const source = new BundledSource(folder, before?.source, new Map(edits));
  known = { source, rules };
  return source;
}

async function explained(folder: string, problems: readonly TypeProblem[]): Promise<readonly Refusal[]> {
  const texts = textsIn(folder, 'spec');
  const cause = syntaxRefused(texts, problems) ?? namesRefused(texts, problems);
  return cause?.refusals ?? (await mismatches(folder, problems));
}

/**
 * Runs the compiler and the generator's checks in stages, and stops at the first stage that fails, so that an
 * error is reported without its follow-up errors.
 */

import { checkEventTypes, checkMessageFields } from '../check/check-names.ts';
import { type Emitter, generate } from '../generate.ts';
import type { GeneratedFile } from '../printer.ts';
import { ChartRefused, type Refusal, Refusals } from '../refusal.ts';
import type { SpecSource } from '../spec-source.ts';
import { specProblems, type TypeProblem } from '../type-check.ts';
import { changedLayouts } from './changed-layouts.ts';
import { isNameError, refuseSyntaxError, refuseTypeErrors } from './compiler-errors.ts';
import { impureCode } from './impure-code.ts';
import { readSources, type Sources, withColumn } from './spec-sources.ts';
import { isUnusedName, unfinished } from './unfinished.ts';

export interface ExplainOptions {
  /** The folder that contains spec/. */
  readonly root: string;
  readonly emitters: readonly Emitter[];
  /** Returns true if the caller knows that these files compile. */
  readonly areTyped?: (files: readonly GeneratedFile[]) => boolean;
  /** Reads and loads the specification. */
  readonly Source?: typeof SpecSource | undefined;
  /** The type errors, if the caller has already run the compiler. */
  readonly problems?: readonly TypeProblem[];
}

export interface Generated {
  readonly files: readonly GeneratedFile[];
  /** Warnings: they do not stop the generator, but must be fixed before a commit. */
  readonly unfinished: readonly Refusal[];
}

/** Throws ChartRefused if the specification has errors. Writes nothing. */
export async function generateOrExplain(options: ExplainOptions): Promise<Generated> {
  const { root, emitters, areTyped, Source } = options;
  const sources = readSources(root);
  const problems = options.problems ?? (await specProblems(root));
  const errors = problems.filter((problem) => !isUnusedName(problem));
  const located = (refusals: readonly Refusal[]) => refusals.map((each) => withColumn(each, sources));
  const throwIfAny = (refusals: readonly Refusal[]) => {
    if (refusals.length > 0) throw new ChartRefused(located(refusals));
  };

  throwIfAny(syntaxRefusals(sources, errors));
  throwIfAny(sourceRefusals(sources, errors));
  const inRules = typeRefusals(errors.filter(({ path }) => !path.startsWith('spec/machines/')));
  const files = await generate(root, emitters, areTyped, Source).catch((cause: unknown) => {
    // A type error in the spec can make the generator fail in arbitrary ways, so report type errors first.
    throwIfAny(cause instanceof ChartRefused ? merged(cause, inRules) : inRules);
    if (!(cause instanceof ChartRefused)) throwIfAny(typeRefusals(errors));
    throw cause;
  });
  throwIfAny(inRules);
  // Type errors in the machines come last: most of them repeat an error of the chart, less readably.
  throwIfAny(typeRefusals(errors));
  const warnings = [...unfinished(sources, problems, files), ...changedLayouts(root, sources, files)];
  return { files, unfinished: located(warnings) };
}

/** All syntax errors have a code below 2000, so only files with such an error are parsed again. */
function syntaxRefusals(sources: Sources, errors: readonly TypeProblem[]): readonly Refusal[] {
  const refusals = new Refusals();
  for (const [path, text] of sources)
    if (errors.some((error) => error.path === path && error.code < 2000))
      refuseSyntaxError(path, text, refusals);
  return refusals.refused?.refusals ?? [];
}

/** The errors that must be fixed before the machines are loaded: impure code, and unresolved names. */
function sourceRefusals(sources: Sources, errors: readonly TypeProblem[]): readonly Refusal[] {
  const refusals = new Refusals();
  for (const { location, column, problem, fix } of impureCode(sources))
    refusals.add(location, problem, fix, { column });
  checkEventTypes(sources, refusals);
  checkMessageFields(sources, refusals);
  refuseTypeErrors(errors.filter(isNameError), refusals);
  return refusals.refused?.refusals ?? [];
}

function typeRefusals(errors: readonly TypeProblem[]): readonly Refusal[] {
  const refusals = new Refusals();
  refuseTypeErrors(errors, refusals);
  return refusals.refused?.refusals ?? [];
}

/** Combines the errors of the charts and of the compiler. An unknown name is reported only by the chart. */
function merged(charts: ChartRefused, types: readonly Refusal[]): readonly Refusal[] {
  if (charts.isSecondary && types.length > 0) return types;
  const names = charts.refusals.flatMap(({ problem }) => /^The \w+ '(\w+)' is not/.exec(problem)?.[1] ?? []);
  const isRepeated = ({ problem }: Refusal) =>
    names.some((name) => new RegExp(`['"]${name}['"]`).test(problem));
  return [...charts.refusals, ...types.filter((each) => !isRepeated(each))];
}

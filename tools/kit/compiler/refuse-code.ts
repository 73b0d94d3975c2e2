/** Reports syntax and type errors, in spec/ and in the code that was compiled from it. */

import { refuseSyntaxError, refuseTypeErrors } from '../../generate/diagnostics/compiler-errors.ts';
import { isUnusedName } from '../../generate/diagnostics/unfinished.ts';
import type { GeneratedFile } from '../../generate/printer.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { projectProblems, type TypeProblem } from '../../generate/type-check.ts';
import type { ProjectChart } from './project-chart.ts';
import type { ProjectSource } from './project-source.ts';
import { typeInSetup } from './types-in-setup.ts';

export interface Compiled {
  readonly charts: readonly ProjectChart[];
  readonly files: readonly GeneratedFile[];
  /** If true, type errors in spec/ are reported even if the generated code compiles. */
  readonly isProtocol: boolean;
}

export function refuseSyntax(source: ProjectSource, refusals: Refusals): void {
  for (const file of source.chartFiles) refuseSyntaxError(source.pathOf(file), file.getFullText(), refusals);
}

/**
 * Reports type errors by their most likely cause: missing type declarations in setup(), then an error in
 * spec/, and otherwise a bug in the generator.
 */
export async function refuseTypes(
  folder: string,
  { charts, files, isProtocol }: Compiled,
  refusals: Refusals,
): Promise<void> {
  const all = await projectProblems(folder, files);
  const problems = all.filter(
    (problem) => !isUnusedName(problem) && !isOfPlatform(problem) && !isOfAlias(problem),
  );
  const isWrong = problems.some(({ path }) => path.startsWith('generated/'));
  // Without a system to model-check, type errors that do not reach the generated code are ignored.
  const inSpec = problems.filter(({ path }) => path.startsWith('spec/') && (isWrong || isProtocol));
  if (!isWrong && inSpec.length === 0) return;
  if (isWrong) refuseMissingTypes(charts, refusals);
  if (refusals.all.length > 0) return;
  refuseTypeErrors(inSpec, refusals);
  if (inSpec.length > 0) return;
  for (const { path, line, lines } of problems) {
    const written = files
      .find((file) => `generated/${file.path}` === path)
      ?.text.split('\n')
      [line - 1]?.trim();
    const problem = `The compiled code has a type error in \`${written}\`: ${lines.join(' ')}`;
    const fix = 'This is a bug in the generator. As a workaround, write the chart differently.';
    refusals.add(`${path}:${line}`, problem, fix, { topic: path });
  }
}

/** Without declared types, the copied code may fail to compile. */
function refuseMissingTypes(charts: readonly ProjectChart[], refusals: Refusals): void {
  for (const { syntax } of charts) {
    const missing = ['events', 'context'].filter((key) => typeInSetup(syntax, key) === undefined);
    if (missing.length === 0) continue;
    const problem = `The chart does not give the type of its ${missing.join(' and its ')}.`;
    const fix = "Write setup({ types: { context: {} as { … }, events: {} as { type: 'Opened' } | … } }).";
    refusals.add(syntax.locationOfSetup, problem, fix);
  }
}

/** A copy of spec/ is checked, but the `paths` of tsconfig.json still lead to the original files. */
const isOfAlias = ({ lines: [first = ''] }: TypeProblem) => first.includes("is not under 'rootDir'");

/**
 * True for errors about `console` and the timer globals. They are ignored, because a project may lack the
 * type declarations for them.
 */
const isOfPlatform = ({ lines: [first = ''] }: TypeProblem) =>
  /^Cannot find name '(?:console|setTimeout|clearTimeout)'/.test(first);

/** Reports syntax and type errors, in spec/ and in the code that was compiled from it. */

import { refuseSyntaxError, refuseTypeErrors } from '../../generate/diagnostics/compiler-errors.ts';
import { isUnusedName } from '../../generate/diagnostics/unfinished.ts';
import type { GeneratedFile } from '../../generate/printer.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { projectProblems, type TypeProblem } from '../../generate/type-check.ts';
import { pathFor } from './emit-chart-file.ts';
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

/** The type errors in spec/, and those that the files would have in generated/. */
export async function typeProblemsOf(folder: string, { files }: Compiled): Promise<readonly TypeProblem[]> {
  const all = await projectProblems(folder, files);
  return all.filter((problem) => !isUnusedName(problem) && !isOfPlatform(problem) && !isOfAlias(problem));
}

/**
 * Reports type errors by their most likely cause: missing type declarations in setup(), then an error in
 * spec/, and otherwise a bug in the generator.
 */
export function refuseTypes(
  problems: readonly TypeProblem[],
  { charts, files, isProtocol }: Compiled,
  refusals: Refusals,
): void {
  const isWrong = problems.some(({ path }) => path.startsWith('generated/'));
  // Without a system to model-check, type errors that do not reach the generated code are ignored.
  const inSpec = problems.filter(({ path }) => path.startsWith('spec/') && (isWrong || isProtocol));
  if (!isWrong && inSpec.length === 0) return;
  refuseMissingEvents(chartsWith(problems, charts), refusals);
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

/** The charts whose compiled code has one of these errors. */
export const chartsWith = (problems: readonly TypeProblem[], charts: readonly ProjectChart[]) =>
  charts.filter(({ chart }) => problems.some(({ path }) => path === `generated/${pathFor(chart)}`));

/** Without declared events, the copied code may fail to compile. */
function refuseMissingEvents(charts: readonly ProjectChart[], refusals: Refusals): void {
  for (const { syntax } of charts.filter((each) => typeInSetup(each.syntax, 'events') === undefined)) {
    const fix = "Write setup({ types: { events: {} as { type: 'Opened' } | … } }).";
    refusals.add(syntax.locationOfSetup, 'The chart does not give the type of its events.', fix);
  }
}

/**
 * A copy of spec/ is checked. The `paths` of tsconfig.json still lead to the original files, and JavaScript
 * that is imported for its effect is missing.
 */
const isOfAlias = ({ lines: [first = ''] }: TypeProblem) =>
  /is not under 'rootDir'|side-effect import/.test(first);

/**
 * True for errors about `console`, the timer globals and `import.meta.env`. They are ignored, because a
 * project may lack the type declarations for them.
 */
const isOfPlatform = ({ lines: [first = ''] }: TypeProblem) =>
  /^Cannot find name '(?:console|setTimeout|clearTimeout)'|^Property 'env' does not exist on type 'ImportMeta'/.test(
    first,
  );

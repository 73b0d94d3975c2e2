/** Errors of syntax and of types, in spec/ and in the code that was compiled from it. */

import { refuseSyntaxError, refuseTypeErrors } from '../mistakes/compiler-errors.ts';
import { isUnusedName } from '../mistakes/unfinished.ts';
import type { GeneratedFile } from '../printer.ts';
import type { Refusals } from '../refusal.ts';
import { projectProblems, type TypeProblem } from '../type-check.ts';
import type { ProjectChart } from './model.ts';
import type { ProjectSource } from './project-source.ts';
import { typeInSetup } from './types-in-setup.ts';

export interface Compiled {
  readonly charts: readonly ProjectChart[];
  readonly files: readonly GeneratedFile[];
  /** Then types must be right in spec/, too. */
  readonly isProtocol: boolean;
}

export function refuseSyntax(source: ProjectSource, refusals: Refusals): void {
  for (const file of source.chartFiles) refuseSyntaxError(source.pathOf(file), file.getFullText(), refusals);
}

/** Wrong types in compiled code come from spec/, from types that are missing there, or from the generator. */
export async function refuseTypes(
  folder: string,
  { charts, files, isProtocol }: Compiled,
  refusals: Refusals,
): Promise<void> {
  const all = await projectProblems(folder, files);
  const problems = all.filter((problem) => !isUnusedName(problem) && !isOfPlatform(problem));
  const isWrong = problems.some(({ path }) => path.startsWith('generated/'));
  // Code that nothing explores may have mistakes that do not matter here.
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
    const problem = `The compiled code has a wrong type in \`${written}\`: ${lines.join(' ')}`;
    const fix = 'This is a mistake of the generator. Write the chart in another way.';
    refusals.add(`${path}:${line}`, problem, fix, { topic: path });
  }
}

/** Without types, code of the chart may do what TypeScript refuses. */
function refuseMissingTypes(charts: readonly ProjectChart[], refusals: Refusals): void {
  for (const { syntax } of charts) {
    const missing = ['events', 'context'].filter((key) => typeInSetup(syntax, key) === undefined);
    if (missing.length === 0) continue;
    const problem = `The chart does not give the type of its ${missing.join(' and its ')}.`;
    const fix = "Write setup({ types: { context: {} as { … }, events: {} as { type: 'Opened' } | … } }).";
    refusals.add(syntax.placeOfSetup, problem, fix);
  }
}

/** `console` and timers need types that a project may lack. */
const isOfPlatform = ({ lines: [first = ''] }: TypeProblem) =>
  /^Cannot find name '(?:console|setTimeout|clearTimeout)'/.test(first);

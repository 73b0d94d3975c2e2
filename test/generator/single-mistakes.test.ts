/** One error in the specification yields one message, at its location. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { emitCodec } from '../../tools/generate/codec/emit-codec.ts';
import { refuseSyntaxError } from '../../tools/generate/mistakes/compiler-errors.ts';
import { generateOrExplain } from '../../tools/generate/mistakes/explain.ts';
import { ChartRefused, type Refusal, Refusals, textOf } from '../../tools/generate/refusal.ts';
import { specProblems, type TypeProblem } from '../../tools/generate/type-check.ts';
import {
  type Mistake,
  messages,
  ofCharts,
  ofImpureCode,
  ofMessages,
  ofNames,
  ofSyntax,
  ofTypes,
} from './single-errors.ts';
import { Workshop } from './workshop.ts';
import { ofXState } from './xstate-errors.ts';

const mistakes = [...ofNames, ...ofImpureCode, ...ofCharts, ...ofXState, ...ofMessages, ...ofTypes];

let original: Workshop;
let workshop: Workshop;
let problems: readonly TypeProblem[];
beforeAll(async () => {
  original = Workshop.withMachine('switchboard');
  original.write({ 'spec/messages.ts': messages });
  problems = await problemsOfAll();
});
beforeEach(() => {
  workshop = original.copy();
});
afterEach(() => workshop.remove());
afterAll(() => original.remove());

/** One run of the compiler checks a copy with each mistake: spec/0/spec, spec/1/spec, … */
async function problemsOfAll(): Promise<readonly TypeProblem[]> {
  const copies = new Workshop();
  for (const [number, mistake] of mistakes.entries()) {
    cpSync(join(original.root, 'spec'), join(copies.root, 'spec', `${number}`, 'spec'), { recursive: true });
    make(mistake, copies, `spec/${number}/spec`);
  }
  try {
    return await specProblems(copies.root);
  } finally {
    copies.remove();
  }
}

function problemsOf(mistake: Mistake): readonly TypeProblem[] {
  const folder = `spec/${mistakes.indexOf(mistake)}/`;
  return problems
    .filter(({ path }) => path.startsWith(folder))
    .map((problem) => ({
      ...problem,
      path: problem.path.replace(folder, ''),
      lines: problem.lines.map((text) => text.replaceAll(folder, '')),
    }));
}

/** `known` are the type errors, if they are known. */
async function complaints(known?: readonly TypeProblem[]): Promise<readonly Refusal[]> {
  const emitters = [async (source: Parameters<typeof emitCodec>[0]) => emitCodec(source)];
  try {
    await generateOrExplain({ root: workshop.root, emitters, ...(known && { problems: known }) });
  } catch (cause) {
    if (cause instanceof ChartRefused) return cause.refusals;
    throw cause;
  }
  return [];
}

function make({ change, also }: Mistake, where = workshop, folder = 'spec'): void {
  for (const [path, text, mistake] of also === undefined ? [change] : [change, also])
    where.plant(`${folder}/${path}`, text, mistake);
}

const read = (path: string) => readFileSync(join(workshop.root, 'spec', path), 'utf8');

/** True if the complaint is about a place in the wrong text, or at its end, where something is missing. */
function isAt({ at: [path, wrong] }: Mistake, { place, column = 0 }: Refusal): boolean {
  const text = read(path);
  const [file, line] = place.split(':');
  const above = text.split('\n').slice(0, Number(line) - 1);
  const position = above.join('\n').length + (above.length > 0 ? 1 : 0) + column - 1;
  const start = text.indexOf(wrong);
  return file === `spec/${path}` && column > 0 && start <= position && position <= start + wrong.length;
}

function expectOnly(mistake: Mistake, told: readonly Refusal[]): void {
  expect(told).toHaveLength(1);
  const [complaint] = told as [Refusal];
  expect(complaint).toSatisfy((each: Refusal) => isAt(mistake, each), `is at ${mistake.at.join(': ')}`);
  expect(`${complaint.problem} ${complaint.fix}`).toContain(mistake.says);
  // Only the compiler's own messages come without a fix.
  if (![...ofSyntax, ...ofNames, ...ofTypes].includes(mistake)) expect(complaint.fix).not.toBe('');
}

it('complains of nothing in the specification in which the mistakes are made', async () => {
  expect(await complaints()).toEqual([]);
});

it.each(ofSyntax)('complains once of $title', (mistake) => {
  make(mistake);

  const refusals = new Refusals();
  refuseSyntaxError(`spec/${mistake.change[0]}`, read(mistake.change[0]), refusals);

  expectOnly(mistake, refusals.all);
});

it.each(mistakes)('complains once of $title', async (mistake) => {
  make(mistake);

  const told = await complaints(problemsOf(mistake));

  expectOnly(mistake, told);
});

function named(title: string): Mistake {
  return [...ofSyntax, ...mistakes].find((each) => each.title === title) as Mistake;
}

it('reports a syntax error alone, because no other check can read the file', async () => {
  const bracket = named('a bracket too many in a rule');
  make(bracket);
  make(named('a misspelt target'));

  expectOnly(bracket, await complaints());
});

it('reports an error in a chart together with a type error in a rule', async () => {
  const both = [named('a misspelt guard'), named('a value that an action returns')];
  for (const mistake of both) make(mistake);

  const told = await complaints();

  expect(told).toHaveLength(2);
  for (const mistake of both) expect(told.filter((each) => isAt(mistake, each))).toHaveLength(1);
});

it('prints the message of the compiler with file, line and column', async () => {
  workshop.plant('spec/rules/talking.ts', 'return own.rings >= 5;', 'return own.ring >= 5;');

  const text = textOf(await complaints());

  expect(text).toMatch(
    /^spec\/rules\/talking\.ts:\d+:14\n {2}Property 'ring' does not exist on type 'Line'\. Did you mean 'rings'\?$/,
  );
});

it('lists an unused rule, but generates the code', async () => {
  workshop.plant(
    'spec/rules/talking.ts',
    'type Parent =',
    'export function isNew(): void {}\n\ntype Parent =',
  );

  const { files, unfinished } = await generateOrExplain({ root: workshop.root, emitters: [] });

  expect(files).not.toEqual([]);
  expect(unfinished).toMatchObject([
    { place: 'spec/rules/talking.ts:8', problem: "The rule 'isNew' is not used." },
  ]);
});

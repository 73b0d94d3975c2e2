/** One error in the specification yields one message, at its location. */

import { cpSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { emitCodec } from '../../../tools/generate/codec/emit-codec.ts';
import { refuseSyntaxError } from '../../../tools/generate/diagnostics/compiler-errors.ts';
import { generateOrExplain } from '../../../tools/generate/diagnostics/diagnose.ts';
import { ChartRefused, type Refusal, Refusals, textOf } from '../../../tools/generate/refusal.ts';
import { specProblems, type TypeProblem } from '../../../tools/generate/type-check.ts';
import {
  messages,
  ofCharts,
  ofImpureCode,
  ofMessages,
  ofNames,
  ofSyntax,
  ofTypes,
  type PlantedError,
} from './single-errors.ts';
import { SpecFixture } from './spec-fixture.ts';
import { ofXState } from './xstate-errors.ts';

const plantedErrors = [...ofNames, ...ofImpureCode, ...ofCharts, ...ofXState, ...ofMessages, ...ofTypes];

let original: SpecFixture;
let fixture: SpecFixture;
let problems: readonly TypeProblem[];
beforeAll(async () => {
  original = SpecFixture.withMachine('switchboard');
  original.write({ 'spec/messages.ts': messages });
  problems = await problemsOfAll();
});
beforeEach(() => {
  fixture = original.copy();
});
afterEach(() => fixture.remove());
afterAll(() => original.remove());

/** One run of the compiler checks a copy with each error: spec/0/spec, spec/1/spec, … */
async function problemsOfAll(): Promise<readonly TypeProblem[]> {
  const copies = new SpecFixture();
  for (const [number, planted] of plantedErrors.entries()) {
    cpSync(join(original.root, 'spec'), join(copies.root, 'spec', `${number}`, 'spec'), { recursive: true });
    make(planted, copies, `spec/${number}/spec`);
  }
  try {
    return await specProblems(copies.root);
  } finally {
    copies.remove();
  }
}

function problemsOf(planted: PlantedError): readonly TypeProblem[] {
  const folder = `spec/${plantedErrors.indexOf(planted)}/`;
  return problems
    .filter(({ path }) => path.startsWith(folder))
    .map((problem) => ({
      ...problem,
      path: problem.path.replace(folder, ''),
      lines: problem.lines.map((text) => text.replaceAll(folder, '')),
    }));
}

/** `known` are the type errors, if they are known. */
async function refusalsOf(known?: readonly TypeProblem[]): Promise<readonly Refusal[]> {
  const emitters = [async (source: Parameters<typeof emitCodec>[0]) => emitCodec(source)];
  try {
    await generateOrExplain({ root: fixture.root, emitters, ...(known && { problems: known }) });
  } catch (cause) {
    if (cause instanceof ChartRefused) return cause.refusals;
    throw cause;
  }
  return [];
}

function make({ change, also }: PlantedError, where = fixture, folder = 'spec'): void {
  for (const [path, text, planted] of also === undefined ? [change] : [change, also])
    where.plant(`${folder}/${path}`, text, planted);
}

const read = (path: string) => readFileSync(join(fixture.root, 'spec', path), 'utf8');

/** True if the message is about a location in the wrong text, or at its end, where something is missing. */
function isAt({ at: [path, wrong] }: PlantedError, { location, column = 0 }: Refusal): boolean {
  const text = read(path);
  const [file, line] = location.split(':');
  const above = text.split('\n').slice(0, Number(line) - 1);
  const position = above.join('\n').length + (above.length > 0 ? 1 : 0) + column - 1;
  const start = text.indexOf(wrong);
  return file === `spec/${path}` && column > 0 && start <= position && position <= start + wrong.length;
}

function expectOnly(planted: PlantedError, reported: readonly Refusal[]): void {
  expect(reported).toHaveLength(1);
  const [refusal] = reported as [Refusal];
  expect(refusal).toSatisfy((each: Refusal) => isAt(planted, each), `is at ${planted.at.join(': ')}`);
  expect(`${refusal.problem} ${refusal.fix}`).toContain(planted.says);
  // Only the compiler's own messages come without a fix.
  if (![...ofSyntax, ...ofNames, ...ofTypes].includes(planted)) expect(refusal.fix).not.toBe('');
}

it('reports nothing in the specification in which the errors are made', async () => {
  expect(await refusalsOf()).toEqual([]);
});

it('accepts a local variable that has the name of a constant', async () => {
  const local = 'const rung: string[] = [];\n  own.rings += rung.push(own.id);';
  const planted = named('an action that changes a constant of its module');
  make({ ...planted, change: [planted.change[0], planted.change[1], local] });

  expect(await refusalsOf([])).toEqual([]);
});

it.each(ofSyntax)('reports once: $title', (planted) => {
  make(planted);

  const refusals = new Refusals();
  refuseSyntaxError(`spec/${planted.change[0]}`, read(planted.change[0]), refusals);

  expectOnly(planted, refusals.all);
});

it.each(plantedErrors)('reports once: $title', async (planted) => {
  make(planted);

  const reported = await refusalsOf(problemsOf(planted));

  expectOnly(planted, reported);
});

function named(title: string): PlantedError {
  return [...ofSyntax, ...plantedErrors].find((each) => each.title === title) as PlantedError;
}

it('reports a syntax error alone, because no other check can read the file', async () => {
  const bracket = named('a bracket too many in a rule');
  make(bracket);
  make(named('a misspelt target'));

  expectOnly(bracket, await refusalsOf());
});

it('reports an error in a chart together with a type error in a rule', async () => {
  const both = [named('a misspelt guard'), named('a value that an action returns')];
  for (const planted of both) make(planted);

  const reported = await refusalsOf();

  expect(reported).toHaveLength(2);
  for (const planted of both) expect(reported.filter((each) => isAt(planted, each))).toHaveLength(1);
});

it('prints the message of the compiler with file, line and column', async () => {
  fixture.plant('spec/rules/talking.ts', 'return own.rings >= 5;', 'return own.ring >= 5;');

  const text = textOf(await refusalsOf());

  expect(text).toMatch(
    /^spec\/rules\/talking\.ts:\d+:14\n {2}Property 'ring' does not exist on type 'Line'\. Did you mean 'rings'\?$/,
  );
});

it('lists an unused rule, but generates the code', async () => {
  fixture.plant(
    'spec/rules/talking.ts',
    'type Parent =',
    'export function isNew(): void {}\n\ntype Parent =',
  );

  const { files, unfinished } = await generateOrExplain({ root: fixture.root, emitters: [] });

  expect(files).not.toEqual([]);
  expect(unfinished).toMatchObject([
    { location: 'spec/rules/talking.ts:8', problem: "The rule 'isNew' is not used." },
  ]);
});

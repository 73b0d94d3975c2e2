/**
 * Generates the contents of generated/ from spec/: reads, checks, prints, formats and type-checks. Writes no
 * files.
 */

import type { Chart } from './chart.ts';
import { ChartSyntax } from './chart-syntax.ts';
import { BindingCheck, refuseLateBindings } from './check/bindings.ts';
import { checkGeneratedNames, checkRuleNames, checkStateNames } from './check/check-names.ts';
import { checkChild } from './check/children.ts';
import { checkCompleteness } from './check/completeness.ts';
import { checkGuards, checkModuleState } from './check/guards.ts';
import { checkRuntimeAssumptions, timingsOf } from './check/runtime-assumptions.ts';
import { checkSettling } from './check/settling.ts';
import { checkSignatures } from './check/signatures.ts';
import { checkStates, refuseNestedFinalStates } from './check/states.ts';
import { checkTimers } from './check/timers.ts';
import { checkUsage } from './check/usage.ts';
import { emitBranches, emitChartDigests } from './emit/emit-branches.ts';
import { emitChildCommands, emitConnect } from './emit/emit-child-commands.ts';
import { emitDispatch, emitSettle } from './emit/emit-dispatch.ts';
import { emitEnterExit } from './emit/emit-enter-exit.ts';
import { emitHandlers } from './emit/emit-handlers.ts';
import { emitRole } from './emit/emit-role.ts';
import { emitShared } from './emit/emit-shared.ts';
import { emitStep } from './emit/emit-step.ts';
import { emitTransitions } from './emit/emit-transitions.ts';
import { format } from './format.ts';
import { loadMachine } from './load-machine.ts';
import type { GeneratedFile } from './printer.ts';
import { type ReadChart, readChart } from './read-chart.ts';
import { Refusals } from './refusal.ts';
import { SpecSource } from './spec-source.ts';
import { generatedProblems, type TypeProblem } from './type-check.ts';

/** A promise is neither formatted nor type-checked. Use one for a diagram, which is then drawn meanwhile. */
type Emitted = GeneratedFile | Promise<GeneratedFile>;

/** Generates further files from the specification. */
export type Emitter = (source: SpecSource, charts: readonly Chart[]) => Promise<readonly Emitted[]>;

/** The generated code does not compile, because of the generator or of a type in the specification. */
export class GeneratedCodeIsWrong extends Error {
  override readonly name = 'GeneratedCodeIsWrong';

  constructor(problems: readonly TypeProblem[]) {
    const lines = problems.map(({ path, line, lines: [first] }) => `${path}:${line} ${first}`);
    super(`Nothing was written, because the generated code does not type-check:\n${lines.join('\n')}`);
  }
}

/**
 * `root` is the folder that contains spec/. Throws ChartRefused with all errors. If `areTyped` returns true,
 * the files are not type-checked, because the caller knows that they compile.
 */
export async function generate(
  root: string,
  emitters: readonly Emitter[] = [],
  areTyped: (files: readonly GeneratedFile[]) => boolean = () => false,
  Source = SpecSource,
): Promise<readonly GeneratedFile[]> {
  const emitted = await emitAll(new Source(root), emitters);
  const code = format(emitted.flatMap((file) => (file instanceof Promise ? [] : file)));
  const [problems, diagrams] = await Promise.all([
    areTyped(code) ? [] : generatedProblems(root, code),
    Promise.all(emitted.filter((file) => file instanceof Promise)),
  ]);
  if (problems.length > 0) throw new GeneratedCodeIsWrong(problems);
  return [...code, ...diagrams].sort((one, other) => (one.path < other.path ? -1 : 1));
}

/**
 * Generates code without formatting and type-checking it, which is several times as fast. Throws
 * ChartRefused.
 */
export async function translate(
  source: SpecSource,
  emitters: readonly Emitter[] = [],
): Promise<readonly GeneratedFile[]> {
  return Promise.all(await emitAll(source, emitters));
}

async function emitAll(source: SpecSource, emitters: readonly Emitter[]): Promise<readonly Emitted[]> {
  const charts = await readCharts(source);
  const others = await Promise.all(emitters.map((emit) => emit(source, charts)));
  return [
    ...charts.flatMap(emitChart),
    ...emitShared(charts),
    emitChartDigests(charts),
    emitTransitions(charts),
    ...others.flat(),
  ];
}

/** Reads and checks all machines. Throws ChartRefused if one has an error. */
async function readCharts(source: SpecSource): Promise<readonly Chart[]> {
  const refusals = new Refusals();
  const charts: ReadChart[] = [];
  const whole = new Set<ReadChart>();
  checkRuleNames(source, refusals);
  checkModuleState(source, refusals);
  for (const file of source.machineFiles) {
    const before = refusals.all.length;
    const syntax = new ChartSyntax(source, file);
    checkStateNames(syntax, refusals);
    // Do not load a machine with invalid state names, because XState would report only follow-up errors.
    if (refusals.all.length > before) continue;
    const machine = await loadMachine(source, syntax, refusals);
    if (machine === undefined) continue;
    const read = readChart(source, syntax, machine, refusals);
    if (read === undefined) continue;
    // If a branch could not be read, the completeness check would report its cases as unhandled.
    if (refusals.all.length === before) whole.add(read);
    if (refuseSecondMachine(charts, read, refusals)) continue;
    charts.push(read);
  }
  linkCharts(charts, refusals.all.length === 0, refusals);
  for (const read of charts) await check(source, read, whole.has(read), refusals);
  const syntaxes = charts.map(({ syntax }) => syntax);
  refuseLateBindings(source, syntaxes, refusals);
  refusals.throwIfAny();
  return charts.map(({ chart }) => chart);
}

/** Refuses a duplicate machine id, because the id names the output folder. Returns true if it refused. */
function refuseSecondMachine(charts: readonly ReadChart[], read: ReadChart, refusals: Refusals): boolean {
  const { name } = read.chart;
  const other = charts.find(({ chart }) => chart.name === name);
  if (other === undefined) return false;
  const problem = `The machine in ${other.chart.source} also has the id '${name}'.`;
  refusals.add(read.syntax.location(['id']), problem, 'Choose another id.', { rank: 'cause' });
  return true;
}

async function check(source: SpecSource, read: ReadChart, isWhole: boolean, refusals: Refusals) {
  const { chart } = read;
  checkUsage(source, read, refusals);
  new BindingCheck(source, read.syntax, refusals).check();
  checkGeneratedNames(chart, refusals);
  checkSignatures(chart, refusals);
  checkGuards(source, chart, refusals);
  checkStates(read, refusals);
  if (read.hasAllPaths) refuseNestedFinalStates(chart, refusals);
  const timings = await timingsOf(source, read);
  checkTimers(read, timings, refusals);
  checkRuntimeAssumptions(read, timings, refusals);
  if (isWhole) checkCompleteness(chart, refusals);
  if (isWhole) checkSettling(chart, refusals);
  checkChild(source, read, refusals);
}

function emitChart(chart: Chart): readonly GeneratedFile[] {
  return [
    emitRole(chart),
    ...emitEnterExit(chart),
    ...emitHandlers(chart),
    emitDispatch(chart),
    ...emitSettle(chart),
    ...emitChildCommands(chart),
    ...emitConnect(chart),
    emitStep(chart),
    ...emitBranches(chart),
  ];
}

/**
 * Links child and parent charts. If `isWhole`, all machines could be read, so an unknown parent is an error.
 */
function linkCharts(read: readonly ReadChart[], isWhole: boolean, refusals: Refusals): void {
  const byName = new Map(read.map(({ chart }) => [chart.name, chart]));
  for (const { chart, syntax } of read) {
    if (chart.childOf === undefined) continue;
    const location = syntax.location(['meta', 'childOf']);
    const parent = byName.get(chart.childOf.parent);
    if (parent === undefined) {
      if (isWhole) refuseUnknownParent(chart, byName, { location, refusals });
    } else if (parent.childOf !== undefined || parent === chart) {
      const problem = `The parent '${parent.name}' is itself a child of another machine.`;
      refusals.add(
        location,
        problem,
        'Make both machines children of the same parent: a child cannot have children.',
      );
    } else {
      chart.parent = parent;
      parent.children = [...parent.children, chart];
    }
  }
}

function refuseUnknownParent(
  chart: Chart,
  byName: ReadonlyMap<string, Chart>,
  { location, refusals }: { readonly location: string; readonly refusals: Refusals },
): void {
  const others = [...byName.values()].filter((each) => each !== chart && each.childOf === undefined);
  const known = others.map(({ name }) => name).join(', ') || 'there is none yet';
  const problem = `meta.childOf names the parent '${chart.childOf?.parent}', but there is no machine with this id.`;
  refusals.add(location, problem, `Use the id of another machine: ${known}.`);
}

/**
 * The generated code of child machines does the same as XState, in the same order, on every edge of a bounded
 * graph.
 */

import { afterAll, beforeAll, expect, it } from 'vitest';
import { emitCharts } from '../../../tools/generate/chart/emit-chart.ts';
import { generate } from '../../../tools/generate/generate.ts';
import type { BranchTable } from '../../../tools/lib/chart/branch-table.ts';
import { timerKey } from '../../../tools/lib/chart/child-and-timer-names.ts';
import { branchesTaken, recordEffectCalls } from '../../../tools/lib/chart/effect-call.ts';
import type { Edge } from '../../../tools/paths/lockstep.ts';
import { compareEdges } from '../../spec/model/compare-steps.ts';
import type { SwitchboardEffects } from './machines/switchboard/spec/effects.ts';
import type { SwitchboardEvent } from './machines/switchboard/spec/events.ts';
import type { SwitchboardState } from './machines/switchboard/spec/state.ts';
import { SpecFixture } from './spec-fixture.ts';
import { bounds, type LoadedSwitchboard, loadSwitchboard } from './switchboard.ts';

const fixture = SpecFixture.withMachine('switchboard');
let switchboard: LoadedSwitchboard;
beforeAll(async () => {
  await fixture.generate();
  switchboard = await loadSwitchboard(fixture);
});
afterAll(() => fixture.remove());

it('does on every edge of a bounded graph what the machines of XState do', () => {
  const { model, lockstep } = switchboard;
  const seen = new Seen();
  const compareEdge = (edge: Edge<null>) => lockstep.compareEdge(seen.note(edge));

  const difference = compareEdges({ compareEdge }, { model, bounds });

  expect(difference).toBeNull();
  expect(seen.edges).toBeGreaterThan(10_000);
  expect(sorted(seen.branches)).toEqual(numbersOf(model.table));
  expect(sorted(seen.branchesOfLines)).toEqual(numbersOf(model.table.child('line')));
  expect([...seen.timers].sort()).toEqual([
    ...['a', 'b', 'c'].map((id) => `patience/${id}`),
    ...['a', 'b', 'c'].map((id) => `ring/${id}`),
    'shift',
  ]);
});

interface Fault {
  readonly title: string;
  readonly path: string;
  readonly text: string;
  readonly fault: string;
}

const faults: readonly Fault[] = [
  {
    title: 'cancels the timer of the parent for that of a child',
    path: 'generated/line/enter-exit.ts',
    text: "effects.cancelTimer('ring', line.id);",
    fault: "effects.cancelTimer('ring');",
  },
  {
    title: 'changes the role of a child before the state is entered',
    path: 'generated/line/talking.ts',
    text: 'exitTalking(line, effects, switchboard);',
    fault: "line.role = 'idle'; exitTalking(line, effects, switchboard);",
  },
  {
    title: 'closes a child without leaving its states',
    path: 'generated/line/commands.ts',
    text: 'leave(child, this.effects, this.parent);',
    fault: '',
  },
  {
    title: 'enters the states of a child before its parent holds it',
    path: 'generated/line/commands.ts',
    text: 'children.set(id, child);\n    enter(child, this.effects, this.parent);',
    fault: 'enter(child, this.effects, this.parent); children.set(id, child);',
  },
  {
    title: 'takes the first eventless branch of a child only',
    path: 'generated/line/step.ts',
    text: "while (settleOnce(line, effects, switchboard) === 'changed')",
    fault: "if (settleOnce(line, effects, switchboard) === 'changed')",
  },
  {
    title: 'tells a branch of a child for one of the parent',
    path: 'generated/line/talking.ts',
    text: "effects.took('line', line.id, ",
    fault: 'effects.took(',
  },
];

it.each(faults)('sees it when generated code $title', async ({ path, text, fault }) => {
  const other = fixture.copy();
  other.plant(path, text, fault);

  const { model, lockstep } = await loadSwitchboard(other);
  const difference = compareEdges(lockstep, { model, bounds });
  other.remove();

  expect(difference).not.toBeNull();
});

it('draws a picture and writes a table of each machine, the parent before its children', async () => {
  const files = await generate(fixture.root, [async ({ root }, charts) => emitCharts(root, charts)]);

  const paths = files.map(({ path }) => path);
  expect(paths).toEqual(expect.arrayContaining(['line.svg', 'switchboard.svg', 'line/commands.ts']));
  const table = files.find(({ path }) => path === 'transitions.md')?.text ?? '';
  expect([...table.matchAll(/^## .*$/gm)].map(([title]) => title)).toEqual(['## switchboard', '## line']);
  expect(table).toContain('One for each id in `lines` of switchboard; its address ends in `line:<id>`.');
});

it('keeps the children of two parents apart that share their effects', async () => {
  const { start, step } = await loadCode();
  const notes: string[] = [];
  const effects = recordEffectCalls(({ type, given }) => notes.push(`${type} ${given.join('/')}`));
  const one = start({ lines: new Map(), log: [] }, effects);
  const other = start({ lines: new Map(), log: [] }, effects);

  step(one, { type: 'ShiftBegun' }, effects);
  step(other, { type: 'ShiftBegun' }, effects);
  step(one, { type: 'LineCut', id: 'a' }, effects);

  expect([...one.lines.keys()]).toEqual(['b']);
  expect([...other.lines.keys()]).toEqual(['a', 'b']);
});

it('stops a parent that gives an order to a child that is not there, and says which', async () => {
  const { connect, start } = await loadCode();
  const effects = recordEffectCalls(() => {});
  const { lines } = connect(start({ lines: new Map(), log: [] }, effects), effects);
  lines.open('a', { rings: 0, words: [] });

  expect(() => lines.open('a', { rings: 0, words: [] })).toThrow('Cannot open line a: it is open already.');
  expect(() => lines.tell('z', { type: 'Called' })).toThrow(
    'Cannot tell line z: there is none under this id. The rules of the parent must check its children',
  );
  expect(() => lines.close('z')).toThrow('Cannot close line z');
  expect(() => lines.expire('z', 'ring')).not.toThrow();
});

interface Code {
  start(state: SwitchboardState, effects: object): SwitchboardState;
  step(live: SwitchboardState, event: SwitchboardEvent, effects: object): void;
  connect(live: SwitchboardState, effects: object): SwitchboardEffects;
}

async function loadCode(): Promise<Code> {
  const step = await fixture.load('generated/switchboard/step.ts');
  return { ...step, ...(await fixture.load('generated/switchboard/connect.ts')) } as unknown as Code;
}

/** The branches that the edges have taken. */
class Seen {
  edges = 0;
  readonly branches = new Set<number>();
  readonly branchesOfLines = new Set<number>();
  readonly timers = new Set<string>();

  note(edge: Edge<null>): Edge<null> {
    const { trace } = edge.after;
    this.edges += 1;
    for (const number of branchesTaken(trace)) this.branches.add(number);
    for (const number of branchesTaken(trace, 'line')) this.branchesOfLines.add(number);
    for (const { type, given } of trace) if (type === 'startTimer') this.timers.add(timerKey(given));
    return edge;
  }
}

function numbersOf(table: BranchTable | undefined): readonly number[] {
  return sorted(table?.branches.map(({ number }) => number) ?? []);
}

function sorted(numbers: Iterable<number>): readonly number[] {
  return [...numbers].sort((one, other) => one - other);
}

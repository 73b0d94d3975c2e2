/** Reads one ordinary chart: its states from XState, its code and types from the source text. */

import type { AnyStateMachine } from 'xstate';
import { type AnyChart, endsChart, lineage, listsFor } from '../../generate/chart.ts';
import { ChartSyntax } from '../../generate/chart-syntax.ts';
import { checkStateNames } from '../../generate/check/check-names.ts';
import { checkSettling } from '../../generate/check/settling.ts';
import { refuseUnknownEvents } from '../../generate/check/states.ts';
import { pascal } from '../../generate/emit/names.ts';
import { initialPlan } from '../../generate/exits-and-entries.ts';
import { loadMachine } from '../../generate/load-machine.ts';
import { StateReader } from '../../generate/read-states.ts';
import type { Refusals } from '../../generate/refusal.ts';
import type { SourceFile } from '../../generate/spec-source.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import { LOCALS } from './body.ts';
import { checkDelays, checkHistories, checkInvocations, checkReadable } from './check-states.ts';
import { refuseFactory, refuseOtherVersion } from './check-version.ts';
import { camel, identifier, isReserved, type ProjectChart } from './project-chart.ts';
import type { ProjectSource } from './project-source.ts';
import { ChartCode } from './read-code.ts';
import { type DeclaredEvents, declaredEvents } from './types-in-setup.ts';
import { isUnusualHistory } from './unusual-history.ts';

/** Returns undefined if the chart has errors that prevent all further checks. */
export async function readProjectChart(
  source: ProjectSource,
  file: SourceFile,
  refusals: Refusals,
): Promise<ProjectChart | undefined> {
  if (refuseOtherVersion(source, file, refusals) || refuseFactory(source, file, refusals)) return undefined;
  const syntax = new ChartSyntax(source, file);
  const before = refusals.all.length;
  checkStateNames(syntax, refusals);
  if (refusals.all.length > before) return undefined;
  const machine = await loadMachine(source, syntax, refusals);
  if (machine === undefined) return undefined;
  const code = new ChartCode(syntax, machine);
  const reader = new StateReader(machine, syntax, refusals, code);
  const root = reader.read();
  const name = camel(file.getBaseNameWithoutExtension().replace(/\.machine$/, ''));
  const declared = declaredEvents(syntax);
  const events = eventsOf(reader, declared);
  const undeclared = declared.areAll ? events.filter((event) => !declared.names.includes(event)) : [];
  const chart: AnyChart = {
    name,
    source: source.pathOf(file),
    root,
    states: reader.states,
    branches: reader.branches,
    events: events.map((event) => ({ name: event })),
    delays: new Map(Object.entries(machine.implementations.delays).filter(hasLength)),
    exclusions: { exclusive: [], atMostOne: [], implies: [] },
    eventUnion: { name: 'the type of the events', file: source.pathOf(file) },
    ignoring: code.ignoring,
    children: [],
  };
  const isWhole = refusals.all.length === before;
  const variable = await nameOf(source, file, machine);
  const read = { chart, machine, syntax, code, nodes: reader.nodes };
  checkInvocations(read, refusals);
  checkDelays(read, refusals);
  checkReadable(read, refusals);
  checkHistories(read, refusals);
  if (source.isProtocol && undeclared.length > 0)
    refuseUnknownEvents({ ...chart, events: declared.names.map((event) => ({ name: event })) }, refusals);
  const isTable = needsTable(chart, machine);
  if (isWhole && !isTable) checkSettling(chart, refusals);
  const handled = chart.branches.flatMap(({ trigger }) => (trigger.kind === 'on' ? [trigger.event] : []));
  const results = handled.filter((event) => event.startsWith('xstate.'));
  return {
    ...read,
    isTable,
    undeclared,
    hasStringEvents: declared.areStrings && undeclared.length === 0,
    variable: variable || name,
    parameter: isReserved(name) || LOCALS.some((local) => local === name) ? `${name}State` : identifier(name),
    type: pascal(identifier(name)),
    results: [...new Set([...results, ...(isTable ? [] : noticedDoneEvents(read))])],
    remembered: [...new Set(chart.branches.flatMap((branch) => branch.remembered?.state ?? []))],
  };
}

/** True if the chart has a feature that only the interpreter in parallel.ts implements. */
function needsTable(chart: AnyChart, machine: AnyStateMachine): boolean {
  const endsAtStart = endsChart(initialPlan(chart.root).leaf) && machine.config.output !== undefined;
  return (
    chart.states.some(({ kind }) => kind === 'parallel') ||
    hasSharedTimers(chart) ||
    nodesOf(machine.root).some((node) => isUnusualHistory(node, chart)) ||
    endsAtStart
  );
}

/**
 * The done events that matter even without `onDone`: a wildcard matches them, or they make XState take a
 * targetless eventless transition once more.
 */
function noticedDoneEvents({ chart, nodes }: Pick<ProjectChart, 'chart' | 'nodes'>): readonly string[] {
  const repeats = chart.branches.some(({ trigger, target }) => trigger.kind === 'always' && !target);
  return chart.states
    .filter((state) => state.kind === 'final' && !endsChart(state))
    .map((state) => `xstate.done.state.${nodes.get(state)?.parent?.id}`)
    .filter(
      (event) => repeats || chart.states.some((state) => listsFor(state, { kind: 'on', event }).length > 0),
    );
}

/** True if a state has a timer of the same name as one of its ancestors. */
const hasSharedTimers = ({ states }: AnyChart) =>
  states.some((state) =>
    state.timers.some((timer) =>
      lineage(state).some((outer) => outer !== state && outer.timers.includes(timer)),
    ),
  );

const hasLength = (delay: [string, unknown]): delay is [string, number] => typeof delay[1] !== 'function';

/**
 * The names of all events: first those that the chart handles, in order, and then the other declared ones. A
 * chart can also handle events that its event type does not include.
 */
function eventsOf(reader: StateReader, { names }: DeclaredEvents): readonly string[] {
  const mentioned = reader.branches.flatMap(({ trigger }) => (trigger.kind === 'on' ? [trigger.event] : []));
  return [...new Set([...mentioned.filter((event) => !/\*$|^xstate\./.test(event)), ...[...names].sort()])];
}

/** The name of the constant that holds the machine. */
async function nameOf(source: ProjectSource, file: SourceFile, machine: AnyStateMachine) {
  const exported = Object.entries(await source.load(file));
  return exported.find(([name, value]) => value === machine && name !== 'default')?.[0];
}

/** Explains why a machine file could not be loaded: a state does not exist, or a module threw an error. */

import { realpathSync } from 'node:fs';
import { join, relative } from 'node:path';
import { closestName } from '../../../runtime/base/closest-name.ts';
import { keysOfState } from '../../lib/chart/state-nodes.ts';
import { framesOf } from '../../lib/stack-frames.ts';
import type { ChartSyntax } from '../chart-syntax.ts';
import { type Refusal, sameAt } from '../refusal.ts';
import type { ChartSource, Node, SourceFile } from '../spec-source.ts';
import { isTypo } from './suggestions.ts';

interface Failure {
  readonly source: ChartSource;
  readonly syntax: ChartSyntax;
  /** The id of the state with the wrong transition; undefined if XState does not name it. */
  readonly from: string | undefined;
}

/** `first` and `second` are the names that the pattern captures from XState's message. */
type Explain = (failure: Failure, first: string, second: string) => Refusal | null;

/** Patterns for XState's error messages, each with the function that explains the error. */
const explanations: readonly (readonly [pattern: RegExp, explain: Explain])[] = [
  [/No initial state specified for compound state node "#([^"]+)".*initial: "([^"]+)"/, explainInitial],
  [/Child state node '#([^']+)' does not exist on machine '([^']+)'/, explainId],
  [/Invalid target: "([^"]+)" is not a valid target from the root node/, explainTargetOfRoot],
  // Only XState's development build, which the tests use, throws this error.
  [/State "([^"]+)" has declared `(cond)`/, explainOldName],
  [/Child state '([^']+)' does not exist on '([^']+)'/, explainMissing],
  [/Initial state node "([^"]+)" not found on parent state node #?([\w.]+)/, explainMissing],
  [/Unable to retrieve child state '([^']+)' from '([^']+)'/, explainMissing],
];

export function refuseState(source: ChartSource, syntax: ChartSyntax, message: string): Refusal | null {
  const [, from] = /state node '([^']+)'/.exec(message) ?? [];
  for (const [pattern, explain] of explanations) {
    const [found, first = '', second = ''] = pattern.exec(message) ?? [];
    if (found !== undefined) return explain({ source, syntax, from }, first, second);
  }
  return null;
}

function explainMissing({ source, syntax, from }: Failure, name: string, parent: string): Refusal {
  const [first, ...others] = mentions(source, name, ownLines(source, syntax, from ?? parent));
  const fix = fixFor(syntax, name, { from: from ?? parent, parent });
  const also = sameAt(
    '',
    others.map((location) => ({ location })),
  );
  return {
    location: first ?? syntax.location(pathOf(parent)),
    problem: `There is no state '${name}' in '${parent}'.`,
    fix: `${fix}${also}`,
  };
}

/** `from` is the state with the transition, and `parent` the state in which XState looks for the name. */
function fixFor(
  syntax: ChartSyntax,
  name: string,
  { from, parent }: { from: string; parent: string },
): string {
  const statesIn = (id: string) => syntax.keys([...pathOf(id), 'states']);
  if (statesIn(from).includes(name)) return `Write '.${name}': the state is inside '${from}'.`;
  if (name === parent.split('.')[0]) return `Write '#${name}': this is the id of the machine.`;
  const known = statesIn(parent);
  if (known.length === 0) return `'${parent}' has no substates. Write '${name}' for a sibling state.`;
  const suggestion = closestName(name, known);
  const instead =
    suggestion === null ? `Use one of: ${known.join(', ')}` : `Did you mean '${suggestion}'? Write that`;
  return `${instead}, or add the state to '${parent}'.`;
}

function explainTargetOfRoot({ source, syntax }: Failure, name: string): Refusal {
  const [location = syntax.location([])] = mentions(source, name, ownLines(source, syntax, ''));
  const problem = `The target '${name}' of the root is not one of its states.`;
  return { location, problem, fix: `Write '.${name}': the root has no siblings.` };
}

function explainId({ source, syntax, from = '' }: Failure, id: string, machine: string): Refusal {
  const [location = syntax.location(pathOf(from))] = mentions(
    source,
    `#${id}`,
    ownLines(source, syntax, from),
  );
  return {
    location,
    problem: `No state has the id '#${id}'.`,
    fix: `Write the path from the root, such as '#${machine}.…', or the name of a sibling state.`,
  };
}

/** `initial` is missing or misspelt. */
function explainInitial({ syntax }: Failure, id: string, first: string): Refusal {
  const path = pathOf(id);
  const misspelt = syntax
    .keys(path)
    .find((key) => key !== 'initial' && isTypo(key, closestName(key, ['initial'])));
  if (misspelt !== undefined) return misnamed(syntax.location([...path, misspelt]), misspelt, 'initial');
  const problem = `'${id}' has no initial state.`;
  return { location: syntax.location([...path, 'states']), problem, fix: `Add \`initial: '${first}'\`.` };
}

function explainOldName({ source, syntax }: Failure, state: string, name: string): Refusal | null {
  const line = ownLines(source, syntax, state).find(({ text }) => text.includes(`${name}:`));
  return line === undefined ? null : misnamed(line.location, name, 'guard');
}

function misnamed(location: string, name: string, suggestion: string): Refusal {
  return { location, problem: `'${name}' has no meaning here.`, fix: `Did you mean '${suggestion}'?` };
}

/** The innermost line of the specification in the stack of an error. */
export function locationInStack(source: ChartSource, error: unknown): string | null {
  const roots = [source.root, realpathSync(source.root)];
  for (const { path, line } of framesOf(error)) {
    const root = roots.find((each) => path.startsWith(join(each, 'spec/')));
    if (root !== undefined) return `${relative(root, path).replaceAll('\\', '/')}:${line}`;
  }
  return null;
}

interface Line {
  readonly text: string;
  readonly location: string;
}

/** Converts a state id to its path of keys in the chart: ['states', 'leader'] for 'server.leader'. */
export function pathOf(id: string): readonly string[] {
  return keysOfState({ path: id.split('.').slice(1) });
}

/** The lines with the transitions of a state, excluding those of its substates. */
function ownLines(source: ChartSource, syntax: ChartSyntax, id: string): readonly Line[] {
  const found = ['initial', 'always', 'after', 'on'].map((key) => syntax.find([...pathOf(id), key])?.value);
  return found.flatMap((node) => (node === undefined ? [] : linesAt(source, node)));
}

/**
 * The locations of the lines in `own` that mention the state `name`. If there are none, falls back to all
 * lines of the charts with a quoted path that contains the state.
 */
function mentions(source: ChartSource, name: string, own: readonly Line[]): readonly string[] {
  const last = name.split('.').at(-1) ?? name;
  const exact = new RegExp(`['"\`]${name.replace(/[^\w]/g, '\\$&')}(?:\\.[\\w.]*)?['"\`]`);
  const quoted = new RegExp(`['"\`](?:[#\\w.]*\\.)?${last.replace(/[^\w]/g, '\\$&')}(?:\\.[\\w.]*)?['"\`]`);
  const near = own.filter(({ text }) => exact.test(text));
  const all = source.chartFiles.flatMap((file) => linesOf(source, file));
  return (near.length > 0 ? near : all.filter(({ text }) => quoted.test(text))).map(
    ({ location }) => location,
  );
}

function linesAt(source: ChartSource, node: Node): readonly Line[] {
  return linesOf(source, node.getSourceFile()).slice(node.getStartLineNumber() - 1, node.getEndLineNumber());
}

function linesOf(source: ChartSource, file: SourceFile): readonly Line[] {
  const lines = file.getFullText().split('\n');
  return lines.map((text, position) => ({ text, location: `${source.pathOf(file)}:${position + 1}` }));
}

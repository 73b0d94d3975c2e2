/** Checks names in the source code, because later stages would silently drop or confuse them. */

import { getOrInsert } from '../../lib/cache.ts';
import { type Chart, titleOf, triggerText } from '../chart.ts';
import type { ChartSyntax } from '../chart-syntax.ts';
import { positionAt, type Sources } from '../diagnostics/spec-sources.ts';
import { namesOf } from '../emit/names.ts';
import type { Refusals } from '../refusal.ts';
import { Node, type SpecSource } from '../spec-source.ts';

export const fixForName =
  'Choose a name that begins with a lower-case letter and has only letters and digits.';

/** Charts refer to rules by name, so two rules must not have the same name. */
export function checkRuleNames(source: SpecSource, refusals: Refusals): void {
  const known = source.rules;
  for (const rule of source.exportedRules) {
    const name = rule.getName() ?? '';
    const first = known.get(name);
    if (first === undefined || first === rule) continue;
    const problem = `The rule '${name}' is exported here and at ${source.location(first)}.`;
    refusals.add(
      source.location(rule),
      problem,
      'Rename one of them: a chart refers to a rule by its name alone.',
    );
  }
}

/** Names become parts of function names, in which 'operator.stepDown' and 'OperatorStepDown' are the same. */
export function checkGeneratedNames(chart: Chart, refusals: Refusals): void {
  const names = namesOf(chart);
  const owners = new Map<string, string>();
  const claim = (name: string, owner: string, location: string) => {
    const first = getOrInsert(owners, name, () => owner);
    if (first === owner) return;
    const problem = `'${owner}' and '${first}' would have the same name in the generated code: ${name}.`;
    refusals.add(location, problem, 'Rename one of them.', { topic: name });
  };
  for (const state of chart.states) {
    claim(names.enter(state).name, titleOf(chart, state), state.location);
    for (const { trigger, location } of state.lists) {
      claim(names.dispatcher(trigger).name, triggerText(trigger), location);
      // XState joins the names of a timer and of its state with a dot.
      if (trigger.kind === 'after' && !/^(?:[A-Za-z]\w*|[\d.]+)$/.test(trigger.timer))
        refusals.add(location, `'${trigger.timer}' cannot be the name of a timer.`, fixForName);
    }
  }
}

/**
 * Checks the names of states, and that states and transitions have usable values. It must run before XState
 * loads the machine, because XState reads a dot as a path separator, never sees a `__proto__` key, and throws
 * if a state or a transition is not an object.
 */
export function checkStateNames(syntax: ChartSyntax, refusals: Refusals): void {
  checkBelow([]);

  function checkBelow(path: readonly string[]): void {
    for (const key of ['on', 'after'])
      for (const trigger of syntax.keys([...path, key]))
        refuseNonObject([...path, key, trigger], "ignore('why')");
    for (const key of syntax.keys([...path, 'states'])) {
      const child = [...path, 'states', key];
      const problem = problemOf(key);
      if (problem !== null) refusals.add(syntax.location(child), problem, fixForName);
      else if (!refuseNonObject(child, '{}')) checkBelow(child);
    }
  }

  /** Returns true if the value is refused: a transition that is null, or a state that is not an object. */
  function refuseNonObject(path: readonly string[], instead: string): boolean {
    const value = syntax.find(path)?.value;
    const isState = path.at(-2) === 'states';
    if (value === undefined || !(isState ? isPlain(value) : Node.isNullLiteral(value))) return false;
    const name = path.at(-1) ?? '';
    const problem = `The ${isState ? 'state' : 'transition'} '${name}' is ${value.getText()}.`;
    refusals.add(syntax.location(path), problem, `Write \`${name}: ${instead}\`, or delete it.`, {
      rank: 'cause',
    });
    return true;
  }
}

const isPlain = (value: Node) =>
  Node.isNullLiteral(value) ||
  Node.isStringLiteral(value) ||
  Node.isNumericLiteral(value) ||
  Node.isArrayLiteralExpression(value);

function problemOf(key: string): string | null {
  if (key === '__proto__') {
    return "A state cannot be called '__proto__': in JavaScript this key sets the prototype of `states`.";
  }
  if (!key.includes('.')) return null;
  return `The state '${key}' has a dot in its name: XState reads the dot as the separator between a state and its child.`;
}

const eventDeclaration = /^export interface (\w+)[^{]*\{[^}]*?\breadonly type: '(?=([^']+)')/gm;

/**
 * Two events or messages must not have the same `type`. TypeScript accepts the declarations, and reports
 * errors only where they are used.
 */
export function checkEventTypes(sources: Sources, refusals: Refusals): void {
  for (const [path, text] of sources) {
    const events = [...text.matchAll(eventDeclaration)].map(
      ({ 0: head, 1: name = '', 2: type = '', index }) => ({
        name,
        type,
        at: index + head.length,
      }),
    );
    for (const { name, type, at } of events) {
      const other = events.find((each) => each.type === type && each.name !== name);
      // Report only one of the two events. The one that is named after the type is assumed to be correct; if
      // neither is, the one that is declared first.
      if (other === undefined || name === type || (other.name !== type && at < other.at)) continue;
      const { location, column } = positionAt(path, text, at);
      const problem = `${name} and ${other.name} both have the type '${type}'.`;
      refusals.add(location, problem, `Write \`type: '${name}'\`.`, { column, rank: 'cause' });
    }
  }
}

/** The rules read `from` and `term` of any message, so TypeScript reports a missing one only in the rules. */
export function checkMessageFields(sources: Sources, refusals: Refusals): void {
  const path = 'spec/messages.ts';
  const text = sources.get(path) ?? '';
  const members = /^export type ServerMessage =([^;]*)/m.exec(text)?.[1]?.match(/\w+/g) ?? ([] as string[]);
  for (const { 1: name = '', 2: body = '', index } of text.matchAll(/interface (\w+) \{([\s\S]*?)^\}/gm))
    for (const [field, type] of Object.entries({ from: 'NodeId', term: 'Term' })) {
      if (!members.includes(name) || new RegExp(`\\b${field}\\s*:`).test(body)) continue;
      const { location, column } = positionAt(path, text, index + 'interface '.length);
      const problem = `${name} has no field '${field}', which every ServerMessage needs.`;
      refusals.add(location, problem, `Add \`readonly ${field}: ${type};\`.`, { column, rank: 'cause' });
    }
}

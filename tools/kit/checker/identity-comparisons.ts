/**
 * Finds the uses of `===` whose outcome the search cannot know. It compares states and events as data, and
 * keeps the identity of objects only within the state of one actor.
 */

import { ts } from 'ts-morph';
import type { OpenReason } from './input-bounds.ts';
import { analysisOf } from './outside-events.ts';
import type { SearchResult } from './search/search-system.ts';
import { type Syntax, unwrapped } from './source/follow-names.ts';
import { quote } from './source/parsed-project.ts';
import type { ComparedField } from './source/system-analysis.ts';
import { comparesSteps, type System } from './system.ts';

/** The objects that are stored under each name. The items of a list have the name of the list. */
type Fields = Map<string, Set<object>>;

export function reasonsAboutIdentity({ model: { graph } }: SearchResult): readonly OpenReason[] {
  const { equalityTests, identityTests } = analysisOf(graph.given);
  const results = graph.steps.list.map(({ result }) => result);
  const stored = fieldsIn(
    results.flatMap(({ after }) => [after, ...after.children].map(({ context }) => context)),
  );
  // An external event may carry the very object that the context holds, or an equal copy.
  const received = fieldsIn(results.flatMap(({ event }) => ('event' in event ? [event.event] : [])));
  const fixes = new Map<string, string>();
  for (const [field, node] of equalityTests) {
    const opaque = [...(stored.get(String(field)) ?? [])].find((value) => '$opaque' in value);
    if (opaque === undefined) continue;
    const problem = `${quote(node)} may compare ${opaque.$opaque}, which is not modelled.`;
    fixes.set(problem, 'Store a name or a number beside it, and compare that.');
  }
  const addIdentityTest = (node: ts.Node, objects: string) =>
    fixes.set(
      `${quote(node)} may compare ${objects} by identity, which is not modelled.`,
      'Compare ids, or the contents, as in JSON.stringify(one) === JSON.stringify(other).',
    );
  // A step that replaces an object with an equal one is skipped, so the search may never reach the test.
  const readsSeveral = graph.properties.readSeveralSnapshots || comparesSteps(graph.given);
  const hasNestedStates = results.some(({ after }) => isObject(after.value));
  for (const node of readsSeveral ? snapshotTestsIn(graph.given, hasNestedStates) : [])
    addIdentityTest(node, 'objects of two snapshots');
  for (const { node, fields, others, isWithLiteral, isInProperty } of identityTests) {
    const isWithStored = hasObject(others, stored);
    const isAcross = readsSeveral && isInProperty && isWithStored && hasObject(fields, stored);
    const isWithObject = isWithLiteral || isWithStored || hasObject(others, received);
    if (!isAcross && !(isWithObject && hasObject(fields, received))) continue;
    addIdentityTest(node, isAcross ? 'objects of two snapshots' : 'an object from an event');
  }
  return [...fixes].map(([problem, fix]) => ({ problem, fix }));
}

/** Comparisons of whole snapshots, contexts or nested state values. The data flow has only their fields. */
function snapshotTestsIn(given: System, hasNestedStates: boolean): readonly ts.Node[] {
  const { source, code } = analysisOf(given);
  const isWhole = (side: ts.Node) => {
    const path = pathOf(source.syntax, side);
    if (path.includes('context')) return path.at(-1) === 'context';
    const isValue = hasNestedStates && path.at(-1) === 'value';
    return Object.hasOwn(given.actors, path.at(isValue ? -2 : -1) ?? '');
  };
  return [...code.property]
    .filter(ts.isBinaryExpression)
    .filter(({ operatorToken }) => /^[!=]==?$/.test(operatorToken.getText()))
    .filter(({ left, right }) => isWhole(left) && isWhole(right));
}

/** The names of the fields through which a condition reaches a value, also by destructuring. */
function pathOf(syntax: Syntax, node: ts.Node): readonly string[] {
  if (ts.isPropertyAccessExpression(node)) return [...pathOf(syntax, node.expression), node.name.text];
  if (ts.isBindingElement(node))
    return [...pathOf(syntax, node.parent.parent), (node.propertyName ?? node.name).getText()];
  const defined = ts.isVariableDeclaration(node) ? node.initializer : unwrapped(node);
  const next = ts.isIdentifier(node) ? syntax.declarationOf(node) : defined;
  return next === undefined || next === node ? [] : pathOf(syntax, next);
}

function hasObject(compared: readonly ComparedField[], fields: Fields): boolean {
  return compared.some(({ name, compares }) =>
    [...(fields.get(name) ?? [])].some((value) => {
      const isOfItems = compares === 'items' || (compares === 'either' && isCollection(value));
      return !isOfItems || partsOf(value).some(isObject);
    }),
  );
}

function fieldsIn(values: readonly unknown[]): Fields {
  const fields: Fields = new Map();
  const add = (field: string, value: unknown) => {
    if (!isObject(value) || fields.get(field)?.has(value)) return;
    fields.set(field, (fields.get(field) ?? new Set()).add(value));
    if (isCollection(value)) for (const item of partsOf(value)) add(field, item);
    else for (const [name, part] of Object.entries(value)) add(name, part);
  };
  for (const value of values) add('', value);
  return fields;
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

const isCollection = (value: object) => Array.isArray(value) || value instanceof Set || value instanceof Map;

const partsOf = (value: object): readonly unknown[] =>
  value instanceof Map || value instanceof Set ? [...value.keys(), ...value.values()] : Object.values(value);

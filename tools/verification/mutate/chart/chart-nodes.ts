/** Finds the states and transitions of a chart in the syntax trees of its files. */

import { propertyOf, type Source, ts } from '../../bugs/syntax.ts';

export interface StateNode {
  /** The file that defines the state. */
  readonly source: Source;
  /** The path in the chart, such as 'follower.hearing'. '' for the machine itself. */
  readonly path: string;
  readonly object: ts.ObjectLiteralExpression;
}

export interface TransitionNode {
  readonly state: StateNode;
  /** Such as 'on PreVoteRequest', 'after electionTimeout' or 'always'. */
  readonly trigger: string;
  /** The index among the branches of this trigger. */
  readonly position: number;
  readonly branch: ts.Expression;
  /** The list of branches. Null if the only branch is written without brackets. */
  readonly list: ts.ArrayLiteralExpression | null;
  /** The property whose key is the trigger. `owner` is the object literal that contains this property. */
  readonly property: ts.PropertyAssignment;
  readonly owner: ts.ObjectLiteralExpression;
}

export interface ChartNodes {
  readonly id: string;
  readonly states: readonly StateNode[];
  readonly transitions: readonly TransitionNode[];
}

/** `sources` are the file that creates the machine, and the files that define its roles. */
export function chartNodesOf(sources: readonly Source[]): ChartNodes {
  const states = sources.flatMap(statesIn);
  const machine = states.find(({ path }) => path === '');
  const id = machine && propertyOf(machine.object, 'id')?.initializer;
  return {
    id: id !== undefined && ts.isStringLiteral(id) ? id.text : '(machine)',
    states,
    transitions: states.flatMap((state) => [...transitionsOf(state)]),
  };
}

function statesIn(source: Source): readonly StateNode[] {
  return source.tree.statements.filter(ts.isVariableStatement).flatMap((statement) =>
    statement.declarationList.declarations.flatMap((declaration) => {
      const found = configurationOf(declaration.initializer);
      if (found === null) return [];
      const path = found.call === 'createMachine' ? '' : declaration.name.getText();
      return [...statesBelow({ source, path, object: found.object })];
    }),
  );
}

function configurationOf(value: ts.Expression | undefined) {
  if (value === undefined || !ts.isCallExpression(value)) return null;
  const call = value.expression.getText().split('.').at(-1);
  const [object] = value.arguments;
  const isChart = call === 'createStateConfig' || call === 'createMachine';
  return isChart && object !== undefined && ts.isObjectLiteralExpression(object) ? { call, object } : null;
}

function* statesBelow(state: StateNode): Generator<StateNode> {
  yield state;
  const children = propertyOf(state.object, 'states')?.initializer;
  if (children === undefined || !ts.isObjectLiteralExpression(children)) return;
  for (const child of children.properties.filter(ts.isPropertyAssignment)) {
    if (!ts.isObjectLiteralExpression(child.initializer)) continue;
    const name = child.name.getText();
    yield* statesBelow({
      source: state.source,
      path: state.path === '' ? name : `${state.path}.${name}`,
      object: child.initializer,
    });
  }
}

function* transitionsOf(state: StateNode): Generator<TransitionNode> {
  for (const key of ['on', 'after'] as const) {
    const triggers = propertyOf(state.object, key)?.initializer;
    if (triggers === undefined || !ts.isObjectLiteralExpression(triggers)) continue;
    for (const property of triggers.properties.filter(ts.isPropertyAssignment)) {
      yield* branchesOf(state, { trigger: `${key} ${property.name.getText()}`, property, owner: triggers });
    }
  }
  const always = propertyOf(state.object, 'always');
  if (always !== undefined)
    yield* branchesOf(state, { trigger: 'always', property: always, owner: state.object });
}

function* branchesOf(
  state: StateNode,
  where: Pick<TransitionNode, 'trigger' | 'property' | 'owner'>,
): Generator<TransitionNode> {
  const value = where.property.initializer;
  const list = ts.isArrayLiteralExpression(value) ? value : null;
  const branches = list === null ? [value] : list.elements;
  for (const [position, branch] of branches.entries()) yield { state, ...where, position, branch, list };
}

/** The names of the guards and actions in a transition, an entry or an exit. */
export function rulesNamedIn(node: ts.Node): readonly string[] {
  return [...node.getText().matchAll(/'(\w+)'/g)].map(([, name]) => name as string);
}

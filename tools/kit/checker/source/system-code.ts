/** Collects the project's code that a system uses, by the role that it has in model checking. */

import { ts } from 'ts-morph';
import {
  calleeOf,
  descendantsOf,
  functionAround,
  isAssignment,
  isFunction,
  isMember,
  isWrapper,
  type Syntax,
  storing,
} from './follow-names.ts';

/**
 * 'step': charts, guards and assignments, which the model checker runs. 'effect': custom actions and
 * asynchronous logic, which it does not. 'property': the conditions of `never`, `agree` and `leadsTo`.
 */
export type Role = 'step' | 'effect' | 'property';

export interface SystemCode extends Readonly<Record<Role, ReadonlySet<ts.Node>>> {
  /** The functions that are custom actions. */
  readonly actions: ReadonlySet<ts.Node>;
}

export const asyncLogic = ['fromPromise', 'fromCallback', 'fromObservable', 'fromEventObservable'];

/** `calls` are calls of `system()`. */
export function codeOfSystem(syntax: Syntax, calls: readonly ts.CallExpression[]): SystemCode {
  const byRole = () => ({
    step: new Set<ts.Node>(),
    effect: new Set<ts.Node>(),
    property: new Set<ts.Node>(),
  });
  const [code, visited] = [byRole(), byRole()];
  const properties = new Set(
    calls.flatMap(({ arguments: [given] }) =>
      ['never', 'agree', 'leadsTo'].map((key) => syntax.partOf(given, key)),
    ),
  );
  function ownRoleOf(node: ts.Node, isAction: boolean): Role | undefined {
    if (properties.has(node)) return 'property';
    return (isAction && isFunction(node)) || asyncLogic.includes(calleeOf(node)) ? 'effect' : undefined;
  }
  /** Where a function would be a custom action, the same code has another role than elsewhere. */
  const visitedAsAction = new Set<ts.Node>();
  /** `isAction` is true in such places. */
  function visit(node: ts.Node, outer: Role, isAction: boolean): void {
    const role = ownRoleOf(node, isAction) ?? outer;
    const seen = isAction ? visitedAsAction : visited[role];
    if (seen.has(node) || isType(node)) return;
    seen.add(node);
    code[role].add(node);
    for (const each of codeNamedBy(syntax, node)) visit(each, role, isAction);
    if (isAction) for (const made of actionsMadeBy(syntax, node)) visit(made, role, true);
    const hasActions =
      role === 'step' && (isAction ? keepsActions(syntax, node) : listsActions(syntax, node));
    node.forEachChild((child) => visit(child, role, hasActions));
  }
  for (const call of calls) visit(call, 'step', false);
  return { ...code, actions: new Set([...visitedAsAction].filter(isFunction)) };
}

function codeNamedBy(syntax: Syntax, node: ts.Node): readonly ts.Node[] {
  const named = ts.isIdentifier(node) ? syntax.codeOf(node) : undefined;
  if (named === undefined) return [];
  return ts.isSourceFile(named) ? named.statements : [named, ...statementsThatFill(named)];
}

/** Those of a module that change one of its variables when it is loaded, such as `admins.push('root');`. */
function statementsThatFill(variable: ts.Node): readonly ts.Node[] {
  if (!ts.isVariableDeclaration(variable) || functionAround(variable) !== undefined) return [];
  const fills = (node: ts.Node) => {
    const isCall = storing.has(calleeOf(node));
    return (isCall || isAssignment(node)) && node.getFirstToken()?.getText() === variable.name.getText();
  };
  return variable
    .getSourceFile()
    .statements.filter((one) =>
      ts.isExpressionStatement(one)
        ? fills(one.expression)
        : ts.isIterationStatement(one, false) && descendantsOf(one).some(fills),
    );
}

const isType = (node: ts.Node) => ts.isTypeNode(node) && !ts.isExpressionWithTypeArguments(node);

/** What a call such as `notify('Saved')`, `createActions(api)` or `debounce(save)` may give as an action. */
function actionsMadeBy(syntax: Syntax, node: ts.Node): readonly ts.Node[] {
  if (!ts.isCallExpression(node)) return [];
  const results = syntax.resultsOf(node.expression);
  const isWrapping =
    /^(createAction|debounce|throttle|once)$/.test(calleeOf(node)) ||
    results.some((result) => isFunction(syntax.resolve(result)));
  return [...results, ...(isWrapping ? node.arguments.filter((one) => syntax.functionOf(one)) : [])];
}

function listsActions(syntax: Syntax, node: ts.Node): boolean {
  if (calleeOf(node) === 'enqueue') return true;
  if (!isMember(node) || calleeOf(node.parent.parent) === 'assign') return false;
  return ['actions', 'entry', 'exit'].includes(syntax.nameOf(node) ?? '');
}

/** False for `assign(…)` and for `{ type, params }`, whose functions the model checker does run. */
function keepsActions(syntax: Syntax, node: ts.Node): boolean {
  if (isMember(node)) return syntax.nameOf(node) !== 'params';
  return isWrapper(node) || !ts.isCallExpression(node);
}

/** The compiler takes the initializer of a variable for its value. This refuses code that changes it. */

import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { unwrapped } from '../../generate/machine-calls.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { type ChartSource, Node, type SourceFile, ts } from '../../generate/spec-source.ts';
import { getOrInsert } from '../../lib/cache.ts';
import { isFunction } from './chart-functions.ts';
import { scopeOf } from './copy-code.ts';

/** The methods that change an array, a Map or a Set. */
const mutators = /^(add|clear|copyWithin|delete|fill|pop|push|reverse|set|shift|sort|splice|unshift)$/;

const changesByFile = new WeakMap<SourceFile, ReadonlyMap<string, Node>>();

/** Call it after the chart was read. */
export function checkVariablesRead(source: ChartSource, syntax: ChartSyntax, refusals: Refusals): void {
  for (const variable of syntax.variablesRead)
    for (const file of new Set([syntax.file, variable.getSourceFile()]))
      refuseChange(source, file, variable.getName(), refusals);
}

/** Refuses code that changes a top-level variable while this file is loaded. */
export function refuseChange(source: ChartSource, file: SourceFile, name: string, refusals: Refusals): void {
  const change = getOrInsert(changesByFile, file, changesIn).get(name);
  if (change === undefined) return;
  const problem = `This code changes '${name}', but the compiler reads only its declaration.`;
  refusals.add(source.location(change), problem, `Give '${name}' its final value where it is declared.`);
}

function changesIn(file: SourceFile): ReadonlyMap<string, Node> {
  const changes = new Map<string, Node>();
  const called = new Set<Node>([file]);
  for (const code of called)
    code.forEachDescendant((node, traversal) => {
      // A callback of a statement, as in `keys.forEach(…);`, runs at once. The rules of a chart run later.
      const isCallback = () =>
        node.getFirstAncestor(Node.isStatement)?.isKind(ts.SyntaxKind.ExpressionStatement);
      if (Node.isFunctionDeclaration(node) || (isFunction(node) && !isCallback()))
        return void traversal.skip();
      const root = rootOf(targetOf(node));
      if (Node.isIdentifier(root) && scopeOf(root) === undefined) changes.set(root.getText(), node);
      const callee = Node.isCallExpression(node) ? node.getExpression().getText() : '';
      const helper = file.getFunction(callee) ?? file.getVariableDeclaration(callee)?.getInitializer();
      if (helper !== undefined) called.add(helper);
    });
  return changes;
}

/** What an assignment or a call of a built-in function changes. */
function targetOf(node: Node): Node | undefined {
  if (Node.isDeleteExpression(node)) return node.getExpression();
  if (Node.isCallExpression(node)) {
    const callee = node.getExpression();
    if (callee.getText() === 'Object.assign') return node.getArguments()[0];
    return Node.isPropertyAccessExpression(callee) && mutators.test(callee.getName()) ? callee : undefined;
  }
  if (!Node.isBinaryExpression(node)) return undefined;
  const operator = node.getOperatorToken().getKind();
  const assigns = operator >= ts.SyntaxKind.FirstAssignment && operator <= ts.SyntaxKind.LastAssignment;
  return assigns ? node.getLeft() : undefined;
}

/** `guards` for `guards.isOpen`. */
function rootOf(written: Node | undefined): Node | undefined {
  const node = written && unwrapped(written);
  const isMember = Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node);
  return isMember ? rootOf(node.getExpression()) : node;
}

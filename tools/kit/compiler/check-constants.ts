/** The compiler takes the initializer of a variable for its value. This checks that it still is. */

import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { unwrapped } from '../../generate/machine-calls.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { type ChartSource, Node, ts } from '../../generate/spec-source.ts';

/** Call it after the chart was read. It looks only at code that runs while a file is loaded. */
export function checkConstants(source: ChartSource, syntax: ChartSyntax, refusals: Refusals): void {
  const variables = syntax.variablesRead;
  for (const file of new Set([syntax.file, ...variables.map((each) => each.getSourceFile())]))
    file.forEachDescendant((node, traversal) => {
      if (ts.isFunctionLike(node.compilerNode)) return traversal.skip();
      const target = targetOf(node);
      const name = target && rootOf(target).getText();
      if (!variables.some((each) => each.getName() === name)) return;
      const problem = `This code changes '${name}', but the compiler reads only its declaration.`;
      refusals.add(source.location(node), problem, `Give '${name}' its final value where it is declared.`);
    });
}

/** What an assignment, `delete` or `Object.assign` changes. */
function targetOf(node: Node): Node | undefined {
  if (Node.isDeleteExpression(node)) return node.getExpression();
  if (Node.isCallExpression(node) && node.getExpression().getText() === 'Object.assign')
    return node.getArguments()[0];
  if (!Node.isBinaryExpression(node)) return undefined;
  const operator = node.getOperatorToken().getKind();
  const assigns = operator >= ts.SyntaxKind.FirstAssignment && operator <= ts.SyntaxKind.LastAssignment;
  return assigns ? node.getLeft() : undefined;
}

/** `guards` for `guards.isOpen`. */
function rootOf(written: Node): Node {
  const node = unwrapped(written);
  const isMember = Node.isPropertyAccessExpression(node) || Node.isElementAccessExpression(node);
  return isMember ? rootOf(node.getExpression()) : node;
}

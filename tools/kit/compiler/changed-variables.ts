/** The compiler takes the initializer of a variable for its value. This refuses code that changes it. */

import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import { unwrapped } from '../../generate/machine-calls.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { type ChartSource, Node, type SourceFile, ts } from '../../generate/spec-source.ts';
import { getOrInsert } from '../../lib/cache.ts';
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

/** Refuses a top-level statement that changes a variable, itself or in a function that it calls. */
export function refuseChange(source: ChartSource, file: SourceFile, name: string, refusals: Refusals): void {
  const change = getOrInsert(changesByFile, file, changesIn).get(name);
  if (change === undefined) return;
  const problem = `This code changes '${name}', but the compiler reads only its declaration.`;
  refusals.add(source.location(change), problem, `Give '${name}' its final value where it is declared.`);
}

function changesIn(file: SourceFile): ReadonlyMap<string, Node> {
  const changes = new Map<string, Node>();
  // Declarations are left out: most functions in them are rules, which do not run while the file is loaded.
  const isDeclaration = (statement: Node) =>
    Node.isExportable(statement) || Node.isExportAssignment(statement);
  const running = new Set<Node>(file.getStatements().filter((statement) => !isDeclaration(statement)));
  for (const code of running)
    code.forEachDescendant((node) => {
      const root = rootOf(targetOf(node));
      if (Node.isIdentifier(root) && scopeOf(root) === undefined) changes.set(root.getText(), node);
      const callee = Node.isCallExpression(node) ? node.getExpression().getText() : '';
      const helper = file.getFunction(callee) ?? file.getVariableDeclaration(callee)?.getInitializer();
      if (helper !== undefined) running.add(helper);
    });
  return changes;
}

/** What an assignment or a call of a built-in function changes. */
function targetOf(node: Node): Node | undefined {
  if (Node.isDeleteExpression(node)) return node.getExpression();
  if (Node.isCallExpression(node)) {
    const callee = node.getExpression();
    if (callee.getText() === 'Object.assign') return node.getArguments()[0];
    // An immutable value may have such a method too, as in `const total = price.add(tax)`.
    const isForEffect =
      Node.isExpressionStatement(node.getParent()) || Node.isArrowFunction(node.getParent());
    const isMutator = Node.isPropertyAccessExpression(callee) && mutators.test(callee.getName());
    return isMutator && isForEffect ? callee : undefined;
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

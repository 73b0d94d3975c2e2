/**
 * A copy of a file differs from it in two ways: it has another location, and classes and variables of its
 * own. The latter matters if a test, a computed import or another package loads the original.
 */

import { unwrapped } from '../../../generate/machine-calls.ts';
import { Node, type SourceFile, ts } from '../../../generate/spec-source.ts';
import type { ProjectChart } from '../project-chart.ts';

interface Obstacle {
  readonly node: Node;
  readonly problem: string;
}

export function obstaclesIn(
  files: readonly SourceFile[],
  charts: readonly ProjectChart[],
): readonly Obstacle[] {
  const all = files.flatMap((file) => file.getDescendants());
  const located = all.filter(dependsOnLocation).map((node) => ({
    node,
    problem: `\`${node.getParent()?.getText().split('\n')[0]}\` would refer to generated/bundled/, which gets a copy of this file.`,
  }));
  const machines: readonly Node[] = charts.flatMap(
    ({ syntax, exported }) => syntax.file.getExportedDeclarations().get(exported) ?? [],
  );
  const exported = files.flatMap((file) => [...file.getExportedDeclarations().values()].flat());
  // Actor logic may have a state of its own, as long as the chart's code does not use that.
  const logic = exported.filter((node) => /^from[A-Z]/.test(initializerOf(node).getText()));
  const ofCharts = reachedFrom(machines, logic);
  const changed = all.flatMap(changedBy);
  const hasState = (node: Node) => changed.includes(node) || looksMutable(node);
  // An action that one file exports for the charts of others is a part of them.
  const isPart = (node: Node) =>
    ofCharts.has(node) && /^(?:assign|emit|enqueueActions|raise|setup)\b/.test(initializerOf(node).getText());
  const shared = [...reachedFrom(exported, [...machines, ...exported.filter(isPart)])]
    .filter((node) => ofCharts.has(node) && files.includes(node.getSourceFile()) && hasState(node))
    .map((node) => ({
      node,
      problem: `The chart shares '${node.getSymbol()?.getName()}' with an export, but its copy in generated/bundled/ would have its own.`,
    }));
  return [...located, ...shared];
}

function dependsOnLocation(node: Node): boolean {
  const parent = node.getParent();
  if (Node.isMetaProperty(node)) return node.getName() === 'meta' && parent?.getText() !== 'import.meta.env';
  if (node.isKind(ts.SyntaxKind.ImportKeyword) && Node.isCallExpression(parent))
    return !Node.isStringLiteral(parent.getArguments()[0]);
  if (!Node.isIdentifier(node)) return false;
  return (
    /^__(?:dir|file)name$/.test(node.getText()) ||
    (node.getText() === 'require' && /^require[.(]/.test(parent?.getText() ?? ''))
  );
}

/** These declarations, and the top-level ones that their code names, directly or not. */
function reachedFrom(roots: readonly Node[], except: readonly Node[]): ReadonlySet<Node> {
  const reached = new Set(roots.filter((root) => !except.includes(root)));
  for (const declaration of reached)
    declaration.forEachDescendant((node, { skip }) => {
      if (ts.isPartOfTypeNode(node.compilerNode) || Node.isTypeQuery(node)) skip();
      else for (const named of declarationsOf(node)) if (!except.includes(named)) reached.add(named);
    });
  return reached;
}

function declarationsOf(name: Node): readonly Node[] {
  if (!Node.isIdentifier(name)) return [];
  const parent = name.getParent();
  const symbol = Node.isShorthandPropertyAssignment(parent) ? parent.getValueSymbol() : name.getSymbol();
  return ((symbol?.getAliasedSymbol() ?? symbol)?.getDeclarations() ?? []).filter((node) => {
    const statement = Node.isVariableDeclaration(node) ? node.getVariableStatement() : node;
    return Node.isSourceFile(statement?.getParent()) && !node.getSourceFile().isDeclarationFile();
  });
}

const initializerOf = (node: Node) =>
  unwrapped((Node.isVariableDeclaration(node) && node.getInitializer()) || node);

/** A class, a symbol, a `let`, an instance of anything but constant data, or a collection to be filled. */
function looksMutable(node: Node): boolean {
  if (!Node.isVariableDeclaration(node)) return Node.isClassDeclaration(node);
  if (node.getVariableStatement()?.getDeclarationKind() !== 'const') return true;
  const value = initializerOf(node).getText();
  const isEmpty = /^(?:\[\]|{}|new (?:Map|Set)(?:<.*>)?\(\))$/s.test(value);
  if (isEmpty) return node.isExported() && !/readonly|as const/i.test(node.getText());
  return /^(?:class\b|Symbol\(|new (?!(?:Date|Intl|Map|RegExp|Set|URL)\b))/.test(value);
}

const mutators = /^[\w$][^(]*\.(?:add|clear|delete|pop|push|set|shift|splice|unshift)$/;

/** The declaration of `counter` for `counter.next += 1` or `counter.used.push(1)`. */
function changedBy(node: Node): readonly Node[] {
  let target: Node | undefined;
  if (Node.isBinaryExpression(node) && /^[^=!<>]*=$/.test(node.getOperatorToken().getText()))
    target = node.getLeft();
  else if (Node.isCallExpression(node) && mutators.test(node.getExpression().getText())) target = node;
  else if (Node.isCallExpression(node) && node.getText().startsWith('Object.assign('))
    target = node.getArguments()[0];
  else if (['++', '--', 'delete'].includes(ts.tokenToString(node.getKind()) ?? '')) target = node.getParent();
  return target === undefined ? [] : declarationsOf(target.getFirstDescendant(Node.isIdentifier) ?? target);
}

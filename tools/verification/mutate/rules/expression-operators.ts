/** Changes operators, literals, conditions, and the arguments of `Math.min` and similar functions. */

import { type Source, snippet, ts } from '../../bugs/syntax.ts';
import type { Change } from '../mutant.ts';

const { SyntaxKind } = ts;

/** Each operator with the one that replaces it: a comparison that is off by one, or the opposite operator. */
const replacements: ReadonlyMap<ts.SyntaxKind, string> = new Map([
  [SyntaxKind.LessThanToken, '<='],
  [SyntaxKind.LessThanEqualsToken, '<'],
  [SyntaxKind.GreaterThanToken, '>='],
  [SyntaxKind.GreaterThanEqualsToken, '>'],
  [SyntaxKind.EqualsEqualsEqualsToken, '!=='],
  [SyntaxKind.ExclamationEqualsEqualsToken, '==='],
  [SyntaxKind.PlusToken, '-'],
  [SyntaxKind.MinusToken, '+'],
  [SyntaxKind.PlusEqualsToken, '-='],
  [SyntaxKind.MinusEqualsToken, '+='],
  [SyntaxKind.AmpersandAmpersandToken, '||'],
  [SyntaxKind.BarBarToken, '&&'],
]);

/** For these operators, further mutants replace the whole expression with one of its operands. */
const logicalOperators: ReadonlySet<ts.SyntaxKind> = new Set([
  SyntaxKind.AmpersandAmpersandToken,
  SyntaxKind.BarBarToken,
]);

export function* expressionChanges(source: Source, node: ts.Node): Generator<Change> {
  if (ts.isBinaryExpression(node)) yield* binaryChanges(source, node);
  if (ts.isCallExpression(node)) yield* callChanges(source, node);
  if (ts.isElementAccessExpression(node)) yield* indexChanges(source, node);
  yield* literalChanges(source, node);
  yield* conditionChanges(source, node);
}

function* binaryChanges(source: Source, node: ts.BinaryExpression): Generator<Change> {
  const { left, right, operatorToken } = node;
  const what = snippet(source.textOf(node));
  const replacement = replacements.get(operatorToken.kind);
  if (replacement !== undefined)
    yield { what: `${replacement} in «${what}»`, edits: [source.replace(operatorToken, replacement)] };
  if (isOne(right) && [SyntaxKind.PlusToken, SyntaxKind.MinusToken].includes(operatorToken.kind))
    yield { what: `no 1 in «${what}»`, edits: [source.replace(node, source.textOf(left))] };
  if (!logicalOperators.has(operatorToken.kind)) return;
  for (const side of [left, right]) {
    const text = source.textOf(side);
    yield { what: `only «${snippet(text)}» of «${what}»`, edits: [source.replace(node, text)] };
  }
}

const isOne = (node: ts.Node) => ts.isNumericLiteral(node) && node.text === '1';

/** Replaces `Math.min`, `Math.max` or `Math.floor` by its opposite, or the call by one of its arguments. */
function* callChanges(source: Source, node: ts.CallExpression): Generator<Change> {
  const name = source.textOf(node.expression);
  const others: Readonly<Record<string, string>> = {
    'Math.min': 'Math.max',
    'Math.max': 'Math.min',
    'Math.floor': 'Math.ceil',
  };
  const other = others[name];
  if (other === undefined) return;
  const what = snippet(source.textOf(node));
  yield { what: `${other} in «${what}»`, edits: [source.replace(node.expression, other)] };
  for (const argument of node.arguments) {
    const text = source.textOf(argument);
    yield { what: `only «${snippet(text)}» of «${what}»`, edits: [source.replace(node, `(${text})`)] };
  }
}

function* indexChanges(source: Source, node: ts.ElementAccessExpression): Generator<Change> {
  const { argumentExpression: index } = node;
  if (!ts.isIdentifier(index)) return;
  const what = snippet(source.textOf(node));
  for (const offset of ['+ 1', '- 1'])
    yield { what: `${offset} in «${what}»`, edits: [source.replace(index, `${index.text} ${offset}`)] };
}

function* literalChanges(source: Source, node: ts.Node): Generator<Change> {
  const around = snippet(source.textOf(node.parent));
  const replaceBy = (text: string) => ({
    what: `${text} for ${source.textOf(node)} in «${around}»`,
    edits: [source.replace(node, text)],
  });
  if (node.kind === SyntaxKind.TrueKeyword) yield replaceBy('false');
  if (node.kind === SyntaxKind.FalseKeyword) yield replaceBy('true');
  if (!ts.isNumericLiteral(node)) return;
  yield replaceBy(String(Number(node.text) + 1));
  if (Number(node.text) > 0) yield replaceBy(String(Number(node.text) - 1));
}

/** Negates a condition or the returned value of a guard, and replaces a condition by a constant. */
function* conditionChanges(source: Source, node: ts.Node): Generator<Change> {
  const condition =
    ts.isIfStatement(node) || ts.isWhileStatement(node)
      ? node.expression
      : ts.isConditionalExpression(node)
        ? node.condition
        : null;
  const isReturned =
    ts.isReturnStatement(node) && node.expression !== undefined && isBoolean(node.expression);
  const changed = isReturned ? (node.expression as ts.Expression) : condition;
  if (changed === null) return;
  const text = source.textOf(changed);
  yield { what: `not «${snippet(text)}»`, edits: [source.replace(changed, `!(${text})`)] };
  if (condition === null || ts.isWhileStatement(node)) return;
  for (const constant of ['true', 'false'])
    yield {
      what: `${constant} for «${snippet(text)}»`,
      edits: [source.replace(changed, `(${constant} as boolean)`)],
    };
}

/** True for comparisons and negations, and for combinations of them. */
function isBoolean(node: ts.Expression): boolean {
  if (ts.isPrefixUnaryExpression(node)) return node.operator === SyntaxKind.ExclamationToken;
  if (!ts.isBinaryExpression(node)) return false;
  const { kind } = node.operatorToken;
  return logicalOperators.has(kind) || /^(<|>|===|!==)/.test(node.operatorToken.getText());
}

/**
 * Creates all mutants of a rules file: applies every mutation operator to every node of each function body.
 */

import { nodesIn, type Source, snippet, ts } from '../../bugs/syntax.ts';
import type { Change, Mutant } from '../mutant.ts';
import { expressionChanges } from './expression-operators.ts';

type Operator = (source: Source, node: ts.Node) => Iterable<Change>;

const operators: readonly Operator[] = [expressionChanges, statementChanges, effectChanges, copyChanges];

export function* ruleMutants(source: Source): Generator<Mutant> {
  for (const rule of source.tree.statements.filter(ts.isFunctionDeclaration)) {
    if (rule.body === undefined || rule.name === undefined) continue;
    for (const change of changesIn(source, rule.body)) yield mutantOf(source, rule, change);
    if (rule.type?.kind !== ts.SyntaxKind.BooleanKeyword) continue;
    for (const constant of ['true', 'false']) {
      const edits = [source.replace(rule.body, `{ return ${constant}; }`)];
      yield mutantOf(source, rule, { what: `always ${constant}`, edits });
    }
  }
}

function* changesIn(source: Source, body: ts.Node): Generator<Change> {
  for (const node of nodesIn(body)) for (const operator of operators) yield* operator(source, node);
}

function mutantOf(source: Source, rule: ts.FunctionDeclaration, { what, edits }: Change): Mutant {
  const name = rule.name?.text ?? '';
  const { path } = source;
  return {
    id: `${path} ${name}: ${what}`,
    kind: 'rule',
    path,
    line: source.lineOf(Math.min(...edits.map(({ start }) => start))),
    texts: { [path]: source.with(edits) },
    rules: [name],
    span: [source.lineOf(rule.getStart()), source.lineOf(rule.getEnd())],
  };
}

/** Replaces a copy of an array, set or object with the original, which introduces aliasing. */
function* copyChanges(source: Source, node: ts.Node): Generator<Change> {
  const original = originalOf(node);
  if (original === null) return;
  const what = `shared: «${snippet(source.textOf(node))}»`;
  yield { what, edits: [source.replace(node, source.textOf(original))] };
}

/**
 * The expression that `list.slice()`, `new Set(set)` or `{ ...object }` copies. Null if the node is not a
 * copy.
 */
function originalOf(node: ts.Node): ts.Expression | null {
  if (ts.isCallExpression(node) && ts.isPropertyAccessExpression(node.expression)) {
    const isWhole = node.expression.name.text === 'slice' && node.arguments.length === 0;
    return isWhole ? node.expression.expression : null;
  }
  if (ts.isNewExpression(node) && node.expression.getText() === 'Set') {
    const [given] = node.arguments ?? [];
    return given !== undefined && !ts.isArrayLiteralExpression(given) ? given : null;
  }
  if (!ts.isObjectLiteralExpression(node) || node.properties.length !== 1) return null;
  const [only] = node.properties;
  return only !== undefined && ts.isSpreadAssignment(only) ? only.expression : null;
}

/** Changes the order of effects, and swaps `send` and `sendAhead`. */
function* effectChanges(source: Source, node: ts.Node): Generator<Change> {
  if (ts.isBlock(node)) yield* orderChanges(source, node);
  if (!ts.isPropertyAccessExpression(node) || node.expression.getText() !== 'effects') return;
  const name = node.name.text;
  const other = name === 'send' ? 'sendAhead' : name === 'sendAhead' ? 'send' : null;
  if (other === null) return;
  yield { what: `${other} for ${name}`, edits: [source.replace(node.name, other)] };
}

/** Swaps a statement that has an effect with the next one, or moves it to the end of the block. */
function* orderChanges(source: Source, block: ts.Block): Generator<Change> {
  const { statements } = block;
  for (const [i, statement] of statements.entries()) {
    const next = statements[i + 1];
    if (next === undefined || !isMovable(statement) || !isMovable(next)) continue;
    if (!hasEffect(statement) && !hasEffect(next)) continue;
    const what = `«${snippet(source.textOf(statement))}» and «${snippet(source.textOf(next))}» swapped`;
    yield { what, edits: source.swap(statement, next) };
    if (!hasEffect(statement)) continue;
    const last = statements.slice(i + 1).findLast(isMovable) as ts.Statement;
    if (last === next) continue;
    const text = source.textOf(statement);
    const end = last.getEnd();
    yield {
      what: `«${snippet(text)}» last`,
      edits: [source.replace(statement, ''), { start: end, end, text: ` ${text}` }],
    };
  }
}

const isMovable = (node: ts.Statement) => !ts.isVariableStatement(node) && !ts.isReturnStatement(node);

const hasEffect = (node: ts.Statement) => /\beffects\b/.test(node.getText());

/**
 * Drops calls, assignments, jumps and loops. Declarations stay because the code would not compile without
 * them, and the parts of an `if` are mutated individually.
 */
function* statementChanges(source: Source, node: ts.Node): Generator<Change> {
  const canBeDropped =
    ts.isExpressionStatement(node) ||
    ts.isBreakStatement(node) ||
    ts.isContinueStatement(node) ||
    ts.isForOfStatement(node) ||
    ts.isWhileStatement(node) ||
    (ts.isReturnStatement(node) && node.expression === undefined);
  if (!canBeDropped) return;
  const what = `«${snippet(source.textOf(node))}» dropped`;
  yield { what, edits: [source.replace(node, ts.isBlock(node.parent) ? '' : '{}')] };
}

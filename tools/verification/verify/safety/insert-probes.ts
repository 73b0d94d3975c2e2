/**
 * Measures the coverage of the rules. The runs are small, so they take the transition that evaluates
 * `log.length > 1000`, but never the path behind it, and no lemma can object to that path.
 */

import { posix } from 'node:path';
import type { Overlay } from '../../bugs/bundle.ts';
import { type Edit, nodesIn, Source, snippet, ts } from '../../bugs/syntax.ts';
import { outcomeOf, PROBE_MODULE } from '../../search/probe.ts';
import { hasFunctions, specFiles, textOf } from './spec-edit.ts';

/**
 * An `expression` must run. A `condition` must be true and false. A `bound`, such as `Math.min(4, n)` or
 * `n % 256`, must change its operand.
 */
type Kind = 'expression' | 'condition' | 'bound';

interface Probe {
  readonly kind: Kind;
  /** `spec/rules/quorum.ts: majority`. */
  readonly owner: string;
  /** `spec/rules/quorum.ts:10`. */
  readonly location: string;
  readonly code: string;
  /** True if nothing new happens when the condition is false. */
  readonly mayStayTrue: boolean;
  /** The numbers of the probes around this one. */
  readonly outer: readonly number[];
}

export interface Probes {
  readonly probes: readonly Probe[];
  /** The files with the calls of probe.ts. */
  readonly sources: Overlay;
}

interface Site {
  readonly kind: Kind;
  readonly node: ts.Node;
}

/** Inserts probes into all functions of the protocol. */
export function insertProbes(root: string, guardsOfNewEvents: ReadonlySet<string> = new Set()): Probes {
  const probes: Probe[] = [];
  const sources: Record<string, string> = {};
  for (const path of specFiles(root).filter(hasFunctions)) {
    const source = new Source(path, textOf(root, path));
    sources[path] = withProbes(source, sitesIn(source), probes, guardsOfNewEvents);
  }
  return { probes, sources };
}

/** By their owner, one line for each piece of code that the runs have not exercised in full. */
export function findUnexercised(
  { probes }: Probes,
  outcomes: ReadonlySet<number>,
): Map<string, readonly string[]> {
  const was = (number: number, isTrue: boolean) => outcomes.has(outcomeOf(number, isTrue));
  const hasRun = (number: number) => was(number, true) || was(number, false);
  const gapOf = ({ kind, mayStayTrue, outer }: Probe, number: number) => {
    if (!hasRun(number)) return outer.every(hasRun) ? 'never ran' : null;
    if (!was(number, true)) return kind === 'bound' ? 'never reached its bound' : 'was always false';
    return kind !== 'condition' || mayStayTrue || was(number, false) ? null : 'was always true';
  };
  const lines = new Map<string, readonly string[]>();
  for (const [number, probe] of probes.entries()) {
    const { owner, location, code } = probe;
    const gap = gapOf(probe, number);
    if (gap !== null) lines.set(owner, [...(lines.get(owner) ?? []), `${location}: \`${code}\` ${gap}`]);
  }
  return lines;
}

/** Appends the probes of the file to `probes`. `sites` has outer nodes before inner ones. */
function withProbes(
  source: Source,
  sites: readonly Site[],
  probes: Probe[],
  guards: ReadonlySet<string>,
): string {
  const first = probes.length;
  const calls: (readonly [name: string, number: number, node: ts.Node])[] = [];
  for (const [at, { kind, node }] of sites.entries()) {
    const number = first + at;
    const outer = sites
      .slice(0, at)
      .flatMap((other, position) => (other.node.end >= node.end ? first + position : []));
    const location = `${source.path}:${source.lineOf(node.getStart())}`;
    const mayStayTrue = guards.has(functionOf(node)) && isConjunct(node);
    const owner = `${source.path}: ${functionOf(node)}`;
    probes.push({ kind, owner, location, code: snippet(source.textOf(node)), mayStayTrue, outer });
    calls.push([kind, number, node]);
    if (kind === 'bound') for (const operand of operandsOfBound(node)) calls.push(['input', number, operand]);
  }
  const insertion = (start: number, text: string): Edit => ({ start, end: start, text });
  // Of several insertions at one offset, the last ends up first.
  const edits = calls
    .toReversed()
    .flatMap(([name, number, node]) => [
      insertion(node.getStart(), ` $probe.${name}(${number}, (`),
      insertion(node.end, '))'),
    ]);
  const module = JSON.stringify(posix.relative(posix.dirname(source.path), PROBE_MODULE));
  return `import { probe as $probe } from ${module};\n${source.with(edits)}`;
}

function sitesIn({ tree }: Source): readonly Site[] {
  return nodesIn(tree).flatMap((node) => {
    // Code outside of functions runs once, whatever the search does.
    if (ts.findAncestor(node.parent, ts.isFunctionLike) === undefined) return [];
    const kinds: Kind[] = [];
    if (isCondition(node)) kinds.push('condition');
    else if (startsPath(node)) kinds.push('expression');
    if (operandsOfBound(node).length > 0) kinds.push('bound');
    return kinds.map((kind) => ({ kind, node }));
  });
}

/** The name of the top-level declaration around the node. */
function functionOf(node: ts.Node): string {
  const top = ts.findAncestor(node, ({ parent }) => ts.isSourceFile(parent)) as ts.Statement;
  const declaration = ts.isVariableStatement(top) ? top.declarationList.declarations[0] : top;
  return (declaration as ts.NamedDeclaration).name?.getText() ?? '';
}

const Syntax = ts.SyntaxKind;
const connectives = new Set([Syntax.AmpersandAmpersandToken, Syntax.BarBarToken]);
const comparisons = new Set([
  Syntax.LessThanToken,
  Syntax.LessThanEqualsToken,
  Syntax.GreaterThanToken,
  Syntax.GreaterThanEqualsToken,
  Syntax.EqualsEqualsEqualsToken,
  Syntax.ExclamationEqualsEqualsToken,
]);

const operatorOf = (node: ts.Node) =>
  ts.isBinaryExpression(node) ? node.operatorToken.kind : Syntax.Unknown;

/** True for `a && b`, `a || b`, `!a` and `(a)`. Their operands get the probes. */
const isCompound = (node: ts.Node) =>
  connectives.has(operatorOf(node)) ||
  ts.isParenthesizedExpression(node) ||
  (ts.isPrefixUnaryExpression(node) && node.operator === Syntax.ExclamationToken);

function isCondition(node: ts.Node): boolean {
  // As in `...(isLast && { done: true })`, where it is a value.
  if (ts.isObjectLiteralExpression(node)) return false;
  return comparisons.has(operatorOf(node)) || (ts.isExpression(node) && !isCompound(node) && isTested(node));
}

function isTested(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isParenthesizedExpression(parent)) return isTested(parent);
  if (ts.isConditionalExpression(parent)) return parent.condition === node;
  return isCompound(parent) || ts.isIfStatement(parent) || isBooleanResult(node);
}

/** The chart tests the result of a guard, and has no probes of its own. */
function isBooleanResult({ kind, parent }: ts.Node): boolean {
  if (!ts.isReturnStatement(parent) || kind === Syntax.TrueKeyword || kind === Syntax.FalseKeyword)
    return false;
  return ts.findAncestor(parent, ts.isFunctionLike)?.type?.kind === Syntax.BooleanKeyword;
}

/** True for `a` and `b` in `return a && b`. */
function isConjunct({ parent }: ts.Node): boolean {
  return operatorOf(parent) === Syntax.AmpersandAmpersandToken
    ? isConjunct(parent)
    : ts.isReturnStatement(parent);
}

/** True for the expression of a statement, and for one that its surroundings may skip, such as a default. */
function startsPath(node: ts.Node): boolean {
  const { parent } = node;
  if (!ts.isExpression(node)) return false;
  if (ts.isExpressionStatement(parent) || ts.isReturnStatement(parent) || ts.isConditionalExpression(parent))
    return true;
  if (ts.isArrowFunction(parent)) return parent.body === node;
  if (operatorOf(parent) === Syntax.QuestionQuestionToken)
    return (parent as ts.BinaryExpression).right === node;
  const hasValue = ts.isVariableDeclaration(parent) || ts.isParameter(parent) || ts.isBindingElement(parent);
  return hasValue && parent.initializer === node;
}

const isConstantName = (name: string) => /^[A-Z][A-Z\d_]+$/.test(name);

/** 0 and 1 are no limits of size: every run is near them. */
function isLimit(node: ts.Node): boolean {
  if (ts.isNumericLiteral(node)) return Number(node.text) > 1;
  if (ts.isIdentifier(node)) return isConstantName(node.text);
  if (ts.isPrefixUnaryExpression(node)) return isLimit(node.operand);
  if (ts.isParenthesizedExpression(node) || ts.isAsExpression(node)) return isLimit(node.expression);
  const sides = ts.isBinaryExpression(node) ? [node.left, node.right] : [];
  return sides.some(isLimit) && sides.every((side) => isLimit(side) || ts.isNumericLiteral(side));
}

/** True for `start + 64` and `end - MAX_LAG`. */
function isWindow(node: ts.Node): boolean {
  if (ts.isParenthesizedExpression(node) || ts.isAsExpression(node)) return isWindow(node.expression);
  const isSum =
    ts.isBinaryExpression(node) && [Syntax.PlusToken, Syntax.MinusToken].includes(operatorOf(node));
  return isSum && [node.left, node.right].some((side) => isLimit(side) || isWindow(side));
}

/** The `x` of `x % 256`, `x & 0xff`, `Math.min(x, 4)` or `x.slice(0, 64)`. `Math.max(x, y, 50)` has two. */
function operandsOfBound(node: ts.Node): readonly ts.Node[] {
  if (ts.isBinaryExpression(node)) {
    const wraps = [Syntax.PercentToken, Syntax.AmpersandToken].includes(node.operatorToken.kind);
    return wraps && isLimit(node.right) ? [node.left] : [];
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return [];
  const { name, expression: receiver } = node.expression;
  const isBound = [isLimit, isWindow].find((fits) => node.arguments.some(fits));
  if (isBound === undefined || node.arguments.some(ts.isSpreadElement)) return [];
  if (name.text === 'slice') return isBound === isLimit ? [receiver] : [];
  return ['min', 'max'].includes(name.text) ? node.arguments.filter((one) => !isBound(one)) : [];
}

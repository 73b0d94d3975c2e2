/**
 * Measures the coverage of an edit. The runs are small, so they take the transition that evaluates
 * `log.length > 1000`, but never the path behind it, and no lemma can object to that path.
 */

import { realpathSync } from 'node:fs';
import { join } from 'node:path';
import { type Edit, nodesIn, Source, snippet, ts } from '../../bugs/syntax.ts';
import { FALSE, TRUE } from './probe.ts';
import { hasFunctions, protocolFunctions, type SpecEdit, textOf } from './spec-edit.ts';
import { testsOfUncoveredFiles } from './uncovered-files.ts';

/**
 * An `expression` must run. A `condition` must be true and false. A `bound`, such as `Math.min(4, n)` or
 * `n % 256`, must change its operand.
 */
type Kind = 'expression' | 'condition' | 'bound';

interface Probe {
  readonly kind: Kind;
  /** `spec/rules/quorum.ts:10`. */
  readonly location: string;
  readonly code: string;
  /** True if nothing new happens when the condition is false. */
  readonly mayStayTrue: boolean;
  /** The numbers of the probes around this one. */
  readonly outer: readonly number[];
}

export interface EditProbes {
  readonly probes: readonly Probe[];
  /** The files with the calls of probe.ts, by their real paths. */
  readonly sources: ReadonlyMap<string, string>;
}

interface Site {
  readonly kind: Kind;
  readonly node: ts.Node;
  /** The kind, and the code without comments and formatting. */
  readonly key: string;
}

/** Inserts a probe wherever the edit has added code, or changed a constant that the code uses. */
export function insertProbes(
  root: string,
  edit: SpecEdit,
  guardsOfNewEvents: ReadonlySet<string> = new Set(),
): EditProbes {
  const constants = [...edit.functions].filter(isConstantName);
  const usesConstant = (code: string) => constants.some((name) => code.includes(name));
  const users = protocolFunctions(root).filter(({ code }) => usesConstant(code));
  const paths = [...new Set([...edit.before.keys(), ...users.map(({ path }) => path)])].filter(
    (path) => hasFunctions(path) && !testsOfUncoveredFiles.has(path),
  );
  const files = paths.map((path) => sitesIn(path, textOf(root, path)));
  const oldFiles = paths.map((path, at) =>
    edit.before.has(path) ? sitesIn(path, edit.before.get(path) ?? '') : (files[at] as SourceSites),
  );
  // Counted over all files, because code that has only moved is not new.
  const counts = new Map<string, number>();
  for (const { key } of files.flatMap(({ sites }) => sites)) counts.set(key, (counts.get(key) ?? 0) + 1);
  for (const { key } of oldFiles.flatMap(({ sites }) => sites)) counts.set(key, (counts.get(key) ?? 0) - 1);
  const isNew = ({ key, node }: Site) =>
    usesConstant(key) || ((counts.get(key) as number) > 0 && edit.functions.has(functionOf(node)));
  const probes: Probe[] = [];
  const sources = new Map<string, string>();
  for (const { source, sites } of files) {
    const added = sites.filter(isNew);
    if (added.length > 0)
      sources.set(
        realpathSync(join(root, source.path)),
        withProbes(source, added, probes, guardsOfNewEvents),
      );
  }
  return { probes, sources };
}

/** One line for each piece of edited code that the runs have not exercised in full. */
export function describeUnexercised(
  { probes }: EditProbes,
  outcomesOf: (probe: number) => number,
): readonly string[] {
  const lines = probes.flatMap(({ kind, location, code, mayStayTrue, outer }, number) => {
    const seen = outcomesOf(number);
    if (seen === 0)
      return outer.every((one) => outcomesOf(one) !== 0) ? `${location}: \`${code}\` never ran` : [];
    if (kind === 'bound') return seen & TRUE ? [] : `${location}: \`${code}\` never reached its bound`;
    if (kind === 'expression' || seen === (TRUE | FALSE) || (seen === TRUE && mayStayTrue)) return [];
    return `${location}: \`${code}\` was always ${seen === TRUE}`;
  });
  return [...new Set(lines)];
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
    probes.push({ kind, location, code: snippet(source.textOf(node)), mayStayTrue, outer });
    calls.push([kind, number, node]);
    if (kind === 'bound') calls.push(['input', number, operandOfBound(node) as ts.Node]);
  }
  const insertion = (start: number, text: string): Edit => ({ start, end: start, text });
  // Of several insertions at one offset, the last ends up first.
  const edits = calls
    .toReversed()
    .flatMap(([name, number, node]) => [
      insertion(node.getStart(), ` $probe.${name}(${number}, (`),
      insertion(node.end, '))'),
    ]);
  const module = JSON.stringify(join(import.meta.dirname, 'probe.ts'));
  return `import { probe as $probe } from ${module};\n${source.with(edits)}`;
}

interface SourceSites {
  readonly source: Source;
  readonly sites: readonly Site[];
}

function sitesIn(path: string, text: string): SourceSites {
  const source = new Source(path, text);
  const sites = nodesIn(source.tree).flatMap((node) => {
    const kinds: Kind[] = [];
    if (isCondition(node)) kinds.push('condition');
    else if (startsPath(node)) kinds.push('expression');
    if (operandOfBound(node) !== undefined) kinds.push('bound');
    return kinds.map((kind) => ({ kind, node, key: `${kind} ${tokensOf(node)}` }));
  });
  return { source, sites };
}

function tokensOf(node: ts.Node): string {
  const children = node
    .getChildren()
    .filter((child) => child.kind !== Syntax.CommaToken && !ts.isJSDoc(child));
  return children.length === 0 ? node.getText() : children.map(tokensOf).join(' ');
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
  return comparisons.has(operatorOf(node)) || (ts.isExpression(node) && !isCompound(node) && isTested(node));
}

function isTested(node: ts.Node): boolean {
  const { parent } = node;
  if (ts.isParenthesizedExpression(parent)) return isTested(parent);
  if (ts.isConditionalExpression(parent)) return parent.condition === node;
  return isCompound(parent) || ts.isIfStatement(parent);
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
  if (ts.isParenthesizedExpression(node)) return isLimit(node.expression);
  return ts.isBinaryExpression(node) && isLimit(node.left) && isLimit(node.right);
}

/** The `x` of `x % 256`, `x & 0xff`, `Math.min(x, 4)`, `Math.max(x, 50)` or `x.slice(0, 64)`. */
function operandOfBound(node: ts.Node): ts.Node | undefined {
  if (ts.isBinaryExpression(node)) {
    const wraps = [Syntax.PercentToken, Syntax.AmpersandToken].includes(node.operatorToken.kind);
    return wraps && isLimit(node.right) ? node.left : undefined;
  }
  if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return undefined;
  const { name, expression: receiver } = node.expression;
  if (!node.arguments.some(isLimit)) return undefined;
  if (name.text === 'slice') return receiver;
  return ['min', 'max'].includes(name.text) ? node.arguments.find((one) => !isLimit(one)) : undefined;
}

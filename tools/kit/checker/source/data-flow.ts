/**
 * Where values flow in a system's code, and what they are compared with. The analysis over-approximates:
 * all fields of one name are one location, a collection is one with its items, and order is ignored.
 */

import { ts } from 'ts-morph';
import { getOrInsert } from '../../../lib/cache.ts';
import {
  calleeOf,
  descendantsOf,
  functionAround,
  isAssignment,
  isFunction,
  isIncrement,
  isInProject,
  isMember,
  receiverOf,
  type Syntax,
  storing,
} from './follow-names.ts';
import type { SystemCode } from './system-code.ts';
import {
  anyField,
  constantTerm,
  Flow,
  followedBy,
  isComparison,
  type Location,
  type Term,
  Terms,
  typeTestedBy,
  withFlow,
} from './terms.ts';

/** A branch on `terms`. Unless it tests their truthiness, it compares them with `others`. */
export interface Decision {
  readonly kind: 'equality' | 'order' | 'truthiness';
  readonly terms: readonly Term[];
  readonly others: readonly Term[];
  readonly node: ts.Node;
}

/**
 * What the code uses on `terms`: a field, a method such as 'trim()', '...' for a spread into an object, '[]'
 * for any index, '*' for what only a number is good for, or 'typeof' for any test of the type.
 */
export interface Access {
  readonly terms: readonly Term[];
  readonly name: string;
  readonly node: ts.Node;
}

export class DataFlow {
  readonly decisions: Decision[] = [];
  readonly accesses: Access[] = [];
  /** The results of properties, and all else that matters without being a branch, such as a delay. */
  readonly observed: Term[] = [];
  /** The keys of sets and maps, which are compared with each other by identity. */
  readonly keys: Decision[] = [];
  readonly terms: Terms;
  readonly #syntax: Syntax;
  readonly #delays: readonly Term[];
  /** For each location, the terms that flow into it, and the locations that it flows into. */
  readonly #sources = new Map<Location, Term[]>();
  readonly #targets = new Map<Location, Term[]>();
  /** The locations that each function writes. */
  readonly #written = new Map<ts.Node | undefined, Set<Location>>();

  constructor(syntax: Syntax, code: SystemCode) {
    this.#syntax = syntax;
    this.terms = new Terms(syntax);
    const ids = idsIn(syntax, code);
    this.#delays = delaysIn(syntax, code);
    for (const node of new Set([...code.step, ...code.property])) {
      this.#readId(node, ids);
      this.#readDefinition(node);
      this.#readError(node);
      this.#readBranch(node);
      this.#readAccess(node);
      this.#readLookup(node);
      if (isMember(node)) this.#readOption(node);
      if (ts.isCallExpression(node)) this.#readCall(node);
    }
    for (const node of code.property) if (isFunction(node)) this.observed.push({ location: node, flow: 0 });
    for (const decision of this.decisions) this.#addControl(decision);
    const read = new Set(this.accesses.map(({ name }) => name));
    for (const name of read)
      if (!['context', 'event', 'type'].includes(name)) this.add(name, [{ location: anyField, flow: 0 }]);
  }

  add(location: Location, terms: readonly Term[]): void {
    for (const term of terms) {
      getOrInsert(this.#sources, location, () => []).push(term);
      getOrInsert(this.#targets, term.location, () => []).push({ ...term, location });
    }
  }

  /** Everywhere that these terms flow to. */
  after(terms: readonly Term[]): readonly Term[] {
    return closure(terms, this.#targets, (known, next) => ({
      ...followedBy(known, next),
      location: next.location,
    }));
  }

  /** Everything that flows into these terms. */
  before(terms: readonly Term[]): readonly Term[] {
    return closure(terms, this.#sources, (known, next) => followedBy(next, known));
  }

  /** The ways in which a value, which has flowed to `reached`, is part of `terms`. */
  static meet(reached: readonly Term[], terms: readonly Term[]): readonly Term[] {
    return terms.flatMap((term) =>
      reached
        .filter(({ location }) => location === term.location)
        .map((known) => followedBy(known, term))
        .filter(isReal),
    );
  }

  /** XState compares these arguments with the ids and tags of the chart, which are thus worth trying. */
  #readId(node: ts.Node, ids: readonly Term[]): void {
    if (!ts.isCallExpression(node) || !takesId.test(calleeOf(node))) return;
    const terms = descendantsOf(node)
      .filter(ts.isExpression)
      .flatMap((part) => this.terms.of(part));
    this.decisions.push({ kind: 'equality', terms, others: ids, node });
  }

  /** A branch decides about everything that its function writes or enqueues. */
  #addControl({ terms, node }: Decision): void {
    const around = functionAround(node);
    if (around === undefined) return;
    const outcome = withFlow(terms, Flow.Control);
    if (calleeOf(around.parent) === 'enqueueActions') this.observed.push(...outcome);
    for (const location of this.#written.get(around) ?? []) this.add(location, outcome);
  }

  #write(location: Location, terms: readonly Term[], node: ts.Node): void {
    this.add(location, terms);
    const around = isFunction(node) && location === node ? node : functionAround(node);
    this.#written.set(around, (this.#written.get(around) ?? new Set()).add(location));
  }

  #assign(target: ts.Node, change: ts.Node): void {
    const key = ts.isElementAccessExpression(target) ? target.argumentExpression : undefined;
    const terms = [...this.terms.of(change), ...withFlow(this.terms.of(key), Flow.Computed)];
    if (key !== undefined) this.#write(anyField, terms, change);
    // The objects around the target come to contain the value.
    for (const { location, flow } of this.terms.of(target))
      this.#write(location, flow === 0 ? terms : withFlow(terms, Flow.Inside), change);
  }

  #readDefinition(node: ts.Node): void {
    const { terms } = this;
    if (isMember(node)) {
      this.#write(this.#syntax.nameOf(node) ?? anyField, terms.ofMember(node), node);
    } else if (ts.isVariableDeclaration(node) || ts.isParameter(node) || ts.isBindingElement(node)) {
      this.#write(node, this.#initialValueOf(node), node);
    } else if (ts.isDeleteExpression(node)) {
      this.#assign(node.expression, node);
    } else if (isAssignment(node) || isIncrement(node)) {
      this.#assign(isIncrement(node) ? node.operand : node.left, node);
    } else if (ts.isReturnStatement(node))
      this.#write(functionAround(node) ?? node, terms.of(node.expression), node);
    if (ts.isExportAssignment(node)) this.add(node, terms.of(node.expression));
    if (!isFunction(node)) return;
    if (node.body !== undefined && !ts.isBlock(node.body)) this.#write(node, terms.of(node.body), node);
    // XState passes `params` as the second argument of guards and actions.
    const [, params] = node.parameters;
    if (params !== undefined) this.add(params, [{ location: 'params', flow: 0 }]);
  }

  #initialValueOf({
    parent,
    initializer,
  }: ts.VariableDeclaration | ts.ParameterDeclaration | ts.BindingElement) {
    const loop = parent.parent;
    // The keys of an object are no values of it.
    if (ts.isForInStatement(loop)) return withFlow(this.terms.of(loop.expression), Flow.Computed);
    return ts.isForOfStatement(loop) ? this.terms.ofItems(loop.expression) : this.terms.of(initializer);
  }

  /** What is thrown arrives in a `catch`, or as the `error` of an event. */
  #readError(node: ts.Node): void {
    if (ts.isThrowStatement(node)) this.add('error', this.terms.of(node.expression));
    if (ts.isVariableDeclaration(node) && ts.isCatchClause(node.parent))
      this.add(node, [{ location: 'error', flow: 0 }]);
  }

  #readBranch(node: ts.Node): void {
    if (isComparison(node)) {
      this.#compare(
        /[<>]/.test(node.operatorToken.getText()) ? 'order' : 'equality',
        [node.left, node.right],
        node,
      );
    } else if (ts.isCaseClause(node)) {
      this.#compare('equality', [node.parent.parent.expression, node.expression], node);
    } else {
      const tested = testedBy(node);
      if (tested)
        this.decisions.push({ kind: 'truthiness', terms: this.terms.of(tested), others: [], node: tested });
    }
  }

  /** `key in table`, `table[key]` and `Object.hasOwn(table, key)` compare the key with those of the table. */
  #readLookup(node: ts.Node): void {
    const isKeyed = ts.isCallExpression(node) ? /^(add|set|get|delete)$/ : /^Set$/;
    if (isKeyed.test(calleeOf(node))) {
      const call = node as ts.CallExpression;
      const [first] = call.arguments ?? [];
      const [terms, others] = [this.terms.of(first), this.terms.of(receiverOf(call) ?? first)];
      this.keys.push({ kind: 'equality', terms, others: [...terms, ...others], node });
    }
    const [table, key] = lookupIn(node);
    const others = [...this.#syntax.membersOf(table).keys()].map(constantTerm);
    if (others.length > 0) this.decisions.push({ kind: 'equality', terms: this.terms.of(key), others, node });
  }

  /** XState itself branches on guards, delays, and the types and receivers of events. */
  #readOption(node: ts.ObjectLiteralElement & { name: ts.PropertyName }): void {
    const name = this.#syntax.nameOf(node) ?? '';
    if (!/^(type|to|guards?|delays?)$/.test(name)) return;
    const isListed = name.endsWith('s') && ts.isObjectLiteralExpression(this.#syntax.resolve(node));
    if (name === 'guards' && !isListed) this.#readGuard(node, null);
    for (const option of name.endsWith('s') ? this.#syntax.membersOf(node).values() : [node]) {
      const terms = this.terms.ofMember(option as ts.ObjectLiteralElement);
      if (name === 'type' || name === 'to') this.observed.push(...terms);
      else if (name.startsWith('delay')) this.#readDelay(option, terms);
      else this.#readGuard(option, terms);
    }
  }

  /** A timer races with the others, so their delays are worth trying. */
  #readDelay(node: ts.Node, terms: readonly Term[]): void {
    this.observed.push(...withFlow(terms, Flow.Computed));
    this.decisions.push({ kind: 'order', terms, others: this.#delays, node });
  }

  /** `terms` are null for guards that a function makes, which are not found one by one. */
  #readGuard(node: ts.Node, terms: readonly Term[] | null): void {
    // A guard from a package may read anything.
    const isKnown =
      terms?.every(({ flow }) => !(flow & Flow.Computed)) && isInProject(this.#syntax.resolve(node));
    const given = ['context', 'event'].map((location) => ({ location, flow: Flow.Computed }));
    this.decisions.push({ kind: 'truthiness', terms: (isKnown && terms) || given, others: [], node });
  }

  #compare(kind: Decision['kind'], sides: readonly (ts.Node | undefined)[], node: ts.Node): void {
    const [terms = [], others = []] = sides.map((side) => this.terms.of(side));
    this.decisions.push({ kind, terms, others, node }, { kind, terms: others, others: terms, node });
  }

  #readAccess(node: ts.Node): void {
    const add = (object: ts.Node, name: string) =>
      this.accesses.push({ terms: this.terms.of(object), name, node });
    const tested = typeTestedBy(node);
    const isCalled = ts.isCallExpression(node.parent) && node.parent.expression === node;
    if (tested !== undefined) add(tested, 'typeof');
    else if (needsNumber(node)) add(node.left, '*');
    else if (ts.isPropertyAccessExpression(node))
      add(node.expression, node.name.text + (isCalled ? '()' : ''));
    else if (ts.isSpreadAssignment(node)) add(node.expression, '...');
    else if (ts.isSpreadElement(node) || ts.isForOfStatement(node)) add(node.expression, '[]');
    else if (ts.isElementAccessExpression(node))
      add(node.expression, this.#syntax.stringOf(node.argumentExpression) ?? '[]');
    else if (ts.isBindingElement(node)) this.#readBinding(node);
    else if (ts.isArrayBindingPattern(node))
      this.accesses.push({ terms: [{ location: node.parent, flow: 0 }], name: 'values()', node });
    // XState spreads what the function of an assignment returns.
    else if (calleeOf(node.parent) === 'assign' && isFunction(node)) add(node, '...');
  }

  #readBinding(node: ts.BindingElement): void {
    const { parent: pattern, propertyName: key = node.name } = node;
    const terms = [{ location: pattern.parent, flow: 0 }];
    if (ts.isArrayBindingPattern(pattern)) {
      // Only the first two items of an invented list take all combinations of values.
      this.add(node, pattern.elements.indexOf(node) > 1 ? withFlow(terms, Flow.Computed) : terms);
    } else if (node.dotDotDotToken !== undefined) {
      this.add(node, terms);
    } else if (ts.isComputedPropertyName(key)) {
      this.add(node, withFlow(terms, Flow.AnyField));
    } else {
      const name = ts.isStringLiteral(key) ? key.text : key.getText();
      this.accesses.push({ terms, name, node });
      this.add(node, [
        { location: name, flow: 0 },
        ...withFlow(terms, /^(length|size)$/.test(name) ? Flow.Size : Flow.IfComputed),
      ]);
    }
  }

  /** The state of a reducer is the `context` of its snapshot. */
  #readReducer({ arguments: [written, initial] }: ts.CallExpression): void {
    const [state] = (written && this.#syntax.functionOf(written)?.parameters) ?? [];
    this.add('context', [...this.terms.of(written), ...this.terms.of(initial)]);
    if (state !== undefined) this.add(state, [{ location: 'context', flow: 0 }]);
  }

  #readCall(call: ts.CallExpression): void {
    const [first] = call.arguments;
    const [name, receiver] = [calleeOf(call), receiverOf(call)];
    if (/^(includes|has|indexOf|lastIndexOf|startsWith|endsWith)$/.test(name))
      this.#compare('equality', [receiver, first], call);
    if (/^(min|max)$/.test(name)) this.#compare('order', call.arguments, call);
    if (name === 'fromTransition') this.#readReducer(call);
    const called = this.#syntax.functionOf(call.expression);
    for (const [index, argument] of call.arguments.entries()) {
      const parameter = called?.parameters[Math.min(index, called.parameters.length - 1)];
      if (parameter !== undefined) this.add(parameter, this.terms.of(argument));
      if (called === undefined && receiver !== undefined) this.#readCallback(call, argument);
    }
    if (called !== undefined || receiver === undefined) return;
    if (storing.has(name)) this.#assign(receiver, call);
    if (first && call.expression.getText() === 'Object.assign') this.#assign(first, call);
  }

  /** A method of a collection passes the items to its callback, and then their position. */
  #readCallback(call: ts.CallExpression, argument: ts.Node): void {
    const name = calleeOf(call);
    const items = this.terms.of(receiverOf(call));
    const position = withFlow([...items, { location: call, flow: 0 }], Flow.Computed);
    const leading =
      name === 'reduce' ? [[...items, ...this.terms.of(call)]] : /sort/i.test(name) ? [items] : [];
    for (const [index, parameter] of this.#syntax.functionOf(argument)?.parameters.entries() ?? [])
      this.add(parameter, [...leading, items, position][index] ?? items);
  }
}

const takesId = /^(cancel|stopChild|raise|spawn|spawnChild|hasTag)$/;

/** The ids of children and timers, and the tags of states, that the charts write. */
function idsIn(syntax: Syntax, { step }: SystemCode): readonly Term[] {
  const isId = ({ parent }: ts.Node): boolean =>
    /^(cancel|stopChild)$/.test(calleeOf(parent)) ||
    (isMember(parent) && /^(id|systemId|tags)$/.test(syntax.nameOf(parent) ?? '')) ||
    (ts.isArrayLiteralExpression(parent) && isId(parent));
  const ids = [...step].filter(isId).flatMap((node) => syntax.stringOf(node) ?? []);
  return [...new Set(ids)].map(constantTerm);
}

/** The numbers among the keys of `after`. */
function delaysIn(syntax: Syntax, { step }: SystemCode): readonly Term[] {
  const tables = [...step].filter((node) => isMember(node) && syntax.nameOf(node) === 'after');
  const keys = tables.flatMap((table) => [...syntax.membersOf(table).keys()]);
  return keys.map(Number).filter(Number.isFinite).map(constantTerm);
}

function lookupIn(node: ts.Node): readonly (ts.Node | undefined)[] {
  if (ts.isElementAccessExpression(node)) return [node.expression, node.argumentExpression];
  if (ts.isCallExpression(node) && calleeOf(node) === 'hasOwn') return node.arguments;
  const isIn = ts.isBinaryExpression(node) && node.operatorToken.kind === ts.SyntaxKind.InKeyword;
  return isIn ? [node.right, node.left] : [];
}

/** True for `offset / limit` and for `offset ?? 0`. */
const needsNumber = (node: ts.Node): node is ts.BinaryExpression =>
  ts.isBinaryExpression(node) &&
  (/^[-*/%]$/.test(node.operatorToken.getText()) ||
    (/^(\?\?|\|\|)$/.test(node.operatorToken.getText()) && ts.isNumericLiteral(node.right)));

/** The expression whose truthiness the node tests. */
function testedBy(node: ts.Node): ts.Node | undefined {
  if (ts.isIfStatement(node) || ts.isWhileStatement(node) || ts.isDoStatement(node)) return node.expression;
  if (ts.isConditionalExpression(node) || ts.isForStatement(node)) return node.condition;
  if (ts.isPrefixUnaryExpression(node) && node.operator === ts.SyntaxKind.ExclamationToken)
    return node.operand;
  if (ts.isCallExpression(node) && /^(Boolean|check)$/.test(calleeOf(node))) return node.arguments[0];
  const isLogical = ts.isBinaryExpression(node) && /^(&&|\|\||\?\?)$/.test(node.operatorToken.getText());
  return isLogical ? node.left : undefined;
}

const isReal = ({ flow }: Term) => (flow & Flow.IfComputed) === 0;

function closure(
  start: readonly Term[],
  edges: ReadonlyMap<Location, readonly Term[]>,
  follow: (known: Term, next: Term) => Term,
): readonly Term[] {
  const found = [...start];
  const flows = new Map<Location, Set<number>>();
  for (const known of found) {
    for (const term of (edges.get(known.location) ?? []).map((next) => follow(known, next))) {
      const seen = flows.get(term.location) ?? new Set();
      if (!seen.has(term.flow)) found.push(term);
      flows.set(term.location, seen.add(term.flow));
    }
  }
  return found.filter(isReal);
}

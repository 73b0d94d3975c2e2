/** What the source code of a system says about its events and values. */

import { ts } from 'ts-morph';
import { getOrInsert } from '../../../lib/cache.ts';
import { SystemSource } from '../chart-source.ts';
import { DataFlow, type Decision } from './data-flow.ts';
import { type Senders, sendersIn } from './event-use.ts';
import { type FieldUse, isRelation, useOf } from './field-use.ts';
import { calleeOf, descendantsOf, isMember, unwrapped } from './follow-names.ts';
import { rejectImpureSource } from './impure-source.ts';
import { codeOfSystem, type SystemCode } from './system-code.ts';
import { constantTerm, Flow, isConstant, isLiteral, type Term } from './terms.ts';

const ofBrowser = /^(window|document|location|navigator|(local|session)Storage)$/;

export interface ComparedField {
  readonly name: string;
  /** Whether the test is of the value of the field, or of what that contains. */
  readonly compares: 'whole' | 'items' | 'either';
}

export interface IdentityTest {
  readonly node: ts.Node;
  /** The fields from which one side, and the other, may have its value. */
  readonly fields: readonly ComparedField[];
  readonly others: readonly ComparedField[];
  /** True if the other side may be an object that is written in the code. */
  readonly isWithLiteral: boolean;
  readonly isInProperty: boolean;
}

export class SystemAnalysis {
  readonly source: SystemSource;
  readonly code: SystemCode;
  /** The code of all roles. */
  readonly allCode: readonly ts.Node[];
  readonly senders: Senders;
  /** True if the code may read the state of a child without being sent it. */
  readonly readsSnapshots: boolean;
  readonly readsKeyOrder: boolean;
  readonly #flow: DataFlow;
  readonly #uses = new Map<string, FieldUse>();

  /**
   * `data` has the values that the source does not show, such as the initial contexts. They count as
   * constants of their fields. Throws a `SystemMistake` if the code is impure.
   */
  constructor(file: string, actors: readonly string[], data: readonly object[]) {
    this.source = new SystemSource(file, actors);
    const { syntax, calls } = this.source;
    this.code = codeOfSystem(syntax, calls);
    this.allCode = [...this.code.step, ...this.code.effect, ...this.code.property];
    this.#flow = new DataFlow(syntax, this.code);
    rejectImpureSource(syntax, this.code, this.#flow);
    this.#addConstants('context', data);
    this.#addConstants('from', actors);
    this.#addLiteralTypes();
    this.senders = sendersIn(syntax, this.code);
    this.readsKeyOrder = [...this.code.step, ...this.code.property].some(
      (node) => ts.isForInStatement(node) || /^(keys|values|entries|stringify)$/.test(calleeOf(node)),
    );
    this.readsSnapshots = [...this.code.step, ...this.code.property].some(
      (node) => ts.isIdentifier(node) && /^get\w*Snapshot$/.test(node.text),
    );
  }

  /** What the code reads of its process and its globals. A verdict holds only for their present values. */
  get environment(): readonly string[] {
    const read = [...this.code.step, ...this.code.property]
      .filter(ts.isPropertyAccessExpression)
      .filter(({ expression }) => /^(process|import\.meta|globalThis)$/.test(unwrapped(expression).getText()))
      .map((node) => {
        const isVariable = node.name.text === 'env' && !ts.isVariableDeclaration(node.parent);
        return isVariable
          ? node.parent.getText()
          : `${unwrapped(node.expression).getText()}.${node.name.text}`;
      });
    const defined = [...this.browserReads.keys()].filter((name) => name in globalThis);
    return [...read.map((name) => name.replace('globalThis.', '')), ...defined];
  }

  /**
   * The code that asks for a browser's globals without failing in Node.js, by the name of the global. The
   * model checker would see only the branch for a server.
   */
  get browserReads(): ReadonlyMap<string, ts.Node> {
    const isRead = (name: ts.Identifier) => {
      const { parent } = name;
      if (ts.isPropertyAccessExpression(parent) && parent.name === name)
        return unwrapped(parent.expression).getText() === 'globalThis';
      const isCaught = ts.isPropertyAccessExpression(parent) && ts.findAncestor(name, ts.isTryStatement);
      return (isCaught || ts.isTypeOfExpression(parent)) && !this.source.syntax.declarationOf(name);
    };
    const names = [...this.code.step].filter(ts.isIdentifier).filter(({ text }) => ofBrowser.test(text));
    return new Map(names.filter(isRead).map((name) => [name.text, name.parent]));
  }

  /** An integer that is greater than any that the code writes. */
  get extremeNumber(): number {
    const literals = [...this.code.step, ...this.code.property].filter(ts.isNumericLiteral);
    return literals.reduce((most, { text }) => Math.max(most, Math.ceil(Number(text)) + 1), 1001);
  }

  /** The constants with which a promise visibly rejects: `undefined` for `reject()`. */
  rejectionsIn(functions: readonly ts.Node[]): readonly unknown[] {
    return functions
      .flatMap((written) => [...this.source.syntax.reachableFrom(written)])
      .flatMap((node) => {
        if (ts.isThrowStatement(node)) return this.#flow.terms.of(node.expression);
        if (!ts.isCallExpression(node) || !/^rej(ect)?$/.test(calleeOf(node))) return [];
        return node.arguments[0] ? this.#flow.terms.of(node.arguments[0]) : [constantTerm(undefined)];
      })
      .flatMap(({ location, flow }) => (isConstant(location) && flow === 0 ? [location.constant] : []));
  }

  /** True if the code may tell an object from an equal copy. */
  get comparesObjects(): boolean {
    return this.#equalities.some(({ terms, others }) => this.#isObject(terms) && this.#isObject(others));
  }

  /** The tests of equality between two variables, once in each direction. */
  get identityTests(): readonly IdentityTest[] {
    return this.#equalities.map(({ node, terms, others }) => ({
      node,
      fields: this.#fieldsIn(node, terms),
      others: this.#fieldsIn(node, others),
      isWithLiteral: this.#isObject(others),
      isInProperty: !this.code.step.has(node),
    }));
  }

  get #equalities(): readonly Decision[] {
    const { decisions, keys } = this.#flow;
    return [...decisions, ...keys].filter((decision) => decision.kind === 'equality' && isRelation(decision));
  }

  #isObject(terms: readonly Term[]): boolean {
    const isCollection = (node: ts.Node) =>
      ts.isObjectLiteralExpression(node) || ts.isArrayLiteralExpression(node);
    return this.#flow
      .before(terms)
      .some(
        ({ location, flow }) => flow === Flow.Inside || (flow === 0 && isLiteral(location, isCollection)),
      );
  }

  /** The data flow does not tell a collection from its items, but the text of the test often does. */
  #fieldsIn(test: ts.Node, terms: readonly Term[]): readonly ComparedField[] {
    const sides = ts.isBinaryExpression(test) ? [test.left, test.right].map(unwrapped) : [];
    const texts = sides.map((side) =>
      (ts.isIdentifier(side) ? this.source.syntax.resolve(side) : side).getText(),
    );
    return this.#flow.before(terms).flatMap(({ location: name, flow }): readonly ComparedField[] => {
      if (flow !== 0 || typeof name !== 'string') return [];
      if (texts.some((text) => text.split('.').at(-1) === name)) return [{ name, compares: 'whole' }];
      const isIndexed = texts.some((text) => text.replaceAll(/\?\.|!/g, '').includes(`${name}[`));
      return [{ name, compares: isIndexed ? 'items' : 'either' }];
    });
  }

  /** For each name of a field, code that tests if its value equals something other than null. */
  get equalityTests(): ReadonlyMap<unknown, ts.Node> {
    const isPresence = ({ location }: Term) => isConstant(location) && !location.constant;
    return new Map(
      this.#flow.decisions
        .filter(({ kind, others }) => kind === 'equality' && !others.every(isPresence))
        .flatMap(({ terms, node }) =>
          this.#flow
            .before(terms)
            .flatMap(({ location, flow }) => (flow === 0 ? [[location, node] as const] : [])),
        ),
    );
  }

  /** The words with which the properties may name states, as in `matches({ form: 'editing.dirty' })`. */
  get namesInProperties(): ReadonlySet<string> {
    const words = [...this.code.property].filter(ts.isStringLiteralLike);
    return new Set(
      words
        .filter((word) => !(isMember(word.parent) && word.parent.name === word))
        .flatMap(({ text }) => text.split('.')),
    );
  }

  /** The words that the files of the system may use as names of fields, and those that an `assign` sets. */
  get fieldNames(): Record<'written' | 'assigned' | 'optional' | 'spawned', ReadonlySet<string>> {
    const files = new Set(this.allCode.map((node) => node.getSourceFile()));
    const names = [...files].flatMap((file) => descendantsOf(file)).filter(ts.isIdentifier);
    const strings = [...this.code.property].filter(ts.isStringLiteralLike);
    const optional = new Set(
      names
        .filter(({ parent }) => ts.isPropertySignature(parent) && parent.questionToken)
        .map(({ text }) => text),
    );
    const members = [...this.code.step]
      .filter((node) => calleeOf(node) === 'assign')
      .flatMap((call) => [...this.source.syntax.reachableFrom(call)])
      .filter(isMember)
      .filter((member) => isInUpdate(member) || optional.has(this.source.syntax.nameOf(member) ?? ''));
    const spawnOptions = [...this.code.step]
      .filter(ts.isCallExpression)
      .flatMap((call) => (/^spawn(Child)?$/.test(calleeOf(call)) ? call.arguments.slice(1) : []))
      .flatMap((options) => [...this.source.syntax.reachableFrom(options)]);
    return {
      optional,
      spawned: new Set(spawnOptions.filter(ts.isStringLiteralLike).map(({ text }) => text)),
      written: new Set([...names, ...strings].map(({ text }) => text)),
      assigned: new Set(members.flatMap((member) => this.source.syntax.nameOf(member) ?? [])),
    };
  }

  useOf(path: readonly string[]): FieldUse {
    return getOrInsert(this.#uses, path.join('.'), () => useOf(this.#flow, this.code, path));
  }

  /** An invented value may be compared with a field whose values only its type lists. */
  #addLiteralTypes(): void {
    const files = new Set([...this.code.step].map((node) => node.getSourceFile()));
    for (const field of [...files].flatMap((file) => descendantsOf(file)).filter(ts.isPropertySignature)) {
      const type = this.source.syntax.checker.getTypeAtLocation(field);
      const literals = (type.isUnion() ? type.types : [type]).filter((member) => member.isLiteral());
      const name = field.name.getText();
      // The types of events would be sent to wildcards.
      if (name !== 'type')
        this.#addConstants(
          name,
          literals.map(({ value }) => value),
        );
    }
  }

  /** A declared value may be cyclic, as a class instance often is. */
  #addConstants(field: string, value: unknown, seen = new Set<unknown>()): void {
    if (typeof value !== 'object' || value === null) this.#flow.add(field, [constantTerm(value)]);
    else if (Array.isArray(value) || value instanceof Set || value instanceof Map)
      for (const item of value) this.#addConstants(field, item, seen);
    else if (!seen.has(value))
      for (const [name, part] of Object.entries(value)) this.#addConstants(name, part, seen.add(value));
  }
}

/** False for the fields in the arguments and results of helpers, which need not reach the context. */
function isInUpdate(member: ts.Node): boolean {
  const around = member.parent.parent;
  if (ts.isCallExpression(around)) return calleeOf(around) === 'assign';
  return ts.findAncestor(member, (each) => calleeOf(each) === 'assign') !== undefined;
}

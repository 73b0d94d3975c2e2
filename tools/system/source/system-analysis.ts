/** What the source code of a system says about its events and values. */

import { ts } from 'ts-morph';
import { SystemSource } from '../chart-source.ts';
import { DataFlow } from './data-flow.ts';
import { type Senders, sendersIn } from './event-use.ts';
import { type FieldUse, useOf } from './field-use.ts';
import { rejectImpureSource } from './impure-source.ts';
import { unwrapped } from './syntax.ts';
import { codeOfSystem, type SystemCode } from './system-code.ts';
import { constantTerm, Flow, type Term } from './terms.ts';

const ofBrowser = /^(window|document|location|navigator|(local|session)Storage)$/;

export class SystemAnalysis {
  readonly source: SystemSource;
  readonly code: SystemCode;
  readonly senders: Senders;
  readonly #flow: DataFlow;
  readonly #uses = new Map<string, FieldUse>();

  /**
   * `contexts` are the initial contexts, whose values count as constants. Throws a `SystemMistake` if the
   * code is impure.
   */
  constructor(file: string, actors: readonly string[], contexts: readonly object[]) {
    this.source = new SystemSource(file, actors);
    const { syntax, calls } = this.source;
    this.code = codeOfSystem(syntax, calls);
    this.#flow = new DataFlow(syntax, this.code);
    rejectImpureSource(syntax, this.code, this.#flow);
    for (const context of contexts) this.#addConstants('context', context);
    this.senders = sendersIn(syntax, this.code);
  }

  /** The environment variables that the machines read. A verdict holds only for their present values. */
  get variables(): readonly string[] {
    const read = [...this.code.step].filter(ts.isPropertyAccessExpression).map((node) => node.getText());
    return [...new Set(read.filter((text) => /^(process|import\.meta)\.env\.\w+$/.test(text)))];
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

  /** The code that may compare objects by identity, which states do not record. */
  get identityTests(): readonly ts.Node[] {
    const isObject = (terms: readonly Term[]) =>
      this.#flow.before(terms).some(({ flow }) => flow === Flow.Inside);
    return this.#flow.decisions
      .filter(({ kind, terms, others }) => kind === 'equality' && isObject(others) && isObject(terms))
      .map(({ node }) => node);
  }

  useOf(path: readonly string[]): FieldUse {
    const use = this.#uses.get(path.join('.')) ?? useOf(this.#flow, this.code, path);
    this.#uses.set(path.join('.'), use);
    return use;
  }

  #addConstants(field: string, value: unknown): void {
    if (typeof value !== 'object' || value === null) this.#flow.add(field, [constantTerm(value)]);
    else if (Array.isArray(value) || value instanceof Set)
      for (const item of value) this.#addConstants(field, item);
    else for (const [name, part] of Object.entries(value)) this.#addConstants(name, part);
  }
}

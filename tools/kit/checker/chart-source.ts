/**
 * Reads from a system's source code what XState machines do not keep at run time: the types of events and
 * results, and the source lines of transitions.
 */

import { ts } from 'ts-morph';
import type { AnyStateMachine, AnyTransitionDefinition } from 'xstate';
import { getOrInsert } from '../../lib/cache.ts';
import { keysOfState } from '../../lib/chart/state-nodes.ts';
import { eventTypesOf } from './machine-nodes.ts';
import { isStringValue, typesIn } from './source/event-use.ts';
import { calleeOf, descendantsOf, isMember, receiverOf, Syntax } from './source/follow-names.ts';
import { type Lines, linesOfNode, parseSystemFile } from './source/parsed-project.ts';
import { asyncLogic } from './source/system-code.ts';
import { isUnreadable } from './source/type-members.ts';
import { keysOfTransition } from './transition-name.ts';

export type { Lines };

export interface Output {
  readonly type: ts.Type | null;
  readonly isNeverEmpty: boolean;
}

export class SystemSource {
  readonly syntax: Syntax;
  /** The calls of `system()` in the file. */
  readonly calls: readonly ts.CallExpression[];

  /** Throws if the file cannot be read. With `actors`, calls that name other actors are ignored. */
  constructor(path: string, actors?: readonly string[]) {
    const file = parseSystemFile(path);
    const syntax = new Syntax(file.getProject().getTypeChecker().compilerObject);
    const calls = descendantsOf(file.compilerNode).filter((node) => isCallOf(node, 'system'));
    const namesIn = (call: ts.CallExpression) => [...syntax.membersOf(this.#actorsIn(call)).keys()];
    this.syntax = syntax;
    const named = calls.filter((call) => namesIn(call).join() === actors?.join());
    this.calls = named.length > 0 ? named : calls;
  }

  /** One of the `types` of a machine, or null if its source does not declare it. It may be `any`. */
  typeOf(actor: string, machine: AnyStateMachine, key: 'events' | 'input'): ts.Type | null {
    const { checker } = this.syntax;
    const chart = this.#chartOf(actor, machine);
    const options = [chart, this.#setupOf(chart)].map((call) => call?.arguments[0]);
    const types = options.map((each) => this.syntax.partOf(each, 'types')).find((each) => each !== undefined);
    const all = types && checker.getTypeAtLocation(types);
    if (all !== undefined && isUnreadable(checker, all) && !all.getProperty(key)) return checker.getAnyType();
    const declared = all?.getProperty(key);
    return declared === undefined ? null : checker.getNonNullableType(checker.getTypeOfSymbol(declared));
  }

  /** The event types that the other machines of the actor send. */
  sentByRelatives(actor: string, machine: AnyStateMachine): ReadonlySet<string> {
    const chart = this.#chartOf(actor, machine);
    const own: readonly (ts.Node | undefined)[] = [chart, this.#setupOf(chart), undefined];
    // An action that is defined outside any chart may be the machine's own.
    const chartAround = (node: ts.Node) =>
      ts.findAncestor(node, (above) => /^(setup|createMachine)$/.test(calleeOf(above)));
    const calls = this.#codeOf(actor).filter((node) => /^send(To|Parent)$/.test(calleeOf(node)));
    return new Set(
      calls.filter((call) => !own.includes(chartAround(call))).flatMap((call) => typesIn(this.syntax, call)),
    );
  }

  /** True if the code of the actor has this string as a value. */
  mentions(actor: string, text: string): boolean {
    return this.#codeOf(actor).some((node) => isStringValue(node) && node.text === text);
  }

  /**
   * The types with which the promise `src` of a machine may resolve: that in `setup()`, and those in
   * `provide()`. Empty if they are unknown.
   */
  outputsOf(actor: string, machine: AnyStateMachine, src: string): readonly Output[] {
    const code = this.#logicOf(actor, machine, src).flatMap((node) => [...this.syntax.reachableFrom(node)]);
    return code.filter(ts.isCallExpression).flatMap((call) => this.#outputOf(call) ?? []);
  }

  /** True if the actor reads a result anywhere but in the `onDone` of another child. */
  readsOutputOf(actor: string, child: { readonly id: string; readonly src: string }): boolean {
    const { syntax } = this;
    const isOfOther = (node: ts.Node) =>
      isMember(node) &&
      syntax.nameOf(node) === 'onDone' &&
      Object.entries(child).some(
        ([key, own]) => (syntax.stringOf(syntax.partOf(node.parent, key)) ?? own) !== own,
      );
    const isRead = ({ parent }: ts.Node) =>
      ts.isPropertyAccessExpression(parent)
        ? parent.expression.getText() !== 'context'
        : ts.isBindingElement(parent);
    return this.#codeOf(actor).some(
      (node) =>
        ts.isIdentifier(node) && node.text === 'output' && isRead(node) && !ts.findAncestor(node, isOfOther),
    );
  }

  /** The calls of `fromTransition` that may have made a child. */
  reducersOf(actor: string, machine: AnyStateMachine, src: string | number): readonly ts.CallExpression[] {
    return this.#callsBehind(actor, machine, src).filter((call) => calleeOf(call) === 'fromTransition');
  }

  /** The functions that a promise, a callback or an observable may run. */
  functionsOf(actor: string, machine: AnyStateMachine, src: string | number): readonly ts.Node[] {
    return this.#callsBehind(actor, machine, src)
      .filter((call) => asyncLogic.includes(calleeOf(call)))
      .flatMap((call) => call.arguments);
  }

  /** The calls in the logic of a child. All of the actor's, if it has no name. */
  #callsBehind(actor: string, machine: AnyStateMachine, src: string | number): readonly ts.CallExpression[] {
    const written = typeof src === 'string' ? this.#logicOf(actor, machine, src) : [];
    const code =
      written.length > 0
        ? written.flatMap((node) => [...this.syntax.reachableFrom(node)])
        : this.#codeOf(actor);
    return [...new Set(code)].filter(ts.isCallExpression);
  }

  /** Where the logic `src` of a machine is written. */
  #logicOf(actor: string, machine: AnyStateMachine, src: string): readonly ts.Node[] {
    const { syntax } = this;
    const [, index, id] = /^xstate\.invoke\.(\d+)\.(.*)/.exec(src) ?? [];
    const inline = (state: readonly string[]) =>
      this.#find(this.#chartOf(actor, machine), [...state, 'invoke', Number(index), 'src']);
    const named = () =>
      this.#codeOf(actor)
        .filter((node) => isMember(node) && syntax.nameOf(node) === 'actors')
        .map((actors) => syntax.partOf(actors, src));
    const written = id === undefined ? named() : [inline(keysOfState(machine.getStateNodeById(id)))];
    return written.filter((node) => node !== undefined);
  }

  #outputOf(call: ts.CallExpression): Output | undefined {
    const { checker } = this.syntax;
    if (!asyncLogic.includes(calleeOf(call))) return undefined;
    const [declared] = call.typeArguments ?? [];
    const isNeverEmpty = returnsFilledLiteral(call.arguments[0]);
    if (declared !== undefined) return { type: checker.getTypeFromTypeNode(declared), isNeverEmpty };
    if (calleeOf(call) !== 'fromPromise') return undefined;
    const [signature] = call.arguments[0]
      ? checker.getTypeAtLocation(call.arguments[0]).getCallSignatures()
      : [];
    const type = signature && checker.getAwaitedType(signature.getReturnType());
    // A placeholder that only throws says nothing about the promise that replaces it.
    return type === undefined || type.flags & ts.TypeFlags.Never ? undefined : { type, isNeverEmpty };
  }

  /**
   * The source lines at a key path in the chart, such as ['on', 'Write', 0]. If the path does not exist,
   * those of its longest existing prefix. Null if the chart is not found.
   */
  linesOf(actor: string, path: readonly (string | number)[], machine?: AnyStateMachine): Lines | null {
    const chart = this.#chartOf(actor, machine);
    for (let length = path.length; length >= 0; length -= 1) {
      const found = this.#find(chart, path.slice(0, length));
      if (found !== undefined) return linesOfNode(length === 0 ? this.syntax.resolve(found) : found);
    }
    return null;
  }

  /** The transition may belong to a child of the actor. */
  linesOfTransition(actor: string, transition: AnyTransitionDefinition): Lines | null {
    return this.linesOf(actor, keysOfTransition(transition), transition.source.machine);
  }

  /** The lines of a guard or an action in `setup`. Null if unknown. */
  linesOfRule(actor: string, name: string): Lines | null {
    const { syntax } = this;
    const rule = this.#codeOf(actor)
      .filter((node) => isCallOf(node, 'setup'))
      .flatMap((setup) => ['guards', 'actions'].map((kind) => syntax.partOf(setup.arguments[0], kind)))
      .map((rules) => syntax.partOf(rules, name))
      .find((found) => found !== undefined);
    return rule === undefined ? null : linesOfNode(rule);
  }

  #actorsIn(call: ts.CallExpression): ts.Node | undefined {
    return this.syntax.partOf(call.arguments[0], 'actors');
  }

  readonly #code = new Map<string, readonly ts.Node[]>();

  /** The code of the actor's machine, nearest first. That of the whole system, if its actors are computed. */
  #codeOf(actor: string): readonly ts.Node[] {
    const named = this.calls.flatMap((call) => this.syntax.partOf(this.#actorsIn(call), actor) ?? []);
    const starts = named.length > 0 ? named : this.calls;
    return getOrInsert(this.#code, actor, () => starts.flatMap((one) => [...this.syntax.reachableFrom(one)]));
  }

  /** The call of `createMachine` whose id, states and events fit the machine best. */
  #chartOf(actor: string, machine: AnyStateMachine | undefined): ts.CallExpression | undefined {
    const { syntax } = this;
    const charts = this.#codeOf(actor).filter((node) => isCallOf(node, 'createMachine'));
    if (machine === undefined) return charts[0];
    const misfitOf = ({ arguments: [config] }: ts.CallExpression) => {
      const id = syntax.stringOf(syntax.partOf(config, 'id'));
      const written = [config, syntax.partOf(config, 'states'), syntax.partOf(config, 'on')];
      const real = [machine.config, machine.config.states, machine.config.on];
      const differences = written.map((node, index) => {
        const [keys, realKeys] = [[...syntax.membersOf(node).keys()], Object.keys(real[index] ?? {})];
        return new Set([...keys, ...realKeys]).size * 2 - keys.length - realKeys.length;
      });
      // The events only break a tie, because their names may be constants.
      const missing = eventTypesOf(machine).filter((type) => !config?.getText().includes(type));
      const start = missing.length / 1000 + (id === undefined || id === machine.id ? 0 : 100);
      return differences.reduce((sum, count) => sum + count, start);
    };
    return charts.toSorted((one, other) => misfitOf(one) - misfitOf(other))[0];
  }

  /** The `setup(…)` on which `createMachine` is called. */
  #setupOf(call: ts.CallExpression | undefined): ts.CallExpression | undefined {
    const receiver = call && receiverOf(call);
    const code = receiver === undefined ? [] : [...this.syntax.reachableFrom(receiver)];
    return code.find((node) => isCallOf(node, 'setup'));
  }

  #find(chart: ts.CallExpression | undefined, path: readonly (string | number)[]): ts.Node | undefined {
    return path.reduce<ts.Node | undefined>(
      (node, key) => this.syntax.partOf(node, key),
      chart?.arguments[0],
    );
  }
}

const isCallOf = (node: ts.Node, name: string): node is ts.CallExpression =>
  ts.isCallExpression(node) && calleeOf(node) === name;

/** True for `async () => ({ name: 'ann' })`, which names no variable and has no empty string. */
function returnsFilledLiteral(code: ts.Node | undefined): boolean {
  const mayBeEmpty = (node: ts.Node) =>
    ts.isIdentifier(node)
      ? !(ts.isPropertyAssignment(node.parent) && node.parent.name === node)
      : /^(''|""|``|null)$/.test(node.getText());
  return code !== undefined && ts.isArrowFunction(code) && !descendantsOf(code.body).some(mayBeEmpty);
}

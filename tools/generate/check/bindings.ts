/**
 * Checks that setup() binds each guard and action to the rule of the same name. XState calls the value of a
 * key; generated code, diagrams, traces and `verify` identify a rule by the key alone.
 */

import { posix } from 'node:path';
import { type ChartSyntax, keyOf } from '../chart-syntax.ts';
import { calleeOf, importOf } from '../machine-calls.ts';
import type { Refusals } from '../refusal.ts';
import { callsIn, Node, type SpecSource, ts } from '../spec-source.ts';

/** The functions of spec/machines that adapt one rule to XState, and those that adapt an object of rules. */
const liftsOne = /^lift(?:Guard|Action)$/;
const liftsEach = /^lift(?:Guards|Actions|\w+\.guards|\w+\.actions)$/;

/** Whatever this check cannot resolve is refused, so no way of writing a binding can bypass it. */
export class BindingCheck {
  readonly #source: SpecSource;
  readonly #syntax: ChartSyntax;
  readonly #refusals: Refusals;

  constructor(source: SpecSource, syntax: ChartSyntax, refusals: Refusals) {
    this.#source = source;
    this.#syntax = syntax;
    this.#refusals = refusals;
  }

  check(): void {
    for (const options of this.#syntax.options)
      this.#forEachEntry(options, (key, rules) => {
        if (key === 'guards' || key === 'actions')
          this.#forEachEntry(rules, (name, value, isLifted) => this.#checkBinding(name, value, isLifted));
      });
  }

  /** Follows constants, spreads and adapters. `isLifted` is true inside a call such as `liftGuards(…)`. */
  #forEachEntry(
    written: Node,
    visit: (key: string, value: Node, isLifted: boolean) => void,
    isLifted = false,
  ): void {
    const object = this.#syntax.resolve(written);
    const rules = this.#argumentOf(object, liftsEach);
    if (rules !== undefined) return this.#forEachEntry(rules, visit, true);
    if (!Node.isObjectLiteralExpression(object)) return this.#refuseComputed(written);
    for (const entry of object.getProperties()) {
      if (Node.isSpreadAssignment(entry)) this.#forEachEntry(entry.getExpression(), visit, isLifted);
      else if (Node.isComputedPropertyName(entry.getNameNode())) this.#refuseComputed(entry);
      else if (Node.isShorthandPropertyAssignment(entry)) visit(keyOf(entry), entry.getNameNode(), isLifted);
      else if (Node.isPropertyAssignment(entry)) visit(keyOf(entry), entry.getInitializerOrThrow(), isLifted);
      else visit(keyOf(entry), entry, isLifted);
    }
  }

  #checkBinding(name: string, value: Node, isLifted: boolean): void {
    // The usage check refuses a key that names no rule, unless it is bound to raise().
    if (!this.#source.rules.has(name)) return;
    const lifted = isLifted ? value : this.#argumentOf(value, liftsOne);
    const bound = lifted && this.#ruleBehind(lifted);
    if (bound === name) return;
    const other = bound === undefined ? 'other code' : `the rule '${bound}'`;
    const problem = `setup() binds '${name}' to ${other}, but the generated code would call the rule '${name}'.`;
    const fix =
      bound === undefined
        ? 'List the rule unchanged, like the others. Put new logic into spec/rules, or combine guards in the chart.'
        : `List '${bound}' under its own name, and use that name in the chart. Or edit the rule '${name}'.`;
    this.#refusals.add(this.#source.location(value), problem, fix, { rank: 'cause' });
  }

  #argumentOf(written: Node, adapters: RegExp): Node | undefined {
    const call = this.#syntax.resolve(written);
    const isAdapted = Node.isCallExpression(call) && adapters.test(call.getExpression().getText());
    return isAdapted ? call.getArguments()[0] : undefined;
  }

  /** The name of the rule that an expression evaluates to; undefined for any other value. */
  #ruleBehind(written: Node): string | undefined {
    const value = this.#syntax.resolve(written);
    if (Node.isPropertyAccessExpression(value)) return this.#imported(value.getExpression(), value.getName());
    // As in `const { grantVote } = rules`.
    const declared = value
      .getSourceFile()
      .getVariableDeclarations()
      .flatMap((each) => each.getNameNode().asKind(ts.SyntaxKind.ObjectBindingPattern)?.getElements() ?? [])
      .find((element) => element.getName() === value.getText());
    if (declared === undefined) return this.#imported(value);
    const owner = declared.getParent().getParentIfKind(ts.SyntaxKind.VariableDeclaration)?.getInitializer();
    return owner && this.#imported(owner, declared.getPropertyNameNode()?.getText() ?? declared.getName());
  }

  /** The rule that a name imports or, for a namespace, the rule that is its `member`. */
  #imported(local: Node, member?: string): string | undefined {
    const file = local.getSourceFile();
    const imported = importOf(file, local.getText());
    if (imported === undefined || (imported.name === '*') !== (member !== undefined)) return undefined;
    const rule = this.#source.rules.get(member ?? imported.name);
    const from = posix.join(this.#source.pathOf(file), '..', imported.declaration.getModuleSpecifierValue());
    return rule && this.#source.importable(rule).file === from ? rule.getName() : undefined;
  }

  #refuseComputed(node: Node): void {
    const problem = 'This part of setup() is computed, so the generator cannot tell which rules it binds.';
    const fix = 'List the rules by name in an object literal.';
    this.#refusals.add(this.#source.location(node), problem, fix, { rank: 'cause' });
  }
}

/** Refuses code that could replace a binding where `BindingCheck` does not look. */
export function refuseLateBindings(
  source: SpecSource,
  charts: readonly ChartSyntax[],
  refusals: Refusals,
): void {
  const checked = new Set(charts.flatMap(({ options }) => options.map((each) => each.getParent())));
  const isCheckedCall = (call: Node) => checked.has(call) && isOutsideFunctions(call);
  for (const file of source.chartFiles) {
    const calls = callsIn(file).filter((call) => ['setup', 'extend', 'provide'].includes(calleeOf(call)));
    const statements = file.getDescendantsOfKind(ts.SyntaxKind.ExpressionStatement);
    for (const node of [
      ...calls.filter((call) => !isCheckedCall(call)),
      ...statements.filter(isOutsideFunctions),
    ]) {
      const problem = 'This code may change what XState runs, but the generator cannot follow it.';
      const fix = 'Declare all guards, actions and delays in one setup() at the top level of a file.';
      refusals.add(source.location(node), problem, fix, { rank: 'secondary' });
    }
  }
}

/** Inside a function, a parameter may hide the rule of the same name. */
const isOutsideFunctions = (node: Node) =>
  ts.findAncestor(node.compilerNode, ts.isFunctionLike) === undefined;

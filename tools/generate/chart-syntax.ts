/** Finds the locations and comments of a chart in its source code, because XState's machine has neither. */

import { posix } from 'node:path';
import { getOrInsert } from '../lib/cache.ts';
import { calleeOf, importOf, isDestructuring, machineCalls, unwrapped } from './machine-calls.ts';
import {
  type CallExpression,
  type ChartSource,
  callsIn,
  type Doc,
  docOf,
  Node,
  type ObjectLiteralExpression,
  type SourceFile,
  type SourceLocation,
  type SpreadAssignment,
  type VariableDeclaration,
} from './spec-source.ts';

/** A property of the chart, or an element of a list in it. */
export interface Found {
  /** The node that carries the doc comment and the source location. */
  readonly at: Node;
  readonly value: Node;
}

const noDoc: Doc = { text: '', tags: [] };

export class ChartSyntax {
  /** The file that creates the machine. */
  readonly file: SourceFile;
  readonly #source: ChartSource;
  /** The calls of `provide`, last one first, and then that of `createMachine`. */
  readonly #machineCalls: readonly CallExpression[];
  readonly #machine: Found | undefined;
  /** A cache of lookups by path. Most nodes are needed many times. */
  readonly #found = new Map<string, Found | undefined>();
  readonly #callsByName = new Map<string, readonly CallExpression[]>();
  readonly #declarations = new Map<string, VariableDeclaration | undefined>();

  constructor(source: ChartSource, file: SourceFile) {
    this.#source = source;
    this.file = file;
    this.#machineCalls = machineCalls(file, [...this.#calls('provide'), ...this.#calls('createMachine')]);
    this.#machine = this.#findMachine();
  }

  /** The location of the node at this path of keys, or of its nearest ancestor that can be found. */
  location(path: readonly (string | number)[]): SourceLocation {
    for (let length = path.length; length > 0; length -= 1) {
      const found = this.find(path.slice(0, length));
      if (found !== undefined) return this.#source.location(found.at);
    }
    return this.#machine === undefined
      ? `${this.#source.pathOf(this.file)}:1`
      : this.#source.location(this.#machine.at);
  }

  doc(path: readonly (string | number)[]): Doc {
    const found = this.find(path);
    return found === undefined ? noDoc : docOf(found.at);
  }

  /** Follows keys and positions from the root of the chart. */
  find(path: readonly (string | number)[]): Found | undefined {
    const step = path.at(-1);
    if (step === undefined) return this.#machine;
    const key = JSON.stringify(path);
    if (this.#found.has(key)) return this.#found.get(key);
    const owner = this.find(path.slice(0, -1));
    let found =
      owner && (typeof step === 'number' ? this.#element(owner, step) : this.#property(owner.value, step));
    if (owner && ['on', 'after', 'states'].includes(String(path.at(-2))))
      found ??= this.#computed(owner.value);
    this.#found.set(key, found);
    return found;
  }

  /** True if the branches are written as an array, in which case each has its own comment. */
  isList(path: readonly (string | number)[]): boolean {
    const found = this.find(path);
    return found !== undefined && Node.isArrayLiteralExpression(found.value);
  }

  /** The names of the properties at a path, including those of spread objects. */
  keys(path: readonly (string | number)[]): readonly string[] {
    const found = this.find(path);
    return found === undefined ? [] : this.#keysOf(found.value);
  }

  #keysOf(value: Node): readonly string[] {
    if (!Node.isObjectLiteralExpression(value)) return [];
    return value
      .getProperties()
      .flatMap((property) =>
        Node.isSpreadAssignment(property)
          ? this.#keysOf(this.resolve(property.getExpression()))
          : [keyOf(property)],
      );
  }

  /**
   * The option objects, highest precedence first: `machine.provide(options)`, `createMachine(chart,
   * options)`, `setup(options)`.
   */
  get options(): readonly Node[] {
    const all = this.#machineCalls.map((call) => call.getArguments()[call === this.#machineCall ? 1 : 0]);
    const extended = this.#setupCalls.filter((call) => calleeOf(call) === 'extend');
    return [...all, ...[...extended, this.#setup].map((call) => call?.getArguments()[0])].flatMap(
      (options) => options ?? [],
    );
  }

  /** The location in setup() that declares a guard, an action or a delay. */
  locationInSetup(name: string): SourceLocation {
    const setup = this.#setup;
    for (const node of setup?.getDescendants() ?? []) {
      const names = Node.isShorthandPropertyAssignment(node) || Node.isPropertyAssignment(node);
      if (names && keyOf(node) === name) return this.#source.location(node);
    }
    return this.locationOfSetup;
  }

  /** The call of setup(), or the machine if there is none. */
  get locationOfSetup(): SourceLocation {
    const setup = this.#setup;
    return setup === undefined ? this.location([]) : this.#source.location(setup);
  }

  /** The names of types that setup() mentions for a key of `types`: 'ServerEvent' for events. */
  typesInSetup(key: string): readonly string[] {
    const options = this.#setup?.getArguments()[0];
    const types = options && (this.#property(options, 'types') ?? this.#property(options, 'schemas'));
    for (const node of types?.at.getDescendants() ?? []) {
      const isKey =
        (Node.isPropertyAssignment(node) || Node.isPropertySignature(node)) && node.getName() === key;
      if (!isKey) continue;
      return node
        .getDescendants()
        .filter(Node.isTypeReference)
        .map((reference) => reference.getTypeName().getText());
    }
    return [];
  }

  /** Searches the file of the machine first, and then the files of the same folder that it imports. */
  #calls(name: string): readonly CallExpression[] {
    return getOrInsert(this.#callsByName, name, () => this.#findCalls(name));
  }

  #findCalls(name: string): readonly CallExpression[] {
    const imported = this.file.getImportDeclarations().flatMap((declaration) => {
      const path = posix.join(this.file.getDirectoryPath(), declaration.getModuleSpecifierValue());
      return this.#source.chartFiles.find((file) => file.getFilePath() === path) ?? [];
    });
    return [this.file, ...imported].flatMap(callsIn).filter((call) => calleeOf(call) === name);
  }

  /**
   * The `createMachine` call of the exported machine. The file may also create machines that this one
   * invokes.
   */
  get #machineCall(): CallExpression | undefined {
    return this.#machineCalls.at(-1);
  }

  /** The setup() call of this machine. It is either chained to createMachine() or stored in a constant. */
  get #setup(): CallExpression | undefined {
    const own = this.#setupCalls.find((call) => calleeOf(call) === 'setup');
    return own ?? this.#calls('setup')[0];
  }

  /** The calls before `.createMachine()`: `setup(…)`, and `.extend(…)` after it. The last one comes first. */
  get #setupCalls(): readonly CallExpression[] {
    const calls: CallExpression[] = [];
    let called = this.#machineCall?.getExpression();
    while (Node.isPropertyAccessExpression(called)) {
      const receiver = this.resolve(called.getExpression());
      if (!Node.isCallExpression(receiver)) break;
      calls.push(receiver);
      called = receiver.getExpression();
    }
    return calls;
  }

  #findMachine(): Found | undefined {
    const call = this.#machineCall;
    const configuration = call?.getArguments()[0];
    if (call === undefined || configuration === undefined) return undefined;
    const statement = call.getFirstAncestor(Node.isVariableStatement);
    return { at: statement ?? call, value: this.resolve(configuration) };
  }

  #element(list: Found, position: number): Found | undefined {
    if (!Node.isArrayLiteralExpression(list.value)) return position === 0 ? list : undefined;
    const elements = this.#elementsOf(list.value);
    // The positions after a spread of unknown length are unknown.
    const element = elements.slice(0, position + 1).some(Node.isSpreadElement)
      ? undefined
      : elements[position];
    return element && { at: element, value: this.resolve(element) };
  }

  /** The elements of a list, or a single value. Spreads of array literals are replaced by their elements. */
  #elementsOf(written: Node): readonly Node[] {
    const list = this.resolve(Node.isSpreadElement(written) ? written.getExpression() : written);
    if (!Node.isArrayLiteralExpression(list)) return [written];
    return list.getElements().flatMap((each) => this.#elementsOf(each));
  }

  /** If only one key is computed, as in `after: { [5 * SECOND]: … }`, it is the one that is not found. */
  #computed(value: Node): Found | undefined {
    const unknown = (Node.isObjectLiteralExpression(value) ? value.getProperties() : []).filter((each) => {
      if (Node.isSpreadAssignment(each)) return true;
      const name = each.getNameNode();
      return Node.isComputedPropertyName(name) && literalIn(name.getExpression()) === undefined;
    });
    const [only, ...others] = unknown;
    return Node.isPropertyAssignment(only) && others.length === 0 ? this.#valueOf(only) : undefined;
  }

  #property(value: Node, key: string): Found | undefined {
    if (!Node.isObjectLiteralExpression(value)) return undefined;
    for (const property of [...value.getProperties()].reverse()) {
      if (Node.isSpreadAssignment(property)) {
        const found = this.#property(this.resolve(property.getExpression()), key);
        if (found !== undefined) return found;
      } else if (keyOf(property) === key) {
        return this.#valueOf(property);
      }
    }
    return undefined;
  }

  /** A state can be a separate constant with its own comment. A comment at the use site takes precedence. */
  #valueOf(property: ReturnType<ObjectLiteralExpression['getProperties']>[number]): Found {
    if (Node.isPropertyAssignment(property)) {
      return this.#constant(property, property.getInitializerOrThrow());
    }
    if (Node.isShorthandPropertyAssignment(property)) {
      return this.#constant(property, property.getNameNode());
    }
    return { at: property, value: property };
  }

  #constant(property: Node, value: Node): Found {
    const declaration = Node.isIdentifier(value) ? this.#declarationOf(value) : undefined;
    const resolved = this.resolve(value);
    // Only object literals are located at their declaration. For other values, such as a function in place of
    // a rule name, errors must point to the use site.
    if (declaration === undefined || !Node.isObjectLiteralExpression(resolved))
      return { at: property, value: resolved };
    const statement = declaration.getVariableStatement() ?? declaration;
    const documented = docOf(property).text === '' && docOf(property).tags.length === 0;
    return { at: documented ? statement : property, value: resolved };
  }

  /** The constant that an identifier refers to, in its own file or an imported one. */
  #declarationOf(identifier: Node): VariableDeclaration | undefined {
    const name = identifier.getText();
    const file = identifier.getSourceFile();
    const key = `${file.getFilePath()}#${name}`;
    if (!this.#declarations.has(key))
      this.#declarations.set(key, file.getVariableDeclaration(name) ?? this.#importedConstant(file, name));
    return this.#declarations.get(key);
  }

  #importedConstant(file: SourceFile, name: string): VariableDeclaration | undefined {
    const imported = importOf(file, name);
    if (imported === undefined) return undefined;
    const path = posix.join(file.getDirectoryPath(), imported.declaration.getModuleSpecifierValue());
    const paths = [path, `${path}.ts`, path.replace(/\.js$/, '.ts'), `${path}/index.ts`];
    const from = this.#source.chartFiles.find((each) => paths.includes(each.getFilePath()));
    return from?.getVariableDeclaration(imported.name);
  }

  /** Resolves constants, casts and createStateConfig(). */
  resolve(written: Node): Node {
    const node = unwrapped(written);
    if (Node.isCallExpression(node)) {
      const [argument] = node.getArguments();
      const isConfiguration = calleeOf(node) === 'createStateConfig';
      return isConfiguration && argument !== undefined ? this.resolve(argument) : node;
    }
    if (Node.isIdentifier(node)) {
      const declaration = this.#declarationOf(node);
      const initializer = isDestructuring(declaration) ? undefined : declaration?.getInitializer();
      return initializer === undefined ? node : this.resolve(initializer);
    }
    return node;
  }
}

type Property = Exclude<ReturnType<ObjectLiteralExpression['getProperties']>[number], SpreadAssignment>;

/** The key of a property as a string: 'update' for `[Transition.Update]`, '10000' for `10_000`. */
export function keyOf(property: Property): string {
  const name = property.getNameNode();
  const written = Node.isComputedPropertyName(name) ? name.getExpression() : name;
  return Node.isIdentifier(name) ? name.getText() : (literalIn(written) ?? written.getText());
}

/** The value of a string or number literal, which may also be a constant or an enum member. */
export function literalIn(node: Node): string | undefined {
  const value =
    Node.isStringLiteral(node) || Node.isNoSubstitutionTemplateLiteral(node) || Node.isNumericLiteral(node)
      ? node.getLiteralValue()
      : Node.isIdentifier(node) || Node.isPropertyAccessExpression(node)
        ? node.getType().getLiteralValue()
        : undefined;
  return value === undefined ? undefined : String(value);
}

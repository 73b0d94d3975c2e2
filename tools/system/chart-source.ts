/**
 * Reads from a system's source code what XState machines do not keep at run time: the file of each actor's
 * chart, the types of its events, and the source lines of its transitions.
 */

import { dirname, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Node, type ObjectLiteralExpression, Project, type SourceFile, type Type, ts } from 'ts-morph';

const ownFolder = dirname(fileURLToPath(import.meta.url));

/** A module resolver that skips this folder and all packages, because XState's types take seconds to load. */
const onlyCharts = {
  resolveModuleNames: (names: readonly string[], file: string) =>
    names.map((name) => {
      if (!name.startsWith('.')) return undefined;
      const options = { allowImportingTsExtensions: true, moduleResolution: ts.ModuleResolutionKind.Bundler };
      const { resolvedModule } = ts.resolveModuleName(name, file, options, ts.sys);
      return resolvedModule?.resolvedFileName.startsWith(ownFolder) === true ? undefined : resolvedModule;
    }),
};

/** Shared by all systems. Like the module loader, it reads each file only once. */
let project: Project | null = null;

function sharedProject(): Project {
  project ??= new Project({
    compilerOptions: {
      target: ts.ScriptTarget.ES2023,
      lib: ['lib.es5.d.ts'],
      module: ts.ModuleKind.ESNext,
      allowImportingTsExtensions: true,
      noEmit: true,
      strict: true,
      types: [],
    },
    skipAddingFilesFromTsConfig: true,
    resolutionHost: () => onlyCharts as never,
  });
  return project;
}

export interface Lines {
  /** Relative to the current folder. */
  readonly file: string;
  readonly first: number;
  readonly last: number;
}

export class SystemSource {
  readonly #file: SourceFile;

  /** Throws if the file cannot be read. */
  constructor(path: string) {
    this.#file = sharedProject().addSourceFileAtPath(path);
  }

  /** The type of the events that a chart handles, or null if its source declares none. */
  eventsOf(actor: string): Type | null {
    const types = this.#findFrom(actor, (node) => typesIn(node));
    const events = types?.getInitializer()?.getType().getProperty('events');
    return events === undefined || types === undefined ? null : events.getTypeAtLocation(types);
  }

  /**
   * The source lines at a key path in the chart, such as ['on', 'Write', 0]. If the path does not exist,
   * those of its longest existing prefix. Null if the chart is not found.
   */
  linesOf(actor: string, path: readonly (string | number)[]): Lines | null {
    let found: Node | undefined = this.#findFrom(actor, configurationIn);
    let value: Node | undefined = found;
    for (const key of path) {
      const next: Node | undefined = value && partOf(value, key);
      if (next === undefined) break;
      found = next;
      value = resolved(next);
    }
    return found === undefined ? null : linesOfNode(found);
  }

  /** The lines of a guard or an action in `setup`. Null if unknown. */
  linesOfRule(actor: string, name: string): Lines | null {
    const rule = this.#findFrom(actor, (node) => ruleIn(node, name));
    return rule === undefined ? null : linesOfNode(rule);
  }

  /** Searches the declaration of the actor's machine, and then the declarations that it refers to. */
  #findFrom<Found>(actor: string, find: (node: Node) => Found | undefined): Found | undefined {
    const machine = firstIn(callsOf(this.#file, 'system'), (node) => machineIn(node, actor));
    return machine && firstIn([machine], find);
  }
}

/** Searches the nodes, and then, transitively, the declarations of the identifiers in them. */
function firstIn<Found>(nodes: readonly Node[], find: (node: Node) => Found | undefined): Found | undefined {
  const seen = new Set(nodes);
  for (const node of seen) {
    const found = find(node);
    if (found !== undefined) return found;
    for (const name of [node, ...node.getDescendants()].filter(Node.isIdentifier)) {
      const declaration = declarationOf(name);
      if (declaration !== undefined) seen.add(declaration);
    }
  }
  return undefined;
}

/** The value of `server` in `actors: { server: … }`. */
function machineIn(node: Node, actor: string): Node | undefined {
  const objects = [node, ...node.getDescendants()].filter(Node.isObjectLiteralExpression);
  const actors = objects.map((object) => propertyOf(object, 'actors')).find((found) => found !== undefined);
  const machine = actors && partOf(resolved(actors), actor);
  return machine && resolved(machine);
}

const linesOfNode = (node: Node): Lines => ({
  file: relative(process.cwd(), node.getSourceFile().getFilePath()).replaceAll('\\', '/'),
  first: node.getStartLineNumber(),
  last: node.getEndLineNumber(),
});

function ruleIn(node: Node, name: string): Node | undefined {
  for (const setup of callsOf(node, 'setup').flatMap((call) => call.getArguments().slice(0, 1))) {
    for (const kind of ['guards', 'actions']) {
      const rules = partOf(setup, kind);
      const rule = rules && partOf(resolved(rules), name);
      if (rule !== undefined) return rule;
    }
  }
  return undefined;
}

const typesIn = (node: Node) =>
  node
    .getDescendantsOfKind(ts.SyntaxKind.PropertyAssignment)
    .find((property) => property.getName() === 'types');

const configurationIn = (node: Node) =>
  callsOf(node, 'createMachine')
    .flatMap((call) => call.getArguments().slice(0, 1))
    .map(resolved)
    .find(Node.isObjectLiteralExpression);

/** Undefined for identifiers that are imported from packages or not declared. */
function declarationOf(name: Node): Node | undefined {
  const parent = name.getParent();
  const symbol = Node.isShorthandPropertyAssignment(parent) ? parent.getValueSymbol() : name.getSymbol();
  return (symbol?.getAliasedSymbol() ?? symbol)?.getDeclarations()[0];
}

const callsOf = (node: Node, name: string) =>
  [node, ...node.getDescendants()]
    .filter(Node.isCallExpression)
    .filter((call) => call.getExpression().getText().split('.').at(-1) === name);

/** Resolves a property or variable to its value, looking through casts and the `system()` call. */
function resolved(node: Node): Node {
  if (Node.isPropertyAssignment(node) || Node.isVariableDeclaration(node))
    return resolved(node.getInitializerOrThrow());
  if (Node.isShorthandPropertyAssignment(node)) return resolved(node.getNameNode());
  if (Node.isAsExpression(node) || Node.isSatisfiesExpression(node)) return resolved(node.getExpression());
  if (Node.isPropertyAccessExpression(node)) {
    const part = partOf(resolved(node.getExpression()), node.getName());
    return part === undefined ? node : resolved(part);
  }
  if (Node.isCallExpression(node) && node.getExpression().getText() === 'system')
    return resolved(node.getArguments()[0] ?? node);
  const declaration = Node.isIdentifier(node) ? declarationOf(node) : undefined;
  return declaration !== undefined && Node.isVariableDeclaration(declaration) ? resolved(declaration) : node;
}

/** Looks up a property or an element. XState accepts a single transition instead of an array. */
function partOf(node: Node, key: string | number): Node | undefined {
  if (typeof key === 'number')
    return Node.isArrayLiteralExpression(node) ? node.getElements()[key] : node.getParent();
  if (!Node.isObjectLiteralExpression(node)) return undefined;
  return propertyOf(node, key);
}

function propertyOf(object: ObjectLiteralExpression, key: string): Node | undefined {
  for (const property of [...object.getProperties()].reverse()) {
    if (Node.isSpreadAssignment(property)) {
      const found = partOf(resolved(property.getExpression()), key);
      if (found !== undefined) return found;
    } else if (property.getName().replace(/^['"]|['"]$/g, '') === key) return property;
  }
  return undefined;
}

/** Finds the parameters of public functions that are options, and the objects of options in them. */

import { join } from 'node:path';
import {
  type ClassDeclaration,
  type MethodDeclaration,
  Node,
  type ParameterDeclaration,
  Project,
  SyntaxKind,
  type Type,
} from 'ts-morph';
import * as raftchart from '../../../runtime/entry-points/node.ts';
import { repository } from '../../../tools/build/repository.ts';

/** Plain objects that are no options, but data of the node itself. */
const notOptions: ReadonlySet<string> = new Set([
  'KeptHistory',
  'Caller',
  'Cancellation',
  'DefinedMachine',
  'Environment',
  'NodeEnvironment',
  'NodeWithStore',
  'SaveBatch',
  'ThreadStart',
]);

/**
 * `openNode` has options; so has its option `openNode timers`, and each element of the list `new TcpTransport
 * seeds[]`.
 */
export function optionParameters(): readonly string[] {
  const project = new Project({ tsConfigFilePath: join(repository, 'runtime/entry-points/tsconfig.json') });
  const index = project.getSourceFileOrThrow(join(repository, 'runtime/entry-points/node.ts'));
  const found = new Set<string>();
  for (const [name, declarations] of index.getExportedDeclarations()) {
    for (const declaration of declarations.filter((each) => !isOfProtocol(each))) {
      if (Node.isFunctionDeclaration(declaration)) collect(name, declaration.getParameters(), found);
      if (Node.isClassDeclaration(declaration)) collectFromClass(declaration, found);
    }
  }
  return [...found].sort();
}

/**
 * The name under which a class was declared counts. Programs create no errors, and no objects of a class that
 * is exported as a type only.
 */
function collectFromClass(declaration: ClassDeclaration, found: Set<string>): void {
  const name = declaration.getName() ?? '';
  if (name.endsWith('Error')) return;
  for (const declared of name in raftchart ? declaration.getConstructors() : [])
    if (declared.getScope() === 'public') collect(`new ${name}`, declared.getParameters(), found);
  for (const method of methodsOf(declaration)) {
    const isInternal = method.getJsDocs().some((doc) => doc.getText().includes('@internal'));
    if (isInternal || method.getScope() !== 'public' || method.getName().startsWith('#')) continue;
    const declared = [method, ...method.getOverloads()];
    for (const each of declared) collect(`${name}.${method.getName()}`, each.getParameters(), found);
  }
}

/** With those that it inherits. */
function methodsOf(declaration: ClassDeclaration): readonly MethodDeclaration[] {
  const inherited = declaration.getBaseClass();
  const own = [...declaration.getInstanceMethods(), ...declaration.getStaticMethods()];
  return inherited === undefined ? own : [...own, ...methodsOf(inherited)];
}

function collect(call: string, parameters: readonly ParameterDeclaration[], found: Set<string>): void {
  for (const parameter of parameters)
    for (const type of recordsIn(parameter.getType()))
      if (!isData(type)) collectGroups(call, type, parameter, found);
}

function collectGroups(path: string, type: Type, at: Node, found: Set<string>): void {
  found.add(path);
  for (const property of type.getProperties()) {
    const value = property.getTypeAtLocation(at);
    const name = `${property.getName()}${value.getNonNullableType().isArray() ? '[]' : ''}`;
    for (const inner of recordsIn(value))
      if (!isData(inner)) collectGroups(`${path} ${name}`, inner, at, found);
  }
}

/** The members of a union, and the elements of a list, if they are plain objects. */
function recordsIn(type: Type): readonly Type[] {
  if (type.isUnion()) return type.getUnionTypes().flatMap(recordsIn);
  const element = type.getArrayElementType();
  if (element !== undefined) return recordsIn(element);
  return isRecord(type) ? [type] : [];
}

/** True for an interface that has properties of this repository and no methods. */
function isRecord(type: Type): boolean {
  const isObject = type.isObject() || (type.isIntersection() && type.getIntersectionTypes().every(isRecord));
  if (!isObject || type.isClass() || type.getCallSignatures().length > 0) return false;
  const declarations = type.getProperties().flatMap((property) => property.getDeclarations());
  return declarations.length > 0 && declarations.every(isOwnProperty);
}

/** The functions of the protocol are rules: programs call them with the state of a server. */
const isOfProtocol = (node: Node) => /\/(spec|generated)\//.test(node.getSourceFile().getFilePath());

const isOwnProperty = (node: Node) =>
  Node.isPropertySignature(node) && !node.getSourceFile().getFilePath().includes('/node_modules/');

/** Data of the protocol, such as a log entry or a configuration. Its limits and timers are options. */
function isData(type: Type): boolean {
  if (notOptions.has(type.getSymbol()?.getName() ?? '')) return true;
  const declarations = type.getProperties().flatMap((property) => property.getDeclarations());
  return declarations.every((node) => {
    const owner = node.getParentIfKind(SyntaxKind.InterfaceDeclaration)?.getName() ?? '';
    return isOfProtocol(node) && !/(Limits|Lengths)$/.test(owner);
  });
}

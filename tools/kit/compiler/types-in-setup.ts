/** Finds the types of a chart in setup(), and the names of its events. */

import type { AnyStateMachine } from 'xstate';
import type { ChartSyntax } from '../../generate/chart-syntax.ts';
import {
  type InterfaceDeclaration,
  Node,
  stringLiterals,
  type TypeLiteralNode,
} from '../../generate/spec-source.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';

/** The order of the type arguments of setup(). */
const ARGUMENTS = [
  'context',
  'events',
  'actors',
  'children',
  'actions',
  'guards',
  'delays',
  'tags',
  'input',
  'output',
  'emitted',
];

/** The type that setup() declares for the context, the events, the emitted events or the input. */
export function typeInSetup(syntax: ChartSyntax, key: string): Node | undefined {
  const types = syntax.findInSetup(['types']) ?? syntax.find(['types']);
  const whole = types && castIn(types.at);
  const members = whole && membersOf(whole);
  if (members !== undefined) return members.getProperty(key)?.getTypeNode();
  const own = syntax.findInSetup(['types', key]) ?? syntax.find(['types', key]);
  return own === undefined ? syntax.typeArguments[ARGUMENTS.indexOf(key)] : castIn(own.at);
}

/** The declaration that lists the members of an object type, following references to named types. */
function membersOf(type: Node): TypeLiteralNode | InterfaceDeclaration | undefined {
  if (Node.isTypeLiteral(type)) return type;
  if (!Node.isTypeReference(type)) return undefined;
  const name = type.getTypeName().getSymbol();
  const [declared] = (name?.getAliasedSymbol() ?? name)?.getDeclarations() ?? [];
  if (Node.isInterfaceDeclaration(declared)) return declared;
  const aliased = Node.isTypeAliasDeclaration(declared) ? declared.getTypeNode() : undefined;
  return aliased && membersOf(aliased);
}

/** The inferred type of the initial context, for a chart that does not declare one. */
export function contextIn(syntax: ChartSyntax): string {
  const written = syntax.find(['context'])?.value;
  const type = Node.isArrowFunction(written) ? written.getReturnType() : written?.getType();
  return type?.getText(written) ?? '{}';
}

/** The type in `key: {} as Type`. */
function castIn(property: Node): Node | undefined {
  const value = Node.isPropertyAssignment(property) ? property.getInitializer() : property;
  return Node.isAsExpression(value) ? value.getTypeNode() : undefined;
}

/** The type of the event by which XState reports a result. */
export function resultType(syntax: ChartSyntax, event: string, machine: AnyStateMachine): string | Node {
  const invoked = nodesOf(machine.root).flatMap(({ invoke }) => invoke);
  const { src } = invoked.find(({ id }) => event === `xstate.done.actor.${id}`) ?? {};
  const made = typeof src === 'string' ? syntax.findInSetup(['actors', src])?.value : undefined;
  if (!event.startsWith('xstate.done.actor.')) return 'unknown';
  if (!Node.isCallExpression(made)) return 'any';
  const [output] = made.getTypeArguments();
  if (output !== undefined) return output;
  const [work] = made.getArguments();
  const returned = Node.isArrowFunction(work) ? work.getReturnType().getTypeArguments()[0] : undefined;
  const text = returned?.getText(work) ?? 'any';
  return hasOnlyKnownNames(text) ? text : 'any';
}

const KNOWN_NAMES = new Set(
  (
    'any Array bigint boolean Date Error false Map never null number object Promise readonly Record Set string ' +
    'symbol true undefined unknown void'
  ).split(' '),
);

/** False if an inferred type refers to other types, which generated code would have to import. */
function hasOnlyKnownNames(type: string): boolean {
  const names = type.replace(/"[^"]*"|'[^']*'/g, '').match(/[A-Za-z_$][\w$]*(?!\w*\??:)/g) ?? [];
  return names.every((name) => KNOWN_NAMES.has(name));
}

/** The values of the field `type`, per member of the union, in the order of TypeScript. */
export function eventNamesIn(node: Node | undefined): readonly (readonly string[])[] {
  const type = node?.getType();
  if (node === undefined || type === undefined) return [];
  const members = type.isUnion() ? type.getUnionTypes() : [type];
  return members.map((member) => {
    const field = member.getProperty('type')?.getTypeAtLocation(node);
    return (field && stringLiterals(field)) ?? [];
  });
}

/** How a chart declares its events. */
export interface DeclaredEvents {
  readonly names: readonly string[];
  /**
   * False if some names are members of enums, patterns or types of packages: code then casts them to strings.
   */
  readonly areStrings: boolean;
  /** False if there may be events with other names. */
  readonly areAll: boolean;
}

export function declaredEvents(syntax: ChartSyntax): DeclaredEvents {
  const node = typeInSetup(syntax, 'events');
  const members = eventNamesIn(node);
  const type = node?.getType();
  const isEnum = (type?.isUnion() ? type.getUnionTypes() : [type]).some((member) => {
    const names = node && member?.getProperty('type')?.getTypeAtLocation(node);
    return names?.isEnumLiteral() || names?.getUnionTypes().some((each) => each.isEnumLiteral());
  });
  const areAll = members.length > 0 && members.every((names) => names.length > 0);
  return { names: members.flat(), areStrings: !isEnum && (areAll || members.length === 0), areAll };
}

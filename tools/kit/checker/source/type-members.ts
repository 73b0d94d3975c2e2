/** The values that TypeScript allows for a type, beyond those that its declaration lists. */

import { ts } from 'ts-morph';
import { descendantsOf, type Syntax, unwrapped } from './follow-names.ts';

export const membersOf = (type: ts.Type): readonly ts.Type[] => (type.isUnion() ? type.types : [type]);

/**
 * True if the type may have fields that the compiler does not list: it is `any`, as an import that was not
 * loaded is, or it inherits from such a type.
 */
export function isUnreadable(checker: ts.TypeChecker, type: ts.Type): boolean {
  if (type.flags & ts.TypeFlags.Any) return true;
  // Of `Readonly<Order>` and `Order & Paid`, only the fields still lead to the interface.
  const owners = type
    .getProperties()
    .flatMap(({ declarations = [] }) => declarations.map(({ parent }) => parent));
  return [...new Set([...(type.getSymbol()?.declarations ?? []), ...owners])]
    .filter(ts.isInterfaceDeclaration)
    .flatMap(({ heritageClauses }) => heritageClauses?.[0]?.types ?? [])
    .some((base) => isUnreadable(checker, checker.getTypeAtLocation(base)));
}

/** The numeric enums of which a union has all members. */
export function numericEnumsIn(checker: ts.TypeChecker, { types }: ts.UnionType): readonly ts.Type[] {
  const members = types.filter((type) => type.flags & ts.TypeFlags.EnumLiteral && type.isNumberLiteral());
  return [...new Set(members.map((member) => checker.getBaseTypeOfLiteralType(member)))].filter((type) =>
    membersOf(type).every((member) => types.includes(member)),
  );
}

/** A bit operator that shows an enum to be a set of flags, in its declaration or in `code`. */
export function bitOperationOn(
  checker: ts.TypeChecker,
  type: ts.Type,
  code: readonly ts.Node[],
): ts.Node | undefined {
  const isOfEnum = (written: ts.Node): boolean => {
    const node = unwrapped(written);
    if (ts.isPrefixUnaryExpression(node)) return isOfEnum(node.operand);
    return checker.getBaseTypeOfLiteralType(checker.getTypeAtLocation(node)) === type;
  };
  const declaration = (type.symbol.declarations ?? []).flatMap((node) => descendantsOf(node));
  // In `1 << Color.Red`, the enum numbers the bits, and is no set of them.
  const uses = operationsIn(code, /^[&|^]=?$/).filter(({ left, right }) => [left, right].some(isOfEnum));
  return operationsIn(declaration, /^(<<|\|)$/)[0] ?? uses[0];
}

const operationsIn = (code: readonly ts.Node[], operator: RegExp) =>
  code.filter(ts.isBinaryExpression).filter(({ operatorToken }) => operator.test(operatorToken.getText()));

/** Zero, and each union of the flags. Null if there are more than `limit`. */
export function combinationsOfFlags(type: ts.Type, limit: number): readonly number[] | null {
  const combinations = new Set([0]);
  for (const { value } of membersOf(type).filter((member) => member.isNumberLiteral())) {
    for (const others of [...combinations]) combinations.add(others | value);
    if (combinations.size > limit) return null;
  }
  return [...combinations];
}

/**
 * The fields that a member of a union may have from the others: `{ add: 1, remove: 2 }` is a value of
 * `{ add: 1 } | { remove: 2 }`. A shared field with disjoint types, such as a tag, keeps two members apart.
 */
export function fieldsOfOtherMembers(
  checker: ts.TypeChecker,
  type: ts.Type,
  union: readonly ts.Type[],
): readonly ts.Symbol[] {
  const isWithin = (one: ts.Symbol, other: ts.Symbol) =>
    membersOf(checker.getTypeOfSymbol(one)).some((member) =>
      checker.isTypeAssignableTo(member, checker.getTypeOfSymbol(other)),
    );
  const fits = (field: ts.Symbol) => {
    const own = type.getProperty(field.name);
    return own === undefined || isWithin(own, field) || isWithin(field, own);
  };
  // Primitives and collections have methods, and classes have a declaration as a value.
  const isRecord = (other: ts.Type) =>
    other.getSymbol()?.valueDeclaration === undefined &&
    other.getProperties().every(({ flags }) => !(flags & ts.SymbolFlags.Method));
  return union
    .filter((other) => other !== type && isRecord(other) && other.getProperties().every(fits))
    .flatMap((other) => other.getProperties().filter(({ name }) => !type.getProperty(name)));
}

/** The types that `code` passes for a type parameter of a function. Empty unless each use names one. */
export function typeArgumentsFor(
  syntax: Syntax,
  parameter: ts.Type,
  code: readonly ts.Node[],
): readonly ts.Type[] {
  const [declaration] = parameter.getSymbol()?.declarations ?? [];
  if (declaration === undefined || !ts.isTypeParameterDeclaration(declaration)) return [];
  const generic = declaration.parent;
  if (!ts.isFunctionLike(generic)) return [];
  const index = generic.typeParameters?.indexOf(declaration) ?? 0;
  const types = code
    .filter((node) => ts.isIdentifier(node) && syntax.codeOf(node) && syntax.functionOf(node) === generic)
    .map(({ parent }) => (ts.isCallExpression(parent) ? parent.typeArguments?.[index] : undefined))
    .map((written) => written && syntax.checker.getTypeFromTypeNode(written));
  const isGeneric = ({ flags }: ts.Type) => flags & ts.TypeFlags.TypeParameter;
  const known = types.flatMap((type) =>
    type === undefined || membersOf(type).some(isGeneric) ? [] : [type],
  );
  return known.length === types.length ? known : [];
}

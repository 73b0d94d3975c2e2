/** Reads the type of a field from its syntax, because TypeScript's types do not keep the order of a union. */

import { docOf, Node } from '../spec-source.ts';
import type { Cast, FieldShape } from './message-shapes.ts';
import type { MessageTypes } from './read-message-shapes.ts';

/** The default size limit for strings with a branded type, such as NodeId. Such strings must not be empty. */
const BRANDED_MAX_BYTES = 64;
/** A choice is encoded as one byte. */
const MAX_CHOICES = 255;

/** The limits from the tags of a field, or of the alias that it uses. */
interface Bounds {
  readonly maxBytes: number | undefined;
  readonly maxItems: number | undefined;
}

type Result = FieldShape | undefined;

/** An optional field with `@since` and `@default` is always sent: with that value, if it is left out. */
export function isOptionalWithoutDefault(field: Node): boolean {
  const isOptional = Node.isPropertySignature(field) && field.hasQuestionToken();
  const tags = docOf(field).tags.map(({ name }) => name);
  return isOptional && !(tags.includes('since') && tags.includes('default'));
}

export function readFieldShape(types: MessageTypes, property: Node): Result {
  if (!Node.isPropertySignature(property)) return undefined;
  if (isOptionalWithoutDefault(property)) {
    return types.refuse(
      property,
      `${property.getName()} is optional.`,
      'Write T | null, or tag it @since and @default: every field is always sent.',
    );
  }
  const node = property.getTypeNode();
  if (node === undefined)
    return types.refuse(property, `${property.getName()} has no type.`, 'Declare its type.');
  return new FieldTypes(types, property).shape(node, boundsOf(types, property), null);
}

/** Reads one field. Refusals have the location of its declaration. */
class FieldTypes {
  readonly #types: MessageTypes;
  readonly #property: Node;
  readonly #name: string;

  constructor(types: MessageTypes, property: Node) {
    this.#types = types;
    this.#property = property;
    this.#name = property.getSymbol()?.getName() ?? property.getText();
  }

  shape(node: Node, bounds: Bounds, cast: Cast): Result {
    if (Node.isParenthesizedTypeNode(node)) return this.shape(node.getTypeNode(), bounds, cast);
    if (Node.isTypeOperatorTypeNode(node)) return this.shape(node.getTypeNode(), bounds, cast);
    if (Node.isArrayTypeNode(node)) return this.#list(node.getElementTypeNode(), bounds);
    if (Node.isUnionTypeNode(node)) return this.#union(node.getTypeNodes(), bounds, cast);
    if (Node.isTypeReference(node)) return this.#reference(node, bounds);
    if (Node.isNumberKeyword(node)) return { kind: 'integer', cast };
    if (Node.isBooleanKeyword(node)) return { kind: 'boolean', cast };
    if (Node.isStringKeyword(node)) return this.#text(bounds, cast);
    return this.#unknown(node);
  }

  #text(bounds: Bounds, cast: Cast): Result {
    const maxBytes = bounds.maxBytes ?? (cast === null ? undefined : BRANDED_MAX_BYTES);
    if (maxBytes === undefined) return this.#lacks('maxBytes');
    return { kind: 'text', cast, minBytes: cast === null ? 0 : 1, maxBytes };
  }

  #list(element: Node, bounds: Bounds): Result {
    if (bounds.maxItems === undefined) return this.#lacks('maxItems');
    const item = this.shape(element, bounds, null);
    if (item === undefined) return undefined;
    if (item.kind === 'list')
      return this.#refuse('is a list of lists', 'Make the inner list a field of an interface.');
    return { kind: 'list', item, maxItems: bounds.maxItems };
  }

  #union(members: readonly Node[], bounds: Bounds, cast: Cast): Result {
    const others = members.filter((member) => !isNull(member));
    const [only] = others;
    if (others.length < members.length && only !== undefined) {
      const item = others.length === 1 ? this.shape(only, bounds, cast) : this.#union(others, bounds, cast);
      if (item?.kind === 'list')
        return this.#refuse('is a list or null', 'Use an empty list instead of null.');
      return item === undefined ? undefined : { kind: 'nullable', item };
    }
    const values = members.map(stringValue);
    if (!values.every((value) => value !== undefined)) {
      return this.#refuse(
        'is a union of more than null and string literals',
        'Use one type, or add a message for each type.',
      );
    }
    if (values.length > MAX_CHOICES)
      return this.#refuse('has more than 255 values', 'Use a string with @maxBytes.');
    return { kind: 'choice', cast, values };
  }

  #reference(node: Node, bounds: Bounds): Result {
    if (!Node.isTypeReference(node)) return undefined;
    const name = node.getTypeName().getText();
    if (name === 'Uint8Array') {
      return bounds.maxBytes === undefined
        ? this.#lacks('maxBytes')
        : { kind: 'bytes', maxBytes: bounds.maxBytes };
    }
    const [argument] = node.getTypeArguments();
    if ((name === 'ReadonlyArray' || name === 'Array') && argument !== undefined)
      return this.#list(argument, bounds);
    const declaration = this.#types.declarationOf(node);
    if (declaration !== undefined && Node.isInterfaceDeclaration(declaration)) {
      if (this.#types.isInProgress(declaration))
        return this.#refuse(`contains its own type ${name}`, 'Use a flat list.');
      return { kind: 'record', record: this.#types.record(declaration) };
    }
    if (declaration !== undefined && Node.isTypeAliasDeclaration(declaration))
      return this.#alias(declaration, bounds);
    return this.#unknown(node);
  }

  /** A branded type is an intersection with string or number. Other aliases are resolved. */
  #alias(declaration: Node, bounds: Bounds): Result {
    if (!Node.isTypeAliasDeclaration(declaration)) return undefined;
    const node = declaration.getTypeNodeOrThrow();
    if (!declaration.isExported())
      return this.#refuse(
        `has the type ${declaration.getName()}, which is not exported`,
        'Export that type.',
      );
    const own = boundsOf(this.#types, declaration);
    const both = { maxBytes: bounds.maxBytes ?? own.maxBytes, maxItems: bounds.maxItems ?? own.maxItems };
    const [base] = Node.isIntersectionTypeNode(node) ? node.getTypeNodes() : [node];
    return base === undefined
      ? this.#unknown(node)
      : this.shape(base, both, this.#types.source.importable(declaration));
  }

  #lacks(tag: string): undefined {
    return this.#refuse(
      `has no @${tag}`,
      `Add @${tag} <number> to its doc comment: the codec requires a size limit.`,
    );
  }

  #unknown(node: Node): undefined {
    return this.#refuse(
      `has the type ${node.getText()}, which has no encoding`,
      'Use an integer, boolean, string, string literals, Uint8Array, an interface, a list of these, or T | null.',
    );
  }

  #refuse(problem: string, fix: string): undefined {
    return this.#types.refuse(this.#property, `${this.#name} ${problem}.`, fix);
  }
}

function boundsOf(types: MessageTypes, node: Node): Bounds {
  const { tags } = docOf(node);
  const bound = (name: string): number | undefined => {
    const tag = tags.find((candidate) => candidate.name === name);
    if (tag === undefined) return undefined;
    if (/^[1-9]\d*$/.test(tag.text)) return Number(tag.text);
    return types.refuse(node, `@${name} ${tag.text} is not a number above 0.`, `Write @${name} 1024.`) ?? 1;
  };
  return { maxBytes: bound('maxBytes'), maxItems: bound('maxItems') };
}

function isNull(node: Node): boolean {
  return Node.isLiteralTypeNode(node) && Node.isNullLiteral(node.getLiteral());
}

function stringValue(node: Node): string | undefined {
  if (!Node.isLiteralTypeNode(node)) return undefined;
  const literal = node.getLiteral();
  return Node.isStringLiteral(literal) ? literal.getLiteralValue() : undefined;
}

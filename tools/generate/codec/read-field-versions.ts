/** Reads the tags `@since`, `@until` and `@default`: which versions of the cluster send a field. */

import { docOf, Node } from '../spec-source.ts';
import type { FieldShape, FieldVersions } from './message-shapes.ts';
import type { MessageTypes } from './read-message-shapes.ts';

/** The first version of the cluster. Everything without a tag belongs to it. */
export const FIRST_VERSION = 1;

/** Undefined if all versions send the field. */
export function readFieldVersions(
  types: MessageTypes,
  property: Node,
  shape: FieldShape,
): FieldVersions | undefined {
  const { tags } = docOf(property);
  const given = tags.find(({ name }) => name === 'default');
  const since = readVersion(types, property, 'since') ?? FIRST_VERSION;
  const until = readVersion(types, property, 'until') ?? Number.POSITIVE_INFINITY;
  if (since === FIRST_VERSION && until === Number.POSITIVE_INFINITY) return undefined;
  const name = Node.isPropertySignature(property) ? property.getName() : '';
  const missing = given === undefined ? undefined : codeOf(shape, given.text);
  if (missing === undefined) {
    const example = exampleOf(shape);
    return types.refuse(
      property,
      given === undefined ? `${name} has no @default.` : `@default ${given.text} is not a value of ${name}.`,
      example === undefined
        ? 'Let its type allow null, and write @default null.'
        : `Write @default ${example}: servers use this value if a peer does not send the field.`,
    );
  }
  return { since, until, missing };
}

/** The number in a tag of a field or a message; undefined if there is no such tag. */
export function readVersion(types: MessageTypes, node: Node, tag: 'since' | 'until'): number | undefined {
  const text = docOf(node).tags.find(({ name }) => name === tag)?.text;
  if (text === undefined) return undefined;
  if (/^[1-9]\d*$/.test(text) && Number(text) > FIRST_VERSION) return Number(text);
  return types.refuse(
    node,
    `@${tag} ${text} is not a version after the first one.`,
    `Write @${tag} 2, or the number of a later version of the cluster.`,
  );
}

/** Converts the text of a `@default` tag to TypeScript code; undefined if it is not valid for the field. */
function codeOf(shape: FieldShape, text: string): string | undefined {
  const word = text.replace(/^(['"])(.*)\1$/, '$2');
  switch (shape.kind) {
    case 'integer':
      return /^\d{1,15}$/.test(text) ? String(Number(text)) : undefined;
    case 'boolean':
      return text === 'true' || text === 'false' ? text : undefined;
    case 'text':
      return shape.minBytes === 0 && /^(''|"")$/.test(text) ? "''" : undefined;
    case 'choice':
      return shape.values.includes(word) ? `'${word}'` : undefined;
    case 'nullable':
      return text === 'null' ? text : codeOf(shape.item, text);
    case 'list':
      return text === '[]' ? text : undefined;
    default:
      return undefined;
  }
}

function exampleOf(shape: FieldShape): string | undefined {
  const examples = ['0', 'false', "''", 'null', '[]'];
  if (shape.kind === 'choice') return `'${shape.values[0]}'`;
  return examples.find((example) => codeOf(shape, example) !== undefined);
}

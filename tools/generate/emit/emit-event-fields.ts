/**
 * event-fields.ts: the fields of all events and messages as data, so that tools can create and check them.
 */

import type { Chart } from '../chart.ts';
import { isOptionalWithoutDefault, UNION } from '../codec/read-message-shapes.ts';
import { type GeneratedFile, Printer } from '../printer.ts';
import { readAlphabet } from '../read-alphabet.ts';
import { Refusals } from '../refusal.ts';
import { docOf, type Node, type SpecSource, type Type } from '../spec-source.ts';

/** Throws ChartRefused if an event has a field that a trace cannot contain. */
export function emitEventFields(source: SpecSource, charts: readonly Chart[]): GeneratedFile {
  const refusals = new Refusals();
  const union = source.typeNamed(UNION);
  const messages = union === undefined ? [] : readAlphabet(source, union, refusals);
  const events = new Map(
    [...messages, ...charts.flatMap((chart) => chart.events)].map((event) => [event.name, event]),
  );
  const types = new FieldTypeTexts(source, refusals);
  const fields = [...events.values()].map(({ name, type }) => `'${name}': ${types.ofEvent(type)},`);
  refusals.throwIfAny();

  const printer = new Printer('event-fields.ts', 'the events and messages in spec/');
  printer.print(declaredTypes);
  for (const [name, text] of types.constants) printer.print(`const ${name}: FieldType = ${text};`, '');
  printer.doc('The fields of every event and message, by its type. The field `type` is not listed.');
  printer.print('export const eventFields: Readonly<Record<string, Fields>> = {', ...fields, '};', '');
  printer.doc('The messages that servers send to each other.');
  printer.print(`export const messageTypes: readonly string[] = ${listed(messages)};`, '');
  printer.doc('The events of each chart, by its name. Messages are included; timers are not.');
  const alphabets = charts.map((chart) => `${chart.name}: ${listed(chart.events)},`);
  printer.print(
    'export const chartEvents = {',
    ...alphabets,
    '} satisfies Record<string, readonly string[]>;',
  );
  return printer.file();
}

const declaredTypes = `/** The type of a field. \`name\` is the name of a branded type, such as Term, or of an interface. */
export type FieldType =
  | { readonly kind: 'number'; readonly name?: string; readonly minimum?: number }
  | { readonly kind: 'string'; readonly name?: string }
  | { readonly kind: 'boolean' | 'bytes' }
  /** One of these strings. */
  | { readonly kind: 'choice'; readonly values: readonly string[] }
  | { readonly kind: 'list'; readonly item: FieldType; readonly minItems?: number }
  /** The item, or null; the item, or no field. */
  | { readonly kind: 'nullable' | 'optional'; readonly item: FieldType }
  | { readonly kind: 'record'; readonly name?: string; readonly fields: Fields };

/** Fields by name, in the order of their declaration. */
export type Fields = Readonly<Record<string, FieldType>>;
`;

function listed(events: readonly { readonly name: string }[]): string {
  return `[${events.map(({ name }) => `'${name}'`).join(', ')}]`;
}

/** Prints the types of fields. Named interfaces become constants, because several events contain them. */
class FieldTypeTexts {
  /** The constants by name. Each comes after those that it uses. */
  readonly constants = new Map<string, string>();
  readonly #source: SpecSource;
  readonly #refusals: Refusals;
  /** The interfaces whose fields are being read. Meeting one again means that it is recursive. */
  readonly #inProgress = new Set<Type>();
  readonly #named = new Map<Type, string>();

  constructor(source: SpecSource, refusals: Refusals) {
    this.#source = source;
    this.#refusals = refusals;
  }

  /** The fields of an event as an object literal, without `type`. */
  ofEvent(type: Type): string {
    return this.#fields(type, (name) => name !== 'type');
  }

  #fields(type: Type, isIncluded: (name: string) => boolean = () => true): string {
    const fields = type.getProperties().flatMap((property) => {
      const [field] = property.getDeclarations();
      if (field === undefined || !isIncluded(property.getName())) return [];
      const text = this.#text(property.getTypeAtLocation(field), field);
      const isOptional = isOptionalWithoutDefault(field);
      return `${property.getName()}: ${isOptional ? `{ kind: 'optional', item: ${text} }` : text},`;
    });
    return `{${fields.join('\n')}}`;
  }

  #text(type: Type, field: Node): string {
    const members = type.isUnion() ? type.getUnionTypes() : [type];
    const values = members.filter((member) => !member.isNull() && !member.isUndefined());
    const text = choiceText(values) ?? (values.length === 1 ? this.#valueText(values[0], field) : undefined);
    if (text === undefined) this.#refuse(type, field);
    return members.some((member) => member.isNull()) ? `{ kind: 'nullable', item: ${text} }` : `${text}`;
  }

  #valueText(type: Type | undefined, field: Node): string | undefined {
    // An unresolved type name becomes `any`. The compiler reports that error, so any placeholder will do
    // here.
    if (type === undefined || type.isAny()) return "{ kind: 'boolean' }";
    const base = type.getIntersectionTypes().find((part) => part.isNumber() || part.isString()) ?? type;
    const name = base === type ? '' : `, name: '${type.getAliasSymbol()?.getName()}'`;
    if (base.isNumber()) return `{ kind: 'number'${name}${this.#limit(field, 'minimum')} }`;
    if (base.isString()) return `{ kind: 'string'${name} }`;
    if (type.getSymbol()?.getName() === 'Uint8Array') return "{ kind: 'bytes' }";
    const [item] = type.getTypeArguments();
    if ((type.isArray() || type.isReadonlyArray()) && item !== undefined)
      return `{ kind: 'list', item: ${this.#text(item, field)}${this.#limit(field, 'minItems')} }`;
    return this.#isRecord(type) ? this.#recordText(type) : undefined;
  }

  /** False for functions, built-in classes such as Map, and recursive interfaces. */
  #isRecord(type: Type): boolean {
    const declarations = type.getSymbol()?.getDeclarations() ?? [];
    const isOurs = declarations.some((each) => this.#source.files.includes(each.getSourceFile()));
    return isOurs && type.isObject() && type.getCallSignatures().length === 0 && !this.#inProgress.has(type);
  }

  /** An anonymous type, or one whose name is already taken, is printed inline. */
  #recordText(type: Type): string {
    const known = this.#named.get(type);
    if (known !== undefined) return known;
    this.#inProgress.add(type);
    const fields = this.#fields(type);
    this.#inProgress.delete(type);
    const name = type.isInterface() ? type.getSymbolOrThrow().getName() : undefined;
    if (name === undefined || this.constants.has(name)) return `{ kind: 'record', fields: ${fields} }`;
    this.constants.set(name, `{ kind: 'record', name: '${name}', fields: ${fields} }`);
    this.#named.set(type, name);
    return name;
  }

  /** A limit in the doc comment of a field: `@minItems 1`. */
  #limit(field: Node, name: 'minimum' | 'minItems'): string {
    const tag = docOf(field).tags.find((each) => each.name === name);
    if (tag === undefined) return '';
    if (!/^\d+$/.test(tag.text))
      this.#refusals.add(
        this.#source.location(field),
        `@${name} ${tag.text} is not a number.`,
        `Write @${name} 1.`,
      );
    return `, ${name}: ${Number(tag.text)}`;
  }

  #refuse(type: Type, field: Node): void {
    this.#refusals.add(
      this.#source.location(field),
      `A field of an event has the type ${type.getText(field)}, which traces cannot contain.`,
      'Use a number, boolean, string, string literals, Uint8Array, an interface, a list of these, or T | null.',
    );
  }
}

/** The literals are sorted, because TypeScript's order depends on other files. */
function choiceText(members: readonly Type[]): string | undefined {
  if (members.length === 0) return undefined;
  if (members.every((member) => member.isBoolean() || member.isBooleanLiteral()))
    return "{ kind: 'boolean' }";
  if (!members.every((member) => member.isStringLiteral())) return undefined;
  const literals = members.map((member) => `'${member.getLiteralValue()}'`).sort();
  return `{ kind: 'choice', values: [${literals.join(', ')}] }`;
}

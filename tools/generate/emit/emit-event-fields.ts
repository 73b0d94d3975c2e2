/**
 * event-fields.ts and state-fields.ts: the fields of all events and messages, and of a server's state, as
 * data, so that tools can create, decode and check them.
 */

import { tracedNames, tracedNestedNames } from '../../../runtime/raft/trace/trace-view.ts';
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
  const types = new FieldTypeTexts(source, refusals, 'event');
  const fields = [...events.values()].map(({ name, type }) => `'${name}': ${types.ofEvent(type)},`);
  refusals.throwIfAny();

  const printer = new Printer('event-fields.ts', 'the events and messages in spec/');
  printer.print(declaredTypes);
  types.printConstants(printer);
  printer.doc('The fields of every event and message, by its type. The field `type` is not listed.');
  printer.print('export const eventFields: Readonly<Record<string, Fields>> = {', ...fields, '};', '');
  printer.doc('The messages that servers send to each other.');
  printer.print(`export const messageTypes: readonly string[] = ${listed(messages)};`, '');
  printer.doc('By message, the fields that arrive as their default if the sender or its version omits them.');
  const defaulted = messages.map(({ name, type }) => `'${name}': ${listed(fieldsWithDefault(type))},`);
  printer.print('export const defaultedFields: Readonly<Record<string, readonly string[]>> = {');
  printer.print(...defaulted, '};', '');
  printer.doc('The events of each chart, by its name. Messages are included; timers are not.');
  const alphabets = charts.map((chart) => `${chart.name}: ${listed(chart.events)},`);
  printer.print(
    'export const chartEvents = {',
    ...alphabets,
    '} satisfies Record<string, readonly string[]>;',
  );
  return printer.file();
}

/** Throws ChartRefused if the state has a field that a trace cannot contain. */
export function emitStateFields(source: SpecSource): readonly GeneratedFile[] {
  const state = source.typeNamed('ServerState');
  if (state === undefined) return [];
  const refusals = new Refusals();
  const types = new FieldTypeTexts(source, refusals, 'state');
  const fields = types.ofState(state.getType());
  refuseTakenNames(source, refusals);
  refusals.throwIfAny();

  const printer = new Printer('state-fields.ts', 'spec/state.ts');
  const declared = (name: string) => printer.type({ name, file: 'generated/event-fields.ts' });
  declared('FieldType');
  types.printConstants(printer);
  printer.doc('The fields of the state of a server.');
  printer.print(`export const stateFields = ${fields} satisfies ${declared('Fields')};`);
  return [printer.file()];
}

/** The names under which traces record other fields of these types. */
const takenNames = {
  ServerState: ['lastLogIndex', 'lastLogTerm', ...Object.values(tracedNames)],
  FollowerProgress: Object.values(tracedNestedNames.followers),
  Transfer: Object.values(tracedNestedNames.transfer),
};

function refuseTakenNames(source: SpecSource, refusals: Refusals): void {
  for (const [owner, names] of Object.entries(takenNames))
    for (const name of names)
      for (const field of source.typeNamed(owner)?.getType().getProperty(name)?.getDeclarations() ?? [])
        refusals.add(source.location(field), `Traces use the name ${name} for another value.`, 'Rename it.');
}

const declaredTypes = `/** The type of a field. \`name\` is the name of a branded type, such as Term, or of an interface. */
export type FieldType =
  | { readonly kind: 'number'; readonly name?: string; readonly minimum?: number }
  | { readonly kind: 'string'; readonly name?: string }
  | { readonly kind: 'boolean' | 'bytes' }
  /** One of these strings. */
  | { readonly kind: 'choice'; readonly values: readonly string[] }
  /** In the state, the container may be a Set, or a Map whose keys are strings. */
  | { readonly kind: 'list'; readonly item: FieldType; readonly minItems?: number; readonly container?: 'set' | 'map' }
  /** The item, or null; the item, or no field. */
  | { readonly kind: 'nullable' | 'optional'; readonly item: FieldType }
  | { readonly kind: 'record'; readonly name?: string; readonly fields: Fields };

/** Fields by name, in the order of their declaration. */
export type Fields = Readonly<Record<string, FieldType>>;
`;

function fieldsWithDefault(message: Type): readonly { readonly name: string }[] {
  const hasDefault = (field: Node) => docOf(field).tags.some(({ name }) => name === 'default');
  const fields = message.getProperties().filter((field) => field.getDeclarations().some(hasDefault));
  return fields.map((field) => ({ name: field.getName() }));
}

function listed(events: readonly { readonly name: string }[]): string {
  return `[${events.map(({ name }) => `'${name}'`).join(', ')}]`;
}

/** Prints the types of fields. Named interfaces become constants, because several events contain them. */
class FieldTypeTexts {
  /** The constants by name. Each comes after those that it uses. */
  readonly #constants = new Map<string, string>();
  readonly #owner: 'event' | 'state';
  readonly #source: SpecSource;
  readonly #refusals: Refusals;
  /** The interfaces whose fields are being read. Meeting one again means that it is recursive. */
  readonly #inProgress = new Set<Type>();
  readonly #named = new Map<Type, string>();

  constructor(source: SpecSource, refusals: Refusals, owner: 'event' | 'state') {
    this.#source = source;
    this.#refusals = refusals;
    this.#owner = owner;
  }

  printConstants(printer: Printer): void {
    for (const [name, text] of this.#constants) printer.print(`const ${name}: FieldType = ${text};`, '');
  }

  /** A step lists the fields that it has changed, and so cannot say that one has become undefined. */
  ofState(type: Type): string {
    for (const field of type.getProperties().flatMap((property) => property.getDeclarations()))
      if (isOptionalWithoutDefault(field)) this.#refuse(field.getType(), field);
    return this.#fields(type);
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
    const isLost = members.some((member) => member.isUndefined()) && !isOptionalWithoutDefault(field);
    if (text === undefined || (isLost && this.#owner === 'state')) this.#refuse(type, field);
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
    if (this.#isRecord(type)) return this.#recordText(type);
    return this.#owner === 'state' ? this.#containerText(type, field) : undefined;
  }

  #containerText(type: Type, field: Node): string | undefined {
    const name = type.getSymbol()?.getName().replace('Readonly', '');
    const [first, second] = type.getTypeArguments();
    if (name === 'Set' && first !== undefined)
      return `{ kind: 'list', container: 'set', item: ${this.#text(first, field)} }`;
    if (name !== 'Map' || first === undefined || second === undefined) return undefined;
    // A trace has a Map as an object, whose keys are strings.
    if (!/^\{ kind: '(string|choice)'/.test(this.#text(first, field))) return undefined;
    return `{ kind: 'list', container: 'map', item: ${this.#text(second, field)} }`;
  }

  /** False for functions, built-in classes such as Map, index signatures, and recursive interfaces. */
  #isRecord(type: Type): boolean {
    if (this.#inProgress.has(type)) return false;
    if (type.isIntersection()) return type.getIntersectionTypes().every((part) => this.#isRecord(part));
    if (type.getStringIndexType() !== undefined || type.getNumberIndexType() !== undefined) return false;
    const declarations = type.getSymbol()?.getDeclarations() ?? [];
    const isOurs = declarations.some((each) => this.#source.files.includes(each.getSourceFile()));
    return isOurs && type.isObject() && type.getCallSignatures().length === 0;
  }

  /** An anonymous type, or one whose name is already taken, is printed inline. */
  #recordText(type: Type): string {
    const known = this.#named.get(type);
    if (known !== undefined) return known;
    this.#inProgress.add(type);
    const fields = this.#fields(type);
    this.#inProgress.delete(type);
    const name = type.isInterface() ? type.getSymbolOrThrow().getName() : undefined;
    if (name === undefined || this.#constants.has(name)) return `{ kind: 'record', fields: ${fields} }`;
    this.#constants.set(name, `{ kind: 'record', name: '${name}', fields: ${fields} }`);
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
    const [owner, containers] =
      this.#owner === 'state'
        ? ['the state', 'a list or Set of these, a Map with strings as keys']
        : ['an event', 'a list of these'];
    this.#refusals.add(
      this.#source.location(field),
      `A field of ${owner} has the type ${type.getText(field)}, which traces cannot contain.`,
      `Use a number, boolean, string, string literals, Uint8Array, an interface, ${containers}, or T | null.`,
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

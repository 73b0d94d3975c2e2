/** Chooses the values to try for a field: from the system's `values`, from its type, and from its use. */

import { ts } from 'ts-morph';
import { pairwise } from '../../../lib/chart/combinations.ts';
import { exactForm } from '../exact-form.ts';
import { opaquePlaceholder } from '../plain-data.ts';
import { lengthsFor, numbersFor, stringsFor } from './boundary-values.ts';
import { type FieldUse, maxLength } from './field-use.ts';
import { isInProject, type Syntax } from './follow-names.ts';
import {
  bitOperationOn,
  combinationsOfFlags,
  fieldsOfOtherMembers,
  isUnreadable,
  numericEnumsIn,
  typeArgumentsFor,
} from './type-members.ts';

/** A field for which only some of the possible values are tried. */
export interface Invention {
  readonly path: readonly string[];
  values: readonly unknown[];
  readonly use: FieldUse;
  /** True if the field has no type, so that even its shape was inferred from its use. */
  readonly isGuessed: boolean;
}

export interface SamplerOptions {
  readonly syntax: Syntax;
  /** All code of the system. */
  readonly code: readonly ts.Node[];
  /** True for a promise that only returns a literal without empty values. */
  readonly isNeverEmpty: boolean;
  /** If set, numbers of this size, 0, and an empty and a long string replace the usual values. */
  readonly extreme: number | null;
  readonly readsKeyOrder: boolean;
  readonly useOf: (path: readonly string[]) => FieldUse;
  /** True if the system declares the values of any field of this event. */
  readonly hasDeclared: boolean;
  /** The values that the system declares for a field. */
  readonly declared: (path: readonly string[]) => readonly unknown[] | undefined;
}

/** A field of an event. Its type is null if it is unknown. */
interface Field {
  readonly path: readonly string[];
  readonly type: ts.Type | null;
  /** True if another member of a union declares it, so that it may be absent. */
  readonly isOfOtherMember?: boolean;
}

const maxDepth = 5;
/** Up to this many combinations of an object's fields are tried, even of fields that decide nothing. */
const fewCombinations = 16;
/** More are tried while no value is invented, because they then make the verdict exhaustive. */
const maxCombinations = { invented: 512, exhaustive: 4096 };

/** Those of eight flags. */
const maxFlagCombinations = 256;

/** All pairs of a list's items are tried up to this many items. */
const maxPaired = 12;

/** Stands for a field that is present with the value `undefined`, which overwrites another in a spread. */
const explicitUndefined = Symbol('undefined');

/** A type that says nothing about the shape, and the values to try if the code does not either. */
interface WideType {
  readonly values: readonly unknown[];
  readonly admits: (value: unknown) => boolean;
}

const anyObject: WideType = { values: [{}, { x: 1 }], admits: (value) => Object(value) === value };
const anyButNull: WideType = { values: [{}, 0], admits: (value) => value != null };

const { TypeFlags: Flags } = ts;

export class Sampler {
  readonly inventions: Invention[] = [];
  /** True if only the second search tries an optional field as an explicit `undefined`. */
  omitsUndefined = false;
  /** True if the code may read the order of an object's keys. The second search reverses it. */
  hasOtherOrders = false;
  /** The fields that take their values in turn, instead of in every combination with the others. */
  readonly uncombined: Pick<Invention, 'path' | 'values'>[] = [];
  /** The paths of objects and tuples with too many combinations, of which only all pairs are tried. */
  readonly truncated: (readonly string[])[] = [];
  /** The fields of numeric enums, to which TypeScript lets any number be assigned, and what they take. */
  readonly #enums: { readonly path: readonly string[]; readonly taken: string }[] = [];
  readonly #options: SamplerOptions;
  readonly #checker: ts.TypeChecker;

  constructor(options: SamplerOptions) {
    this.#options = options;
    this.#checker = options.syntax.checker;
  }

  /** What the values so far leave out of their finite types, one sentence each. */
  assumptionsAbout(event: string): readonly string[] {
    const keyOf = (path: readonly string[]) => [event, ...path].join('.');
    return this.#enums.map(({ path, taken }) => `${keyOf(path)} is ${taken}, never another number.`);
  }

  /** In a context, an empty value that a property mentions may only mean that no result has arrived. */
  #useOf(path: readonly string[]): FieldUse {
    const use = this.#options.useOf(path);
    if (!this.#options.isNeverEmpty) return use;
    const boundaries = use.boundaries.filter(
      ({ constant, isInProperty }) => !isInProperty || (constant ?? '') !== '',
    );
    return { ...use, boundaries };
  }

  valuesOf({ path, type }: Field): readonly unknown[] {
    const values = this.#options.declared(path) ?? distinct(this.#ofType(path, type));
    // `values` must list whole values of the field, not its items, or one member of its union.
    for (const invention of this.inventions) if (invention.path === path) invention.values = values;
    return values;
  }

  /** The fields of an object type, and those that it may have from other members of its union. */
  fieldsOf(path: readonly string[], type: ts.Type, union: readonly ts.Type[] = []): readonly Field[] {
    return [...type.getProperties(), ...fieldsOfOtherMembers(this.#checker, type, union)].map((field) => ({
      path: [...path, field.name],
      type: this.#checker.getTypeOfSymbol(field),
      isOfOtherMember: type.getProperty(field.name) === undefined,
    }));
  }

  /** All combinations of the fields that matter. The other fields take their values in turn. */
  objectsOf(fields: readonly Field[]): readonly object[] {
    const lists = fields.map((field) => [
      ...(field.isOfOtherMember ? [undefined] : []),
      ...this.valuesOf(field),
      ...this.#undefinedFor(field),
    ]);
    // With `values` for all that would be invented, the system asks for an exhaustive search.
    const isDeclared = this.#options.hasDeclared && this.inventions.length === 0;
    const isFew = productOf(lists) <= (isDeclared ? maxCombinations.exhaustive : fewCombinations);
    const isCombined = fields.map(({ path }) => isFew || this.#options.useOf(path).isRelevant);
    const varied = fields
      .map(({ path }, index) => ({ path, values: lists[index] ?? [], isCombined: isCombined[index] }))
      .filter(({ values }) => values.length > 1);
    for (const { path, values } of varied.length > 1 ? varied.filter((one) => !one.isCombined) : [])
      this.uncombined.push({ path, values: values.filter((value) => value !== explicitUndefined) });
    const combined = lists.map((list, index) => (isCombined[index] ? list : [undefined]));
    const rows = this.#rowsOf(fields[0]?.path.slice(0, -1) ?? [], combined);
    const length = lists.some((list) => list.length === 0)
      ? 0
      : Math.max(rows.length, ...lists.map(lengthOf));
    return Array.from({ length }, (_, row) => {
      const valueAt = (list: readonly unknown[], index: number) =>
        isCombined[index] ? rows[row % rows.length]?.[index] : list[row % list.length];
      const entries = lists.map((list, index) => [fields[index]?.path.at(-1), valueAt(list, index)]);
      const present = entries.filter(([, value]) => value !== undefined);
      this.hasOtherOrders ||= this.#options.readsKeyOrder && present.length > 1;
      if (this.#options.readsKeyOrder && this.#options.extreme !== null) present.reverse();
      return Object.fromEntries(
        present.map(([name, value]) => [name, value === explicitUndefined ? undefined : value]),
      );
    });
  }

  #undefinedFor({ path, type }: Field): readonly unknown[] {
    const { declared, extreme, useOf } = this.#options;
    // With `exactOptionalPropertyTypes`, a field that can only be absent has another type than `undefined`.
    const members = type?.isUnion() ? type.types : [type];
    if (!members.includes(this.#checker.getUndefinedType()) || declared(path) !== undefined) return [];
    const isSpread = useOf(path.slice(0, -1)).accessed.has('...') && useOf(path).isRelevant;
    if (isSpread || extreme !== null) return [explicitUndefined];
    this.omitsUndefined = true;
    return [];
  }

  #rowsOf(path: readonly string[], lists: readonly (readonly unknown[])[]): readonly (readonly unknown[])[] {
    const limit = maxCombinations[this.inventions.length > 0 ? 'invented' : 'exhaustive'];
    if (productOf(lists) <= limit) return product(lists);
    this.truncated.push(path);
    return pairwise(lists);
  }

  #ofType(path: readonly string[], type: ts.Type | null, union?: readonly ts.Type[]): readonly unknown[] {
    if (type === null || type.flags & (Flags.Any | Flags.Unknown)) return this.#guess(path);
    if (type.flags & Flags.TypeParameter) {
      const given = typeArgumentsFor(this.#options.syntax, type, this.#options.code);
      return given.length > 0 ? given.flatMap((one) => this.#ofType(path, one)) : this.#guess(path);
    }
    if (type.isUnion())
      return [
        ...[...type.types].sort(absentLast).flatMap((member) => this.#ofType(path, member, type.types)),
        ...numericEnumsIn(this.#checker, type).flatMap((one) => this.#flagsOf(path, one)),
      ];
    // A branded type is an intersection with a primitive.
    const parts = type.isIntersection() ? type.types : [];
    const literal = parts.find((part) => part.flags & Flags.Literal);
    if (literal !== undefined) return this.#ofType(path, literal);
    if (type.isStringLiteral() || type.isNumberLiteral()) return [type.value];
    const checker = this.#checker;
    if (type.flags & Flags.BooleanLiteral) return [checker.typeToString(type) === 'true'];
    if (type.flags & Flags.BigIntLiteral) return [BigInt(checker.typeToString(type).slice(0, -1))];
    if (type.flags & Flags.Null) return [null];
    if (type.flags & (Flags.VoidLike | Flags.Never)) return [undefined];
    const use = this.#useOf(path);
    const flags = parts.reduce((all, part) => all | part.flags, type.flags);
    if (flags & Flags.NumberLike) return this.#invent(path, this.#numbersFor(use));
    if (flags & Flags.BigIntLike)
      return this.#invent(
        path,
        this.#numbersFor(use).flatMap((number) => [Math.floor(number), Math.ceil(number)].map(BigInt)),
      );
    if (flags & Flags.StringLike) return this.#invent(path, this.#stringsFor(use));
    return this.#ofObjectType(path, type, union);
  }

  /** The combinations of an enum's members, if it is a set of flags. */
  #flagsOf(path: readonly string[], type: ts.Type): readonly unknown[] {
    const operation = bitOperationOn(this.#checker, type, this.#options.code);
    const combinations = operation ? combinationsOfFlags(type, maxFlagCombinations) : [];
    if (combinations === null) return this.#invent(path, [0]);
    const taken = `${operation ? 'a combination of the flags' : 'a member'} of the enum ${type.symbol.name}`;
    this.#enums.push({ path, taken });
    return combinations;
  }

  #numbersFor(use: FieldUse): readonly number[] {
    const { extreme } = this.#options;
    const usual = numbersFor(use);
    if (extreme === null) return usual;
    return distinct([extreme, 0, -extreme, ...usual.slice(2), ...(use.isOrdered ? [4, 5, 6, 7] : [])]);
  }

  #stringsFor(use: FieldUse): readonly string[] {
    const { extreme, isNeverEmpty } = this.#options;
    const usual = stringsFor(use);
    if (extreme === null) return usual;
    return distinct(['x'.repeat(Math.min(extreme, maxLength)), isNeverEmpty ? 'y' : '', ...usual.slice(2)]);
  }

  #ofObjectType(path: readonly string[], type: ts.Type, union?: readonly ts.Type[]): readonly unknown[] {
    const checker = this.#checker;
    if (type.flags & Flags.NonPrimitive) return this.#guess(path, anyObject);
    const name = type.getSymbol()?.name ?? '';
    const parts = (type as ts.TypeReference).target ? checker.getTypeArguments(type as ts.TypeReference) : [];
    const valuesOf = (part: ts.Type | undefined) => this.#nested(path, part ?? null);
    if (checker.isTupleType(type)) return this.#tuplesOf(path, type, parts.map(valuesOf));
    if (checker.isArrayType(type)) return this.#listsOf(path, valuesOf(parts[0]));
    if (/^(Readonly)?Set$/.test(name))
      return this.#listsOf(path, valuesOf(parts[0]), (list) => new Set(list));
    if (/^(Readonly)?Map$/.test(name))
      return this.#listsOf(path, this.#entriesOf(path, parts[0], parts[1]), (list) => new Map(list));
    if (name === 'Date') {
      const dates = [0, 86_400_000, ...numbersFor(this.#useOf(path)).slice(2)].map((ms) => new Date(ms));
      return this.#invent(path, dates);
    }
    if (name === 'Uint8Array') return this.#invent(path, [Uint8Array.of(1), Uint8Array.of(2)]);
    if (name === 'Error') return this.errorsOf(path);
    if (type.getCallSignatures().length > 0) return [opaquePlaceholder('a function')];
    const declaration = type.getSymbol()?.valueDeclaration;
    if (type.isClass() || (declaration !== undefined && !isInProject(declaration)))
      return [opaquePlaceholder(`an object of the class ${name}`)];
    const fields = this.fieldsOf(path, type);
    const [index] = checker.getIndexInfosOfType(type);
    if (index !== undefined) return this.#dictionariesOf(path, fields, index);
    if (fields.length === 0) return this.#guess(path, anyButNull);
    const records = this.#recordsOf(path, this.fieldsOf(path, type, union));
    return isUnreadable(checker, type) ? this.#invent(path, records) : records;
  }

  /** Of `[Item, ...Item[]]`, only one length is tried. */
  #tuplesOf(path: readonly string[], type: ts.Type, items: readonly (readonly unknown[])[]) {
    const rows = this.#rowsOf(path, items);
    const { combinedFlags } = (type as ts.TupleTypeReference).target;
    if (!(combinedFlags & ts.ElementFlags.NonRequired)) return rows;
    return this.#invent(path, rows);
  }

  /** A `Record` gets the keys that the code reads, or else invented ones. */
  #dictionariesOf(path: readonly string[], fields: readonly Field[], { keyType, type }: ts.IndexInfo) {
    const use = this.#options.useOf(path);
    // The items have the path of the record, so their fields are among its accesses.
    const keys = fieldNamesIn(use).filter(
      (key) => !type.getProperty(key) && fields.every((field) => field.path.at(-1) !== key),
    );
    const named = [...fields, ...keys.map((key) => ({ path: [...path, key], type }))];
    const records =
      named.length > 0
        ? this.#recordsOf(path, named)
        : this.#listsOf(path, this.#entriesOf(path, keyType, type), Object.fromEntries);
    return this.#invent(path, records);
  }

  #entriesOf(path: readonly string[], key: ts.Type | undefined, value: ts.Type | undefined) {
    return product([key, value].map((type) => this.#nested(path, type ?? null))) as [string, unknown][];
  }

  #recordsOf(path: readonly string[], fields: readonly Field[]): readonly unknown[] {
    return path.length >= maxDepth ? this.#invent(path, []) : this.objectsOf(fields);
  }

  /** The types that are being expanded. A recursive type ends with an empty list. */
  readonly #expanding = new Set<ts.Type | null>();

  #nested(path: readonly string[], type: ts.Type | null): readonly unknown[] {
    if (this.#expanding.has(type)) return this.#invent(path, []);
    this.#expanding.add(type);
    const values = distinct(this.#ofType(path, type));
    this.#expanding.delete(type);
    return values;
  }

  /** Lists of no, one, two and all items, and of the lengths that the code tests for. */
  #listsOf<Item>(
    path: readonly string[],
    items: readonly Item[],
    collect: (list: readonly Item[]) => unknown = (list) => list,
  ): readonly unknown[] {
    const use = this.#options.useOf(path);
    const listOf = (length: number) => Array.from({ length }, (_, index) => items[index % items.length]);
    const longer =
      items.length === 0 ? [] : [2, ...lengthsFor(use), use.isRelevant ? items.length : 0].map(listOf);
    // A guard may look at one item, and a property at another.
    const few = use.isRelevant && items.length <= maxPaired ? items : [];
    const repeated = few.flatMap((item) => lengthsFor(use).map((length) => Array(length).fill(item)));
    const lists = [...items.map((item) => [item]), [], ...longer, ...product([few, few]), ...repeated];
    return this.#invent(path, distinct(lists.map((list) => collect(list as readonly Item[]))));
  }

  /** Errors that have the fields which the code reads, and rejections that are no `Error`, as the `written` ones. */
  errorsOf(path: readonly string[], written: readonly unknown[] = []): readonly unknown[] {
    const declared = this.#options.declared(path);
    if (declared !== undefined) return declared;
    const use = this.#options.useOf(path);
    const names = fieldNamesIn(use).filter((name) => name !== 'stack');
    const text = this.#checker.getStringType();
    const fields = names.map((name) => ({ path: [...path, name], type: name === 'message' ? text : null }));
    const objects = this.objectsOf(fields);
    const errors = objects.map(({ message, ...others }: { readonly message?: unknown }) =>
      Object.assign(new Error(String(message ?? 'failed')), others),
    );
    const compared = use.boundaries.map(({ constant }) => constant).filter((constant) => constant);
    // Code that reads further fields expects the errors of a certain library, but may get any `Error`.
    if (names.some((name) => name !== 'message')) errors.push(new Error('failed'));
    const others = ['failed', ...(use.accessed.has('typeof') && names.length > 0 ? objects : []), ...written];
    const isUsed = use.isRelevant || use.accessed.size > 0;
    return this.#invent(path, isUsed ? distinct([...errors, ...compared, ...others]) : errors);
  }

  /** Infers the shape of a value without a type from the fields and methods that are used on it. */
  #guess(path: readonly string[], type?: WideType): readonly unknown[] {
    const use = this.#useOf(path);
    const uses = (pattern: RegExp) => [...use.accessed].some((name) => pattern.test(name));
    const names = fieldNamesIn(use).filter((name) => path.length < maxDepth && !path.includes(name));
    const constants = use.boundaries.filter(({ isSize }) => !isSize);
    const isNumber = constants.some(
      ({ constant, isOrder }) => typeof constant === 'number' && (constant || isOrder),
    );
    const isString =
      uses(stringMethods) || constants.some(({ constant }) => typeof constant === 'string' && constant);
    let values = type?.values ?? this.#stringsFor(use);
    if (names.length > 0)
      values = this.objectsOf(names.map((name) => ({ path: [...path, name], type: null })));
    else if (isNumber || (!isString && (use.isComputed || uses(/^(\*|toFixed\(\))$/))))
      values = this.#numbersFor(use);
    else if (uses(/^\.\.\.$/)) values = [{}];
    if (uses(listMethods)) values = this.#listsOf(path, values);
    // Null is a plausible value only if the code is prepared for it.
    const absent = constants
      .filter(({ constant, isOnEvent }) => constant == null && (isOnEvent || use.accessed.size === 0))
      .map(({ constant }) => constant);
    // It may be of any type that it is compared with. A test of its truth suggests none.
    const compared = constants
      .map(({ constant }) => constant)
      .filter((constant) => constant || constant === false);
    const admitted = distinct([...values, ...compared, ...absent]).filter(type?.admits ?? (() => true));
    const all = admitted.length > 0 ? admitted : (type?.values ?? []);
    return this.#invent(path, all, true);
  }

  #invent(path: readonly string[], values: readonly unknown[], isGuessed = false): readonly unknown[] {
    this.inventions.push({ path, values, use: this.#options.useOf(path), isGuessed });
    return values;
  }
}

const listMethods =
  /^(\[\]|(map|flatMap|filter|find|findIndex|some|every|reduce|forEach|join|sort|toSorted)\(\))$/;
const stringMethods = /^(trim|to(Lower|Upper)Case|startsWith|endsWith|split|replace|match)\(\)$/;

const fieldNamesIn = ({ accessed }: FieldUse) =>
  [...accessed].filter((name) => !/^(\.\.\.|\[\]|\*|typeof|length|constructor|.*\(\))$/.test(name));

const isAbsent = (type: ts.Type) => Number((type.flags & (Flags.Null | Flags.Undefined)) !== 0);
const absentLast = (one: ts.Type, other: ts.Type) => isAbsent(one) - isAbsent(other);

const distinct = <Value>(values: readonly Value[]) => [
  ...new Map(values.map((value) => [exactForm(value), value])).values(),
];

const lengthOf = ({ length }: readonly unknown[]) => length;

const productOf = (lists: readonly (readonly unknown[])[]) =>
  lists.reduce((count, { length }) => count * length, 1);

const product = (lists: readonly (readonly unknown[])[]): readonly unknown[][] =>
  lists.reduce<unknown[][]>(
    (rows, list) => rows.flatMap((row) => list.map((value) => [...row, value])),
    [[]],
  );

/** Validates options: rejects unknown names and values of the wrong type. */

import { closestName } from './closest-name.ts';
import { InvalidOptionsError } from './errors.ts';
import { formatValue } from './format-value.ts';
import { isBytes, kindOf } from './value-kinds.ts';

/** The numbers that an option accepts. */
export interface Range {
  readonly least: number;
  readonly most: number;
  readonly whole: boolean;
}

/** Any number >= `least`, including fractions and Infinity. */
export const atLeast = (least: number): Range => ({ least, most: Number.POSITIVE_INFINITY, whole: false });

/** Includes Infinity if that is `most`. */
export const wholeNumber = (least: number, most = 2 ** 48): Range => ({ least, most, whole: true });

/**
 * What an option accepts: a number in a range, a value of some type, or nested options. Options of type `any`
 * or `unlisted` are validated elsewhere. Error messages never suggest an `unlisted` option, which is
 * internal.
 */
export type OptionType = Range | ValueType | 'any' | 'unlisted' | OptionGroup;

type ValueType = keyof typeof valueTypes;

/** An object of options, or a list of such objects. */
interface OptionGroup {
  readonly options: OptionTypes;
  readonly isList?: true;
}

export type OptionTypes = Readonly<Record<string, OptionType>>;

/** Nested options with the same keys as `numbers`, each accepting any number >= 0. */
export const numbersAs = (numbers: object): OptionGroup => ({
  options: Object.fromEntries(Object.keys(numbers).map((name) => [name, atLeast(0)])),
});

/** One type for each option of an interface. A missing option is a compile error. */
export type TypesOf<Options> = { readonly [Name in keyof Required<Options>]: OptionType };

const MAX_SHORT_LENGTH = 4;

const objectOr = (type: string) => (value: unknown) => typeof value === type || isObject(value);

const valueTypes = {
  bytes: { description: 'a Uint8Array', accepts: isBytes },
  flag: { description: 'true or false', accepts: (value: unknown) => typeof value === 'boolean' },
  function: { description: 'a function', accepts: (value: unknown) => typeof value === 'function' },
  functionOrObject: { description: 'a function or an object', accepts: objectOr('function') },
  /** A lone surrogate has no UTF-8 form, and so no position among the keys. */
  key: {
    description: 'a string without a lone surrogate',
    accepts: (value: unknown) => typeof value === 'string' && !/\p{Surrogate}/u.test(value),
  },
  list: { description: 'a list', accepts: (value: unknown) => isObject(value) && Symbol.iterator in value },
  object: { description: 'an object', accepts: isObject },
  text: { description: 'a string', accepts: (value: unknown) => typeof value === 'string' },
  textOrObject: { description: 'a string or an object', accepts: objectOr('string') },
} as const;

/** The position of the validator within the options of a call. */
interface Scope {
  readonly call: string;
  /** All options of the call. */
  readonly root: OptionTypes;
  /** The path to the current object: [] or ['timers']. */
  readonly path: readonly string[];
}

/**
 * Throws InvalidOptionsError. `call` is the name of the function, for the message. An undefined option counts
 * as omitted. Options may be inherited or getters. Symbols and unknown inherited properties are ignored.
 */
export function validateOptions<Options extends object>(
  call: string,
  given: unknown,
  types: TypesOf<Options>,
): void {
  const root = types as OptionTypes;
  validateGroup({ call, root, path: [] }, given, root);
}

/**
 * Like `validateOptions`, but for actors: it checks only own enumerable properties, and it also refuses
 * null, and an unknown name whose value is undefined.
 */
export function validateOwnOptions(call: string, given: unknown, types: Record<string, Range | ValueType>) {
  const scope = { call, root: types, path: [] };
  if (!isObject(given)) throw notOptions(scope, given);
  for (const [name, value] of Object.entries(given)) {
    const type = Object.hasOwn(types, name) ? types[name] : undefined;
    if (type === undefined) throw unknownOption(scope, name, types);
    if (value === undefined) continue;
    if (typeof type === 'string') validateType({ call, root: types, path: [name] }, type, value);
    else validateNumber(`${call}.${name}`, value, type);
  }
}

/** Throws one InvalidOptionsError that names all missing options. `example` shows a complete call. */
export function requireOptions(call: string, given: object, names: readonly string[], example: string): void {
  const missing = names.filter((name) => optionIn(given, name) === undefined);
  if (missing.length > 0)
    throw invalidArgument(`Cannot call ${call} without ${missing.join(', ')}. Write it as ${example}.`);
}

/** Throws InvalidOptionsError. `extra` are the arguments after the last one that the call takes. */
export function refuseExtraArguments(call: string, extra: readonly unknown[]): void {
  const given = extra.find((argument) => argument !== undefined);
  if (given === undefined) return;
  throw invalidArgument(
    `Cannot pass ${describe(given)} to ${call}: it takes no such argument. Leave it out.`,
  );
}

/** Copies options into plain objects for another thread, including inherited ones and getters. */
export function copyOptions<Options extends object>(given: Options, types: TypesOf<Options>): Options {
  const names = Object.keys(types) as (keyof Options & string)[];
  const copies = names.map((name) => {
    const [value, type]: [unknown, OptionType] = [given[name], types[name]];
    const isGroup = typeof type === 'object' && 'options' in type && type.isList !== true && isObject(value);
    return [name, isGroup ? copyOptions(value, type.options as TypesOf<object>) : value] as const;
  });
  // An explicit undefined stays: in `tls: { secret: undefined }`, it shows that a variable is not set.
  const present = copies.filter(([name, value]) => value !== undefined || name in given);
  return Object.fromEntries(present) as unknown as Options;
}

/** Fills in the defaults for options that are omitted or undefined. */
export function withDefaults<Options extends object>(
  defaults: Options,
  given: Partial<Options> | null | undefined,
): Options {
  const names = Object.keys(defaults) as (keyof Options)[];
  return Object.fromEntries(names.map((name) => [name, given?.[name] ?? defaults[name]])) as Options;
}

function validateGroup(scope: Scope, given: unknown, types: OptionTypes): void {
  if (!isObject(given)) throw notOptions(scope, given);
  const unknown = Object.keys(given).find(
    (name) => !Object.hasOwn(types, name) && !isIgnored(optionIn(given, name), scope, types),
  );
  if (unknown !== undefined) throw unknownOption(scope, unknown, types);
  for (const [name, type] of Object.entries(types)) {
    const value = optionIn(given, name);
    if (value !== undefined) validateValue(scope, name, type, value);
  }
}

/**
 * Whether to ignore an unknown property. A nested object, such as the one with the certificate files, may
 * have methods of its own. These are ignored unless one of that object's options is a function, in which case
 * a method could be a misspelled option.
 */
function isIgnored(value: unknown, { path }: Scope, types: OptionTypes): boolean {
  if (typeof value !== 'function') return value === undefined;
  return path.length > 0 && !Object.values(types).includes('function');
}

const optionIn = (options: object, name: string): unknown => Reflect.get(options, name);

function validateValue(scope: Scope, name: string, type: OptionType, value: unknown): void {
  if (type === 'any' || type === 'unlisted') return;
  const path = [...scope.path, name];
  if (typeof type === 'object' && 'least' in type)
    return validateNumber(path.length === 1 ? `${scope.call}.${name}` : path.join('.'), value, type);
  if (value === null) return;
  const inner = { ...scope, path };
  if (typeof type === 'string') return validateType(inner, type, value);
  if (type.isList !== true) return validateGroup(inner, value, type.options);
  validateType(inner, 'list', value);
  for (const element of value as Iterable<unknown>) validateGroup(inner, element, type.options);
}

function validateType({ call, path }: Scope, type: ValueType, value: unknown): void {
  const { accepts, description } = valueTypes[type];
  if (accepts(value)) return;
  const option = `${path.join('.')} of ${call}`;
  throw invalidArgument(
    `Cannot use ${describe(value)} as ${option}: it must be ${description}. Correct it, or leave it out.`,
  );
}

/** Throws InvalidOptionsError. */
export function validateNumber(option: string, value: unknown, { least, most, whole }: Range): void {
  const isInRange = typeof value === 'number' && value >= least && value <= most;
  if (isInRange && (!whole || Math.floor(value) === value)) return;
  const kind = whole ? 'whole number' : 'number';
  const range = most === Number.POSITIVE_INFINITY ? `of at least ${least}` : `from ${least} to ${most}`;
  throw invalidArgument(
    `Cannot use ${describe(value)} as ${option}: it must be a ${kind} ${range}. Correct it, or leave it out.`,
  );
}

function notOptions({ call, path }: Scope, given: unknown): InvalidOptionsError {
  const what = path.length === 0 ? `the options of ${call}` : path.join('.');
  const mayBeSecret = typeof given === 'string' && /\b(tls|admin)$/.test(what);
  return invalidArgument(
    `Cannot use ${mayBeSecret ? 'a string' : describe(given)} as ${what}: it is not an object of options. Correct it.`,
  );
}

function unknownOption({ call, root, path }: Scope, name: string, types: OptionTypes): InvalidOptionsError {
  const option = `${[...path, name].join('.')} of ${call}`;
  const advice = adviceFor(name, path, { root, types });
  return invalidArgument(`Cannot use the option ${option}: it does not exist. ${advice}`);
}

/** Suggests the option that was probably meant, with its path if it belongs elsewhere. */
function adviceFor(
  name: string,
  path: readonly string[],
  { root, types }: { readonly root: OptionTypes; readonly types: OptionTypes },
): string {
  const paths = [...pathsIn(types, path), ...pathsIn(root, [])];
  const lastOf = (candidate: readonly string[]) => candidate.at(-1) ?? '';
  const closest = similarName(name, paths.map(lastOf));
  const meant = paths.find((candidate) => lastOf(candidate) === closest);
  if (meant === undefined) return `The options are ${listed(types).join(', ')}.`;
  const groups = meant.slice(0, -1);
  if (groups.join('.') === path.join('.')) return `Did you mean ${closest}?`;
  if (groups.length === 0) return `Did you mean ${closest}, outside of ${path.join('.')}?`;
  const example = groups.reduceRight((inner, group) => `${group}: { ${inner} }`, `${closest}: …`);
  return `Did you mean ${meant.join('.')}? Write it as ${example}.`;
}

/** Finds an option that contains the given word, such as `certFile` for `cert`, or is spelled similarly. */
function similarName(given: string, known: readonly string[]): string | undefined {
  const hasWord = (name: string) => name.split(/(?=[A-Z])/).some((word) => equalsIgnoringCase(word, given));
  const closest = closestName(given, known) ?? '';
  if (equalsIgnoringCase(closest, given) || equalsIgnoringCase(closest, `${given}s`)) return closest;
  // Almost any two short names are within an edit distance of 2.
  const isLikely =
    given.length > MAX_SHORT_LENGTH || equalsIgnoringCase(closest.slice(0, 1), given.slice(0, 1));
  return known.find(hasWord) ?? (isLikely && closest !== '' ? closest : undefined);
}

const equalsIgnoringCase = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();

function pathsIn(types: OptionTypes, path: readonly string[]): (readonly string[])[] {
  const own = listed(types).map((name) => [...path, name]);
  const inner = Object.entries(types).flatMap(([name, type]) =>
    typeof type === 'object' && 'options' in type ? pathsIn(type.options, [...path, name]) : [],
  );
  return [...own, ...inner];
}

const listed = (types: OptionTypes) => Object.keys(types).filter((name) => types[name] !== 'unlisted');

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Describes objects and functions by type, because their string forms are not helpful. */
function describe(value: unknown): string {
  return isObject(value) || typeof value === 'function' ? kindOf(value) : formatValue(value);
}

/** Creates the error for an invalid argument. The call had no effect. */
export const invalidArgument = (message: string) => new InvalidOptionsError(message, { outcome: 'refused' });

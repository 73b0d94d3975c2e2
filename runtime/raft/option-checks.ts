/** Refuses options that do not exist, and values of a wrong type. */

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

/** Any number from `least` on, also a fraction or Infinity. */
export const atLeast = (least: number): Range => ({ least, most: Number.POSITIVE_INFINITY, whole: false });

/**
 * The values that an option accepts: a number, a value of a certain type, or an object of further options.
 * `any`: the option has a check of its own. `unlisted`: the same, for options that no message suggests, such
 * as deprecated ones.
 */
export type OptionType = Range | keyof typeof valueTypes | 'any' | 'unlisted' | OptionGroup;

/** An object of options, or a list of such objects. */
interface OptionGroup {
  readonly options: OptionTypes;
  readonly isList?: true;
}

export type OptionTypes = Readonly<Record<string, OptionType>>;

/** An object of options that accept any number of at least 0, under the names of the given ones. */
export const numbersAs = (numbers: object): OptionGroup => ({
  options: Object.fromEntries(Object.keys(numbers).map((name) => [name, atLeast(0)])),
});

/** One type for each option of an interface. It does not compile if an option is missing. */
export type TypesOf<Options> = { readonly [Name in keyof Required<Options>]: OptionType };

const MAX_SHORT_LENGTH = 4;

const valueTypes = {
  bytes: { description: 'a Uint8Array', accepts: isBytes },
  flag: { description: 'true or false', accepts: (value: unknown) => typeof value === 'boolean' },
  function: { description: 'a function', accepts: (value: unknown) => typeof value === 'function' },
  list: { description: 'a list', accepts: (value: unknown) => isObject(value) && Symbol.iterator in value },
  object: { description: 'an object', accepts: isObject },
  text: { description: 'a text', accepts: (value: unknown) => typeof value === 'string' },
} as const;

/** The options of a call, and the object of options in which the check is now. */
interface Place {
  readonly call: string;
  /** All options of the call. */
  readonly root: OptionTypes;
  /** The names that lead to the object: [] or ['timers']. */
  readonly path: readonly string[];
}

/**
 * Throws InvalidOptionsError. `call`: what the program has called. Options that are undefined count as left
 * out. An option may be inherited or a getter. Symbols, and inherited properties that are no options, are
 * ignored.
 */
export function refuseOptions<Options extends object>(
  call: string,
  given: unknown,
  types: TypesOf<Options>,
): void {
  refuseGroup({ call, root: types as OptionTypes, path: [] }, given, types as OptionTypes);
}

/** The options as plain objects, for another thread. Inherited ones and getters are among them. */
export function copyOptions<Options extends object>(given: Options, types: TypesOf<Options>): Options {
  const names = Object.keys(types) as (keyof Options & string)[];
  const copies = names.map((name) => {
    const [value, type]: [unknown, OptionType] = [given[name], types[name]];
    const isGroup = typeof type === 'object' && 'options' in type && type.isList !== true && isObject(value);
    return [name, isGroup ? copyOptions(value, type.options as TypesOf<object>) : value] as const;
  });
  return Object.fromEntries(copies.filter(([, value]) => value !== undefined)) as unknown as Options;
}

/** The given options, and the defaults of those that are left out or undefined. */
export function withDefaults<Options extends object>(
  defaults: Options,
  given: Partial<Options> | null | undefined,
): Options {
  const names = Object.keys(defaults) as (keyof Options)[];
  return Object.fromEntries(names.map((name) => [name, given?.[name] ?? defaults[name]])) as Options;
}

function refuseGroup(place: Place, given: unknown, types: OptionTypes): void {
  const { call, path } = place;
  if (!isObject(given)) {
    const what = path.length === 0 ? `the options of ${call}` : path.join('.');
    throw invalidArgument(
      `Cannot use ${shown(given)} as ${what}: it is not an object of options. Correct it.`,
    );
  }
  const unknown = Object.keys(given).find(
    (name) => !Object.hasOwn(types, name) && !isNoOption(optionIn(given, name), place, types),
  );
  if (unknown !== undefined) throw unknownOption(place, unknown, types);
  for (const [name, type] of Object.entries(types)) {
    const value = optionIn(given, name);
    if (value !== undefined) refuseValue(place, name, type, value);
  }
}

/**
 * An object in the options, such as the one with the files of a certificate, may have methods of the program.
 * Where all options are data, a function is not a misspelled one.
 */
function isNoOption(value: unknown, { path }: Place, types: OptionTypes): boolean {
  if (typeof value !== 'function') return value === undefined;
  return path.length > 0 && !Object.values(types).includes('function');
}

const optionIn = (options: object, name: string): unknown => Reflect.get(options, name);

function refuseValue(place: Place, name: string, type: OptionType, value: unknown): void {
  if (type === 'any' || type === 'unlisted') return;
  const path = [...place.path, name];
  if (typeof type === 'object' && 'least' in type)
    return refuseNumber(path.length === 1 ? `${place.call}.${name}` : path.join('.'), value, type);
  if (value === null) return;
  const inner = { ...place, path };
  if (typeof type === 'string') return refuseType(inner, type, value);
  if (type.isList !== true) return refuseGroup(inner, value, type.options);
  refuseType(inner, 'list', value);
  for (const element of value as Iterable<unknown>) refuseGroup(inner, element, type.options);
}

function refuseType({ call, path }: Place, type: keyof typeof valueTypes, value: unknown): void {
  const { accepts, description } = valueTypes[type];
  if (accepts(value)) return;
  const option = `${path.join('.')} of ${call}`;
  throw invalidArgument(
    `Cannot use ${shown(value)} as ${option}: it is ${description}. Correct it, or leave it out.`,
  );
}

/** Throws InvalidOptionsError. */
export function refuseNumber(option: string, value: unknown, { least, most, whole }: Range): void {
  const isFit = typeof value === 'number' && value >= least && value <= most;
  if (isFit && (!whole || Number.isInteger(value))) return;
  const kind = whole ? 'whole number' : 'number';
  const range = most === Number.POSITIVE_INFINITY ? `of at least ${least}` : `from ${least} to ${most}`;
  throw invalidArgument(
    `Cannot use ${shown(value)} as ${option}: it is a ${kind} ${range}. Correct it, or leave it out.`,
  );
}

function unknownOption({ call, root, path }: Place, name: string, types: OptionTypes): InvalidOptionsError {
  const option = `${[...path, name].join('.')} of ${call}`;
  const advice = adviceFor(name, path, { root, types });
  return invalidArgument(`Cannot use the option ${option}: there is none of this name. ${advice}`);
}

/** Names the option that was probably meant, and its place if it is another one. */
function adviceFor(
  name: string,
  path: readonly string[],
  { root, types }: { readonly root: OptionTypes; readonly types: OptionTypes },
): string {
  const places = [...pathsIn(types, path), ...pathsIn(root, [])];
  const lastOf = (place: readonly string[]) => place.at(-1) ?? '';
  const closest = similarName(name, places.map(lastOf));
  const meant = places.find((place) => lastOf(place) === closest);
  if (meant === undefined) return `The options are ${listed(types).join(', ')}.`;
  const groups = meant.slice(0, -1);
  if (groups.join('.') === path.join('.')) return `Did you mean ${closest}?`;
  if (groups.length === 0) return `Did you mean ${closest}, outside of ${path.join('.')}?`;
  const example = groups.reduceRight((inner, group) => `${group}: { ${inner} }`, `${closest}: …`);
  return `Did you mean ${meant.join('.')}? Write it as ${example}.`;
}

/** An option with the given word in it, such as `certFile` for `cert`, or one with a similar spelling. */
function similarName(given: string, known: readonly string[]): string | undefined {
  const hasWord = (name: string) => name.split(/(?=[A-Z])/).some((word) => isSameText(word, given));
  const closest = closestName(given, known) ?? '';
  if (isSameText(closest, given)) return closest;
  // With two changes, almost any short name is another one.
  const isLikely = given.length > MAX_SHORT_LENGTH || isSameText(closest.slice(0, 1), given.slice(0, 1));
  return known.find(hasWord) ?? (isLikely && closest !== '' ? closest : undefined);
}

const isSameText = (one: string, other: string) => one.toLowerCase() === other.toLowerCase();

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

/** Objects and functions by their type, because their texts say little. */
function shown(value: unknown): string {
  return isObject(value) || typeof value === 'function' ? kindOf(value) : formatValue(value);
}

/** The error for a wrong argument of a call, which had no effect. */
export const invalidArgument = (message: string) => new InvalidOptionsError(message, { outcome: 'refused' });

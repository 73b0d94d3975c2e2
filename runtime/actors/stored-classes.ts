/**
 * The classes of stored errors and records. Only their names are stored. A process knows a class once it has
 * stored an instance, and otherwise gives the value a stand-in with that name.
 */

import { inspect, types } from 'node:util';
import { NotDurableError } from './actor-errors.ts';

const builtIn = [
  Error,
  TypeError,
  RangeError,
  SyntaxError,
  ReferenceError,
  URIError,
  EvalError,
  AggregateError,
];
/** By the names of a class and its base classes. */
const prototypes = new Map<string, object>(
  builtIn.map(({ prototype }) => [namesOf(Object.create(prototype)).join(), prototype]),
);
const standIns = new Set<object>();
const prototypesOfCopies = new Map<object, object>();
/** The prototypes that `instanceof` recognizes by name: stand-ins, and those whose names are not unique. */
const byName = new WeakSet<object>();
let hasAnyByName = false;
/** True while a step runs, in which the class of a value may choose a transition. */
let isInStep = false;
let isInspecting = false;

/** The prototypes of a value, without that of `Object`. */
export function prototypesOf(value: object): object[] {
  const prototype = Object.getPrototypeOf(value);
  const isLast = prototype === null || Object.getPrototypeOf(prototype) === null;
  return isLast ? [] : [prototype, ...prototypesOf(prototype)];
}

function namesOf(value: object): string[] {
  return prototypesOf(value).flatMap((each) =>
    Object.hasOwn(each, 'constructor') ? `${each.constructor.name}` : [],
  );
}

function recognizeByName(prototype: object): void {
  byName.add(prototype);
  hasAnyByName = true;
}

/** Returns the names of the value's class and base classes, and remembers the class. */
export function classesOf(value: object): string[] {
  const [names, prototype] = [namesOf(value), Object.getPrototypeOf(value)];
  if (standIns.has(prototype)) return names;
  const known = prototypes.get(names.join()) ?? prototype;
  if (known !== prototype && !standIns.has(known)) recognizeByName(prototype);
  prototypes.set(names.join(), prototype);
  return names;
}

/**
 * Whether its class has no methods or getters, like a row of a database. Its fields then say all about it.
 */
export const isRecord = (value: object): boolean =>
  prototypesOf(value).every((each) =>
    Reflect.ownKeys(each).every((key) => key === 'constructor' || key === inspect.custom),
  );

export function prototypeFor(classes: readonly string[]): object {
  const [name, ...bases] = classes;
  const known = prototypes.get(classes.join());
  if (known !== undefined) return known;
  const base = bases.length > 0 ? prototypeFor(bases) : refusingInstanceOf(name);
  const standIn = Object.create(base, { constructor: { value: { name } } });
  standIns.add(standIn);
  recognizeByName(standIn);
  prototypes.set(classes.join(), standIn);
  return standIn;
}

/**
 * The prototype for a stored copy of an instance. The class's own `toJSON` and `inspect` may use private
 * fields, which the copy lacks, and would throw. So they are replaced by ones that show the stored fields.
 */
export function prototypeOfCopy(classes: readonly string[]): object {
  const original = prototypeFor(classes);
  const methods = { toJSON: { value: ownFields }, ...inspectable };
  const prototype = prototypesOfCopies.get(original) ?? Object.create(original, methods);
  prototypesOfCopies.set(original, prototype);
  standIns.add(prototype);
  if (standIns.has(original)) recognizeByName(prototype);
  return prototype;
}

function ownFields(this: object): object {
  return { ...this };
}

/**
 * `console.log` gets this method, uses `instanceof` on the value, and then calls the method. `isInspecting`
 * is set meanwhile, or logging a value with a stand-in would throw in `refusingInstanceOf`.
 */
const inspectable = {
  [inspect.custom]: {
    get() {
      isInspecting = true;
      return function (this: object) {
        isInspecting = false;
        return { ...this };
      };
    },
  },
};

/**
 * The base of a stand-in for a class that is not an error. `withStoredClasses` can hook `instanceof` only for
 * errors. For this class it would be false, and the chart would silently take the wrong transition. So during
 * a step, walking up the prototype chain throws.
 */
function refusingInstanceOf(name: string | undefined): object {
  const getPrototypeOf = () => {
    if (!isInStep || isInspecting) return Object.prototype;
    throw new NotDurableError(
      `Cannot test the class of a stored ${name}: this process has not seen that class yet. Test a field instead of using instanceof or for...in.`,
    );
  };
  return new Proxy(Object.defineProperties({}, inspectable), { getPrototypeOf });
}

function hasInstance(this: () => void, value: unknown): boolean {
  let prototype = Object.getPrototypeOf(Object(value));
  for (; byName.has(prototype); prototype = Object.getPrototypeOf(prototype))
    if (prototype.constructor.name === this.name) return true;
  // A proxy comes from `refusingInstanceOf`. The value is then no error, and the default test would throw.
  return !types.isProxy(prototype) && Function.prototype[Symbol.hasInstance].call(this, value);
}

/**
 * Runs code of a chart. Meanwhile, `instanceof` recognizes an error with a stand-in by its class's name. With
 * `isStrict`, it throws for any other value with a stand-in. Promises and actions run without `isStrict`:
 * database drivers and `encode` walk prototype chains too, and would throw.
 */
export function withStoredClasses<Result>(run: () => Result, { isStrict }: { isStrict: boolean }): Result {
  if (!hasAnyByName) return run();
  const isInstalled =
    !Object.hasOwn(Error, Symbol.hasInstance) &&
    Reflect.defineProperty(Error, Symbol.hasInstance, { value: hasInstance, configurable: true });
  const wasInStep = isInStep;
  [isInStep, isInspecting] = [isStrict, false];
  try {
    return run();
  } finally {
    isInStep = wasInStep;
    if (isInstalled) Reflect.deleteProperty(Error, Symbol.hasInstance);
  }
}

/**
 * Runs a project's guards and assignments with the clock, randomness and I/O trapped. It protects against
 * accidents, not against hostile code: native addons, for example, are not trapped.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { createRequire, syncBuiltinESMExports } from 'node:module';
import { promiseHooks } from 'node:v8';
import { currentCallSite } from './caller.ts';
import { SystemMistake } from './system-mistake.ts';

/** The first impure operation of a run. It is recorded, not thrown, because the code may catch errors. */
interface Run {
  violation: { readonly problem: string; readonly fix: string } | null;
}

/** Asynchronous, so that an effect is also blocked after an `await` in a function that the step called. */
const runs = new AsyncLocalStorage<Run>();

/** Throws a `SystemMistake` that begins with `subject` if the code was impure. */
export function sandboxed<Result>(subject: string, code: () => Result): Result {
  installTraps();
  const run: Run = { violation: null };
  const realDate = Date;
  globalThis.Date = new Proxy(realDate, dateTraps);
  try {
    return runs.run(run, code);
  } finally {
    globalThis.Date = realDate;
    // biome-ignore lint/correctness/noUnsafeFinally: Any other error is a consequence of the violation.
    if (run.violation) throw new SystemMistake(`${subject} ${run.violation.problem}`, run.violation.fix);
  }
}

/** Records an impure operation. Outside the sandbox, as in a property, it throws instead. */
export function reportImpurity(problem: string, fix: string): void {
  const run = runs.getStore();
  if (run === undefined) throw new SystemMistake(`A condition ${problem}${currentCallSite()}.`, fix);
  if (run.violation !== null) return;
  // Formatting a stack may read source maps, which must not be trapped.
  run.violation = { problem: `${problem}${runs.exit(currentCallSite)}.`, fix };
}

const origins = new WeakMap<object, string>();

/** Where an opaque value comes from. Undefined for any other value. */
export const originOf = (value: object): string | undefined => origins.get(value);

/** These only format a time or an id, so their results are opaque, too. */
const formatting = /^(to\w*String|toJSON|getTime|slice|substr|substring|replace|replaceAll)$/;

export const passAsEventField =
  'Pass the value in a field of an event or in `input`, or use it only in an action or a promise.';

const useConstantDelay =
  'Replace a random delay with a constant, by machine.provide({ delays }): without `clocks`, the timers of ' +
  'different actors fire in any order anyway. Against another timer of its actor, check both ends of its range.';

/**
 * Stands for a value that the model checker cannot enumerate or compare, such as the time or a socket. A
 * machine may store it and pass it on. Anything else could depend on the real value, and is reported.
 */
export function opaque(origin: string): object {
  const isCall = origin.endsWith(')');
  const use = (): never => {
    const forCall = origin === 'Math.random()' ? `${passAsEventField} ${useConstantDelay}` : passAsEventField;
    const fix = isCall ? forCall : 'Store plain data instead, or use it only in actions and promises.';
    reportImpurity(`depends on ${isCall ? 'the result of ' : ''}${origin}, which is not modelled`, fix);
    throw new TypeError(`Cannot use ${origin}`);
  };
  const value = new Proxy(origin === 'a function' ? () => {} : {}, {
    get: (_, key) => (isCall && formatting.test(String(key)) ? () => opaque(origin) : use()),
    apply: use,
    getPrototypeOf: use,
    has: use,
    ownKeys: use,
    set: use,
  });
  origins.set(value, origin);
  return value;
}

const dateTraps: ProxyHandler<DateConstructor> = {
  apply: () => opaque('Date()'),
  construct: (target, given, newTarget) =>
    given.length === 0 || origins.has(given[0])
      ? opaque('new Date()')
      : Reflect.construct(target, given, newTarget),
};

/** `proceed` makes the real call. */
export type Replacement = (name: string, receiver: unknown, proceed: () => unknown) => unknown;

const unknowable: Replacement = (name) => opaque(`${name}()`);
const silent: Replacement = () => undefined;

/** Returns a promise that never settles. Throwing would become an unhandled rejection in an async caller. */
const blocked: Replacement = (name) => {
  const fix = 'Move the call to an action or a promise, which are not run, and pass its result in an event.';
  reportImpurity(`calls ${name}() in a guard or an assignment`, fix);
  return new Promise(() => {});
};

export const useChildActor =
  'Wait with `invoke`, `onDone`, `onSnapshot` or `after`, and notify with sendParent(), sendTo() or raise(). ' +
  'If the code only observes, move it to a custom action.';

export function listens(name: string): { unsubscribe(): void } {
  reportImpurity(`leaves code to run after its step, with ${name}()`, useChildActor);
  return { unsubscribe() {} };
}

/** A promise has a parent if `then` or `await` has made it. */
function onPromise(_: unknown, parent: unknown): void {
  if (parent !== undefined && runs.getStore() !== undefined) listens('await or then');
}

type Trap = readonly [name: string, owner: object, keys: readonly string[], replacement: Replacement];

/** A function, because test frameworks replace these objects. */
const globalTraps = (): readonly Trap[] => [
  ['Date.', Date, ['now'], unknowable],
  ['Math.', Math, ['random'], unknowable],
  ['', globalThis, ['fetch', 'setTimeout', 'setInterval', 'setImmediate'], blocked],
  ['', globalThis, ['queueMicrotask'], listens],
  ['process.', process, ['nextTick'], listens],
  ['console.', console, ['log', 'info', 'debug', 'warn', 'error', 'table', 'trace', 'dir'], silent],
];

function moduleTraps(): readonly Trap[] {
  const require = createRequire(import.meta.url);
  const whole = (name: string): Trap => {
    const owner = require(`node:${name}`);
    const isFunction = (key: string) =>
      typeof Object.getOwnPropertyDescriptor(owner, key)?.value === 'function';
    return [
      `${name}.`,
      owner,
      Object.keys(owner).filter((key) => /^[a-z]/.test(key) && isFunction(key)),
      blocked,
    ];
  };
  const nodeCrypto = require('node:crypto');
  return [
    ...['fs', 'fs/promises', 'child_process', 'http', 'https', 'dgram', 'timers'].map(whole),
    ['socket.', require('node:net').Socket.prototype, ['connect', 'write'], blocked],
    ['process.', process, ['exit', 'kill'], blocked],
    ['emitter.', require('node:events').prototype, ['on', 'addListener', 'prependListener'], listens],
    ['target.', EventTarget.prototype, ['addEventListener'], listens],
    ['process.', process, ['hrtime', 'uptime'], unknowable],
    ['performance.', performance, ['now'], unknowable],
    ['crypto.', nodeCrypto, ['randomUUID', 'randomInt', 'randomBytes'], unknowable],
    ['crypto.', nodeCrypto, ['randomFillSync'], blocked],
    ['crypto.', nodeCrypto.webcrypto, ['randomUUID'], unknowable],
    ['crypto.', nodeCrypto.webcrypto, ['getRandomValues'], blocked],
  ];
}

const trapped = new WeakSet<object>();
let areModulesTrapped = false;

/**
 * The traps stay installed, and do nothing outside the sandbox. Call this before loading a project, so that
 * a reference that a module keeps, as in `const { random } = Math`, is trapped as well.
 */
export function installTraps(): void {
  for (const trap of globalTraps()) installTrap(trap);
  if (areModulesTrapped) return;
  areModulesTrapped = true;
  for (const trap of moduleTraps()) installTrap(trap);
  promiseHooks.onInit(onPromise);
  syncBuiltinESMExports();
}

export function installTrap([name, owner, keys, replacement]: Trap): void {
  for (const key of keys) {
    const real = Reflect.get(owner, key);
    if (trapped.has(real)) continue;
    const trap = new Proxy(real, {
      apply(_, receiver, given) {
        const proceed = () => Reflect.apply(real, receiver, given);
        return runs.getStore() === undefined ? proceed() : replacement(name + key, receiver, proceed);
      },
    });
    trapped.add(trap);
    Reflect.set(owner, key, trap);
  }
}

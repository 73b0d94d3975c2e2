/** Node's async context, for code that also runs outside Node. */

type Callback<Given, Result> = (given: Given) => Result;

/** The part of AsyncLocalStorage that the runtime uses. */
interface AsyncStorage<Store> {
  run(store: Store, work: () => unknown): unknown;
  getStore(): Store | undefined;
  disable(): void;
}

interface AsyncHooks {
  readonly AsyncLocalStorage: new <Store>() => AsyncStorage<Store>;
  readonly AsyncResource: new (
    type: string,
  ) => {
    runInAsyncScope<Given, Result>(run: Callback<Given, Result>, self: undefined, given: Given): Result;
  };
}

const { process } = globalThis as { process?: { getBuiltinModule?(name: string): AsyncHooks } };
const hooks = process?.getBuiltinModule?.('node:async_hooks');

/** Returns a new AsyncLocalStorage, or undefined outside Node. */
export const asyncStorage = <Store>(): AsyncStorage<Store> | undefined =>
  hooks && new hooks.AsyncLocalStorage<Store>();

/** Binds `run` to the async context of the present call, because the runtime calls it from its own tasks. */
export function inCallersContext<Given, Result>(run: Callback<Given, Result>): Callback<Given, Result> {
  const scope = hooks && new hooks.AsyncResource('raftchart');
  return scope === undefined ? run : (given) => scope.runInAsyncScope(run, undefined, given);
}

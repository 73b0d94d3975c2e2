/** Keeps the stores of AsyncLocalStorage for a callback that the runtime calls later, from its own tasks. */

type Callback<Given, Result> = (given: Given) => Result;

interface AsyncHooks {
  readonly AsyncResource: new (
    type: string,
  ) => {
    runInAsyncScope<Given, Result>(run: Callback<Given, Result>, self: undefined, given: Given): Result;
  };
}

/** Not an import, because this code also runs outside Node. */
const { process } = globalThis as { process?: { getBuiltinModule?(name: string): AsyncHooks } };
const hooks = process?.getBuiltinModule?.('node:async_hooks');

/** Binds `run` to the async context of the present call. */
export function inCallersContext<Given, Result>(run: Callback<Given, Result>): Callback<Given, Result> {
  const scope = hooks && new hooks.AsyncResource('raftchart');
  return scope === undefined ? run : (given) => scope.runInAsyncScope(run, undefined, given);
}

/** Runs SMT-LIB commands in Z3, which npm provides as WebAssembly. */

import { createRequire } from 'node:module';
import { setFlagsFromString } from 'node:v8';

export interface Solver {
  /** Returns the output. Throws if Z3 reports an error, because Z3 would skip that command and continue. */
  run(commands: string): string;
  /** The commands are in force only while `use` runs. */
  within<Result>(commands: string, use: () => Result): Result;
  /** 'sat', 'unsat', or 'unknown' at the limit. */
  check(): string;
}

/** `limit` counts Z3's steps in one check, not seconds, so that a busy machine gets the same result. */
export async function openSolver(limit: number): Promise<Solver> {
  // Most of the 35 MB never run, or too briefly to repay their optimization.
  setFlagsFromString('--wasm-lazy-validation');
  setFlagsFromString('--wasm-tiering-budget=100000000');
  const { init } = createRequire(import.meta.url)('z3-solver') as typeof import('z3-solver');
  const { Z3, em } = await init();
  const context = Z3.mk_context(Z3.mk_config());
  const run = (commands: string): string => {
    // The package's own wrapper passes the string to another thread, and frees it before it is read.
    const output: string = em.ccall(
      'Z3_eval_smtlib2_string',
      'string',
      ['number', 'string'],
      [context, commands],
    );
    if (output.includes('(error')) throw new Error(`Z3 rejected a command: ${output}`);
    return output.trim();
  };
  run('(set-logic UF)');
  return {
    run,
    within(commands, use) {
      run(`(push)${commands}`);
      const result = use();
      run('(pop)');
      return result;
    },
    check: () => run(`(set-option :rlimit ${limit})(check-sat)(set-option :rlimit 0)`),
  };
}

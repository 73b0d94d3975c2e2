/**
 * The sizes of tests that two tiers share. `x.long.test.ts` imports `x.system.test.ts`, whose tests then run
 * at their full size.
 */

import { expect } from 'vitest';

/** The value for the tier of the test file that is running. */
export function byTier<Value>(values: { readonly system: Value; readonly long: Value }): Value {
  return expect.getState().testPath?.includes('.long.test.') ? values.long : values.system;
}

/** All cases in the long tier. The system tier gets the first of every `oneIn`. */
export function sampleOf<Case>(
  cases: readonly Case[],
  { oneIn }: { readonly oneIn: number },
): readonly Case[] {
  return byTier({ system: cases.filter((_, at) => at % oneIn === 0), long: cases });
}

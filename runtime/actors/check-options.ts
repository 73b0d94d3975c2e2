/** Rejects unknown options and wrong values. The library's own check is not part of its public interface. */

import { inspect } from 'node:util';
import { InvalidOptionsError } from '../base/errors.ts';

export const invalid = (message: string) => new InvalidOptionsError(message, { outcome: 'refused' });

/** A range of whole numbers, or the results of `typeof` that are allowed, such as 'string or object'. */
type Rule = readonly [least: number, most?: number] | string;

/** Throws InvalidOptionsError. */
export function checkOptions(call: string, options: unknown, rules: Readonly<Record<string, Rule>>): void {
  if (typeof options !== 'object' || options === null)
    throw invalid(`Cannot use ${inspect(options)} as the options of ${call}. Pass an object.`);
  for (const [name, value] of Object.entries(options)) {
    if (!Object.hasOwn(rules, name))
      throw invalid(
        `Cannot use the unknown name "${name}" in ${call}. Use: ${Object.keys(rules).join(', ')}.`,
      );
    const expected = value === undefined ? undefined : expectation(rules[name] as Rule, value);
    if (expected) throw invalid(`Cannot use ${inspect(value)} as ${name} in ${call}. Pass ${expected}.`);
  }
}

/** Undefined if the value satisfies the rule. */
function expectation(rule: Rule, value: unknown): string | undefined {
  if (typeof rule === 'string')
    return value !== null && rule.includes(typeof value) ? undefined : `type ${rule}`;
  const [least, most = 2 ** 48] = rule;
  const isValid = typeof value === 'number' && Math.floor(value) === value && value >= least && value <= most;
  return isValid ? undefined : `a whole number from ${least} to ${most}`;
}

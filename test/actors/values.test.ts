/** The encoding of states, events and tasks. */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { decode, encode } from '../../runtime/actors/values.ts';

it('a value of any shape keeps its undefined properties and its numbers', () => {
  const key = fc.constantFrom('a', '$', 'text', 'context');
  const values = [fc.constantFrom(undefined, null, 'literal', 1.5, Number.NaN, Number.NEGATIVE_INFINITY)];
  fc.assert(
    fc.property(fc.object({ key, values, withDate: true }), (context) => {
      expect(decode(encode('state', { context }))).toStrictEqual({ context });
    }),
  );
});

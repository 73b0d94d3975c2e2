/** A counterexample shows the parts of a value that JSON omits, because they may cause the violation. */

import { expect, it } from 'vitest';
import { textOfValue } from '../../../../tools/kit/checker/value-text.ts';

it('shows the errors of an AggregateError, and the index of a match', () => {
  expect(textOfValue(new AggregateError(['late']))).toContain('"errors":["late"]');
  expect(textOfValue({ hit: 'ba'.match(/a/) })).toContain('"index":1');
});

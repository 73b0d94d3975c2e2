/** A setup file. A failed assertion of the runtime fails the test, even if a `catch` has hidden it. */

import { beforeEach, expect } from 'vitest';
import { assertionListeners } from '../../runtime/base/assert.ts';

beforeEach(() => {
  const failures: unknown[] = [];
  const record = ({ stack }: Error) => void failures.push(stack);
  assertionListeners.add(record);
  return () => {
    assertionListeners.delete(record);
    expect(failures).toEqual([]);
  };
});

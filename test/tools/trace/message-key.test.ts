import { expect, it } from 'vitest';
import { keyOf } from '../../../tools/trace/message-key.ts';

it('a message that arrives with the default of a field is the one that was sent', () => {
  const sent = { type: 'AppendEntriesRequest', term: 2, leaseWish: 'no' };

  expect(keyOf({ ...sent, leaseWish: 'unknown' })).toBe(keyOf(sent));
  expect(keyOf({ ...sent, isExpress: true })).not.toBe(keyOf({ ...sent, isExpress: false }));
  expect(keyOf({ ...sent, term: 3 })).not.toBe(keyOf(sent));
});

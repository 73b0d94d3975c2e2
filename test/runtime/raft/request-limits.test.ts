import { expect, it } from 'vitest';
import { checkLimits, defaultRequestLimits } from '../../../runtime/raft/requests/request-limits.ts';

it.each([
  [11, 'Split it, or raise requestLimits.maxRequestBytes.'],
  [defaultRequestLimits.maxRequestBytes + 1, 'the limit is 10. Split it.'],
])('a command of %i bytes is advised a higher limit only if one would admit it', (bytes, advice) => {
  const limits = { ...defaultRequestLimits, maxRequestBytes: 10 };

  const error = checkLimits({ kind: 'command', payload: new Uint8Array(bytes) }, limits, {
    requestCount: 0,
    byteCount: 0,
  });

  expect(error?.message).toContain(advice);
});

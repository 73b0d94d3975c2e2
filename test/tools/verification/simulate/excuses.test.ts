import { expect, it } from 'vitest';
import { NodeStoppedError } from '../../../../runtime/base/errors.ts';
import { isExcused } from '../../../../tools/verification/simulate/excuses.ts';

const refusalAfter = (stop: NodeStoppedError) => new NodeStoppedError('Refused.', { cause: stop });

it('the error of a member that has stopped itself is left to the check of its onFailure', () => {
  const stop = new NodeStoppedError('It has stopped itself.', { cause: new Error('EIO') });

  expect([stop, refusalAfter(stop)].map((error) => isExcused(error))).toEqual([true, true]);
});

it('the error of a member that was stopped needs an excuse', () => {
  const error = refusalAfter(new NodeStoppedError('It was stopped.'));

  expect(isExcused(error)).toBe(false);
  expect(isExcused(error, { NodeStoppedError: true })).toBe(true);
});

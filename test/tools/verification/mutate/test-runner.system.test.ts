import { describe, expect, test } from 'vitest';
import { test as register, runTests } from './test-runner.ts';

describe('the replacement for vitest', () => {
  test('runs the tests in order, and stops at the first failure', async () => {
    const seen: string[] = [];
    const load = async () => {
      register.each([
        ['one', 1],
        ['two', 2],
      ])('%s is %i', (name, number) => {
        seen.push(name);
        expect(number).toBe(1);
      });
      register('never reached', () => seen.push('three'));
    };

    const failure = await runTests({ file: load });

    expect(seen).toEqual(['one', 'two']);
    expect(failure).toEqual({
      file: 'file',
      title: 'two is 2',
      message: 'expected 2 to be 1 // Object.is equality',
    });
  });

  test('reports a file that cannot be loaded like a failed test', async () => {
    const load = () => Promise.reject(new Error('no such rule'));

    expect(await runTests({ file: load })).toEqual({
      file: 'file',
      title: 'file',
      message: 'no such rule',
    });
  });
});

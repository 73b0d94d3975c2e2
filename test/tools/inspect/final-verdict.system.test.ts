import { expect, it } from 'vitest';
import { finalVerdict } from '../../../tools/inspect/watch/spec-watch.ts';

const finalOf = (first: string, last: string) =>
  finalVerdict({ status: first, output: '<first>' }, { status: last, output: '<last>' });

it.each([
  ['uncertain', 'unchanged'],
  ['uncertain', 'failed'],
  ['uncertain', 'uncertain'],
  ['stuck', 'uncertain'],
])('--watch keeps the first verdict %s, and shows both outputs, if verify says %s', (first, last) => {
  expect(finalOf(first, last)).toEqual({ status: first, output: expect.stringMatching(/<last>.*<first>/s) });
});

it.each([
  ['searched', 'not checked'],
  ['searched', 'failed'],
  ['uncertain', 'stuck'],
  ['uncertain', 'unsafe'],
])('--watch replaces the first verdict %s by %s', (first, last) => {
  expect(finalOf(first, last)).toEqual({ status: last, output: '<last>' });
});

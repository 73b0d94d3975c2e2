import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import * as programs from '../../../tools/build/built-program.ts';

test.each(Object.entries(programs))('%s is compiled from an existing source', (_, path) => {
  const source = path.replace(/dist(?=.(runtime|test|tools).)/, '.').replace(/\.js$/, '.ts');

  expect(path).toMatch(/\.js$/);
  expect(existsSync(source)).toBe(true);
});

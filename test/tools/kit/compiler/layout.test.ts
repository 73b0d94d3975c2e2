/** Wrapping a long line of generated code never changes its meaning. */

import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import { layOut } from '../../../../tools/kit/compiler/layout.ts';

/** `N` stands for a name of any length. */
const statements = [
  "function N(context: Context): Context['field'] { return 1; }",
  'function N(first: number, ...N2: number[]) {}',
  'context = { ...context, N: context.items[event.N] };',
  'context = { ...context, [event.N]: (context.N + 1) * 2 };',
  'effects.emit((context.N ?? event.N));',
  'return context.N === (event.N || context.other);',
  'const N: Work = ({ N2, ...rest }) => { first(N2); second(rest); };',
  'context = { ...context, N: event.N.split(/[,(] ?/), more: [1, 2] };',
  'context = { ...context, N: new Map<string, number>([[event.N, 1]]) };',
  'if (context.N[0] && (event.N || other)) run(context.N[1]);',
];

const meaningOf = (code: string) =>
  transformSync(`function wrapper() {\n${code}\n}`, { loader: 'ts', minifyWhitespace: true }).code;

it.each(statements)('%s', (statement) => {
  const lines = Array.from({ length: 40 }, (_, index) =>
    statement.replaceAll('N', 'n'.repeat(1 + 3 * index)),
  );
  const inBlocks = (parts: readonly string[]) => parts.map((part) => `{\n${part}\n}`).join('\n');

  const wrapped = lines.map((line) => layOut(line, 1).join('\n'));

  expect(meaningOf(inBlocks(wrapped))).toBe(meaningOf(inBlocks(lines)));
});

it('wraps the parameters of a function, and not the index in its result type', () => {
  const name = 'n'.repeat(80);

  expect(layOut(`function ${name}(context: Context): Context['field'] {`, 0)).toEqual([
    `function ${name}(`,
    '  context: Context,',
    "): Context['field'] {",
  ]);
});

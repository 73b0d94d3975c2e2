import { expect, test } from 'vitest';
import { memberFlags } from '../../../runtime/server/command-line/start/members.ts';

test('`npm test` imports the compiled modules, and vitest alone the sources', () => {
  const isCompiled = process.env.npm_lifecycle_event === 'test' || process.env.MODE === 'compiled';

  // vitest renames what a source imports.
  expect(String(memberFlags).includes('__vite_ssr_import')).toBe(!isCompiled);
});

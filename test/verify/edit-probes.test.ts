/** The coverage of an edit: which of its code the runs have not exercised. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { describeUnexercised, insertProbes } from '../../tools/check/verify/safety/edit-probes.ts';
import { outcomes, probe } from '../../tools/check/verify/safety/probe.ts';
import { functionsIn, protocolFunctions } from '../../tools/check/verify/safety/spec-edit.ts';

const PATH = 'spec/rule.ts';
const INPUTS = [0, 1, 2, 3, 4, 5];

function ruleIn(source: string): (n: number) => unknown {
  const module = { exports: {} as { rule(n: number): unknown } };
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  new Function('module', 'require', code)(module, () => ({ probe }));
  return module.exports.rule;
}

/** Calls the edited `rule` with the inputs. Returns the report without the locations. */
function unexercised(before: string, after: string, guards?: ReadonlySet<string>): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'raftchart-probes-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'spec'));
  writeFileSync(join(root, PATH), after);
  const edited = [...functionsIn(after)].filter(([name, code]) => functionsIn(before).get(name) !== code);
  const functions = new Set(edited.map(([name]) => name));
  const probes = insertProbes(root, { before: new Map([[PATH, before]]), functions, lemmaFiles: [] }, guards);
  const [probed = after] = probes.sources.values();
  outcomes.length = 0;

  expect(INPUTS.map(ruleIn(probed))).toEqual(INPUTS.map(ruleIn(after)));

  const lines = describeUnexercised(probes, (number) => outcomes[number] ?? 0);
  return lines.map((line) => line.replace(/^spec\/rule\.ts:\d+: /, ''));
}

const rule = (body: string) => `export function rule(n: number) {\n${body}\n}\n`;

it.each([
  ['return n > 2 || n > 1000;', ['`n > 1000` was always false']],
  ['if (!(n < 9)) return -1; return n;', ['`n < 9` was always true', '`-1` never ran']],
  ['return Number.isInteger(n) ? n : 0;', ['`Number.isInteger(n)` was always true', '`0` never ran']],
  ['return n ?? (n > 3 ? 1 : 2);', ['`(n > 3 ? 1 : 2)` never ran']],
  ['const { a = n + 1 } = { a: n }; return a;', ['`n + 1` never ran']],
  ['return Math.min(40, n) + 1;', ['`Math.min(40, n)` never reached its bound']],
  ['return n % 2 ** 16;', ['`n % 2 ** 16` never reached its bound']],
  ["return 'x'.repeat(n).slice(-64);", ["`'x'.repeat(n).slice(-64)` never reached its bound"]],
  ['return Math.min(4, n) + (n % 3) + Math.max(0, n);', []],
  ['return [n].some((one) => one > 1 && one !== 4);', []],
])('an edit to `%s`', (body, expected) => {
  expect(unexercised(rule('return n;'), rule(body))).toEqual(expected);
});

it('code that has only moved, or is formatted differently, is not reported', () => {
  const after = `const isLarge = (n: number) => n /* entries */ >\n1000;\n${rule('return isLarge(n);')}`;

  expect(unexercised(rule('return n > 1000;'), after)).toEqual([]);
});

it('the guard of a new event need not be false, but must be true', () => {
  const ofGuard = (body: string) => unexercised('', rule(body), new Set(['rule']));

  expect(ofGuard('return n < 9 && n > 2;')).toEqual([]);
  expect(ofGuard('return n > 2 || n > 9;')).toEqual(['`n > 9` was always false']);
  expect(ofGuard('return n > 2 || !(n < 9);')).toEqual(['`n < 9` was always true']);
});

it('an edited constant is reported where it is used', () => {
  const withLimit = (limit: number) => `const LIMIT = ${limit};\n${rule('return n > LIMIT;')}`;

  expect(unexercised(withLimit(3), withLimit(300))).toEqual(['`n > LIMIT` was always false']);
});

it('all code of the spec stays valid with probes', () => {
  const root = join(import.meta.dirname, '../..');
  const all = protocolFunctions(root);
  const before = new Map(all.map(({ path }) => [path, null]));

  const { sources } = insertProbes(root, {
    before,
    functions: new Set(all.map(({ name }) => name)),
    lemmaFiles: [],
  });

  expect(sources.size).toBeGreaterThan(30);
  for (const [path, source] of sources) {
    expect(source).not.toBe(readFileSync(path, 'utf8'));
    expect(() => transformSync(source, { loader: 'ts' }), path).not.toThrow();
  }
});

/** The coverage of the rules: which of their code the runs have not exercised. */

import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { transformSync } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { probe, takeOutcomes } from '../../../../tools/verification/search/probe.ts';
import { findUnexercised, insertProbes } from '../../../../tools/verification/verify/safety/insert-probes.ts';

const PATH = 'spec/rule.ts';
const INPUTS = [0, 1, 2, 3, 4, 5];

function ruleIn(source: string): (n: number) => unknown {
  const module = { exports: {} as { rule(n: number): unknown } };
  const { code } = transformSync(source, { loader: 'ts', format: 'cjs' });
  new Function('module', 'require', code)(module, () => ({ probe }));
  return module.exports.rule;
}

/** Calls `rule` with the inputs. Returns the report without the locations. */
function unexercised(source: string, guards?: ReadonlySet<string>): readonly string[] {
  const root = mkdtempSync(join(tmpdir(), 'raftchart-probes-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  mkdirSync(join(root, 'spec'));
  writeFileSync(join(root, PATH), source);
  const probes = insertProbes(root, guards);
  takeOutcomes();

  expect(INPUTS.map(ruleIn(probes.sources[PATH] ?? ''))).toEqual(INPUTS.map(ruleIn(source)));

  const lines = [...findUnexercised(probes, new Set(takeOutcomes())).values()].flat();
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
  ['return Math.min(2 * n, n + 1000 - 1);', ['`Math.min(2 * n, n + 1000 - 1)` never reached its bound']],
  ['return Math.min(2 * n, n + 2);', []],
  ['return Math.min(n, 5 - n, 40);', ['`Math.min(n, 5 - n, 40)` never reached its bound']],
  ['return Math.min(n, 40 as number);', ['`Math.min(n, 40 as number)` never reached its bound']],
  ['return Math.min(4, ...[n]);', []],
  ['return n & (2 ** 16 - 1);', ['`n & (2 ** 16 - 1)` never reached its bound']],
  ['return n % 2 ** 16;', ['`n % 2 ** 16` never reached its bound']],
  ["return 'x'.repeat(n).slice(-64);", ["`'x'.repeat(n).slice(-64)` never reached its bound"]],
  ['return Math.min(4, n) + (n % 3) + Math.max(0, n);', []],
  ['return [n].some((one) => one > 1 && one !== 4);', []],
])('`%s`', (body, expected) => {
  expect(unexercised(rule(body))).toEqual(expected);
});

it('the result of a guard must be both true and false', () => {
  const guard = 'export function rule(n: number): boolean { return [1000].includes(n); }';

  expect(unexercised(guard)).toEqual(['`[1000].includes(n)` was always false']);
});

it('the guard of a new event need not be false, but must be true', () => {
  const ofGuard = (body: string) => unexercised(rule(body), new Set(['rule']));

  expect(ofGuard('return n < 9 && n > 2;')).toEqual([]);
  expect(ofGuard('return n > 2 || n > 9;')).toEqual(['`n > 9` was always false']);
  expect(ofGuard('return n > 2 || !(n < 9);')).toEqual(['`n < 9` was always true']);
});

it('all code of the spec stays valid with probes', () => {
  const sources = Object.entries(insertProbes(join(import.meta.dirname, '../../../..')).sources);

  expect(sources.filter(([, source]) => source.includes('$probe.')).length).toBeGreaterThan(30);
  for (const [path, source] of sources)
    expect(() => transformSync(source, { loader: 'ts' }), path).not.toThrow();
});

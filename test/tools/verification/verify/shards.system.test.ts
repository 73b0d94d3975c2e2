/** The shards of a long search together are the whole search. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { repository } from '../../../../tools/build/repository.ts';
import { fuzzTarget } from '../../../../tools/verification/fuzz/fuzz-target.ts';
import { readCommandLine } from '../../../../tools/verification/simulate/command-line.ts';
import type { Report } from '../../../../tools/verification/simulate/report.ts';
import { searchDeeply } from '../../../../tools/verification/verify/safety/search-deeply.ts';
import { prepareSearch } from '../../../../tools/verification/verify/safety/search-safety.ts';
import { newDirectory } from '../../../setup/new-directory.ts';

const run = promisify(execFile);
const folder = newDirectory(afterAll);
const whole = { number: 1, count: 1 };
const shards = [1, 2, 3].map((number) => ({ number, count: 3 }));

/** The JSON that a script prints for the whole search, and for each shard. */
async function resultsOf<Result>(script: string, ...words: string[]): Promise<Result[]> {
  const program = [`dist/tools/verification/${script}/main.js`, '--json', ...words];
  const flags = [[], ...shards.map(({ number, count }) => ['--shard', `${number}/${count}`])];
  const results: Result[] = [];
  for (const more of flags) {
    // A search that finds a bug exits with 1.
    const { stdout } = await run(process.execPath, [...program, ...more], { cwd: repository }).catch(
      (end) => end,
    );
    results.push(JSON.parse(stdout));
  }
  return results;
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);

it('simulate', async () => {
  const [all, ...parts] = await resultsOf<Report>('simulate', '--seed', '5', '--runs', '4', '--ticks', '500');

  expect(parts.map(({ shard, seeds }) => [shard.number, seeds])).toEqual([
    [1, 2],
    [2, 1],
    [3, 1],
  ]);
  for (const figure of ['coreSteps', 'commands', 'operations'] as const)
    expect(sum(parts.map((part) => part[figure])), figure).toBe(all?.[figure]);
});

it('fuzz', async () => {
  type Result = { targets: [Record<'inputs' | 'accepted' | 'refused', number>] };

  const [all, ...parts] = await resultsOf<Result>('fuzz', '--target', 'peer-messages', '--runs', '200');

  for (const figure of ['inputs', 'accepted', 'refused'] as const)
    expect(sum(parts.map(({ targets }) => targets[0][figure])), figure).toBe(all?.targets[0][figure]);
});

it('each input of the fuzzer belongs to one shard', async () => {
  const inputsOf = async (shard: typeof whole) => {
    const inputs: string[] = [];
    const check = (input: Uint8Array) => (inputs.push(input.join()) > 0 ? 'accepted' : 'refused');
    await fuzzTarget(
      { name: 'list', promise: 'None.', seeds: () => [Uint8Array.of(1, 2, 3)], check },
      { seed: 1, runs: 50, shard },
    );
    return inputs;
  };

  expect((await Promise.all(shards.map(inputsOf))).flat().sort()).toEqual((await inputsOf(whole)).sort());
});

it('verify --deep', async () => {
  const edited = { affected: new Set<number>(), charts: ['migration'], editsMessages: false } as const;
  const prepared = await prepareSearch(repository, edited, {});
  const searchesOf = (shard: typeof whole) =>
    searchDeeply(prepared, { searches: 4, phases: 600, shard }, { onProgress() {}, onFinding() {} });

  const all = await searchesOf(whole);
  const parts = [];
  for (const shard of shards) parts.push(await searchesOf(shard));

  expect(parts.map((searches) => searches.map(({ seed }) => seed))).toEqual([[1, 4], [2], [3]]);
  expect(parts.flat().sort((one, other) => one.seed - other.seed)).toEqual(all);
  // The edit is in the migration chart, which has far fewer transitions than the server's.
  expect(all[0]?.transitions).toBeGreaterThan(100);
  expect(new Set(all.map(({ transitions }) => transitions)).size).toBeGreaterThan(1);
});

it.each(['0/4', '5/4', '1', '1/0', '1/4/2', '-1/4'])('--shard %s is refused', (shard) => {
  expect(() => readCommandLine([`--shard=${shard}`])).toThrow('It takes I/N with I from 1 to N');
});

it('a shard without a seed is refused', () => {
  expect(() => readCommandLine(['--runs', '3', '--shard', '4/5'])).toThrow('Shard 4/5 has nothing to run');
});

it('the pods of the Job run the shards from 1 to N', async () => {
  const { spec } = parse(readFileSync(join(repository, 'tools/verification/long-search.yaml'), 'utf8'));
  const [{ command, env }] = spec.template.spec.containers;
  mkdirSync(join(folder, 'raftchart'));
  for (const name of ['git', 'npm'])
    writeFileSync(join(folder, name), `#!/bin/sh\n[ "$1" != run ] || echo "$@"\n`, { mode: 0o755 });
  const variables = Object.fromEntries(env.map(({ name, value }: Record<string, string>) => [name, value]));
  const lineOf = async (index: number) => {
    const own = {
      HOME: folder,
      PATH: `${folder}${delimiter}${process.env.PATH}`,
      JOB_COMPLETION_INDEX: `${index}`,
    };
    return (await run(command[0], command.slice(1), { cwd: folder, env: { ...variables, ...own } })).stdout;
  };

  expect(await lineOf(0)).toBe(`run -s verify -- --deep 800 --shard 1/${spec.completions} --json\n`);
  expect(await lineOf(spec.completions - 1)).toContain(`--shard ${spec.completions}/${spec.completions} `);
});

/** The shards of a long search together are the whole search. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, expect, it } from 'vitest';
import { parse } from 'yaml';
import { repository } from '../../../../tools/build/repository.ts';
import { shareOf } from '../../../../tools/lib/shard.ts';
import { fuzzTarget } from '../../../../tools/verification/fuzz/fuzz-target.ts';
import { loadTargets, targetNamed } from '../../../../tools/verification/fuzz/load-targets.ts';
import { readCommandLine } from '../../../../tools/verification/simulate/command-line.ts';
import type { Report } from '../../../../tools/verification/simulate/report.ts';
import { searchDeeply } from '../../../../tools/verification/verify/safety/search-deeply.ts';
import { prepareSearch } from '../../../../tools/verification/verify/safety/search-safety.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { runFlags } from '../simulate/run-flags.ts';

const run = promisify(execFile);
const folder = newDirectory(afterAll);
const whole = { number: 1, count: 1 };
const shards = [1, 2, 3].map((number) => ({ number, count: 3 }));

/** The JSON that a script prints for the first of three shards. */
async function firstShardOf<Result>(script: string, ...words: string[]): Promise<Result> {
  const program = [`dist/tools/verification/${script}/main.js`, '--json', '--shard', '1/3', ...words];
  return JSON.parse((await run(process.execPath, program, { cwd: repository })).stdout);
}

const sum = (numbers: readonly number[]) => numbers.reduce((total, one) => total + one, 0);

it('each seed belongs to one shard', () => {
  expect(shards.map((shard) => [...shareOf(4, shard)])).toEqual([[0, 3], [1], [2]]);
});

it('simulate', async () => {
  const runs = [await runFlags('--seed 5 --ticks 500'), await runFlags('--seed 8 --ticks 500')];

  const report = await firstShardOf<Report>('simulate', '--seed', '5', '--runs', '4', '--ticks', '500');

  expect(report).toMatchObject({
    shard: { number: 1, count: 3 },
    seeds: 2,
    coreSteps: sum(runs.map(({ steps }) => steps)),
    commands: sum(runs.map(({ commands }) => commands)),
    operations: sum(runs.map(({ operations }) => operations)),
  });
});

it('fuzz', async () => {
  const target = targetNamed(await loadTargets(), 'peer-messages');
  const { inputs, accepted, refused } = await fuzzTarget(target, {
    seed: 1,
    runs: 200,
    shard: { number: 1, count: 3 },
  });

  const report = await firstShardOf('fuzz', '--target', target.name, '--seed', '1', '--runs', '200');

  expect(report).toMatchObject({ targets: [{ inputs, accepted, refused }] });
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
    searchDeeply(prepared, { searches: 3, phases: 600, shard }, { onProgress() {}, onFinding() {} });

  const all = await searchesOf(whole);
  const part = await searchesOf({ number: 2, count: 2 });

  expect(all.map(({ seed }) => seed)).toEqual([1, 2, 3]);
  expect(part).toEqual([all[1]]);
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

/** The steps of `npm run verify`: their order, and what follows from a failure. */

import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { type Outcome, runSteps, stepRunner } from '../../../tools/check/run-steps.ts';
import { checks, type Step } from '../../../tools/check/static-steps.ts';

const step = (name: string, isPrerequisite = false): Step => ({
  name,
  question: '',
  command: ['true'],
  isPrerequisite,
});

function answering(failing: readonly string[]) {
  const started: string[] = [];
  const run = ({ name }: Step): Promise<Outcome> => {
    started.push(name);
    return Promise.resolve({
      name,
      isPassed: !failing.includes(name),
      seconds: 1,
      output: `output of ${name}`,
    });
  };
  return { started, run };
}

describe('the steps after an edit', () => {
  it('all run, also after one has failed, and each outcome is reported at once', async () => {
    const { started, run } = answering(['b']);
    const reported: string[] = [];

    const outcomes = await runSteps([step('a'), step('b'), step('c')], run, ({ name }) =>
      reported.push(name),
    );

    expect(started).toEqual(['a', 'b', 'c']);
    expect(reported).toEqual(started);
    expect(outcomes.map(({ isPassed }) => isPassed)).toEqual([true, false, true]);
  });

  it('are skipped after a prerequisite has failed', async () => {
    const { started, run } = answering(['a']);

    const outcomes = await runSteps([step('a', true), step('b')], run, () => undefined);

    expect(started).toEqual(['a']);
    expect(outcomes.map(({ isPassed }) => isPassed)).toEqual([false, null]);
  });

  it('run in parallel after the prerequisites, up to a limit', async () => {
    const running = new Set<string>();
    const seen: string[] = [];
    const run = async ({ name }: Step): Promise<Outcome> => {
      running.add(name);
      seen.push([...running].join('+'));
      await nextTurn();
      running.delete(name);
      return { name, isPassed: true, seconds: 1, output: '' };
    };

    const outcomes = await runSteps(
      [step('a'), step('b'), step('c'), step('d', true)],
      run,
      () => undefined,
      2,
    );

    expect(seen).toEqual(['d', 'a', 'a+b', 'b+c']);
    expect(outcomes.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd']);
  });

  it('pass if the exit code is 0, and keep the output', async () => {
    const root = mkdtempSync(join(tmpdir(), 'raftchart-verify-'));
    writeFileSync(join(root, 'fails.mjs'), 'console.log("out"); console.error("err"); process.exitCode = 3;');
    const run = stepRunner(root);

    const failed = await run({ name: 'fails', question: '', command: [process.execPath, 'fails.mjs'] });
    const passed = await run({ name: 'passes', question: '', command: [process.execPath, '--version'] });

    expect(failed).toMatchObject({ isPassed: false });
    expect(failed.output.split('\n').sort()).toEqual(['', 'err', 'out']);
    expect(passed).toMatchObject({ isPassed: true, output: `${process.version}\n` });
  });

  it('end when they are no longer needed', async () => {
    const needless = new AbortController();
    const command = [process.execPath, '-e', 'process.stdin.resume()'] as const;
    const outcome = stepRunner(tmpdir(), needless.signal)({ name: 'endless', question: '', command });

    needless.abort();

    expect(await outcome).toMatchObject({ isPassed: false });
  });

  it('of `npm run check` run no Raft code', () => {
    expect(checks.map(({ name }) => name)).toEqual(['generated', 'lint and format', 'unused code', 'types']);
  });
});

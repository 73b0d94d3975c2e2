/** Traces of all releases stay readable, whatever becomes of the chart. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { EXIT_ILLEGAL, validateTraces } from '../../../tools/trace/validate-traces.ts';
import { verdictOn } from './traced-cluster.ts';

it('no step of the first release is called illegal, and an edited chart may leave it open', async () => {
  const paths = ['n1', 'n2', 'n3'].map((name) =>
    fileURLToPath(new URL(`released/server-${name}.ndjson`, import.meta.url)),
  );
  const verdicts: string[] = [];

  const exitCode = await validateTraces(paths, {
    printVerdict: (line) => verdicts.push(line),
    printProgress: () => {},
  });

  const headlines = verdicts.filter((line) => !line.startsWith('  '));
  const legal = 'legal .* written with the chart afbb59e2';
  const open = 'cannot be judged: the chart afbb59e2 .* takes another step';
  expect(headlines).toEqual(paths.map(() => expect.stringMatching(`: (${legal}|${open})`)));
  expect(exitCode).not.toBe(EXIT_ILLEGAL);
});

it.each(['81d82b8-n3', '22528746-n3', '8f76b3c7-n1'])(
  'no step of release %s is called illegal, even if it differs',
  (release) => {
    const text = readFileSync(new URL(`released/${release}.ndjson`, import.meta.url), 'utf8').trim();
    const changed = text.replace('"readRound":0', '"readRound":7');

    expect(verdictOn(text.split('\n')).text).toMatch(
      /^$|^(the chart|another release) .*\(cannot be judged\)$/s,
    );
    expect(verdictOn(changed.split('\n')).text).toMatch(/takes another step.*\(cannot be judged\)$/s);
  },
);

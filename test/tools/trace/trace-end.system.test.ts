/** Files that have only the end of a trace, as `tail` copies it. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { MergedTraces } from '../../../tools/inspect/traces/merged-traces.ts';
import { EXIT_UNKNOWN, validateTraces } from '../../../tools/trace/validate-traces.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { drawn } from './drawing/drawn-trace.ts';
import { recordedLife } from './traced-cluster.ts';

/** The lines of n3, which has two lives, and the number of the line that begins the second one. */
let lines: readonly string[];
let restart: number;

beforeAll(async () => {
  lines = (await recordedLife()).trace('n3').lines;
  restart = lines.findLastIndex((line) => line.startsWith('{"kind":"life"'));
});

function fileWith(text: string): string {
  const directory = newDirectory();
  writeFileSync(join(directory, 'n3.ndjson'), text);
  return join(directory, 'n3.ndjson');
}

async function verdictOn(text: string) {
  const said: string[] = [];
  const output = { printVerdict: (line: string) => void said.push(line), printProgress: () => {} };
  return { code: await validateTraces([fileWith(text)], output), said: said.join('\n') };
}

async function shown(text: string) {
  const traces = await MergedTraces.open([new File([text], 'n3.ndjson')]);
  return traces.next(Number.POSITIVE_INFINITY);
}

const stepsIn = (part: readonly string[]) => part.filter((line) => line.startsWith('{"kind":"step"')).length;

describe('the last lines of a trace', () => {
  it('are drawn, although no line names the server', async () => {
    const whole = await drawn([fileWith(lines.join('\n'))], { width: 200 });

    const [heading, missing, first, ...rows] = await drawn([fileWith(lines.slice(restart + 5).join('\n'))], {
      width: 200,
    });

    expect(heading).toMatch(/ n2 {4}n3$/);
    expect(missing).toMatch(/n3: the steps before this one are not in the file$/);
    expect(first).toMatch(/AppendEntriesRequest .* ⇒ follower$/);
    const textOf = (row: string) => row.replace(/^.*[│┤▶●] {2}/, '');
    expect(rows.length).toBeGreaterThan(5);
    expect(rows.map(textOf)).toEqual(whole.slice(-rows.length).map(textOf));
  });

  it('are judged and shown in the inspector from the next start of the server on', async () => {
    const end = lines.slice(restart - 4);
    const early = stepsIn(end.slice(0, 4));

    const { code, said } = await verdictOn(end.join('\n'));
    const { items, failure, warning } = await shown(end.join('\n'));

    expect(early).toBeGreaterThan(1);
    expect(said).toContain(
      `legal as far as it goes: ${early} steps before the first complete state were not`,
    );
    expect(said).toContain(`(n3; 1 life, ${stepsIn(end) - early} steps`);
    expect(code).toBe(EXIT_UNKNOWN);
    expect(failure).toBeNull();
    expect(warning).toContain(`from the first complete state on, without the ${early} steps before`);
    expect(items[0]).toMatchObject({ type: '@raftchart.step', server: 'n3' });
  });

  it('cannot be judged, nor shown in the inspector, without a complete state', async () => {
    const end = lines.slice(restart + 5);

    const { code, said } = await verdictOn(end.join('\n'));

    expect(said).toContain(
      `it has only the end of a trace: ${stepsIn(end)} steps, and not the state before them`,
    );
    expect(code).toBe(EXIT_UNKNOWN);
    expect((await shown(end.join('\n'))).failure).toContain('no complete state. Open the whole file.');
  });
});

describe('the last bytes of a trace', () => {
  it('may begin at any place within a line', async () => {
    const [first = '', ...rest] = lines.slice(restart - 1);
    const expected = await drawn([fileWith(rest.join('\n'))]);

    for (let cut = 1; cut < first.length; cut += 7) {
      const text = [first.slice(cut), ...rest].join('\n');
      expect(await drawn([fileWith(text)])).toEqual(expected);
      expect((await verdictOn(text)).said).toMatch(/legal \(n3; 1 life, \d+ steps, 1 line cut off/);
      expect((await shown(text)).failure).toBeNull();
    }
  });
});

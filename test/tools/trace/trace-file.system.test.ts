/** Trace files have bounded buffers, are appended to, and stay valid however the server ends. */

import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { LogEntry } from '../../../generated/vocabulary.ts';
import { packageVersion } from '../../../runtime/base/package-version.ts';
import { openTrace } from '../../../runtime/node/trace/open-trace.ts';
import { TraceFile } from '../../../runtime/node/trace/trace-file.ts';
import { logLines } from '../../../runtime/raft/trace/trace-lines.ts';
import { simpleConfiguration } from '../../../spec/rules/membership.ts';
import { toBase64 } from '../../../tools/trace/base64.ts';
import {
  EXIT_ILLEGAL,
  EXIT_LEGAL,
  EXIT_UNKNOWN,
  validateTraces,
} from '../../../tools/trace/validate-traces.ts';
import { bytesOf, NodeCluster } from '../../runtime/raft/node-cluster.ts';
import { newDirectory } from '../../setup/new-directory.ts';
import { on, ordering, plant, removeEffect, type StepText } from './planted-steps.ts';
import { recordedLife } from './traced-cluster.ts';

function newPath(): string {
  const directory = newDirectory();
  return join(directory, 'n1.ndjson');
}

/** Runs a single-server cluster for a while. The next run starts from the same disk. */
async function liveOnce(
  path: string,
  cluster = new NodeCluster(1),
  bufferCharacters?: number,
): Promise<void> {
  const trace = await openTrace(path, bufferCharacters === undefined ? {} : { bufferCharacters });
  await cluster.startNode('n1', { core: trace.core });
  await cluster.elect('n1');
  const response = cluster.node('n1').propose(bytesOf('a command'));
  await cluster.settle();
  await response;
  for (let beat = 0; beat < 20; beat += 1) cluster.node('n1').trigger({ type: 'HeartbeatRequested' });
  await cluster.stop();
  await trace.close();
}

async function validated(...paths: readonly string[]) {
  const said: string[] = [];
  const exitCode = await validateTraces(paths, {
    printVerdict: (line) => said.push(line),
    printProgress: () => {},
  });
  return { exitCode, said: said.join('\n') };
}

/** A gap of one step that leaves n1 in some state of the chart. */
function gapAt(role: string): string {
  const applied = { lastApplied: 0, applyingIndex: 0 };
  const log = { commitIndex: 0, ...applied, durableIndex: 0, dueIndex: 0, readRound: 0 };
  const voting = { currentTerm: 0, votedFor: null, leaderId: null, votesGranted: [], answeredBy: [] };
  const open = { followers: {}, pendingProposals: [], pendingReads: [], pendingChange: null, transfer: null };
  const configuration = simpleConfiguration(['n1'] as readonly string[] as never);
  const nothing = { diskIsFull: false, snapshot: null, takingSnapshot: null, incomingSnapshot: null };
  const state = {
    role,
    configuration,
    configurations: [{ index: 0, configuration }],
    logStart: { index: 0, term: 0 },
    sinceSnapshot: { entries: 0, bytes: 0 },
    uncommittedBytes: 0,
    ...nothing,
    ...log,
    ...voting,
    ...open,
  };
  const gap = { kind: 'gap', dropped: 1, step: 3, time: 1, state, timers: [], keptTo: 0, lastLogIndex: 0 };
  return JSON.stringify(gap);
}

const heartbeatTimeout = { type: 'Timeout', timer: 'heartbeatInterval' };

const linesIn = (path: string) => readFileSync(path, 'utf8').trimEnd().split('\n');

describe('a trace file', () => {
  it('holds every life of a server, one after the other, and is legal', async () => {
    const path = newPath();
    const cluster = new NodeCluster(1);
    await liveOnce(path, cluster);
    await liveOnce(path, cluster);

    const { exitCode, said } = await validated(path);

    expect(said).toMatch(/n1\.ndjson: legal \(n1; 2 lives, \d+ steps, \d+\.\d\d s\)$/);
    expect(exitCode).toBe(EXIT_LEGAL);
    expect(JSON.parse(linesIn(path).at(-1) as string)).toMatchObject({ kind: 'end', dropped: 0 });
  });

  it('may end in the middle of a line, and a new life begins on a line of its own', async () => {
    const path = newPath();
    const cluster = new NodeCluster(1);
    await liveOnce(path, cluster);
    const text = readFileSync(path, 'utf8');
    writeFileSync(path, text.slice(0, text.indexOf('"kind":"end"') - 40));

    const torn = await validated(path);
    await liveOnce(path, cluster);
    const continued = await validated(path);

    expect(torn.said).toContain('1 line cut off where a process was killed');
    expect(continued.said).toMatch(/legal \(n1; 2 lives, .* 1 line cut off/);
    expect([torn.exitCode, continued.exitCode]).toEqual([EXIT_LEGAL, EXIT_LEGAL]);
  });

  it('leaves steps out when the disk does not keep up, and is judged as far as it goes', async () => {
    const path = newPath();
    await liveOnce(path, new NodeCluster(1), 3000);

    const { exitCode, said } = await validated(path);

    expect(said).toMatch(/legal as far as it goes: \d+ steps in 1 gap were never written, and so not judged/);
    expect(exitCode).toBe(EXIT_UNKNOWN);
  });

  it('never exceeds its buffer limit, and accepts steps again once half of the buffer is written', async () => {
    const file = await TraceFile.open(newPath(), { bufferCharacters: 1000 });
    const line = 'x'.repeat(99);

    const taken = Array.from({ length: 20 }, () => file.append(line));

    expect(taken.filter(Boolean).length).toBe(10);
    expect(file.hasRoom).toBe(false);
    await file.close();
    expect(file.append(line)).toBe(false);
  });

  it('takes a long log piece by piece, before the steps that come after it', async () => {
    const path = newPath();
    const file = await TraceFile.open(path, { bufferCharacters: 1000 });
    const many = Array.from({ length: 50 }, (_, number) => `${number} ${'x'.repeat(99_999)}`);

    file.appendSeries(many.values());
    file.append('a step');
    await file.close();

    expect(linesIn(path)).toEqual([...many, 'a step']);
  });

  it('that becomes unwritable ends, reports it once, and does not disturb the server', async () => {
    const problems: unknown[] = [];
    const file = await TraceFile.open('/dev/full', { onProblem: (cause) => problems.push(cause) });

    file.append('a line');
    await file.close();

    expect(problems).toMatchObject([{ code: 'ENOSPC' }]);
    expect(file.append('another one')).toBe(false);
  });
});

describe('validation', () => {
  it('names file, line, step and event of what is illegal, and what the chart does instead', async () => {
    const path = newPath();
    await liveOnce(path);
    const { lines, line } = plant(
      linesIn(path),
      on('ElectionRequested'),
      ({ after }) => (after.currentTerm = 7),
    );
    writeFileSync(path, lines.join('\n'));

    const { exitCode, said } = await validated(path);

    expect(said).toContain(
      `n1.ndjson:${line}: illegal: step 1 of n1 in life 1, follower.silent × ElectionRequested\n`,
    );
    expect(said).toContain(
      '  event: {"type":"ElectionRequested"}\n  currentTerm: the chart has 1, the trace 7',
    );
    expect(exitCode).toBe(EXIT_ILLEGAL);
  });

  it('may have names with control characters, which both the file and the verdict escape', async () => {
    const path = newPath();
    const { traces } = await recordedLife();
    const lines = (traces.get('n1')?.lines ?? []).map((line) =>
      line.replaceAll('"n1"', '"n1\\n\\u001b[2J\\u009b"'),
    );
    writeFileSync(path, lines.join('\r\n'));

    const { exitCode, said } = await validated(path);

    expect(said).toContain('legal (n1\\n\\u001b[2J\\u009b; 1 life');
    expect(exitCode).toBe(EXIT_LEGAL);
  });

  it('has lines that a terminal can show: names are escaped, and stay the same', () => {
    const configuration = simpleConfiguration(['n\x9b1'] as readonly string[] as never);
    const entry = { term: 1, index: 1, kind: 'configuration', configuration, command: bytesOf('') } as const;

    const [line = ''] = logLines([entry as unknown as LogEntry], toBase64);

    expect(line).toContain('"n\\u009b1"');
    expect(JSON.parse(line).entries[0].configuration).toEqual(configuration);
  });

  it.each([
    ['', ':1: cannot be judged: it is empty: no server has started.'],
    ['hello\n', ':1: cannot be judged: this is not JSON: '],
    ['{"kind":"end","steps":0,"dropped":0,"time":1}\n', ':1: cannot be judged: it is empty'],
    ['{"kind":"life","version":1}\n', ':1: cannot be judged: this is not a valid trace line (format: '],
  ])('of %j is refused with a reason', async (text, words) => {
    const path = newPath();
    writeFileSync(path, text);

    const { exitCode, said } = await validated(path);

    expect(said).toContain(words);
    expect(exitCode).toBe(EXIT_UNKNOWN);
  });

  it.each([
    [
      'garbage in the middle',
      (lines: string[]) => lines.splice(3, 1, 'garbage'),
      ':4: cannot be judged: this is not JSON',
    ],
    [
      'another version of the format',
      (lines: string[]) => lines.splice(0, 1, (lines[0] as string).replace('"version":3', '"version":2')),
      'the format has version 2, and this raftchart reads version 3. Validate it with the raftchart that wrote it.',
    ],
    [
      'an unknown event',
      (lines: string[]) =>
        lines.splice(2, 1, (lines[2] as string).replace('ElectionRequested', 'Earthquake')),
      ':3: cannot be judged: this is not a valid server event',
    ],
    [
      'a gap that ends where no server can be',
      (lines: string[]) => lines.splice(3, 0, gapAt('nowhere')),
      ':4: cannot be judged: the chart has no state "nowhere".',
    ],
    [
      'a gap that ends in half a state',
      (lines: string[]) => lines.splice(3, 0, gapAt('leader')),
      ':4: cannot be judged: the chart has no state "leader".',
    ],
    [
      'a line without a bottom',
      (lines: string[]) =>
        lines.splice(
          2,
          1,
          (lines[2] as string).replace('{"type"', `{"x":${'['.repeat(20_000)}${']'.repeat(20_000)},"type"`),
        ),
      ':3: cannot be judged: the line is too long, or nested too deeply',
    ],
  ])('cannot judge a trace with %s', async (_, change, words) => {
    const path = newPath();
    await liveOnce(path);
    const lines = linesIn(path);
    change(lines);
    writeFileSync(path, lines.join('\n'));

    const { exitCode, said } = await validated(path);

    expect(said).toContain(words);
    expect(exitCode).toBe(EXIT_UNKNOWN);
  });

  describe('of a trace that another chart wrote', () => {
    const withOtherChart = (lines: readonly string[]) =>
      lines.map((line) =>
        line
          .replace(/"chart":"\w+"/, '"chart":"00000000"')
          .replace(/\["took",(\d+)\]/g, (_, number) => `["took",${Number(number) + 1}]`),
      );

    it('ignores the numbers of branches, and compares the rest', async () => {
      const path = newPath();
      await liveOnce(path);
      writeFileSync(path, withOtherChart(linesIn(path)).join('\n'));

      const { exitCode, said } = await validated(path);

      expect(said).toMatch(/legal \(n1; 1 life, \d+ steps, written with the chart 00000000, /);
      expect(exitCode).toBe(EXIT_LEGAL);
    });

    it.each([
      ['another state', on('ElectionRequested'), (step: StepText) => (step.after.currentTerm = 7)],
      ['another effect', ordering('saveEntries'), (step: StepText) => removeEffect(step, 'saveEntries')],
      ['an unknown field', on('EntriesSaved'), (step: StepText) => (step.event.bytes = 7)],
      ['another timer', on('ElectionRequested'), (step: StepText) => (step.event = heartbeatTimeout)],
    ])('leaves open whether a step with %s was legal', async (_, fits, change) => {
      const path = newPath();
      await liveOnce(path);
      const { lines, line } = plant(linesIn(path), fits, change);
      writeFileSync(path, withOtherChart(lines).join('\n'));

      const { exitCode, said } = await validated(path);

      expect(said).toContain(
        `n1.ndjson:${line}: cannot be judged: the chart 00000000 (raftchart ${packageVersion()}) wrote it`,
      );
      expect(said).toMatch(
        /takes another step\. Validate it with the raftchart that wrote it\.\n {2}step \d+/,
      );
      expect(exitCode).toBe(EXIT_UNKNOWN);
    });
  });

  it('of a file that is not there says so', async () => {
    const { exitCode, said } = await validated('/nowhere/n1.ndjson');

    expect(said).toMatch(/^\/nowhere\/n1\.ndjson: cannot be read \(ENOENT/);
    expect(exitCode).toBe(EXIT_UNKNOWN);
  });
});

it('only its owner can read a trace file, also one that existed before', async () => {
  const [created, existing] = [newPath(), newPath()];
  writeFileSync(existing, '', { mode: 0o644 });

  for (const path of [created, existing]) await (await openTrace(path)).close();

  expect([created, existing].map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600]);
});

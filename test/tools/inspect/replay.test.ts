import { describe, expect, test } from 'vitest';
import { viewOf } from '../../../runtime/raft/trace/trace-view.ts';
import { copyServerState } from '../../../spec/state.ts';
import type { TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { commandText, isServerCommand } from '../../../tools/inspect/run/entry-text.ts';
import { ServerReplay } from '../../../tools/inspect/why/replay.ts';
import { bytesOf, toBase64 } from '../../../tools/trace/base64.ts';
import { TracedCluster } from '../trace/traced-cluster.ts';
import { linesOfScript } from './scenario-traces.ts';

type StepLine = Extract<TraceLine, { readonly kind: 'step' }>;

const busy = ['cluster n1 n2 n3', 'elect n1', 'settle'];
for (let count = 0; count < 40; count += 1) busy.push(`propose n1 "${count}"`, 'settle');
const busyLines = linesOfScript(busy.join('\n'))
  .filter(({ server }) => server === 'n1')
  .map(({ line }) => line);

function replayed(lines: readonly TraceLine[], limits = {}): ServerReplay {
  const replay = new ServerReplay(limits);
  for (const line of lines) replay.take(line);
  return replay;
}

/** The state before each step according to the trace. */
function* viewsOf(lines: readonly TraceLine[]) {
  let view: object = {};
  for (const line of lines) {
    if (line.kind !== 'step') continue;
    if (line.step > 0) yield { step: line.step, view };
    view = { ...view, ...line.after };
  }
}

describe('the replay of a server', () => {
  test('has the state of the trace before each step, for requests in any order', () => {
    const replay = replayed(busyLines, { keyframeEvery: 7 });
    const asked = [...viewsOf(busyLines)];

    for (const { step, view } of [...asked.toReversed(), ...asked]) {
      const before = replay.before({ life: 0, step });
      if (before.kind !== 'step') throw new Error(`Step ${step} is ${before.kind}.`);
      expect(viewOf(before.server.role, before.server, toBase64)).toEqual(view);
    }
    expect(asked.length).toBeGreaterThan(100);
  });

  test('returns a state that the caller may change', () => {
    const replay = replayed(busyLines);
    const first = replay.before({ life: 0, step: 20 });
    if (first.kind !== 'step') throw new Error(first.kind);
    const kept = copyServerState(first.server);
    first.server.log.length = 0;
    first.server.votesGranted.clear();

    const again = replay.before({ life: 0, step: 20 });

    expect(again).toMatchObject({ kind: 'step', server: { log: kept.log, votesGranted: kept.votesGranted } });
  });

  test('drops old lines, and keeps the state that they led to', () => {
    const replay = replayed(busyLines, { keptLines: 40, keyframeEvery: 10 });
    const last = busyLines.findLast((line) => line.kind === 'step') as StepLine;

    expect(replay.before({ life: 0, step: 3 })).toEqual({
      kind: 'unknown',
      reason: 'This step is too old: its trace lines were dropped.',
    });
    expect(replay.before({ life: 0, step: last.step })).toMatchObject({ kind: 'step' });
    expect(replay.before({ life: 0, step: last.step - 30 })).toMatchObject({ kind: 'step' });
  });

  test('starts from the state on disk after each restart', () => {
    const lines = linesOfScript('cluster n1 n2 n3\nelect n1\nsettle\ncrash n1\nrestart n1\nelect n1')
      .filter(({ server }) => server === 'n1')
      .map(({ line }) => line);
    const replay = replayed(lines);

    expect(replay.life).toBe(1);
    expect(replay.before({ life: 1, step: 0 })).toMatchObject({ kind: 'boot', image: { currentTerm: 1 } });
    expect(replay.before({ life: 1, step: 1 })).toMatchObject({ kind: 'step', server: { currentTerm: 1 } });
    expect(replay.before({ life: 1, step: 9 })).toEqual({
      kind: 'unknown',
      reason: 'The trace does not contain this step.',
    });
  });

  test('continues after a gap with the log from before it', async () => {
    const traced = new TracedCluster();
    for (const id of traced.traces.keys()) await traced.start(id);
    await traced.cluster.elect('n1');
    await traced.propose('n1', 'kept');
    traced.trace('n1').isFull = true;
    await traced.propose('n1', 'left out');
    traced.trace('n1').isFull = false;
    await traced.propose('n1', 'told', 'again');
    await traced.propose('n1', 'and again');
    await traced.cluster.stop();
    const lines = traced.trace('n1').lines.map((text) => JSON.parse(text) as TraceLine);
    const gap = lines.findIndex(({ kind }) => kind === 'gap');

    const replay = replayed(lines);

    const after = lines.slice(gap).filter((line) => line.kind === 'step');
    expect(after.length).toBeGreaterThan(3);
    for (const { step } of after) expect(replay.before({ life: 0, step })).toMatchObject({ kind: 'step' });
  });

  test('says why the state before a step is unknown', () => {
    const without = busyLines.filter((line) => line.kind !== 'step' || line.step !== 9);
    const [life, ...rest] = busyLines;

    expect(replayed(without).before({ life: 0, step: 12 })).toEqual({
      kind: 'unknown',
      reason: 'Steps before this one are missing.',
    });
    const otherLife = { ...(life as TraceLine), chart: '00000000' } as TraceLine;
    expect(replayed([otherLife, ...rest]).before({ life: 0, step: 12 })).toMatchObject({ kind: 'step' });
    const different = rest.map((line) =>
      line.kind === 'step' && line.step === 9 ? { ...line, after: { ...line.after, currentTerm: 99 } } : line,
    );
    expect(replayed([otherLife, ...different]).before({ life: 0, step: 12 })).toMatchObject({
      kind: 'unknown',
      reason: expect.stringMatching(/^The server runs chart 00000000, but/),
    });
  });
});

describe('base64', () => {
  test.each([0, 1, 2, 3, 4, 5, 255, 9000])(
    'encodes %d bytes as Buffer does, and decodes them again',
    (length) => {
      const bytes = Uint8Array.from({ length }, (_, position) => (position * 37) & 0xff);

      const text = toBase64(bytes);

      expect(text).toBe(Buffer.from(bytes).toString('base64'));
      expect(bytesOf(text)).toEqual(bytes);
    },
  );

  test.each(['a', 'é$YWJj', 'YQ==YQ=='])('rejects %j, for which the inspector still has a label', (text) => {
    expect(() => bytesOf(text)).toThrow('is not valid Base64');
    expect([commandText(text), isServerCommand(text)]).toEqual(['command', false]);
  });
});

import { constants, gunzipSync, gzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { StepLine } from '../../../runtime/raft/trace/trace-lines.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { MergedTraces } from '../../../tools/inspect/traces/merged-traces.ts';
import { takeBatch } from '../../../tools/inspect/traces/trace-batch.ts';
import { bytesOf } from '../../../tools/inspect/traces/trace-bytes.ts';
import { answerTo } from '../../../tools/inspect/why/questions/answer.ts';
import { tracesOf, withClockAhead } from './server-traces.ts';

/** n1 leads, and takes no step after five seconds. The others go on. */
const recorded = Object.fromEntries(
  Object.entries(
    tracesOf((playground) => {
      for (const command of ['cluster n1 n2 n3', 'elect n1', 'settle']) playground.perform(command);
      playground.advance(5_000);
      for (const command of ['crash n1', 'elect n3']) playground.perform(command);
      playground.advance(10_000);
    }),
  ).map(([server, lines]) => [server, `${lines.join('\n')}\n`]),
);

/** The trace of a server that no other one knows. */
const { n8: other = [] } = tracesOf((playground) => {
  for (const command of ['cluster n8', 'elect n8']) playground.perform(command);
  playground.advance(1_000);
});

const file = (name: string, content: string | Uint8Array<ArrayBuffer>) => new File([content], name);

async function read(...files: readonly File[]) {
  const traces = await MergedTraces.open(files);
  const timeline = new Timeline();
  const merged = traces.next(Number.POSITIVE_INFINITY);
  if (merged.failure !== null) throw new Error(merged.failure);
  takeBatch(timeline, merged);
  const history = new RunHistory(timeline);
  history.update();
  return { merged, timeline, history };
}

/** The number and the time in a trace line. */
const stampIn = (line: string) => {
  const { step, time } = JSON.parse(line) as StepLine;
  return [step, time];
};

/** Those of all steps of a server. */
const stampsOf = (timeline: Timeline, server: string) =>
  Array.from({ length: timeline.last + 1 }, (_, number) => timeline.moment(number)).flatMap((moment) => {
    const line = moment?.actor === server ? moment.snapshot?.lines.at(-1) : undefined;
    return line?.kind === 'step' ? [[line.step, line.time]] : [];
  });

const all = () => Object.entries(recorded).map(([name, text]) => file(`${name}.ndjson`, text));

describe('merged trace files', () => {
  it('show a server as stopped after its last step if its file ends long before the others', async () => {
    const { timeline, history } = await read(...all());

    const [first, second] = history.leaderships;
    const [change] = history.leaderChanges;
    expect(timeline.isRunningAt('n1', timeline.last)).toBe(false);
    expect([timeline.isRunningAt('n2', timeline.last), timeline.isRunningAt('n3', timeline.last)]).toEqual([
      true,
      true,
    ]);
    expect(first?.until).toBeLessThan(second?.since ?? 0);
    expect(change?.cause.text).toBe('n1 has no more steps');
    expect(change?.withoutLeaderMs).toBeGreaterThan(0);
  });

  it.each(['n1', 'n2'])('count the whole outage if the next leader, %s, was down during it', async (next) => {
    const traces = tracesOf((playground) => {
      for (const command of ['cluster n1 n2 n3', 'elect n1', 'settle', 'crash n1', 'crash n2'])
        playground.perform(command);
      playground.advance(5_000);
      for (const command of [`restart ${next}`, `elect ${next}`, 'settle']) playground.perform(command);
      playground.perform(`restart ${next === 'n1' ? 'n2' : 'n1'}`);
    });

    const { history } = await read(
      ...Object.entries(traces).map(([id, lines]) => file(id, lines.join('\n'))),
    );

    expect(history.leaderChanges.map(({ withoutLeaderMs }) => Math.floor(withoutLeaderMs / 1000))).toEqual([
      5,
    ]);
  });

  it('show a server as running if the others still hear it after the end of its file', async () => {
    const half = (recorded.n1 ?? '').split('\n').slice(0, 30).join('\n');
    const { merged, timeline, history } = await read(
      ...all().filter(({ name }) => name !== 'n1.ndjson'),
      file('copied earlier.ndjson', `${half}\n`),
    );

    const lastHeard = history.contactsOf('n2').findLast((moment) => timeline.moment(moment)?.from === 'n1');
    expect(timeline.isRunningAt('n1', lastHeard ?? -1)).toBe(true);
    expect(history.leaderAt(lastHeard ?? -1)?.leader).toBe('n1');
    expect(merged.warning).toContain(
      'copied earlier.ndjson ends before the other files, but n1 kept running',
    );
  });

  it('name the leader that the others follow, also if its own file is missing', async () => {
    const { timeline, history } = await read(file('n2.ndjson', recorded.n2 ?? ''));

    const [first, second, ...more] = history.leaderships;
    const stateOf = () => null;
    const askedAt = (moment: number) =>
      answerTo({ kind: 'noLeader' }, { timeline, run: history, moment, stateOf }).text;
    const heard = history.contactsOf('n2')[0] ?? -1;
    expect([first, second]).toMatchObject([
      { leader: 'n1', term: 1, since: heard },
      { leader: 'n3', term: 2, until: null },
    ]);
    expect(more).toEqual([]);
    expect(first?.until).toBeLessThan(second?.since ?? 0);
    expect(askedAt(heard)).toBe('n1 leads term 1 now.');
    expect(history.leaderAt(first?.until ?? 0)).toBeNull();
  });

  it('leave out an incomplete last line, and say so', async () => {
    const text = recorded.n2 ?? '';
    const { merged, timeline } = await read(file('n2.ndjson', text.slice(0, -20)));

    const lines = text.trimEnd().split('\n').length;
    expect(merged.warning).toContain(`n2.ndjson ends in the middle of line ${lines}, which is left out`);
    expect(timeline.last).toBeGreaterThan(10);
  });

  it('leave out a torn line before a restart, as validate-trace does', async () => {
    const lines = (recorded.n2 ?? '').trimEnd().split('\n');
    const restarted = withClockAhead(lines, 60_000);
    const torn = [...lines, '{"kind":"step","step":', ...restarted];

    const { merged, timeline } = await read(file('n2.ndjson', torn.join('\n')));

    expect(merged.warning).toBeNull();
    expect(stampsOf(timeline, 'n2').at(-1)).toEqual(stampIn(restarted.at(-1) as string));
  });

  it('show the steps before a damaged line, and name the line', async () => {
    const lines = (recorded.n2 ?? '').split('\n');
    const damaged = lines.with(60, (lines[60] as string).replace('"orders":[', '"orders":'));
    const traces = await MergedTraces.open([file('n2.ndjson', damaged.join('\n'))]);
    const timeline = new Timeline();

    const batch = traces.next(Number.POSITIVE_INFINITY);
    takeBatch(timeline, batch);

    expect(batch.failure).toBe(
      'Cannot read n2.ndjson:61: the line is not JSON. The file is damaged: copy it again.',
    );
    expect([batch.isLast, stampsOf(timeline, 'n2').at(-1)]).toEqual([true, stampIn(lines[59] as string)]);
  });

  it('are read in smaller parts if the lines are long', async () => {
    const traces = await MergedTraces.open(all());

    const batches = [traces.next(100, 2_000), traces.next(100)];

    expect(batches[0]?.items.length).toBeLessThan(20);
    expect(batches[0]?.isLast).toBe(false);
    expect(batches[1]?.items.length).toBe(100);
  });

  it('may have a byte-order mark and the line ends of Windows', async () => {
    const text = recorded.n2 ?? '';
    const plain = await read(file('n2.ndjson', text));

    const { merged, timeline } = await read(file('n2.ndjson', `\ufeff${text.replaceAll('\n', '\r\n')}`));

    expect([merged.warning, timeline.last]).toEqual([null, plain.timeline.last]);
  });

  it('may be packed with gzip, also in parts that were joined', async () => {
    const text = Buffer.from(recorded.n2 ?? '');
    const batches = [text.subarray(0, 5000), text.subarray(5000, 5001), text.subarray(5001)];
    const plain = await read(file('n2.ndjson', recorded.n2 ?? ''));

    const whole = await read(file('n2.ndjson.gz', new Uint8Array(gzipSync(text))));
    const joined = new Uint8Array(Buffer.concat(batches.map((batch) => gzipSync(batch))));
    const { timeline } = await read(file('n2.ndjson.gz', joined));

    expect([whole.timeline.last, timeline.last]).toEqual([plain.timeline.last, plain.timeline.last]);
  });

  it('show the steps of a packed file that was cut off, and say so', async () => {
    const cut = new Uint8Array(gzipSync(recorded.n2 ?? '')).slice(0, -200);
    const plain = await read(
      file('n2.ndjson', gunzipSync(cut, { finishFlush: constants.Z_SYNC_FLUSH }).toString()),
    );

    const { merged, timeline } = await read(file('n2.ndjson.gz', cut));

    expect(merged.warning).toContain('n2.ndjson.gz is shown only as far as it can be unpacked');
    expect(timeline.last).toBe(plain.timeline.last);
  });

  it.each([
    ['plain', new Uint8Array(100_001)],
    ['packed', new Uint8Array(gzipSync(new Uint8Array(100_001)))],
    [
      'packed in parts',
      new Uint8Array(Buffer.concat([60_000, 40_001].map((size) => gzipSync(new Uint8Array(size))))),
    ],
  ])('are refused if they are too large: %s', async (_, content) => {
    await expect(bytesOf(file('n1', content), 100_000)).rejects.toThrow('more than 512 MiB when unpacked');
    await expect(bytesOf(file('n1', content), 100_001)).resolves.toMatchObject({ isComplete: true });
  });

  it('may not contain the steps of a server twice', async () => {
    const [one, copy] = ['n2.ndjson', 'copy.ndjson'].map((name) => file(name, recorded.n2 ?? ''));

    const reading = read(one as File, copy as File);

    await expect(reading).rejects.toThrow('both have the steps of n2 at the same time');
  });

  it('are read in pieces, in which lines keep their numbers', async () => {
    const text = recorded.n2 ?? '';
    const blank = `${' '.repeat(1_500_000)}\n`;

    const reading = read(file('n2.ndjson', `${text}${blank}${blank}nonsense\n`));

    const position = text.split('\n').length + 2;
    await expect(reading).rejects.toThrow(`Cannot read n2.ndjson:${position}: the line is not JSON.`);
  });

  it.each([
    ['UTF-8', (text: string) => text],
    ['UTF-16', (text: string) => new Uint8Array(Buffer.from(`\ufeff${text}`, 'utf16le'))],
  ])('of different times, in %s, are shown with a warning', async (_, encode) => {
    const later = withClockAhead(other, 1e6);

    const { merged } = await read(
      file('n2.ndjson', encode(recorded.n2 ?? '')),
      file('n8.ndjson', later.join('\n')),
    );

    expect(merged.warning).toContain('n2.ndjson ends before n8.ndjson begins.');
  });

  it.each([
    ['an empty file', '', 'it is empty. Record the run again'],
    ['a blank file', '\n\n', 'it is empty. Record the run again'],
    ['a packed file', new Uint8Array([0x28, 0xb5, 0x2f, 0xfd]), 'unpack it if it is an archive'],
    [
      'a part of a packed file',
      new Uint8Array(gzipSync(recorded.n1 ?? '')).subarray(0, 100),
      'its gzip data is incomplete or corrupt. Copy it again',
    ],
    [
      'a deep field',
      `{"kind":"life","x":${'['.repeat(100_000)}${']'.repeat(100_000)}}\n`,
      'line 1 is nested more than 100 levels deep',
    ],
    ['a long line', 'x'.repeat(34 * 1_048_576), 'a line has more than 32 MiB'],
    ['a time that is no number', '{"kind":"life","time":"now"}\n', 'its time is invalid'],
    ['a binary file', new Uint8Array([0x89, 0x50, 0, 0xff]), 'not UTF-8'],
    ['another text', 'Notes\n', 'the line is not JSON. Open a file written by `raftchart serve --trace`'],
    ['a newer format', `{"kind":"life","format":"raftchart-trace","version":99}\n`, 'it has version 99'],
  ])('refuse %s, and say why', async (_, content, reason) => {
    const reading = read(file('n1.ndjson', content));

    await expect(reading).rejects.toThrow(/Cannot read n1\.ndjson/);
    await expect(reading).rejects.toThrow(reason);
  });
});

describe('the clocks of merged traces', () => {
  const lines = tracesOf((playground) => {
    for (const command of ['cluster n1 n2 n3', 'elect n1', 'settle']) playground.perform(command);
    playground.advance(3_000);
    for (const command of ['propose n1 "x=1"', 'settle', 'elect n2', 'settle']) playground.perform(command);
  });
  const filesWith = (aheadMs: Readonly<Record<string, number>>) =>
    Object.entries(lines).map(([server, all]) =>
      file(`${server}.ndjson`, withClockAhead(all, aheadMs[server] ?? 0).join('\n')),
    );
  const wordsOf = (history: RunHistory) =>
    history.eventsBetween(0, Number.POSITIVE_INFINITY, 'step').map(({ text }) => text);

  it.each([
    [{}, null],
    [{ n2: 3_200 }, 'The clock of n2 is 3.2 s ahead; its times were corrected.'],
    [{ n1: -700 }, 'The clock of n1 is 700 ms behind; its times were corrected.'],
    [{ n3: 7_200_000 }, 'The clock of n3 is 120 min ahead; its times were corrected.'],
  ])('are corrected if they are ahead by %o', async (aheadMs, warning) => {
    const right = await read(...filesWith({}));

    const { merged, timeline, history } = await read(...filesWith(aheadMs));

    const early = timeline.flights
      .seenBetween(0, timeline.last)
      .filter(({ sentIn, endedIn }) => sentIn !== null && endedIn !== null && endedIn < sentIn);
    expect(merged.warning).toBe(warning);
    expect(early).toEqual([]);
    expect(wordsOf(history)).toEqual(wordsOf(right.history));
  });

  it('stay in the lines of the steps, which keep their numbers', async () => {
    const { timeline } = await read(...filesWith({ n2: 3_200 }));

    const written = withClockAhead(lines.n2 ?? [], 3_200).filter((line) => line.includes('"kind":"step"'));
    expect(stampsOf(timeline, 'n2')).toEqual(written.map(stampIn));
    expect(written.length).toBeGreaterThan(50);
  });

  it('are not known if no message links the servers', async () => {
    const { merged } = await read(...filesWith({}), file('n8.ndjson', other.join('\n')));

    expect(merged.warning).toBe(
      'No messages link n8 with the other servers, so the order of their steps is a guess.',
    );
  });
});

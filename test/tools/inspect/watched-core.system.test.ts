/** A trace that starts while the server runs: it is valid and limited. */

import { EventEmitter } from 'node:events';
import { describe, expect, it } from 'vitest';
import { WatchedCore } from '../../../runtime/node/trace/live-trace.ts';
import { TraceStream } from '../../../runtime/node/trace/trace-stream.ts';
import type { TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { ServerTrace } from '../../../tools/inspect/protocol/server-trace.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { toBase64 } from '../../../tools/trace/base64.ts';
import { bytesOf, NodeCluster } from '../../runtime/raft/node-cluster.ts';
import { MemoryTrace, verdictOn } from '../trace/traced-cluster.ts';

const ALL_ENTRIES = Number.MAX_SAFE_INTEGER;

/** The leader of three servers, which has run for a while without a watcher. */
async function unwatchedLeader() {
  let timeMs = 1_700_000_000_000;
  const core = new WatchedCore({ nowMs: () => (timeMs += 1), base64: toBase64, version: '0.0.0' });
  const cluster = new NodeCluster(3);
  await cluster.startNode('n1', { core });
  await cluster.startNode('n2');
  await cluster.startNode('n3');
  await cluster.elect('n1');
  const propose = async (...commands: readonly string[]) => {
    const responses = commands.map((command) => cluster.node('n1').propose(bytesOf(command)));
    await cluster.settle();
    await Promise.all(responses);
  };
  await propose('a', 'b', 'c');
  await cluster.advance(60);
  const watch = (entries = ALL_ENTRIES) => {
    const trace = new MemoryTrace();
    const { timers } = cluster.node('n1').status();
    return { trace, stop: core.watch(trace, { timers, entries }) };
  };
  return { cluster, propose, watch };
}

const kindsOf = (lines: readonly string[]) => lines.map((line) => (JSON.parse(line) as TraceLine).kind);

describe('a watched server', () => {
  it('sends its state, then each step, and the chart takes the same steps', async () => {
    const { cluster, propose, watch } = await unwatchedLeader();
    const { trace } = watch();

    await propose('d');
    for (let beat = 0; beat < 20; beat += 1) await cluster.advance(60);
    await cluster.elect('n2');
    await cluster.stop();

    const verdict = verdictOn(trace.lines);
    expect(kindsOf(trace.lines).slice(0, 4)).toEqual(['life', 'log', 'gap', 'step']);
    expect(verdict.text).toBe('');
    expect(verdict.figures).toMatchObject({ lives: 1, gaps: 1 });
    expect(verdict.figures.steps).toBeGreaterThan(20);
  });

  it('looks the same as with a complete trace', async () => {
    const { cluster, propose, watch } = await unwatchedLeader();
    const { trace } = watch();
    await propose('d');

    const server = new ServerTrace();
    const moments = trace.lines.flatMap((line) => server.take(JSON.parse(line)));
    const view = moments.findLast((moment) => moment.type === '@raftchart.step')?.view;

    const { role, currentTerm, commitIndex, lastLogIndex, followers } = cluster.node('n1').status();
    expect(view).toMatchObject({ role, currentTerm, commitIndex, lastLogIndex, lastLogTerm: 1 });
    expect(Object.keys(view?.followers ?? {})).toEqual(Object.keys(followers));
    await cluster.stop();
  });

  it('sends only the requested part of its log', async () => {
    const { cluster, watch } = await unwatchedLeader();

    const { trace } = watch(2);

    const [life, log, gap] = trace.lines.map((line) => JSON.parse(line));
    const { lastLogIndex } = cluster.node('n1').status();
    expect(life.image).toMatchObject({ logStart: { index: lastLogIndex - 2, term: 1 }, lastLogIndex });
    expect(log.entries.map(({ index }: { index: number }) => index)).toEqual([
      lastLogIndex - 1,
      lastLogIndex,
    ]);
    expect(gap).toMatchObject({ keptTo: lastLogIndex, lastLogIndex, state: { logStart: { index: 0 } } });
    await cluster.stop();
  });

  it.each([1, 2, 3])(
    'sends valid traces to watchers that come, stall and go, and gaps only to slow ones: seed %i',
    async (seed) => {
      const random = new SeededRandom(seed);
      const { cluster, propose, watch } = await unwatchedLeader();
      const quick = watch();
      const others = [watch()];

      for (let round = 0; round < 40; round += 1) {
        if (random.chance(0.2)) others.push(watch());
        if (random.chance(0.1)) random.pick(others).stop();
        random.pick(others).trace.isFull = random.chance(0.5);
        await (random.chance(0.5) ? propose(`${round}`) : cluster.advance(60));
      }

      await cluster.stop();
      expect(verdictOn(quick.trace.lines)).toMatchObject({ text: '', figures: { gaps: 1 } });
      expect(quick.trace.lines.join()).toContain(`"lastLogIndex":${cluster.journal('n1').length + 1}`);
      expect(others.map(({ trace }) => verdictOn(trace.lines).text).join('')).toBe('');
      expect(others.some(({ trace }) => verdictOn(trace.lines).figures.gaps > 1)).toBe(true);
    },
  );

  it('sends nothing after the watcher has gone, and starts again for the next one', async () => {
    const { cluster, propose, watch } = await unwatchedLeader();
    const first = watch();
    await propose('d');
    const count = first.trace.lines.length;

    first.stop();
    await propose('e');
    const second = watch();
    await propose('f');

    expect(first.trace.lines).toHaveLength(count);
    expect(verdictOn(second.trace.lines).text).toBe('');
    const [gap] = second.trace.lines.map((line) => JSON.parse(line)).filter(({ kind }) => kind === 'gap');
    expect(gap.dropped).toBe(gap.step);
    await cluster.stop();
  });
});

/** A client that takes as much as it is allowed to. */
class SlowSink extends EventEmitter {
  text = '';
  isSlow = true;
  isEnded = false;

  write(chunk: Uint8Array): boolean {
    this.text += Buffer.from(chunk).toString();
    return !this.isSlow;
  }

  end(): void {
    this.isEnded = true;
  }
}

/** Collected lines are written by a timer. */
const written = (sink: SlowSink, text: string) =>
  new Promise<void>((resolve) => {
    const look = () => (sink.text.endsWith(text) ? resolve() : setImmediate(look));
    look();
  });

describe('a stream to a slow client', () => {
  it('buffers up to its limit, and continues when the client has read', async () => {
    const sink = new SlowSink();
    const stream = new TraceStream(sink, 1000);
    const line = 'x'.repeat(99);
    stream.append('first');
    await written(sink, 'first\n');

    const taken = Array.from({ length: 20 }, () => stream.append(line)).filter(Boolean).length;
    const hadRoom = stream.hasRoom;
    sink.isSlow = false;
    sink.emit('drain');

    expect(taken).toBe(10);
    expect(hadRoom).toBe(false);
    expect(sink.text).toBe(`first\n${`${line}\n`.repeat(10)}`);
    expect(stream.hasRoom).toBe(true);
  });

  it('creates the lines of a log only as fast as the client reads them', async () => {
    const sink = new SlowSink();
    const stream = new TraceStream(sink);
    let made = 0;
    function* log() {
      for (; made < 100; made += 1) yield String(made).padEnd(100_000, '.');
    }

    stream.appendSeries(log());
    await written(sink, '.\n');

    expect(made).toBeLessThan(10);
  });

  it('writes the collected lines when it is closed', () => {
    const sink = new SlowSink();
    const stream = new TraceStream(sink);
    stream.append('last');

    stream.close();

    expect(sink).toMatchObject({ text: 'last\n', isEnded: true });
    expect(stream.append('more')).toBe(false);
  });

  it('keeps nothing for a disconnected client', () => {
    const sink = new SlowSink();
    const stream = new TraceStream(sink);

    sink.emit('close');

    expect([stream.append('more'), stream.hasRoom]).toEqual([false, false]);
  });
});

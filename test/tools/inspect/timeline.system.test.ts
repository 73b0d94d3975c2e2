import { describe, expect, it } from 'vitest';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import type { Inspection } from '../../../tools/inspect/protocol/inspection.ts';
import { ServerTrace } from '../../../tools/inspect/protocol/server-trace.ts';
import { activePaths } from '../../../tools/inspect/timeline/moment.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { lastEntries, TracedLog } from '../../../tools/inspect/timeline/traced-log.ts';
import { ValueHistory } from '../../../tools/inspect/timeline/value-history.ts';
import { MergedTraces } from '../../../tools/inspect/traces/merged-traces.ts';
import { takeBatch } from '../../../tools/inspect/traces/trace-batch.ts';
import { liveTraffic } from './live-traffic.ts';
import { linesOfScript } from './scenario-traces.ts';

/** The timeline of a run with these commands. */
function runOf(commands: readonly string[], timeline = new Timeline()) {
  const playground = new Playground({ onMoment: (message) => timeline.take(message) });
  for (const command of commands) playground.perform(command);
  return { playground, timeline };
}

const elected = ['cluster n1 n2 n3', 'elect n1', 'settle'];
const termsOf = (timeline: Timeline, id: string, moment: number) =>
  lastEntries(timeline.logAt(id, moment), 10).map(({ index, term }) => `${index}@${term}`);

/** The messages that are in flight after that moment, oldest first. */
const inFlightAt = ({ flights }: Timeline, moment: number) =>
  flights
    .seenBetween(moment, moment)
    .filter(({ sentIn, endedIn }) => sentIn !== null && (endedIn === null || endedIn > moment));

/** The last moment with a note of this kind. */
function noted(timeline: Timeline, kind: string): number {
  for (let number = timeline.last; number >= timeline.first; number -= 1)
    if (timeline.moment(number)?.note?.kind === kind) return number;
  return -1;
}

describe('a timeline', () => {
  it('has the state of each server at every moment', () => {
    const { timeline } = runOf(elected);
    const roles = (moment: number) =>
      ['n1', 'n2', 'n3'].map((id) => timeline.snapshotAt(id, moment)?.view?.role.split('.')[0]);

    expect(roles(timeline.last)).toEqual(['leader', 'follower', 'follower']);
    expect(roles(noted(timeline, 'command') - 1)[0]).toBe('candidate');
    expect(timeline.snapshotAt('n1', -1)).toBe(null);
  });

  it('has the followers of a leader in its state, and not as separate actors', () => {
    const { timeline } = runOf(elected);

    const { followers = {} } = timeline.snapshotAt('n1', timeline.last)?.view ?? {};

    expect(timeline.actorsAt(timeline.last).map(({ id }) => id)).toEqual(['n1', 'n2', 'n3']);
    expect(Object.keys(followers)).toEqual(['n2', 'n3']);
    expect(followers.n2).toMatchObject({ matchIndex: 1 });
  });

  it('has a message in flight from its sending to its arrival', () => {
    const { timeline } = runOf(['cluster n1 n2 n3', 'elect n1', 'saved n1', 'deliver n1->n2']);
    const links = (moment: number) =>
      inFlightAt(timeline, moment).map(({ from, to, message }) => `${from}->${to} ${message.type}`);

    expect(links(timeline.last - 1)).toContain('n1->n2 RequestVoteRequest');
    expect(links(timeline.last)).not.toContain('n1->n2 RequestVoteRequest');
    expect(links(timeline.last)).toContain('n1->n3 RequestVoteRequest');
  });

  it('ends the flight of a lost message', () => {
    const { timeline } = runOf(['cluster n1 n2 n3', 'elect n1', 'saved n1', 'drop n1->n2']);

    expect(inFlightAt(timeline, timeline.last).map(({ to }) => to)).toEqual(['n3']);
    expect(timeline.flights.seenBetween(0, timeline.last).filter(({ isLost }) => isLost)).toHaveLength(1);
  });

  it('has the log of every server at every moment, also after a truncation', () => {
    const apart = ['partition n1 | n2 n3', 'propose n1 "lost"', 'saved n1', 'elect n2', 'settle', 'heal'];
    const { playground, timeline } = runOf([...elected, ...apart]);
    const before = timeline.last;

    for (const command of ['timeout n2 heartbeatInterval', 'settle']) playground.perform(command);

    expect(termsOf(timeline, 'n1', before)).toEqual(['1@1', '2@1']);
    expect(termsOf(timeline, 'n1', timeline.last)).toEqual(['1@1', '2@2']);
  });

  it('has the same value in the logs of the leader and of a follower', () => {
    const { timeline } = runOf([...elected, 'propose n1 "x=1"', 'settle']);

    const texts = ['n1', 'n2'].map((id) => atob(timeline.logAt(id, timeline.last)?.base64 ?? ''));

    expect(texts).toEqual(['x=1', 'x=1']);
  });

  it('has the running timers with their start times', () => {
    const { timeline } = runOf(elected);

    expect([...timeline.timersAt('n1', timeline.last).keys()]).toContain('heartbeatInterval');
    expect([...timeline.timersAt('n2', timeline.last).keys()]).toEqual([
      'electionTimeout',
      'minimumElectionTimeout',
    ]);
  });

  it('has the longest duration of each timer', () => {
    const { playground, timeline } = runOf(elected);
    const atFirst = timeline.longestRunMs('heartbeatInterval');

    playground.advance(200);

    expect(atFirst).toBe(0);
    // A manual step takes time and moves all scheduled events.
    expect(timeline.longestRunMs('heartbeatInterval')).toBeGreaterThanOrEqual(50);
    expect(timeline.longestRunMs('heartbeatInterval')).toBeLessThan(100);
  });

  it('has servers that are down and links that are cut', () => {
    const { timeline } = runOf([...elected, 'crash n3', 'partition n1 | n2 n3', 'restart n3', 'heal']);
    const healed = noted(timeline, 'partition');
    const cutFromN2 = (number: number) => ['n1', 'n3'].map((id) => timeline.isCutAt(number, id, 'n2'));

    expect(timeline.isRunningAt('n3', noted(timeline, 'down'))).toBe(false);
    expect(timeline.isRunningAt('n3', timeline.last)).toBe(true);
    expect(cutFromN2(healed)).toEqual([false, false]);
    expect(cutFromN2(healed - 4)).toEqual([true, false]);
  });

  it('loses the messages to a server that is down, until one arrives after all', () => {
    const { playground, timeline } = runOf([...elected, 'heartbeat n1']);
    const toN2 = () => inFlightAt(timeline, timeline.last).filter(({ to }) => to === 'n2').length;
    const underWay = toN2();

    playground.perform('crash n2');
    const lostByCrash = toN2();
    playground.perform('heartbeat n1');
    const lostAtOnce = toN2();
    for (const command of ['restart n2', 'deliver n1->n2', 'deliver n1->n2']) playground.perform(command);

    expect([underWay, lostByCrash, lostAtOnce]).toEqual([1, 0, 0]);
    const lost = timeline.flights.seenBetween(0, timeline.last).filter(({ isLost }) => isLost);
    expect(lost).toEqual([]);
  });

  it('shows a stopped leader as down, with the log and the term of its disk', () => {
    const { timeline } = runOf([...elected, 'crash n1', 'restart n1']);
    const down = noted(timeline, 'down');
    const shown = (moment: number) => {
      const { value, view } = timeline.snapshotAt('n1', moment) ?? {};
      return [value, view?.role, view?.currentTerm, view?.lastLogIndex];
    };

    expect(shown(down)).toEqual(['', 'down', 1, 1]);
    // The process starts, but has not taken a step.
    expect(shown(noted(timeline, 'up'))).toEqual(['', 'down', 1, 1]);
    expect(shown(timeline.last)).toEqual(['follower.silent', 'follower.silent', 1, 1]);
    expect(timeline.snapshotAt('n1', down)?.view?.followers).toEqual({});
  });

  it('shows a server as down from its last step on if its trace only begins again', () => {
    const timeline = new Timeline();
    const traces = new Map(['n1', 'n2'].map((id) => [id, new ServerTrace(id)]));
    for (const { server, line } of linesOfScript(
      [...elected, 'crash n1', 'elect n2', 'restart n1'].join('\n'),
    ))
      for (const moment of traces.get(server)?.take(line) ?? []) timeline.take(moment);

    const lastStep = timeline.lastChangeAt('n1', timeline.last - 1);

    expect([lastStep, lastStep + 1].map((moment) => timeline.isRunningAt('n1', moment))).toEqual([
      true,
      false,
    ]);
    expect(timeline.isRunningAt('n1', timeline.last)).toBe(true);
  });

  it('uses no more memory after an hour of traffic than after some minutes', () => {
    const most = { moments: 20_000, characters: 16 * 1_048_576 };
    const timeline = new Timeline(most.moments, most.characters);
    const { beginning, cycle, cycleMs } = liveTraffic();
    const messages = new Map([...beginning, ...cycle].map((text) => [text, JSON.parse(text) as Inspection]));
    const take = (texts: readonly string[]) => {
      for (const text of texts) {
        timeline.countCharacters(text.length);
        timeline.take(messages.get(text) as Inspection);
      }
    };

    take(beginning);
    for (let ms = 0; ms < 3_600_000; ms += cycleMs) take(cycle);

    const held = timeline.last - timeline.first + 1;
    const characters = cycle.reduce((sum, text) => sum + text.length, 0);
    const perMoment = characters / (timeline.last / (3_600_000 / cycleMs));
    expect(timeline.last).toBeGreaterThan(300_000);
    expect(held * perMoment).toBeLessThan(1.3 * most.characters);
    expect(held).toBeGreaterThan(1000);
    expect(timeline.snapshotAt('n1', timeline.last)?.view?.role).toContain('leader');
    expect(timeline.moment(timeline.first - 1)).toBe(null);
  });

  it('keeps fewer moments if they are large', () => {
    const timeline = new Timeline(1000, 1000);
    const text = 'much';

    for (let count = 0; count < 50; count += 1) {
      timeline.countCharacters(100);
      timeline.take({ type: '@raftchart.note', timeMs: count, note: { kind: 'story', text } });
    }

    expect([timeline.last, timeline.first]).toEqual([49, 39]);
  });

  it('keeps the beginning of a long command', () => {
    const log = new TracedLog();
    const entry = { index: 1, term: 1, kind: 'command', command: { base64: 'QUFB'.repeat(1000) } };

    log.take({ kind: 'log', entries: [entry] });

    expect(log.last?.base64).toBe('QUFB'.repeat(100));
  });

  it('drops actors that stopped long ago', () => {
    const timeline = new Timeline(10);
    const message = (sessionId: string, status: string) =>
      timeline.take({
        type: '@xstate.snapshot',
        sessionId,
        rootId: sessionId,
        createdAt: '0',
        snapshot: { value: 'a', status },
      } as never);

    for (let count = 0; count < 100; count += 1) message(`x:${count}`, 'stopped');
    message('x:last', 'active');

    expect(timeline.actorsAt(timeline.last).length).toBeLessThan(20);
  });

  it('has the same state for a recorded trace that a worker has read', async () => {
    const kept = new Timeline();
    const recorded = new Timeline();
    const trace = new ServerTrace();
    const script = [...elected, 'propose n1 "x=1"', 'settle'].join('\n');
    const lines = linesOfScript(script).flatMap(({ server, line }) => (server === 'n1' ? [line] : []));

    for (const line of lines) for (const moment of trace.take(line)) kept.take(moment);
    const file = new File([lines.map((line) => JSON.stringify(line)).join('\n')], 'n1.ndjson');
    const traces = await MergedTraces.open([file]);
    takeBatch(recorded, structuredClone(traces.next(Number.POSITIVE_INFINITY)));

    const said = (timeline: Timeline) =>
      Array.from({ length: timeline.last + 1 }, (_, number) => {
        const { value, context, status, view, lines } = timeline.snapshotAt('n1', number) ?? {};
        const { type } = timeline.moment(number)?.event ?? {};
        return {
          type,
          value,
          context,
          status,
          view,
          lines,
          flights: inFlightAt(timeline, number),
          timers: timeline.timersAt('n1', number),
          log: timeline.logAt('n1', number),
        };
      });
    expect(said(recorded)).toEqual(said(kept));
    expect(recorded.last).toBeGreaterThan(10);
  });

  it('drops the oldest moments, and keeps their number and the state that they led to', () => {
    const timeline = new Timeline(40);
    const { playground } = runOf(elected, timeline);

    playground.advance(2_000);

    expect(timeline.first).toBeGreaterThan(0);
    expect(timeline.last - timeline.first).toBeLessThanOrEqual(50);
    expect(timeline.moment(timeline.first - 1)).toBe(null);
    expect(timeline.snapshotAt('n1', timeline.first)?.view?.currentTerm).toBe(1);
    expect(termsOf(timeline, 'n3', timeline.first)).toEqual(['1@1']);
  });

  it('accepts messages of other XState programs', () => {
    const timeline = new Timeline();
    const stamp = { sessionId: 'x:0', rootId: 'x:0', id: '1', createdAt: '1', _version: '0.7.2' };

    timeline.take({ type: '@xstate.actor', ...stamp, name: 'light', snapshot: {} } as Inspection);
    timeline.take({
      type: '@xstate.event',
      ...stamp,
      sourceId: undefined,
      event: { type: 'TIMER' },
    } as Inspection);
    timeline.take({
      type: '@xstate.snapshot',
      ...stamp,
      event: { type: 'TIMER' },
      snapshot: { value: { red: 'walk' }, status: 'active', context: { count: 1 } },
    } as unknown as Inspection);

    expect(timeline.moment(timeline.last)?.event).toEqual({ type: 'TIMER' });
    expect(timeline.snapshotAt('x:0', timeline.last)).toMatchObject({ context: { count: 1 }, view: null });
    expect(activePaths({ red: 'walk' })).toEqual(['red', 'red.walk']);
  });

  it('shows a server as paused even if its last steps arrive later', () => {
    const timeline = new Timeline();
    const step = (timeMs: number) =>
      timeline.take({
        type: '@xstate.snapshot',
        sessionId: 'n1',
        rootId: 'n1',
        createdAt: String(timeMs),
        snapshot: { value: 'follower' },
      } as never);
    const text = 'n1 is paused.';

    step(1000);
    timeline.take({ type: '@raftchart.note', timeMs: 1001, note: { kind: 'pause', server: 'n1', text } });
    step(1000);
    const late = timeline.isPausedAt('n1', timeline.last);
    step(5000);

    expect([late, timeline.isPausedAt('n1', timeline.last)]).toEqual([true, false]);
  });
});

describe('a history', () => {
  it('returns the last value and the moment of its change', () => {
    const history = new ValueHistory<string>();
    history.add(2, 'a');
    history.add(5, 'b');
    history.add(5, 'c');

    expect([1, 2, 4, 5, 9].map((number) => history.at(number))).toEqual([undefined, 'a', 'a', 'c', 'c']);
    expect([
      history.lastChangeAt(4),
      history.lastChangeAt(1),
      history.nextChangeAfter(2),
      history.nextChangeAfter(5),
    ]).toEqual([2, -1, 5, undefined]);
  });
});

/** Traces of a whole cluster, on the timeline of the page. */

import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { formatOf } from '../../../tools/inspect/protocol/trace-format.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { lastEntries } from '../../../tools/inspect/timeline/traced-log.ts';
import { Explainer } from '../../../tools/inspect/why/explainer.ts';
import { drawPlan } from '../../../tools/verification/simulate/plan.ts';
import { simulate } from '../../../tools/verification/simulate/simulation.ts';
import { simulated } from '../trace/drawing/drawn-trace.ts';
import { counterexampleLines } from './counterexample.ts';

async function timelineOf(lines: readonly (string | object)[]): Promise<Timeline> {
  const texts = lines.map((line) => (typeof line === 'string' ? line : JSON.stringify(line)));
  const format = await formatOf(JSON.parse(texts[0] ?? ''));
  const timeline = new Timeline();
  for (const text of texts) for (const inspection of format.take(JSON.parse(text))) timeline.take(inspection);
  return timeline;
}

/** A trace that the first release wrote. */
function releasedTrace(name: string): readonly string[] {
  const text = readFileSync(new URL(`../trace/released/${name}.ndjson`, import.meta.url), 'utf8');
  return text.trimEnd().split('\n');
}

const links = (timeline: Timeline) =>
  timeline.flights
    .seenBetween(0, timeline.last)
    .map(({ from, to, message, sentIn, endedIn }) => `${from}->${to} ${message.type} ${sentIn} ${endedIn}`);

const rolesAtEnd = (timeline: Timeline, ids: readonly string[]) =>
  ids.map((id) => timeline.snapshotAt(id, timeline.last)?.view?.role.split('.')[0]);

const logAtEnd = (timeline: Timeline, id: string) =>
  lastEntries(timeline.logAt(id, timeline.last), 5).map(({ index, term }) => `${index}@${term}`);

describe('a trace of the explorer', async () => {
  const timeline = await timelineOf(counterexampleLines());

  it('shows roles, logs and messages in flight', () => {
    expect(rolesAtEnd(timeline, ['n1', 'n2'])).toEqual(['leader', 'follower']);
    expect(logAtEnd(timeline, 'n2')).toEqual(['1@1']);
    expect(links(timeline)).toContain('n1->n2 RequestVoteRequest 2 4');
  });

  it('marks the violated invariant at its end', () => {
    const [number = -1] = timeline.violations;

    expect(timeline.moment(number)?.note).toMatchObject({ kind: 'violation', id: 'I8', server: 'n2' });
    expect(number).toBe(timeline.last);
  });

  it('explains every step, including the start of the servers', () => {
    const explainer = new Explainer(timeline);
    const step = timeline.lastChangeAt('n2', timeline.last);

    const explanation = explainer.explanationOf(step);
    const candidates =
      typeof explanation === 'string' ? [] : explanation.decisions.flatMap((decision) => decision.candidates);

    expect(timeline.moment(step)?.event?.type).toBe('AppendEntriesRequest');
    expect(candidates.filter(({ outcome }) => outcome === 'taken')).toHaveLength(1);
    for (let moment = 0; moment <= step; moment += 1)
      expect(explainer.explanationOf(moment)).toEqual(expect.any(Object));
  });
});

describe('a trace of the simulator', () => {
  it('explains every step, under faults and after crashes', async () => {
    const lines: string[] = [];
    await simulate(drawPlan(9, 200, { servers: 3, clients: 1 }), { trace: (line) => void lines.push(line) });

    const timeline = await timelineOf(lines);

    const explainer = new Explainer(timeline);
    const moments = Array.from({ length: timeline.last + 1 }, (_, number) => number);
    const steps = moments.filter((number) => timeline.moment(number)?.snapshot != null);
    const notes = moments.map((number) => timeline.moment(number)?.note?.kind);
    expect(steps.length).toBeGreaterThan(100);
    expect(
      steps.map((step) => explainer.explanationOf(step)).filter((one) => typeof one === 'string'),
    ).toEqual([]);
    expect(notes).toEqual(expect.arrayContaining(['down', 'lost', 'partition', 'story']));
  });
});

describe('a trace that the first release wrote', () => {
  it('of the explorer shows the servers, their logs and the violation', async () => {
    const timeline = await timelineOf(releasedTrace('explorer'));

    expect(rolesAtEnd(timeline, ['n1', 'n2'])).toEqual(['leader', 'follower']);
    expect(logAtEnd(timeline, 'n2')).toEqual(['1@1']);
    expect(links(timeline)).toContain('n1->n2 RequestVoteRequest 1 2');
    expect(timeline.moment(timeline.last)?.note).toMatchObject({ kind: 'violation', id: 'I8', server: 'n2' });
    expect(new Explainer(timeline).explanationOf(0)).toContain('does not begin with a start of the server');
  });

  it('of the simulator shows the servers, their messages and the failure', async () => {
    const timeline = await timelineOf(releasedTrace('simulator-failure'));
    const crashed = await timelineOf(releasedTrace('simulator-crash'));

    expect(rolesAtEnd(timeline, ['n1', 'n2', 'n3'])).toEqual(['candidate', 'candidate', 'follower']);
    expect(links(timeline).filter((link) => /^n2->n1 PreVoteRequest \d+ \d+$/.test(link))).toHaveLength(1);
    expect(timeline.moment(timeline.last)?.note).toMatchObject({ kind: 'violation', id: 'I6', server: 'n3' });
    expect(crashed.isRunningAt('n2', crashed.last)).toBe(false);
    expect(rolesAtEnd(crashed, ['n3'])).toEqual(['leader']);
  });

  it('of a server shows its state and its log', async () => {
    const timeline = await timelineOf(releasedTrace('server-n1'));

    expect(rolesAtEnd(timeline, ['n1'])).toEqual(['leader']);
    expect(logAtEnd(timeline, 'n1')).toContain('4@1');
  });
});

describe('an old trace of the simulator', async () => {
  const asked = 'RequestVoteRequest n1 t1 last 0@0';
  const rest = { start: 0, durable: 0, applied: 0, members: 'n1 n2' };
  const timeline = await timelineOf([
    { tick: 0, what: 'plan', servers: 2 },
    { tick: 0, what: 'start', server: 'n1', life: 1 },
    simulated(3, 'n1', 'Timeout electionTimeout', {
      ...rest,
      role: 'candidate.nominee',
      sent: [`n2 ${asked}`],
    }),
    simulated(5, 'n2', asked, { ...rest, last: 7, commit: 3 }),
    simulated(6, 'n1', 'crash', rest),
    { tick: 7, what: 'failure', id: 'L1', server: null, seen: 'there is no leader' },
  ]);

  it('shows log entries without their unknown content', () => {
    expect(links(timeline)).toEqual(['n1->n2 RequestVoteRequest 0 1']);
    expect(timeline.moment(0)?.event).toMatchObject({ type: 'Timeout', timer: 'electionTimeout' });
    expect([0, timeline.last].map((moment) => timeline.isRunningAt('n1', moment))).toEqual([true, false]);
    expect(timeline.snapshotAt('n2', 1)?.view).toMatchObject({ lastLogIndex: 7, commitIndex: 3 });
    expect(timeline.logAt('n2', 1)).toBe(null);
    expect(timeline.snapshotAt('n2', 1)?.view?.followers).toBe(undefined);
    expect(new Explainer(timeline).explanationOf(1)).toEqual(expect.any(String));
  });

  it('shows a failure of the whole cluster', () => {
    expect(timeline.violations).toEqual([timeline.last]);
    expect(timeline.moment(timeline.last)?.actor).toBe(null);
  });
});

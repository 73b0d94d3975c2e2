/** The trace of a server as messages of @statelyai/inspect. */

import { describe, expect, it } from 'vitest';
import type { Inspection, TracedMoment, TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { chartDefinitions, RaftMessages } from '../../../tools/inspect/protocol/raft-messages.ts';
import { ServerTrace } from '../../../tools/inspect/protocol/server-trace.ts';
import { recordedWholeLife, TracedCluster } from '../trace/traced-cluster.ts';

const parsed = (lines: readonly string[]) => lines.map((line) => JSON.parse(line) as TraceLine);

/** As the inspector's server sends them. */
class Converter {
  readonly #trace = new ServerTrace();
  readonly #messages = new RaftMessages();

  take(line: TraceLine): readonly Inspection[] {
    return this.#trace.take(line).flatMap((moment) => this.#messages.take(moment));
  }
}

function inspectionsOf(lines: readonly TraceLine[], converter = new Converter()) {
  return lines.flatMap((line) => converter.take(line));
}

const of = (inspections: readonly Inspection[], sessionId: string) =>
  inspections.filter((inspection) => 'sessionId' in inspection && inspection.sessionId === sessionId);

const kindsOf = (inspections: readonly Inspection[]) => inspections.map(({ type }) => type);

describe('a server', () => {
  it('is registered with its chart at each start', async () => {
    const traced = await recordedWholeLife();

    const own = of(inspectionsOf(parsed(traced.trace('n3').lines)), 'n3');

    const lives = own.filter(({ type }) => type === '@xstate.actor');
    expect(lives).toHaveLength(2);
    expect(lives[0]).toMatchObject({ name: 'server', sessionId: 'n3' });
    expect(lives[0]).toMatchObject({ definition: chartDefinitions().server });
  });

  it('reports the event, the sender and the new state of each step', async () => {
    const traced = await recordedWholeLife();
    const lines = parsed(traced.trace('n2').lines);

    const own = of(inspectionsOf(lines), 'n2');

    const steps = lines.filter(({ kind }) => kind === 'step');
    expect(kindsOf(own)).toEqual([
      '@xstate.actor',
      ...steps.flatMap(() => ['@xstate.event', '@xstate.snapshot']),
    ]);
    const vote = own.findIndex(({ type, ...rest }) => JSON.stringify(rest).includes('"RequestVoteRequest"'));
    expect(own[vote]).toMatchObject({ sourceId: 'n1', sessionId: 'n2', event: { candidateId: 'n1' } });
    expect(own[vote + 1]).toMatchObject({
      event: { type: 'RequestVoteRequest' },
      snapshot: {
        status: 'active',
        value: { follower: 'silent' },
        context: { votedFor: 'n1', currentTerm: 1 },
      },
    });
  });

  it('sends every trace line once and in order, and log lines with the next step', async () => {
    const traced = await recordedWholeLife();
    const lines = parsed(traced.trace('n1').lines);

    const all = inspectionsOf(lines);

    const carried = all.flatMap((message) => ('raft' in message ? (message.raft?.lines ?? []) : []));
    expect(lines.some(({ kind }) => kind === 'log')).toBe(true);
    expect(carried).toEqual(lines.filter(({ kind }) => kind !== 'end'));
  });

  it('keeps the state in earlier messages while steps are only followed', async () => {
    const traced = await recordedWholeLife();
    const lines = parsed(traced.trace('n1').lines);
    const trace = new ServerTrace();
    const mixed = lines.map((line, position) =>
      position % 3 > 0 && trace.follow(line) ? [] : trace.take(line),
    );

    const whole = new ServerTrace();

    const expected = lines.map((line) => structuredClone(whole.take(line)));
    const viewIn = (moments: readonly TracedMoment[]) =>
      moments.flatMap((moment) => (moment.type === '@raftchart.step' ? [moment.view] : []));
    const taken = mixed.flatMap((moments, position) => (moments.length === 0 ? [] : [position]));
    expect(taken.length).toBeLessThan(lines.length);
    expect(taken.map((position) => viewIn(mixed[position] ?? []))).toEqual(
      taken.map((position) => viewIn(expected[position] ?? [])),
    );
  });

  it('has children with their own charts while it is leader', async () => {
    const traced = await recordedWholeLife();

    const part = of(inspectionsOf(parsed(traced.trace('n1').lines)), 'n1/follower:n3');

    expect(part[0]).toMatchObject({
      type: '@xstate.actor',
      name: 'follower:n3',
      parentId: 'n1',
      definition: chartDefinitions().follower,
    });
    expect(part.map((each) => 'snapshot' in each && each.snapshot.status)).toContain('stopped');
    expect(part.at(-1)).toMatchObject({ snapshot: { status: 'stopped' } });
    expect(part).toContainEqual(
      expect.objectContaining({
        event: { type: 'AppendEntriesResponse' },
        snapshot: expect.objectContaining({ value: { replicate: 'free' } }),
      }),
    );
    const snapshots = part.map((each) => JSON.stringify('snapshot' in each && each.snapshot));
    expect(snapshots.slice(2).every((each, position) => each !== snapshots[position + 1])).toBe(true);
  });

  it('is down after it was stopped', async () => {
    const traced = await recordedWholeLife();
    const tracing = await traced.start('n2');
    tracing.end();

    const last = inspectionsOf(parsed(traced.trace('n2').lines)).at(-1);

    expect(last).toMatchObject({ type: '@raftchart.note', note: { kind: 'down', server: 'n2' } });
  });
});

/** A leader with a gap in its trace, and the view that a trace without the gap has there. */
async function gapInLeadership() {
  const traced = new TracedCluster();
  const { cluster } = traced;
  for (const id of traced.traces.keys()) await traced.start(id);
  await cluster.elect('n1');
  await traced.propose('n1', 'before');
  traced.trace('n1').isFull = true;
  await traced.propose('n1', 'never', 'told');
  traced.trace('n1').isFull = false;
  await cluster.advance(60);
  await traced.propose('n1', 'after');
  await cluster.stop();
  const lines = parsed(traced.trace('n1').lines);
  return { lines, gap: lines.findIndex(({ kind }) => kind === 'gap') };
}

describe('a gap in a trace', () => {
  it('reports the number of skipped steps, and the whole state with a complete log', async () => {
    const { lines, gap } = await gapInLeadership();

    const inspections = new Converter();
    const before = inspectionsOf(lines.slice(0, gap), inspections);
    const atGap = inspectionsOf(lines.slice(gap, gap + 1), inspections);
    const withLog = inspectionsOf(lines.slice(gap + 1, gap + 2), inspections);

    expect(before.length).toBeGreaterThan(0);
    expect(atGap).toEqual([]);
    expect(withLog[0]).toMatchObject({ note: { kind: 'dropped', server: 'n1', count: expect.any(Number) } });
    expect(withLog[1]).toMatchObject({
      type: '@xstate.snapshot',
      snapshot: { value: { leader: { supported: 'heartbeat' } } },
      raft: {
        lines: [{ kind: 'gap' }, { kind: 'log' }],
        view: { role: 'leader.supported.heartbeat', lastLogTerm: 1, followers: { n2: { id: 'n2' } } },
      },
    });
  });

  it('is the beginning of a trace that starts while the server runs', async () => {
    const { lines, gap } = await gapInLeadership();
    const whole = inspectionsOf(lines);

    const trace = new ServerTrace('n1');
    const messages = new RaftMessages();
    const joined = lines.slice(gap).flatMap((line) => trace.take(line).flatMap((one) => messages.take(one)));

    expect(joined[0]).toMatchObject({ type: '@xstate.actor', sessionId: 'n1', name: 'server' });
    expect(of(joined, 'n1/follower:n2')[0]).toMatchObject({ type: '@xstate.actor', parentId: 'n1' });
    const lastOf = (inspections: readonly Inspection[]) =>
      of(inspections, 'n1').findLast(({ type }) => type === '@xstate.snapshot');
    expect(lastOf(joined)).toMatchObject({ snapshot: (lastOf(whole) as { snapshot: object }).snapshot });
  });

  it('before a stop is reported before the server is down', async () => {
    const traced = new TracedCluster();
    const tracing = await traced.start('n1');
    traced.trace('n1').isFull = true;
    traced.cluster.node('n1').trigger({ type: 'ElectionRequested' });
    tracing.end();
    await traced.cluster.stop();

    const inspections = inspectionsOf(parsed(traced.trace('n1').lines));

    expect(inspections.slice(-3)).toMatchObject([
      { note: { kind: 'dropped', count: 1 } },
      { sessionId: 'n1', snapshot: { status: 'stopped' } },
      { note: { kind: 'down' } },
    ]);
  });
});

describe('the chart in the messages', () => {
  const { states, on, always } = JSON.parse(chartDefinitions().server);

  it('has guards as expressions, and descriptions of its rules', () => {
    expect(always[1]).toEqual({
      guard: 'logIsLong && snapshotIsPossible && noFollowerReceivesSnapshot && !holdsCommands',
      actions: 'takeSnapshot',
      description: 'Each server takes its own snapshots, without asking the leader. §7',
    });
    expect(on.PreVoteResponse[0]).toMatchObject({
      guard: '!voteIsGranted && termIsNewer',
      target: '.follower',
    });
    expect(states.leader.states.supported.after.minimumElectionTimeout[0]).toMatchObject({
      target: '#server.follower',
      actions: 'forgetLeader',
    });
  });

  it('has no guard that only checks the type of the event', () => {
    const { server, follower } = chartDefinitions();

    for (const definition of [server, follower])
      expect(definition).not.toMatch(/"guard":\{|"type":"(and|not|or)"/);
  });
});

import { describe, expect, it } from 'vitest';
import type { LogIndex, NodeId } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { InvariantChecker } from '../../../../spec/properties/invariant-checker.ts';
import type { Violation } from '../../../../spec/properties/invariants.ts';
import type { Bounds } from '../../../../tools/verification/explore/bounds.ts';
import { Cluster } from '../../../../tools/verification/explore/cluster.ts';
import { explore } from '../../../../tools/verification/explore/explore-cluster.ts';
import type { LocalEvent, LocalState } from '../../../../tools/verification/explore/local-state.ts';
import { localStep } from '../../../../tools/verification/explore/local-step.ts';
import { presets } from '../../../../tools/verification/explore/presets.ts';
import { textOfTrace } from '../../../../tools/verification/explore/report.ts';
import { stepView, viewOf } from '../../../../tools/verification/explore/views.ts';
import type { TraceStep } from '../../../../tools/verification/explore/violating-run.ts';
import { withFault } from './faulty-core.ts';
import { oneTerm, two } from './tiny-bounds.ts';

const forgetsItsVote = withFault((server, event) => {
  if (event.type === 'RequestVoteRequest' && event.term === server.currentTerm) server.votedFor = null;
});

const countsItselfEarly = withFault(
  () => undefined,
  (server) => {
    if (server.role.startsWith('leader.supported.heartbeat'))
      server.durableIndex = server.log.length as LogIndex;
  },
);

const commitsAll = withFault(
  () => undefined,
  (server, event) => {
    if (event.type === 'AppendEntriesRequest') server.commitIndex = server.log.length as LogIndex;
  },
);

const throws = withFault((_server, event) => {
  if (event.type === 'AppendEntriesResponse') throw new Error('planted');
});

function violationOf(bounds: Bounds, core: ServerCore): { readonly id: string; readonly steps: number } {
  const { counterexample } = explore(bounds, { core, maxStates: 100_000 });
  return { id: counterexample?.violation.id ?? 'none', steps: counterexample?.trace.length ?? 0 };
}

describe('a fault in the core is found, in as few steps as possible:', () => {
  it('a vote that is forgotten', () => {
    // Two stand; the one hears the other, and votes again.
    expect(violationOf(oneTerm, forgetsItsVote)).toEqual({ id: 'I6', steps: 3 });
  });

  it('a leader that counts its own copy before its disk has it', () => {
    // It stands, gets a vote, and counts what its slow disk does not have.
    expect(violationOf({ ...two, slowWrites: 1 }, countsItselfEarly)).toEqual({ id: 'I13', steps: 3 });
  });

  it('a follower that commits whatever it has', () => {
    // Standing, voting, winning, appending.
    expect(violationOf(oneTerm, commitsAll)).toEqual({ id: 'I8', steps: 4 });
  });

  it('a fault that depends on the name of a server, so that symmetry misleads', () => {
    const favours: ServerCore = withFault((server, event) => {
      if (event.type === 'RequestVoteRequest' && event.from === 'n3' && server.id === 'n1')
        server.votedFor = null;
    });

    const { id } = violationOf({ ...oneTerm, elections: 2 }, favours);

    expect(id).toBe('I6');
  });

  it('a snapshot of what the state machine is still applying, if it may lag', () => {
    const hurried: ServerCore = {
      start: generatedCore.start,
      step: (server, event, effects) => {
        const takeSnapshot = effects.takeSnapshot.bind(effects);
        effects.takeSnapshot = (mark) => takeSnapshot({ ...mark, lastIncludedIndex: server.applyingIndex });
        generatedCore.step(server, event, effects);
        effects.takeSnapshot = takeSnapshot;
      },
    };
    const alone = { ...oneTerm, servers: 1, voters: 1, requests: 1, log: 2, compactions: 1 };

    expect(violationOf(alone, hurried).id).toBe('none');
    expect(violationOf({ ...alone, slowApplies: 1 }, hurried).id).toBe('halt');
  });

  it('a core that throws', () => {
    expect(violationOf(oneTerm, throws).id).toBe('halt');
  });
});

/**
 * Plays a run through the core again, by itself: every step must do what the trace says, every message that
 * arrives must have been sent. Returns what the usual watch over the invariants says of the last step.
 */
function replay(trace: readonly TraceStep[], bounds: Bounds, core: ServerCore): Violation | null {
  const locals = new Map(new Cluster(bounds).unstarted().map((local) => [local.server.id, local]));
  const watch = new InvariantChecker();
  const onTheirWay = new Set<string>();
  const play = (id: NodeId, localEvent: LocalEvent) => {
    const step = { ...localStep(core, locals.get(id) as LocalState, localEvent), localEvent };
    locals.set(id, step.after);
    const servers = new Map([...locals].map(([server, local]) => [server, viewOf(local)]));
    const seen = watch.check({ servers, step: stepView(id, step) });
    return { step, seen };
  };
  for (const id of locals.keys()) expect(play(id, { type: 'Restarted' }).seen).toBeNull();
  let last: Violation | null = null;
  for (const { kind, server, steps } of trace) {
    for (const [place, { localEvent, sent, applied, after, broken }] of steps.entries()) {
      expect(last).toBeNull();
      if (kind === 'arrival' && place === 0) expect(onTheirWay).toContain(wire(server, localEvent));
      const { step, seen } = play(server, localEvent);
      expect(step).toMatchObject({ sent, applied, after, broken });
      for (const { to, message } of sent) onTheirWay.add(wire(to, message));
      last = seen;
    }
  }
  return last;
}

const wire = (to: NodeId, message: LocalEvent) => JSON.stringify({ to, message });

describe('a counterexample', () => {
  it.each([
    ['a forgotten vote', forgetsItsVote, oneTerm],
    ['a careless commit', commitsAll, presets.quick.bounds],
    ['a crash that nothing was saved for', countsItselfEarly, { ...two, slowWrites: 1 }],
  ] as const)('is a run of the core that violates the same again: %s', (_name, core, bounds) => {
    const { counterexample } = explore(bounds, { core });

    const again = replay(counterexample?.trace ?? [], bounds, core);

    expect(again?.id).toBe(counterexample?.violation.id);
    expect(again?.server).toBe(counterexample?.violation.server);
  });

  it('is written as a trace whose times are the numbers of its actions', () => {
    const { counterexample, traceLines } = explore(oneTerm, { core: forgetsItsVote });

    const lines = traceLines.map((line) => JSON.parse(line));

    expect(lines[0]).toMatchObject({ kind: 'cluster', writer: 'explorer', clock: 'steps' });
    expect([...new Set(lines.slice(1).map(({ time }) => time))]).toEqual([0, 1, 2, 3]);
    expect(lines.at(-1)).toMatchObject({ kind: 'violation', id: 'I6' });
    expect(textOfTrace(counterexample?.trace ?? [])).toContain(
      'ElectionRequested: candidate.nominee, term 1',
    );
  });
});

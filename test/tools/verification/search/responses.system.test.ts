/** The search compares what clients, jobs and state machines are told with what has happened. */

import { describe, expect, it } from 'vitest';
import type { Server, StepEffects } from '../../../../generated/server/role.ts';
import type { Answer } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { EffectRecorder } from '../../../../runtime/raft/trace/effect-recorder.ts';
import { search } from '../../../../tools/verification/search/search.ts';

type Faults = (effects: StepEffects) => Partial<StepEffects>;

/** The generated core, with other effects than it orders. */
function coreWith(faults: Faults, after: (server: Server) => void = () => undefined): ServerCore {
  const known = new Map<StepEffects, StepEffects>();
  const altered = (effects: StepEffects) => {
    const made = known.get(effects) ?? { ...new EffectRecorder(effects).effects, ...faults(effects) };
    known.set(effects, made);
    return made;
  };
  return {
    start: (state, effects) => generatedCore.start(state, altered(effects)),
    step: (server, event, effects) => {
      generatedCore.step(server, event, altered(effects));
      after(server);
    },
  };
}

/** Answers that are not changed are given as they are. */
const answering = (change: (answer: Answer) => Answer | null) =>
  coreWith((effects) => ({
    answer: (answer) => {
      const changed = change(answer);
      if (changed !== null) effects.answer(changed);
    },
  }));

const violationOf = (core: ServerCore, phasesAfterFinding = 20_000) =>
  search({ core, seed: 1, phasesAfterFinding, mayContinue: (phases) => phases < 20_000 }).finding?.violation;

describe('the search finds', () => {
  it('a command that takes effect although its client was told the opposite (§8)', () => {
    const core = answering((answer) =>
      answer.outcome === 'unknown'
        ? { ...answer, outcome: 'refused', reason: 'notLeader', leaderId: null }
        : answer,
    );

    expect(violationOf(core)).toMatchObject({ id: 'answer' });
  });

  it('a response that names the entry of another command (§8)', () => {
    const core = answering((answer) =>
      answer.outcome === 'done' ? { ...answer, index: (answer.index - 1) as typeof answer.index } : answer,
    );

    expect(violationOf(core)).toMatchObject({ id: 'answer' });
  });

  it('a membership change that was acknowledged, but is not complete (§6)', () => {
    const core: ServerCore = {
      start: generatedCore.start,
      step: (server, event, effects) => {
        const isLong = event.type === 'ReconfigurationRequested' && event.changes.length > 1;
        const taken = isLong ? { ...event, changes: event.changes.slice(0, -1) } : event;
        generatedCore.step(server, taken, effects);
      },
    };

    expect(violationOf(core)).toMatchObject({ id: 'answer' });
  });

  it('a read that is never answered (thesis §6.4)', () => {
    const core = answering((answer) => (answer.outcome === 'readable' ? null : answer));

    expect(violationOf(core, 0)).toMatchObject({ id: 'standstill' });
  });

  it('an entry that the state machine never gets (§5.3)', () => {
    const core = coreWith((effects) => ({ apply: (entries) => effects.apply(entries.slice(0, 1)) }));

    expect(violationOf(core)).toMatchObject({ id: 'I4' });
  });

  it('a leader that is sure to lead after it has told another server to take over (thesis §6.4.1)', () => {
    const core = coreWith(
      () => ({}),
      (server) => {
        server.leaseIsRevoked = false;
      },
    );

    expect(violationOf(core, 0)).toBeDefined();
  });
});

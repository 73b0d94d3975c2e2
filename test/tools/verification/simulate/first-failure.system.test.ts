import { afterEach, describe, expect, it, vi } from 'vitest';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { medianDistance } from '../../../../tools/verification/simulate/bug-detection.ts';
import { SimulatedNetwork } from '../../../../tools/verification/simulate/simulated-network.ts';
import { preVote } from '../../../spec/paper/events.ts';
import { firstFailure } from './first-failure.ts';

const ticks = 600;
const servers = { servers: 3 };

/** Finds the first failure of servers whose core differs in these functions. */
async function foundIn(changes: Partial<ServerCore>) {
  const makeCore = () => ({ ...generatedCore, ...changes });
  const { outcome, seedsRun } = await firstFailure([1, 2, 3], { ticks, limits: servers, makeCore });
  return { id: outcome?.failure?.id, seen: outcome?.failure?.seen ?? '', seedsRun };
}

function collapse(): never {
  throw new Error('The rule has collapsed.');
}

afterEach(() => vi.restoreAllMocks());

describe('a search for the first failure', () => {
  it('runs every seed where nothing is wrong', async () => {
    const { outcome, seedsRun, steps } = await firstFailure([1, 2, 3], { ticks, limits: servers });

    expect(outcome).toBeNull();
    expect(seedsRun).toBe(3);
    expect(steps).toBeGreaterThan(300);
  });

  it('ends before the next seed when it is told to', async () => {
    const search = { ticks, limits: servers, isOver: () => true };

    expect((await firstFailure([1, 2, 3], search)).seedsRun).toBe(0);
  });

  it('takes an exception in the core for a failure, and stops there', async () => {
    const { id, seen, seedsRun } = await foundIn({ step: collapse });

    expect({ id, seedsRun }).toEqual({ id: 'stopped', seedsRun: 1 });
    expect(seen).toContain('The rule has collapsed.');
  });

  it('takes an exception anywhere else for a failure', async () => {
    vi.spyOn(SimulatedNetwork.prototype, 'carry').mockImplementation(collapse);

    const { id, seen } = await foundIn({});

    expect(id).toBe('exception');
    expect(seen).toContain('The rule has collapsed.');
  });

  it('takes messages that breed messages for a failure', async () => {
    const start: ServerCore['start'] = (state, effects) => {
      const send = effects.send.bind(effects);
      effects.send = (to, message) => {
        send(to, message);
        if (message.type !== 'PreVoteResponse') return;
        const question = preVote({ from: state.id, term: state.currentTerm + 1 });
        for (let copy = 0; copy < 3; copy += 1) send(to, question);
      };
      return generatedCore.start(state, effects);
    };

    expect((await foundIn({ start })).id).toBe('livelock');
  });
});

describe('the power of the simulator', () => {
  it('is the middle number of seeds until one fails, from wherever one begins', () => {
    expect(medianDistance([false, false, true])).toBe(2);
    expect(medianDistance([true, true, false, true])).toBe(1);
    expect(medianDistance([false, false])).toBeNull();
  });
});

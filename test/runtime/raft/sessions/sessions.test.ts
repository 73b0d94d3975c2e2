import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  DamagedSnapshotError,
  InvalidOptionsError,
  NoLeaderError,
  OutcomeUnknownError,
  RequestTimeoutError,
} from '../../../../runtime/base/errors.ts';
import {
  ClientSession,
  NoSessionsError,
  openSession,
} from '../../../../runtime/raft/sessions/client-session.ts';
import { encodeCommand, type SessionCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { SessionMachine } from '../../../../runtime/raft/sessions/session-machine.ts';
import {
  isSlicedWork,
  type SlicedWork,
  type SnapshotSink,
  type SnapshotSource,
  type StateMachine,
} from '../../../../runtime/raft/state-machine.ts';
import { cutAt, type Snapshotting, wholeOf, writeAll } from '../../contracts/snapshot-pieces.ts';
import { describeStateMachine } from '../../contracts/state-machine.contract.ts';
import { bytesOf, NodeCluster, textOf } from '../node-cluster.ts';

/** The answer to each command is the number of commands so far. */
class Counter implements StateMachine {
  count = 0;

  apply(): Uint8Array {
    this.count += 1;
    return bytesOf(String(this.count));
  }

  query(): Uint8Array {
    return bytesOf(String(this.count));
  }

  snapshot(): SnapshotSource {
    let left: Uint8Array | null = bytesOf(String(this.count));
    const next = () => {
      const piece = left;
      left = null;
      return piece;
    };
    return { next, close: () => {} };
  }

  restore(): SnapshotSink {
    let text = '';
    const finish = () => {
      this.count = Number(text);
    };
    const write = (piece: Uint8Array) => {
      text += textOf(piece);
    };
    return { write, finish, abandon: () => {} };
  }
}

/** Counts in two slices. */
class SlicedCounter extends Counter {
  applyInSlices(): SlicedWork {
    let isHalfDone = false;
    const next = () => {
      if (isHalfDone) return this.apply();
      isHalfDone = true;
      return null;
    };
    return { next, abandon: () => {} };
  }

  queryInSlices(): Uint8Array {
    return this.query();
  }
}

function finished(begun: Uint8Array | SlicedWork): Uint8Array {
  if (!isSlicedWork(begun)) return begun;
  for (;;) {
    const answer = begun.next();
    if (answer !== null) return answer;
  }
}

const call = (session: number, sequence: number, acknowledged = 0) =>
  encodeCommand({ kind: 'call', session, sequence, acknowledged, payload: bytesOf('x') });

/** The status as a number and the response as text. */
const answerOf = (machine: SessionMachine, command: Uint8Array) => {
  const answer = machine.apply(command);
  return `${answer[0]} ${textOf(answer.subarray(1))}`.trim();
};

function withSessions(count: number, maxSessions = 100): SessionMachine {
  const machine = new SessionMachine(new Counter(), { maxSessions });
  for (let opened = 0; opened < count; opened += 1) machine.apply(encodeCommand({ kind: 'open' }));
  return machine;
}

const anyCommand: fc.Arbitrary<SessionCommand> = fc.oneof(
  fc.constant({ kind: 'open' as const }),
  fc.record({ kind: fc.constant('plain' as const), payload: fc.uint8Array({ maxLength: 4 }) }),
  fc.record({ kind: fc.constant('close' as const), session: fc.integer({ min: 1, max: 5 }) }),
  fc.record({
    kind: fc.constant('call' as const),
    session: fc.integer({ min: 1, max: 5 }),
    sequence: fc.integer({ min: 3, max: 6 }),
    acknowledged: fc.integer({ min: 0, max: 2 }),
    payload: fc.uint8Array({ maxLength: 4 }),
  }),
);

describeStateMachine('SessionMachine', {
  create: () => new SessionMachine(new Counter(), { maxSessions: 3 }),
  command: anyCommand.map(encodeCommand),
  wholeState: new Uint8Array(0),
});

describe('a command of a session', () => {
  it('takes effect once, however often it is in the log (thesis §6.3)', () => {
    const machine = withSessions(1);

    const answers = [call(1, 1), call(1, 1), call(1, 2), call(1, 1)].map((each) => answerOf(machine, each));

    expect(answers).toEqual(['0 1', '0 1', '0 2', '0 1']);
  });

  it('has no answer after the client has acknowledged it (thesis §6.3)', () => {
    const machine = withSessions(1);
    machine.apply(call(1, 1));

    const answers = [call(1, 2, 1), call(1, 1)].map((each) => answerOf(machine, each));

    expect(answers).toEqual(['0 2', '2']);
  });

  it('has no effect in a session that has expired or was closed (thesis §6.3)', () => {
    const machine = withSessions(3, 2);
    machine.apply(encodeCommand({ kind: 'close', session: 3 }));

    const answers = [1, 2, 3].map((session) => answerOf(machine, call(session, 1)));

    expect(answers).toEqual(['1', '0 1', '1']);
  });

  it('keeps its session open: the least recently used one expires first (thesis §6.3)', () => {
    const machine = withSessions(2, 2);
    machine.apply(call(1, 1));
    machine.apply(encodeCommand({ kind: 'open' }));

    const answers = [1, 2, 3].map((session) => answerOf(machine, call(session, 9)));

    expect(answers).toEqual(['0 2', '1', '0 3']);
  });

  it('without a session, takes effect as often as it is in the log', () => {
    const machine = withSessions(0);
    const plain = encodeCommand({ kind: 'plain', payload: bytesOf('x') });

    expect([answerOf(machine, plain), answerOf(machine, plain)]).toEqual(['0 1', '0 2']);
  });

  it('is answered as malformed if it is invalid', () => {
    const machine = withSessions(1);
    const malformed = [new Uint8Array(0), Uint8Array.of(9), call(1, 1).subarray(0, 20), call(1, 2, 2)];

    expect(malformed.map((each) => answerOf(machine, each))).toEqual(['3', '3', '3', '3']);
  });
});

describe('a machine that works in slices', () => {
  it('also works in slices with sessions, with the same responses and the same state', () => {
    fc.assert(
      fc.property(fc.array(anyCommand.map(encodeCommand), { maxLength: 30 }), (history) => {
        const whole = new SessionMachine(new Counter(), { maxSessions: 3 }) as SessionMachine & Snapshotting;
        const sliced = new SessionMachine(new SlicedCounter(), { maxSessions: 3 });
        const { applyInSlices, queryInSlices, snapshot } = sliced as Required<StateMachine>;

        for (const each of history) expect(finished(applyInSlices(each))).toEqual(whole.apply(each));

        expect(wholeOf(snapshot())).toEqual(wholeOf(whole.snapshot()));
        expect(queryInSlices(new Uint8Array(0))).toEqual(whole.query(new Uint8Array(0)));
      }),
    );
  });

  it('changes no session before the first slice', () => {
    const machine = new SessionMachine(new SlicedCounter()) as Required<StateMachine> & SessionMachine;
    for (let opened = 0; opened < 2; opened += 1) machine.apply(encodeCommand({ kind: 'open' }));
    const before = wholeOf(machine.snapshot());

    const begun = machine.applyInSlices(call(1, 1));

    expect(wholeOf(machine.snapshot())).toEqual(before);
    finished(begun);
    expect(wholeOf(machine.snapshot())).not.toEqual(before);
  });

  it('with sessions has no slices if the wrapped machine has none', () => {
    const { applyInSlices, queryInSlices } = new SessionMachine(new Counter());

    expect([applyInSlices, queryInSlices]).toEqual([undefined, undefined]);
  });
});

describe('the snapshot of a SessionMachine', () => {
  const anyHistory = fc.array(anyCommand.map(encodeCommand), { maxLength: 30 });
  const machineAfter = (history: readonly Uint8Array[]) => {
    const machine = new SessionMachine(new Counter(), { maxSessions: 3 });
    for (const each of history) machine.apply(each);
    return machine as SessionMachine & Snapshotting;
  };

  it('contains the sessions and their answers: no command takes effect again after a restore (thesis §6.3)', () => {
    fc.assert(
      fc.property(anyHistory, anyHistory, fc.array(fc.nat(400)), (before, later, cuts) => {
        const original = machineAfter(before);
        const restored = machineAfter(later);

        writeAll(restored.restore(), cutAt(wholeOf(original.snapshot()), cuts));

        for (const each of later) expect(restored.apply(each)).toEqual(original.apply(each));
        expect(wholeOf(restored.snapshot())).toEqual(wholeOf(original.snapshot()));
      }),
    );
  });

  it('is rejected if a bit of the sessions is flipped, or if their end is missing', () => {
    const whole = wholeOf(machineAfter([encodeCommand({ kind: 'open' }), call(1, 3)]).snapshot());
    for (let place = 8; place < 60; place += 1) {
      const damaged = whole.slice();
      damaged[place] = (damaged[place] as number) ^ 1;
      expect(() => machineAfter([]).restore().write(damaged)).toThrow(DamagedSnapshotError);
    }
    const cut = machineAfter([]).restore();
    cut.write(whole.subarray(0, 30));
    expect(() => cut.finish()).toThrow(DamagedSnapshotError);
  });

  it('exists only if the wrapped machine has one', () => {
    const machine = new SessionMachine({ apply: () => new Uint8Array(0), query: () => new Uint8Array(0) });

    expect(machine.snapshot).toBeUndefined();
    expect(() => new SessionMachine(new Counter(), { maxSessions: 0 })).toThrow(InvalidOptionsError);
  });
});

/** A node that loses some attempts, before or after the command took effect. */
function unreliable(machine: StateMachine, results: ('ok' | 'refused' | 'lost before' | 'lost after')[]) {
  return {
    propose: (command: Uint8Array): Promise<Uint8Array> => {
      const result = results.shift() ?? 'ok';
      if (result === 'refused') return Promise.reject(new NoLeaderError('No leader.'));
      const answer = result === 'lost before' ? null : machine.apply(command);
      if (result === 'ok' && answer !== null) return Promise.resolve(answer);
      return Promise.reject(new OutcomeUnknownError('Lost.'));
    },
  };
}

describe('a client with a session', () => {
  it('repeats a command until its response arrives, and it takes effect once (thesis §6.3)', async () => {
    const counter = new Counter();
    const node = unreliable(new SessionMachine(counter), ['ok', 'lost before', 'lost after', 'ok']);
    const session = await openSession(node);

    const answers = [
      textOf(await session.propose(bytesOf('x'))),
      textOf(await session.propose(bytesOf('x'))),
    ];

    expect([answers, counter.count]).toEqual([['1', '2'], 2]);
  });

  it('learns whether a command may have taken effect when its session has expired (thesis §6.3)', async () => {
    const machine = new SessionMachine(new Counter());
    const once = new ClientSession(unreliable(machine, []), 7).propose(bytesOf('x'));
    const twice = new ClientSession(unreliable(machine, ['lost before']), 7).propose(bytesOf('x'));

    await expect(once).rejects.toMatchObject({ name: 'SessionExpiredError', outcome: 'refused' });
    await expect(twice).rejects.toMatchObject({ name: 'SessionExpiredError', outcome: 'unknown' });
  });

  it('continues prepared calls after any failures, and each takes effect once (thesis §6.3)', async () => {
    const anyResults = fc.array(fc.constantFrom('ok', 'refused', 'lost before', 'lost after'), {
      maxLength: 30,
    });
    await fc.assert(
      fc.asyncProperty(anyResults, async (results) => {
        const counter = new Counter();
        const session = await openSession(unreliable(new SessionMachine(counter), ['ok', ...results]));
        const calls = Array.from({ length: 4 }, () => session.prepare(bytesOf('x')));
        const answers = new Set<string>();

        // Later calls are answered while earlier ones are interrupted.
        for (let round = 0; round <= results.length; round += 1)
          for (const each of calls) answers.add(await each.send().then(textOf, () => '1'));

        expect([[...answers].sort(), counter.count]).toEqual([['1', '2', '3', '4'], 4]);
      }),
    );
  });

  it('never says of a continued call that it was refused', async () => {
    const node = unreliable(new SessionMachine(new Counter()), ['ok', 'lost after', 'refused', 'refused']);
    const session = await openSession(node);
    const prepared = session.prepare(bytesOf('x'));

    await expect(prepared.send()).rejects.toMatchObject({ outcome: 'unknown' });
    await expect(prepared.send()).rejects.toMatchObject({ outcome: 'unknown' });
    await session.close();
    await expect(prepared.send()).rejects.toMatchObject({ name: 'SessionExpiredError', outcome: 'unknown' });
  });

  it('bounds the responses that servers keep for an interrupted call, until it is abandoned', async () => {
    const large = new Uint8Array(33 * 1024 * 1024);
    const machine = new SessionMachine({
      apply: ([size]) => large.subarray(0, size ? undefined : 0),
      query: () => large,
    });
    const session = await openSession(unreliable(machine, ['ok', 'lost after', 'refused']));
    const interrupted = session.prepare(Uint8Array.of(0));
    await interrupted.send().catch(() => null);
    for (let count = 0; count < 2; count += 1) await session.propose(Uint8Array.of(1));

    await expect(session.propose(Uint8Array.of(0))).rejects.toMatchObject({ name: 'QueueFullError' });
    interrupted.abandon();

    await expect(session.propose(Uint8Array.of(0))).resolves.toHaveLength(0);
    await expect(interrupted.send()).rejects.toThrow(/abandoned/);
  });

  it('cannot propose a string, which would arrive as zeros', async () => {
    const session = await openSession(unreliable(new SessionMachine(new Counter()), []));

    await expect(session.propose('milk' as never)).rejects.toMatchObject({ outcome: 'refused' });
  });

  it('gets an error that names openSession if it proposes without a session', async () => {
    const machine = new SessionMachine(new Counter());
    const cluster = new NodeCluster(1, { stateMachine: machine });
    await cluster.start();
    await cluster.elect('n1');
    const before = cluster.node('n1').status().lastLogIndex;

    await expect(cluster.node('n1').propose(bytesOf('x'))).rejects.toMatchObject({
      name: 'InvalidOptionsError',
      outcome: 'refused',
      message: expect.stringContaining('openSession(node)'),
    });
    await cluster.settle();
    expect(cluster.node('n1').status().lastLogIndex).toBe(before);
    await cluster.stop();
  });

  it('is told to try again if opening its session times out', async () => {
    const node = { propose: () => Promise.reject(new RequestTimeoutError('Do not retry it.', 'unknown')) };

    await expect(openSession(node)).rejects.toMatchObject({
      name: 'RequestTimeoutError',
      outcome: 'unknown',
      message: expect.stringMatching(/^Cannot open a session.* Try again/),
    });
  });

  it('gets an error if the machine has no sessions', async () => {
    const node = { propose: () => Promise.resolve(bytesOf('an answer of another kind')) };

    await expect(openSession(node)).rejects.toThrow(NoSessionsError);
  });
});

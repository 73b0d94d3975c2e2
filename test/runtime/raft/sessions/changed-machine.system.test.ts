/** A program starts on its old data with another kind of state machine, or with an incomplete one. */

import { readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import type { NodeProblem } from '../../../../runtime/raft/node-problem.ts';
import type { RaftNodeOptions } from '../../../../runtime/raft/raft-node-options.ts';
import { openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import { encodeCommand } from '../../../../runtime/raft/sessions/envelope.ts';
import { SessionMachine } from '../../../../runtime/raft/sessions/session-machine.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';
import { freePortRun } from '../../../../runtime/server/command-line/start/cluster-ports.ts';
import { KeyValueMachine } from '../../../../runtime/store/key-value-machine.ts';
import { newDirectory } from '../../../setup/new-directory.ts';
import { quickEnvironment, skipIdleTime } from '../../node/system/quick-environment.ts';
import { bytesOf, NodeCluster, textOf } from '../node-cluster.ts';

skipIdleTime();

/** Accepts any command and any snapshot, so it cannot notice a mistake itself. */
function recorder() {
  let state: number[] = [];
  return {
    apply: (command) => bytesOf(String(state.push(...command))),
    query: () => bytesOf(state.join()),
    snapshot() {
      const pieces = [Uint8Array.from(state)];
      return { next: () => pieces.pop() ?? null, close() {} };
    },
    restore() {
      const restored: number[] = [];
      const finish = () => {
        state = restored;
      };
      return { write: (piece) => void restored.push(...piece), finish, abandon() {} };
    },
  } satisfies StateMachine;
}

/** Also a valid command of a SessionMachine, which would cut off its first byte. */
const ambiguous = Uint8Array.of(0, 7);

const kinds = {
  plain: { machine: recorder, write: (node: RaftNode) => node.propose(ambiguous) },
  sessions: {
    machine: () => new SessionMachine(recorder()),
    write: async (node: RaftNode) => (await openSession(node)).propose(ambiguous),
  },
  'fewer sessions': { machine: () => new SessionMachine(recorder(), { maxSessions: 1 }) },
  'two wrappers': { machine: () => new SessionMachine(new SessionMachine(recorder())) },
  none: { machine: () => undefined, write: (node: RaftNode) => openMap(node, 'prices').set('pear', 3) },
};

async function directory() {
  const dataDir = newDirectory();
  const peers = { n1: `127.0.0.1:${await freePortRun(1)}` };
  const open = async (kind: keyof typeof kinds) => {
    const stateMachine = kinds[kind].machine();
    const node = await openNodeIn(quickEnvironment, {
      id: 'n1',
      dataDir,
      clusterToken: 'test',
      peers,
      ...(stateMachine && { stateMachine }),
    });
    onTestFinished(() => node.stop());
    return node;
  };
  const compact = async (node: RaftNode) => {
    node.trigger({ type: 'CompactionRequested' });
    await expect.poll(() => readdirSync(dataDir).some((name) => name.endsWith('.snapshot'))).toBe(true);
  };
  return { dataDir, open, compact };
}

describe('openNode', () => {
  it.each([
    ['plain', 'log', ['sessions', 'none']],
    ['plain', 'snapshot', ['sessions', 'none']],
    ['sessions', 'log', ['plain', 'fewer sessions', 'two wrappers', 'none']],
    ['sessions', 'snapshot', ['plain', 'fewer sessions', 'two wrappers', 'none']],
  ] as const)('with the data of %s in a %s refuses %j, and keeps the data', async (kind, place, others) => {
    const { open, compact } = await directory();
    const before = await open(kind);
    await kinds[kind].write(before);
    if (place === 'snapshot') await compact(before);
    await before.stop();

    for (const other of others) await expect(open(other)).rejects.toThrow(/the data was written for/);

    expect(textOf(await (await open(kind)).read(bytesOf('')))).toBe('0,7');
  });

  it('accepts any state machine while the log has only maps', async () => {
    const { open } = await directory();
    const before = await open('none');
    await kinds.none.write(before);
    await before.stop();

    for (const kind of ['plain', 'sessions', 'none'] as const) {
      const node = await open(kind);
      expect(await openMap(node, 'prices').get('pear')).toBe(3);
      await node.stop();
    }
  });

  it('does not give a new state machine the snapshot of a node without one', async () => {
    const { open, compact } = await directory();
    const before = await open('none');
    await kinds.none.write(before);
    await compact(before);
    await before.stop();

    await expect(open('plain')).rejects.toThrow(/single byte 0/);
  });

  it('stops before it misreads the sessions in a directory of an earlier version', async () => {
    const { dataDir, open } = await directory();
    const before = await open('sessions');
    await kinds.sessions.write(before);
    await before.stop();
    rmSync(join(dataDir, 'state-machine.json'));

    const unwrapped = await open('plain');
    await expect(unwrapped.read(bytesOf(''))).rejects.toThrow(/written for a SessionMachine/);
    await unwrapped.stop();

    expect(textOf(await (await open('sessions')).read(bytesOf('')))).toBe('0,7');
  });

  it('does not record a machine that it rejects in a directory of an earlier version', async () => {
    const { dataDir, open } = await directory();
    const before = await open('plain');
    await before.propose(Uint8Array.of(9));
    await before.stop();
    rmSync(join(dataDir, 'state-machine.json'));

    await expect(open('sessions')).rejects.toThrow(/written without one/);

    expect(textOf(await (await open('plain')).read(bytesOf('')))).toBe('9');
  });
});

async function startedWith(options: Partial<RaftNodeOptions>) {
  const problems: NodeProblem[] = [];
  const cluster = new NodeCluster(1, { onProblem: (problem) => problems.push(problem) });
  onTestFinished(() => cluster.stop());
  const restart = async (changed: Partial<RaftNodeOptions>) => {
    await cluster.nodes.get('n1')?.stop();
    await cluster.startNode('n1', changed);
    await cluster.elect('n1');
  };
  const propose = async (...commands: readonly Uint8Array[]) => {
    const answers = Promise.all(commands.map((command) => cluster.node('n1').propose(command)));
    await Promise.all([answers, cluster.settle()]);
  };
  await restart(options);
  return { cluster, problems, restart, propose };
}

const call = encodeCommand({
  kind: 'call',
  session: 1,
  sequence: 1,
  acknowledged: 0,
  payload: Uint8Array.of(5),
});

describe('a node with any storage', () => {
  it('starts again after a client has tried sessions on a machine without them', async () => {
    const { cluster, restart, propose } = await startedWith({ stateMachine: recorder() });
    await propose(encodeCommand({ kind: 'open' }), call, bytesOf('milk'));

    await restart({ stateMachine: recorder() });

    expect(cluster.failures).toEqual([]);
  });

  it('accepts a SessionMachine that a wrapper of the application hides', async () => {
    const { cluster, restart, propose } = await startedWith({ stateMachine: new SessionMachine(recorder()) });
    await propose(encodeCommand({ kind: 'open' }), call);
    const hidden = new SessionMachine(recorder());

    await restart({
      stateMachine: { apply: (command) => hidden.apply(command), query: (query) => hidden.query(query) },
    });

    expect([textOf(hidden.query(bytesOf(''))), cluster.failures]).toEqual(['5', []]);
  });

  it('rejects a command for which proposalError returns an error of another class', async () => {
    const proposalError = () => new Error('No milk.') as never;
    const { propose } = await startedWith({ stateMachine: { ...recorder(), proposalError } });

    const proposed = propose(bytesOf('milk'));

    await expect(proposed).rejects.toMatchObject({ message: 'No milk.', outcome: 'refused' });
  });

  it('says why a snapshot has no sessions, and does not advise deleting it', async () => {
    const { cluster, restart, propose } = await startedWith({ stateMachine: recorder() });
    await propose(bytesOf('milk'));
    cluster.node('n1').trigger({ type: 'CompactionRequested' });
    await cluster.settle();

    const started = restart({ stateMachine: new SessionMachine(recorder()) });

    await expect(started).rejects.toThrow(/keeps its state. If it was written without SessionMachine/);
  });

  it('reports an invalid command between those of sessions, and continues', async () => {
    const { cluster, problems, restart, propose } = await startedWith({ stateMachine: recorder() });
    await propose(bytesOf('milk'), bytesOf('tea'), encodeCommand({ kind: 'open' }), call);
    const machine = recorder();
    problems.length = 0;

    await restart({ stateMachine: new SessionMachine(machine) });

    expect(problems).toMatchObject([{ kind: 'commandSkipped', detail: expect.stringContaining('entry 2 ') }]);
    expect([textOf(machine.query()), cluster.failures]).toEqual(['5', []]);
  });

  it.each([
    ['a machine without sessions', recorder, call],
    ['the key-value store', () => new KeyValueMachine(), bytesOf('milk')],
    [
      'the key-value store with sessions',
      () => new SessionMachine(new KeyValueMachine()),
      encodeCommand({ kind: 'plain', payload: bytesOf('milk') }),
    ],
  ])('reports a command that %s does not understand', async (_, machine, command) => {
    const { problems, propose } = await startedWith({ stateMachine: machine() });

    await propose(command);

    expect(problems.map(({ kind }) => kind)).toContain('commandSkipped');
  });
});

describe.each([
  ['alone', (machine: StateMachine) => machine],
  ['in a SessionMachine', (machine: StateMachine) => new SessionMachine(machine)],
])('half of a feature, %s,', (_, wrap) => {
  const { snapshot, restore, ...basic } = recorder();

  it.each([
    ['no restore()', { ...basic, snapshot }, 1],
    ['no snapshot()', { ...basic, restore }, 1],
    ['no onVersion()', basic, 2],
  ])('is reported: %s', async (missing, machine, machineVersion) => {
    const { problems } = await startedWith({ stateMachine: wrap(machine), machineVersion });

    expect(problems).toMatchObject([
      { kind: 'incompleteStateMachine', detail: expect.stringContaining(missing) },
    ]);
  });

  it('is not reported for both halves, or none', async () => {
    const { problems, restart } = await startedWith({ stateMachine: wrap(basic) });

    await restart({ stateMachine: wrap({ ...recorder(), onVersion() {} }), machineVersion: 2 });

    expect(problems).toEqual([]);
  });
});

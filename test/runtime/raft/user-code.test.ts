/** State machines and callbacks that throw, return other values, or write into shared buffers. */

import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { NodeProblem } from '../../../runtime/raft/node-problem.ts';
import type { RaftNodeOptions } from '../../../runtime/raft/raft-node-options.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';

const servers = ['n1', 'n2', 'n3'];
let cluster: NodeCluster;
let problems: NodeProblem[];

beforeEach(() => {
  cluster = new NodeCluster(3);
  problems = [];
});

afterEach(() => cluster.stop());

/** Each server has its own state machine, and n1 leads. */
async function begin(
  machineOf: () => StateMachine,
  options: Partial<RaftNodeOptions> = {},
): Promise<StateMachine[]> {
  const machines = servers.map(machineOf);
  for (const [place, id] of servers.entries()) {
    const stateMachine = machines[place] as StateMachine;
    await cluster.startNode(id, { stateMachine, onProblem: (each) => problems.push(each), ...options });
  }
  await cluster.elect('n1');
  return machines;
}

const ended = <Result>(answer: Promise<Result>) =>
  answer.then(
    (result) => result,
    (error: Error) => error,
  );

async function propose(id: string, command: string): Promise<unknown> {
  const answer = ended(cluster.node(id).propose(bytesOf(command)));
  await cluster.advance(100);
  return answer;
}

async function read(id: string): Promise<unknown> {
  const answer = ended(cluster.node(id).read(bytesOf('?')));
  await cluster.advance(100);
  return answer;
}

/** Without types, as in plain JavaScript. */
const machineWith = (odd: Record<string, unknown>) => (): StateMachine => {
  const commands: string[] = [];
  const apply = (command: Uint8Array) => {
    commands.push(textOf(command));
    return bytesOf(String(commands.length));
  };
  return { apply, query: () => bytesOf(commands.join(' ')), ...odd } as StateMachine;
};

describe('an apply()', () => {
  it.each([undefined, null])(
    'that returns %s gives an answer without bytes, on every server',
    async (value) => {
      await begin(machineWith({ apply: () => value }));

      const answers = [await propose('n1', 'buy milk'), await propose('n2', 'buy bread')];

      expect(answers).toEqual([new Uint8Array(0), new Uint8Array(0)]);
      expect(cluster.failures).toEqual([]);
    },
  );

  it.each([
    ['a text', 'done'],
    ['a list', [1, 2]],
    ['a number', 7],
    ['other numbers', new Uint16Array(2)],
    ['a promise that resolves', Promise.resolve(bytesOf('done'))],
  ])('that returns %s took effect, and the client gets an error', async (_name, value) => {
    await begin(machineWith({ apply: () => value }));

    const answers = [await propose('n1', 'buy milk'), await propose('n2', 'buy bread')];

    const unusable = { name: 'UnusableAnswerError', outcome: 'unknown' };
    expect(answers).toMatchObject([unusable, unusable]);
    expect(cluster.node('n3').status().lastApplied).toBe(3);
    expect(cluster.failures).toEqual([]);
  });

  it('that is async and rejects stops nothing', async () => {
    await begin(machineWith({ apply: () => Promise.reject(new Error('too late')) }));

    expect(await propose('n1', 'buy milk')).toMatchObject({ name: 'UnusableAnswerError' });
    expect(cluster.failures).toEqual([]);
  });

  it('that throws stops each server before that entry, and corrected code continues there (§5.3)', async () => {
    let isCorrected = false;
    const machineOf = () => {
      const machine = machineWith({})();
      const apply = (command: Uint8Array) => {
        if (textOf(command) === 'buy \u001b[31mmilk' && !isCorrected) throw new TypeError('no shop');
        return machine.apply(command);
      };
      return { ...machine, apply };
    };
    await begin(machineOf);
    const answers = ['bread', 'buy \u001b[31mmilk', 'tea'].map((command) =>
      ended(cluster.node('n1').propose(bytesOf(command))),
    );
    await cluster.advance(5000);

    expect(await answers[0]).toEqual(bytesOf('1'));
    expect(await answers[1]).toMatchObject({ outcome: 'unknown' });
    expect(cluster.failures.length).toBeGreaterThanOrEqual(2);
    for (const { message, cause } of cluster.failures) {
      expect(message).toMatch(/entry 3, "buy \\u001b\[31mmilk" \(13 bytes\): TypeError: no shop/);
      expect(cause).toMatchObject({ name: 'CommandFailedError', index: 3, cause: new TypeError('no shop') });
    }

    isCorrected = true;
    await cluster.stop();
    await begin(machineOf);
    await cluster.advance(3000);
    for (const id of servers) expect(await read(id)).toEqual(bytesOf('bread buy \u001b[31mmilk tea'));
  });

  it('that writes into the command does not change it for other servers', async () => {
    const commands: string[][] = [];
    const machineOf = () => {
      const own: string[] = [];
      commands.push(own);
      const apply = (command: Uint8Array) => {
        own.push(textOf(command));
        new Uint8Array(command.buffer).fill(0);
      };
      return machineWith({ apply })();
    };
    await begin(machineOf);
    cluster.isLost = ({ to }) => to === 'n3';
    await propose('n1', 'buy milk');

    cluster.isLost = () => false;
    await cluster.advance(1000);

    expect(commands).toEqual([['buy milk'], ['buy milk'], ['buy milk']]);
  });

  it('may call the node: no command is applied twice, and a snapshot has complete commands (§7)', async () => {
    const journals: string[][] = [];
    const taken: string[] = [];
    const machineOf = (): StateMachine => {
      const own: string[] = [];
      journals.push(own);
      const apply = (command: Uint8Array) => {
        const text = textOf(command);
        const node = cluster.node('n1');
        if (text === 'first' && journals[0] === own) {
          node.trigger({ type: 'CompactionRequested' });
          node.trigger({ type: 'HeartbeatRequested' });
          void node.propose(bytesOf('second'));
        }
        own.push(text);
      };
      const snapshot = () => {
        taken.push(own.join(' '));
        return { next: () => null, close: () => {} };
      };
      return machineWith({ apply, snapshot, restore: () => null })();
    };
    await begin(machineOf);

    await propose('n1', 'first');
    await cluster.advance(100);

    expect(journals).toEqual([0, 1, 2].map(() => ['first', 'second']));
    expect(taken).toEqual(['first']);
    expect(cluster.node('n1').status().snapshotIndex).toBe(2);
  });

  it('may stop the node', async () => {
    const apply = vi.fn(() => void cluster.node('n1').stop());
    await begin(machineWith({ apply }));

    const answers = ['a', 'b'].map((command) => ended(cluster.node('n1').propose(bytesOf(command))));
    await cluster.settle();

    expect(await Promise.all(answers)).toMatchObject([{ outcome: 'unknown' }, { outcome: 'unknown' }]);
    expect(apply).toHaveBeenCalledTimes(1);
    expect(cluster.failures).toEqual([]);
  });
});

describe('a query()', () => {
  it.each([
    ['throws', () => Promise.reject(new Error('no table')), /no table/],
    ['returns a text', () => 'milk', /String/],
    ['is async', async () => bytesOf('milk'), /Promise/],
  ])('that %s fails alone', async (name, query, reason) => {
    const thrown = new Error('no table');
    let isOdd = true;
    const queryOf = () => {
      if (!isOdd) return bytesOf('fine');
      if (name === 'throws') throw thrown;
      return query();
    };
    await begin(machineWith({ query: queryOf }));

    const answers = [await read('n1'), await read('n2')];
    const local = ended(cluster.node('n3').readLocal(bytesOf('?')));

    const failed = { name: 'QueryFailedError', outcome: 'refused', message: expect.stringMatching(reason) };
    expect([...answers, await local]).toMatchObject([failed, failed, failed]);
    if (name === 'throws') expect(answers[1]).toMatchObject({ cause: thrown });
    isOdd = false;
    expect(await read('n1')).toEqual(bytesOf('fine'));
    expect(cluster.failures).toEqual([]);
  });

  it('that returns nothing gives an answer without bytes', async () => {
    await begin(machineWith({ query: () => undefined }));

    expect(await read('n2')).toEqual(new Uint8Array(0));
  });

  it('may stop the node', async () => {
    await begin(machineWith({ query: () => void cluster.node('n1').stop() }));

    expect(await read('n1')).toMatchObject({ name: 'NodeStoppedError' });
    expect(cluster.failures).toEqual([]);
  });
});

it('answers are correct if the machine reuses one buffer for all answers, and the caller one for all queries', async () => {
  const machineOf = () => {
    const buffer = bytesOf('?');
    let count = 0;
    const write = (text: string) => {
      buffer.set(bytesOf(text));
      return buffer;
    };
    const apply = () => {
      count += 1;
      return write(String(count));
    };
    return machineWith({ apply, query: (query: Uint8Array) => write(textOf(query)) })();
  };
  await begin(machineOf);

  const counts = ['a', 'b', 'c'].map((command) => cluster.node('n1').propose(bytesOf(command)));
  const question = bytesOf('?');
  const answers = ['x', 'y'].map((letter) => {
    question.set(bytesOf(letter));
    return cluster.node('n2').read(question);
  });
  await cluster.advance(100);

  expect((await Promise.all([...counts, ...answers])).map(textOf)).toEqual(['1', '2', '3', 'x', 'y']);
});

describe('a callback', () => {
  it.each([
    [
      'throws',
      () => {
        throw new Error('no pager');
      },
    ],
    ['rejects', () => Promise.reject(new Error('no pager'))],
  ])('that %s is reported, and the server continues', async (_name, callback) => {
    await begin(machineWith({}), { onLeader: callback as () => void });

    expect(await propose('n2', 'buy milk')).toEqual(bytesOf('1'));
    const failed = {
      kind: 'callbackFailed',
      detail: expect.stringMatching(/onLeader has thrown Error: no pager/),
    };
    expect(problems[0]).toMatchObject(failed);
  });

  it('that throws when the node fails, or when a problem is reported, has no other effect', async () => {
    const fail = vi.fn(() => {
      throw new Error('no pager');
    });
    await begin(machineWith({}), { onFailure: fail, onProblem: fail });

    cluster.storages.get('n1')?.fail(new Error('the platter is scratched'));
    await propose('n1', 'buy milk');
    await cluster.advance(2000);

    expect(fail).toHaveBeenCalledTimes(2);
    expect(await propose('n2', 'buy bread')).toBeInstanceOf(Uint8Array);
  });

  it('may stop the node that calls it', async () => {
    const onLeader = () => void cluster.node('n1').stop();
    await cluster.startNode('n1', { onLeader });
    for (const id of ['n2', 'n3']) await cluster.startNode(id);

    cluster.node('n1').trigger({ type: 'ElectionRequested' });
    await cluster.advance(2000);

    expect(() => cluster.node('n1').status()).toThrow(/was stopped/);
    expect(cluster.failures).toEqual([]);
  });
});

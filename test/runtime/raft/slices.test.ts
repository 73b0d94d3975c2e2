/** A state machine with slow commands and queries in slices: the server votes and answers meanwhile. */

import { afterEach, describe, expect, it } from 'vitest';
import { bytesOf, NodeCluster, textOf } from './node-cluster.ts';
import { SlicedJournal } from './sliced-journal.ts';

let cluster: NodeCluster;
let machine: SlicedJournal;

/** n1 leads and has the machine with slices. */
async function begin(size: number): Promise<void> {
  cluster = new NodeCluster(size, { compactionLimits: { keptEntries: 0 } });
  for (let number = 2; number <= size; number += 1) await cluster.startNode(`n${number}`);
  await startFirst();
  cluster.node('n1').trigger({ type: 'ElectionRequested' });
  await until(() => status().lastApplied === 1);
}

async function startFirst(): Promise<void> {
  machine = new SlicedJournal();
  await cluster.startNode('n1', { stateMachine: machine, clock: machine.clockFrom(cluster.clock) });
}

/** Runs turns of the event loop until the condition is true. */
async function until(isTrue: () => boolean): Promise<void> {
  for (let turn = 0; turn < 100 && !isTrue(); turn += 1) await pass();
  expect(isTrue()).toBe(true);
}

async function pass(): Promise<void> {
  machine.turn();
  await cluster.settle();
}

const status = () => cluster.node('n1').status();
const sliceCount = (text: string) => machine.calls.filter((call) => call === `slice of ${text}`).length;

/** The result of a request, or null without one. */
function outcomeOf(answer: Promise<Uint8Array>): { text: string | null } {
  const outcome: { text: string | null } = { text: null };
  answer.then(
    (bytes) => {
      outcome.text = textOf(bytes);
    },
    (error: Error) => {
      outcome.text = error.name;
    },
  );
  return outcome;
}

const propose = (text: string) => outcomeOf(cluster.node('n1').propose(bytesOf(text)));
const read = (text: string) => outcomeOf(cluster.node('n1').read(bytesOf(text)));

afterEach(async () => {
  await cluster.stop();
  expect(machine.complaints).toEqual([]);
});

describe('a command in slices', () => {
  it('lets other work run every few milliseconds, and later entries wait', async () => {
    await begin(1);

    const answers = ['first', 'big 20', 'last'].map(propose);
    const perTurn: number[] = [];
    await until(() => {
      perTurn.push(sliceCount('big 20') - perTurn.reduce((sum, count) => sum + count, 0));
      return answers[2]?.text !== null;
    });

    expect(Math.max(...perTurn)).toBe(3);
    expect(answers.map(({ text }) => text)).toEqual(['1', '2', '3']);
    expect(machine.commands).toEqual(['first', 'big 20', 'last']);
  });

  it('does not delay the responses to earlier commands', async () => {
    await begin(1);

    const [first, big] = [propose('first'), propose('big 20')];
    await until(() => first.text !== null);

    expect([first.text, big.text, sliceCount('big 20')]).toEqual(['1', null, 0]);
  });

  it('delays queries until it is finished, and then they see its effect', async () => {
    await begin(1);
    const big = propose('big 20');
    await until(() => sliceCount('big 20') > 0);

    const answers = [read('linear'), outcomeOf(cluster.node('n1').readLocal(bytesOf('local')))];
    await until(() => answers.every(({ text }) => text !== null));

    expect(big.text).toBe('1');
    expect(answers.map(({ text }) => text)).toEqual(['linear: big 20', 'local: big 20']);
  });

  it('delays a snapshot, which then has the index of its state (§7)', async () => {
    await begin(1);
    propose('first');
    const big = propose('big 20');
    propose('last');
    await until(() => sliceCount('big 20') > 0);

    cluster.node('n1').trigger({ type: 'CompactionRequested' });
    await until(() => status().snapshotIndex > 0);

    expect([status().snapshotIndex, big.text]).toEqual([4, '2']);
    await cluster.node('n1').stop();
    await startFirst();
    cluster.node('n1').trigger({ type: 'ElectionRequested' });
    await until(() => status().lastApplied === 5);
    expect(machine.commands).toEqual(['first', 'big 20', 'last']);
  });

  it('is abandoned when the node stops, and its outcome is unknown', async () => {
    await begin(1);
    const big = propose('big 20');
    await until(() => sliceCount('big 20') > 0);

    await cluster.node('n1').stop();
    await pass();

    expect(machine.calls.at(-1)).toBe('abandon big 20');
    expect([big.text, machine.commands]).toEqual(['OutcomeUnknownError', []]);
  });

  it('is abandoned when a snapshot replaces the state (§7)', async () => {
    await begin(3);
    cluster.node('n2').trigger({ type: 'ElectionRequested' });
    await until(() => status().leaderId === 'n2');
    const outcome = outcomeOf(cluster.node('n2').propose(bytesOf('big 1000000')));
    await until(() => outcome.text !== null);
    cluster.node('n2').trigger({ type: 'HeartbeatRequested' });
    await until(() => sliceCount('big 1000000') > 0);
    cluster.isolate('n1');
    for (let number = 1; number <= 9; number += 1) {
      const next = outcomeOf(cluster.node('n2').propose(bytesOf(String(number))));
      await until(() => next.text !== null);
    }
    cluster.node('n2').trigger({ type: 'CompactionRequested' });
    await until(() => cluster.node('n2').status().snapshotIndex > 0);

    cluster.isLost = () => false;
    await until(() => {
      cluster.clock.advance(100);
      return machine.commands.length > 0;
    });

    expect(outcome.text).toBe('1');
    expect(machine.calls.slice(-2)).toEqual(['abandon big 1000000', 'restore']);
    expect(machine.commands).toEqual(cluster.journal('n2'));
  });
});

describe('queries in slices', () => {
  it('share the time with each other and with commands, and each is answered once', async () => {
    await begin(1);
    propose('first');
    await until(() => machine.commands.length === 1);

    const answers = [read('big 30 a'), read('big 30 b'), read('small')];
    await until(() => sliceCount('big 30 a') > 0);
    const command = propose('second');
    const spent: number[] = [machine.spentMs];
    await until(() => {
      spent.push(machine.spentMs);
      return answers[0]?.text !== null;
    });

    expect(Math.max(...spent.slice(1).map((ms, turn) => ms - (spent[turn] as number)))).toBeLessThan(10);
    expect(sliceCount('big 30 b')).toBeGreaterThanOrEqual(29);
    await until(() => answers[1]?.text !== null);
    expect(answers.map(({ text }) => text)).toEqual(['big 30 a: first', 'big 30 b: first', 'small: first']);
    expect(command.text).toBe('2');
    expect(machine.calls.filter((call) => call.startsWith('query'))).toHaveLength(3);
  });

  it('are abandoned at their deadline', async () => {
    await begin(1);
    const answer = read('big 1000000');
    await until(() => sliceCount('big 1000000') > 0);

    cluster.clock.advance(6000);
    await until(() => machine.calls.at(-1) === 'abandon big 1000000');

    expect(answer.text).toBe('RequestTimeoutError');
    expect(status().openRequests).toBe(0);
  });

  it('are abandoned when the node stops', async () => {
    await begin(1);
    const answers = [read('big 50'), read('big 60')];
    await until(() => sliceCount('big 60') > 0);

    await cluster.node('n1').stop();
    await pass();

    expect(answers.map(({ text }) => text)).toEqual(['NodeStoppedError', 'NodeStoppedError']);
    expect(machine.calls.slice(-2).sort()).toEqual(['abandon big 50', 'abandon big 60']);
  });
});

describe('a request whose caller has given up', () => {
  it.each(['read', 'readLocal'] as const)('is abandoned before its next slice: %s', async (method) => {
    await begin(1);
    const cancel = new AbortController();
    const outcome = outcomeOf(cluster.node('n1')[method](bytesOf('big 50'), cancel.signal));
    await until(() => sliceCount('big 50') > 0);
    const slices = sliceCount('big 50');

    cancel.abort();
    await until(() => outcome.text !== null);

    expect([sliceCount('big 50'), machine.calls.at(-1)]).toEqual([slices, 'abandon big 50']);
  });

  it('is not proposed', async () => {
    await begin(1);
    const failed: unknown[] = [];
    const callbacks = {
      done: () => {},
      failed: (error: unknown) => failed.push(error),
      signal: AbortSignal.abort(),
    };

    cluster.node('n1').proposeFor(bytesOf('dropped'), callbacks);
    const later = propose('later');
    await until(() => later.text !== null);

    expect([machine.commands, failed]).toMatchObject([['later'], [{ outcome: 'refused' }]]);
  });
});

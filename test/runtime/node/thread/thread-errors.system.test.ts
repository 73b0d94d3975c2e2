/** Errors of a node in another thread, and of that thread. */

import { describe, expect, it } from 'vitest';
import {
  CommandFailedError,
  NodeStoppedError,
  OutcomeUnknownError,
  RaftError,
} from '../../../../runtime/base/errors.ts';
import { errorToSend, receivedError } from '../../../../runtime/node/base/sent-errors.ts';
import { StorageLockedError } from '../../../../runtime/raft/storage/storage-errors.ts';
import { eventually } from '../../../product/server/eventually.ts';
import { proposeText, readText, ThreadNodes } from './thread-nodes.ts';

describe('an error that is sent to another thread', () => {
  const sent = (error: unknown) => receivedError(structuredClone(errorToSend(error)));

  it('keeps its class, its fields and its causes', () => {
    const cause = Object.assign(new RangeError('no room'), { code: 'ENOSPC' });
    const error = new OutcomeUnknownError('Ask again.');
    const locked = new StorageLockedError('data/n1', 7);
    const failed = new NodeStoppedError('It has stopped.', { cause });

    expect(sent(error)).toBeInstanceOf(OutcomeUnknownError);
    expect(sent(error)).toMatchObject({
      name: 'OutcomeUnknownError',
      outcome: 'unknown',
      stack: error.stack,
    });
    expect(sent(locked)).toMatchObject({ path: 'data/n1', pid: 7, message: locked.message });
    expect((sent(failed) as Error).cause).toBeInstanceOf(RangeError);
    expect((sent(failed) as Error).cause).toMatchObject({ message: 'no room', code: 'ENOSPC' });
  });

  it('becomes the nearest known class if its own one is unknown', () => {
    class WrongOrderError extends RaftError {
      override readonly name = 'WrongOrderError';
      readonly repair = () => 'not sent';
    }

    const received = sent(new WrongOrderError('No such order.', { outcome: 'refused' }));

    expect(received).toBeInstanceOf(RaftError);
    expect(received).toMatchObject({ name: 'WrongOrderError', outcome: 'refused' });
    expect(received).not.toHaveProperty('repair');
  });

  it('may be any thrown value', () => {
    expect(sent('no paper')).toBe('no paper');
    expect(sent(() => 1)).toBe('() => 1');
  });
});

describe('a node whose state machine throws', () => {
  it('stops itself, and says why', async () => {
    const failures: NodeStoppedError[] = [];
    const cluster = await ThreadNodes.prepare('n1');
    const node = await cluster.open('n1', { onFailure: (reason) => failures.push(reason) });

    const refused = proposeText(node, 'refuse: no shop');

    await expect(refused).rejects.toBeInstanceOf(OutcomeUnknownError);
    await eventually('the failure is reported', () => failures.length > 0);
    const [reason] = failures as [NodeStoppedError];
    expect(reason).toBeInstanceOf(NodeStoppedError);
    expect(reason.cause).toBeInstanceOf(CommandFailedError);
    expect((reason.cause as Error).cause).toEqual(new TypeError('no shop'));
    await expect(readText(node)).rejects.toMatchObject({ name: 'NodeStoppedError', outcome: 'refused' });
  });
});

describe.each([
  ['throws outside of a call', 'fail later: no shop', /its thread failed: RangeError: no shop/],
  ['ends the thread', 'exit', /its thread failed: process\.exit\(\) was called/],
])('a state machine that %s', (_, command, text) => {
  it('stops the node, and leaves no call pending', async () => {
    const failures: NodeStoppedError[] = [];
    const cluster = await ThreadNodes.prepare('n1');
    const onFailure = (reason: NodeStoppedError) => void failures.push(reason);
    const node = await cluster.open('n1', { onFailure });
    const leading = node.whileLeading(({ signal }) => {
      return new Promise((resolve) => signal.addEventListener('abort', () => resolve(signal.reason)));
    });

    const calls = await Promise.allSettled([proposeText(node, command), leading]);
    await eventually('the failure is reported', () => failures.length > 0);

    const [proposal, job] = calls;
    expect(failures).toEqual([expect.objectContaining({ message: expect.stringMatching(text) })]);
    expect(job).toEqual({ status: 'rejected', reason: failures[0] });
    if (proposal.status === 'rejected') expect(proposal.reason).toMatchObject({ outcome: 'unknown' });
    await expect(node.status()).rejects.toMatchObject({ outcome: 'refused', cause: failures[0] });
    await node.close();
    expect(await readText(await cluster.open('n1', { stateMachine: echo }))).toBe('');
  });
});

const echo = new URL('data:text/javascript,export default { apply: (c) => c, query: (q) => q };');

/** What a member reports when a command or query has a bug. */

import { expect, it, onTestFinished, vi } from 'vitest';
import { openMachine } from '../../../../runtime/calls/machines/open-machine.ts';
import { defineMachine } from '../../../../runtime/member/machines/define-machine.ts';
import { warnOfProblem } from '../../../../runtime/node/transport/default-callbacks.ts';
import { MachineCluster } from './machine-cluster.ts';

class SoldOut extends RangeError {}

function faultyHelper(account?: Record<string, number>, field = 'cents') {
  return (account as Record<string, number>)[field];
}

const bank = defineMachine({
  name: 'bank',
  state: {},
  commands: {
    pay: (_state, field: string) => faultyHelper(undefined, field),
    decline() {
      const deep = JSON.parse(`${'['.repeat(99)}${']'.repeat(99)}`);
      const leftOut = { large: 'x'.repeat(4096), at: new Date(), deep, missing: undefined };
      throw Object.assign(new Error('declined'), { code: 402, ...leftOut, card: { last: ['4242'] } });
    },
    refuse(_state, hasClass: boolean) {
      throw hasClass ? new SoldOut('sold out') : new Error('sold out');
    },
  },
  queries: { balance: () => faultyHelper() },
});

async function openBank() {
  const cluster = await MachineCluster.open({ machines: [bank] });
  const failure = (call: Promise<unknown>) => cluster.until(call.catch((thrown) => thrown));
  return { cluster, failure, ...openMachine(cluster.node('n2'), bank) };
}

it('reports the stack of a bug in a command or query, and keeps it out of the log', async () => {
  const { cluster, failure, commands, queries } = await openBank();

  const error = await failure(commands.pay('cents'));
  await failure(queries.balance());

  const stack = expect.stringMatching(/^ +at faultyHelper .*bugs\.test\.ts/);
  expect(cluster.problems).toMatchObject([
    { kind: 'machineBug', detail: expect.stringContaining('command bank.pay has thrown TypeError'), stack },
    { kind: 'machineBug', detail: expect.stringContaining('query bank.balance has thrown TypeError'), stack },
  ]);
  // A follower's error is made from the entry.
  expect(error).toMatchObject({
    name: 'CommandRefusedError',
    kind: 'bug',
    code: undefined,
    issues: undefined,
  });
  expect(error).toHaveProperty('reason', "Cannot read properties of undefined (reading 'cents')");
});

it('reports a function once a minute', async () => {
  const { cluster, failure, commands } = await openBank();
  for (const field of ['a', 'b', 'c']) await failure(commands.pay(field));
  expect(cluster.problems).toHaveLength(1);

  await cluster.advance(60_000);
  await failure(commands.pay('d'));

  expect(cluster.problems).toHaveLength(2);
});

it('does not report a deliberate refusal', async () => {
  const { cluster, failure, commands } = await openBank();

  for (const hasClass of [false, true])
    expect(await failure(commands.refuse(hasClass))).toMatchObject({ kind: 'refused', reason: 'sold out' });

  expect(cluster.problems).toEqual([]);
});

it('gives the caller those fields of a deliberate refusal that are JSON and fit', async () => {
  const { failure, commands } = await openBank();

  const error = await failure(commands.decline());

  expect(error).toMatchObject({ kind: 'refused', code: undefined });
  expect(error).toHaveProperty('fields', { code: 402, card: { last: ['4242'] } });
});

it('prints the stack by default, without frames or escape sequences from stored text', async () => {
  const { cluster, failure, commands } = await openBank();
  const emitWarning = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => emitWarning.mockRestore());
  await failure(commands.pay('\u001b[2J\n    at forged'));

  for (const problem of cluster.problems) warnOfProblem(problem);

  expect(emitWarning).toHaveBeenCalledExactlyOnceWith(expect.stringContaining('\\u001b[2J\\n    at forged'), {
    type: 'RaftchartWarning',
    detail: expect.stringMatching(/^ +at faultyHelper /),
  });
});

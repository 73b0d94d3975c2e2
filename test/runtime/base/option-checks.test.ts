/** Options that do not exist, or have a wrong type: the error names the option that was probably meant. */

import { expect, it, onTestFinished } from 'vitest';
import { InvalidOptionsError } from '../../../runtime/base/errors.ts';
import { atLeast, validateOptions, withDefaults } from '../../../runtime/base/option-checks.ts';
import { openNode } from '../../../runtime/node/open/open-node.ts';
import { NodeCluster } from '../raft/node-cluster.ts';

const numbers = { options: { electionTimeoutMs: atLeast(1), heartbeatIntervalMs: atLeast(1) } };
const types = {
  stateMachine: 'object',
  isReadOnly: 'flag',
  timers: numbers,
  seeds: { options: { host: 'text' }, isList: true },
  joins: 'unlisted',
} as const;

const messageFor = (options: unknown) => {
  try {
    validateOptions('openIt', options, types);
    return null;
  } catch (thrown) {
    expect(thrown).toBeInstanceOf(InvalidOptionsError);
    return (thrown as Error).message;
  }
};

it.each<readonly [string, unknown, string]>([
  [
    'misspelled',
    { statemachine: {} },
    'option statemachine of openIt: it does not exist. Did you mean stateMachine?',
  ],
  [
    'one level too high',
    { electionTimeoutMs: 1 },
    'Did you mean timers.electionTimeoutMs? Write it as timers: { electionTimeoutMs: … }.',
  ],
  ['one level too high and misspelled', { electiontimeout: 1 }, 'Did you mean timers.electionTimeoutMs?'],
  [
    'one level too deep',
    { timers: { stateMachine: {} } },
    'option timers.stateMachine of openIt: it does not exist. Did you mean stateMachine, outside of timers?',
  ],
  ['misspelled inside of an object', { timers: { electionTimeout: 1 } }, 'Did you mean electionTimeoutMs?'],
  [
    'misspelled in an element of a list',
    { seeds: [{ hots: 'a' }] },
    'option seeds.hots of openIt: it does not exist. Did you mean host?',
  ],
  ['a part of a name', { machine: {} }, 'Did you mean stateMachine?'],
  ['short, and unlike every other one', { port: 1 }, 'The options are stateMachine'],
  ['unlike every other one', { flavour: 1 }, 'The options are stateMachine, isReadOnly, timers, seeds.'],
  ['deprecated, and misspelled', { jions: true }, 'The options are stateMachine'],
  ['a property of every object', { toString: 5 }, 'the option toString of openIt'],
])('rejects an option that is %s', (_, options, text) => {
  expect(messageFor(options)).toContain(text);
});

it('suggests the plural of a name before an option that contains it', async () => {
  await expect(openNode({ machine: [] } as never)).rejects.toThrow('Did you mean machines?');
});

it.each<readonly [unknown, string]>([
  [
    { isReadOnly: 'true' },
    'Cannot use "true" as isReadOnly of openIt: it must be true or false. Correct it, or leave it out.',
  ],
  [{ stateMachine: () => 1 }, 'Cannot use Function as stateMachine of openIt: it must be an object.'],
  [{ timers: 5 }, 'Cannot use 5 as timers: it is not an object of options.'],
  [
    { timers: { electionTimeoutMs: '400' } },
    'Cannot use "400" as timers.electionTimeoutMs: it must be a number of at least 1.',
  ],
  [{ timers: { electionTimeoutMs: Number.NaN } }, 'Cannot use NaN as timers.electionTimeoutMs'],
  [{ timers: { electionTimeoutMs: -1 } }, 'Cannot use -1 as timers.electionTimeoutMs'],
  [{ seeds: 'host' }, 'Cannot use "host" as seeds of openIt: it must be a list.'],
  [undefined, 'Cannot use undefined as the options of openIt'],
  ['shared', 'Cannot use "shared" as the options of openIt'],
])('rejects %j', (options, text) => {
  expect(messageFor(options)).toContain(text);
});

it('accepts options that are undefined, inherited, getters or symbols, and deprecated ones', () => {
  class Settings {
    readonly [Symbol.toStringTag] = 'Settings';
    readonly joins = true;
    readonly timers = undefined;
    get isReadOnly() {
      return true;
    }
    describe() {}
  }

  expect(messageFor(new Settings())).toBeNull();
  expect(messageFor(Object.assign(Object.create(null), { statemachine: undefined }))).toBeNull();
  expect(messageFor(Object.create({ isReadOnly: 5 }))).toContain('Cannot use 5 as isReadOnly');
});

it('accepts methods of an object in the options, if all options there are data', () => {
  const timers = { electionTimeoutMs: 1, describe: () => '' };

  expect(messageFor({ timers })).toBeNull();
  expect(messageFor({ onEnd: () => 1 })).toContain('The options are');
  expect(() => validateOptions('openIt', { onLeadr: () => 1 }, { onLeader: 'function' })).toThrow(
    /mean onLeader\?/,
  );
});

it('uses the default of an option that is undefined', () => {
  expect(withDefaults({ a: 1, b: 2 }, { a: undefined as never, b: 3 })).toEqual({ a: 1, b: 3 });
  expect(withDefaults({ a: 1 }, null)).toEqual({ a: 1 });
});

it('rejects where the function returns a promise', async () => {
  const cluster = new NodeCluster(1, { timers: { electionTimeoutMs: undefined } as never });
  onTestFinished(() => cluster.stop());
  await cluster.start();
  const node = cluster.node('n1');
  const job = () => 1;

  const calls = [
    openNode({ electionTimeoutMs: 1000 } as never),
    node.whileLeading(job, { maxBlocked: 900 } as never),
    node.locks.request('a', { steal: true } as never, job),
    node.close({ timeoutMs: '5' } as never),
    node.reconfigure([{ kind: 'addVoter', id: 'n2', adress: 'n2:1' } as never]),
  ];

  const messages = (await Promise.allSettled(calls)).map((call) => String(Object(call).reason));
  expect(messages).toEqual([
    expect.stringContaining('Did you mean timers.electionTimeoutMs?'),
    expect.stringContaining('Did you mean maxBlockedMs?'),
    expect.stringContaining('The options are mode, ttlMs, signal, ifAvailable.'),
    expect.stringContaining('Cannot use "5" as close.timeoutMs'),
    expect.stringContaining('Did you mean address?'),
  ]);
});

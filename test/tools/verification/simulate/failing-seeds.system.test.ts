/**
 * Seeds on which the unedited product fails, each with its cause. A change of the runtime may give a seed
 * another run. So if one passes, find a new seed for its cause, unless that has been repaired.
 */

import { expect, it } from 'vitest';
import { runFlags } from './run-flags.ts';

const ADVICE =
  'If the cause is repaired, expect this seed to pass. Otherwise find another seed that shows it';

it.each([
  ['--slow --seed 5015', 'a lock expires while its member receives a snapshot', 'lock', /lost its lock/],
  [
    '--slow --seed 12045',
    'a lock expires while a new leader probes its member for 3 s, and then sends it a snapshot',
    'lock',
    /lost its lock/,
  ],
  [
    '--slow --seed 42059',
    'a lock expires while its member lags behind a new leader on a full link',
    'lock',
    /lost its lock/,
  ],
  [
    '--slow --seed 42014',
    'two groups elect at once on slow disks, and late votes cause three elections',
    'takeover',
    /No successor/,
  ],
  [
    '--slow --seed 12017',
    'a late vote causes a second election, and then the successor needs a voter that lacks a snapshot',
    'transfer',
    /No successor/,
  ],
  [
    '--slow --seed 12001',
    'all disks become slow at once, but only the leader stores an entry with a slow sync, so it transfers',
    'deposed',
    /lost its leader/,
  ],
  [
    '--tables --seed 20008',
    'a founder is removed before it has an entry, and its next start is reported as another history',
    'problem',
    /are not of one cluster/,
  ],
])('npm run simulate -- --runs 1 %s still fails: %s', async (flags, _cause, id, seen) => {
  const { failure } = await runFlags(flags);

  expect(failure, ADVICE).toMatchObject({ id, seen: expect.stringMatching(seen) });
});

it.each([
  ['--deploys --seed 2023', 'a founder is removed before the cluster has its id'],
  ['--tables --ticks 12000 --seed 10', 'a joining host learns the id before a founder does'],
])('npm run simulate -- --runs 1 %s reports no other history: %s', async (flags) => {
  expect((await runFlags(flags)).failure).toBeNull();
});

it('the status is current although a poll was lost while a host reconnected', async () => {
  expect((await runFlags('--groups --seed 42098')).failure).toBeNull();
});

it('the order of events is that of the calls, also if a pause has swapped two of them', async () => {
  expect((await runFlags('--actors --seed 42035')).failure).toBeNull();
});

it('a start that restores tables waits until a lack of file descriptors has ended', async () => {
  expect((await runFlags('--tables --restore --seed 12051')).failure).toBeNull();
});

it('the wait of a restored host does not return after a power failure', async () => {
  expect((await runFlags('--life --seed 6132')).failure).toBeNull();
});

it('restored actors finish, also those whose step an overloaded leader has refused', async () => {
  expect((await runFlags('--deploys --restore --seed 6006')).failure).toBeNull();
});

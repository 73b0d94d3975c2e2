/** Seeds that have found a fault. Until that is repaired, its seed is listed here as an expected failure. */

import { expect, it } from 'vitest';
import { runFlags } from './run-flags.ts';

it.each([
  ['--deploys --seed 2023', 'a founder is removed before the cluster has its id'],
  ['--tables --seed 20008', 'a founder is removed before it has an entry'],
  ['--tables --ticks 12000 --seed 10', 'a joining host learns the id before a founder does'],
])('npm run simulate -- --runs 1 %s reports no other history: %s', async (flags) => {
  expect((await runFlags(flags)).failure).toBeNull();
});

it('the status is current although a poll was lost while a host reconnected', async () => {
  expect((await runFlags('--groups --seed 42098')).failure).toBeNull();
});

it('the status does not vouch for a member that has connected while the others were asked', async () => {
  expect((await runFlags('--actors --seed 191026')).failure).toBeNull();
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

it('a client does not follow a drill on the machines of former members', async () => {
  expect((await runFlags('--histories --seed 140083')).failure).toBeNull();
});

it('a server that is forced recognizes a rival that opens its port between two probes', async () => {
  expect((await runFlags('--histories --seed 77')).failure).toBeNull();
});

it.each([
  [170083, 'a removed host no longer counts for a new group, although it still votes in the directory'],
  [170136, 'a group stays given up when a restored host founds another of its name'],
  [170161, 'a host that has lost a name tells the others before its program ends'],
  [170223, 'a deleted group does not stand in for a lost one of its name'],
])('--life --seed %i passes: %s', async (seed) => {
  expect((await runFlags(`--life --seed ${seed}`)).failure).toBeNull();
});

it('a first backup waits for a leader whose queue is full', async () => {
  expect((await runFlags('--deploys --restore --seed 170022')).failure).toBeNull();
});

/** Edits of Raft's charts that XState would follow, but a server would not, are refused at their line. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { regenerate } from '../../../tools/verification/bugs/regenerate.ts';

/** A file of spec/machines, a text in it, and its replacement. The refusal points to the first change. */
type Change = readonly [file: string, text: string, replacement: string];

const extraTimer = (delay: number): Change => ['server-setup', 'delays: {', `$& extraTimer: ${delay},`];
const newPeriod: Change = ['leader', 'after: {', "$& extraTimer: { target: 'supported', reenter: true },"];

const edits: Readonly<Record<string, readonly [Change, ...Change[]]>> = {
  "binds 'voteIsFree' to the rule 'termIsNewer'": [
    ['server-setup', '    voteIsFree,', 'voteIsFree: termIsNewer,'],
  ],
  "binds 'sendProbe' to the rule 'backOff'": [
    ['follower-progress.machine', '    sendProbe,', 'sendProbe: backOff,'],
  ],
  "binds 'abortJob' to other code": [['lock-request.machine', 'liftAction(abortJob)', '() => {}']],
  'the generator cannot follow it': [
    ['server-setup', 'Chart(followerProgressMachine', '$&.provide({ delays: { probeRetry: 1 } })'],
  ],
  'This code may change what XState runs': [
    [
      'server-setup',
      'export const raft',
      'followers.machine.implementations.guards.windowIsFull = () => true; $&',
    ],
  ],
  'raises an event other than the current one': [
    ['server-setup', '({ event }) => event', "({ event }) => event.term > 9 ? { type: 'DiskFreed' } : event"],
  ],
  'Only XState would use this context': [
    ['server.machine', 'bootServerState(input)', '({ ...$&, commitIndex: 1 })'],
  ],
  "The delay 20 of 'electionTimeout' has no effect": [
    ['server-setup', 'electionTimeout: 10', 'electionTimeout: 20'],
  ],
  "every 50 ms: 'extraTimer' is shorter, and restarts it": [newPeriod, extraTimer(6)],
  "'minimumElectionTimeout' expires first, and leaves 'leader.supported'": [newPeriod, extraTimer(9)],
  "'extraTimer' expires first, and leaves 'preCandidate'": [
    [
      'candidates',
      'after: { electionTimeout',
      "initial: 'a', states: { a: { after: { extraTimer: '#server.follower' } } }, $&",
    ],
    extraTimer(2),
  ],
  "The delay 99 of 'electionTimeout' has no effect": [
    ['follower-progress.machine', 'probeRetry: 3', '$&, electionTimeout: 99'],
  ],
  "a leader timeout of 5800 ms: 'extraTimer' expires first": [
    ['lock-request.machine', '  leaderTimeout: {', "extraTimer: '#lockRequest.ended', $&"],
    ['lock-request.machine', 'leaderTimeout: 1', '$&, extraTimer: 2'],
  ],
  'the runtime has no timers for the migration chart': [
    ['migration.machine', "entry: 'fenceTarget',", "$& after: { extraTimer: '#migration.failed' },"],
    ['migration.machine', 'guards: {', 'delays: { extraTimer: 4 }, $&'],
  ],
  "would not notice that a migration has ended in 'abandoned'": [
    ['migration.machine', "failed: { type: 'final' },", "$& abandoned: { type: 'final' },"],
    ['migration.machine', "TargetFenced: { target: 'copying' },", "$& StepFailed: '#migration.abandoned',"],
  ],
};

const pathOf = (file: string) => `spec/machines/${file}.ts`;
const read = (file: string) => readFileSync(join(repository, pathOf(file)), 'utf8');

it.each(Object.entries(edits))('refuses an edit: %s', async (problem, changes) => {
  mkdirSync(join(repository, '.cache'), { recursive: true });
  const folder = mkdtempSync(join(repository, '.cache', 'edit-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const texts: Record<string, string> = {};
  for (const [file, text, replacement] of changes)
    texts[pathOf(file)] = (texts[pathOf(file)] ?? read(file)).replace(text, replacement);

  const result = await regenerate(repository, texts, folder);

  const [[file, text]] = changes;
  const line = read(file).split(text)[0]?.split('\n').length;
  expect('refusal' in result ? result.refusal : 'accepted').toMatch(
    new RegExp(`${pathOf(file)}:${line}\n.*${problem}.*\n  Fix: `),
  );
});

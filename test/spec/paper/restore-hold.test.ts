/** After a restore, commands wait until the loss of one server can neither lose them nor stop the group. */

import { expect, test } from 'vitest';
import { holdsCommands } from '../../../spec/rules/restored-voters.ts';
import type { Configuration, LogIndex, Term } from '../../../spec/vocabulary.ts';
import { members } from './members.ts';
import { safety } from './safety-tag.ts';
import { follower, type Given, leader } from './server-fixture.ts';

const proposal = { type: 'ClientProposal', token: 1, commands: [Uint8Array.of(7)] } as const;
const restore = (plannedVoters: number, awaitsOtherGroups = false) =>
  ({ type: 'RestoreProgressed', plannedVoters, awaitsOtherGroups }) as const;

/** The members after the restored snapshot, which has n1 as its voter, and expects n2 and n3. */
function restored(configuration: Configuration = first): Given {
  const index = 1 as LogIndex;
  const snapshot = { lastIncludedIndex: index, lastIncludedTerm: 1 as Term, configuration: first, bytes: 1 };
  const change = { index: 2 as LogIndex, term: 2 as Term, command: new Uint8Array(0), configuration };
  return { snapshot, term: 3, log: [{ ...change, kind: 'configuration' }] };
}

const first = members('n1 + n2^ n3^');

test.each([leader, follower])(
  'a server refuses commands, and names no leader (thesis §4.4)',
  safety,
  (role) => {
    const server = role(restored()).step(restore(3)).step(proposal);

    expect(server.last.answers).toMatchObject([{ outcome: 'refused', reason: 'restoring', leaderId: null }]);
  },
);

test('a server keeps the restored snapshot meanwhile (thesis §4.4)', safety, () => {
  const server = leader(restored()).saved().step(restore(3));

  expect(server.step({ type: 'CompactionRequested' }).server.takingSnapshot).toBeNull();
  expect(server.step(restore(1)).step({ type: 'CompactionRequested' }).server.takingSnapshot).toBe(3);
});

test.each<[string, Given, ReturnType<typeof restore>, boolean]>([
  ['was not restored', restored(), restore(0), false],
  ['lacks planned voters', restored(), restore(3), true],
  ['has all planned voters', restored(), restore(1), false],
  ['can lose a voter', restored(members('n1 n2 n3')), restore(5), false],
  ['has removed the members that it expected', restored(members('n1')), restore(3), false],
  ['has taken a command', { ...restored(), log: [2] }, restore(3), false],
  ['depends on another group that lacks a majority', {}, restore(0, true), true],
])('whether a group that %s holds commands (thesis §4.4)', safety, (_, given, progress, expected) => {
  expect(holdsCommands(follower(given).step(progress).server)).toBe(expected);
});

import { describe, expect, test } from 'vitest';
import {
  refuseAppendEntriesRequest,
  refuseAppendEntriesResponse,
  refuseLogEntry,
  refusePreVoteRequest,
  refusePreVoteResponse,
  refuseRequestVoteRequest,
  refuseRequestVoteResponse,
} from '../../../spec/rules/well-formed-messages.ts';
import type { LogEntry } from '../../../spec/vocabulary.ts';
import {
  accepted,
  appendEntries,
  preVote,
  preVoteResponse,
  rejected,
  requestVote,
  requestVoteResponse,
} from './events.ts';
import { safety } from './safety-tag.ts';
import { entriesOf, entryOf } from './server-fixture.ts';

const lastTerm = Number.MAX_SAFE_INTEGER - 2;
const tooHigh = `Term ${lastTerm + 1} is too high: no further election would be possible.`;

describe.each([
  ['PreVoteRequest', (fields: object) => refusePreVoteRequest(preVote(fields))],
  ['RequestVoteRequest', (fields: object) => refuseRequestVoteRequest(requestVote(fields))],
] as const)('a %s', (_type, refuse) => {
  test('may have an empty log or a long one (§5.4.1)', () => {
    expect(refuse({ term: 1 })).toBe(null);
    expect(refuse({ term: 4, lastLogIndex: 9, lastLogTerm: 3 })).toBe(null);
    expect(refuse({ term: lastTerm })).toBe(null);
  });

  test('is sent by the candidate itself (§5.2)', () => {
    expect(refuse({ from: 'n2', candidateId: 'n3' })).toBe('n2 asks for votes for n3.');
  });

  test('has a newer term than the candidate’s log (§5.2)', () => {
    expect(refuse({ term: 3, lastLogIndex: 1, lastLogTerm: 3 })).toBe(
      'lastLogTerm 3 is not older than term 3.',
    );
    expect(refuse({ term: 0 })).toBe('lastLogTerm 0 is not older than term 0.');
  });

  test('has an index and a term, or neither (§5.4.1)', () => {
    expect(refuse({ term: 3, lastLogIndex: 1 })).toBe('lastLogIndex is 1 and lastLogTerm is 0.');
    expect(refuse({ term: 3, lastLogTerm: 1 })).toBe('lastLogIndex is 0 and lastLogTerm is 1.');
  });

  test('has a term that allows another election (§5.1)', () => {
    expect(refuse({ term: lastTerm + 1 })).toBe(tooHigh);
  });
});

test('a pre-vote is granted in a term from 1 on, and may be refused in any (thesis §9.6)', () => {
  expect(refusePreVoteResponse(preVoteResponse({ term: 0, voteGranted: true }))).toBe(
    'A vote is granted in term 0.',
  );
  expect(refusePreVoteResponse(preVoteResponse({ term: 0, voteGranted: false }))).toBe(null);
  expect(refusePreVoteResponse(preVoteResponse({ term: 1, voteGranted: true }))).toBe(null);
  expect(refusePreVoteResponse(preVoteResponse({ term: lastTerm + 1 }))).toBe(tooHigh);
});

test('a vote response has a term from 1 on (§5.1)', () => {
  expect(refuseRequestVoteResponse(requestVoteResponse({ term: 0 }))).toBe('A vote is answered in term 0.');
  expect(refuseRequestVoteResponse(requestVoteResponse({ term: 1 }))).toBe(null);
  expect(refuseRequestVoteResponse(requestVoteResponse({ term: lastTerm + 1 }))).toBe(tooHigh);
});

describe('AppendEntries', () => {
  const refuse = (fields: object) => refuseAppendEntriesRequest(appendEntries(fields));

  test('may have no entries, and may begin or continue a log (§5.3)', () => {
    expect(refuse({ term: 1 })).toBe(null);
    expect(refuse({ term: 2, entries: entriesOf([1, 1, 2]) })).toBe(null);
    expect(refuse({ term: 2, prevLogIndex: 3, prevLogTerm: 2, entries: entriesOf([2, 2], 3) })).toBe(null);
    expect(refuse({ term: lastTerm })).toBe(null);
  });

  test('is sent by a leader, whose term is at least 1 (§5.2)', () => {
    expect(refuse({ term: 0 })).toBe('A leader has term 0.');
    expect(refuse({ from: 'n2', leaderId: 'n3' })).toBe('n2 sent it with the leaderId n3.');
    expect(refuse({ term: lastTerm + 1 })).toBe(tooHigh);
  });

  test('has a previous index and term that the leader can have, or neither (§5.3)', () => {
    expect(refuse({ term: 2, prevLogIndex: 1, prevLogTerm: 3 })).toBe('prevLogTerm 3 is newer than term 2.');
    expect(refuse({ term: 2, prevLogIndex: 1 })).toBe('prevLogIndex is 1 and prevLogTerm is 0.');
    expect(refuse({ term: 2, prevLogTerm: 1 })).toBe('prevLogIndex is 0 and prevLogTerm is 1.');
  });

  test('has entries in order and without gaps (§5.3)', safety, () => {
    const after = { term: 5, prevLogIndex: 4, prevLogTerm: 2 };

    expect(refuse({ ...after, entries: [entryOf(6, 2)] })).toBe('Entry 6 is at the position of 5.');
    expect(refuse({ ...after, entries: [entryOf(5, 2), entryOf(7, 2)] })).toBe(
      'Entry 7 is at the position of 6.',
    );
  });

  test('has terms that never decrease, and are not newer than the leader’s (§5.3)', safety, () => {
    const after = { term: 5, prevLogIndex: 4, prevLogTerm: 3 };

    expect(refuse({ ...after, entries: [entryOf(5, 2)] })).toBe('Entry 5 has term 2, the one before it 3.');
    expect(refuse({ ...after, entries: entriesOf([4, 3], 4) })).toBe(
      'Entry 6 has term 3, the one before it 4.',
    );
    expect(refuse({ ...after, entries: entriesOf([4, 6], 4) })).toBe('An entry has term 6, its leader 5.');
  });
});

describe('a response to AppendEntries', () => {
  test('is a success with a matchIndex, or a rejection with a conflict (§5.3)', () => {
    expect(refuseAppendEntriesResponse(accepted({ matchIndex: 3 }))).toBe(null);
    expect(refuseAppendEntriesResponse(rejected({ conflictIndex: 3 }))).toBe(null);
    expect(refuseAppendEntriesResponse(rejected({ term: 2, conflictIndex: 3, conflictTerm: 2 }))).toBe(null);
    expect(refuseAppendEntriesResponse(rejected({ term: 2 }))).toBe(null);
  });

  test('has no conflict if it is a success (§5.3)', () => {
    const seen = 'A success names a conflict.';

    expect(refuseAppendEntriesResponse(accepted({ conflictIndex: 1 }))).toBe(seen);
    expect(refuseAppendEntriesResponse(accepted({ conflictTerm: 1 }))).toBe(seen);
  });

  test('has no matchIndex if it is a rejection (§5.3)', () => {
    expect(refuseAppendEntriesResponse(rejected({ matchIndex: 1 }))).toBe(
      'A rejection has the matchIndex 1.',
    );
  });

  test('has a conflict with an index, and a possible term (§5.3)', () => {
    expect(refuseAppendEntriesResponse(rejected({ conflictTerm: 1 }))).toBe(
      'conflictTerm 1 has no first index.',
    );
    expect(refuseAppendEntriesResponse(rejected({ term: 2, conflictIndex: 1, conflictTerm: 3 }))).toBe(
      'conflictTerm 3 is newer than term 2.',
    );
  });

  test('has a term from 1 on that allows another election (§5.1)', () => {
    expect(refuseAppendEntriesResponse(accepted({ term: 0 }))).toBe('AppendEntries is answered in term 0.');
    expect(refuseAppendEntriesResponse(accepted({ term: lastTerm + 1 }))).toBe(tooHigh);
  });
});

test('an entry has an index and a term from 1 on, and a noop has no content (§5.3)', () => {
  const entry = entryOf(1, 1);
  const noop: LogEntry = { ...entry, kind: 'noop' };

  expect(refuseLogEntry(entry)).toBe(null);
  expect(refuseLogEntry(entryOf(0, 1))).toBe('No entry has index 0.');
  expect(refuseLogEntry(entryOf(1, 0))).toBe('No entry has term 0.');
  expect(refuseLogEntry({ ...noop, command: Uint8Array.of(7) })).toBe('A noop entry has a command.');
  expect(refuseLogEntry({ ...noop, command: new Uint8Array(0) })).toBe(null);
  expect(refuseLogEntry({ ...entry, command: new Uint8Array(0) })).toBe(null);
});

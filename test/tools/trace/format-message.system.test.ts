import { expect, it } from 'vitest';
import { formatMessage } from '../../../tools/trace/format-message.ts';
import { requestVote } from '../../spec/paper/events.ts';

it('a field that an edit adds to a message is shown by its name', () => {
  const message = requestVote({ term: 2, lastLogIndex: 3, lastLogTerm: 1 });

  expect(formatMessage(message)).toBe('RequestVoteRequest term 2, last 3@1');
  const edited = { ...message, firstIndex: 5 };
  expect(formatMessage(edited)).toBe('RequestVoteRequest term 2, last 3@1, firstIndex 5');
});

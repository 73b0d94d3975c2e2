import { expect, test } from 'vitest';
import { formatChange } from '../../../../tools/verification/verify/differences/accepted-failures.ts';
import { describeFailure } from '../../../../tools/verification/verify/differences/describe-failure.ts';
import { appendEntries } from '../../../spec/paper/events.ts';
import { members } from '../../../spec/paper/members.ts';
import { entriesOf, follower, type ServerUnderTest } from '../../../spec/paper/server-fixture.ts';

const following = () => follower({ term: 2 }).step(appendEntries({ term: 2, entries: entriesOf([1, 2]) }));
const answers = ({ last }: ServerUnderTest) => last.answers;

/** What a reader is told if this expectation fails. */
function described(expectation: () => void): readonly string[] {
  try {
    expectation();
  } catch (error) {
    return describeFailure(error as Error).changes.map(formatChange);
  }
  throw new Error('The expectation holds.');
}

test('a failed expectation is described by the names of the protocol, the expected value and the actual one', () => {
  const server = following();
  const [early, late] = [server.server.commitIndex, server.server.role];

  const descriptions = [
    described(() => expect(server.server.currentTerm).toBe(3)),
    described(() => expect(server.server).toMatchObject({ role: 'leader', currentTerm: 2, leaderId: null })),
    described(() => expect(server.server.configuration).toEqual(members('n1 n2 + n3'))),
    described(() => expect(server.last.savedEntries).toEqual(entriesOf([1]))),
    described(() => expect(server.last.orders).toEqual(['send'])),
    described(() => expect(server.last.to('n2')).toMatchObject([{ success: false }])),
    described(() => expect([early, late]).toEqual([0, 'leader'])),
    described(() => expect(answers(server)).toHaveLength(1)),
  ];

  expect(descriptions).toEqual([
    ['currentTerm: 3 → 2'],
    ['role: leader → follower.hearing', 'leaderId: none → n2'],
    ['configuration: {n1 n2 + n3} → {n1 n2 n3}'],
    ['savedEntries: 1@1 → 1@1, 2@2'],
    ['effects: send → saveEntries, send'],
    ['messages to n2[0].success: false → true'],
    ['late: leader → follower.hearing'],
    ['answers: 1 → 0'],
  ]);
});

test('any other failure is described by its message', () => {
  const server = following();

  const descriptions = [
    described(() => expect(server.server.currentTerm).toBeGreaterThan(3)),
    described(() => expect(server.server.role).not.toBe('follower.hearing')),
    described(() => {
      throw new TypeError('The log is empty.');
    }),
  ];

  expect(descriptions).toEqual([
    ['currentTerm: expected 2 to be greater than 3'],
    ["role: expected 'follower.hearing' not to be 'follower.hearing'"],
    ['TypeError: The log is empty.'],
  ]);
});

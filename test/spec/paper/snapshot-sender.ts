/** A leader that sends its snapshot to n3, and the responses of n3. */

import type { InstallSnapshotRequest } from '../../../spec/messages.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { accepted, rejected, snapshotAnswer, snapshotMark } from './events.ts';
import { type Given, leader, type ServerUnderTest } from './server-fixture.ts';

/** Covers index 3, and has 25 bytes: pieces of 10, 10 and 5. */
export const mark = snapshotMark(3, 1);

/** A leader of term 2 whose log begins after index 3. Its noop has index 4 and is committed. */
export function compacted(given: Given = {}): ServerUnderTest {
  return leader({ term: 2, snapshot: mark, ...given })
    .saved()
    .step(accepted({ term: 2, matchIndex: 4 }));
}

/** n3 has no entries, and receives the snapshot. */
export function sending(given: Given = {}): ServerUnderTest {
  const leading = compacted(given);
  return leading.step(rejected({ from: 'n3', term: 2, prevLogIndex: 3, conflictIndex: 1 }));
}

export function pieces({ last }: ServerUnderTest, to = 'n3') {
  const requests = last
    .to(to)
    .filter((message): message is InstallSnapshotRequest => message.type === 'InstallSnapshotRequest');
  return requests.map(({ offset, done }, place) => [offset, last.pieceLengths[place], done]);
}

export const role = ({ server }: ServerUnderTest) => server.followers.get('n3' as NodeId)?.role;

export function asks(offset: number, fields = {}) {
  return snapshotAnswer({ from: 'n3', term: 2, lastIncludedIndex: 3, offset, ...fields });
}

/** The response to a heartbeat from a follower without any entry of the leader's log. */
export const hears = accepted({ from: 'n3', term: 2, prevLogIndex: 0, matchIndex: 0 });

export const installed = (fields = {}) => asks(25, { installed: true, ...fields });

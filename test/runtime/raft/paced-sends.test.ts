/** Messages with old entries are sent in slices, because the entries are read from the disk. */

import { expect, it } from 'vitest';
import { LogRecord } from '../../../generated/vocabulary.ts';
import {
  OrderedEffects,
  type OrderedEffectsDependencies,
} from '../../../runtime/raft/effects/ordered-effects.ts';
import { PacedSends } from '../../../runtime/raft/effects/paced-sends.ts';
import type { PeerMessage } from '../../../spec/messages.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { appendEntries } from '../../spec/paper/events.ts';
import { vote as ballot, entries, entry } from '../node/storage/entries.ts';
import { n2, n3, vote } from '../node/transport/messages.ts';

const disk = { read: () => new Uint8Array(), commandAt: () => new Uint8Array() };

/** A message whose entry is on the disk. */
function old(number: number): PeerMessage {
  const record = new LogRecord(entry(number, 1), new Uint8Array());
  record.keepSeal(disk, 0);
  return appendEntries({ entries: [record] });
}

/** Sending takes 2 ms for each message with entries. */
function paced(refuse: (message: PeerMessage) => void = () => undefined) {
  let nowMs = 0;
  const sent: [NodeId, PeerMessage][] = [];
  const deferred: (() => void)[] = [];
  const failures: unknown[] = [];
  const sends = new PacedSends({
    transport: {
      send: (to, message) => {
        refuse(message);
        if (message.type === 'AppendEntriesRequest') nowMs += 2;
        sent.push([to, message]);
      },
      flush: () => undefined,
    },
    clock: {
      nowMs: () => nowMs,
      defer: (task) => void deferred.push(task),
      startTimer: () => ({ cancel: () => undefined }),
    },
    onFailure: (cause) => void failures.push(cause),
  });
  return { sends, sent, failures, nextTurn: () => deferred.shift()?.(), isIdle: () => deferred.length === 0 };
}

it('a slow follower gets its messages in order and in slices, and the others do not wait', () => {
  const { sends, sent, nextTurn, isIdle } = paced();
  const late = [...[1, 2, 3, 4, 5, 6, 7].map(old), appendEntries({})];
  const quick = vote(n3, 9);

  for (const message of late) sends.send(n2, message);
  sends.send(n3, quick);
  sends.flush();

  expect(sent).toEqual([...late.slice(0, 3).map((message) => [n2, message]), [n3, quick]]);
  nextTurn();
  expect(sent).toHaveLength(7);
  nextTurn();
  expect(sent.filter(([to]) => to === n2).map(([, message]) => message)).toEqual(late);
  expect(isIdle()).toBe(true);
});

it('an express message does not wait for old entries', () => {
  const { sends, sent } = paced();
  const heartbeat = appendEntries({ isExpress: true });

  for (const message of [...[1, 2, 3, 4, 5].map(old), heartbeat]) sends.send(n2, message);

  expect(sent.slice(3)).toEqual([[n2, heartbeat]]);
});

it('new entries are sent at once, however long it takes', () => {
  const { sends, sent } = paced();
  for (let index = 1; index <= 9; index += 1) sends.send(n2, appendEntries({ entries: [entry(index, 1)] }));
  expect(sent).toHaveLength(9);
});

it('an entry that cannot be read later is reported, and nothing more is sent', () => {
  const broken = old(5);
  const { sends, sent, failures, nextTurn, isIdle } = paced((message) => {
    if (message === broken) throw new Error('unreadable');
  });
  for (const message of [old(1), old(2), old(3), old(4), broken, old(6)]) sends.send(n2, message);

  nextTurn();

  expect(failures).toEqual([new Error('unreadable')]);
  expect(sent).toHaveLength(4);
  expect(isIdle()).toBe(true);
});

it('queued messages are sent before a compaction deletes their entries', () => {
  let isCompacted = false;
  const { sends, sent, failures, nextTurn } = paced(() => {
    if (isCompacted) throw new Error('ENOENT');
  });
  const write = () => {
    isCompacted = true;
  };
  const effects = new OrderedEffects({
    transport: sends,
    storage: { write, hasRoom: () => true },
    handlers: { onSaved: () => undefined },
    image: { ...ballot(1, null), snapshot: null, log: entries(1, 10) },
  } as unknown as OrderedEffectsDependencies);
  const messages = [1, 2, 3, 4, 5, 6].map(old);
  for (const message of messages) sends.send(n2, message);

  effects.saveLogStart(entry(8, 1), true);
  effects.flush();
  nextTurn();

  expect(failures).toEqual([]);
  expect(sent.map(([, message]) => message)).toEqual(messages);
});

it('a stopped node sends nothing that still waits, because its disk is closed', () => {
  const { sends, sent, nextTurn, isIdle } = paced();
  for (const message of [1, 2, 3, 4, 5].map(old)) sends.send(n2, message);
  const before = sent.length;

  sends.stop();
  nextTurn();

  expect(sent).toHaveLength(before);
  expect(isIdle()).toBe(true);
});

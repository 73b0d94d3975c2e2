import { expect, it } from 'vitest';
import type {
  EntriesSaved,
  LogPosition,
  NodeId,
  ServerMessage,
  Term,
} from '../../../generated/vocabulary.ts';
import { assertionListeners } from '../../../runtime/base/assert.ts';
import { BrokenInvariantError } from '../../../runtime/base/errors.ts';
import { type EffectHandlers, OrderedEffects } from '../../../runtime/raft/effects/ordered-effects.ts';
import { OrderedSaves } from '../../../runtime/raft/effects/ordered-saves.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import type { SaveBatch } from '../../../runtime/raft/storage/storage.ts';
import type { Transport } from '../../../runtime/raft/transport/transport.ts';
import { entries, mark, vote } from '../node/storage/entries.ts';

const peer = 'n2' as NodeId;
const place = (index: number) => ({ index, term: 1 }) as LogPosition;
const matching = (matchIndex: number) =>
  ({ type: 'AppendEntriesResponse', success: true, matchIndex }) as ServerMessage;
const granting = { type: 'RequestVoteResponse', voteGranted: true } as ServerMessage;

const image = {
  ...vote(1, null),
  snapshot: { ...mark(8, 1), bytes: 0 },
  snapshotData: new Uint8Array(0),
  log: entries(1, 10),
};

/** A disk that has space again when its log is compacted. */
class SmallStorage extends MemoryStorage {
  override isFull = true;

  override write(batch: SaveBatch): Promise<void> | void {
    const written = super.write(batch);
    if (batch.logStart !== null) this.isFull = false;
    return written;
  }
}

function fullServer() {
  const storage = new SmallStorage({ image });
  const sent: ServerMessage[] = [];
  const saved: EntriesSaved[] = [];
  const looks: (() => void)[] = [];
  const failures: unknown[] = [];
  const handlers = {
    onSaved: (event: EntriesSaved) => void saved.push(event),
    retryLater: (look: () => void) => void looks.push(look),
    onDiskFull: () => undefined,
    onStorageFailure: (cause: unknown) => void failures.push(cause),
  } as unknown as EffectHandlers;
  const transport = {
    send: (_to: NodeId, message: ServerMessage) => void sent.push(message),
    flush: () => undefined,
  } as unknown as Transport;
  const idle = { stop: () => undefined, forget: () => undefined };
  const others = { snapshots: idle, applier: idle } as unknown as ConstructorParameters<
    typeof OrderedEffects
  >[0];
  const effects = new OrderedEffects({ ...others, storage, transport, handlers, image });
  return { storage, effects, sent, saved, failures, lookForRoom: () => looks.shift()?.() };
}

it('compacting the log frees the space for which entries wait (§7)', () => {
  const { storage, effects, saved, lookForRoom } = fullServer();
  effects.saveEntries(entries(11, 2));
  effects.flush();

  effects.saveLogStart(place(8), true);
  effects.flush();
  lookForRoom();

  expect(storage.crash().log.map(({ index }) => index)).toEqual([9, 10, 11, 12]);
  expect(saved.at(-1)).toMatchObject({ index: 12, term: 1, currentTerm: 1 });
});

it('on a full disk, a message is sent as soon as all that it acknowledges is durable, not before (Figure 2)', () => {
  const { storage, effects, sent, lookForRoom } = fullServer();
  effects.saveEntries(entries(11, 2));
  effects.send(peer, matching(12));
  effects.send(peer, matching(10));
  effects.flush();
  const answers = sent.splice(0);

  effects.saveTermAndVote(2 as Term, peer);
  effects.send(peer, granting);
  const early = sent.splice(0);
  effects.flush();
  lookForRoom();

  expect(answers).toEqual([matching(10)]);
  expect(early).toEqual([]);
  expect(sent).toEqual([granting]);
  expect(storage.crash()).toMatchObject({ currentTerm: 2, votedFor: peer, log: { length: 10 } });
});

it('on a full disk, a later term does not release the acknowledgement of unwritten entries (Figure 2)', () => {
  const { effects, sent, failures } = fullServer();
  effects.saveEntries(entries(11, 2));
  effects.send(peer, { ...matching(12), term: 1 as Term });

  effects.saveTermAndVote(2 as Term, null);
  effects.flush();

  expect(failures).toEqual([]);
  expect(sent).toEqual([]);
});

it('messages that depend on entries that wait for space are sent with them', () => {
  const { storage, effects, sent, lookForRoom } = fullServer();
  effects.saveEntries(entries(11, 2));
  effects.flush();

  effects.send(peer, matching(12));
  storage.isFull = false;
  lookForRoom();

  expect(sent).toEqual([matching(12)]);
  expect(storage.crash().log).toHaveLength(12);
});

it('entries that waited for space are confirmed in the current term (thesis §10.2.1)', () => {
  const { storage, effects, saved, lookForRoom } = fullServer();
  effects.saveEntries(entries(11, 2));
  effects.flush();
  effects.saveTermAndVote(2 as Term, null);
  effects.flush();

  storage.isFull = false;
  lookForRoom();

  expect(saved).toMatchObject([
    { index: 0, term: 0, currentTerm: 2 },
    { index: 12, term: 1, currentTerm: 2 },
  ]);
  expect(storage.crash()).toMatchObject({ currentTerm: 2, log: { length: 12 } });
});

it('a log start is written after the entries that it keeps, and entries after a log start that drops them (§7)', () => {
  const saves = new OrderedSaves(image);
  saves.saveEntries(entries(11, 2));
  saves.saveLogStart({ ...place(11), keepsRest: true });
  const { batch: ahead } = saves.nextWithoutSpace();

  saves.saveLogStart({ ...place(20), keepsRest: false });
  saves.hold(peer, matching(12));
  const { batch: later, held } = saves.nextWithoutSpace();

  expect([ahead.logStart, later.logStart, held]).toEqual([null, null, []]);
  expect(saves.next()).toMatchObject({ batch: { logStart: place(20), entries: [] }, saved: { index: 20 } });
  expect(saves.isEmpty).toBe(true);
});

it('a disk that fails between two writes stops the server, not its process', () => {
  const { storage, effects, failures, lookForRoom } = fullServer();
  const cause = new Error('EIO');
  effects.flush();
  storage.hasRoom = () => {
    throw cause;
  };

  lookForRoom();

  expect(failures).toEqual([cause]);
});

it('a response is still sent if a later leader shortens the log in the same write (§5.3)', () => {
  const { storage, effects, sent, failures } = fullServer();
  storage.isFull = false;
  const response = { ...matching(11), term: 1 as Term };
  effects.saveEntries(entries(11, 1));
  effects.send(peer, response);

  effects.saveTermAndVote(2 as Term, null);
  effects.saveEntries(entries(10, 1, { term: 2 }));
  effects.flush();

  expect({ sent, failures }).toEqual({ sent: [response], failures: [] });
});

it('a response that claims more than the disk has stops the server instead of being sent', () => {
  const { storage, effects, sent, failures } = fullServer();
  storage.isFull = false;
  // The setup of these tests would otherwise count the assertion as a failure.
  assertionListeners.clear();
  effects.saveEntries(entries(11, 1));
  effects.send(peer, { ...matching(12), term: 1 as Term });

  effects.flush();

  expect({ sent, failures }).toEqual({ sent: [], failures: [expect.any(BrokenInvariantError)] });
});

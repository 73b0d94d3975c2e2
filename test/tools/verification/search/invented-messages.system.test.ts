/** Invented messages have the fields that an edit has added. */

import { expect, it, onTestFinished } from 'vitest';
import { eventFields, type FieldType } from '../../../../generated/event-fields.ts';
import type { NodeId, ServerMessage } from '../../../../generated/vocabulary.ts';
import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { inventMessage } from '../../../../tools/verification/search/invented-messages.ts';
import { drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';

const [n1, n2] = ['n1', 'n2'] as [NodeId, NodeId];
const type = 'RequestVoteResponse';
const rejection = { type, sender: 1, index: 0, entryCount: 0, leaderCommit: 0 } as const;

function runWithField(field: FieldType): Run {
  const fields = eventFields[type] as Record<string, FieldType>;
  fields.zone = field;
  onTestFinished(() => void delete fields.zone);
  const { settings } = drawRound(new SeededRandom(1));
  return Run.start(settings, { core: generatedCore, effects: new RunEffects() });
}

it('a new field gets the value that its sender has last given it', () => {
  const run = runWithField({ kind: 'string' });
  for (const zone of ['east', 'west'])
    run.send(n1, { type, from: n2, term: 0, voteGranted: true, zone } as unknown as ServerMessage);

  const invented = inventMessage(run, n1, rejection);

  expect(invented?.message).toMatchObject({ term: 1, voteGranted: false, zone: 'west' });
});

it('no message is invented while the value of a new field is unknown', () => {
  expect(inventMessage(runWithField({ kind: 'string' }), n1, rejection)).toBeNull();
});

it('a message is invented without a new field that is optional', () => {
  const run = runWithField({ kind: 'optional', item: { kind: 'string' } });

  expect(inventMessage(run, n1, rejection)?.message).toMatchObject({ type, from: n2 });
});

it('a snapshot with the round of a later heartbeat has its wish for a lease too', () => {
  const configuration = { voters: [], oldVoters: [], learners: [], futureVoters: [], addresses: [] };
  const entry = { index: 1, term: 1, configuration };
  const live = {
    id: n2,
    role: 'leader',
    currentTerm: 1,
    commitIndex: 1,
    logStart: { index: 0 },
    log: [entry],
  };
  const request = { from: n2, term: 1, leaderId: n2, session: 1 };
  const sent = [
    { ...request, type: 'InstallSnapshotRequest', readRound: 0, leaseWish: 'no' },
    { ...request, type: 'AppendEntriesRequest', readRound: 1, leaseWish: 'yes' },
  ].map((message) => ({ to: n1, message }));
  const run = { servers: [undefined, { live }], sent, safety: { committed: [] } };

  const invented = inventMessage(run as never, n1, { ...rejection, type: 'snapshot' });

  expect(invented?.message).toMatchObject({ readRound: 1, leaseWish: 'yes' });
});

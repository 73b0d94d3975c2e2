/** The explorer checks reads against everything that was known to be committed when they arrived. */

import { expect, test } from 'vitest';
import type { LogIndex } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { Cluster } from '../../../../tools/verification/explore/cluster.ts';
import { explore } from '../../../../tools/verification/explore/explore-cluster.ts';
import {
  historyAfter,
  noHistory,
  staleRead,
} from '../../../../tools/verification/explore/history-variables.ts';
import type { LocalEvent, LocalState } from '../../../../tools/verification/explore/local-state.ts';
import { localStep } from '../../../../tools/verification/explore/local-step.ts';
import { presets } from '../../../../tools/verification/explore/presets.ts';

/** A leader that answers at once, without confirming its leadership. */
const answersAtOnce: ServerCore = {
  start: generatedCore.start,
  step: (server, event, effects) => {
    generatedCore.step(server, event, effects);
    const [read] = server.pendingReads;
    if (read === undefined) return;
    server.pendingReads = [];
    effects.answer({ outcome: 'readable', token: read.token, count: 1, index: read.readIndex });
  },
};

test('a read that a deposed leader answers by itself is stale, and found (thesis §6.4)', () => {
  const { counterexample } = explore({ ...presets.read.bounds, heartbeats: 0 }, { core: answersAtOnce });

  expect(counterexample?.violation).toMatchObject({ id: 'I15', name: 'reads are linearizable' });
});

test('a read that an edited server keeps elsewhere need not see later entries', () => {
  const keepsReads: ServerCore = {
    start: generatedCore.start,
    step: (server, event, effects) => {
      if (event.type !== 'ClientRead') generatedCore.step(server, event, effects);
    },
  };
  const [unstarted] = new Cluster(presets.read.bounds).unstarted() as [LocalState];
  const started = localStep(keepsReads, unstarted, { type: 'Restarted' }).after;
  const localEvent: LocalEvent = { type: 'ClientRead', token: 7, count: 1 };
  const step = { ...localStep(keepsReads, started, localEvent), localEvent };

  const asked = historyAfter({ ...noHistory, committed: [] }, step, started);
  const answer = { outcome: 'readable', token: 7, count: 1, index: 0 as LogIndex } as const;
  const committed = [{ entry: {}, in: 1, by: [] }] as unknown as typeof asked.committed;

  expect(staleRead({ ...asked, committed }, { ...step, answers: [answer] })).toBeNull();
  expect(staleRead({ ...noHistory, committed }, { ...step, answers: [answer] })).toContain(
    'entry 1 was committed before',
  );
});

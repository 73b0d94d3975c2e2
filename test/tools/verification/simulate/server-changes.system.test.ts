import { expect, it } from 'vitest';
import {
  bootServerState,
  type LogEntry,
  type LogIndex,
  type NodeId,
  type Term,
} from '../../../../generated/vocabulary.ts';
import type { ServerView, StepView } from '../../../../spec/properties/cluster-view.ts';
import { readsOf } from '../../../../spec/properties/invariant-reads.ts';
import { invariants } from '../../../../spec/properties/invariants.ts';
import { ALL_ASPECTS, aspect, ServerChanges } from '../../../../spec/properties/server-changes.ts';
import { simpleConfiguration } from '../../../../spec/rules/membership.ts';

const n1 = 'n1' as NodeId;
const quiet: StepView = { server: n1, event: 'EntriesSaved', sent: [], applied: [], touchedTimers: false };

/** Open to changes, as a live server is. */
function server() {
  const state = bootServerState({
    id: n1,
    configuration: simpleConfiguration([n1]),
    batchLimits: { maxBatchBytes: 1, maxBatchEntries: 1 },
    compactionLimits: { maxEntries: 1, maxBytes: 1, keptEntries: 0, pieceBytes: 1 },
    flowLimits: { maxInFlightMessages: 1, maxInFlightBytes: 1, maxUncommittedBytes: 1 },
    currentTerm: 1 as Term,
    votedFor: null,
    snapshot: null,
    log: [],
  });
  const { currentTerm, votedFor, snapshot, logStart, log } = state;
  const disk = { currentTerm, votedFor, snapshot, logStart, log, changes: 0 };
  return { running: true, role: 'follower.silent', state, disk };
}

function seen(own: ServerView): ServerChanges {
  const changes = new ServerChanges();
  changes.finishStep(changes.update(own, quiet, 0), 0, false);
  return changes;
}

it('every invariant has a list of the aspects that it reads', () => {
  const silent = invariants.filter(({ id }) => readsOf(id) === ALL_ASPECTS).map(({ id }) => id);

  expect(silent).toEqual([]);
  expect(readsOf('unknown')).toBe(ALL_ASPECTS);
});

it('the first step, and the one after a violation, report every aspect', () => {
  const own = server();
  const changes = new ServerChanges();

  expect(changes.update(own, quiet, 0)).toBe(ALL_ASPECTS);
  changes.reset();
  expect(changes.update(own, quiet, 0)).toBe(ALL_ASPECTS);
});

it('without a count of disk changes every step reports every aspect', () => {
  const { disk, ...rest } = server();
  const { changes, ...uncounted } = disk;
  const own: ServerView = { ...rest, disk: uncounted };

  expect(changes).toBe(0);
  expect(seen(own).update(own, quiet, 1)).toBe(ALL_ASPECTS);
});

type Own = ReturnType<typeof server>;
const entry = { index: 1, term: 1, kind: 'noop', configuration: null } as unknown as LogEntry;
const changes: readonly (readonly [name: keyof typeof aspect, change: (own: Own) => void])[] = [
  ['roleAndTerm', (own) => (own.running = false)],
  ['roleAndTerm', (own) => (own.role = 'candidate')],
  ['roleAndTerm', ({ state }) => (state.currentTerm = 2 as Term)],
  ['roleAndTerm', ({ state }) => (state.votedFor = n1)],
  ['roleAndTerm', ({ state }) => (state.leaderId = n1)],
  ['log', ({ state }) => state.log.push(entry)],
  ['log', ({ state }) => (state.logStart = { ...state.logStart })],
  ['indexes', ({ state }) => (state.commitIndex = 1 as LogIndex)],
  ['indexes', ({ state }) => (state.lastApplied = 1 as LogIndex)],
  ['indexes', ({ state }) => (state.durableIndex = 1 as LogIndex)],
  ['configurations', ({ state }) => (state.configuration = simpleConfiguration([]))],
  ['configurations', ({ state }) => state.configurations.push({ ...state.configurations[0] } as never)],
  ['snapshot', ({ state }) => (state.snapshot = {} as never)],
  ['leaderState', ({ state }) => (state.followers as Map<NodeId, never>).set(n1, {} as never)],
  ['disk', ({ disk }) => (disk.changes += 1)],
];

it.each(changes)('a change of %s is reported', (name, change) => {
  const own = server();
  const earlier = seen(own);

  change(own);

  const changed = earlier.update(own, quiet, 1);
  expect(changed & ~aspect.cluster).toBe(aspect[name] | aspect.alwaysChanged);
});

it('messages, applied entries and changes of other servers are reported', () => {
  const own = server();
  const busy: StepView = { ...quiet, event: 'PreVoteRequest', sent: [{} as never], applied: [entry] };

  const changed = seen(own).update(own, busy, 2);

  expect(changed).toBe(
    aspect.alwaysChanged |
      aspect.sentMessages |
      aspect.appliedEntries |
      aspect.preVoteRequest |
      aspect.cluster,
  );
});

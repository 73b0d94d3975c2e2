/**
 * Runs that are too long for the graphs. Each reaches a state in which some line of the generated code has an
 * effect that it has in no graph, as a mutant of that line has shown.
 */

import type { BootImage } from '../../../../spec/boot.ts';
import { lastLogIndex } from '../../../../spec/rules/log.ts';
import { simpleConfiguration } from '../../../../spec/rules/membership.ts';
import type { ServerState } from '../../../../spec/state.ts';
import type { LogIndex, NodeId, SnapshotMetadata, Term } from '../../../../spec/vocabulary.ts';
import { ChartOracle } from '../../../../tools/lib/chart/chart-oracle.ts';
import type { Edge } from '../../../../tools/paths/lockstep.ts';
import { allSaved, rejectionAt, successAt } from '../../../../tools/paths/server/basic-events.ts';
import { completed, type Draft } from '../../../../tools/paths/server/event-draft.ts';
import { entryAt, imageWith, roomyLimits, voters } from '../../../../tools/paths/server/images.ts';
import { beforeBoot, take, type WalkEvent } from '../../../../tools/paths/traced-chart.ts';
import { serverTable } from '../../../../tools/trace/server-chart.ts';

type Step = Draft | ((state: ServerState) => Draft);

const [n1, n2, n3] = voters(3) as [NodeId, NodeId, NodeId];
const configuration = simpleConfiguration([n1, n2, n3]);
const leases = { leaseLimits: { minimumElectionTimeoutMs: 10, clockDrift: 0.2 } };

const compacting = (maxEntries: number, keptEntries = 0) => ({
  compactionLimits: { maxEntries, maxBytes: 1000, keptEntries, pieceBytes: 2 },
});

function metadataAt(index: number, term: Term): SnapshotMetadata {
  return { lastIncludedIndex: index as LogIndex, lastIncludedTerm: term, configuration, bytes: 2 };
}

const election: readonly Step[] = [
  { type: 'ElectionRequested' },
  allSaved,
  ({ currentTerm }) => ({ type: 'RequestVoteResponse', from: n2, term: currentTerm, voteGranted: true }),
];
const proposal: Step = { type: 'ClientProposal', commands: [Uint8Array.of(7)] };
const allHeldBy = (peer: NodeId) => (state: ServerState) => successAt(state, peer, lastLogIndex(state));
const applied: Step = ({ applyingIndex }) => ({ type: 'EntriesApplied', index: applyingIndex });
/** n3 is left behind. */
const commit: readonly Step[] = [allSaved, allHeldBy(n2), applied];
const commitOnAll: readonly Step[] = [allHeldBy(n3), ...commit];
const ownSnapshot: readonly Step[] = [
  { type: 'CompactionRequested' },
  ({ lastApplied, currentTerm }) => ({
    type: 'SnapshotSaved',
    snapshot: metadataAt(lastApplied, currentTerm),
  }),
];
const retryTimeout: Step = { type: 'FollowerTimeout', id: n3, timer: 'probeRetry' };
const renewal: Step = { type: 'HeartbeatRequested', atMs: 1 };
const fullWindow: readonly Step[] = [...election, ...commitOnAll, proposal, proposal, ...commit];

const leadersSnapshot = metadataAt(5, 2 as Term);
const wholeSnapshot: Step = {
  type: 'InstallSnapshotRequest',
  from: n2,
  term: 2 as Term,
  snapshot: leadersSnapshot,
  offset: 0,
  data: new Uint8Array(2),
  done: true,
};
const installed: Step = { type: 'SnapshotSaved', snapshot: leadersSnapshot };

/** By its title, each run has the settings of the server at boot, and its steps. */
export const rareRuns: Readonly<Record<string, readonly [Partial<BootImage>, ...Step[]]>> = {
  'a leader renews its lease before and during a transfer': [
    leases,
    ...election,
    renewal,
    { type: 'TransferRequested', target: n2 },
    renewal,
  ],
  'a nominee with leases is asked to start another election': [
    { ...leases, currentTerm: 1 as Term, log: [entryAt(1, 1)] },
    { type: 'TimeoutNowRequest', from: n2, term: 1 as Term },
    { type: 'ElectionRequested' },
  ],
  'a deposed leader installs a snapshot over a proposal that it has not applied': [
    {},
    ...election,
    proposal,
    allSaved,
    allHeldBy(n2),
    wholeSnapshot,
    installed,
  ],
  'a server is elected while it saves the snapshot of its last leader': [
    {},
    wholeSnapshot,
    ...election,
    installed,
  ],
  'a leader is asked to drop the entries that it has kept': [
    compacting(100, 1),
    ...election,
    ...commit,
    ...ownSnapshot,
    ({ lastApplied }) => ({ type: 'CompactionRequested', dropThrough: lastApplied }),
  ],
  'the log is compacted while a probe is late': [{}, ...election, ...commit, retryTimeout, ...ownSnapshot],
  'the log is compacted while the window of a follower is full': [{}, ...fullWindow, ...ownSnapshot],
  'the log is compacted while entries in flight are late': [{}, ...fullWindow, retryTimeout, ...ownSnapshot],
  'one response commits an entry, and ends the transfer that has delayed a snapshot': [
    compacting(2),
    ...election,
    ...commit,
    ...ownSnapshot,
    (state) => rejectionAt(state, n3, 0, 1),
    proposal,
    proposal,
    ...commit,
    proposal,
    allSaved,
    allHeldBy(n3),
  ],
  'a snapshot is due when a leader has applied its own removal': [
    compacting(3),
    ...election,
    ...commitOnAll,
    { type: 'ReconfigurationRequested', changes: [{ kind: 'remove', id: n1, address: '' }] },
    ...commitOnAll,
    ...commitOnAll,
  ],
};

/** The steps of the chart on one of these runs. */
export function edgesOfRun([settings, ...steps]: (typeof rareRuns)[string]): readonly Edge<BootImage>[] {
  const oracle = new ChartOracle(serverTable.machine, serverTable.numberOf);
  const edges: Edge<BootImage>[] = [];
  const send = (event: WalkEvent<BootImage>) => {
    const before = edges.at(-1)?.after ?? beforeBoot;
    edges.push({ before, event, after: take(oracle, before, event) });
  };
  send({ type: 'Booted', image: imageWith({ configuration, flowLimits: roomyLimits, ...settings }) });
  for (const step of steps) {
    const state: ServerState = edges.at(-1)?.after.at?.context;
    const draft = typeof step === 'function' ? step(state) : step;
    const [event] = completed([draft], state);
    if (event === undefined)
      throw new Error(`The ${draft.type} of this run is malformed. Correct its fields.`);
    send(event);
  }
  return edges;
}

/** Rare runs of the unedited chart that the model must allow, and the paths that lead to rare runs. */

import { expect, it } from 'vitest';
import type { ServerEvent } from '../../../../generated/vocabulary.ts';
import { generatedCore as core } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { deriveCorePaths } from '../../../../tools/paths/server/core-paths.ts';
import { slowDisk, slowSnapshot } from '../../../../tools/verification/search/actions.ts';
import { Run } from '../../../../tools/verification/search/cluster-run.ts';
import { followPath } from '../../../../tools/verification/search/follow-path.ts';
import { LemmaChecker } from '../../../../tools/verification/search/lemma-checker.ts';
import { deliver } from '../../../../tools/verification/search/phases.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { nameOfBranch, searchedBranches } from '../../../../tools/verification/search/searched-branches.ts';
import { play } from '../../../spec/scenarios/play.ts';

const limits = {
  batchLimits: { maxBatchBytes: 100, maxBatchEntries: 10 },
  flowLimits: { maxInFlightMessages: 10, maxInFlightBytes: 100, maxUncommittedBytes: 100 },
  compactionLimits: { maxEntries: 100, maxBytes: 100, keptEntries: 0, pieceBytes: 6 },
};
const election = { type: 'ElectionRequested' } as const;
const proposal = { type: 'ClientProposal', token: 0, commands: [Uint8Array.of(1)] } as const;
const snapshotForN2 = {
  kind: 'invention',
  type: 'snapshot',
  server: 1,
  index: 9,
  entryCount: 0,
  leaderCommit: 0,
} as const;

/** Five servers, of which n1 leads. */
function newCluster() {
  const observer = new LemmaChecker();
  const run = Run.start(
    { size: 5, voters: 5, clockRates: [], limits },
    { core, effects: new RunEffects(), observer },
  );
  /** Then delivers the messages whose receiver and type match, and loses the others. */
  const give = (server: number, event: ServerEvent, delivered: RegExp) => {
    const next = () => run.messages.findIndex(({ to, message }) => delivered.test(`${to} ${message.type}`));
    run.take({ kind: 'event', server, event });
    while (next() >= 0) deliver(run, next());
    run.take({ kind: 'loss' });
  };
  give(0, election, /./);
  return { run, observer, give };
}

it('a leader may learn a commit from a snapshot that it received as a follower', () => {
  const { run, observer, give } = newCluster();
  run.take({ kind: 'crash', server: 1, keptCount: 0, keepsSnapshot: false });
  run.take({ kind: 'slow', server: 1, parts: slowSnapshot });
  run.take({ ...snapshotForN2, sender: 0 });
  give(1, election, /RequestVote/);

  run.take({ kind: 'work', server: 1 });

  expect(run.servers[1]?.live).toMatchObject({ leaderId: 'n2', commitIndex: 1 });
  expect(observer.brokenLemma).toBeNull();
});

it('a snapshot of a later term may replace an entry before its acknowledgement leaves', () => {
  const { run, observer, give } = newCluster();
  run.take({ kind: 'slow', server: 1, parts: slowDisk });
  give(0, proposal, /n2/);
  give(2, election, /n[345]/);
  run.take({ ...snapshotForN2, sender: 2 });

  run.take({ kind: 'work', server: 1 });

  expect(run.servers[1]?.live.logStart).toEqual({ index: 2, term: 2 });
  expect(run.messages[0]?.message).toMatchObject({ term: 1, matchIndex: 2 });
  expect(observer.brokenLemma).toBeNull();
});

it('a deposed leader may commit a joint configuration that its successor has committed before', () => {
  const change = ['cluster n1 n2 n3', 'elect n1', 'settle', 'reconfigure n1 remove n1', 'saved n1'];
  const takeover = ['pause n1', 'settle', 'elect n2', 'settle', 'resume n1', 'settle'];

  expect(play([...change, ...takeover].join('\n'), 'a.scenario.txt')).not.toContain('violates');
});

it('a removed server may win an election and step down in one step', () => {
  const script = `cluster n1 n2 n3 keeping 0
elect n1
settle
reconfigure n1 remove n3
settle
reconfigure n1 addLearner n3
saved n1
deliver n1->n3
deliver n3->n1
cut n3->n1
settle
crash n3
restart n3
heal
snapshot n1
snapshotted n1
deliver n1->n3 InstallSnapshotRequest
crash n1
restart n1
timeout n2 minimumElectionTimeout
timeout n3 minimumElectionTimeout
timeout n3 electionTimeout
snapshotted n3
settle`;

  const transcript = play(script, 'a.scenario.txt');

  expect(transcript).toContain('n3 writes 5@2 noop');
  expect(transcript).not.toContain('violates');
});

it('a path of the model-based tests leads a server of a cluster to its rare transition', () => {
  const goal = searchedBranches
    .map(nameOfBranch)
    .indexOf('follower, after electionTimeout, if isStillApplying');
  const reachesGoal = (seed: number) => {
    const { run, give } = newCluster();
    give(0, proposal, /./);
    followPath(run, new SeededRandom(seed), deriveCorePaths().get(goal) ?? []);
    return run.context.effects.branches.includes(goal);
  };

  expect([...Array(100).keys()].some(reachesGoal)).toBe(true);
});

it('a server whose snapshot has outlived its term halts for a deposed leader, as the manual says', () => {
  const script = `cluster S1 S2 S3 S4 S5
elect S1
settle

# As in Figure 8: only S2 gets 2@1, and S5 wins term 2 and writes 2@2, which nobody gets.
partition S1 S2 | S3 S4 S5
propose S1 "a"
settle
crash S1
elect S5
saved S5
deliver S5->* RequestVoteRequest
saved S3 S4
deliver *->S5 RequestVoteResponse
saved S5
heal
partition S1 S3 S4 | S2 | S5

# S1 wins term 3, and commits 2@1 with 3@3.
restart S1
elect S1
settle
elect S1
settle
expect S1 leader term 3 commit 3

# S2 hears of that. Its snapshot through 2@1 becomes durable before term 3 does, and then it loses power.
heal
partition S1 S2 S3 S4 | S5
heartbeat S1
deliver S1->S2
snapshot S2
snapshotted S2
crash S2 losing unsynced
restart S2

# S5 has not noticed term 3.
heal
unreachable S5 S2
heartbeat S5
deliver S5->S2`;

  expect(play(script, 'a.scenario.txt')).toContain('S2 halts: CommittedEntryContradicted');
});

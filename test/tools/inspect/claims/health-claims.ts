/** Polls a simulation as the Health view polls a cluster, and compares its verdicts with the truth. */

import type { NodeId } from '../../../../spec/vocabulary.ts';
import { otherProblems, verdictOn } from '../../../../tools/inspect/health/health-summary.ts';
import { type HealthSample, REFUSED } from '../../../../tools/inspect/health/sample.ts';
import { Sampler } from '../../../../tools/inspect/health/sampler.ts';
import type { MemberResponse, NoResponse } from '../../../../tools/lib/members/ask-server.ts';
import type { ClusterStatus } from '../../../../tools/lib/members/cluster-status.ts';
import { ClusterWatcher } from '../../../../tools/lib/members/cluster-watcher.ts';
import { metricsIn } from '../../../../tools/lib/members/metrics-text.ts';
import { type Claim, check, checkText, type Truth } from './truth.ts';

/** The time between two polls, in the simulation and for Health. The simulation's timers are shorter. */
export const POLL_MS = { simulated: 200, real: 2000 } as const;
/** An unanswered entry makes a member count as lagging after this many polls at the latest. */
const LAG_POLLS = 4;

export class PolledHealth {
  readonly #watcher: ClusterWatcher;
  readonly #sampler = new Sampler();
  readonly #samples: HealthSample[] = [];
  /** The truth at each poll. */
  readonly #truths: Truth[] = [];
  #responses = new Map<string, MemberResponse>();

  constructor(ids: readonly string[]) {
    this.#watcher = new ClusterWatcher({
      endpoints: ids,
      areGuessed: false,
      nowMs: () => this.#truths.length * POLL_MS.real,
      fetchStatus: async (id) => {
        const response = responseOf(this.#truths.at(-1) as Truth, id);
        if ('memberId' in response) this.#responses.set(id, response);
        return response;
      },
    });
  }

  /** The first poll must reach a server. */
  async check(truth: Truth): Promise<void> {
    this.#truths.push(truth);
    this.#responses = new Map();
    const status = (await this.#watcher.poll()) as ClusterStatus;
    const poll = { status, responses: this.#responses, isStoreFull: false, certificates: new Map() };
    this.#samples.push(this.#sampler.take(poll));
    const { severity, headline, more, help } = verdictOn(this.#samples, status.timeMs);
    const claims = this.#claims(truth);
    checkText('Health', [headline, more, ...otherProblems(this.#samples)].join(' '), claims);
    check((severity === 'well') === headline.includes('is healthy'), `"${headline}" is ${severity}`);
    if (help?.toDo.startsWith('A majority is running'))
      check(truth.awake.length >= truth.majority, help.toDo);
  }

  #claims(truth: Truth): readonly Claim[] {
    const { ids, awake, running, majority } = truth;
    const termOf = (id: string) => truth.state(id).currentTerm;
    const leader = truth
      .inRole('leader')
      .find((id) => awake.includes(id) && awake.every((one) => termOf(one) <= termOf(id)));
    const follows = (id: string, whom: string | undefined) =>
      awake.includes(id) && truth.state(id).leaderId === whom;
    // Members that have lacked one of the leader's entries for these polls.
    const lagsSince = (polls: number, whom: string) => (id: string) => {
      const { log, logStart } = (this.#truths.at(-polls) ?? (this.#truths[0] as Truth)).state(whom);
      return (
        (truth.state(whom).followers.get(id as NodeId)?.matchIndex ?? Infinity) < logStart.index + log.length
      );
    };
    // Only the leader knows the lag, so it must have responded to these polls.
    const hasLed = (id: string) =>
      this.#truths
        .slice(-LAG_POLLS)
        .every(
          (one) =>
            one.awake.includes(id) &&
            one.state(id).role.startsWith('leader') &&
            one.state(id).currentTerm === termOf(id),
        );
    const isHealthy = () =>
      leader !== undefined &&
      ids.every((id) => follows(id, leader)) &&
      !(hasLed(leader) && ids.some(lagsSince(LAG_POLLS, leader)));
    const each = (fits: (id: string, whom: string) => boolean) => (names: string, whom: string) =>
      names.split(/, | and /).every((id) => fits(id, whom));
    const mostFollowers = Math.max(...ids.map((whom) => ids.filter((id) => follows(id, whom)).length));
    return [
      [/The cluster is healthy(?: again)?\./, isHealthy],
      [
        /(\w+) leads\.|The leader changed [^:]*: (\w+) leads now\./,
        (one, other) => (one ?? other) === leader,
      ],
      [
        /The cluster tolerates (\d) (?:more )?failures?\./,
        (count) => mostFollowers - Number(count) >= majority,
      ],
      [/No leader[^:]*: (?:all writes fail|writes wait for an election)\./, () => leader === undefined],
      [/No majority[^:]*: all writes fail\./, () => running.length < majority],
      [/No member has responded[^.]*\./, () => awake.length === 0],
      [/([^.]*) (?:is|are|has been|have been) down[^.]*\./, each((id) => !awake.includes(id))],
      [/([^.]*) did not respond to the last poll\./, each((id) => !awake.includes(id))],
      [
        /([^.]*) (?:is|are) out of contact with the leader, (\w+)\./,
        each((id, whom) => awake.includes(id) && !follows(id, whom)),
      ],
      [
        /([^.]*) (?:is|are) not keeping up with the leader, (\w+)\./,
        each((id, whom) => !follows(id, whom) || lagsSince(2, whom)(id)),
      ],
      [/If another member fails, all writes fail\./, () => mostFollowers >= majority],
      [/The others are no majority, so all writes may fail\.|The highlighted values[^.]*\./, () => true],
    ];
  }
}

function responseOf(truth: Truth, id: string): MemberResponse | NoResponse {
  if (!truth.awake.includes(id))
    return { reason: truth.running.includes(id) ? 'no answer within 1.5 s' : REFUSED };
  const { role, leaderId, currentTerm, commitIndex, lastApplied, logStart, log, followers } = truth.state(id);
  const metrics = [
    `raftchart_role{role="${role.split('.')[0]}",state="${role}"} 1`,
    `raftchart_last_log_index ${logStart.index + log.length}`,
    ...[...followers].flatMap(([member, { role: progress, matchIndex }]) => [
      `raftchart_follower_progress{member="${member}",progress="${progress}"} 1`,
      `raftchart_follower_match_index{member="${member}"} ${matchIndex}`,
    ]),
  ];
  return {
    clusterId: 'cluster',
    memberId: id,
    leaderId,
    term: currentTerm,
    commitIndex,
    lastApplied,
    members: truth.ids.map((name) => ({ id: name, name, clientUrls: [name], isLearner: false })),
    metrics: metricsIn(metrics.join('\n')),
  };
}

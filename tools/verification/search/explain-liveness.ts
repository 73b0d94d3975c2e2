/**
 * Explains a liveness violation: which servers campaign once the faults have ended, and why they fail to lead
 * or commit.
 */

import { lastIndexOf } from '../../../spec/properties/cluster-view.ts';
import type { ObservedStep, Run, RunContext } from './cluster-run.ts';
import { livenessViolationOf } from './fair-run.ts';
import { type Finding, repeatActions } from './finding.ts';
import { membersIn } from './run-notes.ts';
import { leads } from './safety-checker.ts';
import { searchedBranches } from './searched-branches.ts';

interface Answer {
  readonly voter: string;
  readonly isGranted: boolean;
  /** The transition that produced the response. */
  readonly because: string;
}

interface Election {
  readonly candidate: string;
  term: number;
  readonly answers: Answer[];
  isWon: boolean;
}

/** Returns one line for each server's last election, and one for each server's final state. */
export function explainLivenessViolation(
  finding: Finding,
  context: Omit<RunContext, 'observer'>,
): readonly string[] {
  const elections = new ElectionObserver(context.effects.branches);
  const run = repeatActions(finding, { ...context, observer: elections });
  elections.isWatching = true;
  livenessViolationOf(run);
  // A server that was never a member can neither vote nor lead.
  const members = run.servers.filter(({ live }) => live.configuration.voters.length > 0);
  const ids = new Set<string>(members.map(({ live }) => live.id));
  const last = [...elections.last.values()].filter(({ candidate }) => ids.has(candidate));
  const states = members.map((one) => (run.isUp(one.live.id) ? textOfServer(one) : `${one.live.id}: down`));
  return [...last.map(textOfElection), ...states];
}

class ElectionObserver {
  /** The last election of each candidate. */
  readonly last = new Map<string, Election>();
  isWatching = false;
  readonly #branches: readonly number[];
  #seenBranches = 0;

  constructor(branches: readonly number[]) {
    this.#branches = branches;
  }

  stepped(_run: Run, { server: { live }, event, sent }: ObservedStep): void {
    const branch = searchedBranches[this.#branches[this.#seenBranches] ?? -1];
    this.#seenBranches = this.#branches.length;
    if (!this.isWatching || event === null) return;
    if (event.type === 'Timeout' && event.timer === 'electionTimeout' && !live.role.startsWith('follower')) {
      this.last.delete(live.id);
      this.last.set(live.id, { candidate: live.id, term: live.currentTerm, answers: [], isWon: false });
    }
    for (const { to, message } of sent) {
      if (!('voteGranted' in message)) continue;
      const [voter, isGranted] = [live.id, message.voteGranted];
      const because =
        branch === undefined ? '' : [...(branch.guard ? [branch.guard] : []), ...branch.actions].join(', ');
      this.last.get(to)?.answers.push({ voter, isGranted, because });
    }
    const own = this.last.get(live.id);
    if (own === undefined) return;
    own.term = Math.max(own.term, live.currentTerm);
    own.isWon ||= leads(live);
  }

  crashed(): void {}
}

function textOfElection({ candidate, term, answers, isWon }: Election): string {
  const granting = new Set(answers.filter(({ isGranted }) => isGranted).map(({ voter }) => voter));
  const refusals = new Map(
    answers.filter(({ isGranted }) => !isGranted).map((one) => [one.voter, one.because]),
  );
  const refused = [...refusals].map(([voter, because]) => `${voter} refuses (${because})`);
  const granted = granting.size === 0 ? [] : [`${[...granting].join(' and ')} would vote for it`];
  const votes = [...granted, ...refused].join('; ') || 'no server answers';
  return `${candidate} wants to lead in term ${term}: ${votes}${isWon ? '. It leads' : ''}.`;
}

function textOfServer({ live }: Run['servers'][number]): string {
  const { id, role, currentTerm, commitIndex, log, logStart, followers, configuration } = live;
  const terms = [
    ...(logStart.index > 0 ? [`..${logStart.index}@${logStart.term}`] : []),
    ...log.map(({ term }) => term),
  ];
  const copies = leads(live)
    ? [
        `it knows that ${[...followers.values()].map((one) => `${one.id} has ${one.matchIndex}`).join(', ')} of ${lastIndexOf(live)} entries`,
      ]
    : [];
  return [
    `${id}: ${role}, term ${currentTerm}, terms of its log [${terms.join(' ')}], commits ${commitIndex}`,
    membersIn(configuration),
    ...copies,
  ].join('; ');
}

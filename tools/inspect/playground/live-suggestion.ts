/** The captions for a live cluster. They lead a newcomer to put a value, kill the leader, and see why. */

import type { RunHistory } from '../run/run-history.ts';
import type { RunEvent } from '../run/what-happened.ts';
import type { Situation } from './situation.ts';
import { suggestionFor } from './suggestion.ts';

const fault = / is (killed|stopped|paused|cut off)/;

export function liveSuggestion(now: Situation, run: RunHistory, moment: number): string {
  const { leader, reached, quorum } = now;
  if (leader === null || reached.length < quorum)
    return suggestionFor(now, { isNewLeader: false, isMinority: false }, true).text;
  const change = run.leaderChanges.findLast(({ result }) => result !== null && result.moment <= moment);
  const put = run.requests.findLast(
    ({ kind, outcome, respondedIn }) => kind === 'put' && outcome === 'done' && Number(respondedIn) <= moment,
  );
  if (change?.result && fault.test(change.cause.text) && change.result.moment > (put?.arrivedIn ?? -1))
    return `${change.cause.text.replace(' is ', ' was ')}, and ${change.result.server} won the election that followed. Why?`;
  const next =
    reached.length > quorum ? `Now kill the leader, ${leader}.` : 'One more failure would leave no majority.';
  return put === undefined
    ? `${leader} leads, because a majority has voted for it, and sends heartbeats to stay leader. Press Put to write a value.`
    : `${put.text} is committed, because a majority of the servers has stored it. ${next}`;
}

/** The rule behind each step of an election, by the step's description. @paper §5.2 @thesis §9.6 */
const rules: readonly (readonly [RegExp, string])[] = [
  [fault, 'The others no longer hear from it.'],
  [/ restarts| is (started|resumed)| reports that /, 'It takes part again.'],
  [/ asks for pre-votes$/, 'It begins a new term only if a majority would vote for it.'],
  [/ would vote for /, 'It hears no leader either, and its own log is not newer.'],
  [/ asks for votes /, 'It is now a candidate in a new term. Its own vote counts once it is on disk.'],
  [/ votes for /, 'A server has one vote per term, for a candidate whose log is not older than its own.'],
  [/ refuses its | ignores the request /, 'A candidate needs a majority, not every vote.'],
  [/ leads term /, 'A majority has voted for it, so no other server can win this term.'],
];

/** The steps of the last election up to this moment, each with its caption. Empty if the run has none. */
export function electionSteps(run: RunHistory, moment: number): readonly RunEvent[] {
  const change = run.leaderChanges.findLast(({ since }) => since <= moment);
  if (change?.result == null) return [];
  return run.eventsBetween(change.since, change.result.moment, 'step').flatMap((event) => {
    const rule = rules.find(([pattern]) => pattern.test(event.text))?.[1];
    return rule === undefined ? [] : [{ ...event, text: `${event.text}. ${rule}` }];
  });
}

/**
 * The captions of the opening simulation: what is happening now, and what to try next. They lead a newcomer
 * from the first election to a loss of quorum, and then to the tour about Figure 8.
 */

import { listOf } from '../run/words/step.ts';
import type { Situation } from './situation.ts';

export interface Suggestion {
  readonly text: string;
  /** The server that the user should act on, which is highlighted. */
  readonly server?: string | undefined;
  /** The tour that answers the question in the text. */
  readonly tour?: string;
}

/** What the user has seen in this run. */
export interface Seen {
  /** A second leader was elected. */
  readonly isNewLeader: boolean;
  /** No majority was connected. */
  readonly isMinority: boolean;
}

export function suggestionFor(now: Situation, seen: Seen, isPlaying: boolean): Suggestion {
  const { leader, reached, quorum, isMajorityConnected } = now;
  if (leader !== null && reached.length >= quorum) return whileLed(now, leader, seen);
  if (leader !== null) return { text: withoutQuorum(now, leader) };
  if (!isMajorityConnected && now.lastLeader !== null) return withoutMajority(now);
  const text = withoutLeader(now, seen);
  return { text: isPlaying ? text : `${text} Press play.` };
}

function whileLed({ reached, quorum }: Situation, leader: string, seen: Seen): Suggestion {
  if (seen.isMinority)
    return {
      text: `${leader} leads. Its first entry commits the older ones with it: replication alone does not commit an entry of an old term.`,
      tour: 'figure-8',
    };
  const fact = `because a majority has voted for it.`;
  if (!seen.isNewLeader)
    return {
      text: `${leader} leads, ${fact} Kill it, and the others elect a new leader.`,
      server: leader,
    };
  const surplus = reached.filter((id) => id !== leader).slice(0, reached.length - quorum + 1);
  return {
    text: `${leader} leads now, ${fact} Kill ${listOf(surplus)}, and see whether the rest can still commit.`,
    server: surplus[0],
  };
}

function withoutQuorum({ servers, reached, isMajorityConnected }: Situation, leader: string): string {
  const others = reached.filter((id) => id !== leader);
  const fact = `${leader} reaches ${others.length === 0 ? 'no other server' : `only ${listOf(others)}`}`;
  if (isMajorityConnected) return `${fact}, so it cannot commit. The others elect a new leader.`;
  const minority = `${share(reached, servers)} are not a majority`;
  return `${fact}: ${minority}, so it cannot commit. No other server reaches a majority either.`;
}

function withoutMajority({ servers, running, isAnyLinkCut }: Situation): Suggestion {
  if (isAnyLinkCut)
    return {
      text: 'No majority is connected, so no server can lead, and nothing is committed. Select a server, and reconnect it.',
    };
  const [stopped] = servers.filter((id) => !running.includes(id));
  if (running.length === 0)
    return { text: `No server is running. Start or resume ${stopped}.`, server: stopped };
  const left = capitalized(`${share(running, servers)} servers`);
  return {
    text: `${left} ${running.length === 1 ? 'is not a majority: it' : 'are not a majority: they'} can neither elect a leader nor commit. Start or resume ${stopped}.`,
    server: stopped,
  };
}

function withoutLeader({ servers, lastLeader, running, isAnyLinkCut }: Situation, seen: Seen): string {
  if (lastLeader === null) return 'These servers keep the same log. A majority of them elects a leader.';
  if (isAnyLinkCut) return 'Servers that hear no leader elect a new one.';
  if (seen.isMinority)
    return `${capitalized(share(running, servers))} servers are a majority, and can elect a leader again.`;
  return running.includes(lastLeader)
    ? 'After an election timeout without a leader, the servers elect a new one.'
    : `${lastLeader} has stopped. Without its heartbeats, the others elect a new leader.`;
}

/** A suggestion on display, and the state of the cluster when it appeared. */
export interface ShownSuggestion {
  readonly suggestion: Suggestion;
  readonly situation: Situation;
  readonly sinceMs: number;
}

/**
 * The suggestion to display now. A caption stays long enough to be read while the cluster moves on, unless
 * the user has changed the cluster or the leader has changed.
 */
export function nextSuggestion(
  before: ShownSuggestion | undefined,
  next: Omit<ShownSuggestion, 'sinceMs'>,
  nowMs: number,
): ShownSuggestion {
  if (before === undefined || isClearChange(before.situation, next.situation))
    return { ...next, sinceMs: nowMs };
  if (before.suggestion.text === next.suggestion.text) return before;
  return nowMs - before.sinceMs < readingMs(before.suggestion.text) ? before : { ...next, sinceMs: nowMs };
}

export const readingMs = (text: string) => 1000 + 250 * text.split(' ').length;

/**
 * True if the caption must be replaced at once: the user has stopped, started or disconnected a server, which
 * never happens by itself, or the leader has changed.
 */
function isClearChange(before: Situation, now: Situation): boolean {
  if (before.running.join() !== now.running.join() || before.isAnyLinkCut !== now.isAnyLinkCut) return true;
  if (before.leader === null || now.leader === null) return false;
  return before.leader !== now.leader || before.reached.join() !== now.reached.join();
}

const numbers = ['no', 'one', 'two', 'three', 'four', 'five'];

/** 'two of five' */
const share = (some: readonly string[], all: readonly string[]) =>
  `${numbers[some.length] ?? some.length} of ${numbers[all.length] ?? all.length}`;

const capitalized = (text: string) => `${text[0]?.toUpperCase()}${text.slice(1)}`;

/** The facts about a step of a Raft server from which its description is made. */

import type { KnownView } from '../../protocol/inspection.ts';
import type { Moment } from '../../timeline/moment.ts';
import type { LogChange } from '../log-history.ts';
import type { ClientRequest, LoggedEntry, Weight } from '../what-happened.ts';

export type Words = readonly [text: string, weight: Weight];

export interface Step {
  readonly id: string;
  readonly moment: Moment;
  /** The state before the step. Null for the first step of the server. */
  readonly before: KnownView | null;
  readonly after: KnownView;
  readonly log: LogChange;
  /** Of `log.committed`, the entries that no other server knew to be committed. */
  readonly newlyCommitted: readonly LoggedEntry[];
  readonly arrived: readonly ClientRequest[];
  readonly completed: readonly ClientRequest[];
  /**
   * Milliseconds since the server last heard from a leader or was one. Null if neither has happened since it
   * started.
   */
  readonly silenceMs: number | null;
  /** True from a restart until it follows a leader or becomes one. */
  readonly isBack: boolean;
}

const MAX_NAMED = 3;

/** 'x=1, y=2 and z=3'. */
export function listOf(names: readonly string[]): string {
  const shown = names.length > MAX_NAMED + 1 ? names.slice(0, MAX_NAMED) : [...names];
  if (shown.length < names.length) shown.push(`${names.length - shown.length} more`);
  return new Intl.ListFormat('en-GB').format(shown);
}

/** Lists the labels. Several no-ops would all read the same, so they are counted: 'x=1 and 2 no-ops'. */
export function textsOf(items: readonly { readonly text: string }[]): string {
  const texts = items.map(({ text }) => text);
  const others = texts.filter((text) => text !== 'no-op');
  const count = texts.length - others.length;
  return listOf(count < 2 ? texts : [...others, `${count} no-ops`]);
}

/** 'x=1 is', or 'x=1 and y=2 are'. */
export const subjectOf = (items: readonly { readonly text: string }[]) =>
  `${textsOf(items)} ${items.length === 1 ? 'is' : 'are'}`;

/** Parses the lines for the inspector's guided tours: what a step highlights, and the final task. */

import { type Condition, readConditions } from './task-conditions.ts';

/** An element of the inspector. */
export type Target =
  | { readonly kind: 'server'; readonly server: string }
  /**
   * The election that this server wins. The tour step ends there, and the inspector explains the election.
   */
  | { readonly kind: 'election'; readonly server: string }
  | { readonly kind: 'link'; readonly from: string; readonly to: string }
  | { readonly kind: 'entry'; readonly server: string; readonly index: number }
  | { readonly kind: 'chart' | 'explanation' }
  /**
   * A question that the inspector can answer at this point of the tour, such as 'Why is x=1 not committed?'
   */
  | { readonly kind: 'question'; readonly text: string };

export type Guide =
  | { readonly verb: 'point'; readonly targets: readonly Target[] }
  /** A task for the user. The commands that follow it in the script are its solution. */
  | { readonly verb: 'task'; readonly conditions: readonly Condition[] }
  | ({ readonly verb: 'hint' } & Hint)
  | { readonly verb: 'because'; readonly text: string };

/** Shown while all its conditions hold, unless an earlier hint is shown. */
export interface Hint {
  readonly conditions: readonly Condition[];
  readonly text: string;
}

const usages = {
  point:
    'point at n1, n1->n2, entry 2 of n3, the election of n1, the chart, the explanation, the question "Why …?"',
  task: 'task n2 leads, "x=5" is committed, n3 is down, n3 lacks "x=5", no majority is connected',
  hint: 'hint [while n2 is up, n1 leads:] Select n2 and press "Time out now".',
  because: 'because A majority has voted for n2.',
} as const;

export const guideVerbs = Object.keys(usages) as readonly Guide['verb'][];

/** Returns null if the line has another verb, and a usage string on a syntax error. */
export function readGuide(line: string): Guide | string | null {
  const [verb = ''] = line.split(' ');
  const rest = line.slice(verb.length).trim();
  if (verb === 'point') return readPoint(rest) ?? usages.point;
  if (verb === 'task') {
    const conditions = readConditions(rest);
    return conditions === null ? usages.task : { verb, conditions };
  }
  if (verb === 'hint') return readHint(rest) ?? usages.hint;
  if (verb === 'because') return rest === '' ? usages.because : { verb, text: rest };
  return null;
}

function readHint(text: string): Guide | null {
  const [, written, conditional] = /^while (.+?): (.+)$/.exec(text) ?? [];
  const conditions = written === undefined ? [] : readConditions(written);
  if (text === '' || conditions === null) return null;
  return { verb: 'hint', conditions, text: conditional ?? text };
}

function readPoint(text: string): Guide | null {
  const targets = text.startsWith('at ') ? text.slice(3).split(', ').map(readTarget) : [null];
  return targets.includes(null) ? null : { verb: 'point', targets: targets as readonly Target[] };
}

function readTarget(text: string): Target | null {
  if (text === 'the chart') return { kind: 'chart' };
  if (text === 'the explanation') return { kind: 'explanation' };
  const [, question] = /^the question "(.+)"$/.exec(text) ?? [];
  if (question !== undefined) return { kind: 'question', text: question };
  const [, leader] = /^the election of (\w+)$/.exec(text) ?? [];
  if (leader !== undefined) return { kind: 'election', server: leader };
  const [, from, to] = /^(\w+)->(\w+)$/.exec(text) ?? [];
  if (from !== undefined && to !== undefined) return { kind: 'link', from, to };
  const [, index, server] = /^entry (\d+) of (\w+)$/.exec(text) ?? [];
  if (server !== undefined) return { kind: 'entry', server, index: Number(index) };
  return /^\w+$/.test(text) ? { kind: 'server', server: text } : null;
}

/** Short texts above the lanes: votes, outages, periods without a heartbeat, and cut links. */

import { type Silence, silencesOf, stopOfLeader } from '../../run/silence.ts';
import type { RunEvent } from '../../run/what-happened.ts';
import type { Drawing } from './frame.ts';

export interface Note {
  readonly server: string | null;
  readonly moment: number;
  readonly text: string;
  readonly along: number;
  /** When space is short, steps are omitted first, then headlines, then periods. */
  readonly rank: number;
  /** The length of the period that it marks, in pixels. */
  readonly length?: number;
}

export function notesOf({ frame, layout, history, timeline, isZoomedOut }: Drawing): readonly Note[] {
  const [first, last] = [frame.firstMoment, frame.lastMoment];
  const silences = layout.servers.flatMap((server) => silencesOf(history, server, first, last));
  const stops = silences.flatMap((silence) => stopOfLeader(history, timeline, silence) ?? []);
  const without = (what: string) => (silence: Silence) => {
    const ms = Math.round(history.timeAt(silence.until) - history.timeAt(silence.since));
    return { ...silence, text: `${ms} ms without ${what}` };
  };
  const cutOffs = history.cutOffs
    .filter(({ since, until }) => since <= last && (until ?? last) >= first)
    .map((cutOff) => ({ ...cutOff, text: 'cut off' }));
  const periods = [...silences.map(without('a heartbeat')), ...stops.map(without('a step')), ...cutOffs];
  const ofPeriods = periods.map(({ server, since, until, text }) => {
    const along = frame.limited(since);
    return { server, moment: since, text, along, rank: 0, length: frame.limited(until) - along };
  });
  const ofEvents = history.eventsBetween(first, last, isZoomedOut ? 'headline' : 'step').flatMap((event) => {
    const text = frame.isVisible(event.moment) ? noteText(event) : '';
    const rank = event.weight === 'headline' ? 1 : 2;
    return text === '' ? [] : [{ ...event, text, along: frame.of(event.moment), rank }];
  });
  return [...ofPeriods, ...ofEvents];
}

/** Events that the lane itself, or the client's lane, already shows. */
const shownByLane = /^(leads|hears no|stores|gets|responds|may serve|redirects)\b|^starts$|\basks for\b/;

/** 'votes for n1'. Empty: no note is needed. */
function noteText({ server, text }: RunEvent): string {
  const story = text.startsWith(`${server} `) ? text.slice(`${server} `.length) : '';
  return shownByLane.test(story) ? '' : (story.split(':')[0] ?? '').replace(/^learns that /, '');
}

import type { Timeline } from './timeline.ts';

/**
 * If the moment is a tour caption, a command or a note of the client, returns the last moment before it that
 * is none of these, and no lost message. Returns any other moment unchanged.
 */
export function lastStepAt(timeline: Timeline, moment: number): number {
  const kindAt = (at: number) => timeline.moment(at)?.note?.kind ?? '';
  if (!['story', 'command', 'client'].includes(kindAt(moment))) return moment;
  let step = moment;
  while (step > timeline.first && ['story', 'command', 'client', 'lost'].includes(kindAt(step))) step -= 1;
  return step;
}

import type { Timeline } from './timeline.ts';

/**
 * If the moment is a tour caption or a command, which are notes, returns the last moment before it that is
 * not a caption, a command or a lost message. Returns any other moment unchanged.
 */
export function lastStepAt(timeline: Timeline, moment: number): number {
  const kindAt = (at: number) => timeline.moment(at)?.note?.kind ?? '';
  if (!['story', 'command'].includes(kindAt(moment))) return moment;
  let step = moment;
  while (step > timeline.first && ['story', 'command', 'lost'].includes(kindAt(step))) step -= 1;
  return step;
}

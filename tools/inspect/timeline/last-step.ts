import type { Timeline } from './timeline.ts';

/**
 * Tour captions and commands are not steps, so for them this returns the last step before. Any other moment
 * is returned unchanged.
 */
export function lastStepAt(timeline: Timeline, moment: number): number {
  const kindAt = (at: number) => timeline.moment(at)?.note?.kind ?? '';
  if (!['story', 'command'].includes(kindAt(moment))) return moment;
  let step = moment;
  while (step > timeline.first && ['story', 'command', 'lost'].includes(kindAt(step))) step -= 1;
  return step;
}

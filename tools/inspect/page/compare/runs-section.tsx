/** The same run before and with the edit, above each other, with the first difference at the same place. */

import { useMemo, useRef } from 'preact/hooks';
import type { Sides } from '../../compare/difference.ts';
import { comparedStep } from '../../compare/effect/compared-step.ts';
import { sidePhrases } from '../../compare/effect/side-phrases.ts';
import { hasSteps, type PlayedRun } from '../../compare/played-run.ts';
import { Button } from '../button.tsx';
import { Lanes } from '../lanes/lanes.tsx';
import { useSize } from '../use-size.ts';
import { type BothRuns, bothRuns, type ComparedRun, drawingsOf } from './compared-run.ts';
import { openRun, sideNames } from './follow-edits.ts';

export function RunsSection({ played }: { readonly played: PlayedRun }) {
  const area = useRef<HTMLElement>(null);
  const { width } = useSize(area).value;
  const runs = useMemo(() => bothRuns(played), [played]);
  const phrases = useMemo(() => phrasesOf(runs), [runs]);
  const drawings = useMemo(() => drawingsOf(runs, width), [runs, width]);
  return (
    <section ref={area} aria-label="The run before and with your edit">
      {(['old', 'edited'] as const).map((side) => {
        const { timeline, moment } = runs[side];
        const [label, server] = [
          `${sideNames[side]}: ${played.title}`,
          timeline.moment(moment)?.actor ?? null,
        ];
        return (
          <div key={side} class="compared-run time-view" data-side={side}>
            <header class="heading">
              <h3>
                {sideNames[side]} <span>{phrases[side]}</span>
              </h3>
              {hasSteps(played) && (
                <Button onClick={() => openRun(played, side, moment)}>Open this run</Button>
              )}
            </header>
            {hasSteps(played) ? (
              <Lanes drawing={drawings[side]} label={label} moment={moment} server={server} />
            ) : (
              <Story {...runs[side]} />
            )}
          </div>
        );
      })}
    </section>
  );
}

/** Every sentence of a run without servers. */
const Story = ({ history, timeline, moment }: ComparedRun) => (
  <ol>
    {history.eventsBetween(0, timeline.last).map((event) => (
      <li key={event.moment} aria-current={event.moment === moment}>
        {event.text}
      </li>
    ))}
  </ol>
);

/** What each side does in the first step that differs. */
function phrasesOf(runs: BothRuns): Sides<string> {
  const step = comparedStep(runs);
  const eventOf = ({ history, moment }: ComparedRun) => history.eventAt(moment)?.text ?? '';
  return (
    (step === null ? null : sidePhrases(step)) ?? { old: eventOf(runs.old), edited: eventOf(runs.edited) }
  );
}

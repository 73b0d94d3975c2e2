/** The overall status of the cluster, with advice if there is a problem. */

import { useMemo } from 'preact/hooks';
import type { HealthEvent } from '../../health/events.ts';
import { otherProblems } from '../../health/health-summary.ts';
import type { Help, Severity, Verdict } from '../../health/health-verdict.ts';
import type { HealthSample } from '../../health/sample.ts';
import { Button } from '../button.tsx';
import { TimeLink } from './time-axis.tsx';

/** The shape conveys the severity without relying on colour. */
const SIGNS: Readonly<Record<Severity, { readonly path: string; readonly text: string }>> = {
  bad: { path: 'M8.5 2h9L24 8.5v9L17.5 24h-9L2 17.5v-9zM9 9l8 8M17 9l-8 8', text: 'Clients get errors' },
  risk: { path: 'M13 3l11 20H2zM13 10v6M13 19.5v.1', text: 'At risk' },
  well: { path: 'M13 2a11 11 0 1 0 .1 0zM8 13.5l3.5 3.5L18 9.5', text: 'Healthy' },
  unknown: { path: 'M13 2a11 11 0 1 0 .1 0zM13 7v6l4 3', text: 'Unknown' },
};

interface VerdictProps {
  readonly verdict: Verdict;
  readonly samples: readonly HealthSample[];
}

export function VerdictSection({ verdict, samples }: VerdictProps) {
  const { severity, headline, more, help } = verdict;
  const { path, text } = SIGNS[severity];
  const others = otherProblems(samples);
  // Ignores changing numbers, so that a screen reader does not repeat the headline as a duration grows.
  const said = useMemo(() => `${headline} ${more}`, [severity, headline.replace(/\d+/g, '')]);
  return (
    <section class={`verdict is-${severity}`}>
      <p class="visually-hidden" role="status">
        {said}
      </p>
      <h2 class="row">
        <svg viewBox="0 0 26 26" role="img" aria-label={text}>
          <path d={path} />
        </svg>
        <span>
          {headline} <small>{more}</small>
        </span>
      </h2>
      {help === null ? null : <HelpParts help={help} />}
      {others.length === 0 ? null : (
        <ul>
          {others.map((problem) => (
            <li key={problem}>{problem}</li>
          ))}
        </ul>
      )}
    </section>
  );
}

function HelpParts({ help: { clientsSee, toDo, command, began, groups } }: { readonly help: Help }) {
  return (
    <div class="help-parts">
      <div>
        <h3 class="quiet">What clients see</h3>
        <p>{clientsSee}</p>
        {groups === undefined || groups.length < 5 ? null : (
          <details>
            <summary>Which groups?</summary>
            <p>{groups.join(', ')}</p>
          </details>
        )}
      </div>
      <div>
        <h3 class="quiet">What to do</h3>
        <p>{toDo}</p>
        {command === null ? null : (
          <div class="row">
            <code>{command}</code>
            <Button onClick={() => void navigator.clipboard.writeText(command)}>Copy</Button>
          </div>
        )}
      </div>
      {began.length === 0 ? null : <Beginning events={began} />}
    </div>
  );
}

function Beginning({ events }: { readonly events: readonly HealthEvent[] }) {
  return (
    <div>
      <h3 class="quiet">How it began</h3>
      <ol>
        {events.map(({ timeMs, text, effect }) => (
          <li key={`${timeMs} ${text}`}>
            <TimeLink timeMs={timeMs} /> {text} <small>{effect && `(${effect})`}</small>
          </li>
        ))}
      </ol>
    </div>
  );
}

/** The effect of an edit in words: one sentence, and the harm that it does, or how much was searched. */

import { invariants } from '../../../../spec/invariants.ts';
import { firstDifference } from '../../compare/difference.ts';
import { harmIn, searchText } from '../../compare/edit-words.ts';
import type { Harm } from '../../compare/find-harm.ts';
import { hasSteps, type PlayedRun } from '../../compare/played-run.ts';
import { Button } from '../button.tsx';
import { findings, openRun, summary } from './follow-edits.ts';

export function EffectSection() {
  const found = findings.value;
  const harm = harmIn(found);
  const effect = found?.isStopped ? null : ((harm ?? found?.different)?.effect ?? null);
  return (
    <section class="effect" aria-label="Effect">
      <div role="status">
        <p class="sentence" data-effect={effect ?? undefined}>
          {effect ?? summary.value.text}
        </p>
        {found !== null && effect !== null && <p class="quiet">{searchText(found)}</p>}
      </div>
      {found?.isStopped && (
        <p role="alert">
          The comparison stopped in {found.current}, after ten seconds without progress. Look for an endless
          loop in a rule. The next save starts the comparison again.
        </p>
      )}
      {harm !== null && (
        <Violated
          played={harm}
          text={found?.result?.isStuck ? '✗ The cluster gets stuck' : `✗ This breaks: ${harm.title}`}
        />
      )}
      {found?.result?.harm === null && <WithoutHarm {...found.result} />}
    </section>
  );
}

/** Rules of the design that are broken all the same, and how much is known. */
function WithoutHarm({ brokenRules, taken, untaken }: Harm) {
  return (
    <>
      {brokenRules.map((rule) => (
        <Violated key={rule.title} played={rule} text={`≠ This breaks a rule of the design: ${rule.title}`} />
      ))}
      <details class="quiet">
        <summary>
          The runs took {taken} of {taken + untaken.length} transitions. That is no proof: npm run verify
          searches longer.
        </summary>
        <p>Nothing is known about the others:</p>
        <ul>
          {untaken.map((transition) => (
            <li key={transition}>{transition}</li>
          ))}
        </ul>
      </details>
    </>
  );
}

/** What a found run violates. */
function Violated({ played, text }: { readonly played: PlayedRun; readonly text: string }) {
  if (played.violation === null) return null;
  const { id, server, seen } = played.violation;
  const open = () => openRun(played, 'edited', firstDifference(played)?.edited ?? undefined);
  return (
    <div class="warning heading" role="alert" data-broken={id}>
      <div>
        <h3>{text}</h3>
        <p>{invariants.find((one) => one.id === id)?.meaning}</p>
        <p>{`${server}: ${inWords(seen)}`}</p>
        {played.effect === null && <p>The run has the same steps before your edit.</p>}
      </div>
      {hasSteps(played) && (
        <Button class="main" onClick={open}>
          Open this run
        </Button>
      )}
    </div>
  );
}

/** 'entry 2 of term 1' instead of '2@1' */
const inWords = (text: string) => text.replaceAll(/\b(\d+)@(\d+)/g, 'entry $1 of term $2');

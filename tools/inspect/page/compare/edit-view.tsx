/**
 * What an edit of the specification changes. A line above the run says it briefly. On request, the page shows
 * its mistakes, or its source, its effect in one sentence, and the same run before and with the edit.
 */

import './compare.css';
import { computed } from '@preact/signals';
import { useEffect } from 'preact/hooks';
import { fileNames, harmIn } from '../../compare/edit-words.ts';
import { type DiffLine, diffOf } from '../../compare/source-diff.ts';
import { type ChangedFile, filesSince, type SpecEdit } from '../../compare/spec-edit.ts';
import { Button, setting } from '../button.tsx';
import { isEditShown } from '../view-state.ts';
import { EffectSection } from './effect-section.tsx';
import {
  baseline,
  baselineNumber,
  edit,
  findings,
  followEdits,
  summary,
  takeAsBaseline,
} from './follow-edits.ts';
import { RunsSection } from './runs-section.tsx';

export function Edits({ route }: { readonly route: string }) {
  useEffect(() => followEdits(route), []);
  const shown = edit.value?.status === 'same' ? null : edit.value;
  if (!isEditShown.value)
    return (
      <div class="edit-bar row">
        <b aria-hidden="true">{summary.value.sign}</b>
        <p role="status">{summary.value.text}</p>
        {shown !== null && <Button onClick={setting(isEditShown, true)}>Show</Button>}
      </div>
    );
  return (
    <main class="edit" aria-label="Edit of the specification">
      <header class="heading">
        <h2>{shown === null ? 'No edit' : `Your edit of ${fileNames(shown)}`}</h2>
        {shown?.status === 'ready' && shown.number !== baselineNumber() && (
          <Button title="Compare the next edits with this version" onClick={takeAsBaseline}>
            Use as baseline
          </Button>
        )}
        <Button onClick={setting(isEditShown, false)}>Back to the run</Button>
      </header>
      {shown === null ? (
        <p role="status">spec/ is as it was at the start. Edit a file in it and save the file.</p>
      ) : (
        <Edit shown={shown} />
      )}
    </main>
  );
}

/** The progress of the search does not draw it again. */
const drawnRun = computed(() => {
  const found = findings.value;
  if (found === null || found.isStopped) return null;
  return harmIn(found) ?? found.different ?? found.result?.brokenRules[0] ?? null;
});

function Edit({ shown }: { readonly shown: SpecEdit }) {
  return (
    <>
      {shown.mistakes.length > 0 && (
        <div class="mistakes warning" role="alert" aria-label="Mistakes">
          {shown.mistakes.map(({ place, source, problem, fix }, position) => (
            <article key={position}>
              {place !== null && <strong>✗ {place}</strong>}
              {source !== null && <pre>{source.trim()}</pre>}
              <p>{problem}</p>
              {fix !== null && <p>Fix: {fix}</p>}
            </article>
          ))}
        </div>
      )}
      <div class="edit-summary">
        <section class="source-diff" aria-label="Changed lines">
          {filesSince(shown, baseline.value).map((file) => (
            <FileDiff key={file.path} {...file} />
          ))}
        </section>
        {shown.status !== 'refused' && <EffectSection />}
      </div>
      {drawnRun.value !== null && <RunsSection played={drawnRun.value} />}
    </>
  );
}

const FileDiff = ({ path, before, after }: ChangedFile) => (
  <figure>
    <figcaption>
      <code>{path}</code>
      {before === null ? ' is new' : after === null && ' is deleted'}
    </figcaption>
    {after !== null &&
      diffOf(before, after).flatMap((hunk) => hunk.map((line) => <Line key={line} {...line} />))}
  </figure>
);

function Line({ kind, number, text, changed }: DiffLine) {
  const [from, to] = changed ?? [0, 0];
  return (
    <pre class={kind}>
      {/* A removed line has no number in the file that the user has open. */}
      <small>{{ same: `${number}  `, removed: '−', added: `${number} +` }[kind]}</small>
      <span>
        {text.slice(0, from)}
        {from < to && <mark>{text.slice(from, to)}</mark>}
        {text.slice(to)}
      </span>
    </pre>
  );
}

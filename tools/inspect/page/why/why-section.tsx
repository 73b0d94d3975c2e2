/** Why the selected step happened: its causes, back to the timer, the client or the fault that began them. */

import './why-section.css';
import { useState } from 'preact/hooks';
import { listOf } from '../../run/words/step.ts';
import { lastStepAt } from '../../timeline/last-step.ts';
import { type Path, pathTo } from '../../why/path.ts';
import { Button, setting } from '../button.tsx';
import { lazyComponent } from '../lazy-component.tsx';
import { cluster } from '../now/cluster-now.ts';
import { textOf, timeTextOf } from '../time/moment-output.tsx';
import { StepCommands } from '../time/step-commands.tsx';
import {
  chosenActor,
  isOtherProgram,
  isProgram,
  rootActors,
  shownMoment,
  source,
  timeline,
} from '../view-state.ts';
import { explainedActor, explainedMoment, notableStep, useSettledMoment } from './explained-moment.ts';
import { shownExplainer } from './explanations.ts';
import { ServerGuards } from './guard-table.tsx';
import { OpenQuestions, StepQuestions } from './questions.tsx';
import { RuleDialog, StepLink } from './sources.tsx';
import { StateDetails } from './state-details.tsx';

/** Only other XState programs need it. */
const ProgramGuards = lazyComponent(async () => (await import('../program/program-view.tsx')).ProgramGuards);

export function WhySection() {
  const moment = useSettledMoment();
  return (
    <section class="why-section" aria-label="Why" data-explained={moment ?? undefined}>
      <RuleDialog />
      <UnseenMembers />
      <OtherPrograms />
      <OpenQuestions moment={moment} />
      <h2>Why?</h2>
      <div class="why-causes">{moment === null ? <MovingStep /> : <Explained selected={moment} />}</div>
    </section>
  );
}

/** Without this, a cluster would seem to consist only of the servers that send their traces. */
function UnseenMembers() {
  if (source.value?.kind !== 'live') return null;
  const { servers, leader } = cluster.value;
  const witness = leader ?? servers.find(({ view }) => view !== null);
  const { voters = [], learners = [] } = witness?.view?.configuration ?? {};
  const unseen = [...voters, ...learners].filter((member) => !servers.some(({ id }) => id === member));
  if (unseen.length === 0) return null;
  return (
    <p>
      There is no trace from {listOf(unseen.sort())}. A member is shown only if it runs with --watchable, and
      is among --endpoints.
    </p>
  );
}

/** The picture of the cluster has only servers, so the actors of other programs are opened from here. */
function OtherPrograms() {
  const [first] = rootActors.value.filter(({ id }) => isProgram(id));
  if (first === undefined || isOtherProgram.value) return null;
  return <Button onClick={setting(chosenActor, first.id)}>Show the other XState programs</Button>;
}

/** During playback, only the description of the last notable step is shown. */
function MovingStep() {
  const server = explainedActor.value ?? '';
  const moment = notableStep(server, lastStepAt(timeline.value, shownMoment.value));
  return (
    <>
      {source.value?.kind === 'live' ? (
        <p class="hint-text">Select a step in the timeline, and its causes appear here.</p>
      ) : (
        <p>
          <span class="hint-text">
            The last event of {server || 'the run'}, at {timeTextOf(moment)}:
          </span>
          <br />
          {textOf(moment)}
        </p>
      )}
      <StepQuestions path={[]} />
    </>
  );
}

function Explained({ selected }: { readonly selected: number }) {
  // Differs from `selected` if the user has selected a server, or a moment that is not a step.
  const moment = explainedMoment(selected);
  const explainer = shownExplainer(moment);
  const step = timeline.value.moment(moment);
  if (step === null) return <p class="hint-text">Nothing has happened yet.</p>;
  const path = explainer === null ? [moment] : pathTo(timeline.value, explainer, moment);
  const whose = step.actor === null ? '' : ` of ${step.actor}`;
  return (
    <>
      {moment !== selected && (
        <p class="hint-text why-earlier">The last event{whose} before the selected moment:</p>
      )}
      <Causes key={moment} path={path} />
      <StepCommands moment={moment} />
      <StepQuestions path={path} />
      <StateDetails moment={moment} />
    </>
  );
}

/** Lists the steps of a causal chain. At most one is expanded, and shows its guards. */
function Causes({ path }: { readonly path: Path }) {
  const [open, setOpen] = useState(path[0]);
  return (
    <ol class="why-path" aria-label="Causes">
      {path.map((moment) => {
        const [text, snapshot] = [textOf(moment), timeline.value.moment(moment)?.snapshot];
        const Guards = snapshot?.view === null ? ProgramGuards : ServerGuards;
        const toggle = () => setOpen(moment === open ? -1 : moment);
        return (
          <li key={moment} class={moment === path[0] ? 'why-step is-selected' : 'why-step'}>
            <div class="why-title">
              {moment === path[0] ? <strong>{text}</strong> : <StepLink moment={moment}>{text}</StepLink>}
              <time class="quiet">{timeTextOf(moment)}</time>
              {snapshot && (
                <Button
                  class="bare"
                  aria-expanded={moment === open}
                  aria-label={`Show the guards of the step: ${text}.`}
                  onClick={toggle}
                >
                  ›
                </Button>
              )}
            </div>
            <div class="why-guards">{snapshot && moment === open && <Guards moment={moment} />}</div>
          </li>
        );
      })}
    </ol>
  );
}

/** The dialog with all transitions of a server, or of what its leader knows of a follower. */

import './all-transitions.css';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Branch } from '../../../../generated/branch.ts';
import { addressOf } from '../../../chart/child-and-timer-names.ts';
import { activePaths } from '../../timeline/moment.ts';
import { conditionsIn } from '../../why/attempts.ts';
import { Button } from '../button.tsx';
import { Dialog } from '../dialog.tsx';
import { textOf, timeTextOf } from '../time/moment-output.tsx';
import { type ChosenBranch, chosenBranch, shownMoment, source, timeline } from '../view-state.ts';
import { shownBranches, shownExplainer } from '../why/explanations.ts';
import { Citations } from '../why/sources.tsx';
import { makeTabStop, moveFocus } from './branch-keys.ts';
import { ChartView } from './chart-view.tsx';
import { pictureOf } from './picture.ts';
import { takenIn } from './taken-transitions.ts';

interface AllTransitionsProps {
  readonly server: string;
  readonly onClose: () => void;
}

export function AllTransitions({ server, onClose }: AllTransitionsProps) {
  const [child, setChild] = useState('');
  const step = timeline.value.lastChangeAt(server, shownMoment.value);
  return (
    <Dialog
      class="all-transitions"
      title={`Transitions of ${server}`}
      tools={
        <>
          <ChildTabs server={server} child={child} onChoose={setChild} />
          <label>
            <input type="checkbox" /> Fit into the window
          </label>
        </>
      }
      onClose={onClose}
    >
      <Transitions server={server} child={child} />
      <aside aria-live="polite">
        <p class="why-hint">{`The last step of ${server}, at ${timeTextOf(step)}: ${textOf(step)}.`}</p>
        {chosenBranch.value?.child === child ? (
          <TransitionAnswer chosen={chosenBranch.value} step={step} server={server} />
        ) : (
          <p>Select a transition to see why this step has taken it, or why not.</p>
        )}
      </aside>
    </Dialog>
  );
}

interface ChildTabsProps {
  readonly server: string;
  readonly child: string;
  readonly onChoose: (child: string) => void;
}

/** A leader has a chart for each follower. */
function ChildTabs({ server, child, onChoose }: ChildTabsProps) {
  const followers = timeline.value.snapshotAt(server, shownMoment.value)?.view?.followers ?? {};
  const children = Object.keys(followers).map((id) => addressOf('follower', id));
  if (children.length === 0) return null;
  return (
    <label>
      Chart{' '}
      <select value={child} onChange={({ currentTarget }) => onChoose(currentTarget.value)}>
        <option value="">of the server</option>
        {children.map((each) => (
          <option key={each} value={each}>{`for its ${each.replace(':', ' ')}`}</option>
        ))}
      </select>
    </label>
  );
}

function Transitions({ server, child }: { readonly server: string; readonly child: string }) {
  const snapshot = timeline.value.snapshotAt(server, shownMoment.value);
  const follower = snapshot?.view?.followers?.[child.slice(child.indexOf(':') + 1)];
  const state = (child === '' ? snapshot?.value : follower?.role) ?? '';
  const isSmall = matchMedia('(max-width: 700px)').matches;
  const chosen = chosenBranch.value;
  const step = timeline.value.lastChangeAt(server, shownMoment.value);
  const shared = {
    isSelected: step === shownMoment.value,
    taken: takenIn(snapshot, child),
    chosen: chosen?.child === child ? chosen.branch : null,
    onChoose: (branch: number) => {
      chosenBranch.value = { child, branch };
    },
  };
  // There is no picture of an edited specification.
  if (isSmall || source.value?.Explainer !== undefined)
    return <TransitionList branches={shownBranches(child)} {...shared} />;
  const svg = child === '' ? pictureOf('server', serverPicture) : pictureOf('follower', followerPicture);
  return <ChartView svg={svg} label="Transitions" active={activePaths(state)} {...shared} />;
}

const serverPicture = async () => (await import('../../../../generated/server.svg?raw')).default;
const followerPicture = async () => (await import('../../../../generated/followerProgress.svg?raw')).default;

interface TransitionAnswerProps {
  readonly chosen: ChosenBranch;
  /** The moment of the step. */
  readonly step: number;
  readonly server: string;
}

/** Says why the last step has taken a transition, or why not. */
function TransitionAnswer({ chosen, step, server }: TransitionAnswerProps) {
  const answer = shownExplainer(step)?.whyNot(step, chosen.branch, chosen.child) ?? '';
  if (typeof answer === 'string') return <p>{answer}</p>;
  const { branch, text } = answer;
  const conditions = answer.kind === 'refused' ? answer.atoms.flatMap(conditionsIn) : [];
  return (
    <>
      <h3>
        {branch.on}
        <small>{branch.state === '' ? ' in every state' : ` in ${branch.state}`}</small>
      </h3>
      <p>{answer.kind === 'taken' ? 'This step has taken it.' : text}</p>
      {conditions.map(({ name, event, server: own }) => (
        <p key={name} class="transition-values">
          <code>{name}</code>
          {event === '' ? '' : ` The message says ${event}.`}
          {own === '' ? '' : ` ${server} has ${own}.`}
        </p>
      ))}
      {branch.why === '' ? null : <p class="why-hint">{branch.why}</p>}
      <p class="why-sources">
        <Citations text={branch.citation} />
      </p>
    </>
  );
}

interface TransitionListProps {
  readonly branches: readonly Branch[];
  readonly taken: readonly number[];
  readonly chosen: number | null;
  readonly onChoose: (branch: number) => void;
}

/** All transitions as a list: for small screens, and for edited specifications, which have no picture yet. */
function TransitionList({ branches, taken, chosen, onChoose }: TransitionListProps) {
  const view = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => makeTabStop(view.current as HTMLDivElement, taken[0] ?? null), [branches]);
  const states = [...new Set(branches.map(({ state }) => state))];
  return (
    <div
      class="transition-list"
      role="toolbar"
      aria-orientation="vertical"
      aria-label="Transitions"
      ref={view}
      onKeyDown={(event) => {
        if (moveFocus(view.current as HTMLDivElement, event)) event.preventDefault();
      }}
    >
      {states.map((state) => (
        <section key={state}>
          <h3>{state === '' ? 'in every state' : state}</h3>
          {branches
            .filter((branch) => branch.state === state)
            .map((branch) => (
              <Button
                key={branch.number}
                data-branch={branch.number}
                class={taken.includes(branch.number) ? 'bare is-taken' : 'bare'}
                aria-pressed={branch.number === chosen}
                onClick={() => onChoose(branch.number)}
              >
                <b>{branch.on}</b> {branch.guard === null ? '' : `[${branch.guard}] `}
                {branch.actions.join(', ')}
                {branch.target === null ? '' : ` → ${branch.target}`}
              </Button>
            ))}
        </section>
      ))}
    </div>
  );
}

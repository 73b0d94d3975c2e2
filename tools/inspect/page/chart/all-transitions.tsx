/** The dialog with all transitions of a server's chart, or of a leader's chart for one follower. */

import './all-transitions.css';
import { useEffect, useState } from 'preact/hooks';
import type { Branch } from '../../../../generated/branch.ts';
import { addressOf } from '../../../lib/chart/child-and-timer-names.ts';
import { branchText, conditionsIn, untakenText } from '../../why/attempts.ts';
import { Dialog } from '../dialog.tsx';
import { lazy } from '../lazy-component.tsx';
import { textOf, timeTextOf } from '../time/moment-output.tsx';
import { isNarrow } from '../use-size.ts';
import { shownMoment, source, timeline } from '../view-state.ts';
import { shownBranches, shownExplainer } from '../why/explanations.ts';
import { ConditionRows } from '../why/guard-table.tsx';
import { Citations, citationsIn } from '../why/sources.tsx';
import { ChartView } from './chart-view.tsx';
import { takenIn } from './taken-transitions.ts';

const serverPicture = lazy(async () => (await import('../../../../generated/server.svg?raw')).default);
const followerPicture = lazy(
  async () => (await import('../../../../generated/followerProgress.svg?raw')).default,
);

/** Null while the built-in diagram is loading. */
function diagramOf(child: string): string | null {
  const edited = source.value?.spec?.diagrams;
  return child === ''
    ? (edited?.['generated/server.svg'] ?? serverPicture())
    : (edited?.['generated/followerProgress.svg'] ?? followerPicture());
}

export function AllTransitions({ server, onClose }: { readonly server: string; onClose(): void }) {
  // The selected chart and branch. A leader has a chart for each follower; `follower` is '' for the server's
  // own chart. `branch` is -1 if none is selected.
  const [{ follower, branch }, choose] = useState({ follower: '', branch: -1 });
  const child = follower === '' ? '' : addressOf('follower', follower);
  const step = timeline.value.lastChangeAt(server, shownMoment.value);
  const snapshot = timeline.value.snapshotAt(server, step);
  const followers = snapshot?.view?.followers ?? {};
  const taken = takenIn(snapshot, child);
  // Several branches may share an arrow. Clicks cycle through them, starting with one that was taken.
  const chooseAmong = (some: readonly number[]) => {
    const next = some.includes(branch)
      ? some[some.indexOf(branch) + 1]
      : some.find((one) => taken.includes(one));
    choose({ follower, branch: next ?? some[0] ?? branch });
  };
  const hasPicture = !isNarrow.value;
  const tools = (
    <>
      <Charts followers={Object.keys(followers)} onChoose={(one) => choose({ follower: one, branch: -1 })} />
      <label hidden={!hasPicture}>
        <input type="checkbox" /> Fit to window
      </label>
    </>
  );
  return (
    <Dialog class="all-transitions" title={`Transitions of ${server}`} tools={tools} onClose={onClose}>
      {hasPicture && (
        <ChartView
          svg={diagramOf(child)}
          name={server}
          state={(child === '' ? snapshot?.value : followers[follower]?.role) ?? ''}
          taken={taken}
          isSelected={step === shownMoment.value}
          chosen={branch}
          onChoose={chooseAmong}
        />
      )}
      <TransitionList branches={shownBranches(child)} taken={taken} chosen={branch} onChoose={chooseAmong} />
      <aside aria-live="polite">
        <p class="hint-text">{`The last step of ${server}, at ${timeTextOf(step)}: ${textOf(step)}.`}</p>
        <Answer step={step} child={child} chosen={branch} />
      </aside>
    </Dialog>
  );
}

function Charts({
  followers,
  onChoose,
}: {
  readonly followers: readonly string[];
  onChoose(id: string): void;
}) {
  return (
    <select
      aria-label="Chart"
      hidden={followers.length === 0}
      onChange={(event) => onChoose(event.currentTarget.value)}
    >
      <option value="">Chart of the server</option>
      {followers.map((id) => (
        <option key={id} value={id}>{`Chart for its follower ${id}`}</option>
      ))}
    </select>
  );
}

interface ListProps {
  readonly branches: readonly Branch[];
  readonly taken: readonly number[];
  readonly chosen: number;
  onChoose(branches: readonly number[]): void;
}

/**
 * Lists the transitions as radio buttons, so that the list has one tab stop and the arrow keys move within
 * it.
 */
function TransitionList({ branches, taken, chosen, onChoose }: ListProps) {
  useEffect(() => {
    const shown = document.querySelector(chosen === -1 ? 'dialog .is-taken' : '[name=branch]:checked');
    shown?.scrollIntoView({ block: chosen === -1 ? 'center' : 'nearest' });
  }, [chosen, branches.length]);
  return (
    <fieldset aria-label="Transitions">
      {branches.map(({ number, state, on }) => (
        <div key={number}>
          {state !== branches[number - 1]?.state && <h3>{state || 'in every state'}</h3>}
          <label class={taken.includes(number) ? 'row is-taken' : 'row'}>
            <input
              type="radio"
              name="branch"
              checked={number === chosen}
              onChange={() => onChoose([number])}
            />
            <span>
              <b>{on}</b> {branchText(branches[number] as Branch)}
            </span>
          </label>
        </div>
      ))}
    </fieldset>
  );
}

interface AnswerProps {
  /** The moment of the server's last step. */
  readonly step: number;
  readonly child: string;
  readonly chosen: number;
}

/** Explains why the last step did or did not take a transition. */
function Answer({ step, child, chosen }: AnswerProps) {
  if (chosen === -1) return <p>Select a transition to see why this step did or did not take it.</p>;
  const answer = shownExplainer(step)?.whyNot(step, chosen, child) ?? '';
  if (typeof answer === 'string') return <p>{answer}</p>;
  const { on, state, why, citation } = answer.branch;
  const conditions = answer.kind === 'refused' ? answer.atoms.flatMap(conditionsIn) : [];
  return (
    <>
      <h3>
        {on} <small>in {state || 'every state'}</small>
      </h3>
      <p>{answer.kind === 'taken' ? 'This step has taken it.' : answer.text}</p>
      <table class="guards">
        <ConditionRows conditions={conditions} moment={step} />
      </table>
      <p class="hint-text">{answer.kind === 'taken' ? why : untakenText(why)}</p>
      <Citations list={citationsIn(citation)} />
    </>
  );
}

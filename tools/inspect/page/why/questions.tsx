/** The questions that the shown moment raises, and the answer to the one that the user picked. */

import { useEffect, useRef, useState } from 'preact/hooks';
import type { TracedEntry } from '../../timeline/traced-log.ts';
import { type Path, relatedSteps } from '../../why/path.ts';
import { askedEntry, openQuestions, questionText } from '../../why/questions/open-questions.ts';
import type { Question } from '../../why/questions/question.ts';
import { Button, CloseButton } from '../button.tsx';
import { run } from '../run-state.ts';
import { isFollowing, isPlaying, shownMoment, timeline } from '../view-state.ts';
import { ask, lastChoice } from './asked-question.ts';
import { ruleSource, shownExplainer } from './explanations.ts';
import { Citations, citationsIn, RuleLink, StepLink } from './sources.tsx';

/** Questions about why something has not happened. `moment` is null during playback. */
export function OpenQuestions({ moment }: { readonly moment: number | null }) {
  const lasting = useLastingQuestions(moment === null);
  const asked = lastChoice.value?.question ?? null;
  const all = moment === null ? lasting : openQuestions(timeline.value, run.value, moment);
  // The answer replaces its question.
  const others = all.filter((question) => asked === null || questionText(question) !== questionText(asked));
  return (
    <>
      {asked !== null && <Answer question={asked} moment={moment ?? shownMoment.value} />}
      <ul class="why-questions is-open" aria-label="Open questions">
        {others.map((question) => (
          <li key={questionText(question)}>
            <Button class="text-button" onClick={() => stopAndAsk(question)}>
              {questionText(question)}
            </Button>
          </li>
        ))}
      </ul>
    </>
  );
}

export const askAbout = (entry: TracedEntry) => ask({ kind: 'entry', ...askedEntry(entry) });

/** Stops playback, so that the answer is about the moment at which the question was asked. */
function stopAndAsk(question: Question): void {
  isPlaying.value = false;
  isFollowing.value = false;
  ask(question);
}

/** During playback, only questions that stay open this long are offered, so that the user can read them. */
const LASTING_MS = 500;

function useLastingQuestions(isMoving: boolean): readonly Question[] {
  const [lasting, setLasting] = useState<readonly Question[]>([]);
  useEffect(() => {
    if (!isMoving) return setLasting([]);
    let before: readonly string[] = [];
    const timer = setInterval(() => {
      const open = openQuestions(timeline.value, run.value, shownMoment.value);
      setLasting(open.filter((question) => before.includes(questionText(question))));
      before = open.map(questionText);
    }, LASTING_MS);
    return () => clearInterval(timer);
  }, [isMoving]);
  return lasting;
}

/** The answer to a question, recomputed when the shown moment changes. */
function Answer({ question, moment }: { readonly question: Question; readonly moment: number }) {
  const element = useRef<HTMLDivElement>(null);
  useEffect(() => void element.current?.scrollIntoView({ block: 'nearest' }), [question]);
  const {
    text,
    more,
    servers = [],
    rule,
  } = shownExplainer(moment)?.answerTo(question, moment, run.value) ?? {};
  return (
    <div ref={element} class="why-answer" role="status">
      <header class="heading">
        <h2>{questionText(question)}</h2>
        <CloseButton label="Close the answer" onClick={() => ask(null)} />
      </header>
      <p>{text}</p>
      <ul>
        {servers.map((one) => (
          <li key={one.server} class={one.counts ? '' : 'hint-text'}>
            <b aria-hidden="true">{one.counts ? '✓' : '✕'}</b> <strong>{one.server}</strong>{' '}
            {one.moment === null ? one.text : <StepLink moment={one.moment}>{one.text}</StepLink>}
          </li>
        ))}
      </ul>
      {more && <p class="hint-text">{more}</p>}
      {rule && (
        <Citations list={citationsIn(ruleSource(rule)?.citation ?? '')}>
          <RuleLink rule={rule}>
            <code>{rule}</code>
          </RuleLink>
        </Citations>
      )}
    </div>
  );
}

/** Questions about what has happened, as links to the steps that answer them. */
export function StepQuestions({ path }: { readonly path: Path }) {
  const questions = [...aboutLeader(path), ...aboutOthers(path)].filter(({ moment }) => moment !== path[0]);
  return (
    <ul class="why-questions" aria-label="More questions">
      {questions.map(({ text, moment }) => (
        <li key={text}>
          <StepLink moment={moment}>{text}</StepLink>
        </li>
      ))}
    </ul>
  );
}

function aboutLeader(path: Path) {
  const latest = run.value.leaderAt(shownMoment.value);
  if (latest === null || path.includes(latest.since)) return [];
  // There is no step to link to without the leader's own trace, or if that begins after the election.
  const { actor, event } = timeline.value.moment(latest.since) ?? {};
  if (actor !== latest.leader || event?.type === 'Gap') return [];
  return [{ text: `Why does ${latest.leader} lead term ${latest.term}?`, moment: latest.since }];
}

function aboutOthers(path: Path) {
  return relatedSteps(timeline.value, path).flatMap(({ server, moment, isRejection }) => {
    if (isRejection === null) return [];
    const { from, message } = timeline.value.moment(moment) ?? {};
    const agrees = message?.type === 'PreVoteRequest' ? `would ${server} vote` : `does ${server} vote`;
    return [{ text: isRejection ? `Why does ${server} refuse?` : `Why ${agrees} for ${from}?`, moment }];
  });
}

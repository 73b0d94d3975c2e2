/** What clients notice: their writes, and how long they wait. */

import { columnsOf, wasHigh } from '../../health/lanes.ts';
import { usualAnswerMs } from '../../health/problems.ts';
import type { HealthSample } from '../../health/sample.ts';
import { shortTime } from '../../health/time-words.ts';
import { counted } from '../../health/words.ts';
import { Curve, HEIGHT, heightOfMs, Row } from './chart.tsx';
import { period, samples } from './health-state.ts';

const MOST_COLUMNS = 75;
/** As long as a step of the history, so that no column is empty. */
const LEAST_COLUMN_MS = 5000;
/** The part of a column that is filled. */
const FILLED = 0.6;
/** So a single failure can be seen. */
const LEAST_HEIGHT = 3;

/** Of the quota. */
const HIGH_SHARE = 0.8;

export function ClientRows({ last }: { readonly last: HealthSample }) {
  const { answerMs, doneWrites, failedWrites, groups } = last;
  const usual = usualAnswerMs(samples.value);
  const store = storeShare(last) ?? 0;
  // A refusal is no answer that a client waits for.
  const answer = answerMs === null ? 'no writes' : doneWrites === 0 ? 'none done' : shortTime(answerMs);
  return (
    <>
      <Row
        kind="writes"
        name="Writes"
        about={groups === undefined ? '■ done □ failed' : 'of all groups'}
        now={
          <strong class={failedWrites >= 0.5 ? 'big is-off' : 'big'}>
            {counted(doneWrites)} <small>a second</small>
          </strong>
        }
        note={aboutFailures(last)}
      >
        <Writes />
      </Row>
      {groups === undefined ? (
        <Row
          kind="answers"
          name="Answer time"
          about="99 % are faster"
          now={<strong class="big">{answer}</strong>}
          note={usual === null ? '' : `usually ${shortTime(usual)}`}
        >
          <Curve heightOf={(sample) => heightOfMs(sample.doneWrites === 0 ? null : sample.answerMs)} />
        </Row>
      ) : null}
      {last.isStoreFull ||
      wasHigh(samples.value, period.value, (sample) => (storeShare(sample) ?? 0) > HIGH_SHARE) ? (
        <Row
          kind="answers"
          name="Store"
          about="of the quota (dashed)"
          now={<strong class={store > HIGH_SHARE ? 'big is-off' : 'big'}>{Math.round(100 * store)} %</strong>}
        >
          <Curve heightOf={storeShare} limit={1} />
        </Row>
      ) : null}
    </>
  );
}

/** Hosts do not count failures. */
function aboutFailures({ failedWrites, leader, groups }: HealthSample): string {
  if (groups !== undefined) return `requests that wait for a leader: ${counted(groups.waitingRequests)}`;
  if (failedWrites >= 0.5) return `${counted(failedWrites)} fail each second`;
  return leader === null ? 'none can succeed' : 'none fails';
}

function storeShare({ resources }: HealthSample): number | null {
  const store = resources.find(({ kind }) => kind === 'store');
  return store === undefined ? null : store.used / store.limit;
}

function Writes() {
  const count = Math.min(MOST_COLUMNS, period.value.lengthMs / LEAST_COLUMN_MS);
  const means = (read: (sample: HealthSample) => number) =>
    columnsOf(samples.value, { period: period.value, count, read });
  const done = means(({ doneWrites }) => doneWrites);
  const failed = means(({ failedWrites }) => failedWrites);
  const most = Math.max(1, ...done.map((value, at) => value + (failed[at] as number)));
  return (
    <svg viewBox={`0 0 ${count} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path fill="var(--edge)" d={bars(done, most)} />
      <path fill="var(--paper)" stroke="var(--ink)" d={bars(failed, most, done)} />
    </svg>
  );
}

/** Each bar stands on one of `below`. */
function bars(lengths: readonly number[], most: number, below: readonly number[] = []): string {
  const texts = lengths.map((length, at) => {
    if (length <= 0) return '';
    const height = Math.max(LEAST_HEIGHT, (length / most) * (HEIGHT - 2));
    const bottom = HEIGHT - ((below[at] ?? 0) / most) * (HEIGHT - 2);
    return `M${at + (1 - FILLED) / 2} ${bottom}v${-height}h${FILLED}v${height}z`;
  });
  return texts.join('');
}

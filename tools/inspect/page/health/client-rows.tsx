/** The client-facing metrics: write throughput and p99 latency. */

import { columnsOf, wasHigh } from '../../health/health-timelines.ts';
import { usualLatencyMs } from '../../health/problems.ts';
import type { HealthSample } from '../../health/sample.ts';
import { shortTime } from '../../health/time-words.ts';
import { counted } from '../../health/words.ts';
import { Curve, HEIGHT, heightOfMs, Row } from './chart.tsx';
import { period, samples } from './health-state.ts';

const MAX_COLUMNS = 75;
/** A column spans at least the interval between samples in the members' history, so that none is empty. */
const MIN_COLUMN_MS = 5000;
/** The fraction of a column's width that its bar fills. */
const FILLED = 0.6;
/** The minimum height of a bar, which keeps a single failure visible. */
const MIN_HEIGHT = 3;

/** The fraction of the quota above which the store is highlighted. */
const HIGH_SHARE = 0.8;

export function ClientRows({ last }: { readonly last: HealthSample }) {
  const { answerMs, doneWrites, failedWrites, groups } = last;
  const usual = usualLatencyMs(samples.value);
  const store = storeShare(last) ?? 0;
  // The latency of rejected writes is not meaningful.
  const latency = answerMs === null ? 'no writes' : doneWrites === 0 ? 'all failed' : shortTime(answerMs);
  return (
    <>
      <Row
        kind="writes"
        name="Throughput"
        about={groups === undefined ? '■ succeeded □ failed' : 'all groups'}
        now={
          <strong class={failedWrites >= 0.5 ? 'big is-off' : 'big'}>
            {counted(doneWrites)} <small>writes/s</small>
          </strong>
        }
        note={aboutFailures(last)}
      >
        <Writes />
      </Row>
      {groups === undefined ? (
        <Row
          kind="answers"
          name="p99 latency"
          about="of writes"
          now={<strong class="big">{latency}</strong>}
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

/** The note beside the throughput. Hosts do not count failed writes, so theirs is about waiting requests. */
function aboutFailures({ failedWrites, leader, groups }: HealthSample): string {
  if (groups !== undefined) return `requests waiting for a leader: ${counted(groups.waitingRequests)}`;
  if (failedWrites >= 0.5) return `${counted(failedWrites)} failures/s`;
  return leader === null ? 'none can succeed' : 'no failures';
}

function storeShare({ resources }: HealthSample): number | null {
  const store = resources.find(({ kind }) => kind === 'store');
  return store === undefined ? null : store.used / store.limit;
}

function Writes() {
  const count = Math.min(MAX_COLUMNS, period.value.lengthMs / MIN_COLUMN_MS);
  const means = (read: (sample: HealthSample) => number) =>
    columnsOf(samples.value, { period: period.value, count, read });
  const done = means(({ doneWrites }) => doneWrites);
  const failed = means(({ failedWrites }) => failedWrites);
  const max = Math.max(1, ...done.map((value, at) => value + (failed[at] as number)));
  return (
    <svg viewBox={`0 0 ${count} ${HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
      <path fill="var(--edge)" d={bars(done, max)} />
      <path fill="var(--paper)" stroke="var(--ink)" d={bars(failed, max, done)} />
    </svg>
  );
}

/** `below` has the bars on which these are stacked. */
function bars(lengths: readonly number[], max: number, below: readonly number[] = []): string {
  const texts = lengths.map((length, at) => {
    if (length <= 0) return '';
    const height = Math.max(MIN_HEIGHT, (length / max) * (HEIGHT - 2));
    const bottom = HEIGHT - ((below[at] ?? 0) / max) * (HEIGHT - 2);
    return `M${at + (1 - FILLED) / 2} ${bottom}v${-height}h${FILLED}v${height}z`;
  });
  return texts.join('');
}

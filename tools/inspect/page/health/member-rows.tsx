/** One row per member: its roles over time, replication lag, disk and network latency, and CPU usage. */

import { Fragment } from 'preact';
import { laneOf, wasHigh } from '../../health/health-timelines.ts';
import { type HealthSample, LIMITS, type MemberSample } from '../../health/sample.ts';
import { shortTime } from '../../health/time-words.ts';
import { termStyle } from '../palette.ts';
import { Curve, heightOfMs, Row, spanStyle } from './chart.tsx';
import { period, samples } from './health-state.ts';

/** The metrics of each member, with their thresholds. */
const values = [
  ['lag', 'behindMs', `${LIMITS.behindMs / 1000} s`, (ms) => `${(ms / 1000).toFixed(ms < 100 ? 0 : 1)} s`],
  ['p99 fsync', 'diskMs', `${LIMITS.diskMs} ms`, shortTime],
  ['p99 RTT', 'networkMs', `${LIMITS.networkMs} ms`, shortTime],
  ['CPU', 'processor', `${LIMITS.processor * 100} %`, (share) => `${Math.round(share * 100)} %`],
] as const satisfies readonly (readonly [string, keyof typeof LIMITS, string, (value: number) => string])[];

/** Hosts report only fsync latency and CPU usage. */
const valuesOf = ({ groups }: HealthSample) =>
  values.filter(([, field]) => groups === undefined || field === 'diskMs' || field === 'processor');

export function MemberRows({ last }: { readonly last: HealthSample }) {
  return (
    <>
      <div class="health-row head">
        <h3 class="name">{last.groups === undefined ? 'Members' : 'Hosts'}</h3>
        <div class="track" />
        <div class="now">
          <span>{last.groups === undefined ? '' : 'groups'}</span>
          {valuesOf(last).map(([name, , limit]) => (
            <div key={name}>
              {name}
              <div class="quiet">{`limit ${limit}`}</div>
            </div>
          ))}
        </div>
      </div>
      {last.members.map((member) => (
        <Fragment key={member.id}>
          <Row
            kind="member"
            name={member.name}
            about={member.address}
            now={<MemberNow member={member} last={last} />}
            data-member={member.name}
          >
            <Lane {...member} />
          </Row>
          {/* Hosts get no extra charts, because the table of groups needs the space. */}
          {last.groups === undefined ? <MemberCharts {...member} /> : null}
        </Fragment>
      ))}
    </>
  );
}

/** Extra charts, shown only if a metric was abnormal during the displayed period. */
function MemberCharts({ name, id, learned }: MemberSample) {
  const sampleIn = ({ members }: HealthSample) => members.find((member) => member.id === id);
  const diskMs = (sample: HealthSample) => sampleIn(sample)?.diskMs ?? null;
  return (
    <>
      {wasHigh(samples.value, period.value, (sample) => (diskMs(sample) ?? 0) > LIMITS.diskMs) ? (
        <Row
          kind="detail"
          about={`fsync latency of ${name}`}
          note={`p99; limit ${LIMITS.diskMs} ms (dashed)`}
        >
          <Curve heightOf={(sample) => heightOfMs(diskMs(sample))} limit={heightOfMs(LIMITS.diskMs)} />
        </Row>
      ) : null}
      {learned !== null && learned < 1 ? (
        <Row
          kind="detail"
          about={`${name} has received`}
          now={<strong>{Math.floor(100 * learned)} %</strong>}
          note="of the leader's log"
        >
          <Curve heightOf={(sample) => sampleIn(sample)?.learned ?? null} limit={1} />
        </Row>
      ) : null}
    </>
  );
}

/**
 * The member's roles over time. A host's lane is grey, because each group has its own term, and its thickness
 * shows how many groups the host leads.
 */
function Lane({ id, name }: MemberSample) {
  const half = (led: number) => ({
    '--half': `${1 + (15 * led) / (samples.value.at(-1)?.groups?.count || 1)}px`,
  });
  return laneOf(samples.value, id).map(({ role, term, led, fromMs, toMs }) => (
    <span
      key={fromMs}
      class={`period ${role}${role === 'down' ? ' is-new' : ''}`}
      style={{ ...spanStyle(fromMs, toMs, 0.002), ...termStyle(term), ...(role === 'host' && half(led)) }}
    >
      <span>
        {{ leader: `${name} leads term ${term}`, candidate: 'asks for votes' }[role as string] ?? ''}
      </span>
    </span>
  ));
}

function MemberNow({ member, last }: { readonly member: MemberSample; readonly last: HealthSample }) {
  const { role, reason, isLearner, learned, leads, lacksLeader } = member;
  const asServer = last.leader === null || lacksLeader ? 'no leader' : role;
  const doing = leads === undefined ? asServer : `leads ${leads.led} of ${leads.of}`;
  if (role === 'down')
    return (
      <>
        {isLearner && (learned ?? 0) === 0 ? <span>not started</span> : <strong class="is-off">down</strong>}
        <span class="quiet">{reason}</span>
      </>
    );
  return (
    <>
      {role === 'leader' ? <strong>leader</strong> : <span>{doing}</span>}
      {valuesOf(last).map(([name, field, , text]) => {
        const value = member[field];
        return (
          <span key={name} class={value === null ? 'quiet' : value > LIMITS[field] ? 'is-off' : ''}>
            {/* For phones and screen readers. Otherwise the column header names the value. */}
            <small class="visually-hidden">{name} </small>
            {value === null ? '–' : text(value)}
          </span>
        );
      })}
    </>
  );
}

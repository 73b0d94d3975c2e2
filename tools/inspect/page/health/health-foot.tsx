/** Resource usage and recent events. */

import { eventsIn } from '../../health/events.ts';
import type { HealthSample, MemberSample, Resource } from '../../health/sample.ts';
import { clockTime, dateAndTime } from '../../health/time-words.ts';
import { GroupTable } from './group-table.tsx';
import { samples } from './health-state.ts';
import { TimeLink } from './time-axis.tsx';

/** A resource is highlighted above this fraction of its limit. */
const NEARLY_FULL = 0.8;
/** A certificate is highlighted this close to its expiry, because automatic renewal must have failed. */
const CERTIFICATE_MS = 30 * 24 * 60 * 60_000;
const SHOWN_EVENTS = 5;
const NAMES = { store: 'Store', disk: 'Disk space', files: 'Open files' } as const;

const number = new Intl.NumberFormat('en-US', { maximumFractionDigits: 1 });

export function HealthFoot({ last }: { readonly last: HealthSample }) {
  const events = eventsIn(samples.value).slice(0, SHOWN_EVENTS);
  const endOf = ({ certificateEndsMs }: MemberSample) => certificateEndsMs ?? Number.POSITIVE_INFINITY;
  const [certificate] = last.members
    .filter(({ certificateEndsMs }) => certificateEndsMs !== null)
    .sort((one, other) => endOf(one) - endOf(other));
  return (
    <footer class="health-foot">
      {last.groups === undefined ? null : <GroupTable last={last} />}
      <section>
        <h3>Highest resource usage</h3>
        <table>
          {last.resources.map((resource) => (
            <ResourceRow key={resource.kind} resource={resource} />
          ))}
          {certificate === undefined ? null : <CertificateRow member={certificate} nowMs={last.timeMs} />}
        </table>
      </section>
      <section>
        <h3>Recent events</h3>
        {events.length === 0 ? (
          <p class="quiet">
            No change of leader, members or alarms since {clockTime(samples.value[0]?.timeMs ?? 0)}.
          </p>
        ) : null}
        <table>
          {events.map(({ timeMs, text, effect }) => (
            <tr key={`${timeMs} ${text}`}>
              <td>
                <TimeLink timeMs={timeMs} />
              </td>
              <td>{text}</td>
              <td>{effect}</td>
            </tr>
          ))}
        </table>
      </section>
    </footer>
  );
}

function ResourceRow({ resource: { kind, member, used, limit } }: { readonly resource: Resource }) {
  const share = used / limit;
  const words =
    kind === 'files'
      ? `${number.format(used)} of ${number.format(limit)}`
      : `${bytesIn(kind === 'disk' ? limit - used : used)} ${kind === 'disk' ? 'free' : ''} of ${bytesIn(limit)}`;
  return (
    <tr class={share > NEARLY_FULL ? 'is-off' : ''}>
      <td>{NAMES[kind]}</td>
      <td>
        <div class="meter" style={{ '--used': `${100 * share}%` }} />
      </td>
      <td>{words}</td>
      <td class="quiet">{member}</td>
    </tr>
  );
}

function CertificateRow({ member, nowMs }: { readonly member: MemberSample; readonly nowMs: number }) {
  const endsMs = member.certificateEndsMs as number;
  return (
    <tr class={endsMs - nowMs < CERTIFICATE_MS ? 'is-off' : ''}>
      <td>Certificates</td>
      <td colSpan={2}>valid until {dateAndTime(endsMs)}</td>
      <td class="quiet">{member.name}</td>
    </tr>
  );
}

function bytesIn(bytes: number): string {
  return bytes < 2 ** 30 ? `${number.format(bytes / 2 ** 20)} MiB` : `${number.format(bytes / 2 ** 30)} GiB`;
}

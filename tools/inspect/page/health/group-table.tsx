/** The table of groups, bucketed by the hosts of their replicas. */

import type { GroupRow, HealthSample } from '../../health/sample.ts';
import { counted } from '../../health/words.ts';

export function GroupTable({ last: { members, groups } }: { readonly last: HealthSample }) {
  const rows = groups?.details?.rows ?? [];
  const most = Math.max(...rows.map(({ count }) => count));
  const hosts = members
    .map(({ name }) => name)
    .filter((name) => rows.some((row) => row.hosts.includes(name)));
  return (
    <section class="groups">
      <h3>
        Groups by replica placement <small>● running, ✕ not running</small>
      </h3>
      <table>
        <tr>
          {[...hosts, 'groups', 'state'].map((name) => (
            <th key={name}>{name}</th>
          ))}
        </tr>
        {rows.map((row) => (
          <tr
            key={`${row.hosts} ${row.missing} ${row.leaderless}`}
            class={row.leaderless > 0 ? 'is-off' : ''}
          >
            {hosts.map((host) => (
              <td key={host} class={row.missing.includes(host) ? 'is-off' : 'quiet'}>
                {row.missing.includes(host) ? '✕' : row.hosts.includes(host) ? '●' : ''}
              </td>
            ))}
            <td class="names">
              {row.names.map((name) => (
                <span key={name}>{name}</span>
              ))}
              {row.names.length > 0 ? null : <i style={{ width: `${(70 * row.count) / most}%` }} />}
              {row.names.length > 0
                ? ''
                : `${counted(row.count)}${row.hosts.length > 0 ? '' : ' on other hosts'}`}
            </td>
            <td>{stateOf(row)}</td>
          </tr>
        ))}
      </table>
    </section>
  );
}

function stateOf({ count, leaderless, spare }: GroupRow): string {
  if (leaderless > 0) return leaderless < count ? `${counted(leaderless)} have no leader` : 'no leader';
  return spare > 0 ? `available; tolerates ${spare} more down` : 'available; no redundancy';
}

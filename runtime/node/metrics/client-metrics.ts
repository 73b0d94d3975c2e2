/** The metrics of a member's client port. */

import { partsOf } from '../data-directory/member-parts.ts';
import { counter, type Metric, metric } from './metric-text.ts';

/** `member` is a node or a host. Empty if it has no client port. */
export function clientPortMetrics(member: object): readonly Metric[] {
  const status = partsOf(member)?.clients?.status;
  if (status === undefined) return [];
  const { connections, openCalls, unsentBytes, calls, failedCalls, disconnects } = status;
  return [
    metric('raftchart_client_connections', 'The connections to the client port.', connections),
    metric('raftchart_client_open_calls', 'Pending calls, with lock waits and watches.', openCalls),
    metric('raftchart_client_unsent_bytes', 'The responses that clients have not read yet.', unsentBytes),
    counter('raftchart_client_calls_total', 'The calls that clients have made.', calls),
    counter('raftchart_client_failed_calls_total', 'The calls that ended with an error.', failedCalls),
    {
      name: 'raftchart_client_disconnects_total',
      help: 'The connections that this member has closed, by reason.',
      type: 'counter',
      samples: Object.entries(disconnects).map(([reason, count]) => [{ reason }, count]),
    },
  ];
}

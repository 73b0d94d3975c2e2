/**
 * Checks that each server uses the latest configuration in its log, or that of its snapshot if the log has
 * none. @paper §6, §7
 */

import type { Configuration, LogIndex, ServerState } from '../../../generated/vocabulary.ts';
import { sameMembers } from '../../../spec/properties/cluster-view.ts';
import { formatConfiguration } from '../../trace/format-message.ts';

/** A configuration and the index of its entry. Unlike a server's record, no edit of the state changes it. */
export interface LoggedConfiguration {
  readonly index: LogIndex;
  readonly configuration: Configuration;
}

/**
 * Returns a description of the violation, or null. `committed` are all committed configurations, in log
 * order.
 */
export function checkConfiguration(
  { log, logStart, configurations, configuration, snapshot }: Readonly<ServerState>,
  committed: readonly LoggedConfiguration[],
): string | null {
  const last = configurations.at(-1);
  const latest = log.findLast((entry) => entry.configuration !== null);
  const asOf = (index: LogIndex) => committed.findLast((placed) => placed.index <= index)?.configuration;
  const expected = latest?.configuration ?? asOf(logStart.index) ?? configurations[0]?.configuration ?? null;
  if (last?.configuration !== configuration)
    return 'Its configuration is not the last one of `configurations`.';
  if (!sameMembers(configuration, expected)) {
    const where = latest === undefined ? `after ${logStart.index}` : `at ${latest.index}`;
    return `It uses ${formatConfiguration(configuration)}, but its log has another configuration ${where}.`;
  }
  if (snapshot === null) return null;
  const included = asOf(snapshot.lastIncludedIndex);
  return included === undefined || sameMembers(snapshot.configuration, included)
    ? null
    : `Its snapshot says ${formatConfiguration(snapshot.configuration)}, not ${formatConfiguration(included)}.`;
}

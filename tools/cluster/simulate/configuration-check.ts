/**
 * Checks that each server uses the latest configuration in its log, or that of its snapshot if the log has
 * none. @paper §6, §7
 */

import type {
  LogEntry,
  LogIndex,
  NodeId,
  ServerState,
  SnapshotMetadata,
} from '../../../generated/vocabulary.ts';
import { lastIndexOf, sameMembers } from '../../../spec/cluster-view.ts';
import type { PlacedConfiguration } from '../../../spec/state.ts';
import type { Configuration } from '../../../spec/vocabulary.ts';
import { formatConfiguration } from '../../trace/format-message.ts';
import type { WatchedServer } from './cluster-watch.ts';

/**
 * The inputs of the last check that passed. The last entry stands for the whole log, because logs that end in
 * the same entry are equal.
 */
interface Checked {
  log: readonly LogEntry[];
  logStart: number;
  lastIndex: number;
  lastEntry: LogEntry | undefined;
  configuration: Configuration;
  latest: PlacedConfiguration | undefined;
  snapshot: SnapshotMetadata | null;
  committedCount: number;
}

/** Scans a server's log again only if one of the inputs in `Checked` has changed. */
export class ConfigurationCheck {
  readonly #passed = new Map<NodeId, Checked>();

  /**
   * Returns a description of the violation, or null. `committed` are all committed configurations, in log
   * order.
   */
  check({ id, running, state }: WatchedServer, committed: readonly PlacedConfiguration[]): string | null {
    if (!running) return null;
    const passed = this.#passed.get(id);
    if (passed !== undefined && isUnchanged(passed, state, committed.length)) return null;
    const violation = checkConfiguration(state, committed);
    if (violation === null) this.#passed.set(id, checkedOf(state, committed.length));
    return violation;
  }
}

function isUnchanged(passed: Checked, state: Readonly<ServerState>, committedCount: number): boolean {
  const { log, configurations } = state;
  return (
    passed.log === log &&
    passed.lastEntry === (log.length === 0 ? undefined : log[log.length - 1]) &&
    passed.logStart === state.logStart.index &&
    passed.lastIndex === state.logStart.index + log.length &&
    passed.configuration === state.configuration &&
    passed.latest === (configurations.length === 0 ? undefined : configurations[configurations.length - 1]) &&
    passed.snapshot === state.snapshot &&
    passed.committedCount === committedCount
  );
}

function checkedOf(state: Readonly<ServerState>, committedCount: number): Checked {
  const { log, logStart, configuration, configurations, snapshot } = state;
  return {
    log,
    logStart: logStart.index,
    lastIndex: lastIndexOf(state),
    lastEntry: log.at(-1),
    configuration,
    latest: configurations.at(-1),
    snapshot,
    committedCount,
  };
}

function checkConfiguration(
  { log, logStart, configurations, configuration, snapshot }: Readonly<ServerState>,
  committed: readonly PlacedConfiguration[],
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

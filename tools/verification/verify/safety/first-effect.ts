/** Finds the first step of a run in which the core behaves differently with and without the edit. */

import type { ServerCore } from '../../../../runtime/raft/server-core.ts';
import { formatConfiguration } from '../../../trace/format-message.ts';
import { Run } from '../../search/cluster-run.ts';
import { serverTimers } from '../../search/cluster-settings.ts';
import type { Finding } from '../../search/finding.ts';
import { takeInBoth } from '../../search/phase-comparison.ts';
import { RunEffects } from '../../search/run-effects.ts';
import { changesBetween } from '../differences/changes-between.ts';
import type { Change } from '../differences/difference.ts';

export interface FirstEffect {
  /** The number of the action, from 1. In a report it is that of the step in the diagram. */
  readonly step: number;
  readonly server: string;
  /** The server, its timers and its disk after the step, and the messages in flight. */
  readonly changes: readonly Change[];
}

/**
 * Replays the run on both cores. Returns null if no step differs, or if the first step that differs does not
 * belong to a single server.
 */
export function firstEffectOf(
  { settings, actions }: Finding,
  oldCore: ServerCore,
  core: ServerCore,
): FirstEffect | null {
  const [old, now] = [oldCore, core].map((one) =>
    Run.start(settings, { core: one, effects: new RunEffects() }),
  ) as [Run, Run];
  const same = takeInBoth(old, now, actions);
  const action = actions[same];
  if (action === undefined || !('server' in action)) return null;
  const [expected, actual] = [old, now].map((run) => viewOf(run, action.server)) as [object, object];
  // Only expected fields are compared, and the edit may send a message more.
  const added = Object.fromEntries(Object.keys(actual).map((name) => [name, undefined]));
  return {
    step: same + 1,
    server: (now.servers[action.server] as Run['servers'][number]).live.id,
    changes: changesBetween({ name: '', expected: { ...added, ...expected }, actual }),
  };
}

function viewOf({ servers, messages }: Run, server: number): object {
  const { live, disk, timers, openRequests } = servers[server] as Run['servers'][number];
  const sent = messages.map(({ to, message }) => [`${message.type} to ${to}`, message]);
  const starts = timers.map((ms, timer) => [serverTimers[timer], ms < 0 ? 'stopped' : `started at ${ms} ms`]);
  const configurations = live.configurations.map(
    ({ index, configuration }) => `${formatConfiguration(configuration)} at ${index}`,
  );
  return {
    ...live,
    configurations,
    followers: Object.fromEntries(live.followers),
    ...Object.fromEntries([...sent, ...starts]),
    'requests without a response': openRequests,
    disk: { ...disk.contents, queue: disk.orders.map(({ kind }) => kind), pendingSnapshot: disk.snapshot },
  };
}

/** A run that ends with a violation. */

import type { Violation } from '../../../spec/invariants.ts';
import { type Action, listActions } from './actions.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import { livenessViolationOf } from './fair-run.ts';
import { Run, type RunContext } from './run.ts';

/** Plain data, so it can be replayed or sent to another process. */
export interface Finding {
  readonly kind: 'cluster';
  readonly violation: Violation;
  readonly settings: ClusterSettings;
  readonly actions: readonly Action[];
}

/** The id of a liveness violation: the cluster makes no progress although all faults have ended. */
export const STANDSTILL = 'standstill';

export function findingOf({ harm, settings, lastAction }: Run): Finding | null {
  return (
    harm.violation && {
      kind: 'cluster',
      violation: harm.violation,
      settings,
      actions: listActions(lastAction),
    }
  );
}

/** Checks liveness on a copy of the run. The original is not modified. */
export function checkLiveness(run: Run): Finding | null {
  const fair = run.copy();
  const seen = livenessViolationOf(fair);
  if (fair.harm.violation !== null) return findingOf(fair);
  if (seen === null) return null;
  const { id: server } = (run.servers[0] as (typeof run.servers)[number]).live;
  const violation = { id: STANDSTILL, name: 'a cluster without faults commits entries', server, seen };
  return { kind: 'cluster', violation, settings: run.settings, actions: listActions(run.lastAction) };
}

/** Replays the actions, up to the first violation. */
export function repeatActions(
  { settings, actions }: Pick<Finding, 'settings' | 'actions'>,
  context: RunContext,
): Run {
  const run = Run.start(settings, context);
  for (const action of actions) {
    if (run.harm.violation !== null) break;
    run.take(action);
  }
  return run;
}

/** Replays the run. Returns it if it violates the same property, and otherwise null. */
export function repeat(finding: Finding, context: RunContext): Finding | null {
  const run = repeatActions(finding, context);
  const { id } = finding.violation;
  const found = findingOf(run) ?? (id === STANDSTILL ? checkLiveness(run) : null);
  return found?.violation.id === id ? found : null;
}

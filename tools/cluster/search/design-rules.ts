/**
 * Checks a run against the internal invariants, whose failure is not in itself a safety violation. The run is
 * replayed from its start, because these checks need much of its history.
 */

import type { NodeId } from '../../../generated/vocabulary.ts';
import { nameOfEvent, type ServerView } from '../../../spec/cluster-view.ts';
import { InvariantChecker } from '../../../spec/invariant-checker.ts';
import { type Invariant, invariants, type Violation } from '../../../spec/invariants.ts';
import { type Action, listActions } from './actions.ts';
import type { ClusterSettings } from './cluster-settings.ts';
import type { Finding } from './finding.ts';
import { type ObservedStep, Run, type RunContext } from './run.ts';
import type { SearchedServer } from './searched-server.ts';

const designRules = invariants.filter(({ isHarm }) => isHarm !== true);

/** The search continues from this many failures of an invariant, and then stops checking it. */
const FOLLOWED_VIOLATIONS = 3;

export class DesignRules {
  /** The first run that broke each invariant, by invariant id. */
  readonly broken = new Map<string, Finding>();
  readonly #counts = new Map<string, number>();
  readonly #context: RunContext;

  constructor(context: RunContext) {
    this.#context = context;
  }

  /** Returns the run up to the first broken invariant, or null. */
  judge(settings: ClusterSettings, actions: readonly Action[]): Finding | null {
    const checked = designRules.filter(({ id }) => (this.#counts.get(id) ?? 0) < FOLLOWED_VIOLATIONS);
    const finding = violationOf(checked, { settings, actions }, this.#context);
    if (finding === null) return null;
    const { id } = finding.violation;
    this.#counts.set(id, (this.#counts.get(id) ?? 0) + 1);
    if (!this.broken.has(id)) this.broken.set(id, finding);
    return finding;
  }
}

/** The run up to the first violation of one of these invariants, or null. */
export function violationOf(
  checked: readonly Invariant[],
  { settings, actions }: Pick<Finding, 'settings' | 'actions'>,
  { core, effects }: RunContext,
): Finding | null {
  const observer = new RuleObserver(checked);
  const run = Run.start(settings, { core, effects, observer });
  for (const action of actions) {
    if (observer.violation !== null || run.harm.violation !== null) break;
    run.take(action);
  }
  const { violation } = observer;
  return violation && { kind: 'cluster', violation, settings, actions: listActions(run.lastAction) };
}

class RuleObserver {
  violation: Violation | null = null;
  readonly #checker: InvariantChecker;
  readonly #views = new Map<NodeId, ServerView>();

  constructor(checked: readonly Invariant[]) {
    this.#checker = new InvariantChecker(checked);
  }

  stepped(_run: Run, { server, event, sent, effects }: ObservedStep): void {
    const { live, disk } = server;
    this.#views.set(live.id, { running: true, role: live.role, state: live, disk: disk.contents });
    this.violation ??= this.#checker.check({
      servers: this.#views,
      step: {
        server: live.id,
        event: event && nameOfEvent(event),
        sent,
        applied: effects.applied,
        touchedTimers: effects.touchedTimers,
      },
    });
  }

  crashed(_run: Run, { live, disk }: SearchedServer): void {
    this.#views.set(live.id, { running: false, role: live.role, state: live, disk: disk.contents });
    const step = { server: live.id, event: null, sent: [], applied: [], touchedTimers: false };
    this.violation ??= this.#checker.check({ servers: this.#views, step });
  }
}

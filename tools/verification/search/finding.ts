/** A run that ends with a violation, and its replay. */

import type { Violation } from '../../../spec/properties/invariants.ts';
import { type Action, listActions } from './actions.ts';
import { Run, type RunContext } from './cluster-run.ts';
import { type ClusterSettings, nameOfServer } from './cluster-settings.ts';
import { livenessViolationOf } from './fair-run.ts';
import { designInvariants, LemmaChecker } from './lemma-checker.ts';
import type { ModelFinding } from './models.ts';
import { quiescenceViolationOf } from './quiesced-run.ts';
import { RunEffects } from './run-effects.ts';
import { leads } from './safety-checker.ts';
import { canWorkAlone } from './working-quorum.ts';

/**
 * `safety` and `liveness`: users would see the violation. `lemma`: the proof no longer holds, but another one
 * might. `invariant`: only an invariant of this design is broken.
 */
export type Severity = 'safety' | 'lemma' | 'liveness' | 'invariant';

/** From the worst. What users would see comes before what only the proof needs. */
const bySeverity: readonly Severity[] = ['safety', 'liveness', 'lemma', 'invariant'];

/** Lower is worse. Every choice between findings goes by this, and having none is best. */
export const rankOf = (severity?: Severity | null): number =>
  severity ? bySeverity.indexOf(severity) : Infinity;

/** Plain data, so it can be replayed or sent to another process. */
export interface Finding {
  readonly kind: 'cluster';
  readonly severity: Severity;
  readonly violation: Violation;
  readonly settings: ClusterSettings;
  readonly actions: readonly Action[];
}

export function severityOf(finding: Finding | ModelFinding): Severity {
  if (finding.kind === 'cluster') return finding.severity;
  return finding.isLemma ? 'lemma' : finding.isLiveness ? 'liveness' : 'safety';
}

/** The id of a liveness violation, as traces have it: no progress although a quorum has no faults. */
export const LIVENESS = 'standstill';

export function findingIn({ settings, lastAction }: Run, severity: Severity, violation: Violation): Finding {
  return { kind: 'cluster', severity, violation, settings, actions: listActions(lastAction) };
}

/** A violation after an invented message refutes only the proof, because no server may ever send it. */
export function findingOf(run: Run, checker: LemmaChecker | null = null): Finding | null {
  const { violation } = run.safety;
  if (violation !== null && !run.hasInventions) return findingIn(run, 'safety', violation);
  const broken = checker?.brokenLemma ?? violation;
  return broken && findingIn(run, 'lemma', broken);
}

/** Checks liveness on a copy of the run. The original is not modified. */
export function checkLiveness(run: Run): Finding | null {
  const { core, effects } = run.context;
  const fair = run.copy({ core, effects });
  const seen = livenessViolationOf(fair);
  if (seen === null || fair.safety.violation !== null) return findingOf(fair);
  const { id: server } = (run.servers[0] as (typeof run.servers)[number]).live;
  return findingIn(run, 'liveness', {
    id: LIVENESS,
    name: 'a cluster without faults commits entries',
    server,
    seen,
  });
}

/** Checks liveness after these servers crash. Each stays down, unless the others need it for a quorum. */
export function checkFailures(run: Run, servers: readonly number[]): Finding | null {
  const failed = run.copy({ core: run.context.core, effects: new RunEffects() });
  failed.take({ kind: 'loss' });
  for (const server of servers)
    failed.take(
      canWorkAlone(failed, (id) => failed.isUp(id) && id !== nameOfServer(server))
        ? { kind: 'outage', server }
        : { kind: 'crash', server, keptCount: 0, keepsSnapshot: false },
    );
  return findingOf(failed) ?? checkLiveness(failed);
}

/**
 * Checks liveness after the crash of a leader whose membership change is not committed. Servers then disagree
 * on who may vote and lead. A leader that survives would end the change, and hide that none can succeed it.
 */
export function checkSuccession(run: Run): Finding | null {
  const server = run.servers.findIndex(
    ({ live }) => leads(live) && live.configurations.some(({ index }) => index > live.commitIndex),
  );
  return server < 0 || run.hasInventions ? null : checkFailures(run, [server]);
}

const QUIESCENCE = { id: 'quiescence', name: 'a quiesced cluster has no work left' };

/** True if nothing worse can follow. Safety does not depend on quiescence. */
export const isFinal = ({ severity, violation }: Pick<Finding, 'severity' | 'violation'>) =>
  severity === 'safety' || violation.id === QUIESCENCE.id;

/** Checks liveness for a cluster that quiesces now. */
export function checkQuiescence(run: Run): Finding | null {
  const stall = quiescenceViolationOf(run);
  return stall && findingIn(run, 'liveness', { ...QUIESCENCE, ...stall });
}

/** Replays the actions, up to the first safety violation, or until `isOver` returns true. */
export function repeatActions(
  { settings, actions }: Pick<Finding, 'settings' | 'actions'>,
  context: RunContext,
  isOver = () => false,
): Run {
  const run = Run.start(settings, context);
  for (const action of actions) {
    if (run.safety.violation !== null || isOver()) break;
    run.take(action);
  }
  return run;
}

/** Replays the run. Returns it if it violates the same property, and otherwise null. */
export function repeat(finding: Finding, context: RunContext): Finding | null {
  const found = violationIn(finding, context);
  const isWeaker = finding.severity === 'safety' && found?.severity !== 'safety';
  return found?.violation.id === finding.violation.id && !isWeaker ? found : null;
}

function violationIn(finding: Finding, context: RunContext): Finding | null {
  const { severity, violation } = finding;
  if (severity === 'safety' || severity === 'liveness') {
    const run = repeatActions(finding, context);
    return (
      findingOf(run) ??
      (severity === 'safety'
        ? null
        : violation.id === QUIESCENCE.id
          ? checkQuiescence(run)
          : checkLiveness(run))
    );
  }
  const observer = new LemmaChecker(designInvariants.filter(({ id }) => id === violation.id));
  const run = repeatActions(
    finding,
    { ...context, observer },
    () => (observer.brokenLemma ?? observer.brokenInvariant) !== null,
  );
  const { brokenInvariant } = observer;
  return brokenInvariant ? findingIn(run, 'invariant', brokenInvariant) : findingOf(run, observer);
}

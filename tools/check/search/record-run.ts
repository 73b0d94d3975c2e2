/** Replays a counterexample, and records its trace and the transitions of each action. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import { toBase64 } from '../../trace/base64.ts';
import type { Action } from './actions.ts';
import { Run, type RunContext } from './cluster-run.ts';
import { nameOfServer } from './cluster-settings.ts';
import { livenessViolationOf } from './fair-run.ts';
import { type Finding, LIVENESS } from './finding.ts';
import { RunEffects } from './run-effects.ts';
import { RunNotes, timeIn } from './run-notes.ts';

export interface RecordedRun {
  /** The lines of a trace, which `raftchart trace` draws. */
  readonly lines: readonly string[];
  /** For each action, the transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: readonly (readonly number[])[];
}

/** For a liveness violation, the trace also includes the fault-free continuation. */
export function recordRun(finding: Omit<Finding, 'severity'>, core: ServerCore): RecordedRun {
  const lines: string[] = [];
  let action = 0;
  const file = new ClusterTrace({
    writeLine: (line) => lines.push(line),
    nowMs: () => action,
    base64: toBase64,
    version: 'explorer',
    writer: 'explorer',
    clock: 'steps',
  });
  const onAction = () => {
    action += 1;
  };
  const branches = repeatCluster(finding, { file, core, onAction });
  const { id, name, server, seen } = finding.violation;
  file.add({ kind: 'violation', server, id, text: `${name}: ${seen}` });
  return { lines, branches };
}

interface Recording {
  readonly file: ClusterTrace;
  readonly core: ServerCore;
  readonly onAction: () => void;
}

function repeatCluster(
  { settings, actions, violation }: Omit<Finding, 'severity'>,
  { file, core, onAction }: Recording,
) {
  const effects = new RunEffects();
  const notes = new RunNotes();
  let run: Run | null = null;
  let toldMs = 0;
  // The time is noted only with leases, because no rule depends on it otherwise.
  const tellTime = () => {
    if (run === null || !settings.limits.leaseLimits || run.nowMs - toldMs < 1) return;
    toldMs = run.nowMs;
    file.add({ kind: 'note', what: 'time', text: timeIn(run) });
  };
  const context: RunContext = {
    effects,
    core: tracedCore(file, core, tellTime),
    observer: {
      stepped: (stepping, step) => {
        for (const text of notes.afterStep(stepping, step)) file.add({ kind: 'note', what: 'step', text });
      },
      crashed: (_run, { live }) => file.add({ kind: 'crash', server: live.id, text: 'crashes' }),
    },
  };
  const started = Run.start(settings, context);
  run = started;
  const branches = actions.map((action) => {
    onAction();
    const note = noteBefore(action);
    if (note !== null) file.add({ kind: 'note', what: 'step', text: note });
    effects.branches.length = 0;
    started.take(action);
    return effects.branches.slice();
  });
  onAction();
  if (violation.id === LIVENESS) livenessViolationOf(started);
  return branches;
}

function noteBefore(action: Action): string | null {
  if (action.kind === 'invention')
    return `${nameOfServer(action.sender)} has not sent the next message, but the lemmas allow it to`;
  return action.kind === 'arrival' && action.isOld
    ? `an earlier ${action.type} of ${action.from} arrives, late or again`
    : null;
}

/** Gives each server its own tracing core. */
function tracedCore(file: ClusterTrace, core: ServerCore, beforeStep: () => void): ServerCore {
  const cores = new Map<NodeId, ServerCore>();
  return {
    start: (state, effects) => {
      const traced = file.coreOf(core);
      cores.set(state.id, traced);
      return traced.start(state, effects);
    },
    step: (server, event, effects) => {
      beforeStep();
      cores.get(server.id)?.step(server, event, effects);
    },
  };
}

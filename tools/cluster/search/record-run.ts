/** Replays a counterexample, and records its trace and the transitions of each action. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import { toBase64 } from '../../trace/base64.ts';
import { livenessViolationOf } from './fair-run.ts';
import { type Finding, STANDSTILL } from './finding.ts';
import type { LockFinding } from './locks/find-lock-harm.ts';
import { LockRun } from './locks/lock-run.ts';
import { Run, type RunContext } from './run.ts';
import { RunEffects } from './run-effects.ts';
import { RunNotes, timeIn } from './run-notes.ts';

export interface RecordedRun {
  /** The lines of a trace, which `raftchart trace` draws. */
  readonly lines: readonly string[];
  /** For each action, the transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: readonly (readonly number[])[];
}

/** For a liveness violation, the trace also includes the fault-free continuation. */
export function recordRun(finding: Finding | LockFinding, core: ServerCore): RecordedRun {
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
  const branches =
    finding.kind === 'locks'
      ? repeatLocks(finding, file, onAction)
      : repeatCluster(finding, { file, core, onAction });
  const { id, name, server, seen } = finding.violation;
  file.add({ kind: 'violation', server, id, text: `${name}: ${seen}` });
  return { lines, branches };
}

/** Describes the run with one line per event. */
export function describeLockRun({ settings, actions }: LockFinding): readonly string[] {
  const run = new LockRun(settings);
  return actions.flatMap((action, index) => {
    run.story.length = 0;
    run.take(action);
    return run.story.map((text) => `${String(index + 1).padStart(7)}  ${text}`);
  });
}

/** Records the run as notes, because the trace format has no steps for lock requests. */
function repeatLocks({ settings, actions }: LockFinding, file: ClusterTrace, onAction: () => void) {
  const run = new LockRun(settings);
  return actions.map((action) => {
    onAction();
    run.branches.length = 0;
    run.story.length = 0;
    run.take(action);
    for (const text of run.story) file.add({ kind: 'note', what: 'lock', text });
    return run.branches.slice();
  });
}

interface Recording {
  readonly file: ClusterTrace;
  readonly core: ServerCore;
  readonly onAction: () => void;
}

function repeatCluster({ settings, actions, violation }: Finding, { file, core, onAction }: Recording) {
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
    effects.branches.length = 0;
    started.take(action);
    return effects.branches.slice();
  });
  onAction();
  if (violation.id === STANDSTILL) livenessViolationOf(started);
  return branches;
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

/** Replays a counterexample, and records its trace and the transitions of each step. */

import type { NodeId, ServerMessage } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import { toBase64 } from '../../trace/base64.ts';
import type { Action } from './actions.ts';
import { type ObservedStep, Run } from './cluster-run.ts';
import { nameOfServer } from './cluster-settings.ts';
import { livenessViolationOf } from './fair-run.ts';
import { type Finding, LIVENESS } from './finding.ts';
import type { Sending } from './invented-messages.ts';
import { LemmaChecker } from './lemma-checker.ts';
import { RunEffects } from './run-effects.ts';
import { describeDecoding, RunNotes, timeIn } from './run-notes.ts';
import type { SearchedServer } from './searched-server.ts';

/** A step is an action that a server notices. The loss of messages, for example, is none. */
export interface RecordedRun {
  /** The lines of a trace, which `raftchart trace` draws. */
  readonly lines: readonly string[];
  /** For each step, the transitions that were taken, by their numbers in searched-branches.ts. */
  readonly branches: readonly (readonly number[])[];
  /** For each action, the number of its step, or of the step before it. */
  readonly steps: readonly number[];
  /** The values of the fields that the diagram omits, one line for each field. */
  readonly fields: readonly string[];
}

/** For a liveness violation, the trace also includes the fault-free continuation. */
export function recordRun(finding: Omit<Finding, 'severity'>, core: ServerCore): RecordedRun {
  return new Recording(finding, core).record();
}

class Recording {
  readonly #finding: Omit<Finding, 'severity'>;
  readonly #core: ServerCore;
  readonly #lines: string[] = [];
  readonly #effects = new RunEffects();
  readonly #notes = new RunNotes();
  readonly #checker = new LemmaChecker();
  #run: Run | null = null;
  #step = 0;
  /** True once a server has noticed the current action. */
  #isNoticed = false;
  /** True after the violation. Its action may go on. */
  #isOver = false;
  /** The transitions of the current action, up to the violation. */
  #taken: readonly number[] = [];
  /** False in the continuation of a liveness violation, which the diagram leaves out. */
  #isDrawn = true;
  #toldMs = 0;
  readonly #file = new ClusterTrace({
    writeLine: (line) => {
      if (!this.#isOver) this.#lines.push(line);
    },
    nowMs: () => this.#step,
    base64: toBase64,
    version: 'explorer',
    writer: 'explorer',
    clock: 'steps',
  });

  constructor(finding: Omit<Finding, 'severity'>, core: ServerCore) {
    this.#finding = finding;
    this.#core = core;
  }

  record(): RecordedRun {
    const { settings, actions, violation } = this.#finding;
    const run = Run.start(settings, { effects: this.#effects, core: this.#tracedCore(), observer: this });
    this.#run = run;
    const branches: (readonly number[])[] = [];
    const steps = actions.map((action) => {
      this.#step = branches.length + 1;
      this.#isNoticed = false;
      this.#taken = [];
      this.#effects.branches.length = 0;
      const note = noteBefore(action);
      if (note !== null) this.#file.add({ kind: 'note', what: 'step', text: note });
      if (run.take(action) && action.kind === 'outage') this.#stayDown(action.server);
      if (this.#isNoticed) branches.push(this.#taken);
      return branches.length;
    });
    this.#step = branches.length + 1;
    this.#isDrawn = false;
    if (violation.id === LIVENESS) livenessViolationOf(run);
    const { id, name, server, seen } = violation;
    this.#isOver = false;
    this.#file.add({ kind: 'violation', server, id, text: `${name}: ${seen}` });
    return { lines: this.#lines, branches, steps, fields: this.#notes.describeFields() };
  }

  stepped(run: Run, step: ObservedStep): void {
    this.#isNoticed = true;
    const isDrawn = this.#isDrawn && !this.#isOver;
    if (isDrawn && step.event !== null) this.#notes.addFields(this.#step, step.event);
    if (!this.#isOver) this.#taken = this.#effects.branches.slice();
    for (const text of this.#notes.afterStep(run, step)) this.#file.add({ kind: 'note', what: 'step', text });
    this.#checker.stepped(run, step);
    const found = [this.#checker.brokenLemma, run.safety.violation];
    this.#isOver ||= found.some((one) => one?.id === this.#finding.violation.id);
  }

  crashed(run: Run, server: SearchedServer): void {
    this.#file.add({ kind: 'crash', server: server.live.id, text: 'crashes' });
    this.#checker.crashed(run, server);
  }

  raised(server: NodeId, version: number): void {
    const text = `${server} learns of cluster version ${version} from the next message`;
    this.#file.add({ kind: 'note', what: 'step', text });
  }

  decoded(sending: Sending, received: ServerMessage | string): void {
    const text = describeDecoding(sending, received);
    if (text !== null) this.#file.add({ kind: 'note', what: 'step', text });
  }

  #stayDown(server: number): void {
    this.#isNoticed = true;
    this.#file.add({ kind: 'crash', server: nameOfServer(server), text: 'crashes, and stays down' });
  }

  /** Gives each server its own tracing core. */
  #tracedCore(): ServerCore {
    const cores = new Map<NodeId, ServerCore>();
    return {
      start: (state, effects) => {
        const traced = this.#file.coreOf(this.#core);
        cores.set(state.id, traced);
        return traced.start(state, effects);
      },
      step: (server, event, effects) => {
        // Some lemmas try a step on a copy of the server.
        if (effects !== this.#effects) return this.#core.step(server, event, effects);
        this.#tellTime();
        cores.get(server.id)?.step(server, event, effects);
      },
    };
  }

  /** The time is noted only with leases, because no rule depends on it otherwise. */
  #tellTime(): void {
    const run = this.#run;
    if (run === null || !run.settings.limits.leaseLimits || run.nowMs - this.#toldMs < 1) return;
    this.#toldMs = run.nowMs;
    this.#file.add({ kind: 'note', what: 'time', text: timeIn(run) });
  }
}

function noteBefore(action: Action): string | null {
  if (action.kind === 'raise')
    return `${nameOfServer(action.first)} learns of cluster version ${action.version}`;
  if (action.kind === 'invention')
    return `${nameOfServer(action.sender)} has not sent the next message, but the lemmas allow it to`;
  return action.kind === 'arrival' && action.isOld
    ? `an earlier ${action.type} of ${action.from} arrives, late or again`
    : null;
}

/** A run that leads to a violation: in memory, as text, and as the lines of a trace. */

import type { LogEntry, LogPosition, NodeId } from '../../../generated/vocabulary.ts';
import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import type { Violation } from '../../../spec/properties/invariants.ts';
import { toBase64 } from '../../trace/base64.ts';
import { formatConfiguration, formatEvent, formatMessage } from '../../trace/format-message.ts';
import type { Sending } from '../search/invented-messages.ts';
import type { Bounds } from './bounds.ts';
import { Cluster } from './cluster.ts';
import type { Counterexample as FoundRun } from './engine/breadth-first.ts';
import type { Move } from './engine/successors.ts';
import type { TakenStep } from './history-variables.ts';
import type { LocalEvent, LocalState, LocalStep } from './local-state.ts';
import { localStep } from './local-step.ts';

/** One action of a run. */
export interface TraceStep {
  /**
   * What happened: a message was delivered, lost, or duplicated (delivered, but still in flight), or a local
   * event occurred, such as a timeout, a client request, a crash or a completed write.
   */
  readonly kind: Move['kind'];
  readonly server: NodeId;
  /** A human-readable description. */
  readonly text: string;
  /** The steps of the server, in order. Empty if a message is lost. */
  readonly steps: readonly (LocalStep & { readonly localEvent: LocalEvent })[];
  readonly lost: Sending | null;
}

/** The steps that lead to a violation, including the violating step. */
export interface Counterexample {
  readonly violation: Violation;
  readonly trace: readonly TraceStep[];
}

export function counterexampleOf(cluster: Cluster, found: FoundRun | null): Counterexample | null {
  if (found === null) return null;
  const { violation, moves, stepCount } = found;
  const all = Number.POSITIVE_INFINITY;
  const trace = moves.map((move, index) =>
    traceStep(cluster, move, index < moves.length - 1 ? all : stepCount),
  );
  return { violation, trace };
}

/**
 * Describes one action. Only its first `stepCount` steps are kept, so that the trace ends at the violation.
 */
function traceStep(cluster: Cluster, { kind, message, action }: Move, stepCount: number): TraceStep {
  if (action === null) {
    const lost = cluster.messages.valueOf(message);
    const text = `${lost.to}: ${formatMessage(lost.message)} is lost`;
    return { kind, server: lost.to, text, steps: [], lost };
  }
  const server = cluster.servers[action.server] as NodeId;
  const steps = action.steps.slice(0, stepCount);
  const ending = kind === 'repetition' ? ' (and may arrive again)' : '';
  const text = `${server}: ${steps.map(stepText).join(nextLine)}${ending}`;
  return { kind, server, text, steps, lost: null };
}

const nextLine = '\n       ';

export function stepText({ localEvent, sent, after }: TakenStep): string {
  const { role, currentTerm, votedFor, logStart, log, commitIndex } = after.server;
  const start = logStart.index === 0 ? [] : [`..${positionText(logStart)}`];
  const terms = [...start, ...log.map(entryText)].join(' ');
  const messages = sent.map(({ to, message }) => `${nextLine}-> ${to} ${formatMessage(message)}`).join('');
  const vote = votedFor === null ? '' : `, vote ${votedFor}`;
  return `${eventText(localEvent)}: ${role}, term ${currentTerm}${vote}, log [${terms}], commit ${commitIndex}${messages}`;
}

const positionText = ({ index, term }: LogPosition) => `${index}@${term}`;

const entryText = ({ term, configuration }: LogEntry) =>
  configuration === null ? String(term) : `${term}${formatConfiguration(configuration)}`;

function eventText(localEvent: LocalEvent): string {
  switch (localEvent.type) {
    case 'WriteEnded':
    case 'SnapshotWritten':
    case 'Restarted':
      return localEvent.type;
    case 'Crashed': {
      const { keptCount, hasSnapshot } = localEvent;
      return `Crashed, ${keptCount} parts of the write were kept${hasSnapshot ? ', and the snapshot' : ''}`;
    }
    default:
      return formatEvent(localEvent);
  }
}

/** Replays the run with a core that writes a trace. `time` is the number of the action. */
export function linesOfTrace(
  bounds: Bounds,
  core: ServerCore,
  { trace, violation }: Counterexample,
): readonly string[] {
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
  const servers = new Map<NodeId, { readonly core: ServerCore; local: LocalState }>();
  const take = (id: NodeId, localEvent: LocalEvent) => {
    const server = servers.get(id);
    if (server === undefined) return;
    server.local = localStep(server.core, server.local, localEvent).after;
    if (localEvent.type === 'Crashed') file.add({ kind: 'crash', server: id, text: 'crashes' });
  };
  for (const local of new Cluster(bounds).unstarted()) {
    servers.set(local.server.id, { core: file.coreOf(core), local });
    take(local.server.id, { type: 'Restarted' });
  }
  for (const { server, steps, lost } of trace) {
    action += 1;
    if (lost !== null) {
      const { to, message } = lost;
      file.add({ kind: 'lost', from: message.from, to, message });
    }
    for (const { localEvent } of steps) take(server, localEvent);
  }
  const { id, name, server, seen } = violation;
  file.add({ kind: 'violation', server, id, text: `${name}: ${seen}` });
  return lines;
}

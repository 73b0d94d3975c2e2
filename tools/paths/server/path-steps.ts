/** A path of a server as text, and as a trace that `raftchart trace` draws and the inspector plays. */

import { deflateRawSync } from 'node:zlib';
import type { StepEffects } from '../../../generated/server/role.ts';
import { ClusterTrace } from '../../../runtime/raft/trace/cluster-trace.ts';
import { type BootImage, bootServerState } from '../../../spec/boot.ts';
import type { ServerState } from '../../../spec/state.ts';
import { recordEffectCalls } from '../../lib/chart/effect-call.ts';
import { toBase64 } from '../../trace/base64.ts';
import { formatConfiguration, formatEvent } from '../../trace/format-message.ts';
import { eventForCode } from '../lockstep.ts';
import type { Path } from '../test-model.ts';
import { isBooted } from '../traced-chart.ts';

export interface PathStep {
  /** The event as text, such as 'n2: RequestVoteResponse term 1, granted'. */
  readonly event: string;
  /** The state after the step, such as 'leader.supported.heartbeat, term 1, vote n1, log [1], commit 0'. */
  readonly state: string;
}

/** Omits `xstate.init`, in which nothing happens. */
const stepsFromBoot = ({ steps }: Path<BootImage>) => steps.slice(1);

export function stepsOf(path: Path<BootImage>): readonly PathStep[] {
  return stepsFromBoot(path).map(({ event, state }) => ({
    event: isBooted(event) ? startText(event.image) : eventText(eventForCode(event)),
    state: stateText(state.role, state.at?.context),
  }));
}

/** Two lines for each step: the event, and the state after it. */
export function pathText(path: Path<BootImage>): string {
  const steps = stepsOf(path);
  const columns = String(steps.length - 1).length;
  const texts = steps.map(({ event, state }, step) => {
    return `${String(step).padStart(columns)}  ${event}\n${' '.repeat(columns + 2)}→ ${state}`;
  });
  return texts.join('\n');
}

function startText({ id, configuration, snapshot }: BootImage): string {
  const from = snapshot === null ? '' : `, with a snapshot up to ${snapshot.lastIncludedIndex}`;
  return `${id} starts in ${formatConfiguration(configuration)}${from}`;
}

function eventText(event: Parameters<typeof formatEvent>[0]): string {
  return 'from' in event ? `${event.from}: ${formatEvent(event)}` : formatEvent(event);
}

function stateText(role: string, state: ServerState): string {
  const { currentTerm, votedFor, log, commitIndex, followers } = state;
  const vote = votedFor === null ? '' : `, vote ${votedFor}`;
  const terms = log.map(({ term }) => term).join(' ');
  const children = [...followers.values()].map((follower) => `, ${follower.id} ${follower.role}`);
  return `${role}, term ${currentTerm}${vote}, log [${terms}], commit ${commitIndex}${children.join('')}`;
}

/** Replays the path on the generated code with tracing enabled. Each step's number is used as its time. */
export function traceOf(path: Path<BootImage>): readonly string[] {
  const lines: string[] = [];
  let step = 0;
  const trace = new ClusterTrace({
    writeLine: (line) => lines.push(line),
    nowMs: () => step,
    base64: toBase64,
    version: 'paths',
    writer: 'paths',
    clock: 'steps',
  });
  const core = trace.coreOf();
  const effects = recordEffectCalls<StepEffects>(() => {});
  let server: ReturnType<typeof core.start> | null = null;
  for (const { event } of stepsFromBoot(path)) {
    if (isBooted(event)) server = core.start(bootServerState(event.image), effects);
    else if (server !== null) core.step(server, eventForCode(event), effects);
    step += 1;
  }
  return lines;
}

/** A link that embeds the whole trace. `inspector` is the inspector's URL. */
export function linkTo(path: Path<BootImage>, inspector: string): string {
  const packed = deflateRawSync(traceOf(path).join('\n')).toString('base64url');
  return `${inspector}/#trace=${packed}`;
}

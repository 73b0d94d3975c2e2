/** The servers and messages of a playground, prepared for display. */

import type { ServerMessage } from '../../../spec/messages.ts';
import { formatMessage } from '../../trace/format-message.ts';
import { formatEffects } from '../../verification/scenario/format-transcript.ts';
import type { ScenarioCluster } from '../../verification/scenario/scenario-cluster.ts';
import type { InFlight, ScenarioNetwork } from '../../verification/scenario/scenario-network.ts';
import type { Schedule } from './scheduled-events.ts';

export interface PlaygroundServer {
  readonly id: string;
  readonly isRunning: boolean;
  /** The server is up, but takes no steps until it is resumed. */
  readonly isPaused: boolean;
  /** The state in the chart, or 'down'. */
  readonly role: string;
  /** The running timers, sorted by expiry. */
  readonly timers: readonly PlaygroundTimer[];
  /** Writes in progress, and messages that wait for them. The command `saved` completes them. */
  readonly unsaved: readonly string[];
  /** The commands that its state machine has applied. */
  readonly machine: readonly string[];
}

export interface PlaygroundTimer {
  /** The argument of the command `timeout`: 'electionTimeout', 'probeRetry/n2'. */
  readonly timer: string;
  readonly remainingMs: number;
}

export interface PlaygroundMessage {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly message: ServerMessage;
  /** The text in the format of traces. */
  readonly text: string;
  /** The argument for this message in `deliver`, `drop`, `duplicate`, `hold` and `release`. */
  readonly selection: string;
  readonly isHeld: boolean;
  readonly sentMs: number;
  /** Null if it is held. */
  readonly arrivesMs: number | null;
}

export function serversOf(
  { servers }: ScenarioCluster,
  schedule: Schedule,
  nowMs: number,
): readonly PlaygroundServer[] {
  return [...servers.values()].map((one) => ({
    id: one.id,
    isRunning: one.running,
    isPaused: one.isPaused,
    role: one.running ? one.server.role : 'down',
    timers: [...schedule.timersOf(one.id)]
      .map(([timer, atMs]) => ({ timer, remainingMs: Math.max(0, atMs - nowMs) }))
      .sort((first, second) => first.remainingMs - second.remainingMs),
    unsaved: formatEffects(one.id, one.waiting),
    machine: one.machine.slice(),
  }));
}

export function messagesOf(
  { inFlight, held }: ScenarioNetwork,
  schedule: Schedule,
): readonly PlaygroundMessage[] {
  const describe = (all: readonly InFlight[], isHeld: boolean) =>
    all.map((one, position) => {
      const { id, sentMs, arrivesMs } = schedule.flightOf(one);
      const { from, to, message } = one;
      return {
        id,
        from,
        to,
        message,
        sentMs,
        isHeld,
        text: formatMessage(message),
        selection: selectionOf(one, all.slice(0, position)),
        arrivesMs: isHeld ? null : arrivesMs,
      };
    });
  return [...describe(inFlight, false), ...describe(held, true)];
}

function selectionOf({ from, to, message }: InFlight, older: readonly InFlight[]): string {
  const alike = older.filter(
    (one) => one.from === from && one.to === to && one.message.type === message.type,
  );
  const oldest = `${from}->${to} ${message.type}`;
  return alike.length === 0 ? oldest : `${oldest} ${alike.length + 1}`;
}

/** Messages of an almost idle cluster: heartbeats, and sometimes a put. */

import { Playground } from '../../../tools/inspect/playground/playground.ts';
import type { TracedMoment } from '../../../tools/inspect/protocol/inspection.ts';
import { RaftMessages } from '../../../tools/inspect/protocol/raft-messages.ts';

export interface LiveTraffic {
  /** The messages up to the first election. */
  readonly beginning: readonly string[];
  /** The messages of one period of `cycleMs`, which can be replayed in a loop. */
  readonly cycle: readonly string[];
  readonly cycleMs: number;
}

export function liveTraffic(cycleMs = 10_000): LiveTraffic {
  let messages: string[] = [];
  // Only steps are translated below, because real servers send no notes about commands.
  const servers = new Map<string, RaftMessages>();
  const onMoment = (step: TracedMoment) => {
    if (step.type !== '@raftchart.step') return;
    const server = servers.get(step.server) ?? new RaftMessages();
    servers.set(step.server, server);
    for (const message of server.take(step)) messages.push(JSON.stringify(message));
  };
  const playground = new Playground({ onMoment });
  for (const command of ['cluster n1 n2 n3', 'elect n1', 'settle']) playground.perform(command);
  const beginning = messages;
  messages = [];
  playground.perform('propose n1 "colour=blue"');
  playground.advance(cycleMs);
  return { beginning, cycle: messages, cycleMs };
}

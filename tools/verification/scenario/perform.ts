/** Executes a scenario command on a cluster. */

import type { NodeId } from '../../../spec/vocabulary.ts';
import { compare } from './expectations.ts';
import type { ScenarioCluster } from './scenario-cluster.ts';
import type { Command } from './script.ts';

/** The event for each operator command. */
const operatorEvents = {
  snapshot: 'CompactionRequested',
  elect: 'ElectionRequested',
  heartbeat: 'HeartbeatRequested',
} as const;

/** Throws if the command is impossible in the current state, or an expectation fails. */
export function perform(
  cluster: ScenarioCluster,
  command: Exclude<Command, { readonly verb: 'cluster' }>,
): void {
  switch (command.verb) {
    case 'timeout':
      return cluster.timeout(command.server, command.timer);
    case 'deliver':
    case 'drop':
    case 'duplicate':
    case 'hold':
    case 'release':
      return cluster[command.verb](command.selection);
    case 'partition':
      return cluster.partition(command.sides);
    case 'cut':
    case 'mend':
      return cluster[command.verb](command.from, command.to);
    case 'saved':
      return cluster.saved(...command.servers);
    case 'propose':
      return cluster.propose(command.server, command.commands);
    case 'reconfigure':
      return cluster.reconfigure(command.server, command.changes);
    case 'unreachable':
      return cluster.step(command.server, { type: 'PeerUnreachable', peer: command.peer as NodeId });
    case 'event':
      return cluster.step(command.server, command.event);
    case 'transfer':
      return cluster.transfer(command.server, command.target);
    case 'read':
      return cluster.read(command.server, command.atMs);
    case 'given':
      return cluster.given(command.server, command.term, command.terms);
    case 'snapshotted':
      return cluster.snapshotted(command.server, command.failing);
    case 'crash':
      return cluster.crash(command.server, command.losingUnsynced);
    case 'add':
    case 'pause':
    case 'resume':
    case 'restart':
    case 'lag':
    case 'applied':
      return cluster[command.verb](command.server);
    case 'snapshot':
    case 'elect':
    case 'heartbeat':
      return cluster.step(command.server, { type: operatorEvents[command.verb] });
    case 'heal':
    case 'settle':
      return cluster[command.verb]();
    case 'expect':
      for (const expectation of command.expectations) compare(cluster.get(command.server), expectation);
  }
}

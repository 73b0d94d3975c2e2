/** Formats the transcript of a scenario: one line per event or effect, in the terms of Figure 2. */

import { entryIn, type LogView } from '../../../spec/cluster-view.ts';
import type { Answer } from '../../../spec/effects.ts';
import type { MemberChange, ServerEvent } from '../../../spec/events.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogEntry, LogPosition, NodeId } from '../../../spec/vocabulary.ts';
import {
  formatConfiguration,
  formatEntry,
  formatMessage,
  formatSnapshot,
} from '../../trace/format-message.ts';
import type { Effect } from './scenario-server.ts';

/** Example: `..3@1,4@2` is a log that begins after 3@1. */
export function formatLog({ logStart, log }: LogView): string {
  const positions = log.map(({ index, term }) => `${index}@${term}`);
  if (logStart.index > 0) positions.unshift(`..${logStart.index}@${logStart.term}`);
  return positions.join(',') || 'empty';
}

/**
 * Request tokens start at 1 for proposals, 101 for membership changes, 201 for transfers and 301 for reads.
 */
export const firstChange = 101;
export const firstTransfer = 201;
export const firstRead = 301;

function formatRequest({ token, count }: Answer): string {
  if (token >= firstRead) return `read ${token - firstRead + 1}`;
  if (token >= firstTransfer) return `transfer ${token - firstTransfer + 1}`;
  if (token >= firstChange) return `change ${token - firstChange + 1}`;
  return count === 1 ? `proposal ${token}` : `proposals ${token} to ${token + count - 1}`;
}

function formatResponse(response: Answer): string {
  const which = formatRequest(response);
  if (response.outcome === 'done') return `${which}: done at ${response.index}`;
  if (response.outcome !== 'refused') return `${which}: ${response.outcome}`;
  const { reason, leaderId } = response;
  return `${which}: refused, ${reason === 'notLeader' ? `ask ${leaderId ?? 'another'}` : reason}`;
}

/** Formats the effects in order, except that all started timers share one final line. */
export function formatEffects(id: string, effects: readonly Effect[]): readonly string[] {
  const lines = effects.flatMap((effect) =>
    effect.kind === 'startedTimer' ? [] : [formatEffect(id, effect)],
  );
  const timers = new Set(effects.flatMap((effect) => (effect.kind === 'startedTimer' ? [effect.timer] : [])));
  return timers.size === 0 ? lines : [...lines, `${id} starts ${[...timers].join(', ')}`];
}

function formatEffect(id: string, effect: Exclude<Effect, { readonly kind: 'startedTimer' }>): string {
  switch (effect.kind) {
    case 'saveTermAndVote':
      return `${id} writes term ${effect.currentTerm}, vote ${effect.votedFor ?? 'none'}`;
    case 'saveEntries':
      return `${id} writes ${effect.entries.map(formatEntry).join(', ')}`;
    case 'saveLogStart':
      return `${id} writes a log that begins after ${formatPosition(effect.start)}${effect.keepsRest ? '' : ', empty'}`;
    case 'takeSnapshot':
      return `${id} takes a snapshot through ${formatSnapshot(effect.mark)}`;
    case 'savePiece':
      return `${id} keeps ${effect.byteCount} bytes from ${effect.offset} on`;
    case 'saveSnapshot':
      return `${id} has all of the snapshot through ${formatSnapshot(effect.mark)}`;
    case 'restore':
      return `${id} restores the snapshot through ${formatSnapshot(effect.mark)}`;
    case 'useConfiguration':
      return `${id}: members ${formatConfiguration(effect.configuration)}`;
    case 'left':
      return `${id} -> ${effect.to} ${formatMessage(effect.message)}`;
    case 'held':
      return `${id} .. ${effect.to} ${formatMessage(effect.message)} (waits for the disk)`;
    case 'applied':
      return `${id} applies ${effect.entries.map(formatEntry).join(', ')}`;
    case 'answered':
      return `${id} answers ${formatResponse(effect.answer)}`;
    case 'halted':
      return `${id} halts: ${effect.brokenInvariant}`;
  }
}

function formatPosition({ index, term }: LogPosition): string {
  return `${index}@${term}`;
}

/** The fields that a step may change, as they were before it. */
export interface Before {
  readonly role: string;
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly commitIndex: number;
  readonly log: readonly LogEntry[];
}

type Live = Pick<ServerState, 'currentTerm' | 'votedFor' | 'commitIndex' | 'logStart' | 'log'> & {
  readonly role: string;
};

export function formatChanges(id: string, before: Before, server: Live): readonly string[] {
  const lines: string[] = [];
  if (server.role !== before.role) lines.push(`${id}: ${before.role} => ${server.role}`);
  if (server.currentTerm !== before.currentTerm || server.votedFor !== before.votedFor) {
    lines.push(`${id}: term ${server.currentTerm}, vote ${server.votedFor ?? 'none'}`);
  }
  const dropped = before.log.filter(
    (entry) => entry.index > server.logStart.index && entryIn(server, entry.index) !== entry,
  );
  if (dropped.length > 0) lines.push(`${id}: drops ${dropped.map(formatEntry).join(', ')}`);
  if (server.commitIndex !== before.commitIndex) lines.push(`${id}: commit ${server.commitIndex}`);
  return lines;
}

export function captureBefore({ role, currentTerm, votedFor, commitIndex, log }: Live): Before {
  return { role, currentTerm, votedFor, commitIndex, log: log.slice() };
}

/** Creates client and operator requests, numbered as the transcript shows them. */
export class Requests {
  #proposals = 0;
  #changes = 0;
  #transfers = 0;
  #reads = 0;

  proposal(commands: readonly string[]): ServerEvent {
    const token = this.#proposals + 1;
    this.#proposals += commands.length;
    const encoder = new TextEncoder();
    return { type: 'ClientProposal', token, commands: commands.map((command) => encoder.encode(command)) };
  }

  reconfiguration(changes: readonly MemberChange[]): ServerEvent {
    this.#changes += 1;
    return { type: 'ReconfigurationRequested', token: firstChange + this.#changes - 1, changes };
  }

  /** If `target` is null, the leader chooses the most suitable server. */
  transfer(target: string | null): ServerEvent {
    this.#transfers += 1;
    const token = firstTransfer + this.#transfers - 1;
    return { type: 'TransferRequested', token, target: target as NodeId | null };
  }

  /** `atMs` is the arrival time on the server's clock, which lease reads need; null if it is unknown. */
  read(atMs: number | null): ServerEvent {
    this.#reads += 1;
    const token = firstRead + this.#reads - 1;
    return { type: 'ClientRead', token, count: 1, ...(atMs === null ? {} : { atMs }) };
  }
}

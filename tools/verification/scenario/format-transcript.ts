/** Formats the transcript of a scenario: one line per event or effect, in the terms of Figure 2. */

import type { Answer } from '../../../spec/effects.ts';
import { entryIn, type LogView } from '../../../spec/properties/cluster-view.ts';
import type { ServerState } from '../../../spec/state.ts';
import type { LogEntry, LogPosition } from '../../../spec/vocabulary.ts';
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

/** Each kind of request has its own range of tokens, which the transcript shows as numbers from 1. */
export const firstTokens = { proposal: 1, change: 101, transfer: 201, read: 301 };

function formatRequest({ token, count }: Answer): string {
  for (const kind of ['read', 'transfer', 'change'] as const)
    if (token >= firstTokens[kind]) return `${kind} ${token - firstTokens[kind] + 1}`;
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

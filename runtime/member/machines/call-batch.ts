/**
 * Commands that waited together travel as one call, and share one entry. The member and the leader may each
 * stop after any command. The caller sends the rest again. `README.md` has the format.
 */

import type { ByteString } from '../../store/byte-string.ts';
import { MAX_BATCH_CALLS } from '../call-window.ts';
import { bytesOfText, textOfBytes } from '../store-keys.ts';
import { type Effect, OUTCOMES } from './change-entry.ts';

/** The name of a real command has a dot. */
export const BATCH_NAME = 'raftchart/batch' as ByteString;

/** The time for the schemas of a batch, and that for its commands. Heartbeats and other callers wait. */
export const BATCH_BUDGET_MS = 10;

export interface BatchedCall {
  readonly fullName: string;
  /** As JSON, which has no line breaks. Empty for undefined. */
  readonly argument: string;
}

export const fitsInBatch = (fullName: string): boolean => !fullName.includes('\n');

export function encodeBatch(calls: readonly BatchedCall[]): Uint8Array {
  return bytesOfText(calls.map(({ fullName, argument }) => `${fullName}\n${argument}`).join('\n'));
}

export function decodeBatch(bytes: Uint8Array): BatchedCall[] {
  const lines = textOfBytes(bytes).split('\n', 2 * MAX_BATCH_CALLS);
  const calls: BatchedCall[] = [];
  for (let at = 1; at < lines.length; at += 2)
    calls.push({ fullName: lines[at - 1] as string, argument: lines[at] as string });
  return calls;
}

export function encodeResults(effects: readonly Effect[]): Uint8Array {
  const lines = effects.map(({ outcome, value }) => `${OUTCOMES.indexOf(outcome)}${textOfBytes(value)}\n`);
  return bytesOfText(lines.join(''));
}

export function decodeResults(bytes: Uint8Array): { outcome: Effect['outcome']; value: string }[] {
  const lines = textOfBytes(bytes).split('\n').slice(0, -1);
  return lines.map((line) => ({
    outcome: OUTCOMES[Number(line[0])] as Effect['outcome'],
    value: line.slice(1),
  }));
}

/**
 * Commands that waited together in their caller are sent as one call, and share one log entry. The receiving
 * member and the leader may each cut the batch short, and the caller then sends the rest again.
 */

import { defined } from '../../base/assert.ts';
import { MAX_BATCH_CALLS } from '../call-window.ts';
import { bytesOfText, keyOfText, textOfBytes } from '../store-keys.ts';
import type { CommandOutcome } from './outcomes.ts';
import { OUTCOMES } from './outcomes.ts';

/** The name under which a batch is sent. No command can have it, because full names contain a dot. */
export const BATCH_NAME = keyOfText('raftchart/batch');

/**
 * How long the receiving member may spend on the schemas of a batch, and the leader on its commands. Both
 * block the event loop, so heartbeats and other callers wait that long.
 */
export const BATCH_BUDGET_MS = 10;

export interface BatchedCall {
  readonly fullName: string;
  /** The argument as JSON, which has no line breaks. Empty for undefined. */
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
    calls.push({ fullName: defined(lines[at - 1]), argument: defined(lines[at]) });
  return calls;
}

export function joinResults(effects: readonly { outcome: CommandOutcome; json: string }[]): string {
  return effects.map(({ outcome, json }) => `${OUTCOMES.indexOf(outcome)}${json}\n`).join('');
}

export function decodeResults(bytes: Uint8Array): { outcome: CommandOutcome; value: string }[] {
  const lines = textOfBytes(bytes).split('\n').slice(0, -1);
  return lines.map((line) => ({
    outcome: OUTCOMES[Number(line[0])] as CommandOutcome,
    value: line.slice(1),
  }));
}

const ZERO = '0'.charCodeAt(0);
const LINE_END = '\n'.charCodeAt(0);

/** Like `decodeResults` without the values, so that it allocates nothing for a call. */
export function forEachOutcome(
  bytes: Uint8Array,
  visit: (outcome: CommandOutcome, position: number) => void,
): void {
  let [start, position] = [0, 0];
  for (let end = bytes.indexOf(LINE_END); end >= 0; end = bytes.indexOf(LINE_END, start)) {
    visit(OUTCOMES[defined(bytes[start]) - ZERO] as CommandOutcome, position++);
    start = end + 1;
  }
}

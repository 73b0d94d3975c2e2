/** The whole keys and values of the commands in a step, for the search and for the selected step. */

import { visibleText } from '../../../runtime/base/visible-text.ts';
import { ByteReader } from '../../../runtime/store/byte-reader.ts';
import { type ByteString, byteString, bytesOf } from '../../../runtime/store/byte-string.ts';
import { readOperation } from '../../../runtime/store/operation-encoding.ts';
import type { Comparison, KeyRange, Operation } from '../../../runtime/store/requests.ts';
import { memoized } from '../../lib/cache.ts';
import type { Moment } from '../timeline/moment.ts';
import { bytesIn } from '../timeline/traced-log.ts';
import { bytesOrNone, partialText, payloadOf } from './entry-text.ts';

/** How much of each command the inspector takes from a live server. A multiple of 3, for Base64. */
export const LIVE_COMMAND_BYTES = 12_000;

const hasCommands = ({ facts, message }: Moment) =>
  message?.hasEntries === true || facts?.requests[0]?.kind === 'put';

/** The commands that a step has received from clients or from the leader, in Base64. */
export function commandsOf(moment: Moment): readonly string[] {
  const line = hasCommands(moment) ? moment.snapshot?.lines.at(-1) : undefined;
  return line?.kind === 'step' ? bytesIn(line.event) : [];
}

/** Cached, because each keystroke of a search reads all steps. */
const contentsOf = memoized((moment: Moment) => commandsOf(moment).map(contentOf).join('\n'));

export const searchedText = (moment: Moment) => (hasCommands(moment) ? contentsOf(moment) : '');

/** A command with all its keys and values. A transaction has a line for each comparison and operation. */
export function contentOf(base64: string): string {
  const bytes = payloadOf(bytesOrNone(base64));
  const reader = new ByteReader(bytes);
  const operation = readOperation(reader, reader.byte());
  const lines = operation !== undefined && reader.isFinished ? linesOf(operation) : [partialText(bytes)];
  return lines.map(visibleText).join('\n');
}

function linesOf(operation: Operation): readonly string[] {
  if (operation.kind === 'put') return [`put ${keyText(operation.key)}=${textOfBytes(operation.value)}`];
  if (operation.kind !== 'txn')
    return [`${operation.kind === 'range' ? 'get' : 'delete'} ${rangeText(operation)}`];
  const { comparisons, success, failure } = operation;
  return [
    ...comparisons.map(comparisonText),
    ...success.flatMap(linesOf).map((line) => `then ${line}`),
    ...failure.flatMap(linesOf).map((line) => `else ${line}`),
  ];
}

const operators = { equal: '=', greater: '>', less: '<', notEqual: '!=' } as const;

/** In the notation of etcdctl: 'if mod(x) = 5'. */
function comparisonText(comparison: Comparison): string {
  const { target, result, value } = comparison;
  const operand = value instanceof Uint8Array ? textOfBytes(value) : value;
  return `if ${target}(${rangeText(comparison)}) ${operators[result]} ${operand}`;
}

const utf8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Decodes a key or a value. If it is not UTF-8, its bytes from 128 on are written as in '\xff'. */
export function textOfBytes(bytes: Uint8Array): string {
  try {
    return utf8.decode(bytes);
  } catch {
    return byteString(bytes).replace(/[\x80-\xff]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16)}`);
  }
}

const keyText = (key: ByteString) => textOfBytes(bytesOf(key));

function rangeText({ key, rangeEnd }: KeyRange): string {
  if (rangeEnd === '') return keyText(key);
  return `${keyText(key)} up to ${rangeEnd === '\0' ? 'the end' : keyText(rangeEnd)}`;
}

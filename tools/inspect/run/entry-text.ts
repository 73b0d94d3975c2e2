/** The label of a log entry: 'x=1', 'no-op', 'config', '+n4'. All views get their labels from here. */

import type { Configuration } from '../../../generated/vocabulary.ts';
import { visibleText } from '../../../runtime/base/visible-text.ts';
import { hasPrefix, isForStore, withoutMark } from '../../../runtime/calls/store-prefix.ts';
import { decodeCommand } from '../../../runtime/raft/sessions/envelope.ts';
import { splitCaller } from '../../../runtime/store/auth/caller.ts';
import { bytesOf } from '../../trace/base64.ts';
import type { TracedEntry } from '../timeline/traced-log.ts';

const MAX_CHARACTERS = 40;
/** A cache, because the same commands appear in the logs of all servers. */
const texts = new Map<string, string>();
const MAX_TEXTS = 10_000;

type Described = Pick<TracedEntry, 'kind' | 'base64'> &
  Partial<Pick<TracedEntry, 'configuration' | 'previous'>>;

/** Without `configuration`, the text does not say how the configuration changes. */
export function entryText({ kind, base64, configuration = null, previous = null }: Described): string {
  if (kind === 'noop') return 'no-op';
  if (configuration !== null) return configurationText(configuration, previous);
  return kind === 'command' ? commandText(base64) : 'config';
}

/** The readable text of a command: 'x=1'. `base64` is null if the trace does not contain the command. */
export function commandText(base64: string | null): string {
  if (base64 === null) return '?';
  const known = texts.get(base64);
  if (known !== undefined) return known;
  const text = textOfCommand(bytesOrNone(base64));
  const shown = [...text].slice(0, MAX_CHARACTERS).join('');
  const label = visibleText(shown === text ? text : `${shown}…`) || 'command';
  if (texts.size >= MAX_TEXTS) texts.clear();
  texts.set(base64, label);
  return label;
}

/** True if a server, not a client, issued the command. */
export function isServerCommand(base64: string): boolean {
  // The kind of a command and its first key are at its beginning.
  const head = bytesOrNone(base64.slice(0, 96));
  if (hasPrefix(head)) return isForStore(head) && printable(head).includes('clients/addresses/');
  return head[0] === ANNOUNCE || head[0] === TAKE_EXPIRY_TOKEN;
}

/** A damaged command must not keep the rest of the trace from being shown. */
export function bytesOrNone(base64: string): Uint8Array {
  try {
    return bytesOf(base64);
  } catch {
    return new Uint8Array();
  }
}

/** Describes the membership change: '+n4', '-n1', 'n4: voter'. */
function configurationText(now: Configuration, previous: TracedEntry | null): string {
  let before: Configuration | null = null;
  for (let one = previous; one !== null && before === null; one = one.previous) before = one.configuration;
  if (before === null) return 'config';
  const [old, fresh] = [membersOf(before), membersOf(now)];
  const changes = [
    ...fresh.filter((id) => !old.includes(id)).map((id) => `+${id}`),
    ...old.filter((id) => !fresh.includes(id)).map((id) => `-${id}`),
    ...now.voters.filter((id) => before.learners.includes(id)).map((id) => `${id}: voter`),
  ];
  return changes.length === 0 ? 'config' : changes.join(' ');
}

const membersOf = ({ voters, learners }: Configuration): readonly string[] => [...voters, ...learners];

/** 'x=1', 'new session', 'request for lock job'. */
function textOfCommand(bytes: Uint8Array): string {
  const session = decodeCommand(unmarked(bytes));
  if (session?.kind === 'open') return 'new session';
  if (session?.kind === 'close') return `end of session ${session.session}`;
  return (hasPrefix(bytes) && isForStore(bytes) ? storeText : plainText)(payloadOf(bytes));
}

const unmarked = (bytes: Uint8Array) => (hasPrefix(bytes) ? withoutMark(bytes) : bytes);

/** A command without the headers for the shared store, the session and the user. */
export function payloadOf(bytes: Uint8Array): Uint8Array {
  const session = decodeCommand(unmarked(bytes));
  const payload = session !== null && 'payload' in session ? session.payload : unmarked(bytes);
  return splitCaller(payload)?.request ?? payload;
}

/** It does not throw, because the timeline may have cut a long command within a character. */
const labelDecoder = new TextDecoder('utf-8', { ignoreBOM: true });

const plainText = (bytes: Uint8Array) => keyValueText(bytes) ?? readableText(bytes);

/** What can be read of a command that was cut off, or that is not an operation of the store. */
export const partialText = (bytes: Uint8Array) => (bytes[0] === TXN ? readableText(bytes) : plainText(bytes));

/** A command that is text, as in a simulation, stays whole. Of a binary one, the printable runs remain. */
const readableText = (bytes: Uint8Array) => (isText(bytes) ? labelDecoder.decode(bytes) : printable(bytes));

/** Binary formats have lengths and tags, which are control characters other than white space. */
const isText = (bytes: Uint8Array) => bytes.every((byte) => byte >= 0x20 || [9, 10, 13].includes(byte));

/** runtime/calls/store-keys.ts defines the keys: 'lock/3/job/4.23', 'map/5/users/anna'. */
function storeText(bytes: Uint8Array): string {
  const text = printable(bytes);
  const [, kind, length, rest = ''] = /(lock|map)\/(\d+)\/(.*)/.exec(text) ?? [];
  if (kind === undefined) return plainText(bytes).replace(/^clients\/addresses\/([^/]+).*/, 'port of $1');
  const name = new TextDecoder().decode(new TextEncoder().encode(rest).subarray(0, Number(length)));
  if (kind === 'map') return plainText(bytes).replace(`map/${length}/${name}/`, `${name}: `);
  if (text.includes('"ttlMs"')) return `request for lock ${name}`;
  if (bytes[0] === DELETE_RANGE) return `release of lock ${name}`;
  return `${plainText(bytes) === 'transaction' ? 'expiry' : 'renewal'} of lock ${name}`;
}

/** Extracts the printable runs, which are the keys and values. */
function printable(bytes: Uint8Array): string {
  const text = new TextDecoder('utf-8').decode(bytes);
  return (text.match(/[\p{L}\p{N}\p{P}\p{S} ]+/gu) ?? [])
    .map((run) => run.replaceAll('\uFFFD', ''))
    .filter((run) => run.trim() !== '')
    .join(' ');
}

const PUT = 1;
const DELETE_RANGE = 2;
const TXN = 4;
const ANNOUNCE = 6;
const TAKE_EXPIRY_TOKEN = 15;
const HAS_LEASE = 8;

const names: Readonly<Record<number, string>> = {
  5: 'compaction',
  10: 'alarm',
  13: 'new lease',
  14: 'end of lease',
  [TAKE_EXPIRY_TOKEN]: 'lease token',
};

/** Describes a command of the key-value store. Null if the bytes are not such a command. */
function keyValueText(bytes: Uint8Array): string | null {
  const [kind = 0, flags = 0] = bytes;
  const key = fieldAt(bytes, kind === ANNOUNCE ? 1 : 2);
  // Commands of another state machine may happen to start with the same byte, but hardly with a valid length.
  if (kind === PUT && key !== null) {
    const value = fieldAt(bytes, key.end + ((flags & HAS_LEASE) === 0 ? 0 : 8));
    return `${key.text}=${value?.text ?? '…'}`;
  }
  if (kind === DELETE_RANGE && key !== null) return `delete ${key.text}`;
  if (kind === ANNOUNCE && key !== null) return `address of ${key.text}`;
  if (kind === TXN) return 'transaction';
  return isText(bytes) ? null : (names[kind] ?? null);
}

/** No key or value is this long, and any four printable characters read as a greater length. */
const MAX_FIELD_BYTES = 0x2000_0000;

/** Reads a 4-byte length, and the bytes that follow as far as they were kept. Null if there is no length. */
function fieldAt(bytes: Uint8Array, start: number): { readonly text: string; readonly end: number } | null {
  if (start + 4 > bytes.length) return null;
  const length = new DataView(bytes.buffer, bytes.byteOffset).getUint32(start, true);
  const end = start + 4 + length;
  return length < MAX_FIELD_BYTES ? { text: labelDecoder.decode(bytes.subarray(start + 4, end)), end } : null;
}

/**
 * Encodes requests. The first byte is the kind. The kinds are stored in the log, so never change them; only
 * add new ones. Kinds 1 to 4 are in `operation-encoding.ts`, 13 to 17 and 21 in `lease-encoding.ts`, 18 and
 * 19 in `auth/`, 22 in `calls/token-floor.ts`, and 255 in `page-query.ts`.
 */

import { withHeadroom } from '../base/headroom.ts';
import { MAX_SHARED_BYTES, SharedBuffer } from '../base/shared-buffer.ts';
import { AUTH, readAuthRequest, writeAuthRequest } from './auth/auth-requests.ts';
import { type Caller, withCaller } from './auth/caller.ts';
import { ByteReader, readItems } from './byte-reader.ts';
import { ByteWriter } from './byte-writer.ts';
import { readLeaseCommand, readLeaseQuery, writeLeaseRequest } from './lease-encoding.ts';
import { readOperation, writeOperation } from './operation-encoding.ts';
import { isReadOnly } from './request-checks.ts';
import type { AnnounceRequest, CallRequest, KvCommand, KvQuery, KvRequest } from './requests.ts';

const COMPACT = 5;
const ANNOUNCE = 6;
const MEMBERS = 7;
const HASH = 8;
const SIZE = 9;
const ALARM = 10;
const ALARMS = 11;
const DEFRAGMENT = 12;
const CALL = 20;

/** The only kind of alarm. */
const NO_SPACE = 1;
const ACTIONS = ['activate', 'deactivate'] as const;

const writer = new ByteWriter();
const buffer = new SharedBuffer();

/**
 * Encodes a request. The overhead of a put or a deletion is at most 36 bytes. With a caller, the state
 * machine checks that user's permissions; without one, the request comes from a server.
 */
export function encodeRequest(request: KvRequest, caller?: Caller): Uint8Array {
  write(request);
  const encoded = writer.finishIn(buffer);
  return caller === undefined ? encoded : withCaller(encoded, caller);
}

/** Like `encodeRequest`, for a command to which headers will be added. */
export function encodeWithHeadroom(command: KvCommand): Uint8Array {
  write(command);
  return writer.length > MAX_SHARED_BYTES ? writer.finishWith(withHeadroom) : writer.finishIn(buffer);
}

function write(request: KvRequest): void {
  switch (request.kind) {
    case 'compact':
      writer.byte(COMPACT);
      writer.integer(request.revision);
      break;
    case 'announce':
      writeAnnouncement(request);
      break;
    case 'members':
      writer.byte(MEMBERS);
      break;
    case 'hash':
      writer.byte(HASH);
      writer.integer(request.revision);
      writer.key(request.from);
      writer.integer(request.seed);
      break;
    case 'size':
      writer.byte(SIZE);
      break;
    case 'alarm':
      writer.byte(ALARM);
      writer.byte(ACTIONS.indexOf(request.action));
      writer.byte(NO_SPACE);
      writer.int64(BigInt.asIntN(64, request.member));
      break;
    case 'alarms':
      writer.byte(ALARMS);
      break;
    case 'defragment':
      writer.byte(DEFRAGMENT);
      break;
    case 'grantLease':
    case 'revokeLease':
    case 'takeExpiryToken':
    case 'leaseTimes':
    case 'lease':
    case 'leases':
      writeLeaseRequest(writer, request);
      break;
    case 'call':
      writeCall(request);
      break;
    case 'auth':
      writeAuthRequest(writer, request);
      break;
    default:
      writeOperation(writer, request);
  }
}

function writeAnnouncement({ member, name, clientUrls }: AnnounceRequest): void {
  writer.byte(ANNOUNCE);
  writer.key(member);
  writer.key(name);
  writer.count(clientUrls.length);
  for (const url of clientUrls) writer.key(url);
}

function writeCall(call: CallRequest): void {
  writer.byte(CALL);
  writer.key(call.name);
  writer.value(call.argument);
  writer.integer(call.nowMs);
  writer.byte(call.isStoreFull ? 1 : 0);
  writer.integer(call.seenCount);
  writer.integer(call.seenDigest);
}

/** Decodes a command; its values are views of `bytes`. Undefined if the bytes are not a valid command. */
export function decodeCommand(bytes: Uint8Array): KvCommand | undefined {
  const reader = new ByteReader(bytes);
  const command = readCommand(reader, reader.byte());
  return reader.isFinished ? command : undefined;
}

/** Decodes a query. Undefined if the bytes are not a valid query. */
export function decodeQuery(bytes: Uint8Array): KvQuery | undefined {
  const reader = new ByteReader(bytes);
  const query = readQuery(reader, reader.byte());
  return reader.isFinished ? query : undefined;
}

/** Decodes the call of a typed machine. Undefined for any other request, after a look at one byte. */
export function decodeCall(bytes: Uint8Array): CallRequest | undefined {
  return bytes[0] === CALL ? (decodeCommand(bytes) as CallRequest | undefined) : undefined;
}

function readCall(reader: ByteReader): CallRequest {
  return {
    kind: 'call',
    name: reader.key(),
    argument: reader.value(),
    nowMs: reader.integer(),
    isStoreFull: reader.boolean(),
    seenCount: reader.integer(),
    seenDigest: reader.integer(),
  };
}

function readCommand(reader: ByteReader, kind: number): KvCommand | undefined {
  if (kind === CALL) return readCall(reader);
  if (kind === COMPACT) return { kind: 'compact', revision: reader.integer() };
  if (kind === ANNOUNCE) return readAnnouncement(reader);
  if (kind === ALARM) return readAlarm(reader);
  if (kind === AUTH) return readAuthRequest(reader);
  const operation = readOperation(reader, kind) ?? readLeaseCommand(reader, kind);
  return operation?.kind === 'range' ? undefined : operation;
}

function readAnnouncement(reader: ByteReader): KvCommand {
  const [member, name] = [reader.key(), reader.key()];
  return { kind: 'announce', member, name, clientUrls: readItems(reader, () => reader.key()) };
}

function readAlarm(reader: ByteReader): KvCommand | undefined {
  const action = ACTIONS[reader.byte()];
  if (action === undefined || reader.byte() !== NO_SPACE) return undefined;
  return { kind: 'alarm', action, member: BigInt.asUintN(64, reader.int64()) };
}

function readQuery(reader: ByteReader, kind: number): KvQuery | undefined {
  if (kind === CALL) return readCall(reader);
  if (kind === MEMBERS) return { kind: 'members' };
  if (kind === SIZE) return { kind: 'size' };
  if (kind === ALARMS) return { kind: 'alarms' };
  if (kind === DEFRAGMENT) return { kind: 'defragment' };
  if (kind === HASH) {
    return { kind: 'hash', revision: reader.integer(), from: reader.key(), seed: reader.integer() };
  }
  const operation = readOperation(reader, kind);
  if (operation?.kind === 'range') return operation;
  if (operation === undefined) return readLeaseQuery(reader, kind);
  return operation.kind === 'txn' && isReadOnly(operation) ? operation : undefined;
}

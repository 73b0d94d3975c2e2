/** The output of `raftchart snapshot status`, in the formats of etcdctl. */

import { zlibChecksum } from '../../node/transport/zlib-checksum.ts';
import { decodeAnswer } from '../../store/answer-encoding.ts';
import type { KvAnswer } from '../../store/answers.ts';
import { type ByteString, byteString } from '../../store/byte-string.ts';
import { KeyValueMachine } from '../../store/key-value-machine.ts';
import { encodeRequest } from '../../store/request-encoding.ts';
import type { KvRequest } from '../../store/requests.ts';
import { healthQuery } from '../api/etcd/health-read.ts';
import { readSnapshotFile } from './snapshot-file.ts';

/** The fields are named as in etcdctl's JSON output. */
export interface SnapshotStatus {
  /** The same hash as from `etcdctl endpoint hashkv` on a server with the same data at this revision. */
  readonly hash: number;
  readonly revision: number;
  readonly totalKey: number;
  /** The size of the file in bytes. */
  readonly totalSize: number;
}

export type StatusForm = 'simple' | 'table' | 'json' | 'fields';

/** Reads and checks the whole file. Throws CommandRefusedError. */
export function snapshotStatus(path: string): SnapshotStatus {
  const machine = new KeyValueMachine({ checksum: zlibChecksum });
  const { fileBytes } = readSnapshotFile({ path, skipsHashCheck: false }, machine.restore());
  const start = byteString(Buffer.alloc(1));
  const everyKey = { ...healthQuery, key: start, rangeEnd: start, limit: 0 };
  return {
    hash: hashOf(machine),
    revision: ask(machine, 'size', { kind: 'size' }).revision,
    totalKey: ask(machine, 'range', everyKey).count,
    totalSize: fileBytes,
  };
}

function hashOf(machine: KeyValueMachine): number {
  const first = { kind: 'hash', revision: 0, from: '' as ByteString, seed: 0 } as const;
  let result = ask(machine, 'hash', first);
  while (result.next !== '') {
    const page = { ...first, revision: result.hashRevision, from: result.next, seed: result.hash };
    result = ask(machine, 'hash', page);
  }
  return result.hash;
}

function ask<Kind extends KvAnswer['kind']>(machine: KeyValueMachine, kind: Kind, request: KvRequest) {
  const result = decodeAnswer(machine.query(encodeRequest(request)));
  if (result?.kind !== kind) throw new Error(`The store returned ${result?.kind} for ${request.kind}.`);
  return result as Extract<KvAnswer, { kind: Kind }>;
}

export function statusText(status: SnapshotStatus, form: StatusForm): string {
  const { hash, revision, totalKey, totalSize } = status;
  if (form === 'json') return JSON.stringify(status);
  if (form === 'fields')
    return `"Hash" : ${hash}\n"Revision" : ${revision}\n"Keys" : ${totalKey}\n"Size" : ${totalSize}`;
  const cells = [hash.toString(16), String(revision), String(totalKey), sizeText(totalSize)];
  return form === 'simple'
    ? cells.join(', ')
    : tableText(['HASH', 'REVISION', 'TOTAL KEYS', 'TOTAL SIZE'], cells);
}

function tableText(names: readonly string[], cells: readonly string[]): string {
  const widths = names.map((name, at) => Math.max(name.length, cells[at]?.length ?? 0));
  const line = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+`;
  const row = (texts: readonly string[]) =>
    `|${texts.map((text, at) => centred(text, (widths[at] ?? 0) + 2)).join('|')}|`;
  const right = cells.map((text, at) => text.padStart(widths[at] ?? 0));
  return [line, row(names), line, row(right), line].join('\n');
}

function centred(text: string, width: number): string {
  const before = Math.floor((width - text.length) / 2);
  return ' '.repeat(before) + text + ' '.repeat(width - text.length - before);
}

/** Formats sizes as etcdctl does: in units of 1000, with one decimal place for values below ten. */
function sizeText(bytes: number): string {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  const power = bytes < 10 ? 0 : Math.min(units.length - 1, Math.floor(Math.log10(bytes) / 3));
  const count = Math.floor((bytes / 1000 ** power) * 10 + 0.5) / 10;
  return `${power > 0 && count < 10 ? count.toFixed(1) : count.toFixed(0)} ${units[power]}`;
}

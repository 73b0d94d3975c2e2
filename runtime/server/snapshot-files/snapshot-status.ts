/** The output of `raftchart snapshot status`, in the formats of etcdctl. */

import { zlibChecksum } from '../../node/base/zlib-checksum.ts';
import type { ByteString } from '../../store/byte-string.ts';
import type { KeyValueStore } from '../../store/key-value-store.ts';
import type { HashResult } from '../../store/results.ts';
import { hashPage } from '../../store/store-hash.ts';
import { WorkMeter } from '../../store/work-meter.ts';
import { say } from '../command-line/command-errors.ts';
import { lostChangesWarnings } from './lost-changes.ts';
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

/** Reads and checks the whole file. Throws CommandLineError. */
export function snapshotStatus(path: string, skipsHashCheck = false): SnapshotStatus {
  const { state, fileBytes } = readSnapshotFile({ path, skipsHashCheck });
  const { store } = state;
  for (const warning of lostChangesWarnings(store)) say(warning);
  const zero = '\0' as ByteString;
  return {
    hash: hashOf(store),
    revision: store.revision,
    totalKey: store.count({ key: zero, rangeEnd: zero }),
    totalSize: fileBytes,
  };
}

/**
 * Hashes the versions that `now` can read. Like a server, it returns 1 for 0, which etcd's clients read as
 * "no hash".
 */
export function hashOf(store: KeyValueStore, now = store.readView): number {
  // Without a limit on the work, a page never yields, and is complete after one step.
  const meter = new WorkMeter(Number.POSITIVE_INFINITY);
  meter.refill();
  const hashed = { store, now, checksum: zlibChecksum, meter };
  const pageAt = (from: ByteString, seed: number) =>
    hashPage(hashed, { kind: 'hash', revision: 0, from, seed }).next().value as HashResult;
  let page = pageAt('' as ByteString, 0);
  while (page.next !== '') page = pageAt(page.next, page.hash);
  return page.hash || 1;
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

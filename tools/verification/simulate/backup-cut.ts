/** Checks that a backup is a consistent cut: with a write, it has all that were acknowledged earlier. */

import { NodeSnapshotSink } from '../../../runtime/member/node-snapshot.ts';
import { readBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { BackupReader } from '../../../runtime/node/backup/backup-file.ts';
import { labelOf } from '../../../runtime/node/backup/backup-headers.ts';
import { zlibChecksum } from '../../../runtime/node/base/zlib-checksum.ts';
import { SessionMachine } from '../../../runtime/raft/sessions/session-machine.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { range } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { RangeResult } from '../../../runtime/store/results.ts';

interface Write {
  /** Of the map, group or table, as in the `items` of a backup. */
  readonly label: string;
  readonly key: string;
  /** The number of writes that had been acknowledged when this one began. */
  readonly predecessorCount: number;
}

/** Matches the end of each key of `ChainedWrites`. */
const MARKER = /<link \d+>/g;

export const saysItIsNoCut = (warnings: readonly string[]) =>
  warnings.some((line) => line.includes('one moment'));

/** Writes with unique keys, and their order in real time. A torn chain of them is what loses a moved row. */
export class ChainedWrites {
  readonly #begun: Write[] = [];
  readonly #acknowledged: Write[] = [];
  readonly #newNumber: () => number;

  /** `newNumber` never repeats itself, because a file also has the keys of earlier chains. */
  constructor(newNumber: () => number) {
    this.#newNumber = newNumber;
  }

  /** `write` stores a key that ends with `marker`, and resolves with whether that was acknowledged. */
  async add(label: string, write: (marker: string) => Promise<boolean>): Promise<void> {
    const link = { label, key: `<link ${this.#newNumber()}>`, predecessorCount: this.#acknowledged.length };
    this.#begun.push(link);
    if (await write(link.key)) this.#acknowledged.push(link);
  }

  /** Describes why the file is no cut. Null if it is one, or if it says that it is none. */
  async tearIn(file: Buffer): Promise<string | null> {
    const { warnings, markers } = await readMarkers(file);
    const last = this.#begun.findLast(({ label, key }) => markers.get(label)?.has(key));
    if (last === undefined || saysItIsNoCut(warnings)) return null;
    const lost = this.#acknowledged
      .slice(0, last.predecessorCount)
      .find(({ label, key }) => markers.get(label)?.has(key) === false);
    if (lost === undefined) return null;
    return `The backup has ${last.key} in ${last.label}, but lacks the earlier ${lost.key} in ${lost.label}.`;
  }
}

/** Finds the markers in each item of the file. */
async function readMarkers(bytes: Buffer) {
  const file = readerOfFile(bytes);
  const { groups, tables, warnings } = await readBackup([file], {});
  const markers = new Map<string, ReadonlySet<string>>();
  for (const item of groups.values())
    markers.set(labelOf(item.header), new Set((await textOfSnapshot(file.chunksOf(item))).match(MARKER)));
  for (const { header, ranges } of tables) {
    const keys: string[] = [];
    for (const section of ranges.flatMap(({ source }) => source ?? []))
      for await (const { rows } of file.rowsOf(section)) keys.push(...rows.map(({ key }) => key));
    markers.set(labelOf(header), new Set(keys.join().match(MARKER)));
  }
  return { warnings, markers };
}

/** The keys and values of a group's store, and the snapshot of its state machine, which is plain text. */
async function textOfSnapshot(chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const store = new KeyValueMachine({ checksum: zlibChecksum });
  const own: Uint8Array[] = [];
  const ignore = () => undefined;
  const sink = new NodeSnapshotSink({
    machine: { write: (chunk) => void own.push(chunk), finish: ignore, abandon: ignore },
    openStore: () => (new SessionMachine(store) as Required<StateMachine>).restore(),
    onStoreRestored: ignore,
    checkSupported: ignore,
    onVersion: ignore,
  });
  for await (const chunk of chunks) sink.write(chunk);
  sink.finish();
  const all = range({ key: '\0' as ByteString, rangeEnd: '\0' as ByteString });
  const { kvs } = decodeResult(store.query(encodeRequest(all))) as RangeResult;
  const pairs = kvs.flatMap(({ key, value }) => [key, Buffer.from(value).toString('latin1')]);
  return [...pairs, Buffer.concat(own).toString('latin1')].join();
}

export function readerOfFile(bytes: Buffer): BackupReader {
  const read = async (target: Buffer, at: number, length: number, offset: number) => ({
    bytesRead: bytes.copy(target, at, offset, offset + length),
  });
  return new BackupReader('the backup', { read }, bytes.length);
}

/**
 * One log on the disk for all groups of a host, with one sync for all their writes. It is the log of a
 * FileStorage, whose entries are records of groups: see README.md.
 */

import {
  type LogEntry,
  type LogIndex,
  LogRecord,
  simpleConfiguration,
  type Term,
} from '../../../../generated/vocabulary.ts';
import type { Clock } from '../../../raft/clock/clock.ts';
import { InvalidOptionsError } from '../../../raft/errors.ts';
import { netEntries } from '../../../raft/storage/net-entries.ts';
import type { LogStart, SaveBatch } from '../../../raft/storage/storage.ts';
import { DamagedStorageError, StorageFailedError } from '../../../raft/storage/storage-errors.ts';
import { FileStorage, type FileStorageOptions } from '../file-storage.ts';
import { RecentEntries } from '../log/recent-entries.ts';
import { GroupLog, type GroupSummary } from './group-log.ts';
import {
  decodeRecord,
  encodeCopied,
  encodeOpened,
  encodeRemoved,
  encodeSaved,
  type GroupRecord,
} from './group-record.ts';
import { ListedWrite } from './listed-write.ts';
import { entriesPerRecord, withoutSizeLimit } from './record-size.ts';
import { StoredPart } from './stored-part.ts';

export interface SharedLogOptions extends FileStorageOptions {
  readonly clock: Pick<Clock, 'defer'>;
  /** The log is shortened when it has this many bytes that no group needs, and as many as they need. */
  readonly spareBytes?: number;
  /** A larger write of a group is split into several records. Default: 1 MiB. */
  readonly recordBytes?: number;
}

/** All records have this term, because the log of the host has no leaders. */
const TERM = 1 as Term;
/** One write has no more records after this many bytes. */
const BYTES_PER_WRITE = 4 * 1024 * 1024;
const DEFAULT_RECORD_BYTES = 1024 * 1024;
const DEFAULT_SPARE_BYTES = 64 * 1024 * 1024;
/** The entries of the last records stay in memory up to this size. */
const RECENT_BYTES = 16 * 1024 * 1024;

/** A record that waits for the next write. */
interface Waiting {
  /** Called when the write begins. Null if there is nothing to write any more. */
  readonly encode: () => Uint8Array | null;
  /** The entries that the server keeps in memory. */
  readonly entries: readonly LogEntry[];
  /** Called when the record is durable, with its entries. Null if it has none, or nothing was written. */
  readonly written: (part: StoredPart | null) => void;
  readonly failed: (cause: unknown) => void;
  /** True if the next record belongs to the same write of the group. */
  readonly continues: boolean;
}

/** A record with its bytes. */
interface Taken {
  readonly waiting: Waiting;
  readonly command: Uint8Array;
}

/** A durable record whose entries are in memory. */
interface RecentRecord {
  readonly log: GroupLog;
  readonly part: StoredPart;
  readonly entries: readonly LogEntry[];
  readonly byteLength: number;
}

interface Table {
  readonly groups: readonly GroupSummary[];
  /** Names that are never used again. */
  readonly removed: readonly string[];
  readonly nextGroup: number;
}

export class SharedLog {
  readonly #options: SharedLogOptions;
  readonly #disk: FileStorage;
  readonly #groups = new Map<string, GroupLog>();
  readonly #byNumber = new Map<number, GroupLog>();
  readonly #removed = new Set<string>();
  #nextGroup = 1;
  /** The last record. */
  #last = 0;
  /** The last record of each part of the log, and the bytes up to it since the start of the log. */
  #marks: { readonly record: number; readonly bytes: number }[] = [];
  #bytes = 0;
  /** Copies are written first: later records of the same write may replace some of their entries. */
  #copies: Waiting[] = [];
  #waiting: Waiting[] = [];
  #newStart: LogStart | null = null;
  #isPlanned = false;
  #isWriting = false;
  /** True if a mark was added since the length of the log was checked. */
  #isLonger = false;
  #isShortening = false;
  readonly #lastWrite = new ListedWrite();
  readonly #recent = new RecentEntries<RecentRecord>(RECENT_BYTES, ({ part, entries }) =>
    part.release(entries),
  );
  /** Where the log cannot be read. */
  #damage: DamagedStorageError | null = null;

  constructor(options: SharedLogOptions) {
    const { clock: _, spareBytes: __, recordBytes: ___, ...storage } = options;
    this.#options = options;
    this.#disk = new FileStorage({
      ...storage,
      codec: withoutSizeLimit(options.codec),
      onLostEntries: (damage) => {
        this.#damage ??= damage;
      },
    });
  }

  /** Rejects with the errors of FileStorage. */
  async open(): Promise<void> {
    const { currentTerm, snapshot, log } = await this.#disk.open();
    if (currentTerm === 0)
      await this.#disk.write({ ...nothing, termAndVote: { currentTerm: TERM, votedFor: null } });
    if (snapshot !== null) this.#restore(readTable(this.#disk, snapshot.bytes));
    const included = snapshot?.lastIncludedIndex ?? 0;
    this.#last = included;
    this.#replay(log.filter(({ index }) => index > included));
    if (log[0] !== undefined && log[0].index <= included)
      this.#newStart = { index: included as LogIndex, term: TERM, keepsRest: true };
  }

  /** Entries without a command are lost. */
  #replay(log: readonly LogEntry[]): void {
    let lost: LogEntry | null = null;
    for (const entry of log) {
      if (LogRecord.sizeOf(entry) === 0) lost ??= entry;
      else {
        if (lost !== null) this.#containDamage(lost, entry);
        lost = null;
        this.#apply(entry);
      }
    }
    if (lost !== null) throw this.#damage ?? this.#damaged(lost, 'nothing');
  }

  /**
   * The first record after a lost write lists its groups. If more than one write is lost, it does not. A
   * snapshot of the log may cover the first records of the write.
   */
  #containDamage(lost: LogEntry, next: LogEntry): void {
    const list = decodeRecord(next.command);
    if (list?.kind !== 'listed' || list.first > lost.index)
      throw this.#damage ?? this.#damaged(lost, 'nothing');
    for (const change of list.changes) this.#apply({ ...lost, command: change });
    for (const group of list.groups) {
      const log = this.#byNumber.get(group);
      if (log !== undefined) log.isDamaged = true;
    }
  }

  /** The present groups, by name. */
  get groups(): ReadonlyMap<string, GroupLog> {
    return this.#groups;
  }

  /** The number of the last record. It only rises. */
  get lastRecord(): number {
    return this.#last;
  }

  hasRoom(): boolean {
    return this.#disk.hasRoom();
  }

  spaceNeed() {
    return this.#disk.spaceNeed();
  }

  /**
   * Returns the group, or begins a new one with these voters. Rejects with InvalidOptionsError if the name
   * was removed.
   */
  async begin(name: string, initialVoters: readonly string[]): Promise<GroupLog> {
    const known = this.#groups.get(name);
    if (known !== undefined) return known;
    if (this.#removed.has(name)) {
      throw new InvalidOptionsError(
        `Cannot open the group "${name}": it was removed from this host, and another host may still have its old ` +
          'log. Choose a name that was never used.',
      );
    }
    const group = this.#nextGroup;
    this.#nextGroup += 1;
    await this.#append(() => encodeOpened({ group, name, initialVoters }));
    return this.#groups.get(name) as GroupLog;
  }

  /** The name is never used again. */
  async remove(name: string): Promise<void> {
    const log = this.#groups.get(name);
    if (log !== undefined) await this.#append(() => encodeRemoved(log.group));
  }

  /** Settles as the promise of Storage.write, and throws BrokenInvariantError. */
  save(log: GroupLog, batch: SaveBatch): Promise<unknown> {
    const entries = netEntries(batch.entries);
    log.refuse(batch, entries);
    const { codec, recordBytes = DEFAULT_RECORD_BYTES } = this.#options;
    const runs = entriesPerRecord(entries, recordBytes);
    const written = runs.map((run, at) => {
      const encode = () => encodeSaved(codec, log.group, { ...(at === 0 ? batch : nothing), entries: run });
      return this.#append(encode, { entries: run, continues: at < runs.length - 1 });
    });
    return Promise.all(written);
  }

  async close(): Promise<void> {
    const closed = new StorageFailedError(`Cannot write to ${this.#options.directory}: it is closed.`);
    for (const { failed } of [...this.#copies.splice(0), ...this.#waiting.splice(0)]) failed(closed);
    await this.#disk.close();
  }

  #append(
    encode: Waiting['encode'],
    { entries = noEntries, queue = this.#waiting, continues = false } = {},
  ): Promise<StoredPart | null> {
    return new Promise((written, failed) => {
      queue.push({ encode, entries, written, failed, continues });
      this.#plan();
    });
  }

  /** All groups that write in this turn of the event loop share one write. */
  #plan(): void {
    if (this.#isPlanned || this.#isWriting) return;
    this.#isPlanned = true;
    this.#options.clock.defer(() => {
      this.#isPlanned = false;
      void this.#write();
    });
  }

  async #write(): Promise<void> {
    const taken = this.#take();
    if (taken.length === 0 && this.#newStart === null) return;
    this.#isWriting = true;
    await this.#writeRecords(taken).catch((cause: unknown) => {
      for (const { waiting } of taken) waiting.failed(cause);
    });
    this.#isWriting = false;
    if (this.#copies.length + this.#waiting.length > 0) this.#plan();
    if (this.#isLonger) this.#shortenIfUseful();
  }

  /** The records of the next write. */
  #take(): Taken[] {
    const taken: Taken[] = [];
    let bytes = 0;
    for (const queue of [this.#copies, this.#waiting]) {
      // The records of one write of a group stay together, so a crash or a full disk takes all or none.
      while (queue.length > 0 && (bytes < BYTES_PER_WRITE || taken.at(-1)?.waiting.continues === true)) {
        const next = queue.shift() as Waiting;
        const command = next.encode();
        bytes += command?.length ?? 0;
        if (command === null) next.written(null);
        else taken.push({ waiting: next, command });
      }
    }
    return taken;
  }

  async #writeRecords(taken: readonly Taken[]): Promise<void> {
    const list = taken.length > 0 ? this.#lastWrite.encode() : null;
    const commands = taken.map(({ command }) => command);
    if (list !== null) commands.unshift(list);
    const first = this.#last + 1;
    const entries = commands.map((command, at) => recordEntry(first + at, command));
    const logStart = this.#newStart;
    await this.#disk.write({ termAndVote: null, logStart, entries: [entries] });
    if (logStart !== null) this.#forgetUpTo(logStart.index);
    const applied = list === null ? entries : entries.slice(1);
    if (list !== null) this.#apply(entries[0] as LogEntry);
    for (const [at, { waiting }] of taken.entries())
      waiting.written(this.#apply(applied[at] as LogEntry, waiting.entries));
  }

  /** Carries out a durable record, and returns its entries. */
  #apply(entry: LogEntry, held = noEntries): StoredPart | null {
    const record = decodeRecord(entry.command);
    if (record === null) throw this.#damaged(entry, 'something else');
    this.#last = entry.index;
    this.#count(entry);
    this.#lastWrite.note(entry, record);
    const log = this.#byNumber.get(record.group);
    if (log !== undefined) {
      const part = this.#partOf(entry, record)?.holding(held) ?? null;
      this.#applyTo(log, record, part);
      if (part !== null && held.length > 0)
        this.#recent.add({ log, part, entries: held, byteLength: LogRecord.sizeOf(entry) });
      return part;
    }
    // A later record has removed the group if its number was used.
    if (record.kind === 'opened')
      this.#add({ ...record, currentTerm: 0, votedFor: null, before: 0, last: 0 });
    else if (record.group >= this.#nextGroup)
      throw this.#damaged(entry, `a record of the unknown group ${record.group}`);
    return null;
  }

  #partOf(entry: LogEntry, record: GroupRecord): StoredPart | null {
    const entries = 'entries' in record ? record.entries : null;
    return entries === null ? null : new StoredPart(entry, entries, this.#options.codec);
  }

  #applyTo(log: GroupLog, record: GroupRecord, part: StoredPart | null): void {
    if (record.kind === 'removed') {
      this.#groups.delete(log.name);
      this.#byNumber.delete(log.group);
      this.#removed.add(log.name);
    } else if (record.kind === 'saved') {
      log.save(record, part);
      if (record.logStart !== null) this.#forgetCovered(log);
    } else if (part !== null) {
      log.fill(part);
    }
  }

  #forgetCovered(group: GroupLog): void {
    this.#recent.forget(({ log, part }) => log === group && part.last <= group.before);
  }

  #add(summary: GroupSummary): void {
    const log = new GroupLog(summary);
    this.#groups.set(log.name, log);
    this.#byNumber.set(log.group, log);
    this.#nextGroup = Math.max(this.#nextGroup, log.group + 1);
  }

  #restore({ groups, removed, nextGroup }: Table): void {
    for (const summary of groups) this.#add(summary);
    for (const name of removed) this.#removed.add(name);
    this.#nextGroup = nextGroup;
  }

  #count(entry: LogEntry): void {
    this.#bytes += LogRecord.sizeOf(entry);
    const { spareBytes = DEFAULT_SPARE_BYTES } = this.#options;
    if (this.#bytes - (this.#marks.at(-1)?.bytes ?? 0) < spareBytes / 8) return;
    this.#marks.push({ record: entry.index, bytes: this.#bytes });
    this.#isLonger = true;
  }

  /** Removes the older half of the log when the groups need less than half of it. */
  #shortenIfUseful(): void {
    const { spareBytes = DEFAULT_SPARE_BYTES } = this.#options;
    if (this.#isShortening) return;
    this.#isLonger = false;
    if (this.#bytes < spareBytes) return;
    let needed = 0;
    for (const log of this.#groups.values()) needed += log.neededBytes;
    if (this.#bytes < 2 * needed + spareBytes) return;
    const middle = this.#marks.findLast(({ bytes }) => bytes <= this.#bytes / 2);
    if (middle === undefined) return;
    this.#isShortening = true;
    // After a full disk it is tried again with a later write. Other errors stop the groups, too.
    void this.#shorten(middle.record)
      .catch(() => undefined)
      .finally(() => {
        this.#isShortening = false;
      });
  }

  /** Copies the records up to this one that groups need, and then begins the log after it. */
  async #shorten(record: number): Promise<void> {
    const copy = async (log: GroupLog) => {
      while (log.partsUpTo(record).length > 0) await this.#copyFirst(log, record);
    };
    // Many groups share a write.
    await Promise.all([...this.#groups.values()].map(copy));
    const metadata = {
      lastIncludedIndex: record as LogIndex,
      lastIncludedTerm: TERM,
      configuration: simpleConfiguration([]),
    };
    const writer = this.#disk.createSnapshot(metadata);
    await writer.append(Buffer.from(JSON.stringify(this.#table())));
    await writer.commit();
    this.#newStart = { index: record as LogIndex, term: TERM, keepsRest: true };
    this.#plan();
  }

  async #copyFirst(log: GroupLog, record: number): Promise<void> {
    let part: StoredPart | undefined;
    const encode = () => {
      [part] = log.partsUpTo(record);
      if (part === undefined) return null;
      const count = part.last - part.first + 1;
      return encodeCopied(log.group, { first: part.first, count }, part.sealed());
    };
    const copy = await this.#append(encode, { queue: this.#copies });
    if (part !== undefined && copy !== null) log.move(part, copy);
  }

  #table(): Table {
    const groups = [...this.#groups.values()].map(({ summary }) => summary);
    return { groups, removed: [...this.#removed], nextGroup: this.#nextGroup };
  }

  #forgetUpTo(record: number): void {
    this.#newStart = null;
    const start = this.#marks.findLast((mark) => mark.record <= record)?.bytes ?? 0;
    this.#bytes -= start;
    this.#marks = this.#marks
      .filter((mark) => mark.record > record)
      .map((mark) => ({ record: mark.record, bytes: mark.bytes - start }));
  }

  #damaged({ index }: LogEntry, actual: string): DamagedStorageError {
    const { directory: path } = this.#options;
    return new DamagedStorageError({ path, offset: 0, expected: `record ${index} of a group`, actual });
  }
}

const noEntries: readonly LogEntry[] = [];
const nothing: SaveBatch = { termAndVote: null, logStart: null, entries: [] };

function recordEntry(index: number, command: Uint8Array): LogEntry {
  const fields = { term: TERM, index: index as LogIndex, kind: 'command', configuration: null } as const;
  return new LogRecord(fields, command);
}

function readTable(disk: FileStorage, byteLength: number): Table {
  const pieces: Uint8Array[] = [];
  for (let at = 0; at < byteLength; ) {
    const piece = disk.readSnapshot(at, byteLength - at);
    pieces.push(piece);
    at += piece.length;
  }
  return JSON.parse(Buffer.concat(pieces).toString());
}

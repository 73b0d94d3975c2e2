/**
 * The file `groups.log`: what this host knows about the groups of all hosts. Each line has the CRC-32 of a
 * record in eight hexadecimal digits, and then the record as JSON.
 */

import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import type { GroupRecord } from '../../groups/group-records.ts';
import type { RecordFile } from '../../groups/known-groups.ts';
import type { Environment } from '../system/environment.ts';
import { writeAll } from '../system/file-system.ts';
import { replaceFile, replaceFileSync } from '../system/replace-file.ts';

const CHECKSUM_DIGITS = 8;

const lineOf = (json: string) => `${crc32(json).toString(16).padStart(CHECKSUM_DIGITS, '0')}${json}\n`;
const linesOf = (records: readonly GroupRecord[]) =>
  records.map((each) => lineOf(JSON.stringify(each))).join('');

export class RecordsFile implements RecordFile {
  readonly #files: Environment['files'];
  readonly #path: string;
  /** The size of the intact lines. */
  #size = 0;
  #isDamaged = false;

  constructor(files: Environment['files'], dataDir: string) {
    this.#files = files;
    this.#path = join(dataDir, 'groups.log');
  }

  /** Ends at the first damaged line. The other hosts send what follows it. */
  read(): readonly GroupRecord[] {
    const text = this.#files.exists(this.#path) ? this.#files.readAll(this.#path).toString() : '';
    const records: GroupRecord[] = [];
    for (const line of text.split(/(?<=\n)/)) {
      const json = line.slice(CHECKSUM_DIGITS, -1);
      if (line !== lineOf(json)) break;
      records.push(JSON.parse(json));
      this.#size += Buffer.byteLength(line);
    }
    this.#isDamaged = this.#size < Buffer.byteLength(text);
    return records;
  }

  async append(records: readonly GroupRecord[]): Promise<void> {
    const bytes = Buffer.from(linesOf(records));
    await (this.#size === 0 ? replaceFile(this.#files, this.#path, bytes) : this.#writeAtEnd(bytes));
    this.#size += bytes.length;
  }

  compact(records: readonly GroupRecord[]): void {
    if (this.#isDamaged) this.#files.truncate(this.#path, this.#size);
    const text = linesOf(records);
    if (2 * Buffer.byteLength(text) >= this.#size) return;
    try {
      replaceFileSync(this.#files, this.#path, text);
    } catch {
      // A full disk must not prevent the start.
    }
    this.#size = this.#files.readAll(this.#path).length;
  }

  async #writeAtEnd(bytes: Buffer): Promise<void> {
    const file = this.#files.open(this.#path, 'existing');
    try {
      await writeAll(this.#files, { file, bytes, from: 0, to: bytes.length, position: this.#size });
      await this.#files.flush(file);
    } finally {
      this.#files.close(file);
    }
  }
}

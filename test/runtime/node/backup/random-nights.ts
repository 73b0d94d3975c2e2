/** A model of a cluster that gains, loses and deletes data between backups. Its files have only headers. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { BackupReader, type BackupWriter } from '../../../../runtime/node/backup/backup-file.ts';
import type { Manifest } from '../../../../runtime/node/backup/backup-headers.ts';
import type { History } from '../../../../runtime/node/cluster/history.ts';
import type { ByteString } from '../../../../runtime/store/byte-string.ts';
import type { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { readingAtOnce } from './reading-at-once.ts';

export const historyOf = (id: string): History => ({
  id,
  origin: 'founded',
  beganMs: 0,
  founders: '',
  ancestors: [],
});

const TABLE = { splitBy: 'range', keepTogether: null, partBytes: 1, copies: 1 } as const;
const ALL_KEYS = { start: '' as ByteString, end: null, epoch: 0, shard: 0, term: 0, index: 0 };

/** Each group and table has a unique number: its history id or its `firstVersion`. */
export class ModelCluster {
  /** The numbers of what the user has deleted. */
  readonly deleted = new Set<string>();
  readonly #random: SeededRandom;
  readonly #groups = new Map<string, number>();
  readonly #tables = new Map<string, number>();
  /** Tables whose restore has failed. They count as deleted once the user gives that up. */
  readonly #restoring = new Map<string, number>();
  /** Also serves as the log index. */
  #last = 0;
  #id = 'first';

  constructor(random: SeededRandom) {
    this.#random = random;
  }

  passDay(mayBeginAnew: boolean): void {
    const random = this.#random;
    const name = random.pick([...'abc']);
    const remove = (from: Map<string, number>) => {
      if (from.has(name)) this.deleted.add(`${from.get(name)}`);
      from.delete(name);
    };
    const create = (into: Map<string, number>) => into.has(name) || into.set(name, ++this.#last);
    const failRestore = () => {
      const table = this.#tables.get(name);
      if (table !== undefined) this.#restoring.set(name, table);
      this.#tables.delete(name);
    };
    random.pick([
      () => create(this.#groups),
      () => create(this.#groups),
      () => remove(this.#groups),
      () => this.#groups.delete(name),
      () => this.#restoring.has(name) || create(this.#tables),
      () => this.#restoring.has(name) || create(this.#tables),
      () => [this.#tables, this.#restoring].map(remove),
      failRestore,
    ])();
    if (!mayBeginAnew || !random.chance(0.02)) return;
    for (const data of [this.#groups, this.#tables, this.#restoring]) data.clear();
    this.#id = `after ${this.#last}`;
  }

  /** The host may lack the directory, or run a release that does not name deleted groups. */
  backup(): { manifest: Manifest; fill: (writer: BackupWriter) => Promise<void> } {
    const index = ++this.#last;
    const hasDirectory = this.#random.chance(0.8);
    const manifest = {
      member: 'h1',
      cluster: 'shop',
      createdMs: index,
      missing: [],
      restoring: hasDirectory ? [...this.#restoring.keys()] : [],
      directory: hasDirectory ? { history: historyOf(this.#id), term: 0, index, atMs: index } : null,
      ...(this.#random.chance(0.8) && { deleted: [...this.deleted] }),
    };
    const fill = async (writer: BackupWriter) => {
      for (const [group, id] of [[SHARED_GROUP, `shared ${this.#id}`] as const, ...this.#groups]) {
        const history = historyOf(`${id}`);
        await writer.beginItem({ group, term: 1, index, voters: [], machine: '', history });
      }
      for (const [name, firstVersion] of hasDirectory ? this.#tables : []) {
        await writer.beginItem({ name, firstVersion, ...TABLE });
        await writer.addRows([{ key: 'key' as ByteString, value: Buffer.alloc(100) }]);
        await writer.endSection(ALL_KEYS);
      }
    };
    return { manifest, fill };
  }
}

export function damage(file: string, random: SeededRandom): void {
  const bytes = readFileSync(file);
  const at = random.below(bytes.length);
  bytes.writeUInt8(~bytes.readUInt8(at) & 0xff, at);
  writeFileSync(file, bytes);
}

/** The damaged files, and for each group and table the time of its newest intact copy. */
export async function survey(directory: string) {
  const damaged: string[] = [];
  const newest = new Map<string, number>();
  for (const name of readdirSync(directory)) {
    const items = await BackupReader.using(readingAtOnce, [join(directory, name)], async ([reader]) =>
      reader?.verify(() => {}),
    ).catch(() => void damaged.push(name));
    let createdMs = 0;
    for (const { header } of items ?? []) {
      if ('member' in header) createdMs = header.createdMs;
      const id = 'group' in header ? header.history?.id : 'name' in header && `${header.firstVersion}`;
      if (id) newest.set(id, Math.max(createdMs, newest.get(id) ?? 0));
    }
  }
  return { damaged, newest };
}

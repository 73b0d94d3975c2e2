/** A group's storage satisfies the storage contract while another group uses the same shared log. */

import { createPeerCodec } from '../../../generated/messages/peer-codec.ts';
import { crc32 } from '../../../runtime/base/checksum.ts';
import { GroupStorage } from '../../../runtime/node/storage/shared-log/group-storage.ts';
import { SharedLog, type SharedLogOptions } from '../../../runtime/node/storage/shared-log/shared-log.ts';
import { systemClock } from '../../../runtime/node/system/system-clock.ts';
import { sealedEntryCodec } from '../../../runtime/raft/storage/entry-codec.ts';
import type { DiskImage, SaveBatch } from '../../../runtime/raft/storage/storage.ts';
import { entries, saving, vote, voting } from '../node/storage/entries.ts';
import type { MemoryDisk } from '../node/storage/memory-disk.ts';
import { plainEntryCodec } from '../node/storage/plain-entry-codec.ts';
import { describeFullDisk } from './full-disk.contract.ts';
import { describeSnapshots } from './snapshot.contract.ts';
import { onMemoryDisk } from './snapshot-harness.ts';
import { describeStorage } from './storage.contract.ts';

const identity = { clusterId: 'orchard', nodeId: 'n1' };

/** Opens and closes the shared log with the group, and writes to another group before each write. */
class BusyStorage extends GroupStorage {
  readonly #log: SharedLog;
  readonly #other: GroupStorage;
  #otherIndex = 0;

  constructor(files: MemoryDisk, options: Partial<SharedLogOptions>) {
    const place = { directory: '/data', files };
    const storage = { codec: plainEntryCodec, segmentBytes: 8192, ...identity, ...options, ...place };
    const log = new SharedLog({ clock: systemClock, ...storage });
    const shared = { ...place, identity, log, initialVoters: ['n1'] };
    super({ name: 'tested', ...shared });
    this.#log = log;
    this.#other = new GroupStorage({ name: 'other', ...shared });
  }

  override async open(): Promise<DiskImage> {
    await this.#log.open();
    const { log } = await this.#other.open();
    this.#otherIndex = log.length;
    if (log.length === 0) await this.#other.write(voting(vote(1, null)));
    return await super.open();
  }

  override write(batch: SaveBatch): Promise<void> {
    const other = this.#other.write(saving(entries(this.#otherIndex + 1, 1, { bytes: 100 }))).then(
      () => {
        this.#otherIndex += 1;
      },
      () => undefined,
    );
    const written = super.write(batch);
    return written.finally(() => other);
  }

  override async close(): Promise<void> {
    await super.close();
    await this.#other.close();
    await this.#log.close();
  }
}

const onFiles = (options: Partial<SharedLogOptions>) =>
  onMemoryDisk((files) => new BusyStorage(files, options));

const disks: Readonly<Record<string, Partial<SharedLogOptions>>> = {
  GroupStorage: {},
  'GroupStorage in a log that is shortened all the time': { spareBytes: 2000 },
  "GroupStorage with the peers' codec": { codec: sealedEntryCodec(createPeerCodec(crc32)), spareBytes: 5000 },
};

for (const [name, options] of Object.entries(disks)) {
  describeStorage(name, () => onFiles(options));
  describeSnapshots(name, () => onFiles(options));
  describeFullDisk(name, () => onFiles(options));
}

/** A host's data directory: the shared log, each group's snapshots, and the register of its peers' disks. */

import { join } from 'node:path';
import type { HostStorage } from '../../groups/host-storage.ts';
import type { Storage } from '../../raft/storage/storage.ts';
import type { DiskRegister } from '../disks/disk-register.ts';
import {
  GroupStorage,
  type GroupStorageOptions,
  snapshotDirectory,
} from '../storage/shared-log/group-storage.ts';

type SharedFiles = Pick<GroupStorageOptions, 'directory' | 'files' | 'identity' | 'log'>;

export class HostFiles implements HostStorage {
  readonly #shared: SharedFiles;
  readonly #register: DiskRegister;

  constructor(shared: SharedFiles, register: DiskRegister) {
    this.#shared = shared;
    this.#register = register;
  }

  groupNames(): readonly string[] {
    return [...this.#shared.log.groups.keys()];
  }

  initialVotersOf(name: string): readonly string[] | undefined {
    return this.#shared.log.groups.get(name)?.initialVoters;
  }

  storageOf(name: string, initialVoters: readonly string[], onClosed: () => void): Storage {
    return new GroupStorage({ ...this.#shared, name, initialVoters, onClosed });
  }

  async remove(name: string): Promise<void> {
    const { log, files, directory } = this.#shared;
    const group = log.groups.get(name);
    if (group === undefined) return;
    // Log the removal first. In the other order, a crash could leave a live group without its snapshot.
    await log.remove(name);
    const snapshots = snapshotDirectory(directory, group);
    for (const file of files.list(snapshots)) files.remove(join(snapshots, file));
  }

  async close(): Promise<void> {
    await this.#register.close();
    await this.#shared.log.close();
  }
}

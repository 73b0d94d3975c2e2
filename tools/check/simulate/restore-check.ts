/**
 * Backs up a cluster of nodes or hosts under load, and checks the cluster that is restored from that backup.
 * The reference is a replay of the old cluster's committed log, up to the index that the backup names.
 */

import { isDeepStrictEqual } from 'node:util';
import type { RaftHost } from '../../../runtime/groups/raft-host.ts';
import { streamBackup } from '../../../runtime/node/backup/back-up.ts';
import { type Backup, readBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { BackupReader } from '../../../runtime/node/backup/backup-file.ts';
import type { NewMember } from '../../../runtime/node/backup/start-restored.ts';
import { absentMachine } from '../../../runtime/raft/absent-machine.ts';
import { RaftError } from '../../../runtime/raft/errors.ts';
import type { StateMachine } from '../../../runtime/raft/state-machine.ts';
import { type MapStore, type NodeWithStore, openMap } from '../../../runtime/shared/maps/shared-map.ts';
import { NodeMachine } from '../../../runtime/shared/node-machine.ts';
import type { RaftNode } from '../../../runtime/shared/raft-node.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { CommittedEntry } from '../../../spec/cluster-view.ts';
import type { Life } from './life.ts';
import type { BasicPlan, World } from './world.ts';

/** The Unix time of the backup and of the restore. Indexes and revisions then continue near 1.8e15. */
const NOW_MS = Date.UTC(2027, 0, 1);
const MAP_KEYS = 20;

/** Returns the committed log of each group, by its name. */
type Logs = () => ReadonlyMap<string, readonly CommittedEntry[]>;

export const newMember = (id: string, members: readonly string[]): NewMember => ({
  id,
  peers: Object.fromEntries(members.map((member) => [member, `${member}:2380`])),
  nowMs: NOW_MS,
});

/** Faults explain every RaftError. */
export function ignoreRaftError(cause: unknown): void {
  if (!(cause instanceof RaftError)) throw cause;
}

export class RestoreCheck {
  /** Null until the files have all `requiredGroups`. */
  backup: Backup | null = null;
  /** That of the old cluster at first, and then that of the new one. */
  world: World<BasicPlan>;
  readonly #logs: Logs;
  readonly #requiredGroups: readonly string[];
  readonly #files: BackupReader[] = [];
  #highestOldToken = 0;

  constructor(world: World<BasicPlan>, logs: Logs, requiredGroups: readonly string[]) {
    this.world = world;
    this.#logs = logs;
    this.#requiredGroups = requiredGroups;
  }

  /** Adds the file of this member, unless the backup is complete. Never settles after a crash. */
  async backUp(member: RaftNode | RaftHost, life: Life): Promise<void> {
    if (this.backup !== null) return;
    const { world } = this;
    const committed = new Map([...this.#logs()].map(([group, log]) => [group, log.length]));
    let bytes = Buffer.alloc(0);
    const sink = (chunk: Uint8Array, offset: number) => {
      bytes = Buffer.concat([bytes.subarray(0, offset), chunk]);
      // Commands are applied between any two chunks.
      return world.timeline.sleep(2, life);
    };
    await streamBackup(member, sink, { allowMissing: true });
    const read = async (target: Buffer, at: number, length: number, offset: number) => ({
      bytesRead: bytes.copy(target, at, offset, offset + length),
    });
    const file = new BackupReader(member.id, { read }, bytes.length);
    for (const [group, { header }] of (await readBackup([file], {})).groups)
      if (header.index < (committed.get(group) ?? 0))
        world.fail('backup', member.id, `${group} ends at ${header.index}, but more was committed before.`);
    this.#files.push(file);
    const backup = await readBackup([...this.#files], {});
    if (this.#requiredGroups.every((group) => backup.groups.has(group))) this.backup ??= backup;
  }

  /** Gets both kinds of tokens, and writes to a map. The lock and the map are named after the cluster. */
  async use(node: RaftNode): Promise<void> {
    const { world } = this;
    const name = world.plan.isRestored ? 'new' : 'old';
    if (node.status().leaderId === node.id && !node.hasLeaderJobs)
      node.whileLeading(({ token }) => this.#onToken(node, token)).catch(ignoreRaftError);
    if (world.plan.isRestored) {
      const { held, pending } = await node.locks.query('old');
      if (held.length + pending.length > 0) world.fail('restored lock', node.id, 'An old lock has survived.');
    }
    await node.locks.request(name, { ttlMs: 4 * node.lockTiming.electionTimeoutMs }, async ({ token }) => {
      this.#onToken(node, token);
      await openMap(node, name).set(`${token % MAP_KEYS}`, token);
    });
  }

  /** Applies the group's old log up to the point of the backup. Returns the store that this leaves. */
  replay(group: string, machine: StateMachine = absentMachine): NodeWithStore {
    const model = new NodeMachine(machine, { nowMs: () => 0, defer: () => undefined }, Number.MAX_VALUE);
    const log = this.#logs().get(group) ?? [];
    for (const { entry } of log.slice(0, this.backup?.groups.get(group)?.header.index ?? 0))
      if (entry.command.length === 0) continue;
      else if (entry.kind === 'command') model.apply(entry.command);
      else model.applyVersion(entry.command);
    return readerOf((query) => decodeResult(model.localStore.query(encodeRequest(query))));
  }

  /** Compares the node's own replica with the result of `replay`. */
  async compare(node: RaftNode, model: NodeWithStore): Promise<void> {
    const replica = readerOf((query) => node.sharedStore.readLocal(query));
    const [found, expected] = await Promise.all([replica, model].map((one) => openMap(one, 'old').entries()));
    if (!isDeepStrictEqual(found, expected))
      this.world.fail(
        'restored data',
        node.id,
        'Its map is not what the log had at the point of the backup.',
      );
  }

  #onToken({ id }: RaftNode, token: number): void {
    if (!this.world.plan.isRestored) this.#highestOldToken = Math.max(this.#highestOldToken, token);
    else if (token <= this.#highestOldToken)
      this.world.fail('restored token', id, `It got ${token}, and the old cluster ${this.#highestOldToken}.`);
  }
}

function readerOf(read: (query: Parameters<MapStore['read']>[0]) => unknown): NodeWithStore {
  return { sharedStore: { read: async (query) => read(query) } as MapStore };
}

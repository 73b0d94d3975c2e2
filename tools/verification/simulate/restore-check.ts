/**
 * Backs up a cluster of nodes or hosts under load, and checks the cluster that is restored from that backup.
 * The reference is a replay of the old cluster's committed log, up to the index that the backup names.
 */

import { isDeepStrictEqual } from 'node:util';
import { type MapStore, type NodeWithStore, openMap } from '../../../runtime/calls/maps/shared-map.ts';
import { DIRECTORY, type RaftHost } from '../../../runtime/groups/raft-host.ts';
import { NodeMachine } from '../../../runtime/member/node-machine.ts';
import type { RaftNode } from '../../../runtime/member/raft-node.ts';
import { backUp } from '../../../runtime/node/backup/back-up.ts';
import { type Backup, readBackup } from '../../../runtime/node/backup/backup-contents.ts';
import { labelOf } from '../../../runtime/node/backup/backup-headers.ts';
import { environmentOf } from '../../../runtime/node/data-directory/member-parts.ts';
import { absentMachine } from '../../../runtime/raft/absent-machine.ts';
import { onlyKey, put, range } from '../../../runtime/store/build-requests.ts';
import type { ByteString } from '../../../runtime/store/byte-string.ts';
import { KeyValueMachine } from '../../../runtime/store/key-value-machine.ts';
import { encodeRequest } from '../../../runtime/store/request-encoding.ts';
import { decodeResult } from '../../../runtime/store/result-encoding.ts';
import type { CommittedEntry } from '../../../spec/properties/cluster-view.ts';
import { ChainedWrites, readerOfFile } from './backup-cut.ts';
import { isExcused } from './excuses.ts';
import type { HostsPlan } from './hosts/hosts-plan.ts';
import type { World } from './world.ts';

const MAP_KEYS = 20;
/** The key that the old cluster writes in the byte-level state machine of nodes. */
const OLD_KEY = 'old' as ByteString;
const readOldKey = encodeRequest(range(onlyKey(OLD_KEY)));

/** Returns the committed log of each group, by its name. */
type Logs = () => ReadonlyMap<string, readonly CommittedEntry[]>;

/** `oldValue` is the response of the byte-level state machine, if there is one. */
type Model = NodeWithStore & { readonly oldValue: Uint8Array | null };

/** For work that nobody awaits, and that may outlast its member. */
export function ignoreRaftError(cause: unknown): void {
  if (!isExcused(cause, { NodeStoppedError: true })) throw cause;
}

export class RestoreCheck {
  /** Null until the files have all `requiredGroups`. */
  backup: Backup | null = null;
  /** That of the old cluster at first, and then that of the new one. */
  world: World<HostsPlan>;
  readonly #logs: Logs;
  readonly #requiredGroups: readonly string[];
  /** The files that make up `backup`. */
  readonly files: Buffer[] = [];
  /** The writes that hosts make during their backups. */
  readonly chain = new ChainedWrites(() => ++this.#linkCount);
  #linkCount = 0;
  #attempts = 0;
  #highestOldToken = 0;

  constructor(world: World<HostsPlan>, logs: Logs, requiredGroups: readonly string[]) {
    this.world = world;
    this.#logs = logs;
    this.#requiredGroups = requiredGroups;
  }

  /** Adds the file of this member, unless the backup is complete. Never settles after a crash. */
  async backUp(member: RaftNode | RaftHost): Promise<void> {
    if (this.backup !== null) return;
    const { world } = this;
    const committed = new Map([...this.#logs()].map(([group, log]) => [group, log.length]));
    const path = `/attempt-${++this.#attempts}`;
    await backUp(member, path, { allowMissing: true });
    const bytes = environmentOf(member).files.readAll(path);
    const { groups, missing } = await readBackup([readerOfFile(bytes)], {});
    for (const [group, { header }] of groups)
      if (header.index < (committed.get(group) ?? 0))
        world.fail('backup', member.id, `${group} ends at ${header.index}, but more was committed before.`);
    const isNamed = (group: string) =>
      missing.some((line) => line === labelOf({ group }) || line.startsWith('any group'));
    const omitted = this.#requiredGroups.find(
      (group) => committed.get(group) && !groups.has(group) && !isNamed(group),
    );
    if (omitted !== undefined) world.fail('backup', member.id, `It lacks ${omitted}, and does not say so.`);
    const tear = await this.chain.tearIn(bytes);
    if (tear !== null) world.fail('cut', member.id, tear);
    // The file of a node has everything, but may still be being read.
    if (this.backup !== null || (!('openGroup' in member) && this.files.length > 0)) return;
    this.files.push(bytes);
    const backup = await readBackup(this.files.map(readerOfFile), {});
    if (backup.missing.includes(labelOf({ group: DIRECTORY }))) return;
    if (this.#requiredGroups.every((group) => backup.groups.has(group))) this.backup = backup;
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
      if (world.plan.deploys?.isOnNodes && !world.plan.isRestored)
        await node.propose(encodeRequest(put(OLD_KEY, Buffer.from(`${token}`))));
    });
  }

  /** Applies the group's old log up to the point of the backup. Returns the store that this leaves. */
  replay(group: string): Model {
    const machine = this.world.plan.deploys?.isOnNodes ? new KeyValueMachine() : absentMachine;
    const model = new NodeMachine(machine, { nowMs: () => 0, defer: () => undefined }, Number.MAX_VALUE);
    const log = this.#logs().get(group) ?? [];
    for (const { entry } of log.slice(0, this.backup?.groups.get(group)?.header.index ?? 0))
      if (entry.command.length === 0) continue;
      else if (entry.kind === 'command') model.apply(entry.command);
      else model.applyVersion(entry.command);
    const store = readerOf((query) => decodeResult(model.localStore.query(encodeRequest(query))));
    return { ...store, oldValue: machine instanceof KeyValueMachine ? machine.query(readOldKey) : null };
  }

  /** Compares the node's own replica with the result of `replay`. */
  async compare(node: RaftNode, model: Model): Promise<void> {
    const replica = readerOf((query) => node.sharedStore.readLocal(query));
    const [found, expected] = await Promise.all([replica, model].map((one) => openMap(one, 'old').entries()));
    const isValueLost =
      model.oldValue !== null && Buffer.compare(await node.read(readOldKey), model.oldValue) !== 0;
    if (isValueLost || !isDeepStrictEqual(found, expected))
      this.world.fail(
        'restored data',
        node.id,
        'Its data is not what the log had at the point of the backup.',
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

/** Writes to the list and to a map, takes backups, and checks the replicas against what was acknowledged. */

import { defined } from '../../../../runtime/base/assert.ts';
import { openMap } from '../../../../runtime/calls/maps/shared-map.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { backUp } from '../../../../runtime/node/backup/back-up.ts';
import { type ClientSession, openSession } from '../../../../runtime/raft/sessions/client-session.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import type { World } from '../world.ts';
import { BACKUP, type DiskServer } from './disk-server.ts';

const MAX_THINK_TICKS = 150;
const RETRY_TICKS = 10;

export class ListClients {
  /** The position in the list of each acknowledged number, and the acknowledged entries of the map. */
  acknowledged = { positions: new Map<number, number>(), entries: new Map<string, string>() };
  /** The latest one, with what was acknowledged before it began. */
  backup: { readonly file: Buffer; readonly acknowledged: ListClients['acknowledged'] } | null = null;
  writeCount = 0;
  writtenBytes = 0;
  pendingCount = 0;
  isPaused = false;
  /** By writer. */
  readonly sessions = new Map<string, ClientSession>();
  readonly #world: World<HostsPlan>;
  readonly #servers: readonly DiskServer[];

  constructor(world: World<HostsPlan>, servers: readonly DiskServer[]) {
    this.#world = world;
    this.#servers = servers;
  }

  async runWriter(name: string): Promise<never> {
    const { plan, timeline } = this.#world;
    const { storeBytes, maxUnsavedBytes } = defined(plan.onDisk);
    const random = this.#world.random.fork(name);
    // After an unknown outcome, the same bytes go to any server. Only the session prevents a duplicate.
    const retry = async <Result>(write: (node: RaftNode) => Promise<Result>) => {
      for (; ; await timeline.sleep(RETRY_TICKS)) {
        const { program } = random.pick(this.#servers);
        const outcome = await program?.call('write', () => write(program.member));
        if (typeof outcome === 'object') return outcome.result;
      }
    };
    const propose = (command: Uint8Array) => retry((node) => node.propose(command));
    const append = async () => {
      const session = this.sessions.get(name) ?? (await openSession({ propose }));
      this.sessions.set(name, session);
      const number = ++this.writeCount;
      const command = Buffer.from(
        String(number).padEnd(random.below(maxUnsavedBytes / random.pick([2, 32]))),
      );
      this.acknowledged.positions.set(number, Number(Buffer.from(await session.propose(command)).toString()));
      this.writtenBytes += command.length;
    };
    const set = async () => {
      const { entries } = this.acknowledged;
      const key = entries.size === 0 ? 'first' : String(++this.writeCount);
      const value = key.padEnd(key === 'first' ? storeBytes : 0, key);
      await retry((node) => openMap(node, 'map').set(key, value));
      entries.set(key, value);
    };
    for (; ; await timeline.sleep(random.between(1, MAX_THINK_TICKS))) {
      if (this.isPaused) continue;
      this.pendingCount += 1;
      await (storeBytes > 0 && random.chance(0.15) ? set() : append());
      this.pendingCount -= 1;
    }
  }

  async backUp(server: DiskServer): Promise<void> {
    const { program, drive } = server;
    const acknowledged = structuredClone(this.acknowledged);
    const excuses = {
      get SnapshotRefusedError() {
        return server.hasDroppedBackup || drive.thrownAtTick.has('ENOSPC');
      },
    };
    server.hasDroppedBackup = false;
    const outcome = await program?.call(
      'back up',
      () => backUp(program.member, BACKUP).then(() => program.environment.files.readAll(BACKUP)),
      { excuses },
    );
    if (typeof outcome === 'object') this.backup = { file: outcome.result, acknowledged };
  }

  /** Returns the list of this replica once it has caught up, or null if it does not respond. */
  async check({ id, program }: DiskServer): Promise<readonly number[] | null> {
    const world = this.#world;
    const outcome = await program?.call('read', async () => {
      const map = await openMap(program.member, 'map').entries();
      await program.member.read(Buffer.of(0));
      return { map, list: await program.member.readLocal(Buffer.of(0)) };
    });
    if (typeof outcome !== 'object') return null;
    const numbers: number[] = JSON.parse(Buffer.from(outcome.result.list).toString());
    if (new Set(numbers).size < numbers.length)
      world.fail('writes', id, `A write is there twice: ${numbers}`);
    for (const [number, position] of this.acknowledged.positions)
      if (numbers[position] !== number) world.fail('writes', id, `${number} is not at position ${position}.`);
    for (const [key, value] of this.acknowledged.entries)
      if (outcome.result.map.get(key) !== value) world.fail('map', id, `The map has lost the key ${key}.`);
    return numbers;
  }
}

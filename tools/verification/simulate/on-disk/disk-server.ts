/** A machine that runs a node with a state machine on disk, and restarts it after each crash. */

import { resolve } from 'node:path';
import { defined } from '../../../../runtime/base/assert.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { restoreBackupIn } from '../../../../runtime/node/backup/restore-backup.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import { unsavedName } from '../../../../runtime/node/storage/snapshots/snapshot-format.ts';
import { onDisk } from '../../../../runtime/raft/disk-machine.ts';
import { SessionMachine } from '../../../../runtime/raft/sessions/session-machine.ts';
import { type Process, Program } from '../hosts/calling-program.ts';
import { PORTS } from '../hosts/client-program.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import { DATA_DIRECTORY } from '../hosts/simulated-files.ts';
import { SimulatedMachine } from '../hosts/simulated-machine.ts';
import type { SimulatedWires } from '../hosts/simulated-wires.ts';
import type { World } from '../world.ts';
import { ListMachine, type Step } from './list-machine.ts';

export const BACKUP = resolve('/list.backup');
const RESTART_TICKS = 200;
const THIN_NAME = new RegExp(unsavedName(0).replace('0', '\\d+'));

export class DiskServer extends SimulatedMachine {
  readonly id = `n${this.number + 1}`;
  /** Null until the process has opened its node. */
  program: Program<RaftNode> | null = null;
  isWanted = true;
  /** Whether the node has reported that it gave up a backup in order to save. */
  hasDroppedBackup = false;
  /** What a save takes beyond its writes. */
  saveTicks = 0;
  slowSaveCount = 0;
  slowSaveEndTick = 0;
  onStep: (step: Step) => void = () => {};
  /** Called once, just before the process ends. */
  onCrash: (() => void) | null = null;
  readonly #world: World<HostsPlan>;
  readonly #ownIds = new Set<number>();
  #mustRestore = false;
  /** At first, and after a power failure or a stop on a full disk, until a start has had free space. */
  #startNeedsSpace = true;

  constructor(number: number, world: World<HostsPlan>, wires: SimulatedWires) {
    super(number, world, wires);
    this.#world = world;
  }

  start(): void {
    this.isWanted = true;
    if (this.life?.isAlive) return;
    const process = { id: this.id, world: this.#world, environment: this.boot(), life: defined(this.life) };
    const exit = (cause: unknown) => {
      if (!process.life.isAlive) return;
      const text = `${cause} ${Object(cause).cause ?? ''}`;
      const lacksSpace = this.drive.thrownAtTick.has('ENOSPC') && text.includes('ENOSPC');
      // The log of a running node must wait for space instead.
      const mayNeedIt = text.includes('state machine') || (this.#startNeedsSpace && this.program === null);
      if (!(lacksSpace && mayNeedIt)) this.#world.fail('stopped', this.id, text);
      this.#startNeedsSpace = true;
      this.crash();
    };
    this.#open(process, exit).then((node) => {
      if (!process.life.isAlive) return;
      this.program = new Program(process, node);
      this.#startNeedsSpace &&= this.drive.thrownAtTick.has('ENOSPC');
    }, exit);
  }

  override crash(): void {
    const { onCrash } = this;
    this.onCrash = null;
    onCrash?.();
    this.#startNeedsSpace ||= !this.hasPower;
    super.crash();
    this.program?.end();
    this.program = null;
    this.#world.timeline.after(RESTART_TICKS, null, () => this.isWanted && this.start());
  }

  /** Replaces the disk. The next start restores the backup. */
  install(backup: Buffer): void {
    const { drive } = this;
    this.crash();
    for (const each of [drive.names, drive.syncedNames, drive.unsynced]) each.clear();
    drive.put(BACKUP, backup);
    this.#ownIds.clear();
    this.#mustRestore = true;
    this.#startNeedsSpace = true;
  }

  async #open({ id, world, environment, life }: Process, onFailure: (cause: unknown) => void) {
    const { files } = environment;
    const { paddingBytes, maxUnsavedBytes, compactionLimits } = defined(world.plan.onDisk);
    // The code of a process runs on briefly after its crash.
    const onStep = (step: Step) => life.isAlive && this.onStep(step);
    const fail = (check: string, seen: string) => life.isAlive && world.fail(check, id, seen);
    const isStarting = () => this.program === null;
    const delaySave = () => {
      if (this.saveTicks === 0) return null;
      this.slowSaveCount += 1;
      this.slowSaveEndTick = world.timeline.tick + this.saveTicks;
      return world.timeline.sleep(this.saveTicks, life);
    };
    const ownIds = this.#ownIds;
    const machine = new ListMachine({ files, paddingBytes, ownIds, isStarting, onStep, delaySave, fail });
    const open = files.open.bind(files);
    files.open = (path, mode) => {
      if (mode === 'create' && THIN_NAME.test(path)) onStep('thin');
      return open(path, mode);
    };
    if (this.#mustRestore && !files.exists(`${DATA_DIRECTORY}/restore`))
      await restoreBackupIn(environment, BACKUP, DATA_DIRECTORY, {});
    if (life.isAlive) this.#mustRestore = false;
    const peers = world.plan.hosts.map((_, at) => [`n${at + 1}`, `127.0.0.${at + 1}:${PORTS.peers}`]);
    return await openNodeIn(environment, {
      id,
      peers: Object.fromEntries(peers),
      dataDir: DATA_DIRECTORY,
      clusterToken: 'simulated',
      stateMachine: new SessionMachine(onDisk(machine, { maxUnsavedBytes })),
      compactionLimits,
      onProblem: ({ kind, detail }) => {
        world.note('problem', { id, kind }, detail);
        this.hasDroppedBackup ||= detail.startsWith('A backup has failed');
        if (kind === 'replicasDiverged') fail('replicas', detail);
      },
      onFailure,
    });
  }
}

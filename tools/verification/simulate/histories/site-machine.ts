/** A machine at one of two sites. Its supervisor starts whatever member the operator has last set up. */

import { resolve } from 'node:path';
import type { RaftHost } from '../../../../runtime/groups/raft-host.ts';
import type { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { restoreBackupIn } from '../../../../runtime/node/backup/restore-backup.ts';
import { openHostIn } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import { ADMIN_SECRET, PORTS } from '../hosts/client-program.ts';
import type { HostsPlan } from '../hosts/hosts-plan.ts';
import { DATA_DIRECTORY } from '../hosts/simulated-files.ts';
import { SimulatedMachine } from '../hosts/simulated-machine.ts';
import type { SimulatedWires } from '../hosts/simulated-wires.ts';
import type { World } from '../world.ts';

export interface Setup {
  readonly id: string;
  readonly peers: Readonly<Record<string, string>>;
  readonly joinExisting: boolean;
  /** Only for nodes. */
  readonly forceNewCluster?: boolean;
}

const BACKUP = resolve('/restore.backup');
const RESTART_TICKS = 500;
const STOPS = {
  wiped: /LostDataError/,
  removed: /HostRemovedError/,
  removedAndWiped: /LostDataError|HostRemovedError/,
  forced: /is being forced too|continues this data already/,
};

export class SiteMachine extends SimulatedMachine {
  /** Null until the machine is first used. */
  setup: Setup | null = null;
  /** Null until the process has opened it. */
  member: RaftNode | RaftHost | null = null;
  /** False while the machine is switched off. */
  isWanted = false;
  /** What the operator has done to it. It may stop only with the error that belongs to that. */
  slip: keyof typeof STOPS | null = null;
  /** Whether it has stopped since it was installed. */
  hasStopped = false;
  /** Whether this process has said that it refuses a peer, or is refused. */
  hasReported = false;
  /** The same for the previous process. */
  hadReported = false;
  /** Called with the text of each report that a peer is of another cluster. */
  onMismatch: (detail: string) => void = () => {};
  readonly #world: World<HostsPlan>;
  #hasBackup = false;

  constructor(number: number, world: World<HostsPlan>, wires: SimulatedWires) {
    super(number, world, wires);
    this.#world = world;
  }

  /** Moves the data directory away. The next start restores `backup`, if there is one. */
  install(setup: Setup, backup: Buffer | null = null): void {
    this.switchOff();
    this.drive.erase();
    if (backup !== null) this.drive.put(BACKUP, backup);
    this.#hasBackup = backup !== null;
    this.slip = null;
    this.hasStopped = false;
    this.setup = setup;
  }

  uninstall(): void {
    this.switchOff();
    this.setup = null;
  }

  switchOn(): void {
    this.isWanted = true;
    if (this.life !== null || this.setup === null) return;
    const environment = this.boot();
    const { life } = this;
    const exit = (cause: unknown) => {
      if (this.life !== life) return;
      const text = `${cause} ${Object(cause).cause ?? ''}`;
      if (this.slip === null || !STOPS[this.slip].test(text)) this.#world.fail('stopped', this.address, text);
      this.hasStopped = true;
      this.restart();
    };
    this.#open(environment, this.setup, exit).then((member) => {
      if (this.life === life) this.member = member;
    }, exit);
  }

  switchOff(): void {
    this.isWanted = false;
    this.crash();
  }

  restart(): void {
    this.crash();
    this.#world.timeline.after(RESTART_TICKS, null, () => this.isWanted && this.switchOn());
  }

  override crash(): void {
    if (this.life !== null) this.hadReported = this.hasReported;
    super.crash();
    this.member = null;
    this.hasReported = false;
  }

  #noteProblem({ kind, detail }: { readonly kind: string; readonly detail: string }): void {
    const isMismatch = kind === 'otherHistory' || kind === 'otherFounders';
    this.hasReported ||= isMismatch || kind === 'lostData';
    if (isMismatch) this.onMismatch(detail);
  }

  async #open(environment: Environment, setup: Setup, onFailure: (cause: unknown) => void) {
    const { life } = this;
    if (this.#hasBackup && !environment.files.exists(`${DATA_DIRECTORY}/restore`))
      await restoreBackupIn(environment, BACKUP, DATA_DIRECTORY, {});
    if (this.life === life) this.#hasBackup = false;
    const options = {
      ...setup,
      dataDir: DATA_DIRECTORY,
      clusterToken: 'simulated',
      clients: { listen: `${this.address}:${PORTS.clients}`, admin: { secrets: [ADMIN_SECRET] } },
      onProblem: this.#noteProblem.bind(this),
      onFailure,
    };
    return await (this.#world.plan.slips?.isOnNodes ? openNodeIn : openHostIn)(environment, options);
  }
}

/** The machine of a member: how the operator has set it up, and the process that runs on it. */

import { join } from 'node:path';
import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { openHostIn } from '../../../../runtime/node/open/hosts/open-host.ts';
import { openNodeIn } from '../../../../runtime/node/open/open-node.ts';
import type { Environment } from '../../../../runtime/node/system/environment.ts';
import type { Setup } from '../histories/site-machine.ts';
import { PORTS } from '../hosts/client-program.ts';
import { DATA_DIRECTORY } from '../hosts/simulated-files.ts';
import { SimulatedMachine } from '../hosts/simulated-machine.ts';
import type { Life } from '../life.ts';
import { mountBackupFolder } from './backup-folder.ts';
import { type GroupSetup, MemberProgram, stateMachineOption } from './member-program.ts';
import { type Operator, textOf } from './operator.ts';

export class MemberMachine extends SimulatedMachine {
  setup: Setup = { id: '', peers: {}, joinExisting: false };
  /** The groups that it must run. */
  readonly groups = new Map<string, GroupSetup>();
  /** It stays `up` during a crash from which its supervisor restarts it. `lost` is for good. */
  state: 'up' | 'down' | 'lost' = 'down';
  /** Whether it may stop with HostRemovedError. */
  isRetiring = false;
  /** When it last started, stopped or was cut off. Its connections are unreliable for a while afterwards. */
  disturbedTick = 0;
  /** Null until the process has opened the member and its groups. */
  program: MemberProgram | null = null;
  readonly #operator: Operator;
  /** Each rejects a call that is waiting for this process. */
  readonly #callers = new Set<(error: Error) => void>();

  constructor(number: number, operator: Operator) {
    super(number, operator.world, operator.wires);
    this.#operator = operator;
  }

  get id(): string {
    return this.setup.id;
  }

  get peerAddress(): string {
    return `${this.address}:${PORTS.peers}`;
  }

  /** Its first start must have the same `peers` as that of the other restored members. */
  get isAwaitingRestore(): boolean {
    return this.program === null && this.drive.names.has(join(DATA_DIRECTORY, 'restore'));
  }

  start(): void {
    this.state = 'up';
    if (this.life !== null) return;
    const environment = this.boot();
    const { life } = this;
    const exit = (cause: unknown) => {
      if (this.life !== life) return;
      const isExpected = this.isRetiring && textOf(cause).includes('HostRemovedError');
      if (!isExpected) this.#operator.world.fail('stopped', this.id, textOf(cause));
      this.crash();
    };
    this.#open(environment, exit).then((program) => {
      if (this.life === life) this.program = program;
    }, exit);
  }

  /** Runs code in the member's process. Rejects if that is still starting, or ends meanwhile. */
  call<Result>(use: (program: MemberProgram) => Promise<Result>): Promise<Result> {
    return new Promise((resolve, reject) => {
      if (this.program === null) throw new Error(`${this.id} has not opened.`);
      this.#callers.add(reject);
      void use(this.program)
        .then(resolve, reject)
        .then(() => this.#callers.delete(reject));
    });
  }

  /** Runs a command that needs the member to be stopped. */
  runOffline<Result>(command: (environment: Environment) => Promise<Result>): Promise<Result> {
    return command(this.boot()).finally(() => this.crash());
  }

  /** Stops the member for good, and moves its data directory away. */
  wipe(): void {
    this.crash();
    this.drive.erase();
    this.groups.clear();
    this.state = 'down';
    this.isRetiring = false;
  }

  override boot(): Environment {
    this.disturbedTick = this.#operator.tick;
    return mountBackupFolder(super.boot(), this.#operator.environment, this.life as Life);
  }

  override crash(): void {
    super.crash();
    this.program = null;
    this.disturbedTick = this.#operator.tick;
    for (const reject of this.#callers) reject(new Error(`The process of ${this.id} has ended.`));
    this.#callers.clear();
  }

  async #open(environment: Environment, onFailure: (cause: unknown) => void): Promise<MemberProgram> {
    const { program: kind, lostAfterMs, listsGroups } = this.#operator.plan;
    // The other modes judge what is reported.
    const onProblem = () => undefined;
    const options = {
      ...this.setup,
      dataDir: DATA_DIRECTORY,
      clusterToken: 'simulated',
      onFailure,
      onProblem,
    };
    // A client port counts as a use of the internal groups, so a host that has joined takes part in them.
    const port = kind === 'groups' ? {} : { clients: { listen: `${this.address}:${PORTS.clients}` } };
    const member =
      kind === 'nodes'
        ? await openNodeIn(environment, { ...options, ...stateMachineOption(this.groups.get(SHARED_GROUP)) })
        : await openHostIn(environment, { ...options, ...port, lostAfterMs });
    const program = new MemberProgram(member, this.groups);
    if (listsGroups) await program.openListed();
    else for (const name of this.groups.keys()) await program.open(name);
    return program;
  }
}

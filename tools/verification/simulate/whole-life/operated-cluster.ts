/** The operator's model of the cluster: its members, its data and its backups, and what must serve. */

import { SHARED_GROUP } from '../../../../runtime/groups/raft-host.ts';
import { type DataSet, type Group, membersOf, newGroup, newSharedMap, type TableData } from './data-set.ts';
import { MemberMachine } from './member-machine.ts';
import type { Operator } from './operator.ts';

/** Returns null if the manual does not allow the step now, and otherwise a function that takes it. */
export type Step = (cluster: Cluster) => (() => Promise<void>) | null;

export interface BackupFile {
  /** The data in it, as of the beginning of the backup. */
  readonly data: readonly DataSet[];
  /** The cluster's `generation` at that time. */
  readonly generation: number;
  /** They identify the file after a backup has renamed it. */
  readonly bytes: Buffer;
}

/** The time after a fault until all hosts are connected again, and have joined the directory. */
const RECOVERY_TICKS = 10_000;

export const idsOf = (machines: readonly MemberMachine[]) => machines.map(({ id }) => id);

export const without = <Item>(items: readonly Item[], ...others: readonly Item[]) =>
  items.filter((item) => !others.includes(item));

export class Cluster {
  readonly operator: Operator;
  /** All that have not been removed, also the lost ones. */
  members: MemberMachine[] = [];
  /** All that the operator has not deleted. */
  data: DataSet[] = [];
  /** What the operator has deleted. A restore may have brought it back since. */
  readonly deleted: DataSet[] = [];
  /** Whether the internal groups are known to have three voters or more, none of them removed. */
  isRedundant = false;
  /** Whether the directory exists, and every host has had the time to join it. */
  hasDirectory = false;
  /** Rises with each restore or recovery. */
  generation = 0;
  /** By path. */
  readonly files = new Map<string, BackupFile>();
  /** The paths of the last complete backup. */
  lastBackup: readonly string[] = [];
  /** The paths from which this cluster was restored. */
  restoredFrom: readonly string[] = [];
  /** The tables that a restore has left out, because their own restore had not finished. */
  unfinishedTables: readonly string[] = [];
  writeCount = 0;
  /** The one that has been unused for longest comes first. */
  readonly #spares: MemberMachine[];
  #nameCount = 0;

  constructor(operator: Operator) {
    this.operator = operator;
    this.#spares = operator.world.plan.hosts.map((_, number) => new MemberMachine(number, operator));
  }

  get isOfNodes(): boolean {
    return this.operator.plan.program === 'nodes';
  }

  get hasSharedMap(): boolean {
    return ['maps', 'tables'].includes(this.operator.plan.program);
  }

  get running(): MemberMachine[] {
    return this.members.filter(({ state }) => state === 'up');
  }

  get absent(): MemberMachine[] {
    return without(this.members, ...this.running);
  }

  get groups(): Group[] {
    return this.data.filter((set) => set.kind === 'group');
  }

  get tables(): TableData[] {
    return this.data.filter((set) => set.kind === 'table');
  }

  /** The operator does not know the voters of the internal groups, so it relies only on one failure. */
  get hasQuorum(): boolean {
    return this.absent.length <= (this.isRedundant ? 1 : 0);
  }

  /** From this tick on, the faults so far explain no delay. */
  get calmTick(): number {
    return Math.max(...this.members.map(({ disturbedTick }) => disturbedTick)) + RECOVERY_TICKS;
  }

  /** Data that was lost with its hosts is not deleted: the operator still needs its backups. */
  isDeleted({ identity }: DataSet): boolean {
    const isSame = (set: DataSet) => set.identity === identity;
    return this.deleted.some(isSame) && !this.data.some(isSame);
  }

  /** Whether a majority of the set's replicas is certainly running. */
  serves(set: DataSet): boolean {
    if (set.kind === 'group') return this.hasMajority(set, set.voters);
    if (set.kind === 'map') return this.hasQuorum;
    return this.hasQuorum && !set.isRestoring && (set.isRedundant || this.absent.length === 0);
  }

  hasMajority(group: Group, voters: readonly string[]): boolean {
    return 2 * this.runnersOf(group).filter(({ id }) => voters.includes(id)).length > voters.length;
  }

  /** The running members through which the set can be used. */
  runnersOf({ kind, name }: DataSet): MemberMachine[] {
    return this.running.filter(({ groups }) => kind !== 'group' || groups.has(name));
  }

  newName(prefix: string): string {
    return `${prefix}${++this.#nameCount}`;
  }

  /** The first letter varies, because a restore depends on the order of the ids. */
  newId(): string {
    return this.newName(this.operator.random.pick([...'bhs']));
  }

  async found(): Promise<void> {
    const { plan, random } = this.operator;
    const ids = Array.from({ length: plan.founderCount }, () => this.newId());
    this.operator.note(`found a cluster with ${plan.program} on ${ids}, lostAfterMs ${plan.lostAfterMs}`);
    this.install(ids);
    if (this.hasSharedMap) this.data.push(newSharedMap());
    if (this.isOfNodes) this.addGroup(newGroup(SHARED_GROUP, ids, random.chance(0.5)));
    await this.start(this.members);
    if (this.hasSharedMap) await this.noteDirectory();
  }

  /** Call this after the first use of the directory, with all hosts running. */
  async noteDirectory(): Promise<void> {
    if (this.hasDirectory) return;
    await this.operator.sleep(RECOVERY_TICKS);
    await this.awaitCalm();
    this.hasDirectory = true;
    this.isRedundant = this.operator.plan.founderCount >= 3;
  }

  /** Sets up spare machines as members. They join through `contacts`, or else found a cluster. */
  install(ids: readonly string[], contacts: readonly MemberMachine[] = []): MemberMachine[] {
    const added = this.#spares.splice(0, ids.length);
    const peers = Object.fromEntries(contacts.map(({ id, peerAddress }) => [id, peerAddress]));
    for (const [at, machine] of added.entries()) {
      machine.setup = { id: ids[at] as string, peers, joinExisting: contacts.length > 0 };
      peers[machine.id] = machine.peerAddress;
    }
    this.members.push(...added);
    return added;
  }

  /** Makes the programs of its members open the group. */
  addGroup(group: Group): void {
    const setup = { members: [...group.voters], hasStateMachine: group.hasStateMachine };
    for (const { id, groups } of this.members)
      if (membersOf(group).includes(id)) groups.set(group.name, setup);
    this.data.push(group);
  }

  /** Resolves once they have opened, which is before they have found a leader. */
  async start(machines: readonly MemberMachine[]): Promise<void> {
    for (const machine of machines) machine.start();
    for (const machine of machines) await this.operator.insist('start', () => machine.call(async () => {}));
  }

  async awaitReady(hosts: readonly MemberMachine[]): Promise<void> {
    for (const machine of hosts)
      await this.operator.insist(`get ${machine.id} ready`, () =>
        machine.call(async ({ host }) => {
          if (!host.isReady()) throw new Error('It is not ready.');
        }),
      );
  }

  async awaitCalm(): Promise<void> {
    while (this.operator.tick < this.calmTick) await this.operator.sleep(1000);
  }

  delete(set: DataSet): void {
    this.data = without(this.data, set);
    this.deleted.push(set);
  }

  discard(machine: MemberMachine): void {
    machine.wipe();
    this.members = without(this.members, machine);
    this.#spares.push(machine);
  }
}

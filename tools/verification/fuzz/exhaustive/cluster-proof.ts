/**
 * Starts a cluster of three real nodes, one of them with a corrupted disk. All of them must apply everything
 * that was acknowledged.
 */

import { isDeepStrictEqual } from 'node:util';
import type { NodeId } from '../../../../generated/vocabulary.ts';
import { RaftError } from '../../../../runtime/base/errors.ts';
import { RaftNode } from '../../../../runtime/member/raft-node.ts';
import { VirtualClock } from '../../../../runtime/raft/clock/virtual-clock.ts';
import type { StateMachine } from '../../../../runtime/raft/state-machine.ts';
import { MemoryNetwork } from '../../../../runtime/raft/transport/memory-transport.ts';
import { encodeRequest } from '../../../../runtime/store/request-encoding.ts';
import { SeededRandom } from '../../../lib/seeded-random.ts';
import { machineAt, put } from '../key-value-requests.ts';
import { MemoryFileSystem } from '../memory-file-system.ts';
import { mustHold } from '../target.ts';
import { directory, type Files, storageOn, voters, writeLog } from '../written-log.ts';
import type { Ending } from './every-corruption.ts';
import { damaged, describeDamage, type Subject } from './subject.ts';

/** The real key-value store, which here also records the commands that it applies. */
class Journal implements StateMachine {
  readonly commands: string[] = [];
  readonly #machine = machineAt();

  apply(command: Uint8Array): Uint8Array {
    this.commands.push(Buffer.from(command).toString('hex'));
    return this.#machine.apply(command);
  }

  query(request: Uint8Array): Uint8Array {
    return this.#machine.query(request);
  }
}

interface Member {
  readonly id: string;
  readonly node: RaftNode;
  readonly journal: Journal;
  /** The error with which recovery failed, or null. */
  readonly rejection: RaftError | null;
}

const ELECTIONS = 30;

class Cluster {
  readonly clock = new VirtualClock();
  readonly members: Member[] = [];
  readonly failures: unknown[] = [];
  readonly #network: MemoryNetwork;
  readonly #random = new SeededRandom(1, 'cluster');

  constructor() {
    this.#network = new MemoryNetwork({ defer: (task) => this.clock.defer(task) });
  }

  async start(id: string, files: Files, segmentBytes: number): Promise<void> {
    const journal = new Journal();
    const node = new RaftNode({
      id,
      voters,
      storage: storageOn(new MemoryFileSystem(directory, files), segmentBytes, id),
      transport: this.#network.join(id as NodeId),
      clock: this.clock,
      random: () => this.#random.fraction(),
      stateMachine: journal,
      onFailure: (reason) => this.failures.push(reason),
    });
    let rejection: RaftError | null = null;
    await node.start().catch((cause: unknown) => {
      if (!(cause instanceof RaftError)) throw cause;
      rejection = cause;
    });
    this.members.push({ id, node, journal, rejection });
  }

  get running(): readonly Member[] {
    return this.members.filter(({ rejection }) => rejection === null);
  }

  /**
   * Advances the clock until all running servers have applied `count` commands. Returns false if they never
   * do.
   */
  async until(count: number): Promise<boolean> {
    for (let round = 0; round < ELECTIONS * 8; round += 1) {
      if (this.running.every(({ journal }) => journal.commands.length >= count)) return true;
      await this.pass(50);
    }
    return false;
  }

  async pass(byMs: number): Promise<void> {
    this.clock.advance(byMs);
    for (let round = 0; round < 40; round += 1) {
      this.clock.runDeferred();
      await Promise.resolve();
    }
  }

  async stop(): Promise<void> {
    for (const { node } of this.members) await node.stop();
  }
}

export interface ClusterDisks {
  readonly segmentBytes: number;
  /** The disks of n1, which is corrupted, n2 and n3. */
  readonly disks: readonly [Files, Files, Files];
  /** All acknowledged commands, in order. */
  readonly commands: readonly Uint8Array[];
}

/**
 * Throws unless every running server applies all acknowledged commands in order, without others between them,
 * and then a new one. If the corrupted server starts, it is the first to request votes. Returns true if its
 * disk was rejected.
 */
export async function proveCluster({ segmentBytes, disks, commands }: ClusterDisks): Promise<boolean> {
  const cluster = new Cluster();
  for (const [position, id] of voters.entries())
    await cluster.start(id, disks[position] ?? new Map(), segmentBytes);
  const [target, ...others] = cluster.members;
  try {
    mustHold(
      others.every(({ rejection }) => rejection === null),
      'A server with an intact disk did not start.',
    );
    if (target?.rejection === null) target.node.trigger({ type: 'ElectionRequested' });
    await cluster.pass(0);
    const newest = encodeRequest(put('after the damage', new Uint8Array(1)));
    const expected = [...commands, newest].map((command) => Buffer.from(command).toString('hex'));
    mustHold(await cluster.until(commands.length), missing(cluster, commands.length));
    const response = others[0]?.node
      .propose(newest)
      .then(null, (cause: unknown) => cluster.failures.push(cause));
    mustHold(await cluster.until(expected.length), missing(cluster, expected.length));
    await response;
    for (const { id, journal } of cluster.running)
      mustHold(
        isDeepStrictEqual(journal.commands, expected),
        `${id} has applied other commands than were acknowledged.`,
      );
    mustHold(cluster.failures.length === 0, `A server failed: ${cluster.failures[0]}`);
    return target?.rejection !== null;
  } finally {
    await cluster.stop();
  }
}

function missing({ running }: Cluster, wanted: number): string {
  const applied = running.map(({ id, journal }) => `${id} ${journal.commands.length}`).join(', ');
  return `Applied out of ${wanted} acknowledged commands: ${applied}.`;
}

export interface Proof {
  readonly outcome: string;
  readonly damage: string;
  /** True if the corrupted server did not start. */
  readonly refused: boolean;
  /** Null if all running servers have applied every acknowledged command. */
  readonly broken: string | null;
}

/**
 * Starts one cluster for each recovery outcome, with an example of that corruption on n1. The two other
 * servers have written the same log under their own ids.
 */
export async function proveEndings(subject: Subject, endings: readonly Ending[]): Promise<readonly Proof[]> {
  const { log } = subject;
  const [second, third] = [await writeLog(log.plan, 'n2'), await writeLog(log.plan, 'n3')];
  const entries = log.logs.at(-1) ?? [];
  const commands = entries.filter(({ kind }) => kind === 'command').map(({ command }) => command);
  const proofs: Proof[] = [];
  for (const { outcome, example } of endings) {
    const disks = [damaged(subject, example), second.files, third.files] as const;
    const proof = { outcome, damage: describeDamage(subject, example) };
    try {
      const refused = await proveCluster({ segmentBytes: log.segmentBytes, disks, commands });
      proofs.push({ ...proof, refused, broken: null });
    } catch (cause) {
      proofs.push({ ...proof, refused: false, broken: String(cause) });
    }
  }
  return proofs;
}

/** Real nodes in one process. The test controls their clock and completes their writes. */

import type { NodeId } from '../../../generated/vocabulary.ts';
import type { NodeStoppedError } from '../../../runtime/base/errors.ts';
import { type NodeEnvironment, RaftNode } from '../../../runtime/member/raft-node.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import type { RaftNodeOptions } from '../../../runtime/raft/raft-node-options.ts';
import type { SnapshotSink, SnapshotSource, StateMachine } from '../../../runtime/raft/state-machine.ts';
import { MemoryStorage } from '../../../runtime/raft/storage/memory-storage.ts';
import { MemoryNetwork, type MemoryPacket } from '../../../runtime/raft/transport/memory-transport.ts';

/** Keeps every command as text. The answer to a command is its number, and to a query all commands so far. */
class Journal implements StateMachine {
  readonly commands: string[] = [];

  apply(command: Uint8Array): Uint8Array {
    this.commands.push(textOf(command));
    return bytesOf(String(this.commands.length));
  }

  query(request: Uint8Array): Uint8Array {
    return bytesOf(`${textOf(request)}: ${this.commands.join(' ')}`);
  }

  /** All commands as one string, in chunks of 16 bytes, or in a thousand larger ones. */
  snapshot(): SnapshotSource {
    const bytes = bytesOf(JSON.stringify(this.commands));
    const pieceBytes = Math.max(16, Math.ceil(bytes.length / 1000));
    let offset = 0;
    const next = () => {
      const piece = bytes.slice(offset, offset + pieceBytes);
      offset += pieceBytes;
      return piece.byteLength === 0 ? null : piece;
    };
    return { next, close: () => {} };
  }

  restore(): SnapshotSink {
    const pieces: Uint8Array[] = [];
    const finish = () => {
      const commands = JSON.parse(textOf(Buffer.concat(pieces))) as string[];
      this.commands.splice(0, this.commands.length, ...commands);
    };
    return { write: (piece) => void pieces.push(piece.slice()), finish, abandon: () => {} };
  }
}

export const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
export const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);

const STEP_MS = 5;

export class NodeCluster {
  readonly clock = new VirtualClock();
  readonly network: MemoryNetwork;
  /** Decides which messages are lost. Default: none. */
  isLost: (packet: MemoryPacket) => boolean = () => false;
  /** Delays single packets by this many milliseconds, so others overtake them. Default: 0. */
  delayOf: (packet: MemoryPacket) => number = () => 0;
  /** The speed of each connection, which keeps the order of messages; null: unlimited. */
  bytesPerMs: number | null = null;
  /** Added to the time of each message, if `bytesPerMs` is set. */
  delayMs = 0;
  /** For the nodes that are started from now on. */
  environment: NodeEnvironment = {};
  readonly nodes = new Map<string, RaftNode>();
  readonly storages = new Map<string, MemoryStorage>();
  readonly journals = new Map<string, Journal>();
  readonly failures: NodeStoppedError[] = [];
  /** Pending writes of servers with slow disks. Call one to complete it. */
  readonly slowWrites: (() => void)[] = [];
  readonly #voters: readonly string[];
  readonly #options: Partial<RaftNodeOptions>;
  readonly #slowDisks: ReadonlySet<string>;
  /** For each connection, the time at which its last message arrives. */
  readonly #busyUntilMs = new Map<string, number>();
  #chance = 0.1;

  /** `copies`: how many times each message arrives. */
  constructor(
    size: number,
    options: Partial<RaftNodeOptions> = {},
    slowDisks: readonly string[] = [],
    { copies = 1 }: { readonly copies?: number } = {},
  ) {
    const defer = (task: () => void) => this.clock.defer(task);
    const route = (packet: MemoryPacket, deliver: () => void) => {
      if (this.isLost(packet)) return;
      if (this.delayOf(packet) > 0) return void this.clock.startTimer(this.delayOf(packet), deliver);
      if (this.bytesPerMs !== null) return this.#travel(packet, this.bytesPerMs, deliver);
      for (let copy = 0; copy < copies; copy += 1) defer(deliver);
    };
    this.network = new MemoryNetwork({ defer, route });
    this.#voters = Array.from({ length: size }, (_, number) => `n${number + 1}`);
    this.#options = options;
    this.#slowDisks = new Set(slowDisks);
  }

  #travel({ from, to, bytes }: MemoryPacket, bytesPerMs: number, deliver: () => void): void {
    const line = `${from} ${to}`;
    const now = this.clock.nowMs();
    const arrivesMs = Math.max(now, this.#busyUntilMs.get(line) ?? 0) + bytes.byteLength / bytesPerMs;
    this.#busyUntilMs.set(line, arrivesMs);
    this.clock.startTimer(Math.ceil(arrivesMs - now) + this.delayMs, deliver);
  }

  async start(): Promise<void> {
    for (const id of this.#voters) await this.startNode(id);
  }

  async startNode(id: string, options: Partial<RaftNodeOptions> = {}): Promise<void> {
    const completeWhen = (complete: () => void) => this.slowWrites.push(complete);
    const image = this.storages.get(id)?.crash();
    const slow = this.#slowDisks.has(id) ? { completeWhen } : {};
    const storage = new MemoryStorage({ ...slow, ...(image === undefined ? {} : { image }) });
    const journal = new Journal();
    const node = new RaftNode(
      {
        id,
        voters: this.#voters,
        storage,
        transport: this.network.join(id as NodeId),
        clock: this.clock,
        random: () => this.#nextChance(),
        stateMachine: journal,
        onFailure: (reason) => this.failures.push(reason),
        ...this.#options,
        ...options,
      },
      this.environment,
    );
    this.storages.set(id, storage);
    this.journals.set(id, journal);
    this.nodes.set(id, node);
    await node.start();
  }

  node(id: string): RaftNode {
    return this.nodes.get(id) as RaftNode;
  }

  journal(id: string): readonly string[] {
    return this.journals.get(id)?.commands ?? [];
  }

  /** Makes a server the leader, without waiting for a timeout. */
  async elect(id: string): Promise<void> {
    this.node(id).trigger({ type: 'ElectionRequested' });
    await this.settle();
  }

  /** Runs all deferred tasks and promises. Time does not pass. */
  async settle(): Promise<void> {
    for (let round = 0; round < 20; round += 1) {
      this.clock.runDeferred();
      await Promise.resolve();
    }
  }

  async advance(byMs: number): Promise<void> {
    this.clock.advance(byMs);
    await this.settle();
  }

  /** Advances time in small steps, and lets promises settle between them. */
  async pass(milliseconds: number): Promise<void> {
    for (let passed = 0; passed < milliseconds; passed += STEP_MS) await this.advance(STEP_MS);
  }

  /** Like `pass`, and completes the writes of slow disks before each step. */
  async passWithDisk(milliseconds: number): Promise<void> {
    for (let passed = 0; passed < milliseconds; passed += STEP_MS) {
      for (const complete of this.slowWrites.splice(0)) complete();
      await this.advance(STEP_MS);
    }
  }

  /** Proposes the commands `n1-1`, `n1-2` and so on, each after the response to the one before. */
  async proposeMany(count: number, at = 'n1'): Promise<void> {
    for (let number = 1; number <= count; number += 1) {
      const answer = this.node(at).propose(bytesOf(`${at}-${number}`));
      await this.settle();
      await answer;
    }
  }

  /** From now on, all messages from and to this server are lost, and no others. */
  isolate(id: string): void {
    this.isLost = ({ from, to }) => from === id || to === id;
  }

  async stop(): Promise<void> {
    for (const node of this.nodes.values()) await node.stop();
  }

  #nextChance(): number {
    this.#chance = (this.#chance * 7.31 + 0.173) % 1;
    return this.#chance;
  }
}

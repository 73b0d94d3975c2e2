/** A Raft server with locks and maps, whose store it replicates alongside the application's state machine. */

import { ledTerm, type ServerState } from '../../generated/vocabulary.ts';
import type { NodeStoppedError } from '../raft/errors.ts';
import type { RaftNodeOptions } from '../raft/raft-node-options.ts';
import { RaftServer } from '../raft/raft-server.ts';
import type { Cancellation, ResponseCallbacks } from '../raft/requests/client-request.ts';
import { MemberLocks } from './locks/member-locks.ts';
import { type CommandSizeCheck, NodeMachine } from './node-machine.ts';
import { SharedStore } from './shared-store.ts';
import { forMachine } from './store-prefix.ts';

export class RaftNode extends RaftServer {
  /** Distributed locks, shared by all processes of the cluster. */
  readonly locks: MemberLocks;
  /** The store in which `locks` and `openMap` keep their data. */
  readonly sharedStore: SharedStore;

  /**
   * Throws InvalidOptionsError if an option is invalid. The node does nothing until `start()` is called.
   * `checkSize` is for hosts, whose limit depends on the cluster version.
   */
  constructor(options: RaftNodeOptions, checkSize?: CommandSizeCheck) {
    super(options, (machine) => new NodeMachine(machine, options.clock, options.machineVersion, checkSize));
    const { clock, timers, leaseLimits, id, requestLimits, stateMachine } = this.settings;
    const machine = stateMachine as NodeMachine;
    this.sharedStore = new SharedStore({
      clock,
      machine,
      propose: (command) => this.submit('command', command),
      read: (query) => this.submit('query', query),
      leads: () => this.running !== null && ledTerm(this.running.server) !== null,
    });
    this.locks = new MemberLocks({
      clock,
      id,
      machine,
      clockDrift: leaseLimits.clockDrift,
      electionTimeoutMs: timers.electionTimeoutMs,
      leaderTimeoutMs: requestLimits.requestTimeoutMs + 2 * timers.electionTimeoutMs,
      store: this.sharedStore,
      server: () => this.running?.server ?? null,
      reachesLeader: () => this.reachesLeader(),
      isStopped: () => this.stopReason !== null,
    });
  }

  /**
   * @internal The server's state, if it is idle and may be quiesced. Null if it is not running, or if a
   * request, job or lock depends on its timers.
   */
  get unusedState(): ServerState | null {
    if (this.running === null || this.hasLeaderJobs || this.locks.isUsed) return null;
    return this.sharedStore.isWaiting || this.status().openRequests > 0 ? null : this.running.server;
  }

  override propose(command: Uint8Array): Promise<Uint8Array> {
    return super.propose(forMachine(command));
  }

  /** @internal */
  override proposeFor(command: Uint8Array, callbacks: ResponseCallbacks): void {
    super.proposeFor(forMachine(command), callbacks);
  }

  override read(query: Uint8Array, signal?: Cancellation): Promise<Uint8Array> {
    return super.read(forMachine(query), signal);
  }

  override readLocal(query: Uint8Array, signal?: Cancellation): Promise<Uint8Array> {
    return super.readLocal(forMachine(query), signal);
  }

  protected override closeJobs(reason: NodeStoppedError): Promise<unknown> {
    return Promise.all([super.closeJobs(reason), this.locks.close(reason)]);
  }

  protected override stopJobs(reason: NodeStoppedError): void {
    super.stopJobs(reason);
    this.locks.stop(reason);
    this.sharedStore.stop();
  }

  protected override observeJobs(): void {
    super.observeJobs();
    this.locks.observe();
  }
}

/**
 * Measures the protocol alone: generated code and XState on the same trace, and three servers in one process.
 */

import { createActor, initialTransition, type SnapshotFrom, transition } from 'xstate';
import type { Server, StepEffects } from '../../generated/server/role.ts';
import { start, step } from '../../generated/server/step.ts';
import { type BootImage, bootServerState } from '../../spec/boot.ts';
import type { Answer, BrokenInvariant } from '../../spec/effects.ts';
import type { ServerEvent } from '../../spec/events.ts';
import { serverMachine } from '../../spec/machines/server.machine.ts';
import type { ServerMessage } from '../../spec/messages.ts';
import { simpleConfiguration } from '../../spec/rules/membership.ts';
import type { LogEntry, LogIndex, NodeId, Term } from '../../spec/vocabulary.ts';
import { progress } from './progress.ts';

const voters = ['n1', 'n2', 'n3'] as NodeId[];

const image: BootImage = {
  id: 'n1' as NodeId,
  configuration: simpleConfiguration(voters),
  batchLimits: { maxBatchBytes: 1 << 18, maxBatchEntries: 4096 },
  flowLimits: { maxInFlightMessages: 256, maxInFlightBytes: 1 << 23, maxUncommittedBytes: 1 << 26 },
  // High limits prevent snapshots during the measurement.
  compactionLimits: { maxEntries: 1e9, maxBytes: 1e12, keptEntries: 0, pieceBytes: 1 << 20 },
  currentTerm: 0 as Term,
  votedFor: null,
  snapshot: null,
  log: [],
};

class NoEffects implements StepEffects {
  saveTermAndVote(): void {}
  saveEntries(_entries: readonly LogEntry[]): void {}
  saveLogStart(): void {}
  takeSnapshot(): void {}
  savePiece(): void {}
  saveSnapshot(): void {}
  restore(): void {}
  sendPiece(): void {}
  useConfiguration(): void {}
  send(_to: NodeId, _message: ServerMessage): void {}
  sendAhead(_to: NodeId, _message: ServerMessage): void {}
  apply(): void {}
  answer(_answer: Answer): void {}
  halt(_brokenInvariant: BrokenInvariant): void {}
  startTimer(): void {}
  cancelTimer(): void {}
  took(): void {}
}

const noEffects = new NoEffects();

/** A short trace keeps the log short, so that XState's copies of the state cost little. */
function traceOf(proposals: number): readonly ServerEvent[] {
  const cluster = new InProcessCluster(true);
  for (let count = 0; count < proposals; count += 1) cluster.propose([new Uint8Array(256)]);
  return cluster.leaderEvents;
}

function perSecond(count: number, rounds: number, run: () => void): number {
  const began = performance.now();
  for (let round = 0; round < rounds; round += 1) run();
  return Math.round((count * rounds * 1000) / (performance.now() - began));
}

function runGenerated(trace: readonly ServerEvent[]): void {
  const server = start(bootServerState(image), noEffects);
  for (const event of trace) step(server, event, noEffects);
}

function runActor(trace: readonly ServerEvent[]): void {
  const actor = createActor(serverMachine, { input: image });
  actor.start();
  for (const event of trace) actor.send(event);
  actor.stop();
}

function runTransitions(trace: readonly ServerEvent[]): void {
  let [snapshot]: [SnapshotFrom<typeof serverMachine>, unknown] = initialTransition(serverMachine, image);
  for (const event of trace) [snapshot] = transition(serverMachine, snapshot, event);
}

function proposalsPerSecond(total: number, batch: number): number {
  const cluster = new InProcessCluster(false);
  const commands = Array.from({ length: batch }, () => new Uint8Array(256));
  const figure = perSecond(total, 1, () => {
    for (let count = 0; count < total; count += batch) cluster.propose(commands);
  });
  if (cluster.answered === total) return figure;
  throw new Error(`The result is invalid: ${total} proposals got ${cluster.answered} responses.`);
}

export function benchCore() {
  const trace = traceOf(20);
  progress(`one trace of ${trace.length} events, through generated code and through XState`);
  runGenerated(trace);
  perSecond(trace.length, 2000, () => runGenerated(trace));
  const generated = perSecond(trace.length, 20_000, () => runGenerated(trace));
  perSecond(trace.length, 50, () => runActor(trace));
  const actor = perSecond(trace.length, 300, () => runActor(trace));
  perSecond(trace.length, 50, () => runTransitions(trace));
  const pure = perSecond(trace.length, 300, () => runTransitions(trace));
  progress('three servers in one process');
  proposalsPerSecond(100_000, 1);
  return {
    /** The events of a leader that gets proposals of one 256-byte command each. */
    traceEvents: trace.length,
    generatedEventsPerSecond: generated,
    actorSendEventsPerSecond: actor,
    transitionEventsPerSecond: pure,
    // Generated code compared with XState, on the same trace and in the same run.
    timesActorSend: Math.round(generated / actor),
    timesTransition: Math.round(generated / pure),
    proposalsPerSecond: {
      oneAtATime: proposalsPerSecond(300_000, 1),
      batchesOf64: proposalsPerSecond(1_280_000, 64),
    },
  };
}

/**
 * Writes become durable and entries are applied immediately after each step. All messages wait in one queue.
 */
class InstantEffects extends NoEffects {
  answered = 0;
  readonly #queue: { to: NodeId; message: ServerMessage }[];
  saved: { index: LogIndex; term: Term } | null = null;

  constructor(queue: { to: NodeId; message: ServerMessage }[]) {
    super();
    this.#queue = queue;
  }

  override saveEntries(entries: readonly LogEntry[]): void {
    const last = entries[entries.length - 1] as LogEntry;
    this.saved = { index: last.index, term: last.term };
  }
  override send(to: NodeId, message: ServerMessage): void {
    this.#queue.push({ to, message });
  }
  override sendAhead(to: NodeId, message: ServerMessage): void {
    this.#queue.push({ to, message });
  }
  override answer(response: Answer): void {
    this.answered += response.count;
  }
  override halt(brokenInvariant: BrokenInvariant): void {
    throw new Error(`The benchmark violated ${brokenInvariant}.`);
  }
}

/** Three servers with the generated core in one process, without disk, network and clock. */
class InProcessCluster {
  /** The events of the first server if `recording` is true: the trace for the comparison with XState. */
  readonly leaderEvents: ServerEvent[] = [];
  readonly #queue: { to: NodeId; message: ServerMessage }[] = [];
  readonly #servers = new Map<NodeId, { server: Server; effects: InstantEffects }>();
  readonly #recording: boolean;
  #token = 1;

  constructor(recording: boolean) {
    this.#recording = recording;
    for (const id of voters) {
      const effects = new InstantEffects(this.#queue);
      const state = bootServerState({ ...image, id });
      this.#servers.set(id, { server: start(state, effects), effects });
    }
    this.#step(voters[0] as NodeId, { type: 'ElectionRequested' });
    this.#deliverAll();
  }

  /** Proposes at the leader and runs the cluster until every command has a response. */
  propose(commands: readonly Uint8Array[]): void {
    const leader = voters[0] as NodeId;
    this.#step(leader, { type: 'ClientProposal', token: this.#token, commands });
    this.#token += commands.length;
    this.#deliverAll();
  }

  get answered(): number {
    return this.#servers.get(voters[0] as NodeId)?.effects.answered ?? 0;
  }

  /** Delivers messages until none is left. */
  #deliverAll(): void {
    for (let next = 0; next < this.#queue.length; next += 1) {
      const { to, message } = this.#queue[next] as { to: NodeId; message: ServerMessage };
      this.#step(to, message);
    }
    this.#queue.length = 0;
  }

  /** Delivers an event to a server, followed by the resulting EntriesSaved and EntriesApplied events. */
  #step(id: NodeId, event: ServerEvent): void {
    const { server, effects } = this.#servers.get(id) as { server: Server; effects: InstantEffects };
    this.#record(id, event);
    step(server, event, effects);
    while (effects.saved !== null) {
      const { index, term } = effects.saved;
      const saved: ServerEvent = { type: 'EntriesSaved', index, term, currentTerm: server.currentTerm };
      effects.saved = null;
      this.#record(id, saved);
      step(server, saved, effects);
    }
    if (server.lastApplied === server.applyingIndex) return;
    const applied: ServerEvent = { type: 'EntriesApplied', index: server.applyingIndex };
    this.#record(id, applied);
    step(server, applied, effects);
  }

  #record(id: NodeId, event: ServerEvent): void {
    if (this.#recording && id === voters[0]) this.leaderEvents.push(event);
  }
}

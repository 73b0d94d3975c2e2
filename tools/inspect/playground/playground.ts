/**
 * A simulated cluster that the user controls. Every event is a command of the scenario language, so the
 * commands are its complete history, and it can be forked after any of them.
 */

import type { ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Violation } from '../../../spec/properties/invariants.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { formatMessage } from '../../trace/format-message.ts';
import { perform } from '../../verification/scenario/perform.ts';
import { ScenarioCluster } from '../../verification/scenario/scenario-cluster.ts';
import { type Command, parseCommand, ScenarioError } from '../../verification/scenario/script.ts';
import type { Condition } from '../../verification/scenario/task-conditions.ts';
import { partitionNote } from '../protocol/cut-links.ts';
import type { ClusterNote, TracedMoment } from '../protocol/inspection.ts';
import { History, readInput } from './command-history.ts';
import { PeriodicClient } from './periodic-client.ts';
import { messagesOf, type PlaygroundMessage, type PlaygroundServer, serversOf } from './playground-view.ts';
import { type Due, Schedule } from './scheduled-events.ts';
import { SimulatedClient } from './simulated-client.ts';
import { TracedCores } from './traced-cores.ts';

export interface PlaygroundOptions {
  /** Receives all steps and notes, in order. */
  readonly onMoment?: (one: TracedMoment) => void;
  /** The seed for the delays of messages, disks and timers. */
  readonly seed?: number;
  /** The code that steps the servers; the generated core if absent. */
  readonly core?: ServerCore;
  /** Adds a client that writes periodically. */
  readonly hasClient?: boolean;
  /**
   * Makes a manual step take about as long as a message, and a manual timeout wait for its timer, so that a
   * scenario has realistic timing.
   */
  readonly isPaced?: boolean;
}

/** The options that a shared link preserves. Each key is the line that represents the option in `inputs`. */
const sharedOptions = { 'with a client': 'hasClient', paced: 'isPaced' } as const;

/** The virtual duration of a manual step. */
const MANUAL_STEP_MS = 1;
const PACED_STEP_MS = 5;

export class Playground {
  readonly options: PlaygroundOptions;
  /** The first violated internal invariant, and the first safety violation. */
  readonly violations: Violation[] = [];
  readonly #history = new History();
  readonly #schedule: Schedule;
  readonly #traced: TracedCores;
  readonly #client: PeriodicClient | null;
  readonly #userClient = new SimulatedClient();
  #cluster: ScenarioCluster | null = null;
  #now = 0;
  /** The current command. Null if the playground runs it by itself. */
  #manual: Command | null = null;
  /** The number of steps of all servers. */
  #steps = 0;
  /** Steps and notes of the current command. They are published only if the command was valid. */
  #moments: TracedMoment[] = [];

  constructor(options: PlaygroundOptions = {}) {
    this.options = options;
    this.#schedule = new Schedule(options.seed ?? 1);
    this.#client = options.hasClient === true ? new PeriodicClient() : null;
    this.#traced = new TracedCores({
      core: options.core,
      nowMs: () => this.#now,
      beforeStep: () => this.#beginStep(),
      onLine: (server, line) => this.#schedule.follow(server, line, this.#now),
      onMoment: (one) => this.#takeTraced(one),
    });
  }

  /** Virtual milliseconds since the start. */
  get nowMs(): number {
    return this.#now;
  }

  get commands(): readonly string[] {
    return this.#history.commands;
  }

  get servers(): readonly PlaygroundServer[] {
    return this.#cluster === null ? [] : serversOf(this.#cluster, this.#schedule, this.#now);
  }

  /** Oldest first, then the held messages. */
  get inFlight(): readonly PlaygroundMessage[] {
    return this.#cluster === null ? [] : messagesOf(this.#cluster.network, this.#schedule);
  }

  /** The sides of the network partition. Empty if there is none. */
  get sides(): readonly (readonly string[])[] {
    return this.#cluster?.network.sides ?? [];
  }

  /** Links that are cut in one direction: 'n1->n2'. */
  get cuts(): readonly string[] {
    return [...(this.#cluster?.network.cuts ?? [])];
  }

  /** The next scheduled event; null if there is none. */
  get upcoming(): Due | null {
    const due = this.#cluster === null ? null : this.#schedule.next(this.#cluster);
    const put = this.#client?.due ?? null;
    const first = due === null || (put !== null && put.atMs < due.atMs) ? put : due;
    return first === null ? null : { ...first, atMs: Math.max(first.atMs, this.#now) };
  }

  /** True if all these conditions of a task hold now. */
  holds(conditions: readonly Condition[]): boolean {
    const cluster = this.#cluster;
    return cluster !== null && conditions.every((condition) => condition(cluster));
  }

  /**
   * Runs a user command (see tools/verification/scenario/README.md). The first one must be `cluster`. An invalid
   * command throws ScenarioError and changes nothing. If a server throws after some steps, the command fails
   * but stays in the history.
   */
  perform(command: string): void {
    // Rounded, because the times in a shared link are integers.
    this.#now = Math.ceil(this.#now);
    this.#execute(command.trim(), true);
  }

  /** Adds a sentence that explains the next commands. */
  addStory(caption: string): void {
    this.#history.add({ kind: 'story', text: caption, atMs: this.#now });
    this.options.onMoment?.(this.#noteOf({ kind: 'story', text: caption }));
  }

  /** Runs the next scheduled event at its time. Returns its command, or null if there is none. */
  next(): string | null {
    const due = this.upcoming;
    if (due === null) return null;
    this.#now = due.atMs;
    this.#execute(due.command, false);
    return due.command;
  }

  /** Advances the time, and runs all events that are scheduled until then. */
  advance(ms: number): void {
    const endMs = this.#now + ms;
    for (let due = this.upcoming; due !== null && due.atMs <= endMs; due = this.upcoming) this.next();
    this.#now = endMs;
  }

  /** The user's commands with their times, from which the run can be reproduced. */
  get inputs(): readonly string[] {
    const options = Object.entries(sharedOptions).filter(([, name]) => this.options[name] === true);
    return [...options.map(([text]) => text), ...this.#history.inputs(Math.ceil(this.#now))];
  }

  /** Reproduces a run from its `inputs`. Commands that fail are skipped. */
  static repeat(inputs: readonly string[], options: PlaygroundOptions = {}): Playground {
    const shared = Object.entries(sharedOptions).map(([text, name]) => [name, inputs.includes(text)]);
    const playground = new Playground({ ...options, ...Object.fromEntries(shared) });
    for (const { count, atMs, command } of inputs.flatMap(readInput)) {
      for (let done = 0; done < count; done += 1) playground.next();
      playground.#now = Math.max(playground.#now, atMs);
      if (command !== null) playground.#attempt(command, true);
    }
    return playground;
  }

  /** Creates a playground that has run the first `count` commands, with their stories. */
  fork(count: number, onMoment = this.options.onMoment): Playground {
    const { onMoment: _, ...options } = this.options;
    const other = new Playground({ ...options, ...(onMoment === undefined ? {} : { onMoment }) });
    for (const one of this.#history.first(count)) {
      other.#now = one.atMs;
      if (one.kind === 'story') other.addStory(one.text);
      else if (one.failed) other.#attempt(one.text, one.isManual);
      else other.#execute(one.text, one.isManual);
    }
    return other;
  }

  /** The text of a scenario for test/spec/scenarios, with the trace of each command. */
  script(): string {
    return this.#history.script();
  }

  #attempt(text: string, isManual: boolean): void {
    try {
      this.#execute(text, isManual);
    } catch (cause) {
      if (!(cause instanceof ScenarioError)) throw cause;
    }
  }

  #execute(text: string, isManual: boolean): void {
    const command = parseCommand(text, text);
    const begin = { atMs: this.#now, steps: this.#steps };
    this.#manual = isManual ? command : null;
    this.#moments = [];
    if (command.verb !== 'expect') this.#note({ kind: 'command', text });
    const problem = this.#act(command);
    const failed = problem !== null;
    const trace = this.#cluster?.trace ?? [];
    if (this.#cluster !== null) this.#cluster.trace = [];
    if (failed && this.#steps === begin.steps) throw new ScenarioError(text, problem);
    if (this.#cluster !== null) {
      this.#client?.afterCommand(this.#cluster, this.#now, !isManual && command.verb === 'propose');
      this.#schedule.afterCommand(this.#cluster, this.#now);
    }
    this.#history.add({ kind: 'command', text, trace, atMs: begin.atMs, isManual, failed });
    const moments = this.#moments;
    this.#moments = [];
    for (const one of moments) this.options.onMoment?.(one);
    if (failed) throw new ScenarioError(text, problem);
  }

  /** Returns the reason why the command failed, or null. */
  #act(command: Command): string | null {
    try {
      if (command.verb === 'cluster') this.#begin(command);
      else if (this.#cluster === null) return 'There is no cluster yet. Start with: cluster n1 n2 n3';
      else this.#change(this.#cluster, command);
      return null;
    } catch (cause) {
      return cause instanceof Error ? cause.message : String(cause);
    }
  }

  #begin({ servers, limits }: Extract<Command, { readonly verb: 'cluster' }>): void {
    if (this.#cluster !== null)
      throw new Error('There is a cluster already. Open a new simulation for another one.');
    this.#cluster = new ScenarioCluster(servers, limits, {
      coreOf: (id) => this.#traced.coreOf(id),
      onLost: ({ from, to, message }, why) =>
        this.#note({ kind: 'lost', from, to, text: `${formatMessage(message)} (${why})` }),
      onViolation: (violation) => this.#noteViolation(violation),
    });
  }

  #change(cluster: ScenarioCluster, command: Exclude<Command, { readonly verb: 'cluster' }>): void {
    const { verb } = command;
    if (verb === 'restart' || verb === 'add' || verb === 'given')
      this.#note({ kind: 'up', server: command.server, text: `${command.server} starts.` });
    const position = this.#moments.length;
    if (verb === 'timeout' && this.#manual !== null && this.options.isPaced === true)
      this.#wait((this.#schedule.timersOf(command.server as NodeId).get(command.timer) ?? 0) - this.#now);
    perform(cluster, command);
    if (verb === 'crash')
      this.#note({ kind: 'down', server: command.server, text: cluster.trace.at(-1) ?? '' });
    if (verb === 'crash' || verb === 'given')
      for (const note of this.#userClient.disconnect(command.server)) this.#note(note);
    if (verb === 'pause' || verb === 'resume')
      this.#note({ kind: verb, server: command.server, text: cluster.trace.at(-1) ?? '' });
    // Inserts the note about the partition before the notes about the messages that it caused to be lost.
    if (verb === 'partition' || verb === 'cut' || verb === 'mend' || verb === 'heal')
      this.#moments.splice(position, 0, this.#noteOf(partitionNote(this)));
  }

  /** Publishes a step between the requests that arrive in it and the responses that it gives. */
  #takeTraced(one: TracedMoment): void {
    const line = one.type === '@raftchart.step' ? one.lines.at(-1) : undefined;
    if (one.type !== '@raftchart.step' || line?.kind !== 'step') return void this.#moments.push(one);
    if (this.#manual !== null) for (const note of this.#userClient.send(this.#manual, line)) this.#note(note);
    this.#moments.push(one);
    const machine = this.#cluster?.get(one.server).machine ?? [];
    for (const note of this.#userClient.receive(one.server, line, machine)) this.#note(note);
  }

  #beginStep(): void {
    this.#steps += 1;
    if (this.#manual !== null) this.#wait(this.options.isPaced === true ? PACED_STEP_MS : MANUAL_STEP_MS);
  }

  /** Advances the clock, and postpones all scheduled events by the same time. */
  #wait(ms: number): void {
    if (ms <= 0) return;
    this.#now += ms;
    this.#schedule.shift(ms);
    this.#client?.shift(ms);
  }

  #noteViolation(violation: Violation): void {
    const { id, name, server, seen } = violation;
    this.violations.push(violation);
    this.#note({ kind: 'violation', server, id, text: `${name}: ${seen}` });
  }

  #note(note: ClusterNote['note']): void {
    this.#moments.push(this.#noteOf(note));
  }

  #noteOf(note: ClusterNote['note']): ClusterNote {
    return { type: '@raftchart.note', timeMs: this.#now, note };
  }
}

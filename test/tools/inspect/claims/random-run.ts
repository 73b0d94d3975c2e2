/** A simulation with random faults. It records the truth from the servers, not from their trace. */

import type { Server, StepEffects, Timeout } from '../../../../generated/server/role.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { TracingCore } from '../../../../runtime/raft/trace/tracing-core.ts';
import type { ServerEvent } from '../../../../spec/events.ts';
import { copyServerState } from '../../../../spec/state.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import { Playground } from '../../../../tools/inspect/playground/playground.ts';
import type { TracedMoment } from '../../../../tools/inspect/protocol/inspection.ts';
import { ServerTrace } from '../../../../tools/inspect/protocol/server-trace.ts';
import { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { type EffectCall, recordEffectCalls } from '../../../../tools/lib/chart/effect-call.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { toBase64 } from '../../../../tools/trace/base64.ts';
import type { ScenarioCluster } from '../../../../tools/verification/scenario/scenario-cluster.ts';
import { type TrueStep, Truth } from './truth.ts';

const copyOf = (server: Server): Server => ({ ...copyServerState(server), role: server.role });

export class RandomRun {
  readonly timeline = new Timeline();
  readonly random: SeededRandom;
  readonly playground: Playground;
  readonly #steps: TrueStep[] = [];
  /** The steps that the timeline has not been given yet. */
  readonly #unpublished: Omit<TrueStep, 'moment'>[] = [];
  /** The term of each committed entry, from index 1. */
  readonly #committed: number[] = [];
  /** The servers whose steps the timeline does not get. */
  readonly #unseen: Set<string>;
  readonly #restarted: string[] = [];
  #cluster!: ScenarioCluster;

  /** If `isLate`, the timeline gets no step of a server before `connect`. */
  constructor(seed: number, isLate = false) {
    this.#unseen = new Set(isLate ? ['n1', 'n2', 'n3', 'n4', 'n5'] : []);
    this.random = new SeededRandom(seed, 'claims');
    this.playground = new Playground({ seed, core: this.#core(), onMoment: (one) => this.#publish(one) });
    const ids = this.random.pick(['n1 n2 n3', 'n1 n2 n3', 'n1 n2 n3 n4 n5']);
    const limits =
      this.random.pick(['', ' compacting 2', ' compacting 3 keeping 1']) +
      this.random.pick(['', ' batching 1', ' pieces 8']);
    this.playground.perform(`cluster ${ids}${limits}`);
    // A condition is the playground's way to look at its cluster.
    const keep = (cluster: ScenarioCluster) => {
      this.#cluster = cluster;
      return true;
    };
    this.playground.holds([keep]);
  }

  get truth(): Truth {
    return new Truth(this.#cluster, this.#steps.slice(), this.#committed.slice());
  }

  /** Gives a random command, or else runs the next event before `endMs`. True if that is a rare event. */
  step(actChance: number, endMs: number): boolean {
    const { playground } = this;
    if (this.random.chance(actChance)) {
      this.#act();
      return true;
    }
    if ((playground.upcoming?.atMs ?? endMs) < endMs)
      return playground.next()?.endsWith(' electionTimeout') === true;
    playground.advance(endMs - playground.nowMs);
    return false;
  }

  disconnect(server: string): void {
    if (this.#unseen.has(server) || !this.truth.awake.includes(server)) return;
    this.#unseen.add(server);
    const note = { kind: 'disconnected', server, text: '' } as const;
    this.timeline.take({ type: '@raftchart.note', timeMs: this.playground.nowMs, note });
  }

  /** Gives the timeline the lines with which the stream of a running server begins. */
  connect(server: string): void {
    if (!this.truth.running.includes(server) || !this.#unseen.delete(server)) return;
    const trace = new ServerTrace();
    const appendSeries = (lines: Iterator<string>) => {
      for (let next = lines.next(); next.done !== true; next = lines.next())
        for (const one of trace.take(JSON.parse(next.value)))
          if (one.type === '@raftchart.step') this.timeline.take(one);
    };
    const output = { append: () => true, appendSeries, hasRoom: true };
    const nowMs = () => this.playground.nowMs;
    const own = this.#steps.filter((step) => step.server === server);
    const steps = own.length - own.findLastIndex(({ event }) => event === null);
    const tracing = new TracingCore({ output, nowMs, base64: toBase64, version: 'test' });
    tracing.join(this.truth.state(server), { steps, timers: [], entries: 1000 });
  }

  /** Gives one random command, of those that are possible now. */
  #act(): void {
    const { random } = this;
    const servers = this.playground.servers;
    const ids = servers.map(({ id }) => id);
    const leaders = servers.filter(({ role }) => role.startsWith('leader'));
    const { id, isRunning, isPaused } = random.pick(
      leaders.length > 0 && random.chance(0.5) ? leaders : servers,
    );
    const side = [
      id,
      ...random.sample(
        ids.filter((one) => one !== id),
        random.below(2),
      ),
    ];
    const put = `propose ${id} "k=${this.playground.commands.length}"`;
    const partition = `partition ${side.join(' ')} | ${ids.filter((one) => !side.includes(one)).join(' ')}`;
    const whenAwake = [
      ...[put, put, put, `${put} "more"`, `read ${id}`, `read ${id}`, `snapshot ${id}`, `snapshot ${id}`],
      ...[`crash ${id}`, `crash ${id} losing unsynced`, `pause ${id}`, `elect ${id}`],
      partition,
      // A leader that is cut off appends an entry that the others will replace.
      ...Array.from({ length: 3 }, () => `${partition};${put}`),
      `cut ${id}->${random.pick(ids.filter((one) => one !== id))}`,
      ...['heal', 'heal', this.#cluster.get(id).machineLags ? `applied ${id}` : `lag ${id}`],
    ];
    const commands = isPaused ? `resume ${id}` : isRunning ? random.pick(whenAwake) : `restart ${id}`;
    for (const command of commands.split(';')) this.playground.perform(command);
    for (const server of this.#restarted.splice(0)) this.connect(server);
  }

  #publish(one: TracedMoment): void {
    if (one.type !== '@raftchart.step') {
      // An inspector pauses only servers that it watches.
      if (one.note.kind === 'pause') this.connect(one.note.server);
      return this.timeline.take(one);
    }
    const step = this.#unpublished.shift() as TrueStep;
    const isSeen = !this.#unseen.has(one.server);
    if (isSeen) this.timeline.take(one);
    this.#steps.push({ ...step, moment: this.timeline.last + (isSeen ? 0 : 0.5) });
    // An inspector notices a start by connecting.
    if (step.event === null && !this.timeline.isRunningAt(one.server, this.timeline.last))
      this.#restarted.push(one.server);
  }

  #core(): ServerCore {
    return {
      start: (state, effects) => {
        const calls: EffectCall[] = [];
        const server = generatedCore.start(
          state,
          watched(effects, (call) => calls.push(call)),
        );
        this.#record(server, { event: null, calls, states: [] });
        return server;
      },
      step: (server, event: ServerEvent | Timeout, effects) => {
        const [calls, states]: [EffectCall[], Server[]] = [[], []];
        const note = (call: EffectCall) => {
          calls.push(call);
          if (call.type === 'took' && call.given.length === 1) states.push(copyOf(server));
        };
        generatedCore.step(server, event, watched(effects, note));
        this.#record(server, { event, calls, states });
      },
    };
  }

  #record(server: Server, step: Pick<TrueStep, 'event' | 'calls' | 'states'>): void {
    this.#unpublished.push({ ...step, server: server.id as NodeId, after: copyOf(server) });
    for (const { index, term } of server.log)
      if (index <= server.commitIndex) this.#committed[index - 1] ??= term;
  }
}

/** Passes each effect to `note`, and then on. */
function watched(effects: StepEffects, note: (call: EffectCall) => void): StepEffects {
  return recordEffectCalls<StepEffects>((call) => {
    note(call);
    Reflect.apply(effects[call.type as keyof StepEffects], effects, call.given);
  });
}

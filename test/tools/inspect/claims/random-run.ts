/** A simulation with random faults. It records the truth from the servers, not from their trace. */

import type { Server, StepEffects, Timeout } from '../../../../generated/server/role.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import type { ServerEvent } from '../../../../spec/events.ts';
import { copyServerState } from '../../../../spec/state.ts';
import type { NodeId } from '../../../../spec/vocabulary.ts';
import { Playground } from '../../../../tools/inspect/playground/playground.ts';
import type { TracedMoment } from '../../../../tools/inspect/protocol/inspection.ts';
import { Timeline } from '../../../../tools/inspect/timeline/timeline.ts';
import { type EffectCall, recordEffectCalls } from '../../../../tools/lib/chart/effect-call.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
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
  #cluster!: ScenarioCluster;

  constructor(seed: number) {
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
  }

  #publish(one: TracedMoment): void {
    this.timeline.take(one);
    if (one.type !== '@raftchart.step') return;
    this.#steps.push({ ...(this.#unpublished.shift() as TrueStep), moment: this.timeline.last });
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

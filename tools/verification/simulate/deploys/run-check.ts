/**
 * Checks typed commands against a model. Each run of a function stores its id as the head of the state, so
 * the runs form a tree, of which all replicas must apply the same path.
 */

import { isDeepStrictEqual } from 'node:util';
import type { ReadonlyStateMap } from '../../../../runtime/calls/machines/machine-signatures.ts';
import type { World } from '../world.ts';

/** One execution of a command's function. */
export interface Run {
  readonly call: number;
  /** The id of the run whose state this one has read. */
  readonly parent: string;
  readonly depth: number;
  /** The machine version that the function saw. */
  readonly version: number;
  /** The time that the function saw. The runs of one batch share it. */
  readonly nowMs: number;
  /** The state after the run. */
  readonly items: ReadonlyMap<string, string>;
}

type State = Readonly<Record<'head' | 'items', ReadonlyStateMap<string>>>;

const ROOT = 'run 0';

export class RunCheck {
  readonly runs = new Map<string, Run>([
    [ROOT, { call: 0, parent: '', depth: 0, version: 1, nowMs: 0, items: new Map() }],
  ]);
  /** The ids of the applied runs, by depth. */
  readonly path = [ROOT];
  readonly #world: Pick<World, 'fail'>;
  /** The calls that must not take effect, because they already have, or were refused. */
  readonly #ended = new Map<number, 'applied' | 'refused'>();

  constructor(world: Pick<World, 'fail'>) {
    this.#world = world;
  }

  /** Takes over the runs of an old cluster, whose backup has `head` as its last one. */
  continueFrom(old: RunCheck, head = ROOT): void {
    for (const [id, run] of old.runs) this.runs.set(id, run);
    this.path.push(...old.path.slice(1, old.path.indexOf(head) + 1));
  }

  /** Returns the id of the run that has left this state. Its size and the range must match the model. */
  observe(server: string, { head, items }: State, from = 'a', limit = 100): string {
    const id = head.get('run') ?? ROOT;
    const model = (this.runs.get(id) as Run).items;
    const keys = [...model.keys()].filter((key) => key >= from).sort();
    const expected = [model.size, model.get(from), keys.slice(0, limit).map((key) => [key, model.get(key)])];
    if (!isDeepStrictEqual([items.size, items.get(from), items.entries({ from, limit })], expected))
      this.#world.fail('wrong state', server, `The state is not the one that ${id} has left.`);
    return id;
  }

  /** Called after each command that a replica applies, with its head and its machine version. */
  onApplied(server: string, id: string, activeVersion: number): void {
    const { call, parent, depth, version, nowMs } = this.runs.get(id) as Run;
    if (this.path[depth] === id) return;
    // A replica applies the runs of a batch together, so the check sees only the last one.
    const mayShareBatch = this.runs.get(parent)?.nowMs === nowMs;
    if (depth > this.path.length && mayShareBatch) this.onApplied(server, parent, activeVersion);
    if (parent !== this.path.at(-1) || version !== activeVersion)
      this.#world.fail(
        'wrong predecessor',
        server,
        `It has applied ${id}, which saw another state or version.`,
      );
    this.path.push(id);
    this.end(call, 'applied');
  }

  /** A call takes effect at most once, and never if it is rejected with the outcome 'refused'. */
  end(call: number, how: 'applied' | 'refused'): void {
    const before = this.#ended.get(call);
    if (before !== undefined) this.#world.fail('I17', null, `Call ${call} was ${before}, and then ${how}.`);
    this.#ended.set(call, how);
  }

  /**
   * A result must be that of an applied run. A refusal leaves no trace, but must have read an applied state.
   * `known` runs had been applied when the call was made, so it must have seen them all.
   */
  onResponse(call: number, known: number, id: string, isRefusal: boolean): void {
    const run = this.runs.get(id);
    const isCurrent = run?.call === call && run.depth >= known && this.path[run.depth - 1] === run.parent;
    if (!isCurrent || !(isRefusal || this.path[run.depth] === id))
      this.#world.fail('I15', null, `Call ${call} got "${id}", which does not rest on the committed state.`);
  }
}

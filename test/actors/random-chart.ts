/** Generates charts from a seed. Each transition uses up fuel, so that every step ends. */

import { type AnyActorLogic, type AnyStateMachine, assign, createMachine, enqueueActions } from 'xstate';
import type { SeededRandom } from '../../tools/lib/seeded-random.ts';

export const EVENTS = ['a', 'b', 'c', 'd'];
export const DELAYS_MS = [0, 1000, 2000, 3000, 5000];
/** The event `refuel` gives the root machine this much. */
const FUEL = 6;

/** The effects of a chart. `job` gets a name as its input, and `note` a line of text. */
export interface Effects {
  readonly job: AnyActorLogic;
  readonly note: (scope: { self: { sessionId: string } }, line: string) => void;
}

interface State {
  readonly id: string;
  readonly states?: Record<string, State>;
  type?: 'parallel' | 'final' | 'history';
  [property: string]: unknown;
}

// biome-ignore lint/suspicious/noExplicitAny: generated charts have no static types.
type Scope = Record<'context' | 'event' | 'enqueue' | 'self' | 'system' | 'spawn', any>;

const statesIn = (state: State): State[] => [state, ...Object.values(state.states ?? {}).flatMap(statesIn)];

/** The context has a digest of all that has happened, so a different order gives a different state. */
function digest(before: number, text: string): number {
  return [...text].reduce((sum, character) => (sum * 31 + character.charCodeAt(0)) % 1_000_003, before);
}

/** `level` is 0 for the root machine, and 1 or 2 for its descendants. */
export function randomChart(random: SeededRandom, effects: Effects, level = 0): AnyStateMachine {
  const child = level < 2 ? randomChart(random, effects, level + 1) : undefined;
  const generator = new Generator(random, level);
  const config = {
    ...generator.root(),
    context: ({ input }: { input: string }) => ({
      name: input,
      // XState fails if a state with a systemId is entered twice before the root has started.
      fuel: level === 0 ? 0 : 4,
      sum: 0,
      count: 0,
    }),
    output: ({ context }: Scope) => context.sum,
  };
  const actors = child ? { job: effects.job, child } : { job: effects.job };
  return createMachine(config as never, { actors, actions: { note: effects.note as never } });
}

class Generator {
  readonly #random: SeededRandom;
  readonly #level: number;
  #states: State[] = [];
  /** Where the transitions of the present state may lead. */
  #targets: State[] = [];

  constructor(random: SeededRandom, level: number) {
    this.#random = random;
    this.#level = level;
  }

  root(): State {
    const root = this.#structure(`m${this.#level}`, this.#level === 0 ? 3 : 2, true);
    if (root.type === undefined && (this.#level > 0 || this.#random.chance(0.15)))
      Object.assign(root.states as object, { end: { id: `${root.id}_end`, type: 'final' } });
    this.#states = statesIn(root);
    this.#addBehaviours(root, []);
    Object.assign(root.on as object, { refuel: { actions: assign({ fuel: FUEL }) } });
    return root;
  }

  #structure(id: string, depth: number, hasStates = depth > 0 && this.#random.chance(0.45)): State {
    const random = this.#random;
    if (!hasStates) return { id };
    const isParallel = random.chance(0.35);
    const states: Record<string, State> = {};
    for (let index = random.between(2, 3); index > 0; index--)
      states[`s${index}`] = this.#structure(
        `${id}_${index}`,
        depth - 1,
        (isParallel && depth > 1) || undefined,
      );
    if (isParallel) return { id, type: 'parallel', states };
    if (id.includes('_') && random.chance(0.4)) states.done = { id: `${id}_done`, type: 'final' };
    if (id.includes('_') && random.chance(0.6))
      states.back = { id: `${id}_back`, type: 'history', history: random.pick(['deep', 'shallow']) };
    return { id, initial: 's1', states };
  }

  /**
   * No transition leads to another region, or to the history of an active state. For those, XState enters
   * states that it has not left, and so invokes their children twice.
   */
  #addBehaviours(state: State, targets: State[]): void {
    this.#targets = targets;
    this.#addBehaviour(state, state === this.#states[0]);
    const children = Object.values(state.states ?? {}).filter(({ type }) => type !== 'history');
    for (const child of children) {
      const siblings = children.filter((other) => other !== child).flatMap(statesIn);
      const near = state.type === 'parallel' ? [] : [child, ...siblings];
      this.#addBehaviours(child, [...near, ...targets.filter(() => this.#random.chance(0.4))]);
    }
  }

  #addBehaviour(state: State, isRoot: boolean): void {
    const random = this.#random;
    const { id } = state;
    state.entry = [...this.#actions(`enter ${id}`), assign({ count: ({ context }) => context.count + 1 })];
    state.exit = this.#actions(`exit ${id}`);
    if (state.type === 'final') return;
    const events = EVENTS.filter(() => random.chance(isRoot ? 0.3 : 0.45));
    const on = Object.fromEntries(events.map((type) => [type, this.#transition(`${id} ${type}`)]));
    state.on = on;
    if (random.chance(0.12)) state.always = this.#transition(`${id} always`, 3);
    if (!isRoot && state.states !== undefined) state.onDone = this.#transition(`${id} done`);
    const delays = DELAYS_MS.filter(() => random.chance(0.1));
    state.after = Object.fromEntries(
      delays.map((ms) => [ms, this.#transition(`${id} after`, random.between(1, 2))]),
    );
    if (random.chance(0.35)) this.#addInvoke(state, on);
  }

  #addInvoke(state: State, on: Record<string, unknown>): void {
    const random = this.#random;
    const { id } = state;
    const src = this.#level < 2 && random.chance(0.4) ? 'child' : 'job';
    state.invoke = {
      src,
      // Some have the id that XState generates.
      id: src === 'child' ? `${id}_child` : undefined,
      systemId: src === 'child' && this.#level === 0 && id !== 'm0' ? id : undefined,
      input: ({ context }: Scope) => `${context.name}/${context.count}`,
      onDone: this.#transition(`${id} result`),
      onError: random.chance(0.9) ? this.#transition(`${id} error`) : undefined,
    };
    const event = { type: random.pick(EVENTS) };
    const options = random.chance(0.3) ? { delay: random.pick(DELAYS_MS) } : {};
    // A transition in another region may have left the state before this action runs.
    const mark = (isInvoked: boolean) => assign({ [id]: isInvoked });
    state.entry = [state.entry, mark(true)].flat();
    state.exit = [state.exit, mark(false)].flat();
    const forward = enqueueActions(({ enqueue, context }) => {
      if (context[id]) enqueue.sendTo(`${id}_child`, event, options);
    });
    if (src === 'child')
      on[random.pick(EVENTS)] = { ...this.#transition(id), target: undefined, actions: [spend, forward] };
  }

  /** Its guard holds in about one of `odds` cases. */
  #transition(label: string, odds = 1) {
    const random = this.#random;
    const target =
      this.#targets.length > 0 && random.chance(0.85) ? `#${random.pick(this.#targets).id}` : undefined;
    const guard = ({ context }: Scope) => context.fuel > 0 && context.sum % odds === 0;
    return {
      target,
      guard,
      reenter: random.chance(0.2),
      actions: [spend, ...this.#actions(label)] as unknown[],
    };
  }

  #actions(label: string): unknown[] {
    const detail = ({ event }: Scope) =>
      `${label} ${event.type} ${event.output ?? event.error?.message ?? ''}`;
    const actions: unknown[] = [
      assign({ sum: (scope) => digest(scope.context.sum, detail(scope as never)) }),
    ];
    const params = (scope: Scope) => `${scope.context.name} ${detail(scope)} ${scope.context.sum}`;
    if (this.#random.chance(0.4)) actions.push({ type: 'note', params });
    if (this.#random.chance(0.25)) actions.push(enqueueActions(this.#builtIn() as never));
    return actions;
  }

  #builtIn(): (scope: Scope) => void {
    const random = this.#random;
    const event = { type: random.pick(EVENTS) };
    const delay = random.pick(DELAYS_MS);
    const systemId = random.pick(this.#states).id.replace(/^m\d/, 'm0');
    const choices: ((scope: Scope) => void)[] = [
      ({ enqueue }) => enqueue.raise(event),
      ({ enqueue }) => enqueue.raise(event, { delay }),
      ({ enqueue }) => enqueue.cancel('timer'),
      ({ enqueue }) => {
        enqueue.cancel('timer');
        enqueue.raise(event, { delay, id: 'timer' });
      },
      ({ enqueue, self }) => enqueue.sendTo(self, event),
      ({ enqueue, system }) => system.get(systemId) && enqueue.sendTo(system.get(systemId), event),
    ];
    if (this.#level > 0) choices.push(({ enqueue }) => enqueue.sendParent(event));
    if (this.#level === 0)
      choices.push(
        spawnHelper,
        spawnHelper,
        ({ enqueue, context: { helper } }) => helper && enqueue.sendTo(helper, event),
      );
    return random.pick(choices);
  }
}

const spend = assign({ fuel: ({ context }) => context.fuel - 1 });

/** Replaces the child that the context refers to. */
function spawnHelper({ enqueue, context }: Scope): void {
  const id = `helper${context.count}`;
  if (context.helper !== undefined) enqueue.stopChild(context.helper);
  enqueue.assign({
    helper: ({ spawn }: Scope) => spawn('child', { id, input: id }),
    count: context.count + 1,
  });
}

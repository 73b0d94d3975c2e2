/**
 * The semantics of docs/kit-reference.md, without any reduction or code of the real search: every copy of a
 * message is kept, every loss is a step, and time passes in ticks of a millisecond.
 */

import {
  type ActorState,
  type Message,
  type SystemEvent,
  unstarted,
} from '../../../../tools/kit/checker/actor-state.ts';
import { type RandomSystem, rejected, resolved } from './random-system.ts';

export type Locals = Readonly<Record<string, ActorState>>;

interface Deadline {
  readonly actor: string;
  readonly id: string;
  /** The ticks that are left on the actor's own clock. */
  readonly own: number;
  /** With `clocks`, the least and the most ticks of real time that are left. */
  readonly least: number;
  readonly most: number;
}

interface World {
  readonly locals: Locals;
  readonly messages: readonly Message[];
  readonly deadlines: readonly Deadline[];
  readonly crashes: number;
  readonly duplicates: number;
  readonly recovering: readonly string[];
  readonly agreed: unknown;
}

interface Arc {
  readonly target: NaiveNode;
  readonly done: readonly string[];
  readonly isFault: boolean;
  /** True if a timer fires while a message or a promise is pending. */
  readonly isPremature?: boolean;
  /** The actor that restarts in this step, if any. */
  readonly restarted?: string | undefined;
}

interface NaiveNode {
  readonly world: World;
  readonly arcs: Arc[];
  readonly tasks: readonly string[];
}

export interface NaiveProperty {
  readonly trigger: (now: Locals) => boolean;
  readonly goal: (now: Locals) => boolean;
  /** The actors that both conditions read. */
  readonly readByBoth: readonly string[];
  /** True makes premature timeouts faults. */
  readonly isTimely: boolean;
}

const maxMessages = 4;
const maxNodes = 160;
/** Once a state has been left out, only violations count, and most of them are found early. */
const maxNodesIfIncomplete = 50;

const nameOf = ({ to, event }: Message) => `${event.from}>${to} ${event.type}`;
const linkOf = ({ to, event }: Message) => `${event.from}>${to}`;

const textOfLocal = ({ value, status, context, timers }: ActorState) =>
  `${value} ${status} ${context.peer} ${timers.map(({ id }) => id)},`;

function textOfLocals(locals: Locals): string {
  let text = '';
  for (const name in locals) text += textOfLocal(locals[name] as ActorState);
  return text;
}

/** What the properties of a generated system can see of a step. */
export const textOfStep = (now: Locals, before: Locals) => `${textOfLocals(before)} to ${textOfLocals(now)}`;

function textOfWorld(world: World): string {
  let text = `${textOfLocals(world.locals)}${world.crashes} ${world.duplicates} ${world.agreed}`;
  for (const name of world.recovering) text += `,${name}`;
  for (const message of world.messages) text += `,${nameOf(message)}`;
  for (const { actor, id, own, least, most } of world.deadlines)
    text += `,${actor} ${id} ${own} ${least} ${most}`;
  return text;
}

export class NaiveExplorer {
  /** False if states were left out. What was found is real all the same. */
  isComplete = true;
  violatesAgreement = false;
  /** The states before and after each step, as two texts. */
  readonly steps = new Set<string>();
  readonly #system: RandomSystem;
  readonly #nodes = new Map<string, NaiveNode>();

  constructor(system: RandomSystem) {
    this.#system = system;
    const names = Object.keys(system.given.actors);
    const locals = Object.fromEntries(names.map((name) => [name, unstarted(name)]));
    const none = {
      messages: [],
      deadlines: [],
      crashes: 0,
      duplicates: 0,
      recovering: [],
      agreed: undefined,
    };
    const initial = names.reduce<World>((world, name) => this.#after(world, name, { kind: 'start' }).world, {
      locals,
      ...none,
    });
    this.#judged(initial, initial);
    for (const node of this.#nodes.values()) {
      if (this.#nodes.size > (this.isComplete ? maxNodes : maxNodesIfIncomplete)) this.isComplete = false;
      else this.#explore(node);
    }
  }

  /** Emerson and Lei's fixpoint: keeps the pending states from which every task can be served again. */
  violates({ trigger, goal, readByBoth, isTimely }: NaiveProperty): boolean {
    const waits = ({ world }: NaiveNode) => !goal(world.locals);
    let live = new Set([...this.#nodes.values()].filter((node) => trigger(node.world.locals) && waits(node)));
    for (const { arcs } of live)
      for (const { target, restarted = '' } of arcs)
        if (waits(target) && !readByBoth.includes(restarted)) live.add(target);
    const tasks = new Set([...live].flatMap((node) => node.tasks));
    for (let size = -1; size !== live.size; ) {
      size = live.size;
      for (const task of tasks) live = ableToServe(live, task, isTimely);
    }
    return live.size > 0;
  }

  #explore(node: NaiveNode): void {
    for (const [actor, local] of Object.entries(node.world.locals))
      for (const event of this.#system.behaviour.eventsIn(local)) this.#exploreEvent(node, actor, event);
    for (const index of node.world.messages.keys()) this.#exploreMessage(node, index);
    this.#tick(node);
  }

  #exploreEvent(node: NaiveNode, actor: string, event: SystemEvent): void {
    const { world } = node;
    const isCrash = event.kind === 'crash' || event.kind === 'stop';
    if (isCrash && world.crashes === this.#system.given.crashes) return;
    const due = world.deadlines.filter((one) => one.actor === actor && one.own === 0 && one.least === 0);
    if (event.kind === 'timer' && !due.some(({ id }) => id === event.id)) return;
    const type = event.kind === 'outside' ? event.event.type : '';
    const done = [`${actor} ${event.kind === 'timer' ? event.id : type}`];
    const from = { ...world, crashes: world.crashes + Number(isCrash) };
    const isFault = isCrash || type === rejected;
    for (const messages of isCrash ? this.#survivors(world.messages, actor) : [world.messages])
      this.#step(node, { ...from, messages }, { actor, event }, { done, isFault });
  }

  /** On reliable links, a crash loses any messages of the actor, but leaves no gap in a FIFO link. */
  #survivors(messages: readonly Message[], actor: string): readonly (readonly Message[])[] {
    const { order, loss } = this.#system.given.network ?? {};
    const [first, ...rest] = messages;
    if (first === undefined || loss !== 0) return [messages];
    const kept = this.#survivors(rest, actor).map((others) => [first, ...others]);
    const others = rest.filter((one) => order !== 'fifo' || linkOf(one) !== linkOf(first));
    return first.event.from === actor ? [...kept, ...this.#survivors(others, actor)] : kept;
  }

  #exploreMessage(node: NaiveNode, index: number): void {
    const { order, loss, capacity, duplicates = 0 } = this.#system.given.network ?? {};
    const { world } = node;
    const message = world.messages[index] as Message;
    const isFirst = world.messages.findIndex((other) => linkOf(other) === linkOf(message)) === index;
    const mayArrive = order !== 'fifo' || isFirst;
    const without = { ...world, messages: world.messages.filter((_, at) => at !== index) };
    // A lost message takes up capacity until it would have arrived.
    const mayLose = loss === 0 ? mayArrive && world.recovering.includes(message.to) : mayArrive || !capacity;
    if (mayLose) node.arcs.push({ target: this.#nodeOf(without), done: [], isFault: true });
    if (!mayArrive) return;
    const input = { actor: message.to, event: { kind: 'message', event: message.event } } as const;
    this.#step(node, without, input, { done: [nameOf(message)], isFault: false });
    const counted = { ...world, duplicates: world.duplicates + Number(Number.isFinite(duplicates)) };
    if (world.duplicates < duplicates) this.#step(node, counted, input, { done: [], isFault: true });
  }

  #tick({ world, arcs }: NaiveNode): void {
    const pass = (deadlines: readonly Deadline[]) => {
      if (deadlines.some(({ own, most }) => own < 0 || most < 0)) return;
      arcs.push({ target: this.#nodeOf({ ...world, deadlines }), done: [], isFault: false });
    };
    const { clocks } = this.#system.given;
    for (const actor of new Set(world.deadlines.map((one) => one.actor)))
      pass(world.deadlines.map((one) => (one.actor === actor ? { ...one, own: one.own - 1 } : one)));
    if (clocks === undefined) return;
    pass(world.deadlines.map((one) => ({ ...one, least: Math.max(0, one.least - 1), most: one.most - 1 })));
  }

  #step(
    node: NaiveNode,
    from: World,
    { actor, event }: { readonly actor: string; readonly event: SystemEvent },
    { done, isFault }: Pick<Arc, 'done' | 'isFault'>,
  ): void {
    const { world, started } = this.#after(from, actor, event);
    const isIgnored =
      event.kind === 'message' &&
      started.length === 0 &&
      textOfWorld({ ...world, recovering: from.recovering }) === textOfWorld(from);
    const target = isIgnored ? this.#nodeOf(from) : this.#judged(world, from);
    const restarted = event.kind === 'crash' ? actor : undefined;
    const served = [...done, ...started.map((id) => `${actor} ${id}`)];
    // Every timer is a task, so any further task is a message or a promise.
    const isPremature = event.kind === 'timer' && node.tasks.length > from.deadlines.length;
    if (target !== null) node.arcs.push({ target, done: served, isFault, isPremature, restarted });
  }

  #after(world: World, actor: string, event: SystemEvent) {
    const { given, behaviour } = this.#system;
    const { after, sent, started } = behaviour.step(world.locals[actor] as ActorState, event);
    const drift = given.clocks?.drift;
    const deadlines = after.timers.map(({ id, delayMs: own }) => {
      const old = world.deadlines.find((one) => one.actor === actor && one.id === id);
      const [least, most] = drift === undefined ? [0, 0] : [own * (1 - drift), own * (1 + drift)];
      return old === undefined || started.includes(id) ? { actor, id, own, least, most } : old;
    });
    const groupOf = given.network?.order === 'fifo' ? linkOf : nameOf;
    const isRecovering = event.kind === 'crash' && given.network?.loss === 0;
    const next: World = {
      ...world,
      locals: { ...world.locals, [actor]: after },
      messages: sortedBy([...world.messages, ...sent], groupOf),
      deadlines: sortedBy(
        [...world.deadlines.filter((one) => one.actor !== actor), ...deadlines],
        (one) => one.actor,
      ),
      recovering: isRecovering ? [actor] : world.recovering.filter((name) => name !== actor),
    };
    return { world: next, started };
  }

  /** Null if the run ends here. */
  #judged(world: World, before: World): NaiveNode | null {
    const { agree = {}, until, network: { capacity = maxMessages } = {} } = this.#system.given;
    this.steps.add(textOfStep(world.locals, before.locals));
    const now = world.locals as never;
    const all = [world.agreed, ...Object.values(agree).flatMap((valuesIn) => valuesIn(now))];
    const values = new Set(all.filter((value) => value !== undefined));
    this.violatesAgreement ||= values.size > 1;
    const { messages } = world;
    const overflows = messages.some(
      (one) => messages.filter((m) => linkOf(m) === linkOf(one)).length > capacity,
    );
    if (values.size > 1 || until?.(now) === true || (overflows && capacity !== maxMessages)) return null;
    if (messages.length <= maxMessages) return this.#nodeOf({ ...world, agreed: [...values][0] });
    this.isComplete = false;
    return null;
  }

  #nodeOf(world: World): NaiveNode {
    const { locals, messages, deadlines } = world;
    const key = textOfWorld(world);
    const known = this.#nodes.get(key);
    if (known !== undefined) return known;
    const isCalling = (local: ActorState) =>
      this.#system.behaviour.eventsIn(local).some((one) => 'event' in one && one.event.type === resolved);
    const tasks = [
      ...messages.map(nameOf),
      ...deadlines.map(({ actor, id }) => `${actor} ${id}`),
      ...Object.values(locals).flatMap((local) => (isCalling(local) ? [`${local.actor} ${resolved}`] : [])),
    ];
    const node = { world, arcs: [], tasks };
    this.#nodes.set(key, node);
    return node;
  }
}

/** The nodes that, without a fault and without leaving the set, can complete the task or be rid of it. */
function ableToServe(nodes: ReadonlySet<NaiveNode>, task: string, isTimely: boolean): Set<NaiveNode> {
  const able = new Set<NaiveNode>();
  const serves = ({ target, done, isFault, isPremature }: Arc) =>
    !isFault && !(isTimely && isPremature) && nodes.has(target) && (done.includes(task) || able.has(target));
  const backward = [...nodes].reverse();
  for (let size = -1; size !== able.size; ) {
    size = able.size;
    for (const node of backward) if (!node.tasks.includes(task) || node.arcs.some(serves)) able.add(node);
  }
  return able;
}

const sortedBy = <Item>(items: Item[], keyOf: (item: Item) => string): readonly Item[] =>
  items.sort((one, other) => Number(keyOf(one) > keyOf(other)) - Number(keyOf(one) < keyOf(other)));

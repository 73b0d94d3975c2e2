/**
 * Follows a `leadsTo` property through the control graph. From a state that satisfies its first condition, it
 * is pending until one satisfies the second. A violation is a fair run in which it stays pending forever.
 */

import type { ControlGraph } from './control-graph.ts';
import { balancedComponents, fairComponents } from './fair-cycles.ts';
import type { InFlight } from './links.ts';
import type { Step } from './numbered-steps.ts';
import type { LeadsTo } from './properties.ts';
import { type ControlEdge, type ControlNode, isResult, type UnfoldedGraph } from './unfolded-graph.ts';

export class Obligation {
  readonly title: string;
  /** True if the first condition holds in some state. `searchWithWitnesses` resets it if no real run has one. */
  isTriggered: boolean;
  /**
   * True if a run may reach `until` while the property is pending. It does not matter whether the second
   * condition holds at the bound, which may be all that makes it hold.
   */
  readonly reachesUntil: boolean;
  /** True if a violation may begin within a step, where the search for a cycle does not start. */
  readonly mayFailMidStep: boolean;
  /** The indexes of the actors whose restart has cancelled the pending property. */
  readonly cancelledBy = new Set<number>();
  /**
   * The control states in which the property may be pending, and from which a fair cycle may be reachable.
   * This ignores how many messages are in flight and when timers are due, so it includes every real
   * violation: if it is empty, the property holds.
   */
  readonly suspects: ReadonlySet<ControlNode>;
  readonly synchrony: Synchrony;
  readonly #property: LeadsTo;
  /** For each actor, true if the second condition reads one of its `disk` fields. */
  readonly #remembers: readonly boolean[];

  constructor(property: LeadsTo, graph: UnfoldedGraph, controls: ControlGraph) {
    const { trigger, goal } = property;
    this.#property = property;
    this.title = trigger.title;
    const midStep = this.#triggeredMidStep(graph, controls.starts);
    const triggered = [...graph.values()].filter(
      (node) => trigger.in(node.control.locals) || midStep.has(node),
    );
    const met = new Set([...graph.values()].filter(({ control }) => goal.in(control.locals)));
    this.#remembers = controls.symmetry.actors.map((name) =>
      (controls.given.disk?.[name] ?? []).some((field) => goal.fields.has(field)),
    );
    const pending = new Set(triggered.filter((node) => !met.has(node)));
    const sources = new Map<ControlNode, ControlNode[]>();
    for (const node of pending) {
      for (const edge of node.edges) {
        if (!this.staysPending(node, edge.step)) continue;
        pending.add(edge.target);
        if (sources.get(edge.target)?.push(node) === undefined) sources.set(edge.target, [node]);
      }
    }
    const components = fairComponents<ControlNode, ControlEdge>([...pending]);
    const suspects = new Set(components.flatMap((component) => [...component.keys()]));
    for (const node of suspects) for (const source of sources.get(node) ?? []) suspects.add(source);
    this.isTriggered = triggered.length > 0;
    this.reachesUntil = [...pending].some((node) => node.reachesUntil);
    this.mayFailMidStep = [...midStep].some((node) => suspects.has(node) && !this.becomesPending(node));
    this.suspects = suspects;
    this.synchrony = new Synchrony(controls, suspects);
  }

  /** The states that follow a step within which the property has become pending. */
  #triggeredMidStep(graph: UnfoldedGraph, starts: readonly Step[]): ReadonlySet<ControlNode> {
    const { trigger, goal } = this.#property;
    const triggers = ({ control: { locals } }: ControlNode, { actor, passed }: Step) =>
      passed
        .map((state) => locals.with(actor, state))
        .reduce(
          (isPending, slots) => (isPending || !!trigger.withinStep(slots)) && !goal.withinStep(slots),
          false,
        );
    const nodes = [...graph.values()];
    return new Set([
      ...nodes.slice(0, 1).filter((initial) => starts.some((step) => triggers(initial, step))),
      ...nodes.flatMap((node) =>
        node.edges.flatMap(({ step, target }) => (triggers(node, step) ? target : [])),
      ),
    ]);
  }

  becomesPending({ control: { locals } }: ControlNode): boolean {
    return this.#property.trigger.in(locals) && !this.#property.goal.in(locals);
  }

  /**
   * As usual, liveness is owed only to an actor that does not crash: a client that restarts has forgotten its
   * request. So a restart cancels a property that reads only that actor, unless the first condition holds
   * afterward, or the second reads its disk. Any other actor that it reads may still be waiting.
   */
  staysPending({ control }: ControlNode, step: Step): boolean {
    const { trigger, goal } = this.#property;
    const locals = control.locals.with(step.actor, step.after);
    if (goal.in(locals)) return false;
    const isRestart = step.result.event.kind === 'crash';
    const isOwn = ({ read }: LeadsTo['goal']) => read.size === 1 && read.has(step.actor);
    if (!isRestart || this.#remembers[step.actor] || !isOwn(trigger) || !isOwn(goal)) return true;
    if (trigger.in(locals)) return true;
    this.cancelledBy.add(step.actor);
    return false;
  }
}

/**
 * Eventual synchrony (Dwork, Lynch and Stockmeyer 1988): from some time on, messages and promises are faster
 * than timers. A timer that overtakes one of them is then a fault, like a lost message. Without this, hardly
 * any protocol that gives up on a request after a timeout would be live.
 */
class Synchrony {
  /** False if the system rejects the assumption, or if it cannot be met. */
  readonly holds: boolean;
  /** True if a search has relied on the assumption. */
  wasAssumed = false;
  readonly #graph: ControlGraph;

  /** `nodes` are those in which a cycle is sought. */
  constructor(graph: ControlGraph, nodes: ReadonlySet<ControlNode>) {
    this.#graph = graph;
    this.holds = graph.given.synchrony !== 'none' && !mayStayBusy(nodes);
  }

  /** True if the step fires a timer that is assumed to wait for messages and promises. */
  waits({ result: { before, event } }: Step): boolean {
    if (!this.holds || event.kind !== 'timer') return false;
    const [fastest = 0] = this.#graph.given.network?.delayMs ?? [];
    // No response can beat a timer that is shorter than the fastest round trip.
    return before.timers.some(({ id, delayMs }) => id === event.id && delayMs > 2 * fastest);
  }

  /** True if the step fires such a timer although a message or a promise is pending. */
  isPremature({ control }: ControlNode, inFlight: InFlight, step: Step): boolean {
    if (!this.waits(step)) return false;
    const { steps } = this.#graph;
    const awaitsResult = (local: number) =>
      steps.enabledIn(local).some((input) => isResult(steps.eventOf(input)));
    const isPremature = inFlight.length > 0 || control.locals.some(awaitsResult);
    this.wasAssumed ||= isPremature;
    return isPremature;
  }
}

/**
 * True if messages and promises may cause each other forever. A timer could then never fire in time, so no
 * run would count as fair, and every property would hold vacuously.
 */
function mayStayBusy(nodes: ReadonlySet<ControlNode>): boolean {
  const isResponse = ({ kind, step: { result } }: ControlEdge) =>
    kind === 'step' && (result.event.kind === 'message' || isResult(result.event));
  const graph = new Map([...nodes].map((node) => [node, node.edges.filter(isResponse)]));
  const cycles = balancedComponents<ControlNode, ControlEdge>(graph, (_, labels) => labels.length > 0);
  return cycles.next().done !== true;
}

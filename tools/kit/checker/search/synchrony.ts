/**
 * Eventual synchrony (Dwork, Lynch and Stockmeyer 1988): from some time on, messages and promises are faster
 * than timers. A timer that overtakes one of them is then a fault, like a lost message. Without this, hardly
 * any protocol that gives up on a request after a timeout would be live.
 */

import type { ControlGraph } from './control-graph.ts';
import { balancedComponents } from './fair-cycles.ts';
import type { InFlight } from './links.ts';
import type { Step } from './numbered-steps.ts';
import { type ControlEdge, type ControlNode, isResult } from './unfolded-graph.ts';

export class Synchrony {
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

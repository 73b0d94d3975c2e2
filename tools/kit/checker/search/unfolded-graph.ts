/**
 * The control graph that the safety search has explored, with symmetry undone. Fairness concerns individual
 * actors and messages, so a cycle among representatives says nothing about it.
 */

import { getOrInsert } from '../../../lib/cache.ts';
import type { SystemEvent } from '../actor-state.ts';
import { isOutcome } from '../outside-events.ts';
import type { Control, ControlGraph, Move } from './control-graph.ts';
import type { Edge, Label, Task } from './fair-cycles.ts';
import type { Step } from './numbered-steps.ts';
import type { Model } from './state-parts.ts';

export interface ControlEdge extends Move, Edge<ControlNode> {
  readonly step: Step;
}

export interface ControlNode {
  readonly control: Control;
  readonly edges: ControlEdge[];
  /** True if a step from here leads to a state in which `until` holds. */
  reachesUntil: boolean;
  /** The running timers, the pending promises and the pending restarts. */
  readonly tasks: readonly Task[];
}

export type UnfoldedGraph = ReadonlyMap<Control, ControlNode>;

/** Null if it would have more than `maxNodes` nodes. */
export function unfold({ graph }: Model, maxNodes: number): UnfoldedGraph | null {
  const { steps, symmetry } = graph;
  const nodes = new Map<Control, ControlNode>();
  const tasks = cached((local: number) => steps.enabledIn(local).flatMap((input) => tasksOf(graph, input)));
  const labels = cached((step: Step) => labelOf(graph, step));
  const faults = cached((step: Step) => ({ ...labels(step), isFault: true }));
  const nodeOf = (control: Control) =>
    getOrInsert(nodes, control, () => ({
      control,
      edges: [],
      reachesUntil: false,
      tasks: control.locals.flatMap(tasks),
    }));
  const addEdges = (control: Control, permutation: number, renamed: (control: Control) => ControlNode) => {
    const node = renamed(control);
    const { edges, control: source } = node;
    for (const { kind, input: original, target } of control.transitions.values()) {
      const input = steps.inputs.renamed(original, permutation);
      const step = steps.of(source.locals[steps.actorOf(input)] as number, input);
      node.reachesUntil ||= target === null;
      if (target === null || edges.some((edge) => edge.input === input && edge.kind === kind)) continue;
      const label = kind === 'duplicate' ? faults(step) : labels(step);
      edges.push({ kind, input, step, label, target: renamed(target) });
    }
  };
  const { controls } = graph;
  for (const permutation of symmetry.permutations.keys()) {
    const renamed = cached((control: Control) => nodeOf(graph.renamed(control, permutation)));
    for (const control of controls) {
      if (nodes.size > maxNodes) return null;
      addEdges(control, permutation, renamed);
    }
  }
  return nodes;
}

/** The task that an input completes. External events have none, because they need not occur. */
function tasksOf({ steps }: ControlGraph, input: number): readonly Task[] {
  const event = steps.eventOf(input);
  const actor = steps.actorOf(input);
  if (event.kind === 'timer') return [`${actor} ${event.id}`];
  if (event.kind === 'start') return [`${actor} restart`];
  if (event.kind === 'message') return [input];
  return event.kind === 'outside' && isResult(event) ? [`${actor} ${event.event.type}`] : [];
}

/** True if the event resolves a promise. */
export const isResult = (event: SystemEvent): boolean =>
  event.kind === 'outside' && isOutcome(event.event) && !isRejection(event);

function labelOf(graph: ControlGraph, { actor, input, sent, result: { event, started } }: Step): Label {
  return {
    done: [...tasksOf(graph, input), ...started.map((id) => `${actor} ${id}`)],
    delivered: event.kind === 'message' ? input : null,
    sent,
    isFault: isRejection(event) || event.kind === 'crash' || event.kind === 'stop',
  };
}

const isRejection = (event: SystemEvent) =>
  event.kind === 'outside' && event.event.type.startsWith('xstate.error.');

function cached<Key, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const values = new Map<Key, Value>();
  return (key) => getOrInsert(values, key, compute);
}

/** Finds the cycles of a graph that a fair run can repeat forever, by strongly connected components. */

/** Something that must eventually happen: a timer or a promise by its name, or a message by its number. */
export type Task = string | number;

/** What a step means for fairness. */
export interface Label {
  /** The tasks that the step completes, or starts afresh. */
  readonly done: readonly Task[];
  readonly delivered: number | null;
  readonly sent: readonly number[];
  /** A fair run has only finitely many faults, so a cycle has none. */
  readonly isFault: boolean;
}

export interface Edge<Node> {
  readonly label: Label;
  readonly target: Node;
}

export interface FairNode<Self, Out> {
  readonly edges: readonly (Out & Edge<Self>)[];
  /** The tasks that are pending in this state. A run may stay forever in a state that has none. */
  readonly tasks: readonly Task[];
}

/** The nodes of a strongly connected component, each with its edges inside the component. */
export type Component<Node, Out> = ReadonlyMap<Node, readonly (Out & Edge<Node>)[]>;

/** The components in which some cycle is fair. Edges to other nodes than the given ones are ignored. */
export function fairComponents<Node extends FairNode<Node, Out>, Out>(
  nodes: readonly (Node & FairNode<Node, Out>)[],
): readonly Component<Node, Out>[] {
  return [
    ...balancedComponents<Node, Out>(
      new Map(nodes.map((node) => [node, node.edges.filter(({ label }) => !label.isFault)])),
      // A task that a whole component neglects is also neglected by each part of it.
      (members, labels) => neglected(members, labels).length === 0,
    ),
  ];
}

/** The components that deliver exactly the messages that they send, and that `mayContain` one of interest. */
export function* balancedComponents<Node, Out>(
  whole: Component<Node, Out>,
  mayContain: (nodes: readonly Node[], labels: readonly Label[]) => boolean,
): Generator<Component<Node, Out>> {
  const open = [whole];
  for (const graph of open) {
    for (const component of componentsOf(graph)) {
      const labels = [...component.values()].flatMap((edges) => edges.map(({ label }) => label));
      if (!mayContain([...component.keys()], labels)) continue;
      const { unsent, undelivered } = unbalanced(labels);
      const recurs = ({ label: { delivered, sent } }: Edge<Node>) =>
        (delivered === null || !unsent.has(delivered)) && !sent.some((message) => undelivered.has(message));
      if (unsent.size + undelivered.size === 0) yield component;
      else open.push(new Map([...component].map(([node, edges]) => [node, edges.filter(recurs)])));
    }
  }
}

/** Weak fairness: the tasks that are pending in all of the states, and that none of the steps completes. */
function neglected(nodes: readonly { readonly tasks: readonly Task[] }[], labels: readonly Label[]) {
  return (nodes[0]?.tasks ?? []).filter(
    (task) =>
      nodes.every(({ tasks }) => tasks.includes(task)) && !labels.some(({ done }) => done.includes(task)),
  );
}

/** Without faults, a message is delivered infinitely often if and only if it is sent infinitely often. */
function unbalanced(labels: readonly Label[]) {
  const sent = new Set(labels.flatMap((label) => label.sent));
  const delivered = new Set(labels.flatMap((label) => label.delivered ?? []));
  return {
    unsent: new Set([...delivered].filter((message) => !sent.has(message))),
    undelivered: new Set([...sent].filter((message) => !delivered.has(message))),
  };
}

/** Tarjan's algorithm, with an explicit stack because paths can be longer than the call stack allows. */
function* componentsOf<Node, Out>(graph: Component<Node, Out>): Generator<Component<Node, Out>> {
  const indexes = new Map<Node, number>();
  const finished = Number.POSITIVE_INFINITY;
  const stack: Node[] = [];
  const enter = (node: Node) => {
    const index = stack.push(node) - 1;
    indexes.set(node, index);
    return { targets: (graph.get(node) ?? []).map(({ target }) => target), next: 0, index, low: index };
  };
  const leave = (index: number): Component<Node, Out> => {
    const members = new Set(stack.splice(index));
    for (const node of members) indexes.set(node, finished);
    const inside = (node: Node) => (graph.get(node) ?? []).filter(({ target }) => members.has(target));
    return new Map([...members].map((node) => [node, inside(node)]));
  };
  // The search starts above the graph, from a virtual node with an edge to every other.
  const path = [{ targets: [...graph.keys()], next: 0, index: -1, low: -1 }];
  for (let frame = path.at(-1); frame !== undefined; frame = path.at(-1)) {
    const target = frame.targets[frame.next];
    frame.next += 1;
    if (target === undefined) {
      path.pop();
      const parent = path.at(-1);
      if (parent === undefined) return;
      parent.low = Math.min(parent.low, frame.low);
      if (frame.low === frame.index) yield leave(frame.index);
    } else if (indexes.has(target)) frame.low = Math.min(frame.low, indexes.get(target) as number);
    else if (graph.has(target)) path.push(enter(target));
  }
}

/** A fair cycle through a node of a fair component. Empty if a run may simply stay there. */
export function fairCycle<Node extends FairNode<Node, Out>, Out>(
  component: Component<Node, Out>,
  start: Node,
): readonly (Out & Edge<Node>)[] {
  const cycle: (Out & Edge<Node>)[] = [];
  for (;;) {
    const labels = cycle.map(({ label }) => label);
    const tasks = neglected([start, ...cycle.map(({ target }) => target)], labels);
    const { unsent, undelivered } = unbalanced(labels);
    const isFair = tasks.length + unsent.size + undelivered.size === 0;
    const end = cycle.at(-1)?.target ?? start;
    if (isFair && end === start) return cycle;
    const helps = ({ label: { done, delivered, sent }, target }: Edge<Node>) =>
      tasks.some((task) => done.includes(task) || !target.tasks.includes(task)) ||
      (delivered !== null && undelivered.has(delivered)) ||
      sent.some((message) => unsent.has(message));
    cycle.push(...shortestPath(component, end, isFair ? ({ target }) => target === start : helps));
  }
}

function shortestPath<Node, Out>(
  component: Component<Node, Out>,
  from: Node,
  isLast: (edge: Edge<Node>) => boolean,
): readonly (Out & Edge<Node>)[] {
  const paths = new Map<Node, readonly (Out & Edge<Node>)[]>([[from, []]]);
  for (const [node, path] of paths) {
    for (const edge of component.get(node) ?? []) {
      if (isLast(edge)) return [...path, edge];
      if (!paths.has(edge.target)) paths.set(edge.target, [...path, edge]);
    }
  }
  throw new Error('A fair component has no fair cycle.');
}

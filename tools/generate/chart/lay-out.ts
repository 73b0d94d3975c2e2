/**
 * Computes the layout of a diagram. The result is plain data, so it can be rendered without a layout engine.
 */

import type { ELK, ElkExtendedEdge, ElkNode } from 'elkjs';
import type { Arrow, Box, Drawing } from './read-drawing.ts';
import { type ArrowText, arrowText, type BoxText, boxText, PADDING } from './text-metrics.ts';

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Area extends Point {
  readonly width: number;
  readonly height: number;
}

export interface PlacedBox {
  readonly box: Box;
  readonly area: Area;
  readonly text: BoxText;
  /** The area of the title and the rows. */
  readonly textArea: Area;
  readonly depth: number;
}

/** The dot that marks the initial state of a machine or a compound state. */
export interface PlacedDot {
  readonly area: Area;
}

export interface PlacedArrow {
  /** Null if the arrow starts at a dot. */
  readonly arrow: Arrow | null;
  readonly points: readonly Point[];
  readonly label: { readonly area: Area; readonly text: ArrowText } | null;
}

export interface LaidOutChart {
  readonly name: string;
  readonly width: number;
  readonly height: number;
  readonly boxes: readonly PlacedBox[];
  readonly dots: readonly PlacedDot[];
  readonly arrows: readonly PlacedArrow[];
}

const DOT_SIZE = 11;

const rootOptions = {
  'elk.algorithm': 'layered',
  'elk.direction': 'DOWN',
  'elk.hierarchyHandling': 'INCLUDE_CHILDREN',
  'elk.edgeRouting': 'ORTHOGONAL',
  'elk.json.shapeCoords': 'ROOT',
  'elk.json.edgeCoords': 'ROOT',
  'elk.randomSeed': '1',
  'elk.padding': `[top=24,left=24,bottom=24,right=24]`,
  'elk.spacing.nodeNode': '36',
  'elk.spacing.edgeNode': '22',
  'elk.spacing.edgeEdge': '16',
  'elk.spacing.edgeLabel': '6',
  'elk.layered.spacing.nodeNodeBetweenLayers': '34',
  'elk.layered.spacing.edgeNodeBetweenLayers': '18',
  'elk.layered.nodePlacement.strategy': 'NETWORK_SIMPLEX',
  'elk.layered.considerModelOrder.strategy': 'NODES_AND_EDGES',
  'elk.layered.cycleBreaking.strategy': 'MODEL_ORDER',
  'elk.edgeLabels.placement': 'CENTER',
};

/** Tighter spacing, for a diagram that is embedded in the inspector. */
const compactOptions = {
  'elk.padding': '[top=2,left=2,bottom=2,right=2]',
  'elk.spacing.nodeNode': '20',
  'elk.spacing.edgeNode': '10',
  'elk.spacing.edgeEdge': '10',
  'elk.spacing.edgeLabel': '3',
  'elk.layered.spacing.nodeNodeBetweenLayers': '20',
  'elk.layered.spacing.edgeNodeBetweenLayers': '10',
};
/**
 * The compact options for compound states, which do not inherit the options of the root. Breaking cycles
 * depth-first, starting at the initial dot, places the initial state first.
 */
const compactInside = {
  'elk.layered.nodePlacement.strategy': 'LINEAR_SEGMENTS',
  'elk.layered.cycleBreaking.strategy': 'DEPTH_FIRST',
};

/** Deterministic: the same drawing gives the same numbers on every machine. */
export async function layOut(drawing: Drawing, isCompact = false, placeGraph = place): Promise<LaidOutChart> {
  const inside = isCompact ? compactInside : {};
  const dots = dotsOf(drawing);
  const arrows = drawing.arrows.map((arrow, index) => ({
    arrow,
    id: `arrow${index}`,
    text: arrowText(arrow.lines),
  }));
  const unplaced: ElkNode = {
    id: 'chart',
    layoutOptions: { ...rootOptions, ...(isCompact ? compactOptions : {}), ...drawing.layoutOptions },
    children: [
      ...dots.filter((dot) => dot.within === null).map(dotNode),
      ...drawing.boxes.map((box) => node(box, { dots, arrows: drawing.arrows, inside })),
    ],
    edges: [
      ...dots.map((dot) => ({ id: `to ${dot.id}`, sources: [dot.id], targets: [dot.target] })),
      ...drawing.boxes.flatMap(regionOrder),
      ...arrows.map(({ arrow, id, text }) => ({
        id,
        sources: [arrow.from],
        targets: [arrow.to],
        labels: [{ id: `label of ${id}`, text: ' ', width: text.width, height: text.height }],
      })),
    ],
  };
  const graph = await placeGraph(unplaced);
  const nodes = new Map(withDescendants(graph).map((placed) => [placed.id, placed]));
  const edges = new Map((graph.edges ?? []).map((edge) => [edge.id, edge]));
  return {
    name: drawing.name,
    width: Math.ceil(graph.width ?? 0),
    height: Math.ceil(graph.height ?? 0),
    boxes: drawing.boxes.flatMap((box) => placeBox(box, nodes, 0)),
    dots: dots.map((dot) => ({ area: areaOf(nodes.get(dot.id)) })),
    arrows: [
      ...dots.map((dot) => ({ arrow: null, points: pointsOf(edges.get(`to ${dot.id}`)), label: null })),
      ...arrows.map(({ arrow, id, text }) => {
        const edge = edges.get(id);
        return { arrow, points: pointsOf(edge), label: { area: areaOf(edge?.labels?.[0]), text } };
      }),
    ],
  };
}

interface Dot {
  readonly id: string;
  readonly target: string;
  /** The box that contains the dot; null for the machine itself. */
  readonly within: string | null;
}

/** An initial dot for the machine and for each compound state, unless it has only one child. */
function dotsOf(drawing: Drawing): readonly Dot[] {
  const within = (boxes: readonly Box[], parent: string | null): readonly Dot[] => {
    const initial = boxes.find((box) => box.isInitial);
    const own = initial === undefined || boxes.length < 2 ? [] : [initial];
    return [
      ...own.map((box) => ({ id: `dot of ${parent ?? 'chart'}`, target: box.id, within: parent })),
      ...boxes.flatMap((box) => within(box.children, box.id)),
    ];
  };
  return within(drawing.boxes, null);
}

function dotNode(dot: Dot): ElkNode {
  return { id: dot.id, width: DOT_SIZE, height: DOT_SIZE };
}

/** Places the regions of parallel states below each other. */
function regionOrder({ isParallel = false, children }: Box): readonly ElkExtendedEdge[] {
  const own = isParallel ? children.slice(1) : [];
  const before = (index: number) => children[index]?.id ?? '';
  return [
    ...own.map(({ id }, index) => ({ id: `before ${id}`, sources: [before(index)], targets: [id] })),
    ...children.flatMap(regionOrder),
  ];
}

interface Surroundings {
  readonly dots: readonly Dot[];
  readonly arrows: readonly Arrow[];
  /** The ELK layout options for states that have children. */
  readonly inside: Readonly<Record<string, string>>;
}

function node(box: Box, around: Surroundings): ElkNode {
  const { dots, arrows, inside } = around;
  const text = boxText(box);
  const layoutOptions = box.isAtBottom ? { 'elk.layered.layering.layerConstraint': 'LAST' } : {};
  if (box.children.length === 0) return { id: box.id, width: text.width, height: text.height, layoutOptions };
  const children = [
    ...dots.filter((dot) => dot.within === box.id).map(dotNode),
    ...box.children.map((child) => node(child, around)),
  ];
  const padding = (top: number) => `[top=${top},left=${PADDING},bottom=${PADDING},right=${PADDING}]`;
  if (isEntered(box, arrows))
    return {
      id: box.id,
      layoutOptions: { ...inside, 'elk.padding': padding(PADDING) },
      children: [textNode(box, text), ...children],
    };
  return {
    id: box.id,
    layoutOptions: {
      ...inside,
      'elk.padding': padding(text.height + 8),
      'elk.nodeSize.constraints': 'MINIMUM_SIZE',
      // For the direction DOWN, ELK transposes the graph, but not this option.
      'elk.nodeSize.minimum': `(${text.height},${text.width})`,
    },
    children,
  };
}

/** True if an arrow from outside leads to a state within the box. */
const isEntered = ({ id }: Box, arrows: readonly Arrow[]) =>
  arrows.some(({ from, to }) => to.startsWith(`${id}.`) && !`${from}.`.startsWith(`${id}.`));

/** ELK routes arrows around nodes but not around the text of a box, so the text gets a node of its own. */
function textNode({ id }: Box, { width, height }: BoxText): ElkNode {
  return {
    id: `text of ${id}`,
    width: width - PADDING,
    height: height - PADDING,
    layoutOptions: { 'elk.layered.layering.layerConstraint': 'FIRST' },
  };
}

function withDescendants(graph: ElkNode): readonly ElkNode[] {
  return [graph, ...(graph.children ?? []).flatMap(withDescendants)];
}

function placeBox(box: Box, nodes: ReadonlyMap<string, ElkNode>, depth: number): readonly PlacedBox[] {
  const area = areaOf(nodes.get(box.id));
  const textArea = textAreaOf(nodes.get(`text of ${box.id}`)) ?? area;
  const own = { box, area, text: boxText(box), textArea, depth };
  return [own, ...box.children.flatMap((child) => placeBox(child, nodes, depth + 1))];
}

/** Adds the left and top padding, which the node does not include. */
function textAreaOf(node: ElkNode | undefined): Area | null {
  if (node === undefined) return null;
  const { x, y, width, height } = areaOf(node);
  return { x: x - PADDING, y: y - PADDING, width: width + PADDING, height: height + PADDING };
}

function areaOf(shape: Partial<Area> | undefined): Area {
  const { x = 0, y = 0, width = 0, height = 0 } = shape ?? {};
  return { x, y, width, height };
}

function pointsOf(edge: ElkExtendedEdge | undefined): readonly Point[] {
  const [section] = edge?.sections ?? [];
  if (section === undefined) return [];
  return [section.startPoint, ...(section.bendPoints ?? []), section.endPoint];
}

/** Shared by all charts, because creating an engine takes as long as a layout. */
let engine: Promise<ELK> | null = null;

/** Gives each node and edge its coordinates. */
export async function place(unplaced: ElkNode): Promise<ElkNode> {
  engine ??= newElk();
  return (await engine).layout(unplaced);
}

/** Loaded on demand, because it is large. The types of this CommonJS module have no default export. */
async function newElk(): Promise<ELK> {
  const { default: Elk } = (await import('elkjs/lib/elk.bundled.js')) as unknown as {
    readonly default: new () => ELK;
  };
  return new Elk();
}

/**
 * Selects the transitions that cite Figure 2 of the paper, for two diagrams of basic Raft. As in the paper,
 * a role has no substates.
 */

import { type Branch, type Chart, type ChartState, citationOf, lineage, triggerKey } from '../chart.ts';
import { citationIn } from '../emit/emit-branches.ts';
import { docOf } from '../spec-source.ts';
import {
  arrowOf,
  type Box,
  type BoxLine,
  boxOf,
  type Drawing,
  guardText,
  marks,
  merge,
} from './read-drawing.ts';

/** Short arrows, so that the diagram fits the screen of a laptop. */
const layoutOptions = {
  'elk.layered.spacing.nodeNodeBetweenLayers': '18',
  'elk.layered.spacing.edgeNodeBetweenLayers': '12',
};

const isTagged = (citation: string) => /\bFigure 2(?!\.?\d)/.test(citation);
const taggedIn = (chart: Chart) => chart.branches.filter((branch) => isTagged(citationIn(branch)));
const roleOf = (state: ChartState) => lineage(state).at(-2) ?? state;
const isArrow = ({ source, target = source }: Branch) => source.parent !== undefined && target !== source;

export function readFigure2(server: Chart): Drawing {
  const branches = taggedIn(server).map(betweenRoles);
  const shown = new Set(branches.flatMap(({ source, target }) => [source, target]));
  const roles = server.states.filter((state) => shown.has(state));
  const boxes = roles.map((role): Box => {
    const lines = branches.filter((branch) => branch.source === role && !isArrow(branch)).map(lineOf);
    return { ...boxOf(role), isInitial: false, lines: [...entryOf(server, role), ...lines], children: [] };
  });
  const children = server.children.map((child): Box => {
    const title = `leader, for each ${child.childOf?.one}`;
    const lines = taggedIn(child).map((branch) => lineOf({ ...branch, target: undefined }));
    return { ...boxOf(child.root), id: child.name, title, lines, isAtBottom: true };
  });
  const arrows = merge(branches.filter(isArrow).map(arrowOf));
  return { name: server.name, boxes: [...children, ...boxes], arrows, layoutOptions };
}

/** The lifecycle, as in the paper's Figure 4: the roles without their rules. */
export function readFigure4(server: Chart): Drawing {
  const figure2 = readFigure2(server);
  const roles = figure2.boxes.filter(({ isEverywhere }) => !isEverywhere);
  const shared = taggedIn(server)
    .map(betweenRoles)
    .filter(({ source, target }) => source === server.root && target !== undefined);
  // What all roles share becomes an arrow from each. Messages with the same guard share a label.
  const inherited = merge(shared.map(arrowOf)).flatMap(({ to, lines }) => {
    const short = lines.map((line) => ({ ...line, text: line.text.replace(/^(\w+, )+\w+/, 'RPC') }));
    return roles.filter(({ id }) => id !== to).map(({ id }) => ({ from: id, to, lines: short }));
  });
  const boxes = roles.map((role) => ({
    ...role,
    isInitial: role.id === server.root.initial?.path,
    lines: [],
  }));
  return { ...figure2, boxes, arrows: merge([...figure2.arrows, ...inherited]) };
}

/** A transition between substates does not re-enter its role, so it shows their entry actions instead. */
function betweenRoles(branch: Branch): Branch {
  const [source, target] = [roleOf(branch.source), branch.target && roleOf(branch.target)];
  if (source !== target || (source === branch.source && branch.reenter)) return { ...branch, source, target };
  return { ...branch, source, target: undefined, actions: branch.actions.concat(branch.target?.entry ?? []) };
}

function lineOf({ source, target, trigger, guard, actions }: Branch): BoxLine {
  const where = target === undefined ? '' : target === source ? '↻' : `→ ${target.path}`;
  const texts = [guardText(guard), `${actions.join(', ')} ${where}`.trim()].filter((text) => text !== '');
  const effects = texts.map((text) => ({ text, branches: [] }));
  return { mark: marks[trigger.kind], trigger: triggerKey(trigger), effects };
}

/** Entry actions belong to no transition, so their rules carry the citation. */
function entryOf({ states, rules }: Chart, role: ChartState): readonly BoxLine[] {
  const names = new Set(states.filter((state) => roleOf(state) === role).flatMap(({ entry }) => entry));
  const entry = [...names].flatMap((name) => rules.get(name) ?? []);
  const tagged = entry.filter(({ declaration }) => isTagged(citationOf(docOf(declaration))));
  const text = tagged.map(({ name }) => name).join(', ');
  return text === '' ? [] : [{ mark: 'entry', trigger: 'entry', effects: [{ text, branches: [] }] }];
}

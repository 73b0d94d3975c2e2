/** Draws any XState machine, with the same layout code as the generated diagrams. */

import { drawSvg } from '../../../generate/chart/draw-svg.ts';
import { layOut } from '../../../generate/chart/lay-out.ts';
import type { Arrow, Box, BoxLine, Drawing, Mark } from '../../../generate/chart/read-drawing.ts';
import type { StateOutline, TransitionOutline } from '../../protocol/machine-outline.ts';
import { lazy } from '../lazy-component.tsx';

/** 'RESERVE [isInStock]'. */
export const labelOf = ({ on, guard }: Pick<TransitionOutline, 'on' | 'guard'>) =>
  guard === '' ? on : `${on} [${guard}]`;

/** All transitions of the machine. Their indexes in this list are their numbers in the diagram. */
export const transitionsIn = ({ transitions, children }: StateOutline): readonly TransitionOutline[] => [
  ...transitions,
  ...children.flatMap(transitionsIn),
];

const pathsIn = ({ path, children }: StateOutline): readonly string[] => [path, ...children.flatMap(pathsIn)];

/** The ID of a state's box. The root state has an empty path, so it gets a fixed ID. */
const idOf = (path: string) => path || 'the machine';

const pictures = new WeakMap<StateOutline, () => string | null>();

/** The layout blocks the page, and its time grows faster than the chart. */
const MAX_ELEMENTS = 500;

/** An SVG, or a sentence that says why there is none. Null while the layout is being computed. */
export function pictureOf(machine: StateOutline): string | null {
  const draw = async () => {
    const targets = transitionsIn(machine).flatMap((transition) => ['', ...transition.targets.slice(1)]);
    if (pathsIn(machine).length + targets.length > MAX_ELEMENTS)
      return `This chart is not drawn, because it has more than ${MAX_ELEMENTS} states and transitions.`;
    const laidOut = await layOut(drawingOf(machine), true).catch(() => null);
    return laidOut === null
      ? 'This chart is not drawn, because its layout has failed.'
      : drawSvg(laidOut, false);
  };
  const picture = pictures.get(machine) ?? lazy(draw);
  pictures.set(machine, picture);
  return picture();
}

function drawingOf(machine: StateOutline): Drawing {
  const all = transitionsIn(machine);
  const paths = new Set(pathsIn(machine));
  const arrows: Arrow[] = [];
  const boxOf = (state: StateOutline): Box => {
    const { path, name, kind, entry, exit, invoked, transitions, isInitial } = state;
    const named = (mark: Mark, trigger: string, text: string): readonly BoxLine[] =>
      text === '' ? [] : [{ mark, trigger, effects: [{ text, branches: [] }] }];
    const own = transitions.flatMap((transition): readonly BoxLine[] => {
      const [mark, branches] = [markOf(transition), [all.indexOf(transition)]];
      const text = labelOf(transition);
      // A chart that was cut off lacks some targets.
      for (const target of transition.targets.filter((each) => paths.has(each)))
        arrows.push({ from: idOf(path), to: idOf(target), lines: [{ mark, text, branches }] });
      // Targetless transitions are listed inside the box.
      if (transition.targets.length > 0) return [];
      return [{ mark, trigger: text, effects: [{ text: transition.actions || 'ignored', branches }] }];
    });
    return {
      id: idOf(path),
      citation: '',
      isInitial,
      isFinal: kind === 'final',
      isEverywhere: false,
      // The usual statechart symbol for a history state.
      title: kind === 'history' ? 'H' : name,
      isParallel: kind === 'parallel',
      lines: [
        ...named('entry', 'runs', invoked.map((actor) => actor.name).join(', ')),
        ...named('entry', 'entry', entry),
        ...own,
        ...named('exit', 'exit', exit),
      ],
      children: state.children.map(boxOf),
    };
  };
  return { name: machine.name, boxes: [boxOf(machine)], arrows };
}

function markOf({ on }: TransitionOutline): Mark {
  if (on === 'always') return 'always';
  return on.startsWith('after ') ? 'timer' : 'event';
}

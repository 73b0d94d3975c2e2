/** Draws the machines as SVG diagrams, for the README and for readers of generated/. */

import { join } from 'node:path';
import type { Chart } from '../chart.ts';
import type { GeneratedFile } from '../printer.ts';
import { drawSvg } from './draw-svg.ts';
import { readFigure2, readFigure4 } from './figure-2.ts';
import { layOut } from './lay-out.ts';
import { readDrawing } from './read-drawing.ts';
import { placeOnce } from './stored-layouts.ts';

/** Returns one diagram per machine, named after the machine's id, and the paper's Figures 2 and 4. */
export function emitCharts(root: string, charts: readonly Chart[]): readonly Promise<GeneratedFile>[] {
  const drawings = new Map(charts.map((chart) => [`${chart.name}.svg`, readDrawing(chart)]));
  const server = charts.find(({ name }) => name === 'server');
  if (server !== undefined)
    drawings.set('figure-2.svg', readFigure2(server)).set('figure-4.svg', readFigure4(server));
  return [...drawings].map(async ([path, drawing]) => {
    const stored = join(root, '.cache/layouts', `${path}.txt`);
    return { path, text: drawSvg(await layOut(drawing, false, (graph) => placeOnce(stored, graph))) };
  });
}

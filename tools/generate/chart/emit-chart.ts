/** Draws the machines as SVG diagrams, for the README and for readers of generated/. */

import { isDeepStrictEqual } from 'node:util';
import type { Chart } from '../chart.ts';
import type { GeneratedFile } from '../printer.ts';
import { drawSvg } from './draw-svg.ts';
import { readFigure2, readFigure4 } from './figure-2.ts';
import { layOut } from './lay-out.ts';
import { type Drawing, readDrawing } from './read-drawing.ts';

/** By path, for a generator that keeps running. Layout is slow, and an edit changes few diagrams. */
const lastDrawn = new Map<string, { readonly drawing: Drawing; readonly text: string }>();

/** Returns one diagram per machine, named after the machine's id, and the paper's Figures 2 and 4. */
export async function emitCharts(charts: readonly Chart[]): Promise<readonly GeneratedFile[]> {
  const drawings = new Map(charts.map((chart) => [`${chart.name}.svg`, readDrawing(chart)]));
  const server = charts.find(({ name }) => name === 'server');
  if (server !== undefined)
    drawings.set('figure-2.svg', readFigure2(server)).set('figure-4.svg', readFigure4(server));
  return Promise.all(
    [...drawings].map(async ([path, drawing]) => {
      const last = lastDrawn.get(path);
      const text =
        last && isDeepStrictEqual(last.drawing, drawing) ? last.text : drawSvg(await layOut(drawing));
      lastDrawn.set(path, { drawing, text });
      return { path, text };
    }),
  );
}

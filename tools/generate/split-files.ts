/**
 * Splits generated files that are too long: the first functions stay in leader.ts, the next ones move to
 * leader-2.ts. Only the formatter knows how long a file is, so the code is printed again afterwards.
 */

import { posix } from 'node:path';
import type { Chart } from './chart.ts';
import { groupBy } from './emit/group-by.ts';
import { kebab } from './emit/names.ts';
import type { GeneratedFile } from './printer.ts';

/** `test/tidy` refuses longer files. */
const MAX_LINES = 600;

interface PrintedFunction {
  readonly name: string;
  /** Its length in lines, including the comment before it. */
  readonly lines: number;
}

/**
 * `files` must be formatted. Returns true if functions were moved; the caller must then print the charts
 * again.
 */
export function moveFunctions(charts: readonly Chart[], files: readonly GeneratedFile[]): boolean {
  let hasMoved = false;
  for (const chart of charts) {
    const own = files.filter(({ path }) => posix.dirname(path) === kebab(chart.name));
    for (const parts of groupBy(own, ({ path }) => baseName(path))) {
      const functions = parts.flatMap(({ text }) => functionsIn(text));
      const count = parts.length + 1;
      if (!parts.some(isLong) || functions.length < count) continue;
      const moved = distribute(functions, baseName(parts[0]?.path ?? ''), count);
      hasMoved ||= moved.some(([name, file]) => chart.movedTo.get(name) !== file);
      chart.movedTo = new Map([...chart.movedTo, ...moved]);
    }
  }
  return hasMoved;
}

const isLong = ({ text }: GeneratedFile) => text.split('\n').length - 1 > MAX_LINES;

/** 'leader' for 'server/leader-2.ts'. */
const baseName = (path: string) => posix.basename(path, '.ts').replace(/-\d+$/, '');

function functionsIn(text: string): readonly PrintedFunction[] {
  const lines = text.split('\n');
  let start = 0;
  return lines.flatMap((line, index) => {
    const [, name] = /^(?:export )?function (\w+)/.exec(line) ?? [];
    if (name === undefined) return [];
    const end = lines.indexOf('}', index);
    const found = { name, lines: end - (start === 0 ? index : start) };
    start = end;
    return [found];
  });
}

/** Assigns each function to a file, so that the files have about the same length. */
function distribute(functions: readonly PrintedFunction[], file: string, count: number) {
  const total = functions.reduce((sum, { lines }) => sum + lines, 0);
  let before = 0;
  return functions.map(({ name, lines }) => {
    const part = Math.floor(((before + lines / 2) / total) * count) + 1;
    before += lines;
    return [name, part === 1 ? file : `${file}-${part}`] as const;
  });
}

/** Computes the size of labels. There is no browser to measure them, so the font is monospaced. */

import { wrapAnsi } from 'fast-wrap-ansi';
import type { ArrowLine, Box, BranchNumbers, Effect } from './read-drawing.ts';

/** The width of one character at a font size of 11.5 px. Nearly every monospaced font is 0.6 em wide. */
export const CHARACTER_WIDTH = 6.95;
export const ROW_HEIGHT = 17;
export const TITLE_HEIGHT = 32;
export const MARK_WIDTH = 17;
export const PADDING = 14;
const COLUMN_GAP = 14;
const TITLE_CHARACTER_WIDTH = 8.6;
const EFFECT_CHARACTERS = 40;
const ARROW_CHARACTERS = 34;

/** A row of a box. Only the first row of a trigger's effects shows the trigger. */
export interface Row {
  readonly mark: ArrowLine['mark'] | null;
  readonly left: string;
  readonly right: string;
  readonly branches: BranchNumbers;
}

export interface BoxText {
  readonly rows: readonly Row[];
  /** The distance of the right column from the left edge of the box. */
  readonly columnX: number;
  readonly width: number;
  /** The height of the title and the rows together. */
  readonly height: number;
}

export function boxText(box: Box): BoxText {
  const rows = box.lines.flatMap(({ mark, trigger, effects }) =>
    effectRows(effects).map(
      ({ text: right, branches }, index): Row =>
        index === 0 ? { mark, left: trigger, right, branches } : { mark: null, left: '', right, branches },
    ),
  );
  const left = Math.max(0, ...rows.map((row) => row.left.length)) * CHARACTER_WIDTH;
  const right = Math.max(0, ...rows.map((row) => row.right.length)) * CHARACTER_WIDTH;
  const columnX = PADDING + MARK_WIDTH + left + COLUMN_GAP;
  const citation = box.citation === '' ? 0 : box.citation.length * CHARACTER_WIDTH + PADDING;
  const title = box.title.length * TITLE_CHARACTER_WIDTH + citation + 2 * PADDING;
  return {
    rows,
    columnX,
    width: Math.max(title, rows.length === 0 ? 0 : columnX + right + PADDING),
    height: TITLE_HEIGHT + rows.length * ROW_HEIGHT + (rows.length === 0 ? 0 : PADDING / 2),
  };
}

/** A row of an arrow. Only the first row has a symbol. */
export interface ArrowRow {
  readonly mark: ArrowLine['mark'] | null;
  readonly text: string;
  readonly isGuard: boolean;
  readonly branches: BranchNumbers;
}

export interface ArrowText {
  readonly rows: readonly ArrowRow[];
  readonly width: number;
  readonly height: number;
}

/**
 * Lays out the label of an arrow. A guard follows its triggers, on the next row if they do not fit on one.
 */
export function arrowText(lines: readonly ArrowLine[]): ArrowText {
  const rows = lines.flatMap(({ mark, text, branches }) => {
    const parts = fold(text, ARROW_CHARACTERS);
    const guard = parts.findIndex((part) => part.startsWith('['));
    return parts.map(
      (part, index): ArrowRow => ({
        mark: index === 0 ? mark : null,
        text: index > guard && guard !== -1 ? ` ${part}` : part,
        isGuard: guard !== -1 && index >= guard,
        branches,
      }),
    );
  });
  const longest = Math.max(...rows.map((row) => row.text.length));
  return { rows, width: MARK_WIDTH + longest * CHARACTER_WIDTH + 8, height: rows.length * ROW_HEIGHT + 4 };
}

/** Puts all branches of a trigger on one row if they fit. Otherwise each branch starts a new row. */
function effectRows(effects: readonly Effect[]): readonly Effect[] {
  const all = effects.map(({ text }) => text).join(' · ');
  if (all.length <= EFFECT_CHARACTERS)
    return [{ text: all, branches: effects.flatMap(({ branches }) => branches) }];
  return effects.flatMap(({ text, branches }) =>
    fold(text, EFFECT_CHARACTERS).map((row) => ({ text: row, branches })),
  );
}

/** Breaks at spaces, before or after a guard rather than within it. */
function fold(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text];
  const guard = text.indexOf('[');
  if (guard > 0) return [...fold(text.slice(0, guard - 1), width), ...fold(text.slice(guard), width)];
  const end = text.indexOf('] ') + 1;
  if (end > 0) return [...fold(text.slice(0, end), width), ...fold(text.slice(end + 1), width)];
  return wrapAnsi(text, width).split('\n');
}

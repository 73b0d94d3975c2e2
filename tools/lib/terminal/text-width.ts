/** Measures, truncates and pads text by terminal columns. A character may take two columns, or none. */

import truncatedWidth from 'fast-string-truncated-width';

/** The number of columns that the text takes. */
export const widthOf = (text: string): number => truncatedWidth(text).width;

/** Truncates a line that is too wide, and ends it with an ellipsis. */
export function cut(line: string, width: number): string {
  return widthOf(line) <= width ? line : `${beginningOf(line, Math.max(width - 1, 0))}…`;
}

/** The longest prefix that fits. The `index` of the library is too large after box-drawing characters. */
export function beginningOf(text: string, width: number): string {
  if (widthOf(text) <= width) return text;
  let [columns, end] = [0, 0];
  for (const { segment } of segmenter.segment(text)) {
    columns += widthOf(segment);
    if (columns > width) break;
    end += segment.length;
  }
  return text.slice(0, end);
}

/** Pads the text with spaces on the right, or on the left if `alignsRight`. */
export function padded(text: string, width: number, alignsRight = false): string {
  const blanks = ' '.repeat(Math.max(width - widthOf(text), 0));
  return alignsRight ? `${blanks}${text}` : `${text}${blanks}`;
}

const segmenter = new Intl.Segmenter();

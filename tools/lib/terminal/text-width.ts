/** Measures, truncates and pads text by terminal columns. A character may take two columns, or none. */

import truncatedWidth from 'fast-string-truncated-width';

/** The number of columns that the text takes. */
export const widthOf = (text: string): number => truncatedWidth(text).width;

/** Truncates a line that is too wide, and ends it with an ellipsis. */
export function cut(line: string, width: number): string {
  if (line.length <= width && isNarrow(line)) return line;
  return widthOf(line) <= width ? line : `${beginningOf(line, Math.max(width - 1, 0))}…`;
}

/** The longest prefix that fits. The `index` of the library is too large after box-drawing characters. */
export function beginningOf(text: string, width: number): string {
  // The next character is checked, too, because it may be an accent that belongs to the last one.
  if (isNarrow(text.slice(0, width + 1))) return text.slice(0, width);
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

/** True if every character takes one column. Most lines are like this, and need no slow measurement. */
const isNarrow = (text: string) =>
  /^[ -~\u00a1-\u00ac\u00ae-\u02ff\u2190-\u2193\u2500-\u25cf…⇒✕]*$/.test(text);

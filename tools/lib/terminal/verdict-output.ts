/** The output of `judge` and `validate-trace`. */

import { visibleText } from '../../../runtime/base/visible-text.ts';

const PROGRESS_INTERVAL_MS = 2000;

/** Each method prints one line. */
export interface VerdictOutput {
  printVerdict(line: string): void;
  printProgress(line: string): void;
}

/** Escapes control characters, because names in a file may contain them. */
export function withEscapes(output: VerdictOutput): VerdictOutput {
  return {
    printVerdict: (line) => output.printVerdict(visibleText(line)),
    printProgress: (line) => output.printProgress(visibleText(line)),
  };
}

/** Returns a function that prints a line of progress every two seconds, however often it is called. */
export function progressPrinter(
  output: Pick<VerdictOutput, 'printProgress'>,
): (buildLine: () => string) => void {
  let nextMs = performance.now() + PROGRESS_INTERVAL_MS;
  return (buildLine) => {
    if (performance.now() < nextMs) return;
    nextMs = performance.now() + PROGRESS_INTERVAL_MS;
    output.printProgress(buildLine());
  };
}

/** Reports the errors of the TypeScript compiler in its own words, with file, line and column. */

import type { Refusals } from '../refusal.ts';
import { ts } from '../spec-source.ts';
import type { TypeProblem } from '../type-check.ts';
import { refuseGlobal } from './impure-code.ts';
import { positionAt } from './spec-sources.ts';

/** Reports only the first syntax error of the file, because the later ones usually follow from it. */
export function refuseSyntaxError(path: string, text: string, refusals: Refusals): void {
  const parsed = ts.createSourceFile('text.ts', text, ts.ScriptTarget.ES2023);
  const [first] = (parsed as unknown as { readonly parseDiagnostics: ts.Diagnostic[] }).parseDiagnostics;
  if (first === undefined) return;
  const { location, column } = positionAt(path, text, first.start ?? 0);
  const message = ts.flattenDiagnosticMessageText(first.messageText, ' ');
  refusals.add(location, `Syntax error: ${message}`, '', { column, rank: 'cause' });
}

/** The compiler's codes for a name, member or module that is missing, declared twice, or only a type. */
const NAME_ERRORS = new Set([
  1117, 1361, 2300, 2304, 2305, 2307, 2323, 2339, 2451, 2459, 2503, 2551, 2552, 2580, 2584, 2591, 2614, 2693,
  2724, 2835, 18004,
]);

export const isNameError = ({ code }: TypeProblem) => NAME_ERRORS.has(code);

/** Reports at most one error per line, and identical messages only once, with a list of their locations. */
export function refuseTypeErrors(errors: readonly TypeProblem[], refusals: Refusals): void {
  for (const { path, line, column, lines } of errors) {
    const location = `${path}:${line}`;
    if (refusals.all.some((other) => other.location === location)) continue;
    // The first line of a message is the summary, and the last one the root cause.
    const message = abbreviated(lines.length > 1 ? `${lines[0]} ${lines.at(-1)}` : lines.join());
    // For a global such as `console`, the compiler suggests adding a `lib`. Replace that advice, because
    // spec/ must not use such globals at all.
    const [, name = ''] = /^Cannot find name '(\w+)'/.exec(message) ?? [];
    const { problem, fix } = refuseGlobal(name) ?? { problem: message, fix: '' };
    refusals.add(location, problem, fix, { column, topic: problem });
  }
}

/** Shortens long types in a compiler message. XState's types and object literal types can fill many lines. */
function abbreviated(message: string): string {
  return message.replace(/\{[^{}]{60,}\}/g, '{ … }').replace(/'[^']{120,}'/g, "'…'");
}

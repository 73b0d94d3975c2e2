/**
 * Finds code that makes the protocol depend on anything but its state and its events: packages, other
 * folders, clocks and randomness.
 */

import { posix } from 'node:path';
import type { Refusal } from '../refusal.ts';
import type { Sources } from './spec-sources.ts';
import { positionAt } from './spec-sources.ts';

const reason = 'A rule depends only on the state and the event, so that equal inputs give equal results.';
const forValue = 'Let the runtime choose the value, and take it from a field of an event.';
const forTime = 'Take the time from a field of an event, or use a timer of the chart (`after`).';
const forTimer = 'Use a timer of the chart (`after`).';
const forWork = 'Request an effect, and let the runtime do it.';
const forOutput = 'Delete it. `npm run inspect -- --watch` shows the changes and effects of each step.';

/** Impure constructs that TypeScript accepts. */
const refused: readonly { readonly pattern: RegExp; readonly problem: string; readonly fix: string }[] = [
  {
    pattern: /(?<![\w$.])Math\s*\.\s*random\b/g,
    problem: `Math.random() is not allowed in spec/. ${reason}`,
    fix: forValue,
  },
  {
    pattern: /(?<![\w$.])Date(?=\s*[.(])/g,
    problem: `Date is not allowed in spec/. ${reason}`,
    fix: forTime,
  },
  {
    pattern: /(?<![\w$.])(?:async|await)\b/g,
    problem: 'A rule must be synchronous: a server handles one event at a time.',
    fix: 'Request an effect, and handle its result as an event.',
  },
  {
    pattern: /(?<![\w$.])throw\b/g,
    problem: 'A rule must not throw: the server would stop in the middle of a step.',
    fix: 'Handle this case in the chart with a guard, or stop the server with an effect.',
  },
];

/**
 * Platform globals, each with the fix to suggest. The spec is compiled without their declarations, so the
 * compiler reports any use as an unknown name.
 */
const globals: Readonly<Record<string, string>> = {
  console: forOutput,
  performance: forTime,
  setTimeout: forTimer,
  setInterval: forTimer,
  setImmediate: forTimer,
  crypto: forValue,
  process: forWork,
  Buffer: 'Use Uint8Array.',
  fetch: forWork,
  require: forWork,
};

/** The refusal for a platform global such as `console`; null for other names. */
export function refuseGlobal(name: string): Pick<Refusal, 'problem' | 'fix'> | null {
  const fix = Object.hasOwn(globals, name) ? globals[name] : undefined;
  return fix === undefined ? null : { problem: `${name} is not available in spec/. ${reason}`, fix };
}

/** Finds code that is nondeterministic, asynchronous, or throws. */
export function impureWords(
  code: string,
): readonly (Pick<Refusal, 'problem' | 'fix'> & { readonly at: number })[] {
  const text = withoutStrings(withoutComments(code));
  return refused.flatMap(({ pattern, problem, fix }) =>
    [...text.matchAll(pattern)].map(({ index }) => ({ at: index, problem, fix })),
  );
}

export function impureCode(sources: Sources): readonly Refusal[] {
  // No server runs the model, which refuses an action by throwing.
  return [...sources]
    .filter(([path]) => !path.startsWith('spec/proof/'))
    .flatMap(([path, text]) => {
      const code = withoutComments(text);
      // Skip spec/machines, because its XState adapters are allowed to throw.
      const words = path.startsWith('spec/machines/') ? [] : impureWords(text);
      const names = words.map(({ at, problem, fix }) => ({ ...positionAt(path, text, at), problem, fix }));
      const imports = [...code.matchAll(/^(?:import|export)\s(?:[\w$*{},\s]+\sfrom\s)?'([^']+)'/gm)].flatMap(
        ({ 1: target = '', index }) => {
          const refused = refuseImport(path, target);
          return refused === null ? [] : [{ ...positionAt(path, text, index), ...refused }];
        },
      );
      return [...imports, ...names];
    });
}

/**
 * Enforces the import rules of spec/: only spec/machines may import a package, and only XState; no file may
 * import from outside spec/; and files outside spec/machines may not import from it.
 */
function refuseImport(path: string, target: string): Pick<Refusal, 'problem' | 'fix'> | null {
  const isMachine = path.startsWith('spec/machines/');
  if (!target.startsWith('.')) {
    if (isMachine && target.split('/')[0] === 'xstate') return null;
    const used = isMachine ? 'no package but xstate' : 'no packages';
    return {
      problem: `This file imports '${target}', but it may use ${used}.`,
      fix: `${forWork} Or write it in spec/.`,
    };
  }
  const file = posix.join(posix.dirname(path), target);
  if (!file.startsWith('spec/'))
    return {
      problem: `This file imports '${target}', which is outside spec/.`,
      fix: 'Move the declaration to spec/, or take the value from an event.',
    };
  if (isMachine || !file.startsWith('spec/machines/')) return null;
  return {
    problem: `This file imports '${target}', but only charts may use charts.`,
    fix: 'Move the declaration out of spec/machines/.',
  };
}

const blank = (found: string) => found.replace(/[^\n]/g, ' ');

/** Replaces comments with spaces, so that offsets stay the same. */
function withoutComments(text: string): string {
  return text.replace(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$/gm, blank);
}

function withoutStrings(code: string): string {
  return code.replace(/'(?:[^'\\\n]|\\.)*'|"(?:[^"\\\n]|\\.)*"/g, blank);
}

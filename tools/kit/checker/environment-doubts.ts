/** Finds what an actor expects from its application, and does not get from the system. */

import { ts } from 'ts-morph';
import type { AnyStateMachine } from 'xstate';
import { inputOf } from './actor-input.ts';
import type { InputDoubt } from './input-bounds.ts';
import { quote } from './source/parsed-project.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import type { System } from './system.ts';

export const doubtsAboutEnvironment = (
  given: System,
  actor: string,
  analysis: SystemAnalysis,
): readonly InputDoubt[] => [...doubtsAboutBrowser(analysis), ...doubtsAboutInput(given, actor, analysis)];

function doubtsAboutBrowser({ browserReads }: SystemAnalysis): readonly InputDoubt[] {
  return [...browserReads]
    .filter(([name]) => !(name in globalThis))
    .map(([name, node]) => ({
      problem: `${quote(node)} asks for a browser, so only its outcome in Node.js was checked.`,
      fix:
        'Pass the value in an event or in `input`. Or fix it for this check, in system.ts: ' +
        `Object.assign(globalThis, { ${name}: { … } }), or { ${name}: undefined } for no browser.`,
    }));
}

/** A machine often starts without its input, and then compares with `undefined` wherever it uses it. */
function doubtsAboutInput(given: System, actor: string, analysis: SystemAnalysis): readonly InputDoubt[] {
  const input = inputOf(given, actor);
  const type = analysis.source.typeOf(actor, given.actors[actor] as AnyStateMachine, 'input');
  const missing = (typeof input === 'object' && type !== null ? type.getProperties() : [])
    .filter(({ name, flags }) => !(flags & ts.SymbolFlags.Optional || name in input))
    .filter(({ name }) => analysis.useOf([name]).isRelevant)
    .map(({ name }) => `${name}: …`);
  const problem = `The input of '${actor}' lacks fields that its type requires.`;
  return missing.length > 0 ? [{ problem, fix: `Add input: { ${actor}: { ${missing.join(', ')} } }` }] : [];
}

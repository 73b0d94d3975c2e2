/** Finds what an actor expects from its application, and does not get from the system. */

import { ts } from 'ts-morph';
import type { AnyStateMachine } from 'xstate';
import { inputOf } from './actor-input.ts';
import type { Doubt } from './input-bounds.ts';
import { sourceOfKey } from './plain-data.ts';
import { quote } from './source/parsed-project.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import type { System } from './system.ts';

/** `isRelevant` is false if no branch and no property seems to depend on what is missing. */
type Lack = Doubt & { readonly isRelevant: boolean };

export const doubtsAboutEnvironment = (
  given: System,
  actor: string,
  analysis: SystemAnalysis,
): readonly Lack[] => [...doubtsAboutBrowser(analysis), ...doubtsAboutInput(given, actor, analysis)];

function doubtsAboutBrowser({ browserReads }: SystemAnalysis): readonly Lack[] {
  return [...browserReads]
    .filter(([name]) => !(name in globalThis))
    .map(([name, node]) => ({
      isRelevant: true,
      problem: `${quote(node)} asks for a browser, so only its outcome in Node.js was checked.`,
      fix:
        'Pass the value in an event or in `input`. Or fix it for this check, in system.ts: ' +
        `Object.assign(globalThis, { ${name}: { … } }), or { ${name}: undefined } for no browser.`,
    }));
}

/** A machine often starts without its input, and then compares with `undefined` wherever it uses it. */
function doubtsAboutInput(given: System, actor: string, analysis: SystemAnalysis): readonly Lack[] {
  const input = inputOf(given, actor);
  const type = analysis.source.typeOf(actor, given.actors[actor] as AnyStateMachine, 'input');
  const missing = (typeof input === 'object' && type !== null ? type.getProperties() : [])
    .filter(({ name, flags }) => !(flags & ts.SymbolFlags.Optional || name in input))
    .map(({ name }) => name);
  if (missing.length === 0) return [];
  return [
    {
      isRelevant: missing.some((name) => analysis.useOf([name]).isRelevant),
      problem: `The input of '${actor}' lacks fields that its type requires.`,
      fix: `Add input: { ${sourceOfKey(actor)}: { ${missing.map((name) => `${name}: …`).join(', ')} } }`,
    },
  ];
}

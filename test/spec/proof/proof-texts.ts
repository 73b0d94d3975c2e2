/** The files of the proof, edits of them, and the command that proves them. */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { type Expression, parseSync, Visitor } from 'oxc-parser';
import { readTexts, type Texts } from '../../../tools/verification/prove/theory.ts';

export const root = join(import.meta.dirname, '../../..');
export const texts = readTexts(root);

export function edited(file: keyof Texts, from: string | RegExp, to: string): Texts {
  const text = texts[file].replace(from, to);
  if (text === texts[file]) throw new Error(`spec/proof/${file}.ts no longer contains ${from}.`);
  return { ...texts, [file]: text };
}

export function runProve(cwd: string, ...flags: string[]) {
  const command = ['--import', 'tsx', 'tools/verification/prove/main.ts', ...flags];
  return spawnSync(process.execPath, command, { cwd, encoding: 'utf8' });
}

/** Every `need` of the model, in order, found without the translator. */
export function needs() {
  const found: { action: string; reason: string; condition: Expression }[] = [];
  let action = '';
  new Visitor({
    Property({ key }) {
      if (key.type === 'Identifier') action = key.name;
    },
    CallExpression({ callee, arguments: [reason, condition] }) {
      if (callee.type === 'Identifier' && callee.name === 'need' && reason?.type === 'Literal')
        found.push({ action, reason: String(reason.value), condition: condition as Expression });
    },
  }).visit(parseSync('model.ts', texts.model, { preserveParens: false }).program);
  return found;
}

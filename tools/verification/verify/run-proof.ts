/** Runs `npm run prove` for `verify`, unless the same files have been proved before. */

import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type Outcome, stepRunner } from '../../check/run-steps.ts';
import { isSourceFile } from '../../lib/source-file.ts';
import { proof } from './steps.ts';

export type ProofOutcome = Pick<Outcome, 'isPassed' | 'output'>;

export async function runProof(root: string, signal?: AbortSignal): Promise<ProofOutcome> {
  const path = cachePath(root);
  if (existsSync(path)) return { isPassed: true, output: readFileSync(path, 'utf8') };
  const { isPassed, output: all } = await stepRunner(root, signal)(proof);
  // The report follows the lines of progress.
  const output = all.slice(Math.max(0, all.search(/^(NOT )?PROVED/m))).trimEnd();
  // After an edit during the proof, it is unknown which version was proved.
  if (isPassed && path === cachePath(root)) {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, output);
  }
  return { isPassed, output };
}

function cachePath(root: string): string {
  const hash = createHash('sha256');
  for (const folder of ['spec/proof', 'tools/verification/prove'])
    for (const name of readdirSync(join(root, folder)).filter(isSourceFile).sort())
      hash.update(`\0${name}\0`).update(readFileSync(join(root, folder, name)));
  return join(root, `.cache/proved/${hash.digest('hex')}.txt`);
}

/** Compiles an edited specification and checks it. */

import { stepRunner } from '../../check/run-steps.ts';
import type { VerifyOptions, VerifyResult } from './judge-edit.ts';
import { type ProofOutcome, runProof } from './run-proof.ts';
import { generate } from './steps.ts';

export async function verify(options: VerifyOptions): Promise<VerifyResult> {
  // The proof takes the core that the generator leaves idle. A counterexample does not wait for it.
  const needless = new AbortController();
  const proof = runProof(options.root, needless.signal).catch((cause) => ({
    isPassed: false,
    output: `${cause}`,
  }));
  return compileAndJudge(options, proof).finally(() => needless.abort());
}

async function compileAndJudge(options: VerifyOptions, proof: Promise<ProofOutcome>): Promise<VerifyResult> {
  const { root, print, printProgress } = options;
  printProgress('compiling the specification');
  // The parser for the probes takes a moment to load, and this process is idle meanwhile.
  const [generated] = await Promise.all([stepRunner(root)(generate), import('../bugs/syntax.ts')]);
  if (generated.isPassed === false) {
    print(`The specification has errors.\n\n${generated.output.trim()}`);
    return { verdict: 'invalid' };
  }
  // Imported late, because it loads the code that was just generated.
  const { judgeEdit } = await import('./judge-edit.ts');
  return judgeEdit(options, proof);
}

/** The tools that depend on the cluster versions of the spec. Tests load this file with an edited spec. */

export { generatedCore } from '../../../../runtime/raft/server-core.ts';
export { Run } from '../../../../tools/verification/search/cluster-run.ts';
export { repeatActions } from '../../../../tools/verification/search/finding.ts';
export { LemmaChecker } from '../../../../tools/verification/search/lemma-checker.ts';
export { recordRun } from '../../../../tools/verification/search/record-run.ts';
export { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
export { firstFailure } from '../simulate/first-failure.ts';

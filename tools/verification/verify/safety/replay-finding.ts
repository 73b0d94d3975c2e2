/** This module is bundled with the spec from before the edit, to tell whether the edit is to blame. */

import { generatedCore } from '../../../../runtime/raft/server-core.ts';
import { type Finding, repeat } from '../../search/finding.ts';
import { type ModelFinding, replayModel } from '../../search/models.ts';
import { RunEffects } from '../../search/run-effects.ts';

export { replayModel };

/** Halts and exceptions have one id for all causes, so what was seen must be the same, too. */
export function failsAlike(finding: Finding | ModelFinding): boolean {
  const context = { core: generatedCore, effects: new RunEffects() };
  const found = (finding.kind === 'model' ? replayModel(finding) : repeat(finding, context))?.violation;
  return found?.id === finding.violation.id && found.seen === finding.violation.seen;
}

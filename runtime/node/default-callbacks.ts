/** What a node or host does without `onFailure` or `onProblem`: it must not stop or diverge silently. */

import type { NodeStoppedError } from '../raft/errors.ts';

export function warnOfFailure({ message }: NodeStoppedError): void {
  warn(message, 'onFailure');
}

/** Ignores the problems that do not put a replica at risk, such as a peer that is down. */
export function warnOfProblem({ kind, detail }: { readonly kind: string; readonly detail: string }): void {
  if (kind === 'replicasDiverged' || kind === 'damagedPart') warn(detail, 'onProblem');
}

function warn(message: string, option: string): void {
  process.emitWarning(message, {
    type: 'RaftchartWarning',
    detail: `To handle this, pass the option ${option}.`,
  });
}

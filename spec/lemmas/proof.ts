/** The guarantees, each after those that it assumes. README.md has the outline of the argument. */

import { durability } from './durability.ts';
import { electionSafety } from './election-safety.ts';
import { forcedClusters } from './forced-cluster.ts';
import { largeClusters } from './large-clusters.ts';
import { leaderCompleteness } from './leader-completeness.ts';
import { exclusiveLeases } from './leases.ts';
import type { Guarantee, Lemma } from './lemma.ts';
import { lockSafety } from './locks.ts';
import { logMatching } from './log-matching.ts';
import { lostDisks } from './lost-disks.ts';
import { membership } from './membership.ts';
import { quiescence } from './quiescence.ts';
import { linearizableReads } from './reads.ts';
import { trueResponses } from './responses.ts';
import { stateMachineSafety } from './state-machine-safety.ts';

export const guarantees: readonly Guarantee[] = [
  durability,
  electionSafety,
  logMatching,
  leaderCompleteness,
  stateMachineSafety,
  membership,
  exclusiveLeases,
  linearizableReads,
  trueResponses,
  quiescence,
  lockSafety,
  lostDisks,
  forcedClusters,
  largeClusters,
];

export const lemmas: readonly Lemma[] = guarantees.flatMap((guarantee) => guarantee.lemmas);

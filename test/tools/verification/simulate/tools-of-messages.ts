/**
 * The tools that meet new messages and events. new-messages.system.test.ts bundles them with an edited
 * protocol.
 */

import { sampleMessages } from '../../../../tools/lib/chart/sample-messages.ts';
import { server } from '../../../../tools/paths/machines.ts';
import { newEventGraphs } from '../../../../tools/paths/server/graphs.ts';
import { Survey } from '../../../../tools/paths/survey.ts';
import { ClusterCheck } from '../../../../tools/trace/cluster-check.ts';
import { describeEvent } from '../../../../tools/trace/drawing/traced-event.ts';
import { TraceValidator } from '../../../../tools/trace/trace-validator.ts';
import { fuzzTarget } from '../../../../tools/verification/fuzz/fuzz-target.ts';
import { targets } from '../../../../tools/verification/fuzz/targets/peer-messages.ts';
import { drawPlan } from '../../../../tools/verification/simulate/plan.ts';
import { simulate } from '../../../../tools/verification/simulate/simulation.ts';

export const tools = {
  sampleMessages,
  fuzzTarget,
  targets,
  drawPlan,
  simulate,
  newEventGraphs,
  server,
  Survey,
  ClusterCheck,
  describeEvent,
  TraceValidator,
};

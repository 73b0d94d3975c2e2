import { expect, test } from 'vitest';
import { server } from '../../../../tools/paths/machines.ts';
import { otherClusters } from '../../../../tools/paths/server/graphs.ts';
import { Survey } from '../../../../tools/paths/survey.ts';
import { byTier } from '../../../setup/tier.ts';

/** The second has four servers, of which a half is no majority. */
const graphs = byTier({ system: otherClusters.slice(1, 2), long: otherClusters });

test.each(graphs)('generated code and chart agree on every edge: $name', (graph) => {
  const survey = new Survey({ ...server, graphs: [graph], fallbacks: [] });

  for (const model of survey.models()) model.getShortestPaths();

  expect(survey.difference).toBeNull();
  expect(survey.edgeCounts.get(graph.name)).toBeGreaterThan(18_000);
});

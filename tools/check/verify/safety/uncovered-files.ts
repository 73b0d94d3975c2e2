/** The files of spec/ that no lemma covers. Their tests are the only evidence for an edit of them. */

const serverPaths = 'test/model/server/random-walks.test.ts';
const childChart = ['test/model/child-chart.test.ts', serverPaths];

export const testsOfUncoveredFiles: ReadonlyMap<string, readonly string[]> = new Map([
  // The search encodes and decodes nothing.
  ['spec/log-record.ts', ['test/storage/log-record.test.ts', 'test/transport/frames.test.ts']],
  [
    'spec/rules/well-formed-messages.ts',
    ['test/paper/well-formed-messages.test.ts', 'test/paper/well-formed-snapshots.test.ts'],
  ],
  // The search has no wall clocks.
  ['spec/rules/clocks.ts', ['test/paper/clocks.test.ts', 'test/machines/cluster-time.test.ts']],
  // Only XState runs these, and the search runs the generated code. The tests compare the two.
  ['spec/machines/child-chart.ts', childChart],
  ['spec/machines/lift.ts', [serverPaths]],
  ['spec/machines/role-path.ts', childChart],
  ['spec/machines/lift-child-rules.ts', childChart],
  ['spec/machines/lift-plain-rules.ts', ['test/groups/migration-chart.test.ts', 'test/model/paths.test.ts']],
]);

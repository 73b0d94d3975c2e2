/// <reference types="node" preserve="true" />
/** raftchart/testing: a cluster in memory, for the tests of programs. See docs/library/testing.md. */

export {
  type MemberOptions,
  type TestCluster,
  type TestClusterOptions,
  testCluster,
} from '../node/testing/test-cluster.ts';

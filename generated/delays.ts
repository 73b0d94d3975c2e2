// Generated from the machines in spec/machines by tools/generate.
// Do not edit: change the source and run `npm run generate`.

/** The lengths of all timers, as setup() declares them: by machine, and then in the order of the chart. */
export const delays = {
  admission: {},
  followerProgress: { probeRetry: 3, snapshotPatience: 10 },
  lockRequest: { leaderTimeout: 1 },
  migration: {},
  server: { electionTimeout: 10, minimumElectionTimeout: 5, heartbeatInterval: 1 },
} as const;

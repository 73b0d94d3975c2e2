/** The named bugs that the search cannot detect, by id, each with the reason. */

const disturbs =
  'It only causes needless elections. The search checks whether the cluster recovers, not when.';
const needsFault =
  'The cluster stalls only while a link or a disk fails. The liveness check has no such faults.';

export const hiddenBugs: ReadonlyMap<string, string> = new Map([
  ['B11b', 'The runs do not reach it: a leader sends TimeoutNow only to a voter that has its whole log.'],
  ['B15a', disturbs],
  ['B17a', disturbs],
  ['B18', 'The transfer does not complete, but the old leader keeps leading.'],
  ['B20', 'The search chooses which timer fires first, and ignores durations.'],
  ['B23b', disturbs],
  ['B24a', 'Clients are sent to a leader that does not respond. The search has no such clients.'],
  ['B26', needsFault],
  ['B29', needsFault],
  ['B31', disturbs],
  ['B56', 'Joint consensus keeps such changes safe. Only a rule of the thesis is violated.'],
  ['B71a', 'Commits only wait until the new voter has caught up.'],
  ['B71b', 'The learner also responds to heartbeats, so its promotion is only delayed.'],
  ['B81', disturbs],
]);

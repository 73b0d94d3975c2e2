/**
 * The titles of the guided tours, in the order of the paper. They duplicate the titles in the scenario files,
 * so that the menu can be shown without loading those.
 */
export const tourTitles: Readonly<Record<string, string>> = {
  'normal-election': 'Electing a leader',
  'split-vote': 'Two candidates split the vote',
  'leader-crash': 'The leader is killed, and returns',
  'leader-in-minority': 'The leader keeps only a minority',
  'leader-in-majority': 'The leader keeps the majority',
  replication: 'A value is replicated and committed',
  'lagging-follower': 'A follower catches up',
  'figure-7': 'Repairing logs that differ (Figure 7)',
  'figure-8': 'Copies are not enough (Figure 8)',
  'pre-vote': 'Asking before an election: pre-vote',
  'joint-leader-crash': 'Joint consensus: new members (§6)',
  'snapshot-longer-log': 'A snapshot replaces a wrong log',
  'deposed-read': 'A replaced leader answers no read',
};

/** The file names of the guided tours. The menu lists the other scenarios after them, alphabetically. */
export const guidedTours: readonly string[] = Object.keys(tourTitles);

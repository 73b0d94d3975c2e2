/** Bounds that have proved useful. */

import { type Bounds, changeKinds } from './bounds.ts';
import { unlimited } from './engine/spending.ts';

export interface Preset {
  readonly bounds: Bounds;
  /**
   * Disables the pruning of dead messages, for presets with so many local states that it would take more time
   * than it saves.
   */
  readonly keepsDead?: true;
  /** The purpose of the preset. */
  readonly why: string;
}

export const faultFree: Bounds = {
  servers: 3,
  voters: 3,
  kinds: changeKinds,
  pieces: 1,
  kept: 0,
  term: 2,
  log: 2,
  batch: 16,
  disks: [],
  priorities: [],
  requests: 2,
  elections: unlimited,
  timeouts: 0,
  heartbeats: 0,
  drops: 0,
  duplicates: 0,
  restarts: 0,
  slowWrites: 0,
  slowApplies: 0,
  changes: 0,
  compactions: 0,
  transfers: 0,
  reads: 0,
  retries: 0,
  newEvents: 0,
};

export const presets = {
  quick: {
    bounds: { ...faultFree, requests: 0, log: 1 },
    why: 'all elections of two terms; takes seconds, for use after every edit',
  },
  'raft.tla': {
    bounds: faultFree,
    why: "the bounds of TLC's run of raft.tla: no faults except message reordering",
  },
  'raft.tla-faults': {
    bounds: { ...faultFree, requests: 1, duplicates: 1, restarts: 1 },
    why: 'the same with a duplicate and a restart; messages may be lost in every preset',
  },
  two: {
    bounds: {
      ...faultFree,
      servers: 2,
      voters: 2,
      requests: 1,
      heartbeats: 1,
      duplicates: 1,
      restarts: 1,
      slowWrites: 1,
    },
    why: 'an even cluster size, with a slow write, a crash and a duplicate',
  },
  four: {
    bounds: { ...faultFree, servers: 4, voters: 4, term: 1, requests: 1, duplicates: 1 },
    why: 'split brain between two halves, and duplicated votes',
  },
  'pre-vote': {
    bounds: { ...faultFree, elections: 0, timeouts: 3, requests: 0 },
    why: 'elections as in production: on timeouts, with pre-vote',
  },
  disk: {
    bounds: { ...faultFree, term: 1, requests: 1, restarts: 1, slowWrites: unlimited },
    why: 'every write is slow, and a crash loses unsynced data',
  },
  'slow-machine': {
    bounds: {
      ...faultFree,
      servers: 2,
      voters: 2,
      requests: 2,
      elections: 2,
      compactions: 1,
      reads: 1,
      slowApplies: unlimited,
    },
    why: 'a slow state machine, during leader changes, snapshots and reads',
  },
  'late-notice': {
    bounds: { ...faultFree, log: 0, requests: 0, elections: 2, slowWrites: 2, restarts: 1 },
    why: 'a write completes after its entries have been replaced',
  },
  lagging: {
    bounds: {
      ...faultFree,
      term: 3,
      log: 3,
      requests: 0,
      elections: 1,
      heartbeats: 1,
      retries: 1,
      duplicates: 1,
      batch: 1,
      disks: [[1, 1], [2]],
    },
    why: 'a follower with a divergent log; duplicated and late rejections',
  },
  'figure-8': {
    bounds: { ...faultFree, term: 4, log: 0, requests: 0, elections: 2, batch: 1, disks: [[1, 1], [2]] },
    why: 'old entries on a majority that can still be overwritten, from about Figure 8 (b)',
  },
  replacement: {
    bounds: {
      ...faultFree,
      servers: 2,
      voters: 1,
      kinds: ['replace', 'addVoter'],
      log: 0,
      requests: 0,
      elections: 3,
      changes: 1,
      restarts: 1,
      slowWrites: 1,
    },
    why: 'a server joins or replaces another, and a crash loses unsynced data',
  },
  newcomer: {
    bounds: {
      ...faultFree,
      servers: 2,
      voters: 1,
      kinds: ['addLearner'],
      pieces: 3,
      term: 1,
      requests: 1,
      elections: 1,
      changes: 1,
      compactions: 2,
      duplicates: 1,
      restarts: 1,
    },
    why: 'a learner receives snapshot chunks twice, late, or after a crash',
  },
  read: {
    bounds: { ...faultFree, log: 0, requests: 0, elections: 2, heartbeats: 1, reads: 1 },
    why: 'a read at a leader that may have been replaced',
  },
  transfer: {
    bounds: { ...faultFree, log: 0, requests: 0, elections: 1, transfers: 1, timeouts: 1, duplicates: 1 },
    why: 'a leadership transfer that races with the loss of leadership',
  },
  preferred: {
    bounds: {
      ...faultFree,
      servers: 2,
      voters: 2,
      term: 3,
      log: 0,
      requests: 0,
      elections: 1,
      timeouts: 2,
      duplicates: 1,
      priorities: [0, 1],
    },
    why: 'an automatic transfer to the server with the higher priority',
  },
  membership: {
    bounds: { ...faultFree, servers: 4, log: 0, requests: 0, elections: 2, changes: 2 },
    keepsDead: true,
    why: 'three members and a fourth server, two changes of any kind: very large',
  },
  snapshot: {
    bounds: {
      ...faultFree,
      pieces: 2,
      requests: 1,
      elections: 2,
      heartbeats: 1,
      compactions: 1,
      restarts: 1,
      slowWrites: 1,
    },
    keepsDead: true,
    why: 'a compaction, and a crash that loses unsynced data: very large',
  },
} as const satisfies Readonly<Record<string, Preset>>;

export type PresetName = keyof typeof presets;

// Generated from spec/machines/admission.machine.ts. Open it in the editor of stately.ai; changes here have no effect.

import { createMachine } from 'xstate';

export const admission = createMachine({
  id: 'admission',
  initial: 'starting',
  on: {
    PeerMet: [
      {
        description: 'Their logs may have different entries with the same index and term.',
        guard: 'peerIsForeign',
        actions: ['refuseForeignPeer', 'reportMismatch'],
      },
      {
        description:
          'This server has forgotten its vote. It says so, because it may not believe the peer and go on.',
        guard: 'ownDiskIsLost',
        actions: ['refuseOwnDisk', 'reportMismatch'],
      },
      {
        description: 'The peer has forgotten its vote.',
        guard: 'peerDiskIsLost',
        actions: ['refusePeerDisk'],
      },
      {
        description:
          'One that is still gathering will meet the new disk. Otherwise all must begin again, without data.',
        guard: 'foundersDisagree',
        actions: ['refuseForeignPeer', 'reportMismatch'],
      },
      {
        description: 'From here on, Raft decides.',
        guard: 'bothAreMembers',
        actions: ['recordPeer', 'admitFully'],
      },
      {
        description: 'The others may need its vote to elect a leader.',
        guard: 'areFellows && wasLeftOut',
        actions: ['inheritDisks', 'stopGathering', 'recordPeer', 'admitFully'],
      },
      {
        description: 'They found the cluster together.',
        guard: 'areFellows',
        actions: ['recordPeer', 'admitFully'],
      },
      {
        description: 'It votes too, because a leader that restarts after adding it may need that vote.',
        guard: 'mayJoinPeer',
        actions: ['recordPeer', 'admitFully'],
      },
      {
        description: 'The peer gets full access once its card has the id.',
        guard: 'peerMayJoin',
        actions: ['recordPeer', 'admitAsGuest'],
      },
      {
        description: 'The groups that the two hosts share go on working.',
        guard: 'logsCompete && isHost',
        actions: ['recordPeer', 'admitAsOutsider', 'reportMismatch'],
      },
      {
        description: 'For example, a removed founder has started with an empty directory.',
        guard: 'logsCompete',
        actions: ['refuseForeignPeer', 'reportMismatch'],
      },
      {
        description:
          'One of them waits to be added or was removed, or a host runs only groups of the application.',
        actions: ['recordPeer', 'admitAsOutsider'],
      },
    ],
    LossReported: [
      {
        description: 'The operator must bring back the right directory, or replace the server.',
        guard: 'peerIsBelieved',
        actions: ['stopAsLost'],
      },
      {
        description:
          'A forgotten member, or a founder with an empty disk, must not stop a server that has data.',
      },
    ],
    RemovalReported: [
      {
        description:
          'A server that has a leader does not ask, so a mistaken force cannot stop a working majority.',
        guard: 'peerWasForcedFromHere',
        actions: ['stopAsSuperseded'],
      },
      {
        description: 'Removed servers could otherwise elect a leader of their own.',
        guard: 'removalIsProved',
        actions: ['stopAsRemoved'],
      },
      { description: 'The peer is of another history, or has an earlier configuration.' },
    ],
    RedialIntervalPassed: {
      description: 'A peer of an earlier cluster would have dialled this server by now.',
      actions: ['stopListening'],
    },
    ForceRequested: {
      description: 'A server that has not learned the id yet may have acknowledged data, too.',
      target: '#admission.forcing',
    },
    Started: { description: 'The server has started already.' },
    ReplicationBegan: { description: 'The server knows its history.' },
    HistoryCommitted: { description: 'The server is not running.' },
    PeersProbed: { description: 'A peer has decided the matter, or the server has not asked.' },
  },
  states: {
    starting: {
      description: 'The server continues where its directory has left off.',
      on: {
        Started: [
          {
            description: 'The id is on disk, so it is known before the log is replayed.',
            guard: 'isMember',
            target: '#admission.member',
          },
          {
            description: 'A restart must not let it found a cluster while the members are down.',
            guard: 'hasMetData',
            target: '#admission.applicant.waiting',
          },
          {
            description: 'It has no plan to found.',
            guard: 'isJoiner',
            target: '#admission.applicant.free.joining',
          },
          {
            description: 'Two new servers could elect a leader before they reach the one with the data.',
            guard: 'isBlank',
            target: '#admission.applicant',
          },
          {
            description: 'It has helped to found already.',
            target: '#admission.applicant.free.founding',
          },
        ],
      },
    },
    applicant: {
      description: 'The server does not know the id of a history yet.',
      initial: 'free',
      on: {
        ReplicationBegan: [
          {
            description: 'It takes the id before the data, so no other history can overwrite that.',
            guard: 'leaderNamesHistory',
            target: '#admission.member',
            actions: ['inheritDisks', 'adoptHistory'],
          },
          {
            description: 'The server stays blank, so that it is not foreign to that history.',
            guard: 'peerAwaitsId',
            actions: ['inheritDisks'],
          },
          {
            description: 'The disks tell later which leaders have written its log.',
            actions: ['inheritDisks', 'noteData'],
          },
        ],
        HistoryCommitted: {
          description: 'The cluster is founded.',
          target: '#admission.member',
          actions: ['learnHistory'],
        },
      },
      states: {
        free: {
          description: 'As far as the server knows, its cluster does not exist yet.',
          initial: 'probing',
          on: {
            PeerMet: [
              {
                description:
                  'As a member it can help to elect a leader, even if the one that has told it the id fails.',
                guard: 'isInvited',
                target: '#admission.member',
                actions: ['inheritDisks', 'adoptHistory'],
              },
              {
                description:
                  'Only some servers were restored. The others would serve an empty store in their place.',
                guard: 'lacksRestore',
                target: '#admission.applicant.waiting',
                actions: ['waitForRestore'],
              },
              {
                description:
                  'For example, a standalone node is grown, and the new members lack `joinExisting`.',
                guard: 'clusterExists',
                target: '#admission.applicant.waiting',
                actions: ['waitForMember'],
              },
            ],
          },
          states: {
            probing: {
              description: 'Asks each peer for its card once, and takes part in no election.',
              on: {
                PeersProbed: [
                  {
                    description:
                      'The server may have grown into a cluster, and lost its disk. It has nobody to ask.',
                    guard: 'listensForPeers',
                    target: '#admission.applicant.free.listening',
                  },
                  {
                    description: 'No peer that responds has data.',
                    target: '#admission.applicant.free.gathering',
                  },
                ],
              },
            },
            listening: {
              description: 'The only founder gives the peers that it may have had the time to dial it.',
              always: {
                description: 'No member of an existing cluster has dialled.',
                guard: '!listensForPeers',
                target: '#admission.applicant.free.founding',
              },
            },
            gathering: {
              description:
                'Waits until it has met every founder. It takes part in no first election until then.',
              always: {
                description:
                  'Each founder has recorded this disk in turn, and none has data that this server lacks.',
                guard: 'knowsAllFounders',
                target: '#admission.applicant.free.founding',
              },
            },
            founding: {
              description: 'A majority of the founders elects a leader, which draws the id.',
            },
            joining: { description: 'Waits for a leader to send it the configuration.' },
          },
        },
        waiting: {
          description: 'Has met a server with data. It neither votes nor campaigns until it is invited.',
          on: {
            PeerMet: [
              {
                description: 'The server that it met first may have been a forgotten one, or behind.',
                guard: 'isInvited',
                target: '#admission.member',
                actions: ['inheritDisks', 'adoptHistory'],
              },
              {
                description: 'The server that it met first was not the restored one.',
                guard: 'lacksRestore',
                actions: ['waitForRestore'],
              },
            ],
          },
        },
      },
    },
    member: {
      description: 'Follows and votes for servers of its own history only.',
      on: {
        HistoryCommitted: [
          {
            description: 'An upgrade has given the cluster an id.',
            guard: 'isUnnamed',
            actions: ['learnHistory'],
          },
          {
            description: 'The id is known. The log of a forced cluster begins with the former one.',
          },
        ],
      },
    },
    forcing: {
      description:
        'Asks each member for its card once, to find out whether the cluster has really lost its majority.',
      on: {
        PeerMet: [
          {
            description:
              'The option is in settings that the servers share, and they start one after the other.',
            guard: 'peerWasForcedFromHere',
            target: '#admission.refused',
            actions: ['refuseForSibling'],
          },
          {
            description: 'The option is in settings that the servers share, and they start together.',
            guard: 'peerHasSameData && peerIsForcing',
            target: '#admission.refused',
            actions: ['refuseForRival'],
          },
          {
            description: 'It counts towards a majority.',
            guard: 'peerHasSameData',
            actions: ['countPeer'],
          },
          { description: 'The peer cannot help to elect a leader.' },
        ],
        PeersProbed: [
          {
            description: 'The cluster is healthy.',
            guard: 'majorityIsAlive',
            target: '#admission.refused',
            actions: ['refuseForMajority'],
          },
          {
            description: 'The operator has promised that the others are gone for good.',
            target: '#admission.forced',
          },
        ],
      },
    },
    forced: {
      description: 'The server starts as the only member of a new history: see rules/forced-cluster.ts.',
      type: 'final',
    },
    refused: {
      description: 'The server does not start, and its directory is unchanged.',
      type: 'final',
    },
  },
});

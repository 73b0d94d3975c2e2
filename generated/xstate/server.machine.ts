// Generated from spec/machines/server.machine.ts. Open it in the editor of stately.ai; changes here have no effect.

import { createMachine } from 'xstate';

export const server = createMachine({
  id: 'server',
  description:
    'Transitions that every role shares, unless the role has its own for the same event. (Figure 2)',
  initial: 'follower',
  always: [
    {
      description:
        'The server applies entries in log order, once they are committed and on its own disk. (§5.3, Figure 2)',
      guard: 'committedIsUnapplied',
      actions: ['applyCommitted'],
    },
    {
      description: 'Each server takes its own snapshots, without asking the leader. (§7)',
      guard: 'logIsLong && snapshotIsPossible && noFollowerReceivesSnapshot && !holdsCommands',
      actions: ['takeSnapshot'],
    },
    {
      description:
        'At boot with leases: the server may have promised a leader, before it restarted, not to elect another one. (thesis §6.4.1)',
      guard: 'oldLeaseMayBeInForce',
      target: '#server.follower.hearing',
      actions: ['waitOutOldLease'],
    },
  ],
  on: {
    PreVoteResponse: [
      {
        description: 'The rejection carries a newer term. (§5.1)',
        guard: '!voteIsGranted && termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm'],
      },
      { description: 'A refusal in this term, or an answer to a pre-vote that is over.' },
    ],
    RequestVoteRequest: [
      {
        description:
          'The server adopts the newer term first, and then processes the request as a follower. (§5.1, Figure 2)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm', 'handle the event again'],
      },
      {
        description: "The candidate's term is out of date. (§5.1, Figure 2)",
        guard: 'termIsOlder',
        actions: ['refuseVote'],
      },
    ],
    RequestVoteResponse: [
      {
        description: 'The response carries a newer term. (§5.1, Figure 2)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm'],
      },
      { description: 'A refusal, or an answer to an election that is over.' },
    ],
    AppendEntriesRequest: [
      {
        description:
          'The server adopts the newer term first, and then processes the request as a follower. (§5.1, Figure 2)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm', 'handle the event again'],
      },
      {
        description:
          'The sender was leader in an older term; the response tells it the current one. (§5.1, Figure 2)',
        guard: 'termIsOlder',
        actions: ['refuseOldLeader'],
      },
    ],
    AppendEntriesResponse: [
      {
        description: 'The response carries a newer term. (§5.1, Figure 2)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm'],
      },
      {
        description: 'The server no longer leads, or the answer belongs to an earlier session.',
      },
    ],
    InstallSnapshotRequest: [
      {
        description:
          'The server adopts the newer term first, and then processes the request as a follower. (§5.1)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm', 'handle the event again'],
      },
      {
        description:
          'The sender was leader in an older term; the response tells it the current one. (§5.1, Figure 13)',
        guard: 'termIsOlder',
        actions: ['refuseOldSnapshot'],
      },
    ],
    InstallSnapshotResponse: [
      {
        description: 'The response carries a newer term. (§5.1)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm'],
      },
      {
        description: 'The server no longer leads, or the answer belongs to an earlier session.',
      },
    ],
    ClientProposal: [
      {
        description:
          'The loss of one server could still lose the command, or stop the restored group. (thesis §4.4)',
        guard: 'holdsCommands',
        actions: ['refuseUntilRestored'],
      },
      {
        description: 'Only the leader accepts commands. (§8)',
        actions: ['redirectToLeader'],
      },
    ],
    TimeoutNowRequest: [
      {
        description:
          'The server adopts the newer term first, and then processes the request as a follower. (§5.1)',
        guard: 'termIsNewer',
        target: '#server.follower',
        actions: ['adoptTerm', 'handle the event again'],
      },
      {
        description:
          'The server is a candidate or the leader, cannot lead, or the request is from an older term.',
      },
    ],
    ReconfigurationRequested: {
      description: 'Only the leader changes the members. (§6)',
      actions: ['redirectToLeader'],
    },
    TransferRequested: {
      description: 'Only the leader can transfer leadership. (thesis §3.10)',
      actions: ['redirectToLeader'],
    },
    ClientRead: {
      description: 'Only the leader knows what is committed. (thesis §6.4)',
      actions: ['redirectToLeader'],
    },
    EntriesSaved: [
      {
        description: 'More of the log is durable. (thesis §10.2.1)',
        guard: 'confirmsEntries',
        actions: ['markDurable'],
      },
      {
        description: 'The write confirms nothing new, or its entries have been replaced since.',
      },
    ],
    EntriesApplied: [
      {
        description: 'The state machine has applied more entries. (§5.3, Figure 2)',
        guard: 'confirmsApplied',
        actions: ['markApplied', 'answerApplied'],
      },
      {
        description: 'The entries were already reported, or a snapshot has replaced them.',
      },
    ],
    MachineLagChanged: {
      description: 'The state machine has fallen behind, or has caught up.',
      actions: ['recordMachineLag'],
    },
    SaveStageChanged: {
      description: 'A save of the state machine begins, has become long, or is over. (thesis §5.2)',
      actions: ['recordSaveStage'],
    },
    CampaignBarred: {
      description: 'The server starts no election from now on. (§5.2)',
      actions: ['barCampaign'],
    },
    CampaignAllowed: {
      description: 'The server may start an election at its next timeout. (§5.2)',
      actions: ['allowCampaign'],
    },
    RestoreProgressed: {
      description: 'The server holds commands until the restored data is safe. (thesis §4.4)',
      actions: ['recordRestore'],
    },
    DiskFilled: {
      description: 'The disk accepts no entries until it has space again.',
      actions: ['markDiskFull'],
    },
    DiskFreed: { description: 'The disk accepts entries again.', actions: ['markDiskFree'] },
    SnapshotSaved: [
      {
        description:
          'A snapshot from the leader is complete. It replaces the state machine and the start of the log. (§7, Figure 13)',
        guard: 'incomingSnapshotIsAhead',
        actions: [
          'abandonProposalsInSnapshot',
          'installSnapshot',
          'acknowledgeSnapshot',
          'notifyFollowersOfCompaction',
        ],
      },
      {
        description:
          "The server's own snapshot is durable, so the log can drop the entries that it covers. (§7)",
        guard: 'ownSnapshotIsNew',
        actions: ['recordSnapshot', 'notifyFollowersOfCompaction'],
      },
      { description: 'The server already has a snapshot that covers as much.' },
    ],
    SnapshotFailed: [
      {
        description: 'The server could not write its own snapshot. (§7)',
        guard: 'ownSnapshotFailed',
        actions: ['abandonOwnSnapshot'],
      },
      {
        description: "The server could not store the leader's snapshot. (§7, Figure 13)",
        guard: 'incomingSnapshotFailed',
        actions: ['abandonIncomingSnapshot'],
      },
      { description: 'The server has already replaced this snapshot by another one.' },
    ],
    CompactionRequested: [
      {
        description: 'The snapshot covers the entries that the runtime wants out of the log. (§7)',
        guard: 'snapshotCoversRequest && logHoldsRequestedEntries',
        actions: ['dropRequestedEntries', 'notifyFollowersOfCompaction'],
      },
      {
        description: 'The entries are already dropped, or not applied yet.',
        guard: 'snapshotCoversRequest',
      },
      {
        description: 'An operator or a test requested a snapshot. (§7)',
        guard: 'snapshotIsPossible && !holdsCommands',
        actions: ['takeSnapshot'],
      },
      {
        description:
          'A snapshot is in progress, nothing was applied since the last one, or a restore needs that.',
      },
    ],
    HeartbeatRequested: { description: 'Only a leader sends heartbeats.' },
    PeerUnreachable: { description: 'Only a leader has followers to reach.' },
    PeerGone: {
      description: 'The server does not follow this peer, or may have promised it a lease.',
    },
    FollowerTimeout: { description: 'The server started this timer as leader, and no longer leads.' },
  },
  states: {
    follower: {
      description: 'The server follows a leader, or waits for one. (§5.2)',
      initial: 'silent',
      after: {
        electionTimeout: [
          {
            description:
              'The server could not serve clients yet. It campaigns once it has applied its log. (§5.2)',
            guard: 'isStillApplying',
            target: '#server.follower',
            reenter: true,
            actions: ['forgetLeader'],
          },
          {
            description:
              'The leader has been silent for an election timeout. The server asks whether it could win an election. (§5.2, Figure 2)',
            guard: 'mayCampaign && mayBecomeCandidate && diskHasRoom',
            target: '#server.preCandidate',
          },
          {
            description:
              'A server that admission bars, has no vote, or has a full disk, cannot lead. It keeps waiting for a leader. (§6, thesis §4.2.1)',
            target: '#server.follower',
            reenter: true,
            actions: ['forgetLeader'],
          },
        ],
      },
      on: {
        PreVoteRequest: [
          {
            description:
              'The server would vote for the sender. It changes neither its term nor its vote. (thesis §9.6)',
            guard: 'termIsNewer && logIsUpToDate',
            actions: ['grantPreVote'],
          },
          {
            description:
              'The sender could not win this vote: its term or its log is out of date. (thesis §9.6)',
            actions: ['refusePreVote'],
          },
        ],
        RequestVoteRequest: [
          {
            description:
              'The server votes, and restarts its election timer to give the candidate time to win. (§5.2, Figure 2)',
            guard: 'termIsCurrent && voteIsFree && logIsUpToDate',
            target: '#server.follower',
            reenter: true,
            actions: ['grantVote'],
          },
          {
            description:
              "The server has voted for another candidate, or the candidate's log is out of date. (§5.2, §5.4.1, Figure 2)",
            guard: 'termIsCurrent',
            actions: ['refuseVote'],
          },
        ],
        AppendEntriesRequest: [
          {
            description: 'Two leaders sent requests in one term, so a protocol invariant is violated. (§5.2)',
            guard: 'termIsCurrent && senderIsSecondLeader',
            target: '#server.halted',
            actions: ['haltOnSecondLeader'],
          },
          {
            description: 'The request would replace a committed entry, which a server must never do. (§5.4)',
            guard: 'termIsCurrent && contradictsCommitted',
            target: '#server.halted',
            actions: ['haltOnContradiction'],
          },
          {
            description: 'The leader is valid, but the disk has no space for the new entries.',
            guard: 'termIsCurrent && logMatches && !hasRoomForEntries',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'acknowledgeWithoutAppending'],
          },
          {
            description:
              'The request comes from the current leader and continues the log. It restarts the election timer. (§5.2, §5.3, Figure 2)',
            guard: 'termIsCurrent && logMatches',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'appendEntries'],
          },
          {
            description:
              'The request comes from the current leader, but the logs differ before the new entries. (§5.3, Figure 2)',
            guard: 'termIsCurrent',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'rejectEntries'],
          },
        ],
        InstallSnapshotRequest: [
          {
            description: 'Two leaders sent requests in one term, so a protocol invariant is violated. (§5.2)',
            guard: 'termIsCurrent && senderIsSecondLeader',
            target: '#server.halted',
            actions: ['haltOnSecondLeader'],
          },
          {
            description: 'The server has already committed everything that the snapshot covers. (§7)',
            guard: 'termIsCurrent && snapshotIsRedundant',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'reportSnapshotInstalled'],
          },
          {
            description: 'The chunk continues the snapshot, or begins a new one. (§7, Figure 13)',
            guard: 'termIsCurrent && pieceIsNext',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'acceptPiece'],
          },
          {
            description:
              'The chunk is not the expected one: the leader is new, or one of the two has restarted. The response names the expected offset. (Figure 13)',
            guard: 'termIsCurrent',
            target: '#server.follower.hearing',
            reenter: true,
            actions: ['followLeader', 'reportSnapshotProgress'],
          },
        ],
        TimeoutNowRequest: {
          description:
            'The leader transfers leadership to this server, whose log is complete. (thesis §3.10)',
          guard: 'termIsCurrent && mayCampaign && isVoter && diskHasRoom && holdsLeadersLog',
          target: '#server.candidate.nominee',
          actions: ['acceptNomination', 'recordReceivedTransfer'],
        },
        ElectionRequested: [
          {
            description: 'Admission bars this server from campaigning.',
            guard: '!mayCampaign',
          },
          {
            description:
              'An operator requested an election. With leases, it must not depose a working leader. (thesis §6.4.1)',
            guard: 'isVoter && diskHasRoom && leasesBindOperators',
            target: '#server.candidate.volunteer',
          },
          {
            description: 'An operator requested an election.',
            guard: 'isVoter && diskHasRoom',
            target: '#server.candidate.nominee',
          },
          {
            description: 'The server has no vote, or its disk is full, so it could not lead.',
          },
        ],
      },
      states: {
        silent: {
          description:
            'No leader has sent anything for the minimum election timeout, or since the start, or it has died.',
          on: {
            CampaignAllowed: {
              description: 'The only voter has waited long enough. (§5.2)',
              guard: 'isOnlyVoter && diskHasRoom',
              target: '#server.preCandidate',
              actions: ['allowCampaign'],
            },
          },
        },
        hearing: {
          description:
            'A leader sent something within the minimum election timeout, so this server supports no other candidate. (thesis §9.6)',
          after: {
            minimumElectionTimeout: {
              description: 'The leader has been silent for the minimum election timeout. (thesis §9.6)',
              target: '#server.follower.silent',
            },
          },
          on: {
            PeerGone: [
              {
                description:
                  'The leader seems to have died, and relies on no promise of this server. (thesis §6.4.1, §9.6)',
                guard:
                  'peerIsLeader && !mayOweLease && !isStillApplying && mayCampaign && mayBecomeCandidate && diskHasRoom',
                target: '#server.preCandidate',
              },
              {
                description:
                  'This server cannot lead now, but it supports another one. (thesis §6.4.1, §9.6)',
                guard: 'peerIsLeader && !mayOweLease',
                target: '#server.follower.silent',
              },
            ],
            PreVoteRequest: {
              description:
                'The leader is alive. The sender has probably lost its connection to it. (thesis §9.6)',
              actions: ['refusePreVote'],
            },
            RequestVoteRequest: [
              {
                description:
                  'The server ignores the newer term as well. Otherwise a removed server could depose the leader. (thesis §4.2.3)',
                guard: 'termIsNewer && !mayDisruptLeader',
                actions: ['refuseVote'],
              },
              {
                description:
                  'This term already has a leader. Granting the vote again would leave `hearing`, and so end the promise to that leader early. (thesis §6.4.1)',
                guard: 'leasesAreEnabled && termIsCurrent',
                actions: ['refuseVote'],
              },
            ],
            PreVoteResponse: {
              description:
                'A newer term does not mean a newer leader, so the server keeps its promise to the current one. (thesis §6.4.1)',
              guard: 'leasesAreEnabled && !voteIsGranted && termIsNewer',
              actions: ['adoptTerm'],
            },
            RequestVoteResponse: {
              description:
                'A newer term does not mean a newer leader, so the server keeps its promise to the current one. (thesis §6.4.1)',
              guard: 'leasesAreEnabled && termIsNewer',
              actions: ['adoptTerm'],
            },
            AppendEntriesResponse: {
              description:
                'A newer term does not mean a newer leader, so the server keeps its promise to the current one. (thesis §6.4.1)',
              guard: 'leasesAreEnabled && termIsNewer',
              actions: ['adoptTerm'],
            },
            InstallSnapshotResponse: {
              description:
                'A newer term does not mean a newer leader, so the server keeps its promise to the current one. (thesis §6.4.1)',
              guard: 'leasesAreEnabled && termIsNewer',
              actions: ['adoptTerm'],
            },
            ElectionRequested: {
              description:
                'The server has promised not to run against this leader. Ask the leader for a transfer instead.',
              guard: 'leasesBindOperators',
            },
          },
        },
      },
    },
    preCandidate: {
      description:
        'The server asks whether it could win an election, before it increases its term. (thesis §9.6)',
      entry: ['requestPreVotes'],
      exit: ['forgetVotes'],
      always: {
        description:
          'A majority would vote for this server, so it starts an election in a new term. (Figure 2)',
        guard: 'majorityGranted',
        target: '#server.candidate',
      },
      after: {
        electionTimeout: {
          description: 'Too few servers responded in time, so the server asks again.',
          target: '#server.preCandidate',
          reenter: true,
        },
      },
      on: {
        PreVoteRequest: [
          {
            description: 'If both servers went on, they would split the votes. (§5.2, thesis §9.6)',
            guard: 'termIsNewer && logIsUpToDate && senderGoesFirst',
            target: '#server.follower',
            actions: ['grantPreVote'],
          },
          {
            description: 'The server would vote for the sender. (thesis §9.6)',
            guard: 'termIsNewer && logIsUpToDate',
            actions: ['grantPreVote'],
          },
          {
            description:
              'The sender lacks entries. It may have refused this server while it still heard the leader, so the server asks again. (thesis §9.6)',
            guard: 'termIsNewer',
            actions: ['refusePreVote', 'requestPreVotes'],
          },
          {
            description:
              'The sender could not win this vote: its term or its log is out of date. (thesis §9.6)',
            actions: ['refusePreVote'],
          },
        ],
        PreVoteResponse: {
          description: 'The response grants the vote that this server asks for now. (thesis §9.6)',
          guard: 'voteIsGranted && preVoteIsForNextTerm',
          actions: ['countVote'],
        },
        RequestVoteRequest: [
          {
            description:
              'Another server is a candidate in this term, and this server has not voted in it yet. (§5.2)',
            guard: 'termIsCurrent && voteIsFree && logIsUpToDate',
            target: '#server.follower',
            actions: ['grantVote'],
          },
          {
            description:
              "The server has voted for another candidate, or the candidate's log is out of date. (§5.2, §5.4.1)",
            guard: 'termIsCurrent',
            actions: ['refuseVote'],
          },
        ],
        AppendEntriesRequest: {
          description: 'This term has a working leader. (§5.2)',
          guard: 'termIsCurrent',
          target: '#server.follower',
          actions: ['handle the event again'],
        },
        InstallSnapshotRequest: {
          description: 'This term has a working leader. (§5.2)',
          guard: 'termIsCurrent',
          target: '#server.follower',
          actions: ['handle the event again'],
        },
        CampaignBarred: {
          description: 'The server gives up its campaign. (§5.2)',
          target: '#server.follower',
          actions: ['barCampaign'],
        },
        DiskFilled: {
          description: 'A server with a full disk cannot lead.',
          target: '#server.follower',
          actions: ['markDiskFull'],
        },
        MachineLagChanged: {
          description:
            'The server could not serve clients yet, so it leaves the election to the others. (§5.2)',
          guard: 'machineFellBehind',
          target: '#server.follower',
          actions: ['recordMachineLag'],
        },
        SaveStageChanged: {
          description: 'Nor could it serve them during a long save. (§5.2)',
          guard: 'saveBecameLong',
          target: '#server.follower',
          actions: ['recordSaveStage'],
        },
        ElectionRequested: [
          {
            description:
              'An operator requested an election. With leases, it must not depose a working leader. (thesis §6.4.1)',
            guard: 'leasesBindOperators',
            target: '#server.candidate.volunteer',
          },
          {
            description: 'An operator requested an election.',
            target: '#server.candidate.nominee',
          },
        ],
      },
    },
    candidate: {
      description: 'The server runs for election in a new term. (§5.2)',
      initial: 'volunteer',
      entry: ['startElection'],
      exit: ['forgetVotes'],
      always: {
        description: 'A majority voted for this server. (§5.2, Figure 2)',
        guard: 'majorityGranted',
        target: '#server.leader',
      },
      after: {
        electionTimeout: {
          description:
            'No candidate won, perhaps because the votes were split. The random timeout makes another split unlikely. (§5.2, Figure 2)',
          target: '#server.preCandidate',
        },
      },
      on: {
        PreVoteRequest: [
          {
            description: 'The server would vote for the sender. (thesis §9.6)',
            guard: 'termIsNewer && logIsUpToDate',
            actions: ['grantPreVote'],
          },
          {
            description:
              'The sender could not win this vote: its term or its log is out of date. (thesis §9.6)',
            actions: ['refusePreVote'],
          },
        ],
        RequestVoteRequest: {
          description: 'The server has voted for itself in this term. (§5.2, Figure 2)',
          guard: 'termIsCurrent',
          actions: ['refuseVote'],
        },
        RequestVoteResponse: {
          description: 'Another server granted its vote. (§5.2, Figure 2)',
          guard: 'termIsCurrent && voteIsGranted',
          actions: ['countVote'],
        },
        AppendEntriesRequest: {
          description: "Another server has won this term's election. (§5.2, Figure 2)",
          guard: 'termIsCurrent',
          target: '#server.follower',
          actions: ['handle the event again'],
        },
        InstallSnapshotRequest: {
          description: "Another server has won this term's election. (§5.2)",
          guard: 'termIsCurrent',
          target: '#server.follower',
          actions: ['handle the event again'],
        },
        EntriesSaved: [
          {
            description: "The write made the log durable, and with it the server's vote for itself. (§5.2)",
            guard: 'confirmsEntries',
            actions: ['countOwnVote', 'markDurable'],
          },
          {
            description: "The server's vote for itself counts only when it is durable. (§5.2, Figure 2)",
            guard: 'confirmsVote',
            actions: ['countOwnVote'],
          },
        ],
        CampaignBarred: {
          description: 'The server gives up its campaign. (§5.2)',
          target: '#server.follower',
          actions: ['barCampaign'],
        },
        DiskFilled: {
          description: 'A server with a full disk cannot lead.',
          target: '#server.follower',
          actions: ['markDiskFull'],
        },
        MachineLagChanged: {
          description:
            'The server could not serve clients yet, so it leaves the election to the others. (§5.2)',
          guard: 'machineFellBehind',
          target: '#server.follower',
          actions: ['recordMachineLag'],
        },
        SaveStageChanged: {
          description: 'Nor could it serve them during a long save. (§5.2)',
          guard: 'saveBecameLong',
          target: '#server.follower',
          actions: ['recordSaveStage'],
        },
        ElectionRequested: [
          {
            description:
              'An operator requested another attempt. With leases, it must not depose a working leader. (thesis §6.4.1)',
            guard: 'leasesBindOperators',
            target: '#server.candidate.volunteer',
            reenter: true,
          },
          {
            description: 'An operator requested another attempt.',
            target: '#server.candidate.nominee',
            reenter: true,
          },
        ],
      },
      states: {
        volunteer: {
          description: 'The server runs for election because neither it nor a majority hears a leader.',
          entry: ['requestVotes'],
        },
        nominee: {
          description:
            'The leader or an operator told the server to run for election, even if other servers hear a leader. (thesis §4.2.3)',
          entry: ['requestForcedVotes'],
        },
      },
    },
    leader: {
      description: 'The server replicates its log, and commits entries. (§5.3)',
      initial: 'supported',
      entry: ['becomeLeader', 'startTransferDelay'],
      exit: [
        'announceFinalCommit',
        'abandonProposals',
        'abandonChange',
        'endTransfer',
        'refuseReads',
        'resetLeaderState',
      ],
      always: [
        {
          description:
            'A majority holds a new entry of this term, so the entry is committed. (§5.4.2, Figure 2)',
          guard: 'majorityHoldsNewEntry',
          actions: ['advanceCommitIndex'],
        },
        {
          description:
            'C-old,new is committed, so the leader appends C-new, even if an earlier leader began the change. (§6)',
          guard: 'jointIsCommitted',
          actions: ['leaveJoint', 'replicateChange'],
        },
        {
          description: 'The last configuration of a change is applied, so the client gets its response. (§6)',
          guard: 'changeIsDone',
          actions: ['answerChange'],
        },
        {
          description:
            'The leader is not a member of the applied configuration, so it steps down. (§6, thesis §4.2.2)',
          guard: 'isRemoved',
          target: '#server.follower',
          actions: ['forgetLeader'],
        },
        {
          description:
            'A learner that was added as a future voter has caught up, and gets its vote. (thesis §4.2.1)',
          guard: 'futureVoterIsReady && !changeIsUnderWay && ownTermIsCommitted && !transferIsUnderWay',
          actions: ['promoteFutureVoters', 'replicateChange'],
        },
        {
          description:
            'Reads are waiting, and the round before them is confirmed. One round of heartbeats serves all of them. (thesis §6.4)',
          guard: 'readsAwaitRound',
          actions: ['beginReadRound', 'askForConfirmation'],
        },
        {
          description:
            'A majority has confirmed the round of the oldest read, and the entries that it must see are applied. (thesis §6.4)',
          guard: 'oldestReadIsReady',
          actions: ['answerReads'],
        },
      ],
      on: {
        PreVoteRequest: {
          description: 'This server is a working leader, so no election is needed. (thesis §9.6)',
          actions: ['refusePreVote'],
        },
        RequestVoteRequest: [
          {
            description:
              'This server is a working leader, so no election is needed. It steps down by itself when it loses the majority. (thesis §4.2.3)',
            guard: 'termIsNewer && !mayDisruptLeader',
            actions: ['refuseVote'],
          },
          {
            description: 'The server has voted for itself in this term. (§5.2, Figure 2)',
            guard: 'termIsCurrent',
            actions: ['refuseVote'],
          },
        ],
        AppendEntriesRequest: {
          description: 'Two leaders sent requests in one term, so a protocol invariant is violated. (§5.2)',
          guard: 'termIsCurrent',
          target: '#server.halted',
          actions: ['haltOnSecondLeader'],
        },
        InstallSnapshotRequest: {
          description: 'Two leaders sent requests in one term, so a protocol invariant is violated. (§5.2)',
          guard: 'termIsCurrent',
          target: '#server.halted',
          actions: ['haltOnSecondLeader'],
        },
        AppendEntriesResponse: {
          description:
            "The leader records that the follower is active, and passes the response to the follower's own chart. (§5.3, thesis §6.2)",
          guard: 'termIsCurrent && sessionIsCurrent',
          actions: ['recordActivity', 'confirmReadRound', 'noteReadiness', 'passResponseToFollower'],
        },
        DiskFilled: {
          description: 'A server with a full disk cannot lead.',
          target: '#server.follower',
          actions: ['markDiskFull', 'forgetLeader'],
        },
        InstallSnapshotResponse: {
          description:
            "The leader records that the follower is active, and passes the response to the follower's own chart. (§7, thesis §6.2)",
          guard: 'termIsCurrent && sessionIsCurrent',
          actions: ['recordActivity', 'confirmReadRound', 'passResponseToFollower'],
        },
        PeerUnreachable: [
          {
            description:
              'The connection was lost, and messages with it. Replication to the follower starts again. (§5.3)',
            guard: 'followerIsKnown',
            actions: ['restartFollowerSession'],
          },
          { description: 'The server is not a follower of this leader.' },
        ],
        FollowerTimeout: {
          description: 'The timer belongs to the chart of one follower. (§5.3)',
          actions: ['expireFollowerTimer'],
        },
        ClientProposal: [
          {
            description:
              'The loss of one server could still lose the command, or stop the restored group. (thesis §4.4)',
            guard: 'holdsCommands',
            actions: ['refuseUntilRestored'],
          },
          {
            description:
              'Too many bytes are uncommitted. The limit protects the memory of the leader and its followers.',
            guard: 'backlogIsFull',
            actions: ['refuseForBacklog'],
          },
          {
            description: 'The leader appends the commands, and replicates them. (§5.3, Figure 2)',
            actions: ['appendProposal', 'replicate'],
          },
        ],
        ReconfigurationRequested: [
          {
            description: 'An earlier change of members is not finished. (§6)',
            guard: 'changeIsUnderWay',
            actions: ['refuseSecondChange'],
          },
          {
            description: 'The leader has not committed an entry of its own term yet. (thesis §4.1)',
            guard: '!ownTermIsCommitted',
            actions: ['refuseEarlyChange'],
          },
          {
            description: 'The members do not allow the change. (§6)',
            guard: '!changeIsPossible',
            actions: ['refuseImpossibleChange'],
          },
          {
            description: 'The learner must catch up before it is promoted. (thesis §4.2.1)',
            guard: '!promotedLearnersAreCaughtUp',
            actions: ['refuseLaggingLearner'],
          },
          {
            description: 'The new configuration takes effect as soon as it is in the log. (§6)',
            actions: ['beginChange', 'replicateChange'],
          },
        ],
        ClientRead: {
          description: 'The read waits until a majority confirms that this server still leads. (thesis §6.4)',
          actions: ['acceptRead'],
        },
        ElectionRequested: { description: 'The server is already the leader.' },
      },
      states: {
        supported: {
          description:
            'A majority responded within the last election timeout. The state is re-entered for each new period. (thesis §6.2)',
          initial: 'heartbeat',
          entry: ['startCheckQuorumPeriod'],
          always: {
            description:
              "All clients would wait for the leader's long save, so another voter takes over. (thesis §3.10)",
            guard: 'saveCallsForTransfer',
            target: '#server.leader.supported.transferring',
            reenter: true,
            actions: ['yieldForSave'],
          },
          after: {
            minimumElectionTimeout: [
              {
                description:
                  'A majority has not responded for an election timeout. Another server may be able to lead. (thesis §6.2)',
                guard: '!quorumIsActive',
                target: '#server.follower',
                actions: ['forgetLeader'],
              },
              {
                description: "The target's disk is slow, so it gets another period. (thesis §3.10)",
                guard: 'targetIsVoting',
                target: '#server.leader.supported.transferring',
                reenter: true,
                actions: ['extendTransfer'],
              },
              {
                description:
                  "Another voter holds entries long before the leader's own disk does. (thesis §3.10)",
                guard: 'ownDiskLags && fasterServerIsReady',
                target: '#server.leader.supported.transferring',
                reenter: true,
                actions: ['yieldToFasterServer'],
              },
              {
                description:
                  'A server of higher priority is ready to lead. It has an election timeout to take over. (thesis §3.10)',
                guard:
                  'transferDelayIsOver && !transferIsUnderWay && !changeIsUnderWay && preferredServerIsReady',
                target: '#server.leader.supported.transferring',
                reenter: true,
                actions: ['startPreferredTransfer'],
              },
              {
                description:
                  'The next period begins. A transfer that took an election timeout is given up. (thesis §3.10, §6.2)',
                target: '#server.leader.supported',
                reenter: true,
                actions: ['giveUpTransfer', 'countDownTransferDelay'],
              },
            ],
          },
          on: {
            TransferRequested: [
              {
                description:
                  'The target is still applying its log, so it would not take over. (thesis §3.10)',
                guard: 'requestedTargetIsBehind',
                actions: ['refuseLaggingTarget'],
              },
              {
                description: 'The target has an election timeout to take over. (thesis §3.10)',
                guard: 'targetIsEligible',
                target: '#server.leader.supported.transferring',
                reenter: true,
                actions: ['beginTransfer'],
              },
              {
                description: 'The target has no vote, or is this server. (thesis §3.10)',
                actions: ['refuseTarget'],
              },
            ],
          },
          states: {
            heartbeat: {
              description:
                'The leader sends heartbeats. The state is re-entered at each heartbeat interval. (§5.2)',
              entry: ['sendHeartbeats'],
              after: {
                heartbeatInterval: {
                  description: 'The next heartbeat is due. (§5.2, Figure 2)',
                  target: '#server.leader.supported.heartbeat',
                  reenter: true,
                },
              },
              on: {
                HeartbeatRequested: [
                  {
                    description: 'The express heartbeats keep their own pace. (§5.3)',
                    guard: 'onlyCommitIsAwaited',
                    actions: ['announceCommit'],
                  },
                  {
                    description:
                      'Other servers wait to learn what is committed, or this server needs its lease, or an operator requested a heartbeat. (§5.3, thesis §6.4.1)',
                    target: '#server.leader.supported.heartbeat',
                    reenter: true,
                    actions: ['renewLease'],
                  },
                ],
              },
            },
            transferring: {
              description:
                'The leader transfers leadership: it replicates its log to the target, and accepts no new requests. (thesis §3.10)',
              initial: 'heartbeat',
              always: [
                {
                  description:
                    'The target turns out to be behind, so the leader accepts requests again. (thesis §3.10)',
                  guard: 'transferTargetIsBehind',
                  target: '#server.leader.supported.heartbeat',
                  actions: ['giveUpTransfer'],
                },
                {
                  description:
                    'The target has the whole log, so the leader tells it to start an election. (thesis §3.10)',
                  guard: 'targetHasWholeLog',
                  actions: ['revokeLease', 'sendTimeoutNow'],
                },
              ],
              on: {
                ClientProposal: {
                  description:
                    'The target might lack a new command when it runs for election. (thesis §3.10)',
                  actions: ['refuseWhileTransferring'],
                },
                ReconfigurationRequested: {
                  description:
                    'The target might lack the new configuration when it runs for election. (thesis §3.10)',
                  actions: ['refuseWhileTransferring'],
                },
                TransferRequested: {
                  description: 'Another transfer is in progress. (thesis §3.10)',
                  actions: ['refuseWhileTransferring'],
                },
              },
              states: {
                heartbeat: {
                  description:
                    'The leader sends heartbeats. The state is re-entered at each heartbeat interval. (§5.2)',
                  entry: ['sendHeartbeats'],
                  after: {
                    heartbeatInterval: {
                      description: 'The next heartbeat is due. (§5.2)',
                      target: '#server.leader.supported.transferring.heartbeat',
                      reenter: true,
                      actions: ['askTargetAgain'],
                    },
                  },
                  on: {
                    HeartbeatRequested: {
                      description:
                        'Other servers wait to learn what is committed, or this server needs its lease, or an operator requested a heartbeat. (§5.3, thesis §6.4.1)',
                      target: '#server.leader.supported.transferring.heartbeat',
                      reenter: true,
                      actions: ['renewLease', 'askTargetAgain'],
                    },
                  },
                },
              },
            },
          },
        },
      },
    },
    halted: {
      description:
        'The server detected an invariant violation and stopped. Its state can no longer be trusted.',
      type: 'final',
    },
  },
});

// Generated from spec/machines/follower-progress.machine.ts. Open it in the editor of stately.ai; changes here have no effect.

import { createMachine } from 'xstate';

export const followerProgress = createMachine({
  id: 'followerProgress',
  description: 'Transitions that every state shares, unless the state has its own for the same event. (§5.3)',
  initial: 'probe',
  on: {
    EntriesAppended: {
      description: 'The leader sends them when the follower has answered the message in flight.',
    },
    AppendEntriesResponse: {
      description: 'An old rejection, or an old acknowledgement of entries that are already acknowledged.',
    },
    InstallSnapshotResponse: {
      description: 'No snapshot is being sent, or the piece that the follower asks for is in flight.',
    },
    ExpressHeartbeatDue: {
      description: 'The heartbeat overtakes the entries or chunks in flight. (§5.6)',
      actions: ['sendExpressHeartbeat'],
    },
    RoundConfirmed: {
      description: 'The follower has acknowledged a message of this ReadIndex round. (thesis §6.4)',
      actions: ['recordReadRound'],
    },
    CatchUpRoundBegan: {
      description: 'A catch-up round has ended, and the next one begins. (thesis §4.2.1)',
      actions: ['endCatchUpRound', 'requireReadiness'],
    },
    ReadinessReported: {
      description: 'The follower has reported whether its state machine keeps up. (thesis §4.2.1)',
      actions: ['recordReadiness'],
    },
    LogCompacted: {
      description: 'A follower that now needs the snapshot is found by `needsSnapshot`.',
    },
  },
  states: {
    probe: {
      description:
        "The leader does not know where the follower's log matches. It sends one message with entries at a time. (§5.3)",
      initial: 'free',
      entry: ['clearInFlight'],
      always: {
        description: "The entry that the follower needs next is no longer in the leader's log. (§7)",
        guard: 'needsSnapshot',
        target: '#followerProgress.snapshot',
      },
      on: {
        AppendEntriesResponse: [
          {
            description:
              'The logs match up to this entry. From here on the leader sends entries without waiting for responses. (§5.3)',
            guard: 'entriesWereAccepted && responseShowsProgress',
            target: '#followerProgress.replicate',
            actions: ['recordMatch', 'stepBackToMatch'],
          },
          {
            description:
              'The logs differ before this entry, so the leader tries an earlier one. (§5.3, Figure 2)',
            guard: 'rejectionIsFresh',
            target: '#followerProgress.probe.asking',
            actions: ['backOff'],
          },
        ],
        HeartbeatDue: {
          description: 'The first heartbeat carries entries, and so tests where the logs match. (§5.2)',
          target: '#followerProgress.probe.asking',
        },
      },
      states: {
        free: {
          description: 'The leader has sent nothing yet.',
          on: {
            EntriesAppended: {
              description: 'New entries are a reason to send the first message. (§5.3)',
              target: '#followerProgress.probe.asking',
            },
          },
        },
        asking: {
          description: 'The leader sends a message at once. This state is transient.',
          always: {
            description: "The follower needs entries that are in the leader's log. (§5.3)",
            guard: '!needsSnapshot',
            target: '#followerProgress.probe.paused',
            actions: ['sendProbe'],
          },
        },
        paused: {
          description:
            'A message with entries is in flight. The leader sends no other until it gets a response.',
          after: {
            probeRetry: {
              description: 'The message is lost or slow. (§5.3)',
              target: '#followerProgress.probe.late',
            },
          },
          on: {
            HeartbeatDue: {
              description: 'The follower must still hear the leader, or it starts an election. (§5.2)',
              actions: ['sendHeartbeat'],
            },
          },
        },
        late: {
          description:
            'The response is late. The leader does not resend yet, because that would load a slow connection further.',
          on: {
            AppendEntriesResponse: {
              description:
                'The follower answered a heartbeat and still lacks the entries, so the message was lost. (§5.3)',
              guard: 'entriesWereAccepted && !responseShowsProgress && !responseIsExpress',
              target: '#followerProgress.probe.asking',
            },
            HeartbeatDue: {
              description:
                'The response shows whether the entries arrived. The follower can respond to this heartbeat even if its disk is full. (§5.2)',
              actions: ['sendBareHeartbeat'],
            },
          },
        },
      },
    },
    replicate: {
      description:
        'The logs match. The leader sends new entries before earlier ones are acknowledged. (thesis §10.2.1)',
      initial: 'free',
      always: {
        description:
          "The follower was slow for so long that the entry it needs next is no longer in the leader's log. (§7)",
        guard: 'needsSnapshot',
        target: '#followerProgress.snapshot',
      },
      after: {
        probeRetry: {
          description:
            'The follower has not answered for a while, so the leader sends no more entries until it does. (§5.3)',
          target: '#followerProgress.replicate.late',
        },
      },
      on: {
        AppendEntriesResponse: [
          {
            description:
              'The acknowledgement frees room in the window, and restarts the timer. (Figure 2, thesis §10.2.1)',
            guard: 'entriesWereAccepted',
            target: '#followerProgress.replicate',
            reenter: true,
            actions: ['recordMatch'],
          },
          {
            description:
              'A message was lost, or the follower lost entries that it had not acknowledged. (§5.3)',
            guard: 'rejectionIsFresh',
            target: '#followerProgress.probe.asking',
            actions: ['backOff'],
          },
        ],
        HeartbeatDue: {
          description: 'The heartbeat also shows whether all earlier entries arrived. (§5.2)',
          actions: ['sendHeartbeat'],
        },
      },
      states: {
        free: {
          description: 'The leader sends all entries that exist, as far as the window allows.',
          always: [
            {
              description: 'The limit of messages or bytes in flight is reached. (thesis §10.2.1)',
              guard: 'windowIsFull',
              target: '#followerProgress.replicate.full',
            },
            {
              description: 'The follower lacks entries, and the window has room. (thesis §10.2.1)',
              guard: '!needsSnapshot && entriesAreMissing',
              actions: ['sendEntries'],
            },
          ],
          on: {
            EntriesAppended: {
              description: 'The leader has appended new entries. (§5.3, Figure 2)',
              actions: ['sendEntries'],
            },
          },
        },
        full: {
          description:
            'The window is full. The leader sends more entries when earlier ones are acknowledged.',
        },
        late: {
          description:
            "The connection is slow, or the follower's disk is full. The leader sends heartbeats that need no write.",
          on: {
            HeartbeatDue: {
              description: 'The heartbeat needs no write, so the follower can respond at once. (§5.2)',
              actions: ['sendBareHeartbeat'],
            },
          },
        },
      },
    },
    snapshot: {
      description:
        "The follower needs entries that are no longer in the leader's log. The leader sends its snapshot in chunks, several at a time. (§7)",
      initial: 'taking',
      entry: ['clearInFlight', 'beginSnapshot'],
      exit: ['endSnapshot'],
      on: {
        InstallSnapshotResponse: [
          {
            description: 'The snapshot is installed, so the leader continues with the entries after it. (§7)',
            guard: 'snapshotIsInstalled',
            target: '#followerProgress.replicate',
            actions: ['recordInstalled'],
          },
          {
            description:
              'The follower has lost chunks that it had. The leader sends them again, but may take a newer snapshot. (Figure 13)',
            guard: 'earlierPieceIsRequested',
            target: '#followerProgress.snapshot.paused',
            actions: ['moveToPiece', 'forgetPiecesInFlight'],
          },
          {
            description: 'The follower has stored more chunks, which frees room in the window. (Figure 13)',
            guard: 'pieceIsRequested',
            target: '#followerProgress.snapshot.taking',
            actions: ['moveToPiece', 'fillWindow'],
          },
        ],
        AppendEntriesResponse: {
          description:
            "The follower has more entries than the leader knew, and the leader's log has the ones after them. (§7)",
          guard: 'entriesWereAccepted && responseReachesLog',
          target: '#followerProgress.replicate',
          actions: ['recordMatch'],
        },
        HeartbeatDue: {
          description: 'The follower must still hear the leader, or it starts an election. (§5.2)',
          actions: ['sendBareHeartbeat'],
        },
        LogCompacted: {
          description:
            'The leader has a newer snapshot. Chunks of two snapshots cannot be mixed, so it starts again at the first byte. (Figure 13)',
          target: '#followerProgress.snapshot',
          reenter: true,
        },
      },
      states: {
        taking: {
          description: 'The follower makes progress, so the leader takes no newer snapshot meanwhile.',
          initial: 'waiting',
          after: {
            snapshotPatience: {
              description:
                'The follower has made no progress for a while, so the leader may take a newer snapshot. (§7)',
              target: '#followerProgress.snapshot.paused',
            },
          },
          on: {
            AppendEntriesResponse: {
              description:
                "The follower is alive, and the chunks may wait behind other data. The leader's patience begins anew, or a newer snapshot would waste them. (§7)",
              guard: 'responseIsExpress && severalPiecesAreInFlight',
              target: '#followerProgress.snapshot.taking.late',
              reenter: true,
            },
          },
          states: {
            waiting: {
              description: 'Chunks are in flight.',
              entry: ['sendFirstPiece'],
              after: {
                probeRetry: {
                  description: 'A chunk is lost or slow. (Figure 13)',
                  target: '#followerProgress.snapshot.taking.late',
                },
              },
            },
            late: {
              description:
                'The response is late. The leader does not resend yet, because that would load a slow connection further.',
              on: {
                AppendEntriesResponse: {
                  description:
                    'The follower responded to a heartbeat and still lacks the chunks, so they were lost. (Figure 13)',
                  guard: 'entriesWereAccepted && !responseReachesLog && heartbeatFollowedPieces',
                  target: '#followerProgress.snapshot.taking.waiting',
                  actions: ['forgetPiecesInFlight'],
                },
              },
            },
          },
        },
        paused: {
          description: 'The follower makes no progress, so the leader may take a newer snapshot.',
          initial: 'waiting',
          states: {
            waiting: {
              description: 'The leader waits before it sends the next chunk.',
              after: {
                probeRetry: {
                  description: 'The leader has waited long enough. (Figure 13)',
                  target: '#followerProgress.snapshot.paused.late',
                },
              },
            },
            late: {
              description: 'The leader sends a chunk when the follower responds to the next heartbeat.',
              on: {
                AppendEntriesResponse: {
                  description: 'The follower is reachable again. (Figure 13)',
                  guard: 'entriesWereAccepted && !responseReachesLog && heartbeatFollowedPieces',
                  target: '#followerProgress.snapshot.paused.waiting',
                  actions: ['forgetPiecesInFlight', 'sendFirstPiece'],
                },
              },
            },
          },
        },
      },
    },
  },
});

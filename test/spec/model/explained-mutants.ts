/** The mutants of the generated code that survive the model-based tests, with the reasons. */

/** Each pattern in `of` matches the names of some mutants. */
export const explanations: readonly { readonly of: readonly RegExp[]; readonly reason: string }[] = [
  {
    of: [/step.ts \w+.*: (for \()?(let round|round \+= 1|if \(round > 1000\))/],
    reason: 'The counter only ends an endless loop, which no chart has.',
  },
  {
    of: [/commands.ts .*(new InvalidChildCommand|this.missing)/],
    reason: 'No rule gives a child an invalid command.',
  },
  {
    of: [/^(?!server\/).*: return false; \(negated\)/, /dispatch: case 'Timeout':/],
    reason: 'Only the server chart raises events, so the others ignore the result of a handler.',
  },
  {
    of: [/return 'at rest'; /],
    reason: "The result is only compared with 'changed'.",
  },
  {
    of: [/ (exitInside\w+|leave) under .*: return; /],
    reason: 'It falls through to the end of the function, or to an exit action that has no effect.',
  },
  {
    of: [
      /^server.* leaderSupportedTransferringHeartbeatOnHeartbeatRequested = list/,
      / (snapshotPausedLateOnAppendEntriesResponse|lostOnJobEnded) = list/,
      / (recordingOnStepFailed|forcingOnPeersProbed) = list/,
    ],
    reason: 'No number follows the last list.',
  },
  {
    of: [/connect.ts .*\{ \((connected.* fails|!.* holds)\)/, /commands.ts constructor: this.parent = /],
    reason: 'The commands may be created anew, and connect() always sets their parent.',
  },
  {
    of: [
      /^admission.*'changed' emptied/,
      /serverAlways under (logIsLong|oldLeaseMayBeInForce): return 'changed'/,
      /preCandidateAlways under majorityGranted: return 'changed'/,
      /(probe|probeAsking|replicate)Always under needsSnapshot: return 'changed'/,
      /replicateFreeAlways under windowIsFull: return 'changed'/,
    ],
    reason: 'No eventless transition is enabled after this one.',
  },
  {
    of: [/^admission.* start: settle\(/, /^follower-progress.* (enter|expire): settle\(/],
    reason: 'No eventless transition is enabled in the initial state, or after a timer of a follower.',
  },
  {
    of: [/settleOnce under follower.hearing: return serverAlways/],
    reason: 'It falls through to the guard of a pre-candidate, which fails because a follower has no votes.',
  },
  {
    of: [/settleOnce.*: case 'probe.free':/],
    reason: 'A follower in this state needs no snapshot: it leaves the state when an entry is appended.',
  },
  {
    of: [/dispatch\w+.*: case 'probe.asking':/],
    reason: 'The state is transient, so it gets no events.',
  },
  {
    of: [/serverOn(RequestVote|AppendEntries|InstallSnapshot)Request: (return false|.*termIsOlder.* holds)/],
    reason: 'Each role handles the current term itself: see `impossibleDecisions`.',
  },
  {
    of: [
      /(leader|follower)On(AppendEntries|InstallSnapshot)Request under termIsCurrent: return false/,
      /AfterMinimumElectionTimeout( under quorumIsActive)?: return false/,
    ],
    reason: 'The target ignores the event if it is processed again: it is `halted`, or lacks the timer.',
  },
  {
    of: [/under targetIsVoting: server.role = /],
    reason: 'The guard holds only in the state that it assigns.',
  },
  {
    of: [/followerOnElectionRequested under isVoter: exitInside/, /probeOnHeartbeatDue: exitInside/],
    reason: 'The only substate with an exit action has a transition of its own for this case.',
  },
  {
    of: [/ (open: enter|enter: enterProbe)\(/, / leave.*: (exitSnapshot\(|case 'snapshot.paused.late')/],
    reason: 'It clears fields of a follower that is new, or about to be deleted.',
  },
];

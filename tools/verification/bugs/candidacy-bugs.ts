/** Bugs in candidates, voters and leadership transfers. */

import { type KnownBug, ONLY_DISRUPTS } from './known-bug.ts';

const follower = 'spec/machines/follower.ts';
const leader = 'spec/machines/leader.ts';
const configurations = 'spec/rules/configurations.ts';

export const candidacyBugs: readonly KnownBug[] = [
  {
    id: 'non-voter-campaigns-on-timeout',
    name: 'a server that is not a voter starts an election after a timeout',
    why: 'A learner or a removed server can become the leader.',
    path: follower,
    from: "and(['mayCampaign', 'mayBecomeCandidate', 'diskHasRoom'])",
    to: "and(['mayCampaign', 'diskHasRoom'])",
  },
  {
    id: 'non-voter-campaigns-on-transfer',
    name: 'a server that is not a voter starts an election on TimeoutNow',
    why: 'Each of the three ways into an election needs this check.',
    hiddenFromSearch:
      'The runs do not reach it: a leader sends TimeoutNow only to a voter that has its whole log.',
    path: follower,
    from: "and(['termIsCurrent', 'mayCampaign', 'isVoter', 'diskHasRoom', 'holdsLeadersLog'])",
    to: "and(['termIsCurrent', 'mayCampaign', 'diskHasRoom', 'holdsLeadersLog'])",
  },
  {
    id: 'non-voter-campaigns-on-request',
    name: 'a server that is not a voter starts an election when an operator asks for it',
    why: 'Each of the three ways into an election needs this check.',
    path: follower,
    from: "and(['isVoter', 'diskHasRoom'])",
    to: "'diskHasRoom'",
  },
  {
    id: 'learner-refuses-to-vote',
    name: 'a learner refuses to vote',
    why: 'It may already be a voter without knowing it, and its vote may be needed to elect a leader.',
    path: follower,
    from: "and(['termIsCurrent', 'voteIsFree', 'logIsUpToDate'])",
    to: "and(['termIsCurrent', 'voteIsFree', 'logIsUpToDate', 'isVoter'])",
  },
  {
    id: 'configuration-waits-for-commit',
    name: 'a configuration takes effect only when it is committed',
    why: 'The majority that elects a leader and the one that commits entries can be disjoint.',
    changes: [
      {
        path: configurations,
        from: `configuration });
  }
  state.configuration = latest(state).configuration;`,
        to: `configuration });
  }
  state.configuration = configurationAt(state, state.commitIndex);`,
      },
      {
        path: 'spec/rules/commitment.ts',
        from: '  state.commitIndex = index;\n',
        to: `  state.commitIndex = index;
  state.configuration = configurationAt(state, state.commitIndex);
`,
      },
      {
        path: 'spec/rules/commitment.ts',
        from: "import { majorityIndex } from './quorum.ts';\n",
        to: "import { configurationAt } from './configurations.ts';\nimport { majorityIndex } from './quorum.ts';\n",
      },
      {
        path: 'spec/rules/append-entries.ts',
        from: '  if (commit > state.commitIndex) state.commitIndex = commit;\n',
        to: `  if (commit > state.commitIndex) state.commitIndex = commit;
  state.configuration = configurationAt(state, state.commitIndex);
`,
      },
      {
        path: 'spec/rules/append-entries.ts',
        from: 'import { adoptConfigurations } from',
        to: 'import { adoptConfigurations, configurationAt } from',
      },
    ],
  },
  {
    id: 'transfer-without-whole-log',
    name: 'the target of a transfer starts an election without the whole log of the leader',
    why: 'It cannot win. The term increases, and the cluster has no leader meanwhile.',
    hiddenFromSearch: ONLY_DISRUPTS,
    path: follower,
    from: "and(['termIsCurrent', 'mayCampaign', 'isVoter', 'diskHasRoom', 'holdsLeadersLog'])",
    to: "and(['termIsCurrent', 'mayCampaign', 'isVoter', 'diskHasRoom'])",
  },
  {
    id: 'leader-obeys-timeout-now',
    name: 'a leader starts an election on TimeoutNow',
    why: 'A delayed message from an old leader deposes the current one.',
    path: leader,
    from: "    ElectionRequested: ignore('The server is already the leader.'),\n",
    to: `    ElectionRequested: ignore('The server is already the leader.'),
    TimeoutNowRequest: { target: '#server.candidate.nominee' },
`,
  },
  {
    id: 'proposals-during-transfer',
    name: 'a leader accepts proposals during a leadership transfer',
    why: 'The target never has the whole log, so the transfer does not complete.',
    hiddenFromSearch: 'The transfer does not complete, but the old leader keeps leading.',
    path: leader,
    from: "            ClientProposal: { actions: 'refuseWhileTransferring' },\n",
    to: '',
  },
];

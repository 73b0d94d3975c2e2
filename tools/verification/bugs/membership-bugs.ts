/** Bugs in membership changes. */

import type { KnownBug } from './known-bug.ts';

const leader = 'spec/machines/leader.ts';
const reconfiguration = 'spec/rules/reconfiguration.ts';
const changes = 'spec/rules/member-changes.ts';
const quorum = 'spec/rules/quorum.ts';
const elections = 'spec/rules/elections.ts';
const replication = 'spec/rules/replication.ts';

export const membershipBugs: readonly KnownBug[] = [
  {
    id: 'answers-of-earlier-session',
    name: 'a response from before a server was removed and added again is accepted',
    why: 'The server may have lost the entries that this response acknowledges.',
    simulation: { mode: 'cluster', firstSeed: 145 },
    path: replication,
    from: '  return state.followers.get(event.from)?.session === event.session;\n',
    to: '  return state.followers.has(event.from);\n',
  },
  {
    id: 'change-before-own-commit',
    name: 'members are changed before the leader has committed an entry of its term',
    why: 'Two leaders can change the same configuration, and the majorities of the results can be disjoint.',
    hiddenFromSearch: 'Joint consensus keeps such changes safe. Only a rule of the thesis is violated.',
    path: leader,
    from: "      { guard: not('ownTermIsCommitted'), actions: 'refuseEarlyChange' },\n",
    to: '',
  },
  {
    id: 'second-change-under-way',
    name: 'members are changed while another change is in progress',
    why: 'The majorities before and after two changes can be disjoint.',
    simulation: { mode: 'cluster', firstSeed: 36 },
    exploration: { bounds: 'twoChanges', violation: /^I\d+: / },
    changes: [
      { path: leader, from: "      { guard: 'changeIsUnderWay', actions: 'refuseSecondChange' },\n", to: '' },
    ],
  },
  {
    id: 'new-half-decides-alone',
    name: 'one half of a joint configuration decides alone',
    why: 'The other half can decide differently.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    exploration: { bounds: 'replacement', violation: /^I\d+: / },
    changes: [
      {
        path: quorum,
        from: 'return hasMajority(voters, servers) && (oldVoters.length === 0 || hasMajority(oldVoters, servers));',
        to: 'return hasMajority(voters, servers) || oldVoters.length > 64;',
      },
      {
        path: quorum,
        from: 'return oldVoters.length === 0 ? reached : Math.min(reached, reachedByMajority(oldVoters, numberOf));',
        to: 'return oldVoters.length === 0 ? reached : Math.max(reached, 0);',
      },
    ],
  },
  {
    id: 'successor-stays-joint',
    name: 'only the leader that started a change can complete it',
    why: 'After an election the joint configuration stays for ever.',
    simulation: { mode: 'cluster', firstSeed: 12 },
    path: reconfiguration,
    from: 'return isJoint(state.configuration) && configurationIndex(state) <= state.commitIndex;',
    to: 'return isJoint(state.configuration) && state.pendingChange !== null && configurationIndex(state) <= state.commitIndex;',
  },
  {
    id: 'snapshot-restores-new-half',
    name: 'a server that starts from a snapshot ignores the old half of a joint configuration',
    why: 'For this server the new half decides alone, but not for the others.',
    simulation: { mode: 'cluster', firstSeed: 285 },
    path: 'spec/boot.ts',
    from: '{ index: snapshot.lastIncludedIndex, configuration: snapshot.configuration }',
    to: '{ index: snapshot.lastIncludedIndex, configuration: { ...snapshot.configuration, oldVoters: [] } }',
  },
  {
    id: 'snapshot-installs-new-half',
    name: "a server that installs a leader's snapshot ignores the old half of a joint configuration",
    why: 'For this server the new half decides alone, but not for the others.',
    path: 'spec/rules/install-snapshot.ts',
    from: 'restartConfigurations(state, index, snapshot.configuration);',
    to: 'restartConfigurations(state, index, { ...snapshot.configuration, oldVoters: [] });',
  },
  {
    id: 'restart-forgets-configurations',
    name: 'a server that starts ignores the configurations in its log',
    why: 'It uses the majority of its first configuration.',
    simulation: { mode: 'cluster', firstSeed: 2 },
    exploration: { bounds: 'replacement', violation: /^I\d+: / },
    path: 'spec/boot.ts',
    from: '  return [first, ...later];',
    to: '  return [first];',
  },
  {
    id: 'votes-use-committed-configuration',
    name: 'votes are counted with the committed configuration, copies with the latest one',
    why: 'Servers that are no longer voters can elect a leader.',
    exploration: { bounds: 'replacement', violation: /^I\d+: / },
    changes: [
      {
        path: elections,
        from: '  return isMajority(state.configuration, state.votesGranted);',
        to: '  return isMajority(configurationAt(state, state.commitIndex), state.votesGranted);',
      },
      {
        path: elections,
        from: "import { lastLogIndex, lastLogTerm } from './log.ts';\n",
        to: "import { configurationAt } from './configurations.ts';\nimport { lastLogIndex, lastLogTerm } from './log.ts';\n",
      },
    ],
  },
  {
    id: 'campaign-needs-committed-configuration',
    name: 'a server starts no election until it knows that its configuration is committed',
    why: 'After a crash of all servers none of them knows, so none can be elected.',
    changes: [
      {
        path: reconfiguration,
        from: '    return (next === undefined || next.index > commitIndex) && votes(configuration, id);',
        to: '    return next === undefined && index <= commitIndex && votes(configuration, id);',
      },
      {
        path: reconfiguration,
        from: '  return configurations.some(({ configuration }, place) => {',
        to: '  return configurations.some(({ index, configuration }, place) => {',
      },
    ],
  },
  {
    id: 'removed-leader-leaves-early',
    name: 'a leader that is removed steps down before C-new is committed',
    why: 'C-new may be in its log only.',
    path: reconfiguration,
    from: 'return !isVoter(state) && configurationIndex(state) <= state.lastApplied;',
    to: 'return !isVoter(state) && !isJoint(state.configuration);',
  },
  {
    id: 'removed-leader-stays',
    name: 'a leader that is removed does not step down',
    why: 'A server that is not a member leads the cluster.',
    simulation: { mode: 'cluster', firstSeed: 44 },
    path: reconfiguration,
    from: 'return !isVoter(state) && configurationIndex(state) <= state.lastApplied;',
    to: 'return !isVoter(state) && configurationIndex(state) < 0;',
  },
  {
    id: 'joint-ignores-new-servers',
    name: 'new servers do not count in a joint configuration',
    why: 'The new half decides with less than its majority.',
    path: quorum,
    from: '  const reached = reachedByMajority(voters, numberOf);',
    to: '  const known = voters.filter((id) => oldVoters.length === 0 || oldVoters.includes(id));\n  const reached = reachedByMajority(known, numberOf);',
  },
  {
    id: 'learner-caught-up-early',
    name: 'a learner counts as caught up before its round has ended',
    why: 'After its promotion, entries may not be committed until it has caught up.',
    hiddenFromSearch: 'Commits only wait until the new voter has caught up.',
    path: 'spec/rules/progress/answers.ts',
    from: 'follower.isCaughtUp = hasAnswered && follower.catchUpTargetIndex > 0 && follower.matchIndex >= follower.catchUpTargetIndex;',
    to: 'follower.isCaughtUp = hasAnswered;',
  },
  {
    id: 'snapshot-learner-inactive',
    name: 'a learner that has received only snapshots counts as inactive',
    why: 'It is to become a voter and has the whole log, but it is never promoted.',
    hiddenFromSearch: 'The learner also responds to heartbeats, so its promotion is only delayed.',
    path: 'spec/rules/check-quorum.ts',
    from: '  state.recentlyActive.add(event.from);\n',
    to: "  if (event.type === 'AppendEntriesResponse') state.recentlyActive.add(event.from);\n",
  },
  {
    id: 'address-change-promotes',
    name: 'a learner that changes its address becomes a voter',
    why: 'A change of the address must not change who can vote.',
    path: changes,
    from: "    case 'update':\n      if (!addresses.has(id)) return false;\n",
    to: "    case 'update':\n      if (!addresses.has(id)) return false;\n      if (learners.delete(id)) voters.add(id);\n",
  },
  {
    id: 'no-joint-configuration',
    name: 'any set of members can replace any other set in one step',
    why: 'The majorities before and after can be disjoint.',
    exploration: { bounds: 'replacement', violation: /^I\d+: / },
    path: reconfiguration,
    from: 'sameVoters(configuration, next) ? next : jointConfiguration(configuration, next)',
    to: 'sameVoters(configuration, next) ? next : { ...jointConfiguration(configuration, next), oldVoters: [] }',
  },
];

import { describe, expect, test } from 'vitest';
import { delays } from '../../../generated/delays.ts';
import { chartEvents } from '../../../generated/event-fields.ts';
import type { NodeId, Term } from '../../../spec/vocabulary.ts';
import { ScenarioCluster } from '../../../tools/verification/scenario/scenario-cluster.ts';
import { play, revise } from './play.ts';

const anywhere = { type: null } as const;

describe('the scenario language', () => {
  test('an unknown command is reported with its place and the known commands', () => {
    const script = '# a story\ncluster n1\nelekt n1';

    expect(() => play(script, 'a.scenario.txt')).toThrow(
      /^a\.scenario\.txt:3: No command is called "elekt"\. There are: cluster, timeout, /,
    );
  });

  const clusterOf = (size: number) =>
    `cluster ${Array.from({ length: size }, (_, at) => `n${at}`).join(' ')}`;

  test.each([
    ['the limit is 65536', `cluster n1\npropose n1 "${'x'.repeat(20_000_000)}"`],
    ['with at most 25 servers', clusterOf(3000)],
    ['has at most 25 servers', `${clusterOf(25)}\nadd n25`],
    ['Usage: event', `cluster n1\nevent n1 PeerGone ${'['.repeat(30_000)}${']'.repeat(30_000)}`],
    ['Usage: given', `cluster n1\ngiven n1 term 1 log ${'1'.repeat(100)}x`],
  ])('a script that is too large is refused at once: %s', (reason, script) => {
    expect(() => play(script, 'a.scenario.txt')).toThrow(reason);
  });

  test.each([
    ['timeout n1 elections', `timeout n1 ${Object.keys(delays.server).join('|')}`],
    ['event n1 Gone', `event n1 ${chartEvents.server.join('|')}`],
    ['event n1 PeerGone {"peer": 2}', 'event n1 PeerGone {"peer": string, "uptimeMs": number'],
    [
      'event n1 ReconfigurationRequested {}',
      'event n1 ReconfigurationRequested {"token": number, "changes": [{"kind": "',
    ],
    ['event n1 DiskFilled {', 'event n1 DiskFilled {'],
    ['deliver n1 n2', 'deliver n1->n2 [AppendEntriesRequest [2]]; * stands for any server'],
    ['propose n1 x', 'propose n1 "x" "y"'],
    ['propose n1 "a\\q"', 'propose n1 "x" "y"'],
    ['deliver n1->* PreVoteRequest 2', 'deliver n1->n2 [AppendEntriesRequest [2]]'],
    ['crash n1 losing', 'crash n1 [losing unsynced]'],
    ['partition n1 n2', 'partition n1 n2 | n3 n4 n5'],
    ['hold n1', 'hold n1->n2 [AppendEntriesRequest [2]]; * stands for any server'],
    ['cut n1->*', 'cut n1->n2'],
    ['mend n1->n2 n3', 'mend n1->n2'],
    ['expect n1 terms 2', 'expect n1 leader term 2 vote n1'],
    ['settle n1', 'settle'],
    ['cluster n1 keeping some', 'cluster n1 n2 n3 [batching 1]'],
    ['reconfigure n1 addWitness n2', 'reconfigure n1 addLearner n4, addVoter n5'],
    ['transfer n1 n2 n3', 'transfer n1 [n2]'],
    ['snapshotted n1 well', 'snapshotted n1 [failing]'],
    ['add', 'add n1'],
    ['given n1 log 1', 'given n1 term 3 log 1 1 3'],
  ])('a command with wrong arguments reports its usage: %s', (written, usage) => {
    const script = `cluster n1 n2\n${written}`;

    const playing = () => play(script, 'a.scenario.txt');

    expect(playing).toThrow(`a.scenario.txt:2: Usage: ${usage}`);
  });

  test('`event` gives a server an event that has no command of its own', () => {
    const script = 'cluster n1 n2 n3\nelect n1\nsettle\nevent n2 PeerGone {"peer": "n1", "uptimeMs": 5}';

    expect(play(script, 'a.scenario.txt').split('PeerGone')[1]).toContain('n2: follower.hearing => ');
  });

  test('`event` reads bytes as base64', () => {
    const proposal =
      'event n1 ClientProposal {"type": "ClientProposal", "token": 1, "commands": [{"base64": "eA=="}]}';
    const script = `cluster n1\nelect n1\nsettle\n${proposal}\nsettle\nexpect n1 machine x`;

    expect(() => play(script, 'a.scenario.txt')).not.toThrow();
  });

  test('a step that the model forbids is named in the transcript', () => {
    const lie = 'event n1 EntriesSaved {"index": 0, "term": 0, "currentTerm": 1}';

    expect(play(`cluster n1 n2 n3\nelect n1\n${lie}`, 'a.scenario.txt')).toContain(
      'n1 violates model (a candidate counts only durable votes of its term)',
    );
  });

  test('an indented line without a command is refused with its place', () => {
    const script = '# a story\n    n1: follower => leader';

    expect(() => play(script, 'a.scenario.txt')).toThrow(
      'a.scenario.txt:2: A transcript must directly follow its command.',
    );
  });

  test('a scenario must begin with a cluster', () => {
    expect(() => play('settle', 'a.scenario.txt')).toThrow(
      'a.scenario.txt:1: A scenario begins with: cluster n1 n2 n3',
    );
  });

  test('a failed expectation reports the actual values', () => {
    const script = 'cluster n1 n2 n3\nelect n1\nexpect n1 leader';

    const playing = () => play(script, 'a.scenario.txt');

    expect(playing).toThrow('a.scenario.txt:3: Expected n1 to have role leader; it has candidate.');
  });

  test('a message that is not in flight is reported, with those that are', () => {
    const script = 'cluster n1 n2 n3\ntimeout n1 electionTimeout\ndeliver n2->n1';

    const playing = () => play(script, 'a.scenario.txt');

    expect(playing).toThrow(
      'a.scenario.txt:3: No such message is in flight. There are: n1->n2 PreVoteRequest, n1->n3 PreVoteRequest.',
    );
  });

  test.each([
    ['timeout n1 heartbeatInterval', 'n1 has no heartbeatInterval running, but electionTimeout.'],
    ['saved n1', 'n1 has nothing to save.'],
    ['restart n1', 'n1 is running: crash it first.'],
    ['elect n9', 'There is no server n9.'],
    ['add n1', 'n1 is running: crash it first.'],
    ['snapshotted n1', 'n1 writes no snapshot.'],
    ['release n1->n2', 'No such message is held up. There are: none.'],
    ['cut n1->n9', 'There is no server n9.'],
    ['mend n1->n2', 'n1->n2 is not cut.'],
  ])('a command that is not possible now reports the reason: %s', (written, reason) => {
    const script = `cluster n1 n2\n${written}`;

    const playing = () => play(script, 'a.scenario.txt');

    expect(playing).toThrow(`a.scenario.txt:2: ${reason}`);
  });

  test('playing a scenario keeps its text, and replaces its trace', () => {
    const script = '# a story\n\ncluster n1\n    something old\n\n# the end\n';

    const played = play(script, 'a.scenario.txt');

    expect(played).toBe(
      '# a story\n\ncluster n1\n    n1: down => follower.silent\n    n1 starts electionTimeout\n\n# the end\n',
    );
  });
});

describe('the lines for tours', () => {
  const elected = 'cluster n1 n2 n3\nelect n1\nsettle\n';

  test.each([
    ['point n1', 'Usage: point at n1, n1->n2, entry 2 of n3, the election of n1, the chart, the explanation'],
    ['point at entry n1', 'Usage: point at n1'],
    ['task n2 is happy', 'Usage: task n2 leads, "x=5" is committed, n3 is down'],
    ['hint', 'Usage: hint [while n2 is up, n1 leads:] Select n2'],
    ['hint while n2 is happy: Cheer it up.', 'Usage: hint [while n2 is up, n1 leads:] Select n2'],
    ['task n1 leads', 'The task is solved before it begins. Choose another condition.'],
    ['task n2 leads', 'The commands below the task do not solve it.'],
  ])('a wrong line is refused with its place: %s', (line, problem) => {
    for (const run of [play, revise])
      expect(() => run(elected + line, 'a.scenario.txt')).toThrow(`a.scenario.txt:4: ${problem}`);
  });

  test.each([
    ['n2 leads', 'elect n2\nsettle'],
    ['two servers lead', 'partition n1 | n2 n3\nelect n2\nsettle'],
    ['no majority is connected', 'partition n1 | n2 | n3'],
    ['no majority is connected', 'crash n2\ncrash n3'],
    ['"x" is committed, n3 lacks "x"', 'cut n1->n3\npropose n1 "x"\nsettle'],
    ['n2 has committed "x"', 'elect n2\nsettle\npropose n2 "x"\nsettle'],
    ['n2 has "x"', 'propose n1 "x"\nsettle'],
    ['no server leads, n2 is up', 'crash n1'],
    ['n2 is down', 'crash n2'],
    ['n2 is candidate', 'elect n2'],
    ['n1 has a snapshot', 'propose n1 "x"\nsettle\nsnapshot n1\nsettle'],
  ])('a task is solved by its commands: %s', (conditions, solution) => {
    const script = `${elected}task ${conditions}\n${solution}`;

    expect(play(script, 'a.scenario.txt')).toContain(`task ${conditions}\n`);
  });
});

describe('the network of scenarios', () => {
  function candidates() {
    const cluster = new ScenarioCluster(['n1', 'n2']);
    cluster.timeout('n1', 'electionTimeout');
    cluster.timeout('n2', 'electionTimeout');
    cluster.trace = [];
    return cluster;
  }
  const typesOn = (cluster: ScenarioCluster, from: string) =>
    cluster.network.inFlight.filter((one) => one.from === from).map(({ message }) => message.type);

  test('a cut link loses the messages in flight and later ones, in one direction only', () => {
    const cluster = candidates();

    cluster.cut('n1', 'n2');
    cluster.deliver({ ...anywhere, from: 'n2', to: 'n1' });

    expect(typesOn(cluster, 'n1')).toEqual([]);
    expect(cluster.trace.filter((line) => line.startsWith('lost:'))).toEqual([
      'lost: n1 -> n2 PreVoteRequest term 1, last 0@0 (cut off)',
      'lost: n1 -> n2 PreVoteResponse term 1, granted (cut off)',
    ]);
  });

  test.each([
    ['mend', (cluster: ScenarioCluster) => cluster.mend('n1', 'n2')],
    ['heal', (cluster: ScenarioCluster) => cluster.heal()],
  ])('a restored link carries messages again: %s', (_, repair) => {
    const cluster = candidates();
    cluster.cut('n1', 'n2');

    repair(cluster);
    cluster.deliver({ ...anywhere, from: 'n2', to: 'n1' });

    expect(typesOn(cluster, 'n1')).toEqual(['PreVoteResponse']);
  });

  test('later messages overtake a delayed one, which is then delivered', () => {
    const cluster = candidates();

    cluster.hold({ ...anywhere, from: 'n1', to: 'n2' });
    cluster.deliver({ ...anywhere, from: 'n2', to: 'n1' });
    const meanwhile = typesOn(cluster, 'n1');
    cluster.release({ ...anywhere, from: 'n1', to: 'n2' });

    expect(meanwhile).toEqual(['PreVoteResponse']);
    expect(typesOn(cluster, 'n1')).toEqual(['PreVoteResponse', 'PreVoteRequest']);
    expect(cluster.trace).toContain('held up: n1 -> n2 PreVoteRequest term 1, last 0@0');
  });

  test('a number selects a message that is not the oldest of its type', () => {
    const script = 'cluster n1 n2\ntimeout n1 electionTimeout\nduplicate n1->n2\n';

    const second = play(`${script}hold n1->n2 PreVoteRequest 2`, 'a.scenario.txt');
    const third = () => play(`${script}hold n1->n2 PreVoteRequest 3`, 'a.scenario.txt');

    expect(second).toMatch(/held up: n1 -> n2 PreVoteRequest/);
    expect(third).toThrow('a.scenario.txt:4: No such message is in flight.');
  });

  test('settling keeps a delayed message; a partition loses it', () => {
    const cluster = candidates();
    cluster.hold({ ...anywhere, from: 'n1', to: 'n2' });

    cluster.settle();
    const heldCount = cluster.network.held.length;
    cluster.partition([['n1'], ['n2']]);

    expect(heldCount).toBe(1);
    expect(cluster.network.held).toEqual([]);
    expect(cluster.trace).toContain('lost: n1 -> n2 PreVoteRequest term 1, last 0@0 (cut off)');
  });

  test('the command that saves several disks accepts one without pending writes', () => {
    const cluster = new ScenarioCluster(['n1', 'n2']);
    cluster.step('n1', { type: 'ElectionRequested' });

    expect(() => cluster.saved('n1', 'n2')).toThrow('n2 has nothing to save.');
    expect(cluster.get('n1').hasUnsaved).toBe(true);
  });
});

describe('a revised scenario', () => {
  const written = [
    '# a story',
    'cluster n1 n2',
    'elect n1',
    'saved n1',
    'deliver n2->n1',
    'expect n1 leader term 1',
    '',
    'expect n2 term 0',
  ];

  test('has the actual traces and values, and no impossible commands', () => {
    const revised = revise(written.join('\n'), 'a.scenario.txt').split('\n');

    const commands = revised.filter((line) => !line.startsWith(' '));
    expect(commands).toEqual([
      '# a story',
      'cluster n1 n2',
      'elect n1',
      'saved n1',
      'expect n1 candidate.nominee term 1',
      '',
      'expect n2 term 0',
    ]);
    expect(revised).toContain('    n1 has saved: term 1, vote n1, log empty');
  });

  test('needs no further revision', () => {
    const revised = revise(written.join('\n'), 'a.scenario.txt');

    expect(revise(revised, 'a.scenario.txt')).toBe(revised);
    expect(play(revised, 'a.scenario.txt')).toBe(revised);
  });
});

describe('the checks of scenarios', () => {
  test('a broken rule of the design is a line of the trace, and later harm ends the scenario', () => {
    const cluster = new ScenarioCluster(['n1', 'n2', 'n3']);
    cluster.step('n1', { type: 'ElectionRequested' });
    cluster.settle();
    cluster.get('n2').disk.log.length = 0;

    cluster.step('n2', { type: 'HeartbeatRequested' });

    expect(cluster.trace.at(-1)).toBe(
      'n2 violates I13 (matchIndex is durable on the follower): n2 counts index 1 as durable on n2, but it is not.',
    );
    cluster.crash('n1', false);
    for (const id of ['n2', 'n3']) cluster.given(id, 0, []);
    cluster.step('n2', { type: 'ElectionRequested' });
    expect(() => cluster.settle()).toThrow('I1 (election safety) is violated by n2');
  });

  test('a vote that is sent before it is durable is reported', () => {
    const cluster = new ScenarioCluster(['n1', 'n2', 'n3']);
    const voter = cluster.get('n2');
    voter.saveTermAndVote = () => undefined;
    cluster.step('n1', { type: 'ElectionRequested' });
    cluster.saved('n1');

    cluster.deliver({ ...anywhere, from: 'n1', to: 'n2' });

    expect(cluster.trace.at(-1)).toMatch(
      /^n2 violates I14 \(persist before send\): RequestVoteResponse of term 1 left/,
    );
    expect(voter.disk).toMatchObject({ currentTerm: 0 as Term, votedFor: null as NodeId | null, log: [] });
  });

  test('a paused server takes no steps, and its messages wait', () => {
    const cluster = new ScenarioCluster(['n1', 'n2', 'n3']);
    cluster.step('n1', { type: 'ElectionRequested' });
    cluster.pause('n2');

    cluster.settle();

    expect(cluster.get('n1').server.role).toMatch(/^leader/);
    expect(cluster.get('n2').server.currentTerm).toBe(0);
    for (const deed of [() => cluster.propose('n2', ['x']), () => cluster.applied('n2')])
      expect(deed).toThrow('n2 is paused: resume it first.');
    expect(() => cluster.deliver({ from: 'n1', to: 'n2', ...anywhere })).toThrow(
      'No such message is in flight',
    );
    expect(() => cluster.resume('n1')).toThrow('n1 is not paused.');
    cluster.resume('n2');
    cluster.settle();
    expect(cluster.get('n2').server.leaderId).toBe('n1');
  });
});

import { describe, expect, test } from 'vitest';
import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import type { TracedMoment } from '../../../tools/inspect/protocol/inspection.ts';
import { leadersIn, played, recorded, textsOf } from './recorded-playground.ts';

const three = ['cluster n1 n2 n3'];

describe('the commands of a playground', () => {
  test('an impossible command gives a reason and changes nothing', () => {
    const { playground, moments } = played(three);
    const before = moments.length;

    expect(() => playground.perform('deliver n1->n2')).toThrow(
      'deliver n1->n2: No such message is in flight. There are: none.',
    );
    expect(() => playground.perform('elekt n1')).toThrow('elekt n1: No command is called "elekt".');
    expect(() => playground.perform('crash n9')).toThrow('crash n9: There is no server n9.');
    expect(() => playground.perform('restart n1')).toThrow('restart n1: n1 is running: crash it first.');
    expect(playground.commands).toEqual(three);
    expect(moments).toHaveLength(before);
  });

  test('the first command is `cluster`, and there is only one cluster', () => {
    const { playground } = played([]);

    expect(() => playground.perform('settle')).toThrow(
      'settle: There is no cluster yet. Start with: cluster n1 n2 n3',
    );
    playground.perform('cluster n1');
    expect(() => playground.perform('cluster n1 n2')).toThrow('There is a cluster already');
  });

  test('messages in flight, unsaved writes and running timers are visible', () => {
    const { playground } = played([...three, 'elect n1', 'timeout n2 electionTimeout']);

    const [first, second] = playground.servers;
    expect(first?.unsaved).toEqual([
      'n1 writes term 1, vote n1',
      'n1 .. n2 RequestVoteRequest term 1, last 0@0, forced (waits for the disk)',
      'n1 .. n3 RequestVoteRequest term 1, last 0@0, forced (waits for the disk)',
    ]);
    expect(second?.timers.map(({ timer }) => timer)).toEqual(['electionTimeout']);
    expect(second?.timers[0]?.remainingMs).toBeGreaterThanOrEqual(150);
    expect(playground.inFlight.map(({ from, to, text }) => `${from} ${to} ${text}`)).toEqual([
      'n2 n1 PreVoteRequest term 1, last 0@0',
      'n2 n3 PreVoteRequest term 1, last 0@0',
    ]);
  });

  test('every message can be selected, also the second of two equal ones', () => {
    const { playground } = played([...three, 'timeout n1 electionTimeout', 'duplicate n1->n2']);
    const [copy] = playground.inFlight.slice(-1);

    playground.perform(`hold ${copy?.selection}`);

    expect(copy?.selection).toBe('n1->n2 PreVoteRequest 2');
    expect(playground.inFlight.filter(({ isHeld }) => isHeld).map(({ id }) => id)).toEqual([copy?.id]);
    expect(playground.inFlight.at(-1)?.selection).toBe('n1->n2 PreVoteRequest');
  });

  test('a cut loses messages in one direction only', () => {
    const { playground, moments } = played([...three, 'cut n2->n1', 'elect n1', 'saved n1']);

    playground.perform('deliver n1->n2');
    playground.perform('saved n2');

    expect(textsOf(moments, 'lost')).toEqual(['RequestVoteResponse term 1, granted (cut off)']);
    expect(textsOf(moments, 'partition')).toEqual(['n2->n1 is cut']);
    expect(playground.cuts).toEqual(['n2->n1']);
  });

  test('a paused leader does not notice its successor, and the run is a valid scenario', () => {
    const { playground, moments } = played([...three, 'elect n1', 'settle', 'pause n1']);

    playground.advance(2_000);

    expect(leadersIn(playground)).toHaveLength(2);
    expect(playground.servers.map(({ isPaused }) => isPaused)).toEqual([true, false, false]);
    expect(textsOf(moments, 'pause')).toEqual(['n1 is paused']);
    playground.perform('resume n1');
    playground.advance(100);
    expect(leadersIn(playground)).not.toContain('n1');
    expect(playground.script()).toContain('resume n1\n    n1 goes on\n');
  });

  test('a partition is reported before its lost messages, and is visible until it heals', () => {
    const { playground, moments } = played([...three, 'timeout n1 electionTimeout']);
    moments.length = 0;

    playground.perform('partition n1 | n2 n3');
    const { sides } = playground;
    playground.perform('heal');

    expect(moments.map((one) => (one.type === '@raftchart.note' ? one.note.kind : one.type))).toEqual([
      'command',
      'partition',
      'lost',
      'lost',
      'command',
      'partition',
    ]);
    expect(sides).toEqual([['n1'], ['n2', 'n3']]);
    expect(textsOf(moments, 'partition')).toEqual(['n1 | n2 n3', 'All links are restored.']);
    expect(playground.sides).toEqual([]);
  });

  test('an expectation is in the script, but is not an event', () => {
    const { playground, moments } = played(three);
    const before = moments.length;

    playground.perform('expect n1 follower.silent term 0');

    expect(moments).toHaveLength(before);
    expect(playground.commands.at(-1)).toBe('expect n1 follower.silent term 0');
    expect(() => playground.perform('expect n1 leader')).toThrow('Expected n1 to have role leader');
    expect(playground.commands).toHaveLength(2);
  });

  test('messages come in order: the command, then its causes and effects', () => {
    const { playground, moments } = played(['cluster n1 n2', 'crash n2']);
    moments.length = 0;

    playground.addStory('n2 comes back.');
    playground.perform('restart n2');

    expect(moments.map((one) => (one.type === '@raftchart.note' ? one.note.kind : one.type))).toEqual([
      'story',
      'command',
      'up',
      '@raftchart.step',
    ]);
    expect(textsOf(moments, 'command')).toEqual(['restart n2']);
  });
});

describe('the virtual time of a playground', () => {
  test('a cluster without faults elects a leader and keeps it', () => {
    const { playground } = played(three);

    playground.advance(1000);
    const [leader] = leadersIn(playground);
    playground.advance(2000);

    expect(leader).toBeDefined();
    expect(leadersIn(playground)).toEqual([leader]);
    expect(playground.nowMs).toBe(3000 + three.length * 3);
    expect(playground.violations).toEqual([]);
  });

  test('the commands of scheduled events give the same script when they are run manually', () => {
    const { playground } = played(three);
    playground.advance(1500);

    const again = played(playground.commands).playground;

    expect(again.script()).toBe(playground.script());
  });

  test('later messages on a link overtake a held one', () => {
    const { playground } = played([...three, 'timeout n1 electionTimeout', 'hold n1->n2']);

    playground.advance(400);
    const held = playground.inFlight.find(({ isHeld }) => isHeld);
    playground.perform('release n1->n2');

    expect(leadersIn(playground)).toHaveLength(1);
    expect(held?.text).toBe('PreVoteRequest term 1, last 0@0');
    expect(playground.inFlight.find(({ id }) => id === held?.id)?.arrivesMs).toBeGreaterThan(
      playground.nowMs,
    );
  });

  test('a manual step takes a millisecond, and scheduled events move by the same time', () => {
    const { playground } = played(three);
    const before = playground.upcoming?.atMs ?? 0;
    const beganMs = playground.nowMs;

    playground.perform('elect n1');
    playground.perform('crash n1');

    expect(playground.nowMs).toBe(beganMs + 1);
    expect(playground.upcoming?.atMs).toBe(before + 1);
  });

  test('a majority without its leader elects another one', () => {
    const { playground } = played(three);
    playground.advance(1000);
    const [old] = leadersIn(playground);
    const others = ['n1', 'n2', 'n3'].filter((id) => id !== old);

    playground.perform(`partition ${old} | ${others.join(' ')}`);
    playground.advance(1500);

    expect(leadersIn(playground)).toHaveLength(1);
    expect(others).toContain(leadersIn(playground)[0]);
  });
});

describe('a repeated run', () => {
  const busy = (playground: Playground) => {
    playground.addStory('Three servers.');
    playground.perform('cluster n1 n2 n3');
    playground.advance(700);
    const [leader] = leadersIn(playground);
    playground.perform(`propose ${leader} "x" "y"`);
    playground.advance(37);
    playground.perform(`crash ${leader} losing unsynced`);
    playground.advance(600);
    playground.perform(`restart ${leader}`);
    playground.advance(300);
  };

  test('has the same messages for the same seed and commands', () => {
    const [one, other] = [played([], 7), played([], 7)];

    busy(one.playground);
    busy(other.playground);

    expect(other.moments).toEqual(one.moments);
    expect(one.moments.length).toBeGreaterThan(100);
  });

  test('differs for another seed', () => {
    const [one, other] = [played([], 7), played([], 8)];

    busy(one.playground);
    busy(other.playground);

    expect(other.playground.commands).not.toEqual(one.playground.commands);
  });

  test('continues in the same way if it is a fork of all commands', () => {
    const { playground, moments } = played([], 7);
    busy(playground);
    const copied: TracedMoment[] = [];

    const fork = playground.fork(playground.commands.length, (one) => void copied.push(one));
    const soFar = [...moments];
    const copiedSoFar = [...copied];
    for (let count = 0; count < 50; count += 1) expect(fork.next()).toBe(playground.next());

    expect(copiedSoFar).toEqual(soFar);
    expect(fork.script()).toBe(playground.script());
  });

  test('does not contain later commands if it is a fork, and does not change the first run', () => {
    const { playground } = played([], 7);
    busy(playground);
    const script = playground.script();

    const fork = playground.fork(10);
    fork.perform('crash n2');

    expect(fork.commands).toEqual([...playground.commands.slice(0, 10), 'crash n2']);
    expect(fork.script().startsWith('# Three servers.\ncluster n1 n2 n3\n')).toBe(true);
    expect(playground.script()).toBe(script);
  });
});

describe('the invariant check of a playground', () => {
  /** A core that grants every vote. */
  const forgetful: ServerCore = {
    start: generatedCore.start,
    step(server, event, effects) {
      if (event.type === 'RequestVoteRequest') server.votedFor = null;
      generatedCore.step(server, event, effects);
    },
  };
  const twoCandidates = ['cluster n1 n2 n3', 'elect n1', 'elect n2', 'saved n1 n2'];

  test('reports the first broken rule of the design and the first harm, and the run continues', () => {
    const { playground, moments } = played(twoCandidates, 1, forgetful);

    playground.perform('settle');
    playground.advance(500);

    expect(playground.violations.map(({ name }) => name)).toEqual([
      'term and vote never regress',
      'election safety',
    ]);
    expect(textsOf(moments, 'violation')).toEqual(
      playground.violations.map(({ name, seen }) => `${name}: ${seen}`),
    );
    expect(playground.commands).toContain('settle');
  });

  test('finds nothing in the same commands without the bug', () => {
    const { playground } = played(twoCandidates);

    playground.perform('settle');

    expect(playground.violations).toEqual([]);
  });

  test('keeps a command that failed after some steps, and a fork repeats it', () => {
    const breaking: ServerCore = {
      start: generatedCore.start,
      step(server, event, effects) {
        if (event.type === 'HeartbeatRequested') throw new Error('It broke.');
        generatedCore.step(server, event, effects);
      },
    };
    const { playground, moments } = played(three, 1, breaking);

    expect(() => playground.perform('heartbeat n1')).toThrow('heartbeat n1: It broke.');

    expect(playground.commands).toEqual([...three, 'heartbeat n1']);
    expect(moments.at(-1)).toMatchObject({ lines: [{ kind: 'step', threw: 'It broke.' }] });
    expect(playground.fork(2).commands).toEqual(playground.commands);
  });
});

describe('a cluster with a client', () => {
  const withClient = () => {
    const { moments, onMoment } = recorded();
    const playground = new Playground({ hasClient: true, onMoment });
    playground.perform('cluster n1 n2 n3 n4 n5');
    return { playground, moments };
  };

  test('elects a leader, which commits a value now and then', () => {
    const { playground } = withClient();

    playground.advance(1500);

    expect(leadersIn(playground)).toHaveLength(1);
    for (const { machine } of playground.servers)
      expect(machine.slice(0, 4)).toEqual(['x=1', 'y=2', 'z=3', 'x=4']);
  });

  test('a paced scenario waits for its timers, and nothing else becomes due', () => {
    const playground = new Playground({ isPaced: true });
    for (const command of ['cluster n1 n2 n3', 'timeout n1 electionTimeout', 'settle'])
      playground.perform(command);

    expect(leadersIn(playground)).toEqual(['n1']);
    expect(playground.nowMs).toBeGreaterThan(200);
    playground.advance(1000);
    expect(leadersIn(playground)).toEqual(['n1']);
    expect(Playground.repeat(playground.inputs).nowMs).toBe(playground.nowMs);
  });

  test('repeats the same run from what the user did', () => {
    const { playground, moments } = withClient();
    playground.advance(700.4);
    const [leader = ''] = leadersIn(playground);
    playground.perform(`crash ${leader} losing unsynced`);
    playground.advance(333.3);
    playground.perform(`restart ${leader}`);
    playground.next();
    playground.perform('partition n1 n2 | n3 n4 n5');
    playground.advance(90);

    const { moments: repeated, onMoment } = recorded();
    const other = Playground.repeat(playground.inputs, { onMoment });

    expect(repeated).toEqual(moments);
    expect(other.inputs).toEqual(playground.inputs);
    expect(playground.inputs).toHaveLength(6);
    other.advance(500);
    playground.advance(500);
    expect(other.servers.map(({ role }) => role)).toEqual(playground.servers.map(({ role }) => role));
  });
});

import { describe, expect, it } from 'vitest';
import { electionSteps } from '../../../tools/inspect/playground/live-suggestion.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import type { Weight } from '../../../tools/inspect/run/what-happened.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';

/** The history of a run with these commands. It is updated after each of them, as on the page. */
function historyOf(commands: readonly string[], timeline = new Timeline()) {
  const history = new RunHistory(timeline);
  const playground = new Playground({ onMoment: (message) => timeline.take(message) });
  const perform = (more: readonly string[]) => {
    for (const command of more) {
      playground.perform(command);
      history.update();
    }
  };
  perform(commands);
  return { history, timeline, playground, perform };
}

const elected = ['cluster n1 n2 n3', 'elect n1', 'settle'];
const wordsOf = (history: RunHistory, weight: Weight = 'step') =>
  history
    .eventsBetween(0, Number.POSITIVE_INFINITY, weight)
    .filter(({ text }) => !text.includes('starts'))
    .map(({ text }) => text);

describe('the words of a run', () => {
  it('tell an election', () => {
    const { history } = historyOf(elected);

    expect(wordsOf(history).slice(0, 4)).toEqual([
      'n1 is told to start an election and asks for votes in term 1',
      'n2 votes for n1',
      'n3 votes for n1',
      'n1 leads term 1',
    ]);
    expect(wordsOf(history, 'headline')).toEqual(['n1 leads term 1']);
  });

  it('tell a put from the client to its answer', () => {
    const { history, timeline, perform } = historyOf(elected);
    const before = timeline.last;

    perform(['propose n1 "x=3"', 'settle']);

    const told = history.eventsBetween(before + 1, timeline.last, 'step').map(({ text }) => text);
    expect(told).toEqual([
      'n1 gets x=3 from a client',
      'n2 stores x=3',
      'n3 stores x=3',
      'x=3 is committed',
      'n1 responds to the client: x=3 is done',
    ]);
  });

  it('do not call a put at a follower refused, because a real server forwards it', () => {
    const { history } = historyOf([
      'cluster n1 n2 n3',
      'propose n2 "x=1"',
      ...elected.slice(1),
      'propose n2 "x=2"',
    ]);

    expect(wordsOf(history).filter((text) => text.includes('x='))).toEqual([
      'n2 knows no leader for x=1',
      'n2 redirects x=2 to the leader, n1',
    ]);
  });

  it('replay a whole election, although the kill is reported in its middle', () => {
    const { history, timeline } = historyOf([...elected, 'elect n2', 'crash n1', 'settle']);

    const captions = electionSteps(history, timeline.last).map(({ text }) => text);

    expect(captions.join()).toMatch(/asks for votes in term 2.*n1 is killed.*n3 votes.*n2 leads term 2/);
  });

  it('do not blame the majority if a leader steps down for another reason', () => {
    const { history } = historyOf([...elected, 'event n1 DiskFilled {}']);

    expect(wordsOf(history, 'headline').at(-1)).toBe('n1 no longer leads');
  });

  it('say why a server refuses its vote', () => {
    const behind = ['crash n3', 'propose n1 "x=3"', 'settle', 'restart n3', 'crash n1', 'elect n3', 'settle'];
    const { history } = historyOf([...elected, ...behind]);

    expect(wordsOf(history)).toContain("n2 refuses its vote: n3's log is older");
  });

  it('say that a server asks for pre-votes because it hears no leader', () => {
    const { history, playground } = historyOf([...elected, 'crash n1']);

    playground.advance(1_000);
    history.update();

    expect(wordsOf(history).find((text) => text.includes('pre-votes'))).toMatch(
      /^n[23] hears no leader for \d+ ms and asks for pre-votes$/,
    );
  });

  it('tell that an entry is overwritten, and that a server is back', () => {
    const lost = ['partition n1 | n2 n3', 'propose n1 "z=9"', 'saved n1', 'elect n2', 'settle', 'heal'];
    const { history } = historyOf([...elected, ...lost, 'heartbeat n2', 'settle', 'crash n3', 'restart n3']);

    expect(wordsOf(history, 'headline')).toEqual(
      expect.arrayContaining([
        'n1 is cut off from the others',
        'all servers are connected again',
        'n1 no longer leads: term 2 is newer',
        'n1 overwrites z=9',
        'n3 is killed',
      ]),
    );
  });
});

describe('the words for cut links', () => {
  const textAfter = (...cuts: readonly string[]) => wordsOf(historyOf([...elected, ...cuts]).history).at(-1);

  it('name the smaller side, single links and one direction', () => {
    expect(textAfter('partition n1 n2 | n3')).toBe('n3 is cut off from the others');
    expect(textAfter('cut n1->n2', 'cut n2->n1')).toBe('n1 and n2 are cut off from each other');
    expect(textAfter('cut n1->n3', 'cut n2->n3')).toBe('no message gets from n1 and n2 to n3');
    expect(textAfter('cut n1->n3', 'cut n2->n3', 'cut n3->n1', 'cut n3->n2')).toBe(
      'n3 is cut off from the others',
    );
    expect(textAfter('cut n1->n3', 'heal')).toBe('all servers are connected again');
  });
});

describe('the history of a run', () => {
  it('has the periods of each server, and a stopped leader does not lead', () => {
    const { history } = historyOf([...elected, 'crash n1', 'restart n1']);
    const periods = history.periodsOf('n1').map(({ role, term, state }) => `${role} ${term} ${state}`);

    expect(periods).toEqual([
      'follower 0 follower',
      'candidate 1 candidate',
      'leader 1 leader',
      'follower 1 down',
      'follower 1 follower',
    ]);
    expect(history.leaderships).toMatchObject([{ leader: 'n1', term: 1, until: expect.any(Number) }]);
    expect(history.periodsOf('n1').at(-1)?.until).toBe(null);
  });

  it('has every copy of an entry with the moments of its life', () => {
    const lost = ['partition n1 | n2 n3', 'propose n1 "z=9"', 'saved n1', 'elect n2', 'settle', 'heal'];
    const { history, timeline } = historyOf([...elected, ...lost, 'heartbeat n2', 'settle']);

    const [configuration, lostEntry, noop] = history.entriesOf('n1');
    expect(configuration).toMatchObject({ text: 'config', removedIn: null });
    expect(lostEntry).toMatchObject({ text: 'z=9', term: 1, committedIn: null, removedIn: noop?.appendedIn });
    expect(noop).toMatchObject({ text: 'no-op', term: 2, removedIn: null });
    expect(lostEntry?.storedIn).toBeGreaterThan(lostEntry?.appendedIn ?? 0);
    const textsAt = (moment: number) => history.logAt('n1', moment, 5).map(({ text }) => text);
    expect(textsAt(lostEntry?.appendedIn ?? 0)).toEqual(['config', 'z=9']);
    expect(textsAt(timeline.last)).toEqual(['config', 'no-op']);
  });

  it('has one moment of commitment for all copies: when the leader commits the entry (§5.3)', () => {
    const { history } = historyOf([...elected, 'propose n1 "x=3"', 'settle']);
    const [own, copy] = ['n1', 'n2'].map((server) => history.entriesOf(server)[1]);
    if (own === undefined || copy === undefined) throw new Error('The entry is missing.');

    expect(copy.committedIn).toBe(null);
    expect(history.commitOf(copy)).toBe(own.committedIn);
    expect(history.commitOf({ index: 2, term: 9 })).toBe(null);
  });

  it('follows a put to every server and back to the client', () => {
    const { history } = historyOf([...elected, 'propose n1 "x=3"', 'settle', 'heartbeat n1', 'settle']);
    const request = history.requests[0];
    if (request === undefined) throw new Error('There is no request.');

    const copies = history.copiesOf(request);

    expect(request).toMatchObject({ server: 'n1', kind: 'put', text: 'x=3', outcome: 'done', index: 2 });
    expect(copies.map(({ server }) => server)).toEqual(['n1', 'n2', 'n3']);
    for (const { appendedIn, storedIn, committedIn, appliedIn } of copies) {
      const moments = [appendedIn, storedIn ?? 0, committedIn ?? 0, appliedIn ?? 0];
      expect(moments.toSorted((one, other) => one - other)[0]).toBe(appendedIn);
      expect(appliedIn).toBeGreaterThan(committedIn ?? 0);
    }
    expect(request.respondedIn).toBe(copies[0]?.appliedIn);
  });

  it('keeps the answer of a read, and a request of a killed server gets none', () => {
    const { history } = historyOf([...elected, 'read n1', 'settle', 'propose n1 "x=3"', 'crash n1']);

    expect(history.requests).toMatchObject([
      { kind: 'read', outcome: 'done', respondedIn: expect.any(Number) },
      { kind: 'put', outcome: 'unknown', respondedIn: expect.any(Number) },
    ]);
  });

  it('has messages with their kind and their entries', () => {
    const { history, timeline, perform } = historyOf(elected);
    const before = timeline.last + 1;
    perform(['propose n1 "x=3"', 'settle', 'heartbeat n1']);

    const drawn = history
      .messagesBetween(before, timeline.last)
      .map(({ flight, kind, isResponse, entries }) => [flight.to, kind, isResponse, ...entries].join(' '));

    expect(drawn).toEqual([
      'n2 entries false x=3',
      'n3 entries false x=3',
      'n1 heartbeat true',
      'n1 heartbeat true',
      'n2 heartbeat false',
      'n3 heartbeat false',
    ]);
  });

  it('says what ended a leadership, and for how long there was no leader', () => {
    const { history, playground } = historyOf([...elected, 'crash n1']);
    const killed = history.leaderChanges;

    playground.advance(1_000);
    history.update();

    expect(killed).toMatchObject([{ cause: { text: 'n1 is killed' }, result: null }]);
    const [change] = history.leaderChanges;
    expect(change?.result?.text).toMatch(/^n[23] leads term \d$/);
    expect(change?.withoutLeaderMs).toBeGreaterThan(100);
    expect(change?.withoutLeaderMs).toBeLessThan(1_000);
  });

  it('names a transfer as the reason for a new leader', () => {
    const { history } = historyOf([...elected, 'transfer n1 n2', 'settle']);

    expect(history.leaderChanges).toMatchObject([
      { cause: { text: 'n1 is asked to transfer leadership to n2' }, result: { text: 'n2 leads term 2' } },
    ]);
    expect(history.leaderChanges[0]?.withoutLeaderMs).toBeLessThan(20);
  });

  it('finds moments by words, keys, servers, terms and types of events', () => {
    const more = ['propose n1 "x=1"', 'propose n1 "x=12"', 'settle', 'elect n2', 'settle'];
    const { history } = historyOf([...elected, ...more]);
    const found = (text: string) => history.find(text).map((moment) => history.eventAt(moment)?.text);

    expect(found('n3 votes')).toEqual(['n3 votes for n1', 'n3 votes for n2']);
    expect(found('x=1')).not.toContain('x=12 is committed');
    expect(found('committed x=12')).toContain('x=12 is committed');
    expect(found('n2 leads TERM 2')).toEqual(['n2 leads term 2']);
    expect(found('ClientProposal')).toHaveLength(2);
    expect(found(' ')).toEqual([]);
  });

  it('finds the steps that enter a state, by its name or its path', () => {
    const { history, timeline } = historyOf([...elected, 'heartbeat n1', 'settle']);
    const servers = (text: string) => history.find(text).map((moment) => timeline.moment(moment)?.actor);

    expect(servers('hearing')).toEqual(['n2', 'n3']);
    expect(servers('candidate.nominee')).toEqual(['n1']);
  });

  it('drops what is older than its timeline, and keeps the log', () => {
    const { history, timeline, playground } = historyOf(elected, new Timeline(40));
    playground.perform('propose n1 "x=3"');

    for (let count = 0; count < 40; count += 1) {
      playground.advance(100);
      history.update();
    }

    expect(timeline.first).toBeGreaterThan(100);
    expect(history.eventAt(timeline.first - 1)).toBe(null);
    expect(history.eventsBetween(0, timeline.last)).toHaveLength(timeline.last - timeline.first + 1);
    expect(history.heartbeatsOf('n2').every((moment) => moment >= timeline.first)).toBe(true);
    expect(history.periodsOf('n1').at(-1)?.role).toBe('leader');
    expect(history.logAt('n2', timeline.first, 5).map(({ text }) => text)).toEqual(['config', 'x=3']);
  });

  it('continues after moments that were dropped before it saw them', () => {
    const timeline = new Timeline(40);
    const history = new RunHistory(timeline);
    const playground = new Playground({ onMoment: (message) => timeline.take(message) });
    for (const command of elected) playground.perform(command);
    history.update();
    const seen = timeline.last;

    playground.perform('propose n1 "x=3"');
    playground.advance(2_000);
    history.update();

    expect(timeline.first).toBeGreaterThan(seen + 1);
    expect(history.eventAt(timeline.first)?.moment).toBe(timeline.first);
    expect(history.timeAt(timeline.last)).toBe(timeline.moment(timeline.last)?.timeMs);
    expect(history.logAt('n3', timeline.last, 5).map(({ text }) => text)).toEqual(['config', 'x=3']);
    expect(history.periodsOf('n1').at(-1)?.role).toBe('leader');
  });

  it('counts entries, heartbeats and requests in columns, and shows every leadership', () => {
    const puts = ['propose n3 "refused=1"', 'propose n1 "x=1" "x=2"', 'settle'];
    const more = [...puts, 'crash n1', 'elect n2', 'settle', 'crash n2'];
    const { history, timeline } = historyOf([...elected, ...more]);
    const [killed = 0] = history.find('n1 is killed');
    const edges = [0, 5, killed, timeline.last, timeline.last + 1];

    const { requests, servers } = history.columnsOf(edges);

    expect([...requests]).toEqual([0, 2, 0, 0]);
    const sum = (numbers: ArrayLike<number> = []) =>
      Array.from(numbers).reduce((one, other) => one + other, 0);
    expect(sum(servers.get('n1')?.entries)).toBe(3);
    expect(sum(servers.get('n3')?.entries)).toBe(4);
    expect(servers.get('n3')?.isHeard[0]).toBe(0);
    expect(servers.get('n3')?.isHeard[1]).toBe(1);
    const leaders = (server: string) =>
      servers.get(server)?.periods.map((period) => period?.role === 'leader');
    expect(leaders('n1')).toEqual([false, true, false, false]);
    expect(leaders('n2')).toEqual([false, false, true, false]);
  });
});

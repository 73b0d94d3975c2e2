/** `raftchart top` combines the responses of servers, and prints them as a table. */

import { describe, expect, it } from 'vitest';
import { durationText, tableOf } from '../../../../tools/command-line/top/table.ts';
import type { MemberResponse, NoResponse } from '../../../../tools/lib/members/ask-server.ts';
import type { ClusterStatus } from '../../../../tools/lib/members/cluster-status.ts';
import { ClusterWatcher } from '../../../../tools/lib/members/cluster-watcher.ts';
import { metricsIn } from '../../../../tools/lib/members/metrics-text.ts';
import { widthOf } from '../../../../tools/lib/terminal/text-width.ts';

const at = (number: number) => `http://h${number}:2379`;
const members = [1, 2, 3].map((number) => ({
  id: `${number}`,
  name: `n${number}`,
  clientUrls: [at(number)],
  isLearner: number === 3,
}));

function metricsOf(role: string, [first, last]: readonly [number, number], more: readonly string[] = []) {
  const own = [
    `raftchart_role{role="${role.split('.')[0]}",state="${role}"} 1`,
    `raftchart_first_log_index ${first}`,
    `raftchart_last_log_index ${last}`,
  ];
  return metricsIn([...own, ...more].join('\n'));
}

function follower(member: number, progress: string, [next, match, messages, bytes]: readonly number[]) {
  return [
    `raftchart_follower_progress{member="${member}",progress="${progress}"} 1`,
    `raftchart_follower_next_index{member="${member}"} ${next}`,
    `raftchart_follower_match_index{member="${member}"} ${match}`,
    `raftchart_follower_in_flight_messages{member="${member}"} ${messages}`,
    `raftchart_follower_in_flight_bytes{member="${member}"} ${bytes}`,
  ];
}

function responseOf(number: number, more: Partial<MemberResponse> = {}): MemberResponse {
  return {
    clusterId: 'c1',
    memberId: `${number}`,
    leaderId: '1',
    term: 5,
    commitIndex: 1204,
    lastApplied: 1203,
    members,
    metrics: metricsOf('follower.hearing', [1000, 1204]),
    ...more,
  };
}

const leader = responseOf(1, {
  metrics: metricsOf(
    'leader.supported.heartbeat',
    [1, 1210],
    [
      ...follower(2, 'replicate.free', [1211, 1204, 3, 4096]),
      ...follower(3, 'probe.paused', [1105, 1104, 0, 0]),
    ],
  ),
});

/** A watcher whose answers and clock the test controls. */
class Watched {
  nowMs = 1_000_000;
  readonly responses = new Map<string, MemberResponse | NoResponse>();
  readonly polled: string[] = [];
  readonly #watcher: ClusterWatcher;

  constructor(endpoints: readonly string[], areGuessed = false) {
    this.#watcher = new ClusterWatcher({
      endpoints,
      areGuessed,
      nowMs: () => this.nowMs,
      fetchStatus: async (endpoint) => {
        this.polled.push(endpoint);
        return this.responses.get(endpoint) ?? { reason: 'connection refused' };
      },
    });
  }

  setResponses(...numbers: readonly [number, MemberResponse][]): void {
    for (const [number, response] of numbers) this.responses.set(at(number), response);
  }

  async poll(): Promise<ClusterStatus> {
    const status = await this.#watcher.poll();
    if ('reasons' in status) throw new Error('No server answers.');
    return status;
  }
}

async function threeWithOneSilent(): Promise<ClusterStatus> {
  const watched = new Watched([at(1)]);
  watched.setResponses([1, leader], [2, responseOf(2)], [3, responseOf(3)]);
  await watched.poll();
  watched.nowMs += 7000;
  await watched.poll();
  watched.responses.delete(at(3));
  watched.nowMs += 12_000;
  return watched.poll();
}

describe('the table', () => {
  it('has a row for each member, with its own status and the progress that the leader reports', async () => {
    const status = await threeWithOneSilent();

    expect(tableOf(status, { width: 200, colours: false })).toEqual([
      'cluster c1: term 5, n1 leads, 3 members, 1 does not answer',
      '',
      'MEMBER  ROLE      TERM  LOG         COMMIT  APPLIED  LAG  PROGRESS        NEXT  MATCH    IN FLIGHT  ENDPOINT        STATE                       RAFTCHART  STORE VERSION',
      'n1      leader       5  1..1210       1204     1203                                                 http://h1:2379  leader.supported.heartbeat',
      'n2      follower     5  1000..1204    1204     1203    6  replicate.free  1211   1204  3 (4.0 KiB)  http://h2:2379  follower.hearing',
      'n3      silent       -  -                -        -  106  probe.paused    1105   1104            0  http://h3:2379',
      '',
      'n3 at http://h3:2379 has not answered for 12 s: connection refused.',
    ]);
  });

  it('has the binary version and the store version of each member', async () => {
    const versions = ['raftchart_build_info{version="0.2.0"} 1', 'raftchart_cluster_version 2'];
    const watched = new Watched([at(1)]);
    const metrics = metricsOf('follower.hearing', [1, 900], versions);
    watched.setResponses([1, leader], [2, responseOf(2, { metrics })], [3, responseOf(3)]);

    const status = await watched.poll();

    expect(tableOf(status, { width: 200, colours: false })[4]).toMatch(/hearing +0\.2\.0 +2$/);
  });

  it('names the members whose disks are full', async () => {
    const watched = new Watched([at(1)]);
    const metrics = metricsOf('follower.hearing', [1, 900], ['raftchart_disk_full 1']);
    watched.setResponses([1, leader], [2, responseOf(2, { metrics })], [3, responseOf(3)]);

    const status = await watched.poll();
    const lines = tableOf(status, { width: 200, colours: true });

    expect(status.members.map(({ own }) => own?.diskIsFull)).toEqual([null, true, null]);
    expect(lines[4]?.startsWith('\x1b[31mn2 ')).toBe(true);
    expect(lines.slice(-2)).toEqual([
      '',
      'The disk of n2 is full, so it rejects puts and falls behind. Free some space; it then resumes automatically.',
    ]);
  });

  it('is cut to the width of the terminal', async () => {
    const status = await threeWithOneSilent();

    const lines = tableOf(status, { width: 40, colours: false });

    expect(lines.slice(2, 5)).toEqual([
      'MEMBER  ROLE      TERM  LOG         COM…',
      'n1      leader       5  1..1210       1…',
      'n2      follower     5  1000..1204    1…',
    ]);
    expect(Math.max(...lines.map(({ length }) => length))).toBe(40);
  });

  it('has colours only if they are enabled, and they do not change the columns', async () => {
    const status = await threeWithOneSilent();

    const plain = tableOf(status, { width: 60, colours: false });
    const coloured = tableOf(status, { width: 60, colours: true });

    expect(plain.join('')).not.toContain('\x1b');
    expect(coloured[3]).toBe(`\x1b[32m${plain[3]}\x1b[0m`);
    expect(coloured[4]).toBe(plain[4]);
    expect(coloured[5]).toBe(`\x1b[31m${plain[5]}\x1b[0m`);
  });

  it('shows only the fields of the API for a server without metrics, such as etcd', async () => {
    const watched = new Watched([at(1)]);
    watched.setResponses([1, responseOf(1, { metrics: new Map() })]);
    watched.setResponses([2, responseOf(2, { metrics: new Map(), commitIndex: 1200, members })]);

    const rows = tableOf(await watched.poll(), { width: 70, colours: false }).slice(2, 5);

    expect(rows).toEqual([
      'MEMBER  ROLE      TERM  LOG  COMMIT  APPLIED  LAG  PROGRESS  NEXT  MA…',
      'n1      leader       5  -      1204     1203                         …',
      'n2      follower     5  -      1200     1203    4                    …',
    ]);
  });

  it('shows a learner, an empty log, and that there is no leader', async () => {
    const watched = new Watched([at(3)]);
    watched.setResponses([
      3,
      responseOf(3, { leaderId: null, metrics: metricsOf('follower.silent', [1205, 1204]) }),
    ]);

    const lines = tableOf(await watched.poll(), { width: 60, colours: false });

    expect(lines[0]).toBe('cluster c1: term 5, no leader, 3 members, 2 do not answer');
    expect(lines[5]).toMatch(/^n3 {6}learner {5}5 {2}empty, 1204 {4}1204 {5}1203 {4}- /);
  });

  it('escapes control characters in names and endpoints, and keeps the columns aligned', async () => {
    const watched = new Watched([at(1)]);
    const named = members.map((member, i) => ({
      ...member,
      name: ['日本', 'n\x1b[2J\u202e2', 'é\n3'][i] as string,
      clientUrls: [`${at(i + 1)}\x9b31m`],
    }));
    watched.setResponses([1, { ...leader, members: named }]);

    const lines = tableOf(await watched.poll(), { width: 300, colours: false });

    const rows = lines.slice(3, 6);
    expect(lines.join('')).toMatch(/^[^\p{Cc}\p{Bidi_Control}]+$/u);
    expect(lines[0]).toContain('日本 leads');
    expect(rows.map((row) => row.split(/ {2,}/)[0])).toEqual(['é\\n3', 'n\\u001b[2J\\u202e2', '日本']);
    expect(new Set(rows.map((row) => widthOf(row.slice(0, row.search(/ (silent|leader)/))))).size).toBe(1);
    expect(lines.at(-1)).toContain('\\u009b31m does not answer');
  });

  it('has durations in their two largest units', () => {
    expect([900, 59_999, 61_000, 3_661_000].map(durationText)).toEqual([
      '0 s',
      '59 s',
      '1 min 1 s',
      '1 h 1 min',
    ]);
  });
});

describe('a watcher', () => {
  it('learns of all members from any of them, and asks each once', async () => {
    const watched = new Watched([at(2)]);
    watched.setResponses([1, leader], [2, responseOf(2)], [3, responseOf(3)]);

    const status = await watched.poll();
    watched.polled.length = 0;
    await watched.poll();

    expect(status.members.map(({ name, own }) => [name, own?.role])).toEqual([
      ['n1', 'leader'],
      ['n2', 'follower'],
      ['n3', 'follower'],
    ]);
    expect(watched.polled.toSorted()).toEqual([at(1), at(2), at(3)]);
  });

  it('uses the list of the member with the highest commit index, and the leader of the highest term', async () => {
    const watched = new Watched([at(1), at(2)]);
    const two = members.slice(0, 2);
    watched.setResponses([1, responseOf(1, { leaderId: '1', term: 4, commitIndex: 900 })]);
    watched.setResponses([2, responseOf(2, { leaderId: '2', term: 6, commitIndex: 1300, members: two })]);

    const status = await watched.poll();

    expect(status).toMatchObject({ term: 6, leader: 'n2', members: [{ name: 'n1' }, { name: 'n2' }] });
  });

  it('keeps the members and the term when all servers stop responding, and says for how long', async () => {
    const watched = new Watched([at(1)]);
    watched.setResponses([1, leader]);
    await watched.poll();
    watched.responses.clear();
    watched.nowMs += 3000;

    const lines = tableOf(await watched.poll(), { width: 100, colours: false });

    expect(lines[0]).toBe('cluster c1: no server answers; the last term was 5');
    expect(lines.slice(-3)).toEqual([
      'n1 at http://h1:2379 has not answered for 3 s: connection refused.',
      'n2 at http://h2:2379 has not answered in 3 s: connection refused.',
      'n3 at http://h3:2379 has not answered in 3 s: connection refused.',
    ]);
  });

  it('notes endpoints without a server, of another cluster and of a removed member', async () => {
    const endpoints = [at(1), at(7), at(8), at(9)];
    const watched = new Watched(endpoints);
    const list = [members[0], { id: 'ff', name: '', clientUrls: [], isLearner: true }] as typeof members;
    watched.setResponses(
      [1, { ...leader, members: list }],
      [8, responseOf(8, { clusterId: 'c2' })],
      [9, responseOf(9)],
    );
    watched.responses.set(at(9), responseOf(9, { commitIndex: 1 }));
    const guessed = new Watched(endpoints, true);
    for (const [endpoint, response] of watched.responses) guessed.responses.set(endpoint, response);

    const status = await watched.poll();
    const { notes } = await guessed.poll();

    expect(status.members.map(({ name, endpoint, silence }) => [name, endpoint, silence?.reason])).toEqual([
      ['ff', null, 'its address is unknown'],
      ['n1', at(1), undefined],
    ]);
    expect(status.notes).toEqual([
      `${at(8)} belongs to another cluster, c2, and is not shown.`,
      `The server at ${at(9)} has the id 9, but is not a member.`,
      `${at(7)} does not answer (connection refused), and is not the address of a member.`,
    ]);
    expect(notes).toEqual(status.notes.slice(0, 2));
  });
});

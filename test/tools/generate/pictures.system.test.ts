/** The pictures of the charts mark each state and each branch, so that a page can highlight them. */

import { readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import type { Branch } from '../../../generated/branch.ts';
import { branches as followerBranches } from '../../../generated/follower-progress/branches.ts';
import { branches } from '../../../generated/server/branches.ts';
import { followerProgressMachine } from '../../../spec/machines/follower-progress.machine.ts';
import { serverMachine } from '../../../spec/machines/server.machine.ts';
import { drawSvg } from '../../../tools/generate/chart/draw-svg.ts';
import { emitCharts } from '../../../tools/generate/chart/emit-chart.ts';
import { layOut } from '../../../tools/generate/chart/lay-out.ts';
import { translate } from '../../../tools/generate/generate.ts';
import { SpecSource } from '../../../tools/generate/spec-source.ts';
import { SpecFixture } from './spec-fixture.ts';
import { tinySpec } from './tiny-spec.ts';

const charts = [
  { machine: serverMachine, table: branches },
  { machine: followerProgressMachine, table: followerBranches },
];

/** True if the branch only ignores its event, and has no guard. The picture does not show it. */
const isIgnored = ({ guard, target, actions, looksAgain }: Branch) =>
  guard === null && target === null && actions.length === 0 && !looksAgain;

interface Node {
  readonly path: readonly string[];
  readonly states: Readonly<Record<string, Node>>;
}

const pathsIn = (node: Node): string[] =>
  Object.values(node.states).flatMap((child) => [child.path.join('.'), ...pathsIn(child)]);

it('a chart whose root has only transitions with a target is drawn', async () => {
  const fixture = new SpecFixture();
  onTestFinished(() => fixture.remove());
  const chart = `initial: 'shut', states: { shut: {}, open: {} },
    on: { Opened: { target: '.open' }, Closed: ignore('It stays open.') }`;
  fixture.write(tinySpec(chart));

  const files = await translate(new SpecSource(fixture.root), [
    async ({ root }, read) => emitCharts(root, read),
  ]);

  expect(files.find(({ path }) => path === 'gate.svg')?.text).toContain('in every state');
});

it('names with markup, quotation marks and control characters stay text', async () => {
  const name = 'a" onclick="x <b>&\u202e\n';
  const line = { mark: 'event', trigger: name, effects: [{ text: name, branches: [] }] } as const;
  const flags = { isInitial: false, isFinal: false, isEverywhere: false };
  const box = { id: name, title: name, citation: '', lines: [line], children: [], ...flags };

  const picture = drawSvg(await layOut({ name, boxes: [box], arrows: [] }), false);

  expect(picture).not.toMatch(/onclick="|<b>/);
  const shown = 'a&quot; onclick=&quot;x &lt;b&gt;&amp;\\u202e\\n';
  expect(wordsIn(picture).map(({ text }) => text)).toEqual([shown, shown, shown]);
});

describe.each(charts)('the picture of $machine.id', ({ machine, table }) => {
  const picture = readFileSync(new URL(`../../../generated/${machine.id}.svg`, import.meta.url), 'utf8');

  it('names the branches of every group by their numbers, all but those that only ignore', () => {
    const named = [...picture.matchAll(/<g data-branch="([\d ]+)">/g)].flatMap(([, numbers = '']) =>
      numbers.split(' ').map(Number),
    );

    const expected = table.filter((branch) => !isIgnored(branch)).map(({ number }) => number);
    expect([...new Set(named)].sort((one, other) => one - other)).toEqual(expected);
    expect(expected.length).toBeGreaterThan(20);
  });

  it('shows in the group of a branch what leads to it, or what it does', () => {
    const groups = [...picture.matchAll(/<g data-branch="([\d ]+)">\n([\s\S]*?)<\/g>/g)];

    for (const { number, on, actions, guard, target } of table.filter((branch) => !isIgnored(branch))) {
      const own = groups.filter(([, numbers = '']) => numbers.split(' ').includes(String(number)));
      const drawn = own.map(([, , inside]) => inside).join('\n');
      const says = (names: readonly string[]) => names.every((name) => drawn.includes(name));
      const effects = actions.length > 0 ? actions : [target?.split('.').at(-1) ?? 'ignored'];
      const told = says([on.replace('after ', '')]) || says(effects);
      const holds = on === 'always' && says(guard?.match(/\w+/g) ?? []);
      expect(told || holds, `branch ${number}: ${drawn}`).toBe(true);
    }
  });

  it('shows the whole guard of each branch in its group, and "else" for one that follows others', () => {
    const groups = [...picture.matchAll(/<g data-branch="([\d ]+)">\n([\s\S]*?)<\/g>/g)];

    for (const { number, state, on, guard } of table.filter((branch) => !isIgnored(branch))) {
      const own = groups.filter(([, numbers = '']) => numbers.split(' ').includes(String(number)));
      const words = own
        .flatMap(([, , inside = '']) => wordsIn(inside))
        .flatMap(({ text }) => text.split(/\W+/));
      const isLater = table.slice(0, number).some((other) => other.state === state && other.on === on);
      const expected = guard?.match(/\w+/g) ?? (isLater ? ['else'] : []);
      expect(words, `${state} ${on}`).toEqual(expect.arrayContaining(expected));
    }
  });

  it('draws no line through a word', () => {
    const crossed = wordsIn(picture).filter((word) => linesIn(picture).some((line) => crosses(line, word)));

    expect(crossed.map(({ text }) => text)).toEqual([]);
  });

  it('names the box of every state by its path', () => {
    const named = [...picture.matchAll(/data-state="([^"]*)"/g)].map(([, path]) => path);

    const paths = pathsIn(machine.root);
    expect(named.sort()).toEqual(paths.sort());
  });
});

describe('the picture of Figure 2', () => {
  const picture = readFileSync(new URL('../../../generated/figure-2.svg', import.meta.url), 'utf8');
  const all = [...branches, ...followerBranches];
  const guardsOf = (rows: readonly Branch[]) =>
    new Set(rows.flatMap(({ guard }) => guard?.match(/\w+/g) ?? []));
  const words = new Set(wordsIn(picture).flatMap(({ text }) => text.split(/\W+/)));

  it('shows the guards of the transitions that cite it, and no others', () => {
    const shown = [...guardsOf(all)].filter((name) => words.has(name));

    expect(new Set(shown)).toEqual(guardsOf(all.filter(({ citation }) => citation.includes('Figure 2'))));
  });

  it('has the rules for servers', () => {
    const ofAll = ['applyCommitted', 'adoptTerm', 'grantVote', 'appendEntries', 'rejectEntries'];
    const ofCandidates = ['startElection', 'requestVotes', 'countVote'];
    const ofLeaders = ['sendHeartbeats', 'appendProposal', 'recordMatch', 'backOff', 'advanceCommitIndex'];

    expect([...ofAll, ...ofCandidates, ...ofLeaders].filter((name) => !words.has(name))).toEqual([]);
  });

  it('fits on one screen', () => {
    const [, width, height] = /viewBox="0 0 (\d+) (\d+)"/.exec(picture) ?? [];

    expect(Number(width)).toBeLessThanOrEqual(1440);
    expect(Number(height)).toBeLessThanOrEqual(900);
  });
});

describe('the picture of Figure 4', () => {
  const picture = readFileSync(new URL('../../../generated/figure-4.svg', import.meta.url), 'utf8');

  it('has a start, and an arrow for a newer term from each role but the follower', () => {
    const roles = [...picture.matchAll(/data-state="(\w+)"/g)].map(([, role]) => role);

    expect(picture).toContain('class="dot"');
    expect(roles).toEqual(expect.arrayContaining(['follower', 'candidate', 'leader']));
    expect(wordsIn(picture).filter(({ text }) => text.includes('termIsNewer'))).toHaveLength(
      roles.length - 1,
    );
  });

  it('has letters of at least 10 pixels in a README that is 830 pixels wide', () => {
    const [, width, fontSize] = /viewBox="0 0 (\d+).*?font:([\d.]+)px/s.exec(picture) ?? [];

    expect((Number(fontSize) * 830) / Number(width)).toBeGreaterThanOrEqual(10);
  });
});

interface Area {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
}

/** The characters of titles are wider. */
const widthOf = (kind: string, text: string) => text.length * (/title/.test(kind) ? 8 : 6.9);

function wordsIn(picture: string): readonly (Area & { readonly text: string })[] {
  const texts = [...picture.matchAll(/<text class="([^"]*)" x="([\d.]+)" y="([\d.]+)">([^<]*)</g)];
  return texts.map(([, kind = '', x, y, text = '']) => {
    const left = kind === 'citation' ? Number(x) - widthOf(kind, text) : Number(x);
    return { text, left, right: left + widthOf(kind, text), top: Number(y) - 8, bottom: Number(y) + 2 };
  });
}

/** The straight parts of all arrows. They run along the sides of the picture. */
function linesIn(picture: string): readonly Area[] {
  const paths = [...picture.matchAll(/<path class="line[^"]*" d="([^"]*)"/g)];
  return paths.flatMap(([, path = '']) => {
    const points = [...path.matchAll(/(-?[\d.]+) (-?[\d.]+)/g)].map(([, x, y]) => [Number(x), Number(y)]);
    return points.slice(1).map(([x = 0, y = 0], index) => {
      const [fromX = 0, fromY = 0] = points[index] ?? [];
      return {
        left: Math.min(x, fromX),
        right: Math.max(x, fromX),
        top: Math.min(y, fromY),
        bottom: Math.max(y, fromY),
      };
    });
  });
}

const crosses = (one: Area, other: Area) =>
  one.left < other.right && one.right > other.left && one.top < other.bottom && one.bottom > other.top;

/** How `npm run verify` explains a violation, with a bug planted in the core. */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import type { Violation } from '../../../../spec/properties/invariants.ts';
import { allBranches } from '../../../../tools/lib/chart/all-branches.ts';
import { type Action, slowDisk } from '../../../../tools/verification/search/actions.ts';
import { type Finding, repeatActions } from '../../../../tools/verification/search/finding.ts';
import { recordRun } from '../../../../tools/verification/search/record-run.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';
import { describeCluster } from '../../../../tools/verification/search/run-notes.ts';
import { search } from '../../../../tools/verification/search/search.ts';
import {
  type FirstEffect,
  firstEffectOf,
} from '../../../../tools/verification/verify/safety/first-effect.ts';
import {
  describeCounterexample,
  describeSafety,
} from '../../../../tools/verification/verify/safety/format-safety.ts';

const root = join(import.meta.dirname, '../../../..');

const forgetsItsVote: ServerCore = {
  start: generatedCore.start,
  step: (server, event, effects) => {
    if (event.type === 'RequestVoteRequest' && event.term === server.currentTerm) server.votedFor = null;
    generatedCore.step(server, event, effects);
  },
};

let found: Finding;

beforeAll(() => {
  found = search({ core: forgetsItsVote, seed: 1, mayContinue: () => true }).finding as Finding;
});

/** Describes the run that was found, after an edit of countVote. */
async function describe(
  change: (violation: Violation) => Violation = (violation) => violation,
  firstEffect: FirstEffect | null = firstEffectOf(found, generatedCore, forgetsItsVote),
  severity: Finding['severity'] = 'safety',
  described = found,
) {
  const folder = mkdtempSync(join(tmpdir(), 'raftchart-finding-'));
  const { violation } = described;
  const { lines: run, branches, fields } = recordRun(described, forgetsItsVote);
  const trace = relative(root, join(folder, 'run.ndjson'));
  writeFileSync(join(root, trace), run.join('\n'));
  const fatal = (branches.at(-1) ?? []).flatMap((number) => allBranches[number] ?? []);
  const finding = {
    severity,
    violation: change(violation),
    eventCount: branches.length,
    cluster: describeCluster(described.settings),
    fields,
    trace,
    fatal,
    affected: fatal.map((branch) => ({ branch, steps: [7, 3] })),
    story: [],
    firstEffect,
  };
  const edited = { affected: new Set<number>(), functions: new Set(['countVote']) };
  const lines = await describeCounterexample(root, finding, edited);
  rmSync(folder, { recursive: true });
  return { lines, trace };
}

it('a violation is explained with the property, the run, and the locations of the last rules', async () => {
  const { lines, trace } = await describe();

  expect(lines[0]).toBe(
    'SAFETY VIOLATION. This property does not hold: At most one leader is elected in a term.',
  );
  expect(lines.some((line) => line.includes('RequestVoteRequest'))).toBe(true);
  expect(lines.slice(1).filter((line) => line.includes('VIOLATION'))).toHaveLength(1);
  expect(lines.some((line) => /^ {2}countVote \(spec\/rules\/elections\.ts:\d+\)/.test(line))).toBe(true);
  const heading = 'Edited functions, with the steps in which the chart called them, if any:';
  expect(lines[lines.indexOf(heading) + 1]).toMatch(/^ {2}countVote .*: steps 3, 7$/);
  expect(lines.at(-1)).toBe(`Open it in the inspector: npm run inspect -- ${trace}`);
});

it('a run begins with the members, numbers each step once, and ends with the violation', async () => {
  const { lines } = await describe();

  const numbers = lines.flatMap((line) => /^ +(\d+) {2}/.exec(line)?.slice(1).map(Number) ?? []);
  expect(lines[3]).toMatch(/^At the start: voters n\d/);
  expect(numbers).toEqual([...numbers.keys()]);
  expect(lines[1]).toContain(`after ${numbers.at(-1)} steps`);
  expect(lines[lines.indexOf('1@2 is the entry at index 1 of term 2.') - 1]).toContain('VIOLATION I1');
});

it('the start of a run names the learners, the other servers, and the rate of each clock', () => {
  const leaseLimits = { minimumElectionTimeoutMs: 100, clockDrift: 0.1 };
  const limits = { ...found.settings.limits, leaseLimits };
  const settings = { size: 3, voters: 2, firstVoter: 1, clockRates: [1.1, 0.9, 1.1], limits };

  expect(describeCluster({ ...settings, hasLearners: true })[0]).toBe(
    'At the start: voters n2 n3, learners n1.',
  );
  expect(describeCluster(settings).join('\n')).toMatch(/not members: n1\..*`atMs`.*n1 1.1, n2 0.9, n3 1.1/s);
});

it('a violation is explained with the first step in which the edit matters', async () => {
  const { lines } = await describe();

  // The edit forgets the vote before the request is handled. A candidate with an outdated log is refused, and
  // then the server has no vote at all.
  const { step, server } = firstEffectOf(found, generatedCore, forgetsItsVote) as FirstEffect;
  const request = found.actions[step - 1] as Extract<Action, { kind: 'arrival' }>;
  const context = { core: forgetsItsVote, effects: new RunEffects() };
  const run = repeatActions({ ...found, actions: found.actions.slice(0, step) }, context);
  const vote = run.servers[request.server]?.live.votedFor;
  const index = lines.indexOf(
    `The edit first takes effect in step ${step}. State of ${server} after that step:`,
  );
  expect(request.type).toBe('RequestVoteRequest');
  expect([request.from, null]).toContain(vote);
  expect(index).toBeGreaterThan(0);
  expect(lines.slice(index)).toContainEqual(
    expect.stringMatching(new RegExp(`^ {2}votedFor: ${vote ?? 'none'}; without the edit: n\\d$`)),
  );
});

/** n1 campaigns in a cluster of three, and its slow disk then completes the write. No message arrives. */
const campaign = (): Finding => ({
  ...found,
  settings: { ...found.settings, size: 3, voters: 3, clockRates: [1, 1, 1] },
  actions: [
    { kind: 'event', server: 0, event: { type: 'ElectionRequested' }, slowness: slowDisk },
    { kind: 'work', server: 0 },
    { kind: 'event', server: 0, event: { type: 'HeartbeatRequested' } },
  ],
});

it('a step that only completes a write is drawn, and so is a lost message that the violation names', async () => {
  const seen = `It has sent RequestVote${', and more'.repeat(20)}.`;
  const run = { ...campaign(), violation: { ...found.violation, seen } };

  const { lines } = await describe(undefined, null, 'safety', run);

  expect(lines).toContainEqual(expect.stringMatching(/^ +2 .*EntriesSaved/));
  expect(lines.filter((line) => line.includes('never arrives'))).toHaveLength(1);
  expect(lines.find((line) => line.includes('VIOLATION I1'))).toContain(seen);
});

it.each<[string, ServerCore['step']]>([
  ['disk.queue', (server, _event, effects) => effects.saveTermAndVote(server.currentTerm, null)],
  ['electionTimeout', (_server, _event, effects) => effects.cancelTimer('electionTimeout')],
  [
    'PreVoteResponse to n1',
    ({ id, currentTerm: term }, _event, effects) =>
      effects.sendAhead(id, { type: 'PreVoteResponse', from: id, term, voteGranted: true }),
  ],
])('the first effect of an edit that leaves the state alone is shown: %s', (name, added) => {
  const step: ServerCore['step'] = (...given) => {
    generatedCore.step(...given);
    added(...given);
  };

  const effect = firstEffectOf(campaign(), generatedCore, { start: generatedCore.start, step });

  expect(effect).toMatchObject({ step: 1, server: 'n1', changes: [{ name }] });
});

it('of two long values, the parts with the first difference are shown', async () => {
  const value = (end: string) => `{${'members, '.repeat(20)}${end}}`;
  const changes = [{ name: 'configurations', before: value('n1 n2'), after: value('n1 n3') }];

  const { lines } = await describe(undefined, { step: 3, server: 'n1', changes });

  expect(lines).toContain('  configurations: … members, n1 n3}; without the edit: … members, n1 n2}');
});

it('a broken lemma is explained with its source and its guarantee, and cannot be accepted', async () => {
  const { lines } = await describe((violation) => ({ ...violation, id: 'I39' }), undefined, 'lemma');

  expect(lines[0]).toBe(
    'NOT SHOWN TO BE SAFE. A run breaks lemma I39, "sessions are not reused" (§5.3, §6):',
  );
  expect(lines[2]).toMatch(/^The guarantee of leader completeness rests on it/);
  expect(lines.join('\n')).toContain('countVote (spec/rules/elections.ts');
  expect(lines.join('\n')).not.toContain('--accept');
});

it('a run whose last step takes no transition has no heading for its rules', async () => {
  const finding = {
    severity: 'safety',
    violation: found.violation,
    eventCount: 1,
    cluster: [],
    trace: null,
    fatal: [],
    affected: [],
    story: ['n1 starts'],
    fields: [],
    firstEffect: null,
  } as const;

  const lines = await describeCounterexample(root, finding, { affected: new Set(), functions: new Set() });

  expect(lines).toContain('n1 starts');
  expect(lines).not.toContain('Rules that ran in the last step:');
});

it('if a server fails, the edited function is named first', async () => {
  const { lines } = await describe((violation) => ({ ...violation, id: 'halt' }));

  expect(lines[0]).toMatch(
    /^SAFETY VIOLATION\. .* because of the edit of countVote \(spec\/rules\/elections\.ts:\d+\)$/,
  );
});

it('a step that the model forbids is outside the proof, and its condition is named', async () => {
  const broken = { id: 'model', name: 'a commit needs a quorum' };

  const { lines } = await describe((violation) => ({ ...violation, ...broken }), undefined, 'lemma');

  expect(lines[0]).toMatch(/^NOT SHOWN TO BE SAFE\. The chart is outside the proof\./);
  expect(lines[1]).toBe('  The model requires that a commit needs a quorum.');
});

it('the extent of a search is given with its limits', () => {
  const text = describeSafety({ phases: 5000, branches: new Set([1, 2]) });

  expect(text).toMatch(/5,000 random phases.* 2 of \d+ transitions.*can miss bugs/s);
});

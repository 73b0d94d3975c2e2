/** Fields that are added to the state in spec/ appear in traces, with no edit elsewhere. */

import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { repository } from '../../../tools/build/repository.ts';
import { Subprocess } from '../../../tools/lib/subprocess.ts';
import { CopiedSpec } from '../inspect/copied-spec.ts';

const FIELDS = `
  votesRefused: Set<NodeId>;
  lastVotes: Map<NodeId, { readonly terms: readonly Term[]; readonly note: Uint8Array }>;
  deadlineMs: number;`;
const COUNT_VOTE = `
  state.votesRefused.add(event.from);
  state.lastVotes.set(event.from, { terms: [event.term], note: Uint8Array.of(1) });`;

/** The leader's trace has a gap, after which an election uses the decoded fields. */
const PROGRAM = `
import { TracedCluster, verdictOn } from './test/tools/trace/traced-cluster.ts';
const traced = new TracedCluster();
const { cluster } = traced;
for (const id of traced.traces.keys()) await traced.start(id);
await cluster.elect('n1');
for (const isFull of [true, false]) {
  traced.trace('n1').isFull = isFull;
  await traced.propose('n1', 'a');
}
await cluster.elect('n2');
await cluster.elect('n1');
await cluster.stop();
const { lines } = traced.trace('n1');
console.log(JSON.stringify({ verdict: verdictOn(lines), lines: lines.map((line) => JSON.parse(line)) }));`;

let spec: CopiedSpec;
const start = (...words: string[]) =>
  new Subprocess([process.execPath, '--import', 'tsx', ...words], { cwd: spec.folder });

beforeAll(async () => {
  spec = new CopiedSpec('copied');
  const after = (path: string, text: string, added: string) => spec.edit(path, text, text + added);
  after('spec/state.ts', 'votesGranted: Set<NodeId>;', FIELDS);
  after(
    'spec/state.ts',
    'votesGranted: new Set(state.votesGranted),',
    'votesRefused: new Set(state.votesRefused), lastVotes: new Map(state.lastVotes),',
  );
  after(
    'spec/boot.ts',
    'votesGranted: new Set(),',
    'votesRefused: new Set(), lastVotes: new Map(), deadlineMs: Number.POSITIVE_INFINITY,',
  );
  after('spec/rules/elections.ts', 'state.votesGranted.add(event.from);', COUNT_VOTE);
  after('spec/followers.ts', 'isCaughtUp: boolean;', 'witnesses: ReadonlySet<NodeId>;');
  after('spec/rules/replication.ts', 'isCaughtUp: false,', 'witnesses: new Set([id]),');
  await start('tools/generate/main.ts').succeeded();
  return () => spec.remove();
});

it('steps and gaps have the new fields, and the trace is valid', async () => {
  for (const path of ['test/tools/trace/traced-cluster.ts', 'test/runtime/raft/node-cluster.ts'])
    cpSync(join(repository, path), join(spec.folder, path));
  writeFileSync(join(spec.folder, 'program.ts'), PROGRAM);

  const { verdict, lines } = JSON.parse(await start('program.ts').succeeded());

  expect(verdict).toMatchObject({ text: '', figures: { gaps: 1 } });
  expect(lines).toContainEqual(
    expect.objectContaining({ after: expect.objectContaining({ votesRefused: ['n2'] }) }),
  );
  expect(lines.find(({ kind }: { kind: string }) => kind === 'gap').state).toMatchObject({
    lastVotes: { n2: { terms: [1], note: { base64: 'AQ==' } } },
    deadlineMs: 'Infinity',
    followers: { n2: { witnesses: ['n2'] } },
  });
});

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { KitProjects, runRaftchart, unpackTools } from './kit-projects.ts';

it('a project made from Raft gets a safety violation from a scenario whose run is too rare for the search', async () => {
  const projects = await KitProjects.open();
  onTestFinished(() => projects.remove());
  projects.create('my-raft', '--from', 'raft');
  const raft = projects.install('my-raft');
  unpackTools(raft);
  const path = join(raft, 'spec/rules/reconfiguration.ts');
  const original = readFileSync(path, 'utf8');
  const updatesOverlap = `changeIsUnderWay(state: ServerState, event: unknown): boolean {
  const { changes } = (event ?? {}) as Partial<ReconfigurationRequested>;
  if (changes?.length === 1 && changes[0]?.kind === 'update') return state.pendingChange !== null;`;
  writeFileSync(path, original.replace('changeIsUnderWay(state: ServerState): boolean {', updatesOverlap));
  // The search notices that edit only by luck. With this one it always breaks a lemma, which must not hide
  // the scenario's violation.
  const sender = join(raft, 'spec/rules/progress/send-snapshot.ts');
  writeFileSync(sender, readFileSync(sender, 'utf8').replace('leader.leaseWish', "'no'"));

  const { code, text } = runRaftchart(raft, ['verify', '--json']);

  // The search's trace shows another run.
  expect(text).not.toContain('"trace":');
  expect(text).toMatch(/NOT SHOWN TO BE SAFE.*SAFETY VIOLATION in a scenario.*overlapping-promotion/s);
  expect(code).toBe(1);
});

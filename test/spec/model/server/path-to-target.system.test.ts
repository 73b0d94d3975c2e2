/** `npm run paths -- --to`: finds a path by the name of its target. */

import { expect, test } from 'vitest';
import type { ServerState } from '../../../../spec/state.ts';
import { traceOf } from '../../../../tools/paths/server/path-steps.ts';
import { pathToTarget } from '../../../../tools/paths/server/path-to-target.ts';
import { serverTransitions } from '../../../../tools/paths/server/server-model.ts';
import { keysTaken } from '../../../../tools/paths/transitions.ts';
import { validateTraces } from '../../../../tools/trace/validate-traces.ts';
import { drawn, traceFiles } from '../../../tools/trace/drawing/drawn-trace.ts';

test('a path to a state ends there, and its trace is valid and can be drawn', async () => {
  const path = pathToTarget('leader.supported.transferring');

  const files = traceFiles(traceOf(path ?? { steps: [] }));
  const verdicts: string[] = [];
  const exitCode = await validateTraces(files, {
    printVerdict: (line) => verdicts.push(line),
    printProgress: () => undefined,
  });

  expect(path?.state.role).toBe('leader.supported.transferring.heartbeat');
  expect(path?.steps.map(({ event }) => event.type)).toEqual([
    'xstate.init',
    'Booted',
    'ElectionRequested',
    'EntriesSaved',
    'RequestVoteResponse',
    'TransferRequested',
  ]);
  expect(exitCode, verdicts.join('\n')).toBe(0);
  expect((await drawn(files)).join('\n')).toContain('TransferRequested');
});

const rejection = serverTransitions.find(({ actions }) => actions.includes('rejectEntries'));

test.each([
  `${rejection?.name}`,
  `${rejection?.name.replace('follower', 'follower.hearing')}`,
  'follower AppendEntriesRequest 5',
  `never: ${rejection?.name}`,
  `${rejection?.name} → ${rejection?.target}`,
])('a path to a transition takes it in its last step: %s', (name) => {
  const path = pathToTarget(name);

  expect(keysTaken(path?.state.trace ?? [])).toContain(rejection?.key);
  expect(path?.steps.length).toBe(name.startsWith('follower.hearing') ? 4 : 3);
});

test('a transient state counts as reached when it is left', () => {
  const path = pathToTarget('probe.asking');

  expect(path?.state.role).toBe('leader.supported.heartbeat');
});

test("a state of a follower's chart is reached when the leader sees a follower in it", () => {
  const path = pathToTarget('probe.paused');

  const followers: ServerState['followers'] = path?.state.at?.context.followers;
  expect([...followers.values()].map(({ role }) => role)).toContain('probe.paused');
});

test.each([
  ['leader.suported', /^No state is named "leader.suported". Did you mean leader.supported\? There are: /],
  [
    'leader ClientPropsal',
    /^leader has no transition "ClientPropsal". The nearest are: leader ClientProposal \[\w+\], /,
  ],
  [
    'follower AppendEntriesRequest 9',
    /The nearest are: follower AppendEntriesRequest \[.*AppendEntriesRequest \[/,
  ],
  ['halted Coup', /^halted has no transition "Coup". Its events are: /],
])('an unknown name is rejected with suggestions: %s', (name, problem) => {
  expect(() => pathToTarget(name)).toThrow(problem);
});

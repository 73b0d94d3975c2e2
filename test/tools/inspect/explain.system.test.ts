import { describe, expect, test } from 'vitest';
import { branches } from '../../../generated/server/branches.ts';
import type { Server } from '../../../generated/server/role.ts';
import type { AppendEntriesRequest } from '../../../spec/messages.ts';
import { type Explanation, explain, explainBoot } from '../../../tools/inspect/why/explain.ts';
import { whyNot } from '../../../tools/inspect/why/explainer.ts';
import { ServerReplay } from '../../../tools/inspect/why/replay.ts';
import type { Before } from '../../../tools/inspect/why/traced-server.ts';
import { linesOf, linesOfScript, type ServerLine, scenarios } from './scenario-traces.ts';

function explained(before: Before): Explanation {
  if (before.kind === 'unknown') throw new Error(before.reason);
  return before.kind === 'boot' ? explainBoot(before.image) : explain(before.server, before.event);
}

/** Each step of each server, with what its trace says that it took. */
function* stepsOf(lines: readonly ServerLine[]) {
  for (const server of new Set(lines.map((one) => one.server))) {
    const replay = new ServerReplay({ keyframeEvery: 8 });
    const own = lines.filter((one) => one.server === server).map(({ line }) => line);
    for (const line of own) {
      replay.take(line);
      if (line.kind !== 'step') continue;
      const took = line.orders.filter(([type]) => type === 'took').map(([, ...given]) => given);
      yield { position: `${server} ${replay.life}/${line.step}`, replay, line, took };
    }
  }
}

/** The branches that were taken, in the format of the `took` orders of a trace, without the word `took`. */
const takenIn = ({ decisions }: Explanation) =>
  decisions.flatMap(({ child, candidates }) =>
    candidates
      .filter(({ outcome }) => outcome === 'taken')
      .map(({ branch }) => (child === '' ? [branch.number] : [...child.split(':'), branch.number])),
  );

const numberOf = (state: string, on: string, guard: string | null) =>
  branches.find((branch) => branch.state === state && branch.on === on && branch.guard === guard)
    ?.number as number;

/** A server before its last step of a script, not counting EntriesApplied. */
function lastStepOf(id: string, script: string) {
  const replay = new ServerReplay();
  const own = linesOfScript(script).filter(({ server }) => server === id);
  for (const { line } of own) replay.take(line);
  const { line } = own.findLast(
    ({ line }) => line.kind === 'step' && !JSON.stringify(line.event).includes('EntriesApplied'),
  ) as (typeof own)[number];
  if (line.kind !== 'step') throw new Error('It has taken no step.');
  const before = replay.before({ life: replay.life, step: line.step });
  if (before.kind !== 'step') throw new Error(`It is ${before.kind}.`);
  return before;
}

const VOTED_SCRIPT = 'cluster n1 n2 n3\nelect n1\nsettle\nelect n3\nsaved n3\ndeliver n3->n2';

describe('an explanation', () => {
  test.each(scenarios)('names the branches that every step has taken, in their order [%s]', (scenario) => {
    let steps = 0;

    for (const { position, replay, line, took } of stepsOf(linesOf(scenario))) {
      const explanation = explained(replay.before({ life: replay.life, step: line.step }));
      expect(takenIn(explanation), position).toEqual(took);
      steps += 1;
    }

    expect(steps).toBeGreaterThan(0);
  });

  test('does not change the server', () => {
    const { server, event } = lastStepOf('n2', VOTED_SCRIPT);
    const before = structuredClone(server);

    explain(server, event);

    expect(server).toEqual(before);
  });

  test('names log entries by index', () => {
    const { server, event } = lastStepOf(
      'n2',
      'cluster n1 n2 n3\nelect n1\nsettle\npropose n1 "x"\ndeliver n1->n2',
    );
    const request = event as AppendEntriesRequest;

    const { decisions } = explain(server as Server, request);

    const paths = JSON.stringify(decisions);
    expect(paths).toContain('{"path":"state.log[index 1].term","value":"1"}');
  });
});

describe('the reason why a branch was not taken', () => {
  test('is a false condition, with the values that it read', () => {
    const { server, event } = lastStepOf('n2', VOTED_SCRIPT);

    const reason = whyNot(explain(server, event), numberOf('', 'RequestVoteRequest', 'termIsOlder'));

    expect(reason).toMatchObject({
      kind: 'notReached',
      by: { actions: ['grantVote'] },
      text: '“[termIsCurrent && voteIsFree && logIsUpToDate] grantVote → follower” in follower comes before it and was taken.',
    });
    const refused = whyNot(
      explain(server, event),
      numberOf('follower.hearing', 'RequestVoteRequest', 'leasesAreEnabled && termIsCurrent'),
    );
    expect(refused).toMatchObject({
      kind: 'refused',
      text: 'It is tried only before “[termIsNewer] adoptTerm → follower”, when its guard is false: leasesAreEnabled does not hold, termIsCurrent does not hold.',
      atoms: [
        { name: 'leasesAreEnabled' },
        {
          name: 'termIsCurrent',
          reads: [
            { path: 'event.term', value: '2' },
            { path: 'state.currentTerm', value: '1' },
          ],
        },
      ],
    });
  });

  test('is another state or another event', () => {
    const { server, event } = lastStepOf('n2', VOTED_SCRIPT);

    const elsewhere = whyNot(explain(server, event), numberOf('leader', 'ClientRead', null));
    const otherEvent = whyNot(explain(server, event), numberOf('', 'ClientRead', null));

    expect(elsewhere).toMatchObject({ kind: 'notAsked' });
    expect(elsewhere.text).toMatch(/^It belongs to leader, but the chart was in follower\.hearing/);
    expect(otherEvent.text).toMatch(/^It handles ClientRead, but the event was RequestVoteRequest/);
  });

  test('is found in the decisions of a child, too', () => {
    const { server, event } = lastStepOf(
      'n1',
      'cluster n1 n2 n3\nelect n1\nsettle\npropose n1 "x"\nsaved n1\ndeliver n1->n2\nsaved n2\ndeliver n2->n1',
    );

    const { decisions } = explain(server, event);
    const taken = decisions
      .find(({ child }) => child === 'follower:n2')
      ?.candidates.find(({ outcome }) => outcome === 'taken');

    expect(event.type).toBe('AppendEntriesResponse');
    expect(whyNot(explain(server, event), taken?.branch.number as number, 'follower:n2').kind).toBe('taken');
    expect(whyNot(explain(server, event), 0, 'follower:n3').text).toBe(
      'This chart got no event in this step.',
    );
  });
});

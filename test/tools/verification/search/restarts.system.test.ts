/** The search treats requests and settings as the runtime does, also across restarts. */

import { expect, it } from 'vitest';
import type { Server } from '../../../../generated/server/role.ts';
import type { ClientRead } from '../../../../generated/vocabulary.ts';
import { generatedCore, type ServerCore } from '../../../../runtime/raft/server-core.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { type ObservedStep, Run } from '../../../../tools/verification/search/cluster-run.ts';
import { nameOfServer } from '../../../../tools/verification/search/cluster-settings.ts';
import { checkLiveness } from '../../../../tools/verification/search/finding.ts';
import { LemmaChecker } from '../../../../tools/verification/search/lemma-checker.ts';
import { deliver, takePhase } from '../../../../tools/verification/search/phases.ts';
import { drawRound } from '../../../../tools/verification/search/rounds.ts';
import { RunEffects } from '../../../../tools/verification/search/run-effects.ts';

const [n1, n2, n3] = [0, 1, 2] as const;
const read = { type: 'ClientRead', token: 0, count: 1 } as const;

function deliverAll(run: Run): void {
  while (run.messages.length > 0) deliver(run, 0);
}

/** Three voters, of which n1 leads. */
function ledCluster(core: ServerCore, observer = new LemmaChecker()): Run {
  const { limits } = drawRound(new SeededRandom(1)).settings;
  const settings = { size: 3, voters: 3, clockRates: [1, 1, 1], limits: { ...limits, priorities: [] } };
  const run = Run.start(settings, { core, effects: new RunEffects(), observer });
  run.take({ kind: 'event', server: n1, event: { type: 'ElectionRequested' } });
  deliverAll(run);
  return run;
}

it('each server numbers its requests from 1, and starts again when it restarts', () => {
  const tokens: string[] = [];
  const run = ledCluster({
    start: generatedCore.start,
    step: (server, event, effects) => {
      if ('token' in event && event.token > 0) tokens.push(`${server.id} ${event.token}`);
      generatedCore.step(server, event, effects);
    },
  });
  const proposal = { type: 'ClientProposal', token: 0, commands: [Uint8Array.of(1)] } as const;

  run.take({ kind: 'event', server: n1, event: proposal });
  run.take({ kind: 'event', server: n1, event: read });
  run.take({ kind: 'event', server: n2, event: read });
  run.take({ kind: 'crash', server: n2, keptCount: 0, keepsSnapshot: false });
  run.take({ kind: 'event', server: n2, event: read });

  expect(tokens).toEqual(['n1 1', 'n1 2', 'n2 1', 'n2 1']);
});

it('a message with a field named token is not taken for the request of a client', () => {
  const checker = new LemmaChecker();
  const run = ledCluster(generatedCore, checker);
  run.take({
    kind: 'event',
    server: n1,
    event: { type: 'ClientProposal', token: 0, commands: [Uint8Array.of(1)] },
  });

  while (run.messages.length > 0) {
    Object.assign(run.messages[0]?.message ?? {}, { token: 1 });
    deliver(run, 0);
  }

  expect(run.servers[n1]?.openRequests).toEqual([]);
  expect(checker.brokenLemma).toBeNull();
});

/** A follower holds a read, and refuses it at its next event of this type. */
function holdingReadsUntil(type: string): ServerCore {
  return {
    start: generatedCore.start,
    step: (server: Server & { heldRead?: ClientRead | null }, event, effects) => {
      if (event.type === 'ClientRead' && server.role.startsWith('follower')) {
        server.heldRead = event;
        return;
      }
      if (server.heldRead && event.type === type) {
        generatedCore.step(server, server.heldRead, effects);
        server.heldRead = null;
      }
      generatedCore.step(server, event, effects);
    },
  };
}

it.each([
  ['a removed follower may end a request by a timeout', n3, 'Timeout', null],
  ['a removed follower must end a request', n3, 'no event', 'n3 does not answer a client'],
  ['a member must not wait for an election timeout', n2, 'Timeout', 'n2 does not answer a client'],
])('in the liveness check, %s', (_title, server, type, seen) => {
  const run = ledCluster(holdingReadsUntil(type));
  const changes = [{ kind: 'remove', id: nameOfServer(n3), address: '' }] as const;
  run.take({ kind: 'event', server: n1, event: { type: 'ReconfigurationRequested', token: 0, changes } });
  deliverAll(run);

  run.take({ kind: 'event', server, event: read });

  expect(checkLiveness(run)?.violation.seen ?? null).toEqual(seen && expect.stringContaining(seen));
});

it('random runs vary the settings between servers and at restarts, and begin with restored backups', () => {
  const seen = new Set<string>();
  const settingsOf = ({ priorities, flowLimits, leaseLimits }: Server) =>
    Object.entries({ priorities, limits: flowLimits, drift: leaseLimits?.clockDrift });
  const noteDifferences = (where: string, one: Server, other: Server) => {
    for (const [index, [name, value]] of settingsOf(one).entries())
      if (JSON.stringify(value) !== JSON.stringify(settingsOf(other)[index]?.[1]))
        seen.add(`${name} ${where}`);
  };
  const stepped = ({ servers }: Run, { server: { live }, event }: ObservedStep) => {
    if (event !== null) return;
    if (servers.length === 0 && live.snapshot !== null) seen.add('restored');
    for (const { live: other } of servers)
      noteDifferences(other.id === live.id ? 'at a restart' : 'between servers', live, other);
  };
  const context = { core: generatedCore, effects: new RunEffects(), observer: { stepped, crashed() {} } };
  const random = new SeededRandom(1);

  for (let runs = 0; runs < 200; runs += 1) {
    const { settings, eventMix } = drawRound(random);
    const run = Run.start(settings, context);
    for (let phases = 0; phases < 8; phases += 1) takePhase(run, random, eventMix);
  }

  const varied = ['drift', 'limits', 'priorities'].flatMap((name) => [
    `${name} at a restart`,
    `${name} between servers`,
  ]);
  expect([...seen].sort()).toEqual([...varied, 'restored']);
});

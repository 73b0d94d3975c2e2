/** A shard without a replica on this host. */

import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import {
  NoLeaderError,
  NotLeaderError,
  OutcomeUnknownError,
  RequestTimeoutError,
} from '../../../runtime/base/errors.ts';
import { VirtualClock } from '../../../runtime/raft/clock/virtual-clock.ts';
import { type Links, remoteStore } from '../../../runtime/tables/remote-shard.ts';

type Answer = (kind?: string) => Promise<Uint8Array>;

const answer = new Uint8Array([7]);
const answers: Answer = async () => answer;
const hangs: Answer = () => new Promise(() => undefined);
const refuses: Answer = async () => {
  throw new NotLeaderError('No leader.');
};
const fails: Answer = async () => {
  throw new OutcomeUnknownError('No answer.');
};

/** The hosts with a replica, by id. */
function partOn(hosts: Readonly<Record<string, Answer>>, unreachable = new Set<string>()) {
  const asked: string[] = [];
  const call = (host: string, kind: string) => {
    if (kind === 'command') asked.push(host);
    return hosts[host]?.(kind);
  };
  const links = {
    calls: { call },
    isReachable: (host: string) => !unreachable.has(host),
  } as unknown as Links;
  const clock = new VirtualClock();
  const store = remoteStore(1, Object.keys(hosts), { links, clock });
  return { asked, clock, ask: (bytes = 1) => store.relay('command', new Uint8Array(bytes)) };
}

it('tries another host if one does not respond, and then prefers that one', async () => {
  const { asked, clock, ask } = partOn({ h1: hangs, h2: refuses, h3: answers });

  const first = ask();
  clock.advance(1000);

  expect(await first).toBe(answer);
  expect(await ask()).toBe(answer);
  expect(asked).toEqual(['h1', 'h2', 'h3', 'h3']);
});

it('tries a host that has become reachable since the request was sent', async () => {
  const unreachable = new Set(['h2']);
  const { asked, clock, ask } = partOn({ h1: hangs, h2: answers }, unreachable);

  const response = ask();
  unreachable.clear();
  clock.advance(1000);

  expect(asked).toEqual(['h1', 'h2']);
  expect(await response).toBe(answer);
});

it('tries no other host while the first one responds to other calls', async () => {
  let calls = 0;
  const { asked, clock, ask } = partOn({ h1: () => (calls++ === 0 ? hangs() : answers()), h2: answers });

  void ask();
  await ask();
  clock.advance(1999);
  expect(asked).toEqual(['h1', 'h1']);
  clock.advance(1);

  expect(asked).toEqual(['h1', 'h1', 'h2']);
});

it('sends a large command to no other host while the first one responds to probes', async () => {
  let isUp = true;
  const h1: Answer = (kind) => (kind === 'query' && isUp ? answers() : hangs());
  const { asked, clock, ask } = partOn({ h1, h2: answers });
  const pass = async (ms: number) => {
    for (let left = ms; left > 0; left -= 100) await nextTurn(clock.advance(100));
  };

  void ask(50_000);
  await pass(10_000);
  expect(asked).toEqual(['h1']);
  isUp = false;
  await pass(2200);

  expect(asked).toEqual(['h1', 'h2']);
});

it('reports a timeout of a host to the session, and then begins with another host', async () => {
  let timeOut = () => {};
  const h1: Answer = () => new Promise<void>((resolve) => (timeOut = resolve)).then(() => fails());
  const unreachable = new Set(['h2']);
  const { asked, clock, ask } = partOn({ h1, h2: answers }, unreachable);

  const first = ask();
  clock.advance(5000);
  unreachable.clear();
  timeOut();

  await expect(first).rejects.toThrow(RequestTimeoutError);
  await ask();
  expect(asked).toEqual(['h1', 'h2']);
});

it.each([
  ['is refused if all hosts refuse it', refuses, NoLeaderError],
  ['has an unknown outcome if one host may have carried it out', fails, OutcomeUnknownError],
])('a command %s', async (_, second, error) => {
  const { ask } = partOn({ h1: refuses, h2: second, h3: refuses });

  await expect(ask()).rejects.toThrow(error);
});

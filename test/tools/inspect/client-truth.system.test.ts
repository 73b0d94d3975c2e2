/**
 * Compares what the page says about its client with what the servers did, in random runs. To replay a
 * failure, run the file that failed with `-t 'seed 17$'`. CLIENT_SEEDS sets the number of seeds.
 */

import { expect, it } from 'vitest';
import { jsonLine, visibleText } from '../../../runtime/base/visible-text.ts';
import { generatedCore, type ServerCore } from '../../../runtime/raft/server-core.ts';
import type { Answer } from '../../../spec/effects.ts';
import { Playground } from '../../../tools/inspect/playground/playground.ts';
import { RunHistory } from '../../../tools/inspect/run/run-history.ts';
import { Timeline } from '../../../tools/inspect/timeline/timeline.ts';
import { SeededRandom } from '../../../tools/lib/seeded-random.ts';
import { perform } from '../../../tools/verification/scenario/perform.ts';
import { ScenarioCluster } from '../../../tools/verification/scenario/scenario-cluster.ts';
import { defaultObserver } from '../../../tools/verification/scenario/scenario-observer.ts';
import { parseCommand, ScenarioError, usualLimits } from '../../../tools/verification/scenario/script.ts';
import { byTier } from '../../setup/tier.ts';

const SERVERS = ['n1', 'n2', 'n3'];
const KEYS = ['x', 'xx', 'a "b"', 'line\nbreak', '/registry/pods/kube-system/coredns-5d78c9869d-abcde'];
const VALUES = [
  '',
  'a=b',
  '\u202eevil',
  'two\nlines',
  '12345678901234567890123',
  '<b>&amp;',
  'v'.repeat(700),
];
const ACTIONS = 60;

interface Request {
  readonly server: string;
  readonly key: string;
  /** Null for a read. */
  readonly value: string | null;
}

/** A cluster without the inspector. It runs the same commands, and knows how the last request has ended. */
class Truth {
  /** What the page must show for the last request. */
  expected: string | null = null;
  readonly #cluster: ScenarioCluster;
  /** The key and the value of each put, by its command. */
  readonly #puts = new Map<string, Request>();
  #request: Request | null = null;
  /** The token of that request, while it is pending. */
  #token: number | null = null;
  #performed = 1;

  constructor() {
    const core: ServerCore = {
      start: generatedCore.start,
      step: (server, event, effects) => {
        const { effects: all, machine } = this.#cluster.get(server.id);
        const before = all.length;
        if (event.type === 'ClientRead' || event.type === 'ClientProposal') this.#token = event.token;
        generatedCore.step(server, event, effects);
        for (const effect of all.slice(before))
          if (effect.kind === 'answered') this.#takeAnswer(server.id, effect.answer, machine);
      },
    };
    const limits = { ...usualLimits, maxEntries: 3 };
    this.#cluster = new ScenarioCluster(SERVERS, limits, { ...defaultObserver, coreOf: () => core });
  }

  /** Runs the commands that it has not run yet. `request` is given if the last of them is one. */
  follow(commands: readonly string[], request: Request | null): void {
    if (request !== null) {
      this.#request = request;
      this.#expect('waiting');
      if (request.value !== null) this.#puts.set(`${request.key}=${request.value}`, request);
    }
    for (const text of commands.slice(this.#performed)) {
      const command = parseCommand(text, text);
      if (command.verb !== 'cluster') perform(this.#cluster, command);
      if (command.verb === 'crash' && command.server === this.#request?.server && this.#token !== null)
        this.#end('error: connection lost, outcome unknown');
    }
    this.#performed = commands.length;
  }

  #takeAnswer(server: string, answer: Answer, machine: readonly string[]): void {
    const offset = (this.#token ?? -1) - answer.token;
    if (server !== this.#request?.server || offset < 0 || offset >= answer.count) return;
    const store = new Map(machine.map((text) => [this.#puts.get(text)?.key, this.#puts.get(text)?.value]));
    const value = store.get(this.#request.key);
    if (answer.outcome === 'done') this.#end('done');
    else if (answer.outcome === 'readable') this.#end(value === undefined ? 'no such key' : jsonLine(value));
    else if (answer.outcome === 'unknown') this.#end('error: outcome unknown');
    else if (answer.reason !== 'notLeader') this.#end(`error: refused (${answer.reason})`);
    else this.#end(`error: not the leader; ${answer.leaderId ? `ask ${answer.leaderId}` : 'it knows none'}`);
  }

  #end(response: string): void {
    this.#token = null;
    this.#expect(response);
  }

  #expect(response: string): void {
    const { server, key, value } = this.#request as Request;
    const request = value === null ? `read ${key}` : `put ${key}=${value}`;
    this.expected = `${visibleText(request)} on ${server}: ${response}`;
  }
}

function randomFault(random: SeededRandom): string {
  const [one, other, third] = random.sample(SERVERS);
  const faults = [`crash ${one}`, `crash ${one} losing unsynced`, `partition ${one} | ${other} ${third}`];
  const others = [`cut ${one}->${other}`, `elect ${one}`, `transfer ${one}`, `snapshot ${one}`, `lag ${one}`];
  const repairs = ['heal', `restart ${one}`, `restart ${other}`, `applied ${one}`];
  return random.pick(random.chance(0.5) ? repairs : [...faults, ...others]);
}

function randomRequest(random: SeededRandom, { servers }: Playground): Request {
  const leaders = servers.filter(({ role }) => role.startsWith('leader')).map(({ id }) => id);
  const server = random.pick(leaders.length > 0 && random.chance(0.85) ? leaders : SERVERS);
  return { server, key: random.pick(KEYS), value: random.chance(0.5) ? random.pick(VALUES) : null };
}

const commandOf = ({ server, key, value }: Request) =>
  value === null ? `read ${server} ${jsonLine(key)}` : `propose ${server} ${jsonLine(`${key}=${value}`)}`;

/** False if the command is not possible now. */
function attempt(playground: Playground, command: string): boolean {
  try {
    playground.perform(command);
    return true;
  } catch (thrown) {
    if (thrown instanceof ScenarioError) return false;
    throw thrown;
  }
}

const seedCount = Number(process.env.CLIENT_SEEDS ?? byTier({ system: 5, long: 150 }));
const seeds = Array.from({ length: seedCount }, (_, index) => index + 1);

it.each(seeds)("the client shows its server's own response, also after rewinding: seed %i", (seed) => {
  const random = new SeededRandom(seed);
  const timeline = new Timeline();
  const run = new RunHistory(timeline);
  const playground = new Playground({ seed, onMoment: (one) => timeline.take(one) });
  const truth = new Truth();
  const expected = new Map<number, string | null>();
  const compareLater = (request: Request | null) => {
    truth.follow(playground.commands, request);
    expected.set(timeline.last, truth.expected);
  };
  playground.perform('cluster n1 n2 n3 compacting 3');

  for (let count = 0; count < ACTIONS; count += 1) {
    const request = random.chance(0.7) ? randomRequest(random, playground) : null;
    if (attempt(playground, request === null ? randomFault(random) : commandOf(request)))
      compareLater(request);
    for (let left = random.below(20); left > 0 && playground.next() !== null; left -= 1) compareLater(null);
  }

  run.update();
  const shown = [...expected.keys()].map((moment) => [moment, run.ownRequestAt(moment)?.text ?? null]);
  expect(shown).toEqual([...expected]);
});

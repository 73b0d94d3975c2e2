/**
 * The clients with awkward keys and values of all sizes, against an in-memory store that is correct or has
 * one bug.
 */

import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../tools/check/torture/gateway.ts';
import { DataClients } from '../../tools/check/torture/workload/data-clients.ts';
import { RegisterHistory } from '../../tools/check/torture/workload/register-calls.ts';
import { compareKeys } from '../../tools/check/torture/workload/registers.ts';
import {
  type Change,
  type KeyRange,
  labelOf,
  type Store,
  sizeOf,
  valueWith,
} from '../../tools/check/torture/workload/store.ts';
import { SeededRandom } from '../../tools/lib/seeded-random.ts';
import { eventually } from '../server/eventually.ts';

type Bug = 'loses a key' | 'applies refused changes' | 'has no limit' | 'sorts by UTF-16' | null;

const limit = (accepted: number) => ({ accepted, refused: accepted + 4, error: /too large/ });
const guarantees = { valueBytes: limit(10_000), keysPerChange: limit(8), hasAtomicScans: true };
const ok = <Answer>(answer: Answer) => ({ kind: 'ok', answer }) as const;

class MemoryStore implements Store {
  readonly name = 'memory';
  readonly labels = new Map<string, string>();
  readonly #bug: Bug;

  constructor(bug: Bug) {
    this.#bug = bug;
  }

  async read(key: string) {
    return ok(this.labels.get(key) ?? null);
  }

  async change({ keys, label, expected }: Change): Promise<Outcome<boolean>> {
    const isPastLimit = keys.length > 8 || keys.length * sizeOf(label) > 10_002;
    if (isPastLimit && this.#bug !== 'has no limit') {
      if (this.#bug === 'applies refused changes') this.#write(keys, label);
      return { kind: 'refused', reason: 'too large' };
    }
    if (expected !== undefined && expected !== (this.labels.get(keys.at(-1) as string) ?? null))
      return ok(false);
    this.#write(this.#bug === 'loses a key' ? keys.slice(0, 3) : keys, label);
    return ok(true);
  }

  async scan({ from = '', to = '\u{10ffff}' }: KeyRange) {
    const entries = [...this.labels].filter(
      ([key]) => compareKeys(from, key) <= 0 && compareKeys(key, to) < 0,
    );
    if (this.#bug === 'sorts by UTF-16') return ok(entries.sort(([one], [other]) => (one < other ? -1 : 1)));
    return ok(entries.sort(([one], [other]) => compareKeys(one, other)));
  }

  #write(keys: readonly string[], label: string | null): void {
    for (const key of keys) {
      if (label === null) this.labels.delete(key);
      else this.labels.set(key, label);
    }
  }
}

async function violationsWith(bug: Bug): Promise<string> {
  const violations: string[] = [];
  const clients = new DataClients({
    stores: [new MemoryStore(bug)],
    guarantees,
    count: 100,
    largeBytesPerSecond: 1e9,
    random: new SeededRandom(1),
    onViolation: (message) => void violations.push(message),
  });
  clients.start();
  await eventually('the clients have made some calls', () => clients.counts.ok >= 200);
  await clients.stop();
  await clients.checkLimits();
  await clients.compareAll();
  return violations.join('\n');
}

describe('the clients', () => {
  it('find no violation in a correct store', async () => {
    expect(await violationsWith(null)).toBe('');
  });

  it.each([
    ['loses a key', /is not linearizable/],
    ['applies refused changes', /which no accepted call has written/],
    ['has no limit', /past a limit/],
    ['sorts by UTF-16', /returned "1\/\uffee.*" after "1\/😀/],
  ] as const)('detect a store that %s', async (bug, violation) => {
    expect(await violationsWith(bug)).toMatch(violation);
  });
});

describe('after a checkpoint', () => {
  /** The first write is acknowledged, and the second has an unknown outcome and no effect yet. */
  async function checkpointed() {
    const violations: string[] = [];
    const history = new RegisterHistory(true, (message) => void violations.push(message));
    const store = new MemoryStore(null);
    history.add(['key']);
    await history.change(store, { keys: ['key'], label: '1/0' });
    store.change = async () => ({ kind: 'unknown', reason: 'timeout' });
    await history.change(store, { keys: ['key'], label: '2/0' });
    await history.checkpoint(store);
    return { violations, history, store };
  }

  it('a write with an unknown outcome may still take effect', async () => {
    const { violations, history, store } = await checkpointed();

    store.labels.set('key', '2/0');
    await history.checkpoint(store);

    expect(violations).toEqual([]);
  });

  it('the loss of an earlier write is detected', async () => {
    const { violations, history, store } = await checkpointed();

    store.labels.clear();
    await history.checkpoint(store);

    expect(violations.join()).toMatch(/is not linearizable/);
  });
});

it('a value that is truncated, or has a wrong byte, is labelled as damaged', () => {
  const value = valueWith('17/4096');

  expect([value.length, labelOf(value)]).toEqual([4096, '17/4096']);
  expect(labelOf(value.slice(0, -1))).toMatch(/damaged/);
  expect(labelOf(`${value.slice(0, 2000)}x${value.slice(2001)}`)).toMatch(/damaged/);
});

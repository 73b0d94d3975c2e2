/**
 * The clients with awkward keys and values of all sizes, against an in-memory store that is correct or has
 * one bug.
 */

import { describe, expect, it } from 'vitest';
import { casRegister } from '../../../../tools/judge/models/register.ts';
import { SeededRandom } from '../../../../tools/lib/seeded-random.ts';
import { checkLinearizability } from '../../../../tools/verification/simulate/history.ts';
import { DataClients } from '../../../../tools/verification/torture/data-clients.ts';
import { RegisterHistory } from '../../../../tools/verification/workload/register-calls.ts';
import { compareKeys, registerOf } from '../../../../tools/verification/workload/registers.ts';
import {
  type Change,
  type KeyRange,
  type Label,
  labelOf,
  type Outcome,
  type Store,
  sizeOf,
  valueWith,
} from '../../../../tools/verification/workload/store.ts';
import { eventually } from '../../../product/server/eventually.ts';

type Bug = 'loses a key' | 'applies refused changes' | 'has no limit' | 'sorts by UTF-16' | null;

const limit = (accepted: number) => ({ accepted, refused: accepted + 4, error: /too large/ });
const limits = { valueBytes: limit(10_000), keysPerChange: limit(8), splitsByRange: false };
const ok = <Answer>(answer: Answer) => ({ kind: 'ok', answer }) as const;

class MemoryStore implements Store {
  readonly name = 'memory';
  readonly labels = new Map<string, string>();
  readonly wasScanAtomic = () => true;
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
  const store = new MemoryStore(bug);
  const clients = new DataClients({
    stores: () => [store],
    limits,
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
    ['loses a key', /saw a part of a change/],
    ['applies refused changes', /which no accepted call has written/],
    ['has no limit', /past a limit/],
    ['sorts by UTF-16', /returned "1\/\uffff.*" after "1\/😀/],
  ] as const)('detect a store that %s', async (bug, violation) => {
    expect(await violationsWith(bug)).toMatch(violation);
  });
});

it.each([
  ['a write with an unknown outcome may still take effect', (unknown: Label) => unknown, null],
  ['the loss of an earlier write is detected', () => null, expect.stringMatching(/has no linearization/)],
])('after a checkpoint, %s', async (_, laterLabel, refutation) => {
  const history = new RegisterHistory((message) => expect.fail(message));
  const [store, register, random] = [new MemoryStore(null), registerOf('key'), new SeededRandom(1)];
  let unknown: Label = null;
  history.add([register]);
  await history.change(store, register, random, { bytes: 0 });
  const change = async ({ label }: Change) => {
    unknown = label;
    return { kind: 'unknown', reason: 'timeout' } as const;
  };
  await history.change({ ...(store as Store), change }, register, random, { bytes: 0 });
  await history.checkpoint(store);

  await store.change({ keys: ['key'], label: laterLabel(unknown) });
  await history.scan(store, {});

  expect(checkLinearizability(history.calls, casRegister())).toEqual(refutation);
});

it('a value that is truncated, or has a wrong byte, gets another label', () => {
  const value = valueWith('17/4096');

  expect([value.length, labelOf(value)]).toEqual([4096, '17/4096']);
  expect(labelOf(value.slice(0, -1))).toBe('17/4095');
  expect(labelOf(`${value.slice(0, 2000)}x${value.slice(2001)}`)).toMatch(/damaged/);
});

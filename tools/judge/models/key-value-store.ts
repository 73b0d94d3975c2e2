/** A key of etcd's store, with put, get and delete. Revisions are not checked. */
import type { Model, Nature, Outcome } from '../model.ts';
import { UNKNOWN, type Unknown } from '../operation.ts';

export type KeyValueInput =
  | { readonly op: 'get'; readonly key: string }
  | { readonly op: 'put'; readonly key: string; readonly value: string }
  | { readonly op: 'delete'; readonly key: string };

export interface KeyValueOutput {
  /** The result of a get. Null if the key did not exist. */
  readonly value?: string | null;
  /**
   * The value that a put or delete replaced (`prev_kv`). Null if there was none, absent if it was not
   * requested.
   */
  readonly previous?: string | null;
  /** The number of keys that a delete removed, 0 or 1. Absent if it is not recorded. */
  readonly deleted?: number;
}

type KeyValueOutcome = Outcome<KeyValueInput, KeyValueOutput>;

export const keyValueStore: Model<string | null, KeyValueInput, KeyValueOutput> = {
  name: 'key-value-store',
  init: () => null,
  partition: ({ key }) => key,
  canonical: (state) => state,
  step(state: string | null, input: KeyValueInput, output: KeyValueOutput | Unknown) {
    const after = input.op === 'get' ? state : input.op === 'put' ? input.value : null;
    return { ok: output === UNKNOWN || isPossible(state, input.op, output), state: after };
  },
  nature,
  dependsOn,
};

function isPossible(state: string | null, op: KeyValueInput['op'], output: KeyValueOutput): boolean {
  if (op === 'get') return output.value === state;
  if (output.previous !== undefined && output.previous !== state) return false;
  return op === 'put' || output.deleted === undefined || output.deleted === (state === null ? 0 : 1);
}

function nature({ op }: KeyValueInput, output: KeyValueOutput | Unknown): Nature {
  if (op === 'get') return 'observes';
  if (output === UNKNOWN) return 'overwrites';
  if (op === 'delete' && output.deleted === 0) return 'observes';
  return output.previous === undefined && output.deleted === undefined ? 'overwrites' : 'exchanges';
}

/**
 * An operation that observed a value depends on every put of that value; one that observed null depends on
 * every delete. A delete that reports only the number of removed keys depends on every put if the number is
 * 1, and on every delete if it is 0.
 */
function dependsOn(effect: KeyValueOutcome, cause: KeyValueOutcome): boolean {
  const { input, output } = effect;
  if (output === UNKNOWN || cause.input.op === 'get') return false;
  const written = cause.input.op === 'put' ? cause.input.value : null;
  const seen = input.op === 'get' ? output.value : output.previous;
  if (seen !== undefined) return seen === written;
  if (output.deleted === undefined) return false;
  return (output.deleted === 0) === (written === null);
}

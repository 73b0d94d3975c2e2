/** The history of client operations, with their responses and times. */

import { judge } from '../../judge/judge.ts';
import type { Model } from '../../judge/model.ts';
import {
  type KeyValueInput,
  type KeyValueOutput,
  keyValueStore,
} from '../../judge/models/key-value-store.ts';
import { type Operation as Judged, UNKNOWN } from '../../judge/operation.ts';

/** A `refused` call never takes effect, and an `unknown` one may. An `open` call has no response yet. */
export type Outcome = 'open' | 'ok' | 'refused' | 'unknown';

export interface Operation {
  readonly client: number;
  readonly server: string;
  readonly kind: 'put' | 'get' | 'delete' | 'compact';
  readonly key: string;
  /** The value that a put writes, or that a get has returned; null if the key did not exist. */
  value: string | null;
  /**
   * The value that a put or a delete replaced; null if the key did not exist, undefined without a response.
   */
  previous: string | null | undefined;
  readonly invokedTick: number;
  /** A logical timestamp that orders all invocations and responses. */
  readonly invoked: number;
  answeredTick: number | null;
  answered: number | null;
  outcome: Outcome;
  /** The revision of the store in the response; null if it had none. */
  revision: number | null;
}

type Invocation = Pick<Operation, 'client' | 'server' | 'kind' | 'key' | 'value'>;

export class History {
  readonly operations: Operation[] = [];
  #logicalTime = 0;

  call(invocation: Invocation, tick: number): Operation {
    this.#logicalTime += 1;
    const { client, server, kind, key, value } = invocation;
    const operation: Operation = {
      client,
      server,
      kind,
      key,
      value,
      previous: undefined,
      invokedTick: tick,
      invoked: this.#logicalTime,
      answeredTick: null,
      answered: null,
      outcome: 'open',
      revision: null,
    };
    this.operations.push(operation);
    return operation;
  }

  /** Records the outcome of a call. The caller must ignore later responses to the same call. */
  answer(operation: Operation, outcome: Outcome, tick: number): void {
    this.#logicalTime += 1;
    operation.outcome = outcome;
    operation.answeredTick = tick;
    operation.answered = this.#logicalTime;
  }
}

type JudgedOperation = Judged<KeyValueInput, KeyValueOutput>;
type Judgeable = Operation & { readonly kind: Exclude<Operation['kind'], 'compact'> };

/**
 * The linearizability check skips refused calls, which have no effect, and compactions, which do not change
 * what these clients read.
 */
const isJudged = (operation: Operation): operation is Judgeable =>
  operation.outcome !== 'refused' && operation.kind !== 'compact';

function judgedOf(operation: Judgeable): JudgedOperation {
  const { client, kind, key, value, previous, outcome, invoked, answered } = operation;
  const input =
    kind === 'put' ? ({ op: kind, key, value: String(value) } as const) : ({ op: kind, key } as const);
  if (outcome !== 'ok') return { client, input, call: invoked, output: UNKNOWN, return: null };
  const output = kind === 'get' ? { value } : previous === undefined ? {} : { previous };
  return { client, input, call: invoked, output, return: answered };
}

/** See `checkLinearizability`. If the step budget runs out, the clients' revision checks still apply. */
export function checkHistory(operations: readonly Operation[], steps?: number): string | null {
  return checkLinearizability(operations.filter(isJudged).map(judgedOf), keyValueStore, steps);
}

/**
 * Returns why the history is not linearizable. Returns null if it is, or if the check exceeds `steps`. A step
 * budget, unlike a timeout, gives the same result on every machine.
 */
export function checkLinearizability<State, Input, Output>(
  operations: readonly Judged<Input, Output>[],
  model: Model<State, Input, Output>,
  steps = 2_000_000,
): string | null {
  const limits = { steps, milliseconds: Number.POSITIVE_INFINITY, shrinkMilliseconds: 0 };
  const verdict = judge(operations, model, limits);
  if (verdict.verdict !== 'illegal') return null;
  const { client, input, output, call } = verdict.unplaceable;
  return (
    `Key ${verdict.key} has no linearization: nothing explains call ${call} of client ${client}, ` +
    `${JSON.stringify(input)} with ${JSON.stringify(output)}.`
  );
}

/** The calls of all clients with their answers and times. */

import { judge } from '../../judge/judge.ts';
import type { Model } from '../../judge/model.ts';
import {
  type KeyValueInput,
  type KeyValueOutput,
  keyValueStore,
} from '../../judge/models/key-value-store.ts';
import { type Operation as Judged, UNKNOWN } from '../../judge/operation.ts';

/** A `refused` call never takes effect, and an `unknown` one may. An `open` call has no answer yet. */
export type Outcome = 'open' | 'ok' | 'refused' | 'unknown';

export interface Operation {
  readonly client: number;
  readonly server: string;
  readonly kind: 'put' | 'get' | 'delete' | 'compact';
  readonly key: string;
  /** The value that a put writes, or that a get has returned; null if the key did not exist. */
  value: string | null;
  /**
   * The value that a put or a delete replaced; null if the key did not exist, undefined without an answer.
   */
  previous: string | null | undefined;
  readonly invokedTick: number;
  /** The position among all calls and answers. An answer before a call has a smaller number. */
  readonly invoked: number;
  answeredTick: number | null;
  answered: number | null;
  outcome: Outcome;
  /** The revision of the store in the answer; null if it had none. */
  revision: number | null;
}

type Order = Pick<Operation, 'client' | 'server' | 'kind' | 'key' | 'value'>;

export class History {
  readonly operations: Operation[] = [];
  #moments = 0;

  call(order: Order, tick: number): Operation {
    this.#moments += 1;
    const { client, server, kind, key, value } = order;
    const operation: Operation = {
      client,
      server,
      kind,
      key,
      value,
      previous: undefined,
      invokedTick: tick,
      invoked: this.#moments,
      answeredTick: null,
      answered: null,
      outcome: 'open',
      revision: null,
    };
    this.operations.push(operation);
    return operation;
  }

  /** Later answers to the same call are ignored. */
  answer(operation: Operation, outcome: Outcome, tick: number): void {
    this.#moments += 1;
    operation.outcome = outcome;
    operation.answeredTick = tick;
    operation.answered = this.#moments;
  }
}

type JudgedOperation = Judged<KeyValueInput, KeyValueOutput>;
type Judgeable = Operation & { readonly kind: Exclude<Operation['kind'], 'compact'> };

/** Refused calls have no effect, and compactions do not change what these clients read. */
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

/** As `refuteOperations`. If the steps are not enough, the revisions have still been checked. */
export function refuteHistory(operations: readonly Operation[], steps?: number): string | null {
  return refuteOperations(operations.filter(isJudged).map(judgedOf), keyValueStore, steps);
}

/**
 * Returns why the history is not linearizable, or null. It also returns null if `steps` are not enough to
 * decide. A limit in steps, and not in time, gives the same result on every machine.
 */
export function refuteOperations<State, Input, Output>(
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

/**
 * A history of registers. The verdict rests on two assumptions: that each register starts with the given
 * initial value, and that a read of `nil` means that the register had no value. The report says so if the
 * history is illegal only because of one of them.
 */
import { judge } from '../judge.ts';
import type { Model } from '../model.ts';
import type { CasRegisterInput, RegisterOutput, Value } from '../models/register.ts';
import { type Operation, UNKNOWN } from '../operation.ts';
import type { Illegal, Limits } from '../verdict.ts';
import { type History, type HistoryTexts, historyOf } from './history-file.ts';

type RegisterOperation = Operation<CasRegisterInput, RegisterOutput>;
type RegisterModel = Model<Value, CasRegisterInput, RegisterOutput>;

interface RegisterHistory {
  readonly model: (initial?: Value) => Model<Value, never, RegisterOutput>;
  readonly operations: readonly Operation[];
  readonly texts: HistoryTexts;
  /** The value before the first write. Undefined if the command line has none. */
  readonly initial: Value | undefined;
  /** The name of the empty value in the format: `nil` or `null`. */
  readonly nothing: string;
}

/** The limits for judging the illegal key again under other assumptions, for the remarks in the report. */
const REMARK_LIMITS: Limits = { milliseconds: 2000, shrinkMilliseconds: 0 };

export function registerHistory({
  model,
  operations,
  texts,
  initial = null,
  nothing,
}: RegisterHistory): History {
  const judgedModel = model(initial) as RegisterModel;
  const named = (value: Value) =>
    value === null ? nothing : nothing === 'nil' ? value : JSON.stringify(value);
  const remarks = ({ key }: Illegal<unknown, unknown>): readonly string[] => {
    const ofKey = (operations as readonly RegisterOperation[]).filter(
      ({ input }) => judgedModel.partition(input) === key,
    );
    const isLegal = (history: readonly RegisterOperation[], begin: Value) =>
      judge(history, model(begin) as RegisterModel, REMARK_LIMITS).verdict === 'ok';
    const other = firstValuesSeen(ofKey, initial).find((value) => isLegal(ofKey, value));
    if (other !== undefined) {
      const flag = `--initial ${quoted(String(named(other)))}`;
      return [
        `The verdict depends on the initial value, ${named(initial)}: with ${named(other)}, the history would be ` +
          `legal. If the register had this value, judge again with ${flag}.`,
      ];
    }
    const withValue = ofKey.filter(({ output }) => output === UNKNOWN || output.value !== null);
    if (withValue.length === ofKey.length || !isLegal(withValue, initial)) return [];
    return [
      `The verdict depends on reads of ${nothing}, which mean that the register had no value. ` +
        'If such a read had no result, record it as failed.',
    ];
  };
  return { ...historyOf(judgedModel, operations, texts), remarks };
}

/**
 * Candidates for another initial value: the values observed by reads and compare-and-sets that were called
 * before any write had certainly taken effect.
 */
function firstValuesSeen(operations: readonly RegisterOperation[], initial: Value): readonly Value[] {
  let firstWrite = Number.POSITIVE_INFINITY;
  for (const { input, output, return: end } of operations) {
    if (input.op !== 'read' && output !== UNKNOWN && output.succeeded !== false) {
      firstWrite = Math.min(firstWrite, end ?? firstWrite);
    }
  }
  const values = new Set<Value>();
  for (const { input, output, call } of operations) {
    if (call > firstWrite || output === UNKNOWN) continue;
    if (input.op === 'read') values.add(output.value ?? null);
    if (input.op === 'cas' && output.succeeded !== false) values.add(input.from);
  }
  values.delete(initial);
  return [...values];
}

/** Quotes an argument for a shell. */
const quoted = (text: string) => (/^[\w.:/+-]+$/.test(text) ? text : `'${text.replaceAll("'", `'\\''`)}'`);

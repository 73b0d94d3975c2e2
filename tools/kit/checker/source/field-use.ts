/** How a system uses one field of an external event, which suggests the values that are worth trying. */

import { DataFlow, type Decision } from './data-flow.ts';
import type { SystemCode } from './system-code.ts';
import { Flow, isConstant, type Term } from './terms.ts';

/** A constant that the field, or its length, is compared with. */
export interface Boundary {
  readonly constant: unknown;
  readonly isOrder: boolean;
  readonly isSize: boolean;
  readonly isInProperty: boolean;
  /** False if the value is tested only after it was stored. */
  readonly isOnEvent: boolean;
}

export interface FieldUse {
  /** A test of truthiness counts as a comparison with each falsy value. */
  readonly boundaries: readonly Boundary[];
  /** What is used on it, by the name of the `Access`. */
  readonly accessed: ReadonlySet<string>;
  /** False if no branch and no property seems to depend on it. */
  readonly isRelevant: boolean;
  /** True if it is compared with its earlier values, or with several other variables. */
  readonly needsThree: boolean;
  /** True if it is tested for equality with another variable, or returned by a property such as `agree`. */
  readonly isCompared: boolean;
  /** True if it is tested for being less or greater than another variable. */
  readonly isOrdered: boolean;
  /** True if a branch or a property depends on a computation with it. */
  readonly isComputed: boolean;
}

/** No longer string or list is invented. */
export const maxLength = 10_000;

const falsy = [0, '', null];

/** `path` leads from the event to the field. */
export function useOf(flow: DataFlow, code: SystemCode, path: readonly string[]): FieldUse {
  const start = ['context', 'event', ...path].map((location, index, { length }) => ({
    location,
    flow: index < length - 1 ? Flow.Inside : 0,
  }));
  const reached = flow.after(start);
  const meet = (terms: readonly Term[]) => DataFlow.meet(reached, terms);
  const decisions = flow.decisions
    .map((decision) => ({ ...decision, ways: meet(decision.terms).filter(isDeciding) }))
    .filter(({ ways }) => ways.length > 0);
  const tests = decisions
    .map((decision) => ({ ...decision, ways: decision.ways.filter(isOfValue) }))
    .filter(({ ways }) => ways.length > 0)
    .map((decision) => ({ ...decision, isWithItself: meet(decision.others).some(isOfValue) }));
  const relations = tests.filter(isRelation);
  const observed = meet(flow.observed);
  const accesses = flow.accesses.filter(({ terms }) => meet(terms).some(isCopy));
  return {
    boundaries: tests.flatMap((test) => boundariesOf(flow, code, test)),
    accessed: new Set(accesses.map(({ name }) => name)),
    isRelevant: observed.length > 0 || decisions.length > 0,
    needsThree: relations.length > 1 || tests.some(({ isWithItself }) => isWithItself),
    isCompared:
      observed.some(isCopy) || relations.some((one) => one.kind === 'equality' && one.ways.some(isCopy)),
    isOrdered: relations.some(({ kind }) => kind === 'order'),
    isComputed: [...observed, ...decisions.flatMap(({ ways }) => ways)].some(
      (way) => way.flow & Flow.Computed,
    ),
  };
}

/** A branch on the field itself. */
interface Test extends Decision {
  readonly ways: readonly Term[];
  readonly isWithItself: boolean;
}

function boundariesOf(flow: DataFlow, code: SystemCode, test: Test): readonly Boundary[] {
  const constants = [...constantsOf(flow, test), ...(test.isWithItself ? [] : constantsBehind(flow, test))];
  return constants.flatMap((constant) =>
    test.ways.map((way) => ({
      constant,
      isOrder: test.kind === 'order',
      isSize: (way.flow & Flow.Size) !== 0,
      isInProperty: !code.step.has(test.node),
      isOnEvent: /\bevent\b/.test(test.node.getText()),
    })),
  );
}

/** Whether an object is null does not depend on its fields. */
const isDeciding = ({ flow }: Term) => (flow & (Flow.Inside | Flow.Control)) !== Flow.Inside;
const isCopy = ({ flow }: Term) => flow === 0;
const isOfValue = ({ flow }: Term) => (flow & (Flow.Control | Flow.Inside)) === 0;

/** True if neither side of a comparison is a constant. */
export const isRelation = ({ terms, others }: Decision): boolean =>
  [terms, others].every((side) => side.some(({ location }) => !isConstant(location)));

/** In `low > 100 && high > low`, the boundaries of `low` matter for `high` as well. */
function constantsBehind(flow: DataFlow, { others }: Decision): readonly unknown[] {
  const reached = flow.after(
    flow.before(others).filter((term) => isCopy(term) && !isConstant(term.location)),
  );
  return flow.decisions
    .filter((other) => other.kind !== 'truthiness' && DataFlow.meet(reached, other.terms).some(isCopy))
    .flatMap((other) => constantsOf(flow, other));
}

function constantsOf(flow: DataFlow, { kind, others }: Decision): readonly unknown[] {
  if (kind === 'truthiness') return falsy;
  return flow
    .before(others)
    .flatMap((term) => (isConstant(term.location) && isCopy(term) ? [term.location.constant] : []));
}

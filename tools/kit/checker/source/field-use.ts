/** How a system uses one field of an external event: which values are worth trying, and if they suffice. */

import { ts } from 'ts-morph';
import { type Access, DataFlow, type Decision, type Use } from './data-flow.ts';
import { calleeOf, functionAround, isAssignment } from './follow-names.ts';
import type { SystemCode } from './system-code.ts';
import { Flow, isConstant, isLiteral, type Term } from './terms.ts';

/** A constant that the field, or its length, is compared with. */
export interface Boundary {
  readonly constant: unknown;
  readonly isOrder: boolean;
  readonly isSize: boolean;
  readonly isInProperty: boolean;
  /** False if the value is tested only after it was stored. */
  readonly isOnEvent: boolean;
}

export interface Relation extends Decision {
  /** False if the analysis knows no value that the other side may have. */
  readonly hasConstant: boolean;
  readonly isWithItself: boolean;
  /** True if it is made for each item of a collection. */
  readonly isSearch: boolean;
}

export interface FieldUse {
  /** A test of truthiness counts as a comparison with each falsy value. */
  readonly boundaries: readonly Boundary[];
  /** What is used on it, by the name of the `Access`. */
  readonly accessed: ReadonlyMap<string, ts.Node>;
  /** False if no branch and no property depends on it. */
  readonly isRelevant: boolean;
  /** True if comparisons with other variables may tell three values from two. */
  readonly needsThree: boolean;
  /** Code because of which a value that is near no boundary may behave differently, or null. */
  readonly beyondBoundaries: ts.Node | null;
  /** A use that is not on the list of harmless ones. */
  readonly escape: ts.Node | undefined;
  /** True if it is tested for equality with another variable, or returned by a property such as `agree`. */
  readonly isCompared: boolean;
  /** Its comparisons with other variables. */
  readonly relations: readonly Relation[];
  /** Further such code, which matters only if the field is of that kind. */
  readonly beyond: Readonly<Record<'list' | 'string' | 'object' | 'bigint', ts.Node | undefined>>;
  /** If the field is a list, the most searches through it in one function. */
  readonly searches: readonly ts.Node[];
  /** If the field is a list, all searches through it and all reads of one position, in any function. */
  readonly lookups: readonly ts.Node[];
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
  const direct = decisions
    .map((decision) => ({ ...decision, ways: decision.ways.filter(isOfValue) }))
    .filter(({ ways }) => ways.length > 0)
    .map((decision) => ({ ...decision, isWithItself: meet(decision.others).some(isOfValue) }));
  const boundaries = direct.flatMap((test) => boundariesOf(flow, code, test));
  const loops = flow.loops.filter(({ terms }) => meet(terms).some(isOfValue));
  const escapes = flow.escapes.filter(({ terms }) => meet(terms).length > 0);
  const observed = meet([...flow.observed, ...flow.loops.flatMap(({ terms }) => terms)]);
  const accesses = flow.accesses.filter(({ terms }) => meet(terms).some(isCopy));
  const searches = accesses.filter(({ name }) => /^(some|every|filter|find\w*|includes|has)\(/.test(name));
  const isRelevant = observed.length > 0 || escapes.length > 0 || decisions.length > 0;
  const computation = [...observed, ...decisions.flatMap(({ ways }) => ways)].find(isComputed)?.at;
  // Whether `text.trim()[0]` exists depends on the value, so the code that goes on with it may throw.
  const partial = flow.accesses.find(
    (access) =>
      mayFindNothing(access) && meet(access.terms).some((way) => isComputed(way) && isDeciding(way)),
  );
  const cut = accesses.find((access) => isRelevant && takesStringApart(flow, access))?.node;
  const { needsThree, beyondBoundaries, beyond } = limitsOf(flow, code, direct, boundaries);
  return {
    boundaries,
    accessed: new Map(accesses.map(({ name, node }) => [name, node])),
    isRelevant,
    isCompared:
      observed.some(isCopy) ||
      direct.some((test) => test.kind === 'equality' && isRelation(test) && test.ways.some(isCopy)),
    needsThree,
    beyondBoundaries: beyondBoundaries ?? computation ?? null,
    escape: (escapes.find(({ terms }) => meet(terms).some(isComputed)) ?? partial)?.node,
    relations: direct.filter(isRelation).map((test) => ({
      ...test,
      hasConstant: hasConstant(flow, test),
      isSearch: flow.runsOf(test.node).some(isInSearch),
    })),
    beyond: {
      ...beyond,
      list: loops[0]?.node ?? beyond.list,
      string: cut ?? beyond.string,
      bigint: flow.divisors.find(({ terms }) => meet(terms).length > 0)?.node,
    },
    searches: mostInOneFunction(flow, searches, searches),
    lookups: [...new Set([...searches, ...accesses.filter(readsPosition)].map(({ node }) => node))],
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
      isSize: isSize(way),
      isInProperty: !code.step.has(test.node),
      isOnEvent: isOnEvent(test),
    })),
  );
}

/** Finds the comparisons that a few values near the boundaries do not cover. */
function limitsOf(flow: DataFlow, code: SystemCode, tests: readonly Test[], boundaries: readonly Boundary[]) {
  const ofValue = tests.filter(({ ways }) => !ways.every(isSize));
  const ofSize = tests.filter(({ ways }) => ways.some(isSize));
  const withComputed = tests.filter(({ others }) => flow.before(others).some(isComputed));
  const withSize = ofSize.find(({ others }) => flow.before(others).some(isSize));
  const tooLong = ofSize.find((test) => constantsOf(flow, test).some((size) => Number(size) >= maxLength));
  // A guard such as `event.version > context.version` passes only as often as there are values.
  const withItself = ofValue.find((test) => test.isWithItself);
  const counts = propertiesCount(flow);
  // Likewise, a loop that empties a list runs only as often as it has items.
  const emptying = ofSize.find((test) => counts && code.step.has(test.node) && !isOnEvent(test));
  // A chain such as `a < b && b < c` needs one more value than it has links, between any two boundaries.
  const relations = ofValue.filter(isRelation);
  const chain = mostInOneFunction(flow, relations, flow.decisions.filter(isRelation));
  const maxChain = boundaries.some(({ isOrder }) => isOrder) ? 1 : 2;
  // A list without duplicates is no longer than the number of values, which is three.
  const isTooFew = ofSize.some((test) => constantsOf(flow, test).some((size) => Number(size) > 3));
  const unbounded =
    withComputed.find((test) => ofValue.includes(test) || isOnEvent(test)) ??
    // The length of a list is no constant, so no value near it was tried.
    ofValue.find(({ others }) => flow.before(others).some(isOfSize)) ??
    ofValue.find((test) => constantsOf(flow, test).some(isTooLarge)) ??
    (counts || isTooFew ? withItself : undefined);
  // Only one string beyond a boundary is tried, which need not pass a second test.
  const ranged = tests.length > 1 ? ofValue.find(({ kind }) => kind === 'order') : undefined;
  return {
    needsThree: withItself !== undefined || chain.length > 1,
    beyondBoundaries: unbounded?.node ?? chain[maxChain] ?? null,
    beyond: {
      list: (withComputed[0] ?? withSize ?? emptying ?? tooLong)?.node,
      string: (ofSize.find((test) => withComputed.includes(test)) ?? withSize ?? tooLong ?? ranged)?.node,
      object: relations[0]?.node,
    },
  };
}

/** Whether an object is null does not depend on its fields. */
const isDeciding = ({ flow }: Term) => (flow & (Flow.Inside | Flow.Control)) !== Flow.Inside;
const isCopy = ({ flow }: Term) => flow === 0;
const isOfValue = ({ flow }: Term) => (flow & (Flow.Control | Flow.Inside)) === 0;
const isComputed = ({ flow }: Term) => (flow & Flow.Computed) !== 0;
const isSize = ({ flow }: Term) => (flow & Flow.Size) !== 0;
const isOfSize = (term: Term) => isSize(term) && isOfValue(term);
/** Such a number has no neighbours, because adding 1 does not change it. */
const isTooLarge = (constant: unknown) =>
  typeof constant !== 'string' && Math.abs(Number(constant)) > Number.MAX_SAFE_INTEGER;
const isInSearch = (node: ts.Node) =>
  !!ts.findAncestor(
    node,
    (above) =>
      /^(some|every|filter|find\w*|includes|has|indexOf)$/.test(calleeOf(above)) ||
      ts.isIterationStatement(above, false),
  );
const isOnEvent = ({ node }: Decision) => /\bevent\b/.test(node.getText());

/** True if neither side of a comparison is a constant. */
export const isRelation = ({ terms, others }: Decision): boolean =>
  [terms, others].every((side) => side.some(({ location }) => !isConstant(location)));

/** The largest group of `all` that shares a function with one of `own`. A helper counts for each call. */
function mostInOneFunction(flow: DataFlow, own: readonly Use[], all: readonly Use[]) {
  const runsOf = (uses: readonly Use[]) =>
    [...new Set(uses.map(({ node }) => node))].flatMap((node) => flow.runsOf(node));
  const nodes = runsOf(all);
  return runsOf(own)
    .map((node) => nodes.filter((other) => functionAround(other) === functionAround(node)))
    .reduce((most, group) => (group.length > most.length ? group : most), []);
}

const readsPosition = ({ name, node }: Access) =>
  name === 'at()' || (name === '[]' && ts.isElementAccessExpression(node));

const mayFindNothing = (access: Access) =>
  (readsPosition(access) && !(isAssignment(access.node.parent) && access.node.parent.left === access.node)) ||
  /^(pop|shift|find|findLast|reduce|get)\(/.test(access.name) ||
  ts.isArrayBindingPattern(access.node);

/** Strings share these methods with lists, on which they only select items. */
const takesStringApart = (flow: DataFlow, { name, terms }: Access) =>
  /^(\[\]|(slice|at|concat|includes)\(\))$/.test(name) &&
  !flow.before(terms).some((term) => isCopy(term) && isLiteral(term.location, ts.isArrayLiteralExpression));

/** True if a property reads a counter, or a size that three values may be too few to reach. */
function propertiesCount(flow: DataFlow): boolean {
  const read = flow.before(flow.observed);
  const hasSize = read.some(isSize);
  const isLarge = ({ location }: Term) => isConstant(location) && Number(location.constant) >= 3;
  return read.some(isComputed) || (hasSize && read.some(isLarge));
}

/** In `low > 100 && high > low`, the boundaries of `low` matter for `high` as well. */
function constantsBehind(flow: DataFlow, { others }: Decision): readonly unknown[] {
  const reached = flow.after(
    flow.before(others).filter((term) => isCopy(term) && !isConstant(term.location)),
  );
  return flow.decisions
    .filter((other) => other.kind !== 'truthiness' && DataFlow.meet(reached, other.terms).some(isCopy))
    .flatMap((other) => constantsOf(flow, other));
}

/** The types of events are no constants of the field `type`. */
const hasConstant = (flow: DataFlow, test: Decision) =>
  constantsOf(flow, test).some((constant) => constant != null) &&
  !flow.before(test.others).some((term) => isCopy(term) && term.location === 'type');

function constantsOf(flow: DataFlow, { kind, others }: Decision): readonly unknown[] {
  if (kind === 'truthiness') return falsy;
  return flow
    .before(others)
    .flatMap((term) => (isConstant(term.location) && isCopy(term) ? [term.location.constant] : []));
}

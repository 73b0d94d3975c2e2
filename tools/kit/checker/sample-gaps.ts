/** Finds what makes a search a sample, and the lines for system.ts that would make it exhaustive. */

import type { UnrunCode } from './actor-state.ts';
import { makeFinite } from './growth.ts';
import { type Field, type InputBounds, type OpenReason, valuesLine } from './input-bounds.ts';
import { inputBoundsOf } from './outside-events.ts';
import { sourceOfKey, sourceOfValue } from './plain-data.ts';
import { nameChildren, provideIt, provideLine, subjectOf } from './provide-advice.ts';
import { isExhaustive, type SearchResult } from './search/search-system.ts';
import type { System } from './system.ts';

/** Empty if no input, code or wait was left out. `second` is the search of the other values. */
export function gapsOf(
  given: System,
  first: SearchResult,
  second: SearchResult | null,
): readonly OpenReason[] {
  const ofInputs = gapsInInputs(inputBoundsOf(given));
  const searches = second === null ? [first] : [first, second];
  const all = [
    ...ofInputs,
    ...(ofInputs.length === 0 && second !== null ? gapsInUndefined(given, second) : []),
    ...gapsInLiveness(searches),
    ...searches.flatMap(gapsInCode),
  ];
  return [...new Map(all.map((gap) => [gap.problem, gap])).values()];
}

function gapsInInputs({ invented, uncombined, declared, gaps }: InputBounds): readonly OpenReason[] {
  const nameOf = ({ actor, event, field }: Field) => `${actor}: ${event}.${field}`;
  const finite = uncombined.filter((field) => !invented.some((other) => nameOf(other) === nameOf(field)));
  const problems = [
    ...invented.map((field) => `${nameOf(field)} took only ${textOfValues(field.values)}`),
    ...finite.map((field) => `${nameOf(field)} was not tried in every combination with the other fields.`),
  ];
  // A system has one `values`, so all fields share their fix.
  const fix = `Declare the values that matter, starting from ${valuesLine([...declared, ...invented, ...finite])}`;
  return [...problems.map((problem) => ({ problem, fix })), ...gaps];
}

function textOfValues(values: readonly unknown[]): string {
  const text = values.map(sourceOfValue).join(', ');
  if (text.length <= 50 && values.length > 0) return text;
  const sizes = values.flatMap((value) => sizeOf(value) ?? []);
  const limit = sizes.length > 0 ? `, with up to ${Math.max(...sizes)} items` : '';
  return `${values.length} values${limit}: ${text.length > 30 ? `${text.slice(0, 30)}…` : text}`;
}

function sizeOf(value: unknown): number | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)].length;
  return Object.getPrototypeOf(value) === Object.prototype ? Object.keys(value).length : undefined;
}

/** Of finite inputs, only the second search tries an explicit `undefined`, so it must be exhaustive, too. */
function gapsInUndefined(given: System, second: SearchResult): readonly OpenReason[] {
  if (isExhaustive(second) && gapsInInputs(inputBoundsOf(given, true)).length === 0) return [];
  return [
    {
      problem: 'Optional fields were tried as an explicit `undefined` in only some states or combinations.',
      fix: "Declare their values, in which `undefined` means absent: values: { ACTOR: { 'EVENT.FIELD': […] } }",
    },
  ];
}

const raiseCapacity =
  'Raise it. If every capacity is exceeded, let the sender wait for a response before it sends a different ' +
  'message, or accept a sample with --allow-sample.';
const removeUntil = `Remove \`until\`, and make the chart finite. ${makeFinite('keep `until`.')}`;
const reachTrigger =
  'The charts never get there: look at the transitions that no step took, and at the bounds. Or correct or delete the property.';

/** An unfinished search has no such gaps: it may still trigger a property, and its own fix comes first. */
export function gapsInLiveness(searches: readonly SearchResult[]): readonly OpenReason[] {
  const all = searches.filter(isExhaustive).flatMap(({ obligations }) => obligations);
  const gaps = (some: typeof all, problem: string, fix: string) =>
    some.map(({ title }) => ({ problem: `${problem}: ${title}.`, fix }));
  const vacuous = all.filter(({ title }) => !all.some((one) => one.title === title && one.isTriggered));
  const bound = searches.some(({ model }) => model.graph.hasEnded) ? ' before `until`' : '';
  const unfinished = all.filter(({ reachesUntil }) => reachesUntil);
  // A run that exceeds the capacity may begin a wait with any of its messages, so every property counts.
  const overflowed = searches.some(({ model }) => model.links.hasOverflowed) ? all : [];
  return [
    ...gaps(vacuous, `Not checked, because its first condition never holds${bound}`, reachTrigger),
    ...gaps(unfinished, '`until` cuts off runs that may wait forever', removeUntil),
    ...gaps(overflowed, 'network.capacity cuts off runs that may wait forever', raiseCapacity),
  ];
}

/** Code that no step reaches does not count, because XState would not run it either. */
function gapsInCode({ model: { graph } }: SearchResult): readonly OpenReason[] {
  const seen = new Map<string, Set<unknown>>();
  return graph.steps.list.flatMap(({ result: { before, notRun = [] } }) =>
    notRun.flatMap((unrun) => {
      const subject = subjectOf(before.actor, unrun.owners);
      const known = seen.get(subject) ?? new Set();
      if (known.has(unrun.code ?? unrun.name)) return [];
      seen.set(subject, known.add(unrun.code ?? unrun.name));
      return emptyFunction.test(String(unrun.code)) ? [] : gapOf(before.actor, unrun);
    }),
  );
}

/** There is nothing to run in `() => {}`. Its parameters must be plain, because destructuring can throw. */
const emptyFunction = /^[\w$\s]*(\([\w$,\s]*\))?\s*(=>)?\s*\{\s*\}$/;

function gapOf(actor: string, unrun: UnrunCode): OpenReason {
  const { kind, name, code, owners } = unrun;
  const subject = subjectOf(actor, owners);
  const key = sourceOfKey(name ?? 'NAME');
  // XState skips such an action, but the application may provide an assignment for it.
  if (code === undefined)
    return { problem: `${subject} the action ${name} has no code.`, fix: provideIt('actions', key, owners) };
  const excerpt = String(code)
    .replace(/\s+/g, ' ')
    .replace(/(?<=^.{60}).+/, '…');
  const advice = name === null ? 'Name it in setup(), and check' : 'Check';
  return {
    problem: `${subject} the ${kind} ${name ?? `\`${excerpt}\``} was not run.`,
    fix: `${nameChildren(owners)}${advice} the chart without it: ${replacementOf(actor, unrun, key)}`,
  };
}

function replacementOf(actor: string, { kind, name, owners }: UnrunCode, key: string): string {
  if (kind === 'custom action') return provideLine('actions', `${key}: () => {}`, owners);
  if (kind === 'callback') return provideLine('actors', `${key}: fromCallback(() => {})`, owners);
  const [stub, field] =
    kind === 'promise'
      ? ['fromPromise(async () => {})', 'output']
      : ['fromObservable((() => {}) as never)', 'context'];
  return (
    `${provideLine('actors', `${key}: ${stub} as never`, owners)}, ` +
    `with its results in values: { ${sourceOfKey(actor)}: { '${name ?? key}.${field}': […] } }`
  );
}

/** Finds the bounds of the tool that may be the reason why a search found no violation. */

import type { Coverage } from './coverage.ts';
import { exactForm } from './exact-form.ts';
import { growthIn } from './growth.ts';
import { doubtsAboutIdentity } from './identity-doubts.ts';
import { type InputBounds, type InputDoubt, valuesLine } from './input-bounds.ts';
import { matches } from './machine-nodes.ts';
import { analysisOf } from './outside-events.ts';
import { defaultCapacity } from './search/links.ts';
import type { SearchResult } from './search/search-system.ts';
import { helpersIn, predictedFailures, textWithHelpers } from './skipped-action.ts';
import { quote } from './source/parsed-project.ts';
import { failuresIn } from './source/visible-failures.ts';
import { doubtsAboutRelations, doubtsAboutValues } from './value-doubts.ts';

/** A reason to give no verdict. */
export interface Doubt {
  /** A sentence. */
  readonly problem: string;
  /** What would settle it: usually a line for system.ts. */
  readonly fix: string;
}

const givenUp = { problem: 'The search was stopped early, because it could not end with SAFE.', fix: [] };

export function doubtsAbout(
  found: SearchResult,
  inputs: InputBounds,
  coverage: Coverage,
  hasGivenUp: boolean,
): readonly Doubt[] {
  const unexplored = hasGivenUp ? [givenUp] : doubtsAboutSearch(found);
  return withOneValuesLine(inputs, [
    ...unexplored,
    ...doubtsAboutEvents(found, inputs, coverage),
    ...inputs.doubts,
    ...doubtsAboutRelations(inputs, found.obligations.length > 0),
    ...doubtsAboutSystemIds(found),
    ...doubtsAboutIdentity(found),
    ...doubtsAboutActions(found),
    ...doubtsAboutSends(found),
    ...doubtsAboutDelays(found),
    // Coverage means little while states are left to explore.
    ...(unexplored.length > 0
      ? []
      : [...doubtsAboutValues(inputs, coverage), ...doubtsAboutProperties(found, coverage)]),
  ]);
}

/** A system has one `values`, so the doubts about invented values come last, and share their fix. */
function withOneValuesLine({ declared }: InputBounds, all: readonly InputDoubt[]): readonly Doubt[] {
  const doubts = [...new Map(all.map((doubt) => [doubt.problem, doubt])).values()];
  const line = valuesLine([...declared, ...all.flatMap(({ fix }) => (typeof fix === 'string' ? [] : fix))]);
  const shared = `Add the values that matter to these, which were tried, and the verdict will hold for them: ${line}`;
  return [
    ...doubts.flatMap(({ problem, fix }) => (typeof fix === 'string' ? [{ problem, fix }] : [])),
    ...doubts.flatMap(({ problem, fix }) => (typeof fix === 'string' ? [] : [{ problem, fix: shared }])),
  ];
}

function doubtsAboutEvents(
  { model: { graph } }: SearchResult,
  { unoffered }: InputBounds,
  { unusedEvents }: Coverage,
): readonly Doubt[] {
  const delivered = graph.steps.list.flatMap(({ result }) => result.delivered ?? []);
  const missed = unoffered.filter(({ actor, event, mayBeSent, receiver }) => {
    if (mayBeSent) return unusedEvents.some((one) => one.actor === actor && matches(one.type, event));
    const receivers = delivered.filter(({ type }) => type === event).map((one) => one.receiver);
    // An event that relatives send only to other machines can reach this one only from outside.
    return receiver === undefined || (receivers.length > 0 && !receivers.includes(receiver));
  });
  return missed.map(({ actor, event, fix }) => ({
    problem: `The event '${event}' was never offered to '${actor}'.`,
    fix,
  }));
}

/** The application may have such an actor around this one. */
function doubtsAboutSystemIds({ model: { graph } }: SearchResult): readonly Doubt[] {
  const results = graph.steps.list.map(({ result }) => result);
  const known = new Set(results.flatMap(({ after }) => after.children.map(({ systemId }) => systemId)));
  return [...new Set(results.flatMap(({ missingIds = [] }) => missingIds))]
    .filter((id) => !known.has(id))
    .map((id) => ({
      problem: `system.get('${id}') never found an actor.`,
      fix: 'Check the machine that starts both, or pass the value in an event or in `input`.',
    }));
}

const fewerStates =
  'Allow more states, such as --states 2000000, or leave out an actor, a crash or a duplicate.';

function doubtsAboutSearch(found: SearchResult): readonly Doubt[] {
  const { model, distinct, waiting, undecided } = found;
  const { given, initial } = model.graph;
  if (initial.target === null)
    return [
      { problem: '`until` holds in the initial state.', fix: 'Make it hold only later, or remove it.' },
    ];
  if (distinct === 0)
    return [{ problem: 'The first messages exceed the capacity of a link.', fix: 'Raise network.capacity.' }];
  if (model.links.hasOverflowed && given.network?.capacity === undefined)
    return [
      {
        problem: `A FIFO link can hold more than ${defaultCapacity} messages. Such runs were not explored.`,
        fix: "Bound the links: network: { order: 'fifo', capacity: 3 }",
      },
    ];
  if (waiting > 0) return [doubtAboutLimit(found)];
  return undecided.map(({ title, reason }) =>
    reason === 'limit'
      ? { problem: `The search for a cycle reached the state limit: ${title}.`, fix: fewerStates }
      : {
          problem: `It depends on the exact number of equal messages in flight whether ${title}.`,
          fix: "Bound that number: network: { order: 'fifo', capacity: 3 }",
        },
  );
}

function doubtAboutLimit({ model: { graph }, waiting }: SearchResult): Doubt {
  const problem = `${waiting.toLocaleString('en')} queued states were not explored.`;
  const growth = growthIn(graph.steps.locals);
  if (growth === null) return { problem, fix: fewerStates };
  const { field, third } = growth;
  if (graph.hasEnded)
    return { problem: `${problem} ${field} grows further.`, fix: `Tighten \`until\`. ${fewerStates}` };
  const [actor] = field.split('.');
  return {
    problem: `${problem} ${field} grows without bound.`,
    fix:
      `Add until: ({ ${actor} }) => ${field} > ${third}\n  Then raise this number as far as the search ` +
      'still finishes: a bug that needs a higher value stays hidden.',
  };
}

/** An error in a custom action stops its actor. */
function doubtsAboutActions({ model: { graph } }: SearchResult): readonly Doubt[] {
  const { source, code } = analysisOf(graph.given);
  const results = graph.steps.list.map(({ result }) => result);
  const skipped = results.flatMap((result) => result.skipped ?? []);
  const isEverSet = (field: string) =>
    results.some(({ after, event }) =>
      exactForm([after, event]).replaceAll(`"${field}":undefined`, '').includes(`"${field}":`),
    );
  const helpers = helpersIn(source.syntax, code);
  const predicted = new Map(skipped.flatMap((action) => [...predictedFailures(action, helpers)]));
  const failures = [
    ...failuresIn(
      source.syntax,
      [...code.actions],
      skipped.map((action) => action.code),
    ).map(quote),
    ...[...predicted].flatMap(([text, field]) => (field === undefined || isEverSet(field) ? [text] : [])),
  ];
  return failures.map((failure) => ({
    problem: `${failure} may stop the actor, in a custom action that was not run.`,
    fix:
      'Move the test into assign(), which does run, or into `never`. If it cannot fail, name the action, ' +
      'and replace it in system.ts: machine.provide({ actions: { NAME: () => {} } })',
  }));
}

/**
 * What code that is not run would send is offered after the step. In XState it arrives within the step:
 * ahead of other events, and at a child before the parent has finished.
 */
function doubtsAboutSends({ model: { graph } }: SearchResult): readonly Doubt[] {
  const { source, code } = analysisOf(graph.given);
  const helpers = helpersIn(source.syntax, code);
  const words = new Map<unknown, readonly string[]>();
  const mentions = (code: unknown, names: readonly string[]) => {
    if (!words.has(code)) words.set(code, textWithHelpers(code, helpers).split(/[^\w$]+/));
    return words.get(code)?.some((word) => names.includes(word));
  };
  return graph.steps.list.flatMap(({ result }) => {
    const { before, after, skipped = [], stubs = [], hasFurtherEvents } = result;
    const children = [...before.children, ...after.children];
    const hasChildren = children.some(({ kind }) => kind === 'machine' || kind === 'reducer');
    const unrun = [...skipped.map(({ code }) => ({ kind: 'custom action', code })), ...stubs];
    if (unrun.length === 0 || !(hasFurtherEvents || hasChildren)) return [];
    const references = [before, after, ...children]
      .flatMap(({ context }) => Object.entries(context ?? {}))
      .flatMap(([field, value]) => (exactForm(value).includes('$actor') ? field : []));
    // Unless it is empty, a callback or an observable may send, fail or complete at once.
    const maySend = ({ kind, code }: (typeof unrun)[number]) =>
      mentions(code, ['self', 'system', 'send', ...references]) ||
      (hasFurtherEvents && /callback|observable/.test(kind) && !/^\(\)\s*=>\s*\{\s*\}$/.test(String(code)));
    return unrun.filter(maySend).map(({ kind, code }) => ({
      problem:
        `In '${before.actor}', an event from the ${kind} \`${excerptOf(code)}\`, ` +
        'which was not run, may overtake another event or action of its step.',
      fix:
        'Send with sendTo(), which does run. If it sends nothing at once, replace it in system.ts: ' +
        'machine.provide({ actions: { NAME: () => {} }, actors: { NAME: fromCallback(() => {}) } })',
    }));
  });
}

const excerptOf = (code: unknown) =>
  String(code)
    .replace(/\s+/g, ' ')
    .replace(/(?<=.{60}).+/, '…');

/** The longest delay of `setTimeout`, which fires at once for a longer one. */
const maxDelayMs = 2 ** 31 - 1;

function doubtsAboutDelays({ model: { graph, timing }, obligations }: SearchResult): readonly Doubt[] {
  // Such a search has let every timer fire at once anyway.
  if (timing === 'unordered' && !obligations.some(({ synchrony }) => synchrony.wasAssumed)) return [];
  const problems = graph.steps.list.flatMap(({ result: { after } }) =>
    after.timers
      .filter(({ delayMs }) => delayMs > maxDelayMs)
      .map(
        ({ id }) => `The timer ${id} of '${after.actor}' is too long for setTimeout, which fires it at once.`,
      ),
  );
  const fix = `Keep each delay within ${maxDelayMs} ms (24.8 days), and count shorter ones to wait longer.`;
  return [...new Set(problems)].map((problem) => ({ problem, fix }));
}

function doubtsAboutProperties(
  { model, obligations }: SearchResult,
  { transient }: Coverage,
): readonly Doubt[] {
  const { namesInProperties } = analysisOf(model.graph.given);
  const unmet = obligations.filter(({ isTriggered, isEverMet }) => isTriggered && !isEverMet);
  return [
    ...unmet.map(({ title }) => ({
      problem: `Every run leaves the bounds before the second condition holds: ${title}.`,
      fix: 'Relax `until` or network.capacity. If that does not help, the property is violated.',
    })),
    ...obligations
      .filter(({ mayFailMidStep }) => mayFailMidStep)
      .map(({ title }) => ({
        problem: `The first condition holds only within a step, and the second may never follow: ${title}.`,
        fix: 'Record the request in the context, so that the first condition still holds after the step.',
      })),
    ...transient
      .filter(({ key, tags }) => [key, ...tags].some((name) => namesInProperties.has(name)))
      .map(({ path }) => ({
        problem: `The state '${path.join('.')}' is entered and left within one step, unseen by conditions.`,
        fix: 'Record the visit with `entry: assign({ … })`, and test that field instead.',
      })),
    ...[...model.graph.properties.silent].map((title) => ({
      problem: `This condition gave only \`undefined\`, so it checked nothing: ${title}.`,
      fix: 'Check that it has a `return`, and that the fields that it reads exist.',
    })),
  ];
}

/** Parses the JSON config of an XState machine into nested states, with their transitions as text. */

export interface StateOutline {
  /** The dotted path of the state; '' for the machine itself. */
  readonly path: string;
  readonly name: string;
  readonly kind: 'atomic' | 'compound' | 'parallel' | 'final' | 'history';
  readonly isInitial: boolean;
  readonly description: string;
  readonly entry: string;
  readonly exit: string;
  /** The actors that run while the state is active. */
  readonly invoked: readonly InvokedActor[];
  readonly transitions: readonly TransitionOutline[];
  readonly children: readonly StateOutline[];
}

export interface InvokedActor {
  /** If the program gives no ID, XState derives one from the invoking state: '0.order.paying'. */
  readonly id: string;
  /** The name of the invoked actor logic: 'sendInvoice'. */
  readonly name: string;
}

export interface TransitionOutline {
  /** The type of the event, 'after 1000', 'always', 'done', 'done of loader'. */
  readonly on: string;
  /** The type of the event as XState sends it: 'xstate.after.1000.light.green'. '' for 'always'. */
  readonly event: string;
  readonly guard: string;
  readonly target: string;
  /** The paths of the targets. Empty for a targetless transition. */
  readonly targets: readonly string[];
  /** True if it exits its own state even for a target inside it. */
  readonly reenter: boolean;
  readonly actions: string;
  readonly description: string;
}

type Json = Readonly<Record<string, unknown>>;

/** Null if the string is not a machine config. */
export function outlineOf(definition: string): StateOutline | null {
  try {
    const config: unknown = JSON.parse(definition);
    if (!isJson(config)) return null;
    const name = String(config.id ?? 'machine');
    const pairs = idsIn(config, '', String(config.id ?? '(machine)'));
    const ids = { byPath: new Map(pairs), paths: new Map(pairs.map(([path, id]) => [id, path])) };
    return stateOf(config, { path: '', name, isInitial: false, ids });
  } catch {
    return null;
  }
}

const CUT_OFF = /"\[(?:Object|Array)\]"/;

/** True if @statelyai/inspect has left out parts of the chart, as it does below 10 levels of JSON. */
export const isCutOff = (definition: string): boolean =>
  CUT_OFF.test(definition) &&
  outlineOf(definition) !== null &&
  CUT_OFF.test(JSON.stringify({ ...JSON.parse(definition), context: null }));

/** The ids of all states by their paths, and the other way round. */
type Ids = Readonly<Record<'byPath' | 'paths', ReadonlyMap<string, string>>>;

interface Position {
  readonly path: string;
  readonly name: string;
  readonly isInitial: boolean;
  readonly ids: Ids;
}

/** XState derives the id of a state without one from the id of the machine, not from that of its parent. */
function idsIn(config: Json, path: string, machineId: string): [path: string, id: string][] {
  const inner = statesOf(config).flatMap(([key, state]) => idsIn(state, joined(path, key), machineId));
  return [[path, path === '' ? machineId : textOf(config.id) || `${machineId}.${path}`], ...inner];
}

const joined = (path: string, key: string) => (path === '' ? key : `${path}.${key}`);

const statesOf = ({ states }: Json) =>
  namedLists(states).filter((entry): entry is [string, Json] => isJson(entry[1]));

function stateOf(config: Json, position: Position): StateOutline {
  const { path, name, isInitial, ids } = position;
  const states = statesOf(config);
  const kind = config.type ?? (states.length > 0 ? 'compound' : 'atomic');
  return {
    path,
    name,
    kind: kind as StateOutline['kind'],
    isInitial,
    description: textOf(config.description),
    entry: namesOf(config.entry),
    exit: namesOf(config.exit),
    invoked: invokedIn(config, ids.byPath.get(path) ?? ''),
    transitions: transitionsOf(config, position),
    children: states.map(([key, state]) =>
      stateOf(state, {
        path: joined(path, key),
        name: key,
        isInitial: initialOf(config) === key,
        ids,
      }),
    ),
  };
}

const invokedIn = ({ invoke }: Json, state: string): readonly InvokedActor[] =>
  listOf(invoke)
    .filter(isJson)
    .map(({ id, src }, position) => ({
      id: textOf(id) || `${position}.${state}`,
      name: textOf(src) || textOf(id) || 'an actor',
    }));

function initialOf({ initial }: Json): unknown {
  return isJson(initial) ? initial.target : initial;
}

function transitionsOf(config: Json, position: Position): readonly TransitionOutline[] {
  const { after, on, always, onDone, invoke } = config;
  const { path, ids } = position;
  const id = ids.byPath.get(path) ?? '';
  const invoked = invokedIn(config, id);
  const listed = (name: string, event: string, given: unknown) =>
    listOf(given).map((one) =>
      transitionOf({ on: name, event }, isJson(one) ? one : { target: one }, path, ids),
    );
  return [
    ...namedLists(after).flatMap(([delay, given]) =>
      listed(`after ${delay}`, `xstate.after.${delay}.${id}`, given),
    ),
    ...namedLists(on).flatMap(([event, given]) => listed(event, event, given)),
    ...listed('always', '', always),
    ...listed('done', `xstate.done.state.${id}`, onDone),
    ...listOf(invoke)
      .filter(isJson)
      .flatMap((one, index) => [
        ...listed(`done of ${invoked[index]?.name}`, `xstate.done.actor.${invoked[index]?.id}`, one.onDone),
        ...listed(
          `error of ${invoked[index]?.name}`,
          `xstate.error.actor.${invoked[index]?.id}`,
          one.onError,
        ),
      ]),
  ];
}

const namedLists = (given: unknown) => (isJson(given) ? Object.entries(given) : []);

function transitionOf(
  trigger: Pick<TransitionOutline, 'on' | 'event'>,
  { target, guard, actions, description, reenter }: Json,
  path: string,
  ids: Ids,
): TransitionOutline {
  const targets = listOf(target).map(String);
  return {
    ...trigger,
    guard: guardText(guard),
    target: targets.join(', '),
    targets: targets.map((each) => targetPath(each, path, ids)),
    reenter: reenter === true,
    actions: namesOf(actions),
    description: textOf(description),
  };
}

/**
 * Resolves the target of a transition to a path. '.inner' names a child state, '#id' names any state by its
 * ID, and everything else names a sibling or a descendant of a sibling.
 */
function targetPath(target: string, path: string, ids: Ids): string {
  if (target.startsWith('.')) return joined(path, target.slice(1));
  if (!target.startsWith('#')) return joined(path.split('.').slice(0, -1).join('.'), target);
  const name = target.slice(1);
  let id = name;
  while (id !== '' && !ids.paths.has(id)) id = id.slice(0, Math.max(0, id.lastIndexOf('.')));
  const rest = name.slice(id.length + 1);
  const found = ids.paths.get(id) ?? '';
  return rest === '' ? found : joined(found, rest);
}

/** XState's inspector sends the name of a function, but not what `and`, `or` and `not` combine. */
const functionNames: ReadonlyMap<string, string> = new Map([
  ['and', 'several guards'],
  ['or', 'one of several guards'],
  ['not', 'a negated guard'],
  ['guard', 'a condition'],
  ['actions', 'an action'],
  ['entry', 'an action'],
  ['exit', 'an action'],
]);

const plainName = (name: string) => functionNames.get(name) ?? name.replace(/^xstate\./, '');

function guardText(guard: unknown): string {
  if (guard === undefined || guard === null) return '';
  if (!isJson(guard)) return String(guard);
  return plainName(textOf(guard.type)) || 'a condition';
}

function namesOf(given: unknown): string {
  return listOf(given)
    .map((one) => (isJson(one) ? plainName(textOf(one.type)) || 'an action' : String(one)))
    .join(', ');
}

const listOf = (given: unknown): readonly unknown[] =>
  given === undefined || given === null ? [] : Array.isArray(given) ? given : [given];

const textOf = (given: unknown) => (typeof given === 'string' ? given : '');

const isJson = (value: unknown): value is Json =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

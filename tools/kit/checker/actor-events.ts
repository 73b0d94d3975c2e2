/** Derives the external events of one actor, for its root machine and for each of its children. */

import { ts } from 'ts-morph';
import type { AnyStateMachine, EventObject } from 'xstate';
import { getOrInsert } from '../../lib/cache.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import { noteGuess, type TreeEvent } from './actor-runner.ts';
import type { ActorState, ChildState, SnapshotData } from './actor-state.ts';
import { resolve } from './actor-tree.ts';
import {
  type Field,
  type InputBounds,
  type Invented,
  type OpenReason,
  type Unoffered,
  valuesLine,
} from './input-bounds.ts';
import { eventTypesOf, logicOf, matches } from './machine-nodes.ts';
import { sourceOfKey, toData } from './plain-data.ts';
import {
  type EventType,
  eventTypesIn,
  eventTypesOfReducer,
  fieldsOfUntyped,
  hidesEvents,
  typesGivenTo,
} from './source/event-use.ts';
import { quote } from './source/parsed-project.ts';
import { type Invention, Sampler } from './source/sample-values.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import { isUnreadable, membersOf } from './source/type-members.ts';
import { isMachine } from './stub-logic.ts';
import { inputOf, type System } from './system.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';

export class ActorEvents {
  readonly ofRoot: readonly EventObject[];
  readonly analysis: SystemAnalysis;
  readonly #given: System;
  readonly #actor: string;
  /** The name of the actor as a key in system.ts. */
  readonly #key: string;
  readonly #root: AnyStateMachine;
  /** The events that the system lists in `outside`. */
  readonly #listed: readonly EventObject[] | undefined;
  readonly #ofMachines = new Map<AnyStateMachine, readonly EventObject[]>();
  readonly #ofChildren = new Map<AnyStateMachine, Map<string, readonly unknown[]>>();
  /** The keys that `values` may have. */
  readonly #keys = new Set<string>();
  readonly #invented = new Map<string, Invented>();
  readonly #unoffered: Unoffered[] = [];
  /** The fix for each problem. */
  readonly #openReasons = new Map<string, string>();
  /** The fix for each thing that was sampled, and that a line of `values` does not settle. */
  readonly #gaps = new Map<string, string>();
  readonly #uncombined = new Map<string, Field>();
  readonly #assumptions = new Set<string>();
  readonly #isExtreme: boolean;
  #hasOtherValues = false;

  constructor(given: System, actor: string, analysis: SystemAnalysis, isExtreme = false) {
    this.#isExtreme = isExtreme;
    this.#given = given;
    this.#actor = actor;
    this.#key = sourceOfKey(actor);
    this.#root = given.actors[actor] as AnyStateMachine;
    this.analysis = analysis;
    this.#listed = given.outside?.[actor];
    for (const [key, values] of Object.entries(given.values?.[actor] ?? {}))
      if (!Array.isArray(values) || values.length === 0)
        throw new SystemMistake(
          `\`values\` has no list for '${key}'.`,
          'List at least one value, as in [0, 500].',
        );
    const lacks = [...reasonsAboutBrowser(analysis), ...reasonsAboutInput(given, actor, analysis)];
    for (const { problem, fix, isRelevant } of lacks)
      (isRelevant ? this.#openReasons : this.#gaps).set(problem, fix);
    this.ofRoot = this.#eventsOf(this.#root);
  }

  in(local: ActorState): readonly TreeEvent[] {
    if (local.status !== 'active') return [];
    const events: TreeEvent[] = [...this.#offeredTo(this.#root, local)];
    const parents = new Map<string, Parent>([['', { machine: this.#root, state: local, isCaught: false }]]);
    for (const child of local.children.filter(({ status, neverRuns }) => status === 'active' && !neverRuns)) {
      const parent = parents.get(child.parent) as Parent;
      const $child = child.address;
      if (child.kind === 'machine') {
        const machine = logicOf(parent.machine, child.src) as AnyStateMachine;
        parents.set($child, { machine, state: child, isCaught: catches(parent, child) });
        events.push(...this.#offeredTo(machine, child).map((event) => ({ ...event, $child })));
      } else if (child.kind === 'reducer') {
        events.push(...this.#eventsOfReducer(parent.machine, child).map((event) => ({ ...event, $child })));
      } else {
        const outcomes = this.#outcomesOf(child, parent);
        events.push(...outcomes.map((event) => ($child === child.id ? event : { ...event, $child })));
      }
    }
    return events;
  }

  get bounds(): InputBounds {
    const actor = this.#actor;
    const unused = Object.keys(this.#given.values?.[actor] ?? {}).filter((key) => !this.#keys.has(key));
    const misspelt = unused.map((key) => ({
      problem: `\`values\` names '${key}', but '${actor}' was offered no such field.`,
      fix: adviceFor(key, [...this.#keys]),
    }));
    return {
      invented: [...this.#invented.values()],
      uncombined: [...this.#uncombined.values()],
      gaps: [...this.#gaps].map(([problem, fix]) => ({ problem, fix })),
      declared: Object.entries(this.#given.values?.[actor] ?? {}).map(([key, values]) => {
        const [event = '', ...path] = key.split('.');
        return { actor, event, field: path.join('.'), values: frozen(values) };
      }),
      hasOtherValues: this.#hasOtherValues,
      unoffered: this.#unoffered,
      openReasons: [...misspelt, ...[...this.#openReasons].map(([problem, fix]) => ({ problem, fix }))],
      assumptions: [...this.#assumptions],
      machines: new Map([[actor, [...this.#ofMachines.keys()]]]),
    };
  }

  /** Leaves out the events that no active state handles. Any event makes XState try `always` again. */
  #offeredTo(machine: AnyStateMachine, state: SnapshotData): readonly EventObject[] {
    const { _nodes: nodes } = resolve(machine, state);
    const events = this.#eventsOf(machine);
    if (nodes.some(({ always }) => always !== undefined)) return events;
    const keys = nodes.flatMap((node) => [...node.transitions.keys()]);
    return events.filter(({ type }) => keys.some((key) => matches(key, type)));
  }

  #eventsOf(machine: AnyStateMachine): readonly EventObject[] {
    return getOrInsert(this.#ofMachines, machine, () => frozen(this.#derive(machine)));
  }

  #derive(machine: AnyStateMachine): readonly EventObject[] {
    const external = this.#externalTypesOf(machine).filter(({ name }) => !this.#isExcluded(name));
    if (machine === this.#root && this.#listed !== undefined) {
      for (const { name, pattern } of external)
        if (!pattern && handles(machine, name) && !this.#isListed(name)) this.#noteUnoffered(name);
      return this.#listed.filter(({ type }) => !type.startsWith('xstate.'));
    }
    if (!this.#hasSource(machine) && external.length > 0)
      this.#openReasons.set(
        `The source of the machine '${machine.id}' was not found, so the fields of its events are unknown.`,
        `List its events: outside: { ${this.#key}: [{ type: '…' }] }`,
      );
    return this.#withFields(external);
  }

  #notePattern(name: string, pattern: string): void {
    this.#openReasons.set(
      `Of the event types ${pattern}, only '${name}' was offered to '${this.#actor}'.`,
      `Declare them as literal types, or list the events: outside: { ${this.#key}: [{ type: '${name}' }, …] }`,
    );
  }

  /** A child made by `fromTransition` has external events: anyone may send to its reference. */
  #eventsOfReducer(parent: AnyStateMachine, { id, src }: ChildState): readonly EventObject[] {
    return this.#cached(parent, `${id} ${src}`, () => {
      const { source, code } = this.analysis;
      const types = source
        .reducersOf(this.#actor, parent, src)
        .flatMap((call) => eventTypesOfReducer(source.syntax, call));
      const sent = typesGivenTo(source.syntax, code, 'sendTo');
      // A reducer that tests no type treats all events alike.
      const all = types.length === 0 && sent.size === 0 ? [{ name: 'other', type: null }] : types;
      return this.#withFields(
        all.filter(
          ({ name }) => !this.#isExcluded(name) && this.#isExternal(name, sent, logicOf(parent, src)),
        ),
      );
    });
  }

  #withFields(external: readonly EventType[]): readonly EventObject[] {
    const { source, code, senders } = this.analysis;
    for (const { name, pattern } of external) if (pattern !== undefined) this.#notePattern(name, pattern);
    const untyped = external.filter(({ type }) => type === null).map(({ name }) => name);
    const guessed = fieldsOfUntyped(source.syntax, code, untyped);
    this.#checkGuessedFields(guessed);
    // With its optional `from`, the event would be a message.
    const isGiven = (name: string, field: unknown) =>
      field !== 'type' && !(field === 'from' && senders.emitted.has(name));
    const variantsOf = (name: string) => external.flatMap((one) => (one.name === name && one.type) || []);
    return external.flatMap(({ name, type }) =>
      this.#sample([name], (sampler) => {
        const fields = type
          ? sampler.fieldsOf([], type, variantsOf(name)).filter(({ path }) => isGiven(name, path[0]))
          : (guessed.get(name) ?? []).map((field) => ({ path: [field], type: null }));
        return sampler.objectsOf(fields).map((values) => ({ type: name, ...values }));
      }),
    );
  }

  /** The guess lacks XState's own field names, and what is read after an event was spread or passed on. */
  #checkGuessedFields(guessed: ReadonlyMap<string, readonly string[]>): void {
    if (guessed.size === 0) return;
    const known = ['type', ...[...guessed.values()].flat()];
    if ([...this.analysis.useOf([]).accessed].every((name) => known.includes(name))) return;
    for (const name of guessed.keys())
      this.#gaps.set(
        `${this.#actor}: ${name} has no type, and may have fields that were not tried.`,
        `Write setup({ types: { events: {} as … } }), or list the events: outside: { ${this.#key}: […] }`,
      );
  }

  /** The declared events and the others that the chart handles, without those that an actor sends. */
  #externalTypesOf(machine: AnyStateMachine): readonly EventType[] {
    const { source, senders } = this.analysis;
    const isAlone = Object.keys(this.#given.actors).length === 1;
    const needsTypes = machine === this.#root && !isAlone;
    const declared = this.#declaredTypesOf(machine, needsTypes);
    if (declared.length === 0 && needsTypes) {
      const handled = eventTypesOf(machine);
      for (const name of this.#hasSource(machine) ? handled : [])
        if (!name.endsWith('*')) this.#checkSender(machine, name);
      if (this.#listed !== undefined || handled.length === 0) return [];
      throw new SystemMistake(
        `The chart of '${this.#actor}' does not declare its event types, so its external events are unknown.`,
        `Write setup({ types: { events: {} as … } }), or list them: outside: { ${this.#key}: [{ type: '…' }] }.`,
      );
    }
    // A wildcard also handles what a custom action sends without declaring it.
    // Without types, it handles every type that the code tests for.
    const tested =
      declared.length > 0 ? [] : this.analysis.useOf(['type']).boundaries.map(({ constant }) => constant);
    const sent = [
      ...senders.byEffects.keys(),
      ...tested.filter((name) => typeof name === 'string').filter((name) => /^(?!xstate\.)./.test(name)),
    ].filter((name) => handles(machine, name));
    const others = [...new Set([...eventTypesOf(machine), ...sent])]
      .filter((name) => declared.every((known) => !matches(name, known.name)))
      .map((name) => ({ name: name.replace('*', 'other'), type: null }));
    const internal = source.sentByRelatives(this.#actor, machine);
    return [...declared, ...others].filter(({ name, type }) => {
      // A chart may declare XState's own events, such as the result of a spawned child, to handle them.
      if (name.startsWith('xstate.')) return false;
      // Without a sender, `from` is an ordinary field, as in a transfer from one account to another.
      const from = type?.getProperty('from');
      if (from && !(from.flags & ts.SymbolFlags.Optional) && (!isAlone || senders.emitted.has(name))) {
        if (!internal.has(name)) this.#checkSender(machine, name);
        if (!internal.has(name) && handles(machine, name)) this.#checkSenderNames(name, from, declared);
        return false;
      }
      if (this.#isExternal(name, internal, machine)) return true;
      this.#checkVariants({ name, type });
      return false;
    });
  }

  /** Notes what the declaration hides. With `needsTypes`, it throws if that is all events. */
  #declaredTypesOf(machine: AnyStateMachine, needsTypes: boolean): readonly EventType[] {
    const { source } = this.analysis;
    const union = source.typeOf(this.#actor, machine, 'events');
    if (union === null) return [];
    const declared = eventTypesIn(source.syntax.checker, union);
    const isRoot = machine === this.#root;
    if ((isRoot && this.#listed !== undefined) || !hidesEvents(source.syntax.checker, union)) return declared;
    const chart = isRoot ? `The chart of '${this.#actor}'` : `The child '${machine.id}' of '${this.#actor}'`;
    const problem =
      `${chart} has event types that the kit cannot read: \`any\`, an index signature, or a type from XState ` +
      'or another package that it does not load.';
    const fix = `Write these types out${isRoot ? `, or list the events: outside: { ${this.#key}: […] }` : '.'}`;
    if (declared.length === 0 && needsTypes) throw new SystemMistake(problem, fix);
    this.#gaps.set(problem, fix);
    return declared;
  }

  /** `internal` are the types that parents and children send. */
  #isExternal(name: string, internal: ReadonlySet<string>, receiver: unknown): boolean {
    if (!internal.has(name) || this.analysis.senders.byEffects.has(name)) return true;
    if (this.#isListed(name)) return false;
    this.#assumptions.add(`${this.#actor}: ${name} comes only from a parent or a child, never from outside.`);
    const isHandled = !isMachine(receiver) || handles(receiver, name);
    if (isHandled && !this.#isExcluded(name)) this.#noteUnoffered(name, { receiver });
    return false;
  }

  /** An event that relatives send may have a variant for the user. */
  #checkVariants({ name, type }: EventType): void {
    if (this.#isListed(name) || this.#isExcluded(name)) return;
    const { source, senders } = this.analysis;
    for (const field of type?.getProperties() ?? []) {
      const values = source.syntax.checker.getTypeOfSymbol(field);
      const unsent = (values.isUnion() ? values.types : []).find(
        (value) => value.isStringLiteral() && !senders.strings.has(value.value),
      );
      if (unsent?.isStringLiteral() && field.name !== 'type' && this.analysis.useOf([field.name]).isRelevant)
        this.#openReasons.set(
          `No parent or child sends ${name} with the ${field.name} '${unsent.value}', and it was not offered to '${this.#actor}'.`,
          this.#fixFor(name),
        );
    }
  }

  #noteUnoffered(event: string, details?: Partial<Unoffered>): void {
    this.#unoffered.push({ actor: this.#actor, event, fix: this.#fixFor(event), ...details });
  }

  #fixFor(event: string): string {
    return (
      `Add { type: '${event}', … } to outside: { ${this.#key}: […] }, or, if it never comes from outside, ` +
      `add excluded: { ${this.#key}: ['${event}'] }`
    );
  }

  /** Notes a message that the search will never deliver, although the chart handles it. */
  #checkSender(machine: AnyStateMachine, name: string): void {
    const { byEffects, strings } = this.analysis.senders;
    if (this.#isListed(name) || this.#isExcluded(name) || !handles(machine, name)) return;
    const effect = byEffects.get(name);
    if (effect !== undefined) {
      const fix = `Code that is not run has ${quote(effect)}. Send it with raise(), sendTo() or emit() instead.`;
      this.#noteUnoffered(name, { fix: `${fix} Otherwise:\n       ${this.#fixFor(name)}` });
      return;
    }
    if (!strings.has(name)) this.#noteUnoffered(name);
    // A chart that only passes on an event such as `{ type: 'Transfer', from: account }` never gets it.
    const others = Object.keys(this.#given.actors).filter((actor) => actor !== this.#actor);
    if (!others.some((actor) => this.analysis.source.mentions(actor, name)))
      this.#noteUnoffered(name, { mayBeSent: true });
  }

  /**
   * A system often has fewer actors than the type of `from` names. A missing sender matters if the code
   * tests for it, or if it has a variant of the event to itself.
   */
  #checkSenderNames(name: string, from: ts.Symbol, declared: readonly EventType[]): void {
    if (this.#isListed(name) || this.#isExcluded(name)) return;
    const { source, senders } = this.analysis;
    const types = membersOf(source.syntax.checker.getTypeOfSymbol(from));
    const missing = types
      .flatMap((type) => (type.isLiteral() ? [String(type.value)] : []))
      .filter((sender) => !Object.hasOwn(this.#given.actors, sender));
    const isOwnVariant =
      missing.length === types.length && declared.filter((one) => one.name === name).length > 1;
    const sender = missing.find((one) => isOwnVariant || senders.tested.has(one));
    if (sender !== undefined)
      this.#openReasons.set(
        `${name} from '${sender}', which is no actor, was never offered to '${this.#actor}'.`,
        this.#fixFor(name),
      );
  }

  #hasSource(machine: AnyStateMachine): boolean {
    return this.analysis.source.linesOf(this.#actor, [], machine) !== null;
  }

  #isListed(name: string): boolean {
    return this.#listed?.some(({ type }) => type === name) === true;
  }

  #isExcluded(name: string): boolean {
    return this.#given.excluded?.[this.#actor]?.includes(name) === true;
  }

  /**
   * A promise or an observable may fail even if nothing handles that. The failure then stops the actor,
   * which is a violation. A callback fails only where that is handled, or if the system declares its errors.
   */
  #outcomesOf(child: ChildState, parent: Parent): readonly TreeEvent[] {
    const { id: actorId, kind, src } = child;
    const [done, failed] = [`xstate.done.actor.${actorId}`, `xstate.error.actor.${actorId}`];
    const name = typeof src === 'string' && !src.startsWith('xstate.') ? src : actorId;
    const outcomes = (type: string, field: 'output' | 'error' | 'value') => {
      const listed = this.#listed?.filter((event) => event.type === type) ?? [];
      if (listed.length > 0) return frozen(listed).map((event) => ({ ...event, actorId }));
      return this.#resultsOf(parent.machine, child, name, field).map((result) => ({
        type,
        [field]: result,
        actorId,
      }));
    };
    const declared = this.#given.values?.[this.#actor] ?? {};
    const keys = [name, actorId].map((key) => `${key}.error`);
    const isHandled = catches(parent, child);
    const isExpected = isHandled || this.#isListed(failed) || keys.some((key) => key in declared);
    const isRead = child.syncSnapshot || this.analysis.readsSnapshots;
    const failures = (): readonly TreeEvent[] => {
      // Several children may share a key. Excluding the failure of one must not hide another's `onError`.
      if (!isHandled && keys.some((key) => this.#isExcluded(key))) return [];
      if (isExpected) return outcomes(failed, 'error');
      const error = `the ${kind} ${name} has failed, and has no \`onError\`.`;
      return kind === 'callback' ? [] : [{ type: failed, error, actorId, $unhandled: `${name}.error` }];
    };
    return [
      ...(kind === 'promise' ? outcomes(done, 'output') : []),
      ...(kind === 'observable' ? [{ type: done, actorId, $mayNotOccur: true as const }] : []),
      ...(kind === 'observable' && isRead ? outcomes(`xstate.snapshot.${actorId}`, 'value') : []),
      ...failures(),
    ];
  }

  #resultsOf(
    parent: AnyStateMachine,
    { id, src }: ChildState,
    name: string,
    field: string,
  ): readonly unknown[] {
    return this.#cached(parent, `${id} ${src} ${field}`, () => {
      if (field === 'error') {
        const written = this.analysis.rejectionsIn(
          this.analysis.source.functionsOf(this.#actor, parent, src),
        );
        return this.#sample([name, id], (sampler) => sampler.errorsOf([field], written));
      }
      // The parent reads the value of an observable as `event.snapshot.context`.
      const path = [field === 'value' ? 'context' : field];
      const { source } = this.analysis;
      const outputs = source.outputsOf(this.#actor, parent, String(src));
      // A promise that returns nothing, although the chart reads its result, stands in for one that does.
      const isPlaceholder =
        outputs.every(({ type }) => type !== null && type.flags & ts.TypeFlags.Void) &&
        source.readsOutputOf(this.#actor, { id, src: String(src) });
      const types = outputs.length > 0 && !isPlaceholder ? outputs.map(({ type }) => type) : [null];
      const isNeverEmpty = outputs.length > 0 && outputs.every((output) => output.isNeverEmpty);
      const valuesOf = (sampler: Sampler) => types.flatMap((type) => sampler.valuesOf({ path, type }));
      return this.#sample([name, id], valuesOf, isNeverEmpty);
    });
  }

  #cached<Value>(parent: AnyStateMachine, key: string, sample: () => readonly Value[]): readonly Value[] {
    const known = getOrInsert(this.#ofChildren, parent, () => new Map());
    return getOrInsert(known, key, () => frozen(sample())) as readonly Value[];
  }

  /** `names` are the names under which `values` may list the fields, the preferred one first. */
  #sample<Value>(
    names: readonly string[],
    sample: (sampler: Sampler) => readonly Value[],
    isNeverEmpty = false,
  ): readonly Value[] {
    const declared = this.#given.values?.[this.#actor] ?? {};
    const sampler = new Sampler({
      syntax: this.analysis.source.syntax,
      code: this.analysis.allCode,
      isNeverEmpty,
      readsKeyOrder: this.analysis.readsKeyOrder,
      extreme: this.#isExtreme ? this.analysis.extremeNumber : null,
      useOf: (path) => this.analysis.useOf(path),
      hasDeclared: Object.keys(declared).some((key) => names.some((name) => key.startsWith(`${name}.`))),
      declared: (path) => {
        const keys = names.map((name) => [name, ...path].join('.'));
        for (const key of keys) this.#keys.add(key);
        return keys.map((key) => declared[key]).find((values) => values !== undefined);
      },
    });
    const values = sample(sampler);
    this.#noteSample(names[0] as string, sampler);
    return values;
  }

  #noteSample(event: string, sampler: Sampler): void {
    const actor = this.#actor;
    const keyOf = (path: readonly string[]) => [event, ...path].join('.');
    this.#hasOtherValues ||=
      sampler.inventions.length > 0 || sampler.omitsUndefined || sampler.hasOtherOrders;
    for (const invention of sampler.inventions) this.#noteInvention(event, invention);
    for (const assumption of sampler.assumptionsAbout(event))
      this.#assumptions.add(`${actor}: ${assumption}`);
    for (const { path, values } of sampler.uncombined)
      this.#uncombined.set(keyOf(path), { actor, event, field: path.join('.'), values });
    for (const key of sampler.truncated.map(keyOf))
      this.#gaps.set(
        `${actor}: ${key} has too many combinations of fields, so only all pairs were tried.`,
        `List fewer values for some fields: values: { ${this.#key}: { '${key}.FIELD': […] } }`,
      );
    if (sampler.hasOtherOrders)
      this.#gaps.set(
        `${actor}: the keys of ${event} came only in the order of their type, and in reverse.`,
        `List the orders that matter, as whole objects in \`values\` or in outside: { ${this.#key}: […] }`,
      );
  }

  #noteInvention(event: string, { path, values, use, isGuessed }: Invention): void {
    const actor = this.#actor;
    const key = [event, ...path].join('.');
    const field = { actor, event, field: path.join('.'), values };
    if (isGuessed)
      noteGuess(
        this.#root,
        key,
        `Give ${key} a type, or declare its values, for example ${valuesLine([field])}`,
      );
    this.#invented.set(key, { ...field, isRelevant: use.isRelevant });
  }
}

/** A running machine of an actor's tree. */
interface Parent {
  readonly machine: AnyStateMachine;
  readonly state: SnapshotData;
  /** True if a machine above it handles its failure. */
  readonly isCaught: boolean;
}

/** A failure that the parent does not handle becomes its own, and so travels up the tree. */
function catches({ machine, state, isCaught }: Parent, { id }: ChildState): boolean {
  const keys = resolve(machine, state)._nodes.flatMap((node) => [...node.transitions.keys()]);
  return isCaught || keys.some((key) => matches(key, `xstate.error.actor.${id}`));
}

const handles = ({ root }: AnyStateMachine, type: string) =>
  nodesOf(root).some((node) => [...node.transitions.keys()].some((key) => matches(key, type)));

const frozen = <Value>(values: readonly Value[]) =>
  toData(values, (actor) => ({ $actor: String(Reflect.get(actor, 'id')), isStopped: true }));

/**
 * What an actor expects from its application, and does not get from the system. `isRelevant` is false
 * if no branch and no property seems to depend on what is missing.
 */
type Lack = OpenReason & { readonly isRelevant: boolean };

function reasonsAboutBrowser({ browserReads }: SystemAnalysis): readonly Lack[] {
  return [...browserReads]
    .filter(([name]) => !(name in globalThis))
    .map(([name, node]) => ({
      isRelevant: true,
      problem: `${quote(node)} asks for a browser, so only its outcome in Node.js was checked.`,
      fix:
        'Pass the value in an event or in `input`. Or fix it for this check, in system.ts: ' +
        `Object.assign(globalThis, { ${name}: { … } }), or { ${name}: undefined } for no browser.`,
    }));
}

/** A machine often starts without its input, and then compares with `undefined` wherever it uses it. */
function reasonsAboutInput(given: System, actor: string, analysis: SystemAnalysis): readonly Lack[] {
  const input = inputOf(given, actor);
  const type = analysis.source.typeOf(actor, given.actors[actor] as AnyStateMachine, 'input');
  if (
    type !== null &&
    given.input?.[actor] === undefined &&
    isUnreadable(analysis.source.syntax.checker, type)
  )
    return [
      {
        isRelevant: false,
        problem: `'${actor}' has no input, and the kit cannot read the type of its input.`,
        fix: `Add input: { ${sourceOfKey(actor)}: { … } }, or {} if it needs none.`,
      },
    ];
  const missing = (typeof input === 'object' && type !== null ? type.getProperties() : [])
    .filter(({ name, flags }) => !(flags & ts.SymbolFlags.Optional || name in input))
    .map(({ name }) => name);
  if (missing.length === 0) return [];
  return [
    {
      isRelevant: missing.some((name) => analysis.useOf([name]).isRelevant),
      problem: `The input of '${actor}' lacks fields that its type requires.`,
      fix: `Add input: { ${sourceOfKey(actor)}: { ${missing.map((name) => `${name}: …`).join(', ')} } }`,
    },
  ];
}

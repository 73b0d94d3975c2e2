/**
 * Finds the fields that conditions read, and that no state has. A condition runs a second time for this, on
 * copies that report such reads. Its result there is not used, because `===` can tell a copy from the
 * original.
 */

import { types } from 'node:util';
import type { AnyActorRef, AnyMachineSnapshot } from 'xstate';
import { getOrInsert, memoized } from '../../lib/cache.ts';
import { nodesOf } from '../../lib/chart/state-nodes.ts';
import type { OpenReason } from './input-bounds.ts';
import { originOf } from './sandbox.ts';
import type { SystemAnalysis } from './source/system-analysis.ts';
import { adviceFor } from './system-mistake.ts';

/** The objects at one path in the snapshots of one machine, over all states. */
interface Shape {
  /** Such as 'context.items[]'. Empty for the snapshot itself. */
  readonly path: string;
  readonly fields: Set<string>;
  /** The fields that were read from an object that lacks them, each with the title of the condition. */
  readonly missed: Map<string, string>;
  /** The prototype of the copies, which only the read of an absent field reaches. */
  readonly trap: object;
}

const isData = ({ path }: Shape) => /^(context|output)/.test(path);

export class MissingFields {
  readonly #actors: readonly string[];
  /** By the definition of a machine, which `provide()` keeps, and then by path. */
  readonly #shapes = new Map<unknown, Map<string, Shape>>();
  #title = '';

  constructor(actors: readonly string[]) {
    this.#actors = actors;
  }

  /** `condition` must read its snapshots through `copyOf`. */
  record(title: string, condition: () => unknown): void {
    this.#title = title;
    try {
      condition();
    } catch {
      // The run on the originals has succeeded, so the copies are the cause.
    }
  }

  readonly copyOf = memoized((snapshot: AnyMachineSnapshot): AnyMachineSnapshot => {
    const owner = snapshot.machine?.config;
    if (owner !== undefined && !this.#shapes.has(owner)) this.#declare(snapshot);
    return this.#copyFields(snapshot, this.#shapeAt(owner, ''), (key, part) => {
      if (key === 'hasTag')
        return (tag: string) => {
          this.#shapeAt(owner, 'tags').missed.set(tag, this.#title);
          return snapshot.hasTag(tag);
        };
      // A method such as `can` runs the code of the chart, whose reads do not count.
      if (typeof part === 'function') return part.bind(snapshot);
      return /^(context|output|children|value)$/.test(key) ? this.#copy(part, owner, key) : part;
    }) as AnyMachineSnapshot;
  });

  /** That a state of the chart is never reached may be just what the property says. */
  #declare({ machine: { config, root } }: AnyMachineSnapshot): void {
    for (const { path, states, tags, invoke } of nodesOf(root)) {
      for (const key in states) this.#shapeAt(config, ['value', ...path].join('.')).fields.add(key);
      for (const tag of tags) this.#shapeAt(config, 'tags').fields.add(tag);
      for (const { id } of invoke) this.#shapeAt(config, 'children').fields.add(id);
    }
  }

  /** `snapshots` yields all states of the search: one that no condition has read may have the field. */
  openReasons(snapshots: Iterable<AnyMachineSnapshot>, analysis: SystemAnalysis): readonly OpenReason[] {
    if (this.#unknown(analysis).length === 0) return [];
    const visit = (snapshot: AnyMachineSnapshot) => {
      this.copyOf(snapshot);
      for (const child of Object.values<AnyActorRef>(snapshot.children ?? {})) visit(child.getSnapshot());
    };
    for (const snapshot of snapshots) visit(snapshot);
    return this.#unknown(analysis);
  }

  #unknown({ fieldNames: { written, assigned, optional, spawned } }: SystemAnalysis): readonly OpenReason[] {
    const shapes = [...this.#shapes.values()].flatMap((byPath) => [...byPath.values()]);
    const isName = (key: string) => written.has(key) && !this.#actors.includes(key);
    const mayBeAbsent = ({ path, fields }: Shape, key: string) => {
      // That a child never starts, or an assignment never runs, may be just what the property says.
      if (path === 'children') return spawned.has(key) || !isName(key);
      if (/^(tags|value)\b/.test(path)) return path !== 'tags' && !isName(key);
      // A field that other objects have was moved there, unless they are of the same type.
      const isAlike = (other: Shape) =>
        optional.has(key) &&
        !other.path.startsWith(`${path}.`) &&
        [...fields].every((each) => other.fields.has(each) || optional.has(each));
      const holders = shapes.filter((other) => isData(other) && other.fields.has(key));
      if (assigned.has(key) && holders.every(isAlike)) return true;
      const isDictionary = path.includes('.') && ![...fields].some(isName);
      return isDictionary || !isName(key);
    };
    return shapes.flatMap((shape) =>
      [...shape.missed]
        .filter(([key]) => !shape.fields.has(key) && !mayBeAbsent(shape, key))
        .map(([key, title]) => ({
          problem: `The condition '${title}' reads \`${shape.path || 'snapshot'}.${key}\`, which no state has.`,
          fix: `${adviceFor(key, [...shape.fields])}${isData(shape) ? ' If it is meant to stay unset, give it an initial value.' : ''}`,
        })),
    );
  }

  #copy(value: unknown, owner: unknown, path: string): unknown {
    if (typeof value !== 'object' || value === null || originOf(value) !== undefined) return value;
    if ('sessionId' in value && 'getSnapshot' in value) {
      const getSnapshot = () => this.copyOf((value as AnyActorRef).getSnapshot());
      return Object.create(value, { getSnapshot: { value: getSnapshot } });
    }
    const item = (part: unknown) => this.#copy(part, owner, `${path}[]`);
    if (Array.isArray(value)) return value.map(item);
    if (types.isSet(value)) return new Set([...value].map(item));
    if (types.isMap(value)) return new Map([...value].map(([key, part]) => [key, item(part)]));
    if (types.isDate(value) || types.isUint8Array(value) || value instanceof Error) return value;
    // The search renames interchangeable actors, so their entries share a shape.
    return this.#copyFields(value, this.#shapeAt(owner, path), (key, part) =>
      this.#actors.includes(key) ? item(part) : this.#copy(part, owner, `${path}.${key}`),
    );
  }

  #copyFields(value: object, { fields, trap }: Shape, copy: (key: string, part: unknown) => unknown): object {
    const entries = Object.entries(value).map(([key, part]) => [key, copy(key, part)] as const);
    for (const [key] of entries) fields.add(key);
    return Object.setPrototypeOf(Object.fromEntries(entries), trap);
  }

  #shapeAt(owner: unknown, path: string): Shape {
    const byPath = getOrInsert(this.#shapes, owner, () => new Map());
    return getOrInsert(byPath, path, () => {
      const missed = new Map<string, string>();
      const get = (empty: object, key: string | symbol) => {
        if (typeof key === 'string' && !(key in empty)) missed.set(key, this.#title);
        return Reflect.get(empty, key);
      };
      return { path, fields: new Set(), missed, trap: new Proxy({}, { get }) };
    });
  }
}

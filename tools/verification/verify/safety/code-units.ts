/** Divides the protocol into units, and says what a search has left unchecked of each. Git plays no part. */

import { createHash } from 'node:crypto';
import type { Branch } from '../../../../generated/branch.ts';
import { messageTypes } from '../../../../generated/event-fields.ts';
import { newTypes } from '../../../paths/server/sampled-events.ts';
import { nameOfBranch, searchedBranches } from '../../search/searched-branches.ts';
import { calledBySearch, callersAmong } from './edited-branches.ts';
import { findUnexercised, insertProbes, type Probes } from './insert-probes.ts';
import { allRulesOf } from './rules-of-branch.ts';
import {
  hasFunctions,
  type ProtocolFunction,
  protocolFunctions,
  specFiles,
  textOf,
  withoutComments,
} from './spec-edit.ts';
import type { CodeUnit } from './unchecked-list.ts';

export interface Exercised {
  /** The transitions that were taken, by their numbers. */
  readonly branches: ReadonlySet<number>;
  /** See probe.ts. */
  readonly outcomes: ReadonlySet<number>;
}

const ONLY_FOR_XSTATE = /^spec\/machines\/(lift|child-chart|role-path)/;

export class ProtocolCode {
  readonly probes: Probes;
  /** The text of each file. It is read once, so that an edit during the search does not get its verdict. */
  readonly #files: ReadonlyMap<string, string>;
  readonly #functions: readonly ProtocolFunction[];
  readonly #callers: (name: string) => ReadonlySet<string>;

  constructor(root: string) {
    this.#files = new Map(specFiles(root).map((path) => [path, textOf(root, path)]));
    this.#functions = protocolFunctions(root);
    this.#callers = callersAmong(this.#functions);
    this.probes = insertProbes(root, guardsOfNewEvents(this.#callers));
  }

  units({ branches, outcomes }: Exercised): readonly CodeUnit[] {
    const searched = new Set([...calledBySearch, ...searchedBranches.flatMap(allRulesOf)]);
    const unexercised = findUnexercised(this.probes, outcomes);
    const ofFunctions = this.#functions.map((one) => {
      const name = `${one.path}: ${one.name}`;
      const isCovered = [...this.#callers(one.name)].some((caller) => searched.has(caller));
      const gaps = isCovered ? (unexercised.get(name) ?? []) : ['No lemma covers it: no transition uses it.'];
      unexercised.delete(name);
      return { name, digest: this.#digestOf(one.code), gaps };
    });
    // What remains is outside of the declarations that have a name, so its whole file stands for it.
    const ofFiles = [...this.#files].flatMap(([path, text]) => {
      const gaps = [...unexercised].flatMap(([name, lines]) => (name.startsWith(`${path}: `) ? lines : []));
      if (ONLY_FOR_XSTATE.test(path)) gaps.push('No lemma covers it: only XState runs it.');
      return [{ name: path, digest: this.#digestOf(withoutComments(text)), gaps }, ...limitsIn(path, text)];
    });
    return [...ofFunctions, ...ofFiles, ...searchedBranches.map((branch) => unitOf(branch, branches))];
  }

  /** The transitions that are among the units with these names, or that call one of them. */
  branchesNear(names: readonly string[]): readonly number[] {
    const named = this.#functions.filter(({ path, name }) => names.includes(`${path}: ${name}`));
    const rules = new Set(named.flatMap(({ name }) => [...this.#callers(name)]));
    return searchedBranches
      .filter(
        (branch) =>
          names.includes(nameOfBranch(branch)) || allRulesOf(branch).some((rule) => rules.has(rule)),
      )
      .map(({ number }) => number);
  }

  /** Includes the constants that the code uses, because the unreached limit in it may be one of them. */
  #digestOf(code: string): string {
    const constants = this.#functions.filter((one) => !/^(function|class)\b|=>/.test(one.code));
    const parts = new Set([code]);
    for (const part of parts) {
      const words = new Set(part.match(/\w+/g));
      for (const one of constants) if (words.has(one.name)) parts.add(one.code);
    }
    return digestOf([...parts].join());
  }
}

/** Formatting does not count: line ends, indentation, and the comma at the end of a list. */
const digestOf = (code: string) =>
  createHash('sha256')
    .update(code.replaceAll(/\s+|,(?=\s*[)\]}])/g, ''))
    .digest('hex')
    .slice(0, 12);

const onlyIgnores = ({ target, actions, looksAgain }: Branch) =>
  target === null && actions.length === 0 && !looksAgain;

/**
 * True if another transition of its state, or one of a parent, acts on the event. The last resort of a root
 * is an exception: every chart needs one for the events that it has not asked for.
 */
function hidesAction({ number, state, on }: Branch): boolean {
  // A root has no name, and a chart other than the server's begins its states with its name and a colon.
  const isRoot = (name: string) => name === '' || name.endsWith(':');
  const isParent = (other: string) =>
    other === '' ? !state.includes(':') : state.startsWith(isRoot(other) ? other : `${other}.`);
  const isRival = (other: Branch) =>
    other.state === state ? !isRoot(state) || other.number > number : isParent(other.state);
  return searchedBranches.some((other) => other.on === on && !onlyIgnores(other) && isRival(other));
}

function unitOf(branch: Branch, taken: ReadonlySet<number>): CodeUnit {
  const { number, target, reenter, actions, looksAgain, why } = branch;
  const effect = [
    ...(target === null ? [] : [`goes to ${target}`]),
    ...actions.map((name) => `runs ${name}`),
  ];
  const gap = `No run took this transition, which ${effect.join(' and ') || 'does nothing'}: "${why}"`;
  // The search loses messages anyway. It loses no timer or report, whose handling the transition may prevent.
  const isHarmless = onlyIgnores(branch) && (messageTypes.includes(branch.on) || !hidesAction(branch));
  return {
    name: nameOfBranch(branch),
    digest: digestOf(JSON.stringify([target, reenter, actions, looksAgain])),
    gaps: taken.has(number) || isHarmless ? [] : [gap],
  };
}

function limitsIn(path: string, text: string): readonly CodeUnit[] {
  const limits = hasFunctions(path) ? text.match(/@(max|min)\w+\s+\d\S*/g)?.join(', ') : undefined;
  if (limits === undefined) return [];
  return [{ name: `limits of ${path}`, digest: digestOf(limits), gaps: [`No run applies ${limits}.`] }];
}

/** The guards that only added events use. Where one is false, the server behaves as without the event. */
function guardsOfNewEvents(callers: (name: string) => ReadonlySet<string>): ReadonlySet<string> {
  const isNew = ({ on }: Branch) => newTypes.some((type) => type === on);
  const others = new Set(searchedBranches.filter((branch) => !isNew(branch)).flatMap(allRulesOf));
  const guards = searchedBranches.filter(isNew).flatMap(({ guard }) => guard?.match(/\w+/g) ?? []);
  return new Set(guards.filter((guard) => !others.has(guard) && callers(guard).size === 1));
}

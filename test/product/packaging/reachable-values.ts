/** A program that exports a value of every type that the package can hand to its users. */

import type { SourceFile } from '../../tidy/source-file.ts';
import { entryPoints } from './typescript-programs.ts';

/** The longest chain of property accesses, calls and callbacks, starting at an entry point. */
const MAX_STEPS = 6;

const stepping = `
import type { AnyActorLogic, AnyActorRef, AnyMachineSnapshot } from 'xstate';
// XState does not export all types that its own values lead to.
type Known<T> = unknown extends T ? never : Exclude<T, AnyActorLogic | AnyActorRef | AnyMachineSnapshot>;
type Each<List extends readonly unknown[]> = { [At in keyof List]: Known<List[At]> }[number];
type Opaque = string | number | boolean | bigint | symbol | ArrayBufferView | AbortSignal | URL;
// Only the library uses sharedStore, which leads to most of its internals.
type Properties<T> = { [Key in keyof T]-?: Known<T[Key]> }[Exclude<keyof T, 'sharedStore'>];
type Next<T> =
  T extends Opaque ? never
  : T extends readonly unknown[] ? Each<T>
  : T extends PromiseLike<infer Value> ? Known<Value>
  : T extends Iterable<infer Value> | AsyncIterable<infer Value> ? Known<Value>
  : T extends (...parameters: infer List) => infer Result ? Each<List> | Known<Awaited<Result>>
  : T extends abstract new (...parameters: infer List) => infer Result ? Each<List> | Known<Result>
  : T extends object ? Properties<T>
  : never;
declare function next<T>(value: T): Next<T>;
`;

/** The results of generic functions depend on their arguments, so the program also makes some calls. */
const calls = `
import { openActors } from 'raftchart/actors';
import { openMachine, type RaftNode } from 'raftchart';
import { accounts } from './docs/library/accounts.js';
import { inventory } from './docs/library/inventory.js';
import { order } from './docs/library/order.js';
declare const node: RaftNode;
export const orders = openActors(node, order);
export const { getSnapshot, list, send, start, waitFor, watch } = orders;
export const started = await orders.start('a7', { cents: 500 });
export const snapshot = await orders.getSnapshot('a7');
const results = {
  accounts, inventory,
  openedAccounts: openMachine(node, accounts),
  openedInventory: openMachine(node, inventory),
  orders,
};
`;

/**
 * Each exported constant has the union of all types that are one step further than those of the one before.
 * With `declaration`, the compiler must write that union down, and reports each type that it cannot name.
 */
export const reachableValues: SourceFile = {
  path: 'reachable-values.ts',
  text: [
    stepping,
    calls,
    ...entryPoints.map((path, index) => `import * as entry${index} from '${path}';`),
    `declare const step0: typeof results | ${entryPoints.map((_, index) => `typeof entry${index}`).join(' | ')};`,
    ...Array.from({ length: MAX_STEPS }, (_, step) => `export const step${step + 1} = next(step${step});`),
  ].join('\n'),
};

/** `system()`, which validates a definition. TypeScript catches most of these errors earlier. */

import { ActorRunner } from './actor-runner.ts';
import { callerOf } from './caller.ts';
import { eventTypesOf } from './machine-nodes.ts';
import { type Actors, fileKey, inputOf, type Network, type System } from './system.ts';
import { adviceFor, SystemMistake } from './system-mistake.ts';

const properties: readonly (keyof System)[] = [
  'actors',
  'input',
  'network',
  'crashes',
  'staysDown',
  'disk',
  'clocks',
  'synchrony',
  'outside',
  'excluded',
  'values',
  'never',
  'leadsTo',
  'agree',
  'until',
];
const ofNetwork = ['delayMs', 'loss', 'order', 'capacity', 'duplicates'];
const maxFaults = 15;
const maxActors = 8;

/**
 * Defines a system for `raftchart verify` to check. Throws a `SystemMistake` if the definition is invalid.
 *
 * ```ts
 * export default system({
 *   actors: { server, ann: client, bob: client },
 *   never: { 'two clients write': ({ ann, bob }) => ann.matches('writing') && bob.matches('writing') },
 * });
 * ```
 */
export function system<const All extends Actors>(described: System<All>): System<All> {
  checkSystem(described);
  const file = callerOf(system);
  // The property is not enumerable, so a spread copy loses it and must be passed to system() again.
  return Object.defineProperty({ ...described }, fileKey, { value: file });
}

function checkSystem(given: System): void {
  checkKeys('A system', given, properties);
  checkActors(given.actors);
  const { network = {}, crashes = 0, clocks, synchrony = 'eventual' } = given;
  checkNetwork(network);
  checkCount('crashes', crashes);
  checkStaysDown(given);
  if (clocks !== undefined) checkNumber('clocks.drift', clocks.drift, 0.5);
  if (synchrony !== 'eventual' && synchrony !== 'none')
    throw new SystemMistake(`synchrony is ${String(synchrony)}.`, "Write 'eventual' or 'none'.");
  checkActorNames('input', given.input ?? {}, given.actors);
  checkActorNames('excluded', given.excluded ?? {}, given.actors);
  checkFields(given);
  checkOutside(given);
  checkConditions(given);
}

function checkKeys(owner: string, given: object, known: readonly string[]): void {
  const unknown = Object.keys(given).find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new SystemMistake(`${owner} has no property '${unknown}'.`, adviceFor(unknown, known));
}

function checkActors(actors: Actors | undefined): void {
  const names = Object.keys(actors ?? {});
  if (actors === undefined || names.length === 0)
    throw new SystemMistake('The system has no actors.', 'Write actors: { server, ann: client }.');
  if (names.length > maxActors)
    throw new SystemMistake(
      `The system has ${names.length} actors, and at most ${maxActors} can be explored.`,
      'Remove some. Most bugs need only two or three.',
    );
  for (const name of names) checkMachine(name, actors[name]);
}

function checkMachine(name: string, machine: unknown): void {
  const isObject = typeof machine === 'object' && machine !== null;
  if (isObject && 'getInitialSnapshot' in machine && 'root' in machine) return;
  const isActor = isObject && 'getSnapshot' in machine;
  throw new SystemMistake(
    `The actor '${name}' is not an XState machine, but ${isActor ? 'a running actor' : kindOf(machine)}.`,
    isActor ? 'Pass its machine, not the result of createActor().' : 'Pass the result of createMachine().',
  );
}

function kindOf(value: unknown): string {
  if (value === undefined) return 'undefined. Perhaps two files import each other';
  if (typeof value === 'function') return 'a function';
  return typeof value === 'object' ? 'another object' : `the value ${String(value)}`;
}

function checkNetwork(network: Network): void {
  const { delayMs, loss = 0, order = 'any', capacity, duplicates = 0 } = network;
  checkKeys('`network`', network, ofNetwork);
  checkDelay(delayMs);
  checkNumber('network.loss', loss, 1);
  if (duplicates !== Number.POSITIVE_INFINITY) checkCount('network.duplicates', duplicates);
  if (order !== 'any' && order !== 'fifo')
    throw new SystemMistake(`network.order is ${String(order)}.`, "Write 'any' or 'fifo'.");
  if (capacity === undefined) return;
  if (!Number.isInteger(capacity) || capacity < 1)
    throw new SystemMistake(`network.capacity is ${String(capacity)}.`, 'Write a positive integer.');
  if (order !== 'fifo')
    throw new SystemMistake(
      'network.capacity applies only to FIFO links. Others are checked with any number of messages.',
      "Remove it, or add order: 'fifo'.",
    );
}

function checkStaysDown({ staysDown = [], crashes = 0, actors }: System): void {
  if (!Array.isArray(staysDown))
    throw new SystemMistake(
      `staysDown is ${String(staysDown)}, which is not a list of actors.`,
      `Write staysDown: ['${Object.keys(actors)[0]}'].`,
    );
  checkActorNames('staysDown', Object.fromEntries(staysDown.map((name) => [name, true])), actors);
  if (staysDown.length > 0 && crashes === 0)
    throw new SystemMistake('`staysDown` has no effect, because no actor crashes.', 'Add crashes: 1.');
}

function checkDelay(delay: readonly number[] | undefined): void {
  if (delay === undefined) return;
  const [least = Number.NaN, most = Number.NaN] = Array.isArray(delay) ? delay : [];
  if (delay.length === 2 && least >= 0 && least <= most && most < 2 ** 31) return;
  throw new SystemMistake(
    `network.delayMs is ${JSON.stringify(delay)}, which is not a valid range.`,
    'Write the minimum and maximum in milliseconds, such as [1, 100].',
  );
}

function checkNumber(name: string, value: number, most: number): void {
  if (typeof value === 'number' && value >= 0 && value <= most) return;
  throw new SystemMistake(`${name} is ${String(value)}.`, `Write a number from 0 to ${most}.`);
}

function checkCount(name: string, value: number): void {
  if (Number.isInteger(value) && value >= 0 && value <= maxFaults) return;
  throw new SystemMistake(`${name} is ${String(value)}.`, `Write an integer from 0 to ${maxFaults}.`);
}

function checkActorNames(property: string, named: object, actors: Actors): void {
  const unknown = Object.keys(named).find((name) => !Object.hasOwn(actors, name));
  if (unknown !== undefined)
    throw new SystemMistake(
      `\`${property}\` names '${unknown}', but there is no such actor.`,
      adviceFor(unknown, Object.keys(actors)),
    );
}

function checkFields(given: System): void {
  const { disk = {}, actors } = given;
  checkActorNames('disk', disk, actors);
  for (const [name, fields = []] of Object.entries(disk)) {
    const machine = actors[name] as Actors[string];
    const { after, error } = new ActorRunner(name, machine).start(inputOf(given, name));
    const known = Object.keys(after.context ?? {});
    const unknown = fields.find((field) => !known.includes(String(field)));
    // If the machine fails to start, that is reported later, with the reason.
    if (unknown === undefined || error !== null) continue;
    throw new SystemMistake(
      `\`disk\` names the field '${String(unknown)}' of '${name}', which its context does not have at the start.`,
      adviceFor(String(unknown), known),
    );
  }
}

function checkOutside({ outside = {}, actors }: System): void {
  checkActorNames('outside', outside, actors);
  for (const [name, events = []] of Object.entries(outside)) {
    const known = eventTypesOf(actors[name] as Actors[string]);
    for (const { type } of events as readonly { readonly type: string }[]) {
      if (type.startsWith('xstate.') || known.some((one) => one === type || one.endsWith('*'))) continue;
      throw new SystemMistake(
        `\`outside\` gives '${name}' the event '${type}', which its chart does not handle.`,
        adviceFor(type, known),
      );
    }
  }
}

function checkConditions({ never = {}, leadsTo = {}, agree = {}, until }: System): void {
  const functions = [
    ...Object.entries(never),
    ...Object.entries(agree),
    ...Object.entries(leadsTo).flatMap(([title, pair]) =>
      Array.from({ length: Math.max(2, pair.length) }, (_, index) => [title, pair[index]] as const),
    ),
    ...(until === undefined ? [] : [['until', until] as const]),
  ];
  const wrong = functions.find(([, condition]) => typeof condition !== 'function');
  if (wrong === undefined) return;
  const [title] = wrong;
  const fix = Object.hasOwn(leadsTo, title)
    ? 'Pass two functions: [({ ann }) => …, ({ ann }) => …].'
    : 'Pass a function, such as ({ server }) => server.context.token > 2.';
  throw new SystemMistake(`The condition '${title}' is not a function.`, fix);
}

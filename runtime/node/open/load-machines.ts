/** Loads the application's state machines from their modules, for a thread or a command. */

import { InvalidOptionsError } from '../../base/errors.ts';
import { formatThrown } from '../../base/format-value.ts';
import { kindOf } from '../../base/value-kinds.ts';
import type { MachineDefinition } from '../../calls/machines/machine-signatures.ts';
import { isMachine } from '../../member/machines/define-machine.ts';
import type { StateMachine } from '../../raft/state-machine.ts';

/** Rejects with InvalidOptionsError. */
export async function loadStateMachine(url: string): Promise<StateMachine> {
  const exported = await importModule(url);
  const { default: machine } = exported as { readonly default?: unknown };
  const { apply, applyInSlices }: Partial<StateMachine> = Object(machine);
  const isObject = machine !== null && typeof machine === 'object';
  if (isObject && (typeof apply === 'function' || typeof applyInSlices === 'function'))
    return machine as StateMachine;
  const found =
    machine === undefined ? 'it has no default export' : `its default export is ${kindOf(machine)}`;
  throw new InvalidOptionsError(
    `Cannot use ${url} as the state machine: ${found}, not an object with apply() and query(). Write ` +
      '`export default machine;` or `export default new Machine();` in it.',
  );
}

/** The typed machines of these modules, and the state machines of groups. Rejects like `loadMachines`. */
export async function loadMachinesOfHost(urls: readonly string[]) {
  const machines: MachineDefinition[] = [];
  const factories: ((group: string) => StateMachine | undefined)[] = [];
  for (const url of urls) {
    const { stateMachineOf } = Object(await importModule(url));
    const hasFactory = typeof stateMachineOf === 'function';
    if (hasFactory) factories.push(stateMachineOf);
    machines.push(...(await loadMachines(url, hasFactory)));
  }
  return { machines, stateMachineOf: (group: string) => factories.map((each) => each(group)).find(Boolean) };
}

/** Rejects with InvalidOptionsError. */
export async function loadMachines(url: string, mayHaveNone = false): Promise<readonly MachineDefinition[]> {
  const exported = Object.values(await importModule(url));
  // The exports of a CommonJS module may be visible only as properties of its default export.
  const machines = new Set(
    exported.flatMap((value) => [value, ...Object.values(Object(value))]).filter(isMachine),
  );
  if (machines.size > 0 || mayHaveNone) return [...machines];
  throw new InvalidOptionsError(
    `Cannot use ${url} in machines: it exports no result of defineMachine(). Export one.`,
  );
}

async function importModule(url: string): Promise<object> {
  try {
    return await import(url);
  } catch (cause) {
    throw new InvalidOptionsError(
      `Cannot load the state machine from ${url}: ${formatThrown(cause)}. ${adviceFor(cause)}`,
      { cause },
    );
  }
}

function adviceFor(cause: unknown): string {
  const { code }: { readonly code?: unknown } = Object(cause);
  if (code === 'ERR_MODULE_NOT_FOUND')
    return (
      "Correct the path, for example new URL('./machine.js', import.meta.url), or install what the " +
      'module imports.'
    );
  if (code === 'ERR_UNKNOWN_FILE_EXTENSION')
    return `Node ${process.version} cannot load such a file. Compile TypeScript, and pass the result.`;
  return 'Correct the module.';
}

/** Reads the names of guards and actions from XState's machine, and refuses everything else. */

import type { Guard } from '../lib/chart/guard.ts';
import type { Grouping } from './refusal.ts';
import { Node } from './spec-source.ts';

/** An unsupported feature or value, and what to write instead. */
export interface Unsupported {
  readonly problem: string;
  readonly fix: string;
  /** A key inside the refused property that gives a more exact location. */
  readonly inside?: string;
  /** Set if the property name is misspelt, which makes other checks report the property as missing. */
  readonly grouping?: Grouping;
  /** Set if the feature leads to states or handles events. Ignoring it would make states look unreachable. */
  readonly isPath?: boolean;
}

export function isUnsupported(value: object | string): value is Unsupported {
  return typeof value === 'object' && 'problem' in value;
}

const asRule = 'Export it as a rule from spec/rules, declare it in setup() and use its name here.';
const asEffect = 'Request an effect in a rule under spec/rules. The runtime executes it.';
const combined = 'Write and([…]) if all must hold, or or([…]) if one is enough.';

/**
 * A named guard is a string. and(), or() and not() return functions of that name with their operands in
 * `guards`, and stateIn() returns one with a `stateValue`. Any other function is an inline guard.
 */
export function readGuard(raw: unknown): Guard | Unsupported {
  if (typeof raw === 'string') return readName(raw);
  if (Array.isArray(raw))
    return { problem: 'A list of guards does not say how they are combined.', fix: combined };
  return typeof raw === 'function' ? readFunction(raw) : refuseObject(raw, 'a guard');
}

/** `'a' && 'b'` evaluates to 'b' before XState sees it, so it must be detected in the source code. */
export function guardInCode(written: Node | undefined): Unsupported | undefined {
  if (written === undefined || !Node.isBinaryExpression(written)) return undefined;
  return { problem: `${written.getText()} evaluates to just one of the names.`, fix: combined };
}

function readName(name: string): Guard | Unsupported {
  if (!/[!&|]/.test(name)) return { kind: 'atom', name };
  const fix = /[&|]/.test(name) ? combined : `Write not('${name.replace(/^!\s*/, '')}').`;
  return { problem: `The guard '${name}' is a string, not an expression.`, fix };
}

function readFunction(raw: object & { readonly name: string }): Guard | Unsupported {
  if ('guards' in raw) {
    if (!Array.isArray(raw.guards)) {
      const { name } = raw;
      return { problem: `${name}() needs a list of guards.`, fix: `Write ${name}(['…', '…']).` };
    }
    const parts = raw.guards.map(readGuard);
    const unsupported = parts.find(isUnsupported);
    return unsupported ?? { kind: raw.name as 'and' | 'or' | 'not', parts: parts as Guard[] };
  }
  if ('stateValue' in raw) {
    return {
      problem: 'stateIn() is not supported.',
      fix: 'Move the branch into that state: a guard can read only the data, not the active state.',
    };
  }
  const name = raw.name === '' || raw.name === 'guard' ? '' : `'${raw.name}' `;
  const fix = name === '' ? asRule : `${asRule.slice(0, -1)}, in quotes: ${name.trim()}.`;
  return { problem: `The inline guard ${name}is not supported.`, fix };
}

/** What to write instead of XState's action creators. */
const insteadOf: Readonly<Record<string, string>> = {
  assign:
    'Change the state in a rule: export it from spec/rules, declare it in setup() and use its name here.',
  raise:
    'To handle the same event again, declare raise(({ event }) => event) in setup() and use its name. ' +
    'Otherwise run the other rule here, or with `always`.',
  enqueueActions:
    'List the names of rules here. To choose between them, write a branch with a guard for each case.',
  cancel: 'Leave the state that started the timer: this cancels it.',
  log: 'Delete it: traces show every step.',
};

/** Reads the name of an action. */
export function readAction(raw: unknown): string | Unsupported {
  if (typeof raw === 'string') return raw;
  if (typeof raw !== 'function') return refuseObject(raw, 'an action');
  if (!('type' in raw) || typeof raw.type !== 'string') {
    const isNamed = !['', 'actions', 'entry', 'exit'].includes(raw.name);
    const fix = isNamed ? `${asRule.slice(0, -1)}, in quotes: '${raw.name}'.` : asRule;
    return { problem: 'An inline action is not supported.', fix };
  }
  const name = raw.type.replace('xstate.', '');
  return { problem: `The inline action ${name}() is not supported.`, fix: insteadOf[name] ?? asEffect };
}

/** XState also takes `{ type, params }`. */
function refuseObject(raw: unknown, what: 'a guard' | 'an action'): Unsupported {
  const { type, params } = (raw ?? {}) as { readonly type?: unknown; readonly params?: unknown };
  if (typeof type !== 'string')
    return {
      problem: `The value ${String(raw)} is not ${what}.`,
      fix: 'Write the name of a rule, or delete it.',
    };
  const problem = `${what.replace(/^a/, 'A')} with parameters (${JSON.stringify(raw)}) is not supported.`;
  if (params === undefined) return { problem, fix: `Write only its name: '${type}'.` };
  return { problem, fix: 'Write one rule per case, without parameters, and use its name here.' };
}

/**
 * raise(({ event }) => event) is a function of type 'xstate.raise', with the inner function as its `event`.
 * It raises the same event if the inner function returns its argument without reading anything.
 */
export function raisesSameEvent(implementation: unknown): boolean {
  if (!isRaise(implementation) || implementation.delay !== undefined) return false;
  if (typeof implementation.event !== 'function') return false;
  // Any access to a revoked proxy throws.
  const { proxy: probe, revoke } = Proxy.revocable({}, {});
  revoke();
  try {
    return implementation.event({ event: probe }) === probe;
  } catch {
    return false;
  }
}

export function isRaise(implementation: unknown): implementation is { event: unknown; delay: unknown } {
  return (
    typeof implementation === 'function' && 'type' in implementation && implementation.type === 'xstate.raise'
  );
}

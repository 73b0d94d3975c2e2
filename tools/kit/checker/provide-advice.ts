/** Formats the advice to replace an implementation. `provide()` does not reach into children, so it is nested. */

import type { Owner } from './actor-state.ts';
import { sourceOfKey } from './plain-data.ts';

/** The start of a problem, such as 'shop: in the child dunning,'. */
export const subjectOf = (actor: string, owners: readonly Owner[]) =>
  owners.length === 0 ? `${actor}:` : `${actor}: in the child ${owners.map(({ name }) => name).join('/')},`;

/** The expression for system.ts that gives the last of the `owners` an `entry` among its `actions`, for example. */
export function provideLine(kind: string, entry: string, owners: readonly Owner[]): string {
  const implementations = owners.reduceRight((inner, { name }) => {
    const variable = name.replace(/^(?=\d)|[^\w$]/g, '_');
    return `actors: { ${sourceOfKey(name)}: ${variable}.provide({ ${inner} }) }`;
  }, `${kind}: { ${entry} }`);
  return `machine.provide({ ${implementations} })`;
}

/** `provide()` can replace only a child that has a name. Empty if all have one. */
export const nameChildren = (owners: readonly Owner[]) =>
  owners.map(({ name, isNamed }) => (isNamed ? '' : `Name the child ${name} in setup(). `)).join('');

export const provideIt = (kind: string, name: string, owners: readonly Owner[] = []) =>
  `${nameChildren(owners)}In system.ts, pass ${provideLine(kind, `${name}: …`, owners)}, as the application does.`;

/** The inputs with which actors start. */

import type { System } from './system.ts';

export const inputOf = ({ input }: System, name: string): object => partFor(input, name) ?? {};

/** The input for a restart: the original input, plus the context fields that are listed in `disk`. */
export function inputAfterCrash(given: System, name: string, context: Context): object {
  const fields = partFor<readonly string[]>(given.disk, name) ?? [];
  return { ...inputOf(given, name), ...Object.fromEntries(fields.map((field) => [field, context[field]])) };
}

type Context = Readonly<Record<string, unknown>>;

const partFor = <Part = object>(parts: object | undefined, name: string) =>
  (parts as Readonly<Record<string, Part>> | undefined)?.[name];

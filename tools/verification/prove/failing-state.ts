/** Describes the state in which an obligation fails. The proof does not rely on this. */

import { applied, type Signature, type Value, value } from './formulas.ts';
import type { Step } from './obligations.ts';
import { membersOf, type Sizes, tuples } from './small-worlds.ts';
import type { Solver } from './solver.ts';

/** The solver must hold the state. Variables that neither the goal nor the action uses are left out. */
export function describeState(solver: Solver, step: Step, goal: string, sizes: Sizes): string[] {
  const { distinct, show } = notation(solver, sizes);
  const table = ({ name, keys, sort }: Signature, version = name) => {
    const rows = tuples(keys.map(distinct)).flatMap((row) => {
      const key = row.length === 1 ? row.map(show).join() : `(${row.map(show).join(', ')})`;
      const result = show(value(applied(version, row), sort));
      if (sort === 'Bool') return result === 'true' ? [key] : [];
      return [`${key} → ${result}`];
    });
    return `  ${name.split('.')[1]}: ${rows.join(', ') || 'none'}`;
  };
  const used = new Set(`model.term model.log ${goal} ${step.conditions}`.match(/\w+\.\w+/g));
  const changed = [...step.after].filter(([one, version]) => table(one, version) !== table(one));
  for (const [{ name }] of changed) used.add(name);
  for (const name of ['has', 'isIn', 'nameOf', 'termOf', 'indexOf']) used.delete(`world.${name}`);
  const shown = step.theory.signatures.filter((one) => used.has(one.name) && (one.initial || one.keys[0]));
  return [
    'The state, which need not be reachable ([a@1] is a log with one entry of term 1, and [] the empty log):',
    ...shown.map((one) => table(one, step.kind === 'start' ? step.after.get(one) : one.name)),
    ...(step.kind === 'action'
      ? [
          `After ${step.name}(${step.parameters.map(show).join(', ')}):`,
          ...changed.map(([one, version]) => table(one, version)),
        ]
      : []),
  ];
}

function notation(solver: Solver, sizes: Sizes) {
  const read = (text: string) => solver.run(`(eval ${text} :completion true)`);
  const holds = (name: string, ...given: Value[]) => read(applied(name, given)) === 'true';
  const distinct = (sort: string) => [
    ...new Map(membersOf(sort, sizes).map((one) => [read(one.text), one])).values(),
  ];
  const position = (one: Value) => distinct(one.sort).findIndex((other) => holds('=', one, other));
  const entries = distinct('Entry').filter((e) => !holds('=', e, value('world.empty')));
  const pathOf = (log: Value) => entries.filter((e) => holds('world.has', log, e));
  entries.sort((a, b) => pathOf(a).length - pathOf(b).length);
  const label = (e: Value) =>
    `${'abcdefgh'[entries.indexOf(e)]}@${show(value(applied('world.termOf', [e]), 'Term'))}`;
  const show = (one: Value): string => {
    const servers = (isMeant: (n: Value) => boolean) =>
      distinct('Server').filter(isMeant).map(show).join(' ');
    if (one.sort === 'Bool') return read(one.text);
    if (one.sort === 'Server') return `n${position(one) + 1}`;
    if (one.sort === 'Term') return `${distinct('Term').filter((t) => !holds('Term.atMost', one, t)).length}`;
    if (one.sort === 'Entry') return `[${pathOf(one).map(label).join(' ')}]`;
    if (one.sort === 'Group') return `{${servers((n) => holds('world.isIn', n, one))}}`;
    const numbered = `${one.sort.toLowerCase()}${position(one) + 1}`;
    if (one.sort !== 'Name') return numbered;
    // These names are those of spec/proof/world.ts.
    if (holds('=', one, value('world.nobody'))) return 'nobody';
    return servers((n) => holds('=', one, value(applied('world.nameOf', [n])))) || numbered;
  };
  return { distinct, show };
}

/**
 * The solver knows the functions of world.ts only by the axioms. If their bodies break one, as when half of
 * the voters count as a majority, the chart would be tested against another model than the proved one.
 */

import { pathToFileURL } from 'node:url';
import { tuples } from './small-worlds.ts';
import type { Theory } from './theory.ts';

const SERVERS = 4;

/** Runs the axioms of the working directory on every set of servers, and on a log of one entry. */
export async function brokenAxiom(theory: Theory): Promise<string[] | null> {
  const load = (name: string) => import(pathToFileURL(`spec/proof/${name}.ts`).href);
  const { World, enter }: typeof import('../../../spec/proof/world.ts') = await load('world');
  const { axioms } = await load('model');
  const world = Object.assign(new World(), { serverCount: SERVERS, lastTerm: 1, readCount: 2 });
  world.nodes.push(...[[0], [0, 1]].map((path, term) => ({ term, path, voters: 2, oldVoters: 2 })));
  enter(world);
  const sets = Array.from({ length: 2 ** SERVERS }, (_, set) => set << 1);
  for (const [name, { parameters }] of theory.table('axioms')) {
    const values = parameters.map((one) => (/^(Group|Voters)$/.test(theory.sortOf(one)) ? sets : [1]));
    if (tuples(values).every((given) => axioms[name](...given))) continue;
    return [
      `NOT PROVED: the functions of spec/proof/world.ts break the axiom "${name}".`,
      'The proof assumes it. Correct the function, or change the axiom in spec/proof/model.ts.',
    ];
  }
  return null;
}

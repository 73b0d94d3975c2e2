/** The model-based tests notice each small change of the generated code that changes its behaviour. */

import { expect, test } from 'vitest';
import { getOrInsert } from '../../../tools/lib/cache.ts';
import { delayDifference, Lockstep } from '../../../tools/paths/lockstep.ts';
import { lockRequest, machines, server } from '../../../tools/paths/machines.ts';
import { tryAllPairs } from '../../../tools/paths/pair-coverage.ts';
import type { TestedMachine } from '../../../tools/paths/survey.ts';
import { PathTests } from '../../../tools/paths/transition-paths.ts';
import { byTier } from '../../setup/tier.ts';
import { explanations } from './explained-mutants.ts';
import { compileMutants, type Mutant } from './mutants.ts';
import { edgesOfRun, rareRuns } from './server/rare-runs.ts';

/** An explained mutant cannot fail the test, so it is given up after this many edges. */
const EDGES_IF_EXPLAINED = 5000;

const isExplained = ({ name }: Mutant) =>
  explanations.some(({ of }) => of.some((pattern) => pattern.test(name)));

/** Compares each edge with the living mutants that it reaches, so that one survey serves all of them. */
async function mutate(machine: TestedMachine) {
  const { mutants, load } = await compileMutants(machine);
  const killed = new Set<number>();
  const edgesLeft = mutants.map((mutant) => (isExplained(mutant) ? EDGES_IF_EXPLAINED : Infinity));
  const isTried = (mutant: number) => !killed.has(mutant) && edgesLeft[mutant] !== 0;
  const reached = new Set<number>();
  const original = load((mutant) => {
    if (isTried(mutant)) reached.add(mutant);
    return false;
  });
  const codeOf = (mutant: number) => load((other) => other === mutant);
  // These act while the modules load, so they may show on any edge.
  const lasting = new Set(reached);
  const charts = machines.flatMap((one) => one.charts);
  for (const mutant of lasting) {
    const { delays } = codeOf(mutant);
    if (charts.some(({ table }) => delayDifference(table.machine, delays) !== null)) killed.add(mutant);
  }

  const { kind } = machine.lockstep;
  const probe = new Lockstep(kind, original);
  const locksteps = new Map<number, typeof probe>();
  const lockstep = new Lockstep(kind, original);
  lockstep.compareEdge = (edge) => {
    reached.clear();
    const difference = probe.compareEdge(edge);
    if (difference !== null) throw new Error(`The unchanged code differs from the chart:\n${difference}`);
    // The first step connects the children for all later ones.
    if (locksteps.size === 0) for (const mutant of reached) lasting.add(mutant);
    for (const mutant of lasting) if (!isTried(mutant)) lasting.delete(mutant);
    for (const mutant of new Set([...reached, ...lasting])) {
      const mutated = getOrInsert(locksteps, mutant, () => new Lockstep(kind, codeOf(mutant)));
      if (mutated.compareEdge(edge) !== null) killed.add(mutant);
      edgesLeft[mutant] = (edgesLeft[mutant] ?? 0) - 1;
    }
    return null;
  };
  const mutatedMachine = { ...machine, lockstep };
  const paths = new PathTests(mutatedMachine);
  if (machine === server)
    for (const edge of Object.values(rareRuns).flatMap(edgesOfRun)) lockstep.compareEdge(edge);
  paths.exploreAll();
  for (const chart of machine.charts) tryAllPairs(mutatedMachine, chart, paths.derived);
  return { mutants, survivors: mutants.filter((_, mutant) => !killed.has(mutant)) };
}

for (const machine of byTier<readonly TestedMachine[]>({ system: [lockRequest], long: machines }))
  test(`each mutant of the generated code of ${machine.name} is killed or explained`, async ({
    annotate,
  }) => {
    const { mutants, survivors } = await mutate(machine);

    await annotate(`${mutants.length - survivors.length} of ${mutants.length} mutants are killed.`);
    const unexplained = survivors.filter((mutant) => !isExplained(mutant));
    expect(unexplained.map(({ name, line }) => `${name}, line ${line}`)).toEqual([]);
    expect(mutants.length).toBeGreaterThan(100);
  });

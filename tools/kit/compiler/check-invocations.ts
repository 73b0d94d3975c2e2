/** Checks invoked actors. The application implements them, so only their names matter. */

import { literalIn } from '../../generate/chart-syntax.ts';
import { fixForUndeclared, undeclaredName } from '../../generate/diagnostics/suggestions.ts';
import type { Refusals } from '../../generate/refusal.ts';
import type { ProjectChart } from './project-chart.ts';

type Read = Pick<ProjectChart, 'machine' | 'syntax' | 'nodes'>;

export function checkInvocations({ machine, syntax, nodes }: Read, refusals: Refusals): void {
  for (const node of nodes.values()) {
    const path = [...node.path.flatMap((key) => ['states', key]), 'invoke'];
    for (const [position, { onSnapshot }] of node.invoke.entries()) {
      if (onSnapshot !== undefined)
        refusals.add(
          syntax.location([...path, position, 'onSnapshot']),
          '`onSnapshot` is not supported.',
          'Report the change with an event of its own.',
        );
      const written = syntax.find([...path, position, 'src'])?.value;
      const name = written && literalIn(written);
      if (name === undefined || name in machine.implementations.actors) continue;
      const known = syntax.keysInSetup('actors');
      const problem = `The actor '${name}' is not declared.`;
      const fix = fixForUndeclared(name, known, 'Declare it in setup({ actors })');
      refusals.add(syntax.location([...path, position]), problem, fix, undeclaredName(name));
    }
  }
}

/** Checks that each receiver that the charts name is an actor of system.ts. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { closestName } from '../../../runtime/raft/closest-name.ts';
import type { Refusals } from '../refusal.ts';
import { callsIn, Node, type ObjectLiteralExpression, type SourceFile } from '../source.ts';
import type { ProjectSource } from './project-source.ts';
import { calleeOf } from './read-code.ts';

/** Skips the check if the project has no system.ts, or if its actors cannot be read. */
export function checkReceivers(source: ProjectSource, refusals: Refusals): void {
  const path = join(source.root, 'system.ts');
  const actors = existsSync(path) ? actorsIn(source.parse(readFileSync(path, 'utf8'))) : [];
  if (actors.length === 0) return;
  for (const file of source.machineFiles) {
    for (const emitted of callsIn(file).filter((call) => calleeOf(call) === 'emit')) {
      for (const message of objectsIn(emitted)) {
        const to = textAt(message, 'to');
        if (to === undefined || to === '' || actors.includes(to)) continue;
        const problem = `'${textAt(message, 'type')}' is sent to '${to}', but system.ts has no such actor.`;
        const suggestion = closestName(to, actors);
        const fix =
          suggestion === null ? `Use one of: ${actors.join(', ')}.` : `Did you mean '${suggestion}'?`;
        refusals.add(source.location(message), problem, fix);
      }
    }
  }
}

/** The names in `system({ actors: { … } })`; none if they cannot be read from the source code. */
function actorsIn(file: SourceFile): readonly string[] {
  const call = callsIn(file).find((each) => calleeOf(each) === 'system');
  const [options] = call?.getArguments() ?? [];
  const property = Node.isObjectLiteralExpression(options) ? options.getProperty('actors') : undefined;
  const actors = Node.isPropertyAssignment(property) ? property.getInitializer() : undefined;
  if (!Node.isObjectLiteralExpression(actors)) return [];
  const names = actors
    .getProperties()
    .map((each) => (Node.isSpreadAssignment(each) ? undefined : each.getName()));
  return names.includes(undefined) ? [] : names.map((name = '') => name.replace(/['"]/g, ''));
}

function objectsIn(node: Node): readonly ObjectLiteralExpression[] {
  const found: ObjectLiteralExpression[] = [];
  node.forEachDescendant((each) => void (Node.isObjectLiteralExpression(each) && found.push(each)));
  return found;
}

function textAt(node: ObjectLiteralExpression, key: string): string | undefined {
  const property = node.getProperty(key);
  const value = Node.isPropertyAssignment(property) ? property.getInitializer() : undefined;
  return Node.isStringLiteral(value) ? value.getLiteralValue() : undefined;
}

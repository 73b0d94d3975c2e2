/** Imports a machine file, so that XState resolves targets and ids. XState's errors get a source location. */

import type { AnyStateMachine } from 'xstate';
import { nodesOf } from '../lib/chart/state-nodes.ts';
import type { ChartSyntax } from './chart-syntax.ts';
import { locationInStack, pathOf, refuseState } from './diagnostics/load-errors.ts';
import type { Refusals } from './refusal.ts';
import type { ChartSource } from './spec-source.ts';

export async function loadMachine(
  source: ChartSource,
  syntax: ChartSyntax,
  refusals: Refusals,
): Promise<AnyStateMachine | undefined> {
  const { file } = syntax;
  try {
    const exported = await source.load(file);
    const machines = [...new Set(Object.values(exported).filter(isMachine))];
    if (machines.length === 1) return resolved(machines[0] as AnyStateMachine);
    const problem = `${source.pathOf(file)} exports ${machines.length} machines.`;
    const fix = 'Export exactly one machine, made with setup(…).createMachine(…).';
    refusals.add(syntax.location([]), problem, fix, { rank: 'cause' });
  } catch (error) {
    refuseFailure(source, syntax, error, refusals);
  }
  return undefined;
}

/**
 * Uses duck typing, because `instanceof` fails if the project and the generator use different copies of
 * XState.
 */
export function isMachine(value: unknown): value is AnyStateMachine {
  return typeof value === 'object' && value !== null && 'implementations' in value && 'root' in value;
}

/**
 * XState resolves initial states lazily. This reads all of them, so that an invalid one throws during
 * loading.
 */
function resolved(machine: AnyStateMachine): AnyStateMachine {
  for (const node of nodesOf(machine.root)) if (node.type === 'compound') void node.initial;
  return machine;
}

function refuseFailure(source: ChartSource, syntax: ChartSyntax, error: unknown, refusals: Refusals): void {
  const message = (error instanceof Error ? error.message : String(error)).replaceAll(`${source.root}/`, '');
  const state = refuseState(source, syntax, message);
  // Machines import each other, so the same error may stop several of them.
  if (refusals.all.some(({ topic }) => topic === message)) return;
  const grouping = { rank: 'cause', topic: message } as const;
  if (state !== null) {
    refusals.add(state.location, state.problem, state.fix, grouping);
    return;
  }
  const problem = `The machine cannot be built: ${message.replace(/\s+/g, ' ')}`;
  const thrown = locationInStack(source, error);
  const fix =
    thrown === null ? 'Correct this state: XState refuses it.' : 'Correct this line: it throws the error.';
  refusals.add(thrown ?? locationOf(message, syntax), problem, fix, grouping);
}

/**
 * The source location of the state that an XState error message names by its id: 'server.follower.hearing'.
 */
function locationOf(message: string, syntax: ChartSyntax): string {
  const [, id = ''] = /(?:state node |State |state node "#)['"]#?([\w.]+)['"]/.exec(message) ?? [];
  return syntax.location(pathOf(id));
}

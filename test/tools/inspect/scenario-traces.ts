/** The trace lines of all servers of a scenario, in order. */

import { readdirSync, readFileSync } from 'node:fs';
import { TracedCores } from '../../../tools/inspect/playground/traced-cores.ts';
import type { TraceLine } from '../../../tools/inspect/protocol/inspection.ts';
import { perform } from '../../../tools/verification/scenario/perform.ts';
import { ScenarioCluster } from '../../../tools/verification/scenario/scenario-cluster.ts';
import { parseScript } from '../../../tools/verification/scenario/script-lines.ts';

export interface ServerLine {
  readonly server: string;
  readonly line: TraceLine;
}

const folder = new URL('../../spec/scenarios/', import.meta.url);

export const scenarios = readdirSync(folder).filter((name) => name.endsWith('.scenario.txt'));

export function linesOf(scenario: string): readonly ServerLine[] {
  return linesOfScript(readFileSync(new URL(scenario, folder), 'utf8'), scenario);
}

export function linesOfScript(script: string, name = 'a.scenario.txt'): readonly ServerLine[] {
  const lines: ServerLine[] = [];
  let now = 0;
  const traced = new TracedCores({
    nowMs: () => now,
    beforeStep: () => {
      now += 1;
    },
    onLine: (server, line) => lines.push({ server, line }),
    onMoment: () => {},
  });
  const observer = {
    coreOf: traced.coreOf.bind(traced),
    onLost: () => {},
    onViolation: ({ seen }: { readonly seen: string }, isSafetyViolation: boolean) => {
      if (isSafetyViolation) throw new Error(seen);
    },
  };
  let cluster: ScenarioCluster | null = null;
  for (const each of parseScript(script, name)) {
    if (each.kind !== 'command') continue;
    const { command } = each;
    if (command.verb === 'cluster') cluster = new ScenarioCluster(command.servers, command.limits, observer);
    else perform(cluster as unknown as ScenarioCluster, command);
  }
  return lines;
}

/** Loads the charts of a project. */

import { posix } from 'node:path';
import type { AnyStateMachine } from 'xstate';
import { ChartSyntax } from '../../generate/chart-syntax.ts';
import { refuseSyntaxError } from '../../generate/diagnostics/compiler-errors.ts';
import { pascal } from '../../generate/emit/names.ts';
import { isMachine, loadMachine } from '../../generate/load-machine.ts';
import type { Refusals } from '../../generate/refusal.ts';
import { ts } from '../../generate/spec-source.ts';
import { refuseUndeclared } from './check-undeclared.ts';
import { refuseFactory, refuseOtherVersion } from './check-version.ts';
import type { ProjectSource } from './project-source.ts';

export interface ProjectChart {
  readonly machine: AnyStateMachine;
  readonly syntax: ChartSyntax;
  /** 'spec/in-progress.machine.ts' */
  readonly source: string;
  /** The path of its module in generated/: 'in-progress.ts'. */
  readonly path: string;
  /** 'inProgress' */
  readonly name: string;
  /** The export that has the machine, or the function that creates it. May be 'default'. */
  readonly exported: string;
  readonly isFactory: boolean;
}

export async function readCharts(
  project: ProjectSource,
  refusals: Refusals,
): Promise<readonly ProjectChart[]> {
  const charts: ProjectChart[] = [];
  for (const file of project.chartFiles)
    refuseSyntaxError(project.pathOf(file), file.getFullText(), refusals);
  if (refusals.all.length > 0) return charts;
  if (project.machineFiles.length === 0)
    refusals.add('spec/', 'There is no chart.', 'Export a machine from a file spec/NAME.machine.ts.');
  for (const file of project.machineFiles) {
    if (refuseOtherVersion(project, file, refusals)) continue;
    // `loadMachine` reports why a file does not load.
    const exports: Record<string, unknown> = await project.load(file).catch(() => ({}));
    if (!Object.values(exports).some(isMachine) && refuseFactory(project, file, refusals)) continue;
    const syntax = new ChartSyntax(project, file);
    const machine = await loadMachine(project, syntax, refusals);
    if (machine === undefined) continue;
    refuseUndeclared(machine, syntax, refusals);
    const source = project.pathOf(file);
    const key = Object.keys(exports).find((each) => exports[each] === machine && each !== 'default');
    charts.push({
      machine,
      syntax,
      source,
      path: modulePathOf(source),
      name: nameOf(source),
      exported: key?.replace('()', '') ?? 'default',
      isFactory: key?.endsWith('()') ?? false,
    });
  }
  return charts;
}

export const modulePathOf = (source: string) => source.replace(/^spec\/(.*)\.machine\.ts$/, '$1.ts');

function nameOf(source: string): string {
  const words = posix.basename(source, '.machine.ts').match(/[\p{L}\p{N}]+/gu) ?? [];
  const [first = '', ...others] = words.map((word) => (/^[A-Z0-9]+$/.test(word) ? word.toLowerCase() : word));
  return (first.charAt(0).toLowerCase() + first.slice(1) + others.map(pascal).join('')).replace(/^\d/, '_$&');
}

/** The name of a file, such as that of switch.machine.ts, may be a reserved word. */
export function variableFor(name: string): string {
  const keyword = ts.identifierToKeywordKind(ts.factory.createIdentifier(name));
  return keyword !== undefined && keyword <= ts.SyntaxKind.LastFutureReservedWord ? `${name}Chart` : name;
}

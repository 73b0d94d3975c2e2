/** The simulator with one of the known bugs. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerChanges } from '../../../spec/properties/server-changes.ts';
import { repository } from '../../build/repository.ts';
import type { simulateHosts } from '../simulate/hosts/host-simulation.ts';
import type { simulate } from '../simulate/simulation.ts';
import { type LoadedModules, loadEdited } from './edited-modules.ts';
import { type KnownBug, textsWith } from './known-bug.ts';
import { touchesChart, withGenerated } from './regenerate.ts';

export interface EditedSimulator {
  readonly simulate: typeof simulate;
  /** The edited simulator's own copy of the class, so that tests can stub its method. */
  readonly ServerChanges: typeof ServerChanges;
}

export interface EditedHostSimulator {
  readonly simulateHosts: typeof simulateHosts;
}

/** See `loadEdited` for `kept`. */
export async function editSimulator(bug: KnownBug, kept?: LoadedModules): Promise<EditedSimulator> {
  const entries = ['tools/verification/simulate/simulation.ts', 'spec/properties/server-changes.ts'];
  return (await loadWith(bug, entries, kept)) as EditedSimulator;
}

const keptForHosts: LoadedModules = new Map();

export async function editHostSimulator(bug: KnownBug): Promise<EditedHostSimulator> {
  return (await loadWith(
    bug,
    ['tools/verification/simulate/hosts/host-simulation.ts'],
    keptForHosts,
  )) as EditedHostSimulator;
}

async function loadWith(bug: KnownBug, entries: readonly string[], kept?: LoadedModules): Promise<object> {
  const texts = textsWith(bug, (path) => readFileSync(join(repository, path), 'utf8'));
  return loadEdited(touchesChart(texts) ? await withGenerated(texts) : texts, entries, kept);
}

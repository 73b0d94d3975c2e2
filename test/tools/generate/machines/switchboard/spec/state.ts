/** What a switchboard remembers. */

import type { Children } from './children.ts';
import type { Line, LineRole } from './lines.ts';

export interface SwitchboardState {
  lines: Children<Line, LineRole>;
  log: string[];
}

export function newSwitchboardState(): SwitchboardState {
  return { lines: new Map(), log: [] };
}

export function copySwitchboardState({ lines, log }: SwitchboardState): SwitchboardState {
  const copies = [...lines].map(([id, line]) => [id, { ...line, words: [...line.words] }] as const);
  return { lines: new Map(copies), log: [...log] };
}

/** What a switchboard and its lines may order. */

import type { ChildCommands } from './children.ts';
import type { Line, LineEvent, LineTimer } from './lines.ts';

/** A note, which a test reads back: all that a line may order. */
export interface Effects {
  note(text: string): void;
}

export interface SwitchboardEffects extends Effects {
  readonly lines: ChildCommands<Line, LineEvent, LineTimer>;
}

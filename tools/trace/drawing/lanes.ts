/** Draws the lanes of a diagram, one per server, row by row. */

import { beginningOf, padded, widthOf } from '../../lib/terminal/text-width.ts';

export type Mark = 'event' | 'start' | 'crash' | 'role';

export interface Arrow {
  readonly from: number;
  readonly to: number;
  readonly isLost: boolean;
}

const marks: Readonly<Record<Mark, string>> = { event: '●', start: '□', crash: '■', role: '◆' };
/** The line style of a lane, by the top-level state of the server's role. */
const linesOfRoles: Readonly<Record<string, string>> = {
  leader: '┃',
  candidate: '╎',
  preCandidate: '╎',
  down: ' ',
};
const otherLine = '│';

export const legend =
  '│ follower  ╎ candidate  ┃ leader  ● event  ◆ new role  □ start  ■ end  ╌✕ does not arrive';

/** Limits for the width of a lane, which depends on the names. The text beside the lanes needs space, too. */
const spacing = { min: 6, max: 14 };

export class Lanes {
  readonly #names: readonly string[];
  readonly #spacing: number;
  readonly #roles: string[];
  /** A row without marks. Null after a role has changed. */
  #empty: readonly string[] | null = null;

  constructor(names: readonly string[]) {
    this.#names = names;
    const longest = Math.max(...names.map(widthOf));
    this.#spacing = Math.min(Math.max(longest + 2, spacing.min), spacing.max);
    this.#roles = names.map(() => '');
  }

  setRole(lane: number, role: string): void {
    if (this.#roles[lane] === role) return;
    this.#roles[lane] = role;
    this.#empty = null;
  }

  /** The names of the servers above their lanes. */
  get heading(): string {
    return this.#names
      .map((name) => padded(beginningOf(name, this.#spacing - 1), this.#spacing))
      .join('')
      .trimEnd();
  }

  /** A row with a mark in one lane, or without a mark. All rows have the same width. */
  row(lane: number | null, mark: Mark | null): string {
    const cells = this.#cells();
    if (lane !== null && mark !== null) cells[this.#column(lane)] = marks[mark];
    return cells.join('');
  }

  arrowRow({ from, to, isLost }: Arrow): string {
    const cells = this.#cells();
    const [start, end] = [this.#column(from), this.#column(to)];
    const direction = end > start ? 1 : -1;
    const shaft = isLost ? '╌' : '─';
    for (let column = start + direction; column !== end; column += direction)
      cells[column] = column % this.#spacing === 0 && !isLost ? '┼' : shaft;
    cells[start] = direction === 1 ? '├' : '┤';
    if (isLost) cells[end - direction] = '✕';
    else cells[end] = direction === 1 ? '▶' : '◀';
    return cells.join('');
  }

  #cells(): string[] {
    this.#empty ??= this.#emptyCells();
    return this.#empty.slice();
  }

  #emptyCells(): readonly string[] {
    const width = this.#spacing * (this.#names.length - 1) + 1;
    const cells: string[] = Array.from({ length: width }, () => ' ');
    for (const [lane, role] of this.#roles.entries())
      cells[this.#column(lane)] = linesOfRoles[role.split('.')[0] as string] ?? otherLine;
    return cells;
  }

  #column(lane: number): number {
    return lane * this.#spacing;
  }
}

/** The network of a scenario: messages in flight, held messages, and cut links. */

import type { ServerMessage } from '../../../spec/messages.ts';
import type { NodeId } from '../../../spec/vocabulary.ts';
import { ImpossibleCommand, type Selection } from './script.ts';

export interface InFlight {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: ServerMessage;
}

export class ScenarioNetwork {
  /** Oldest first. */
  inFlight: readonly InFlight[] = [];
  /** Later messages overtake these until they are released. */
  held: readonly InFlight[] = [];
  sides: readonly (readonly string[])[] = [];
  /** Links that are cut in one direction, such as 'n1->n2'. */
  readonly cuts = new Set<string>();

  add(...messages: readonly InFlight[]): void {
    this.inFlight = [...this.inFlight, ...messages];
  }

  /** True if messages on this link are dropped. */
  isCut({ from, to }: Pick<InFlight, 'from' | 'to'>): boolean {
    const sideOf = (id: string) => this.sides.findIndex((side) => side.includes(id));
    return sideOf(from) !== sideOf(to) || this.cuts.has(`${from}->${to}`);
  }

  /** Removes and returns all messages on cut links, including held ones. */
  takeCut(): readonly InFlight[] {
    const cut = [...this.inFlight, ...this.held].filter((one) => this.isCut(one));
    this.inFlight = without(this.inFlight, cut);
    this.held = without(this.held, cut);
    return cut;
  }

  /** Removes and returns the selected message, or all matching ones for a `*`. Throws if there is none. */
  take(selection: Selection, isPossible = (_: InFlight) => true): readonly InFlight[] {
    const chosen = choose(this.inFlight.filter(isPossible), selection, 'in flight');
    this.inFlight = without(this.inFlight, chosen);
    return chosen;
  }

  hold(selection: Selection): readonly InFlight[] {
    const chosen = this.take(selection);
    this.held = [...this.held, ...chosen];
    return chosen;
  }

  /** Requeues held messages as if they had just been sent. */
  release(selection: Selection): readonly InFlight[] {
    const chosen = choose(this.held, selection, 'held up');
    this.held = without(this.held, chosen);
    this.add(...chosen);
    return chosen;
  }
}

const without = (all: readonly InFlight[], taken: readonly InFlight[]) =>
  all.filter((one) => !taken.includes(one));

function choose(all: readonly InFlight[], selection: Selection, where: string): readonly InFlight[] {
  const { from, to, type, position = 1 } = selection;
  const matching = all.filter(
    (one) =>
      (from === '*' || one.from === from) &&
      (to === '*' || one.to === to) &&
      (type === null || one.message.type === type),
  );
  const chosen = from === '*' || to === '*' ? matching : matching.slice(position - 1, position);
  if (chosen.length > 0) return chosen;
  const others = all.map((one) => `${one.from}->${one.to} ${one.message.type}`);
  throw new ImpossibleCommand(`No such message is ${where}. There are: ${others.join(', ') || 'none'}.`);
}

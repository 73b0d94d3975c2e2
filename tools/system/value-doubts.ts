/** The doubts about invented values that only all actors together show. */

import type { AnyTransitionDefinition } from 'xstate';
import type { Coverage } from './coverage.ts';
import type { InputBounds, InputDoubt, Invented } from './input-bounds.ts';
import type { Relation } from './source/field-use.ts';
import { quote } from './source/program.ts';
import { functionAround } from './source/syntax.ts';
import { nameOfTransition } from './transition-name.ts';

/** Invented values travel in contexts and messages, so any guard of any actor may wait for another one. */
export function doubtsAboutValues(
  { invented, doubts }: InputBounds,
  { untaken }: Coverage,
): readonly InputDoubt[] {
  // A known cause, such as a guard that asks for a browser, is the likelier reason.
  if (doubts.length > 0) return [];
  const missed = untaken.filter(({ transition }) => hasEffect(transition));
  const relevant = invented.filter(({ isRelevant }) => isRelevant);
  if (relevant.length === 0 || missed.length === 0) return [];
  const names = missed.map(({ actor, transition }) => `${actor}: ${nameOfTransition(transition)}`);
  return [
    {
      problem: `Other values than the invented ones may enable ${names.join('; ')}.`,
      fix: relevant,
    },
  ];
}

/** A guarded transition without target and actions still keeps later ones from being taken. */
const hasEffect = ({ target, actions, guard }: AnyTransitionDefinition) =>
  target !== undefined || actions.length > 0 || guard !== undefined;

/** A comparison of the field `one` with the invented fields that have `partners` as their names. */
interface Link extends Relation {
  readonly one: Invented;
  readonly partners: readonly string[];
}

const nameOf = ({ field }: Invented) => field.split('.').at(-1) as string;

/** The values of a field are chosen for known constants, and for the comparisons within one function. */
export function doubtsAboutRelations({ invented }: InputBounds): readonly InputDoubt[] {
  const links = invented.flatMap((one) =>
    one.relations.map((relation): Link => {
      const isOpposite = ({ node, terms }: Relation) => node === relation.node && terms !== relation.terms;
      const partners = invented.filter(({ relations }) => relations.some(isOpposite)).map(nameOf);
      return { ...relation, one, partners };
    }),
  );
  const unknown = links.filter(({ partners, hasConstant }) => partners.length === 0 && !hasConstant);
  const doubts = unknown.map(({ node, one }) => ({
    problem: `It is unknown with which values ${quote(node)} compares ${one.event}.${one.field}.`,
    fix: [one],
  }));
  const chained = links.find((first) => links.some((second) => isChain(first, second, links)));
  if (chained === undefined) return doubts;
  const problem = `Several invented values are compared with each other, as in ${quote(chained.node)}.`;
  return [
    ...doubts,
    { problem, fix: links.filter(({ partners }) => partners.length > 0).map(({ one }) => one) },
  ];
}

/** `a < b` and `b < c` need three values between two boundaries, and so do three fields that all differ. */
function isChain(first: Link, second: Link, links: readonly Link[]): boolean {
  const [start, middle] = [nameOf(first.one), nameOf(second.one)];
  const ends = second.partners.filter((end) => end !== start);
  if (!first.partners.includes(middle) || ends.length === 0) return false;
  if (functionAround(first.node) === functionAround(second.node)) return false;
  if (first.kind === 'order') return second.kind === 'order';
  const isClosed = links.some(({ one, partners }) => ends.includes(nameOf(one)) && partners.includes(start));
  return isClosed && first.one.values.length < 3;
}

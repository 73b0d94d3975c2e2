/** The doubts about invented values that only all actors together show. */

import type { AnyTransitionDefinition } from 'xstate';
import type { Coverage } from './coverage.ts';
import type { InputBounds, InputDoubt, Invented } from './input-bounds.ts';
import type { Relation } from './source/field-use.ts';
import { functionAround } from './source/follow-names.ts';
import { quote } from './source/parsed-project.ts';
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
export function doubtsAboutRelations({ invented }: InputBounds, hasLiveness: boolean): readonly InputDoubt[] {
  const links = invented.flatMap((one) =>
    one.relations.map((relation): Link => {
      const isOpposite = ({ node, terms }: Relation) => node === relation.node && terms !== relation.terms;
      const partners = invented.filter(({ relations }) => relations.some(isOpposite)).map(nameOf);
      return { ...relation, one, partners };
    }),
  );
  const direct = links.filter(({ isWithItself }) => !isWithItself);
  const unknown = direct.filter(({ partners, hasConstant }) => partners.length === 0 && !hasConstant);
  const doubts = unknown.map(({ node, one }) => ({
    problem: `It is unknown with which values ${quote(node)} compares ${one.event}.${one.field}.`,
    fix: [one],
  }));
  for (const { node, one } of hasLiveness ? links.filter((link) => mayGoOnForever(link, links)) : [])
    doubts.push({
      problem: `New values may pass ${quote(node)} forever, but the invented ones run out.`,
      fix: [one],
    });
  const chained =
    direct.find((first) => direct.some((second) => isChain(first, second))) ??
    links.find((link) => lacksValues(link, links));
  if (chained === undefined) return doubts;
  const problem = `Several invented values are compared with each other, as in ${quote(chained.node)}.`;
  return [
    ...doubts,
    { problem, fix: links.filter(({ partners }) => partners.length > 0).map(({ one }) => one) },
  ];
}

/** True if a value is tested for being greater than an earlier one, or for being none of the earlier ones. */
function mayGoOnForever(link: Link, links: readonly Link[]): boolean {
  const { one, node, partners, isWithItself } = link;
  if (link.kind !== 'order') return isWithItself && link.isSearch;
  const isReverse = (other: Link) =>
    other.one === one && other.node !== node && other.partners.some((name) => partners.includes(name));
  return isWithItself || links.some(isReverse);
}

/** `a < b` and `b < c` need three values between two boundaries. */
function isChain(first: Link, second: Link): boolean {
  const [start, middle] = [nameOf(first.one), nameOf(second.one)];
  if (!first.partners.includes(middle) || second.partners.every((end) => end === start)) return false;
  const isApart = functionAround(first.node) !== functionAround(second.node);
  return isApart && first.kind === 'order' && second.kind === 'order';
}

/** Connected fields may all have to differ. Two values suffice only for tests of equality without a cycle. */
function lacksValues({ one, kind }: Link, links: readonly Link[]): boolean {
  const names = new Set([nameOf(one)]);
  const pairs = new Set<string>();
  for (const name of names) {
    const partners = links.flatMap((link) => (nameOf(link.one) === name ? link.partners : []));
    for (const partner of partners.filter((other) => other !== name)) {
      names.add(partner);
      pairs.add([name, partner].sort().join());
    }
  }
  // At most three values differ from all constants.
  return names.size > Math.min(3, one.values.length) && (kind === 'order' || pairs.size >= names.size);
}

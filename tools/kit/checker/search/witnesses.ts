/**
 * The approximations of a search add runs. That is sound for a proof, but one of those runs may be the only
 * one that triggers a `leadsTo`, which would then seem to have been checked.
 */

import type { System } from '../system.ts';
import type { Behaviour } from '../system-behaviour.ts';
import {
  hasTwoTimers,
  isExhaustive,
  type SearchLimits,
  type SearchResult,
  searchSystem,
} from './search-system.ts';

/** Like `searchSystem`, but a property counts as triggered only if a real run reaches its first condition. */
export function searchWithWitnesses(given: System, behaviour: Behaviour, limits: SearchLimits): SearchResult {
  const found = searchSystem(given, behaviour, limits);
  const { graph, timing } = found.model;
  const isApproximate = graph.given !== given || (timing === 'unordered' && hasTwoTimers(found));
  if (!isApproximate || !isExhaustive(found)) return found;
  const { leadsTo = {}, agree: _, ...rest } = given;
  const { capacity, ...links } = given.network ?? {};
  const undecided = [...found.undecided];
  for (const obligation of found.obligations.filter(({ isTriggered }) => isTriggered)) {
    const { title } = obligation;
    const [trigger] = leadsTo[title] ?? [];
    // Counterexamples are replayed exactly, so one for this property is a witness.
    const never: System['never'] = { [title]: (now) => !!trigger?.(now) && !given.until?.(now) };
    let search = searchSystem({ ...rest, never }, behaviour, limits);
    // A proof on a more general network also covers the runs that exceed the capacity, which are many more.
    if (search.counterexample === null && capacity !== undefined && graph.given !== given)
      search = searchSystem({ ...rest, network: links, never }, behaviour, limits);
    obligation.isTriggered = search.counterexample !== null;
    if (!obligation.isTriggered && search.waiting > 0) undecided.push({ title, reason: 'limit' });
  }
  return { ...found, undecided };
}

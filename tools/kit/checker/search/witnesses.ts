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
  const { capacity: __, ...links } = given.network ?? {};
  // A proof on a more general network also covers the runs that exceed the capacity.
  const network = (graph.given === given && given.network) || links;
  for (const obligation of found.obligations.filter(({ isTriggered }) => isTriggered)) {
    const [trigger] = leadsTo[obligation.title] ?? [];
    // Counterexamples are replayed exactly, so one for this property is a witness.
    const never: System['never'] = { [obligation.title]: (now) => !!trigger?.(now) && !given.until?.(now) };
    obligation.isTriggered =
      searchSystem({ ...rest, network, never }, behaviour, limits).counterexample !== null;
  }
  return found;
}

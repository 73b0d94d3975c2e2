/** Cuts links between servers, and restores them. */

import { errorMessage, isProgram, rootActors, shownMoment, timeline } from '../view-state.ts';
import { marked } from './marked.ts';
import { perform } from './user-commands.ts';

/** A direction of a link. */
type Direction = readonly [from: string, to: string];

export const othersThan = (ids: readonly string[]) =>
  rootActors.value.map(({ id }) => id).filter((id) => !(ids.includes(id) || isProgram(id)));

const directions = () => othersThan([]).flatMap((id) => othersThan([id]).map((to): Direction => [id, to]));

export const isCut = ([from, to]: Direction) => timeline.value.isCutAt(shownMoment.value, from, to);
/** True if the link is cut in at least one direction. */
export const isLinkCut = (one: string, other: string) => isCut([one, other]) || isCut([other, one]);
const cutCommand = ([from, to]: Direction) => `cut ${from}->${to}`;

/** Cuts all links between these servers and the others. Links that are already cut stay cut. */
export function cutOff(ids: readonly string[], isOneWay = false): void {
  const others = othersThan(ids);
  marked.value = [];
  // Just after a cluster was opened, the others may not be known yet.
  if (others.length === 0)
    errorMessage.value = `Cannot cut off ${ids.join(' and ')}: there is no other server.`;
  else if (isOneWay) cutLinks(([from, to]) => ids.includes(from) && !ids.includes(to));
  else if (directions().some(isCut)) cutLinks(([from, to]) => ids.includes(from) !== ids.includes(to));
  else perform(`partition ${ids.join(' ')} | ${others.join(' ')}`);
}

/** Cuts the links from these servers to the others, but not back. */
export const cutOneWay = (ids: readonly string[]) => cutOff(ids, true);

/** Cuts a link in both directions, or restores it if any of them is cut. */
export function toggleLink(one: string, other: string): void {
  const change = isLinkCut(one, other) ? restoreLinks : cutLinks;
  change((link) => link.includes(one) && link.includes(other));
}

/** True if no message passes between this server and any other. */
export function isCutOff(id: string): boolean {
  const own = directions().filter((link) => link.includes(id));
  return own.length > 0 && own.every(isCut);
}

function cutLinks(isMeant: (link: Direction) => boolean): void {
  const fresh = directions().filter((link) => isMeant(link) && !isCut(link));
  if (fresh.length > 0) perform(...fresh.map(cutCommand));
}

/** No command removes a single link from a partition, so this heals all links and cuts the others again. */
export function restoreLinks(isMeant: (link: Direction) => boolean): void {
  const rest = directions().filter((link) => !isMeant(link) && isCut(link));
  perform('heal', ...rest.map(cutCommand));
}

/** Advises the operator on how to recover groups that have no leader. */

import { counted, inOrder, inWords } from '../words.ts';
import { type Group, spareOf } from './groups.ts';

/** `fewestHosts` tries every subset of the hosts that are down, so it gives up if more than this many are. */
const MAX_SEARCHED_HOSTS = 12;

export function adviceFor(failing: readonly Group[], running: ReadonlySet<string>): string {
  const lacking = failing.filter((group) => spareOf(group) < 0);
  const isClosed = (group: Group) =>
    spareOf({ ...group, missing: group.missing.filter((host) => running.has(host)) }) < 0;
  const closed = lacking.filter(isClosed);
  const stopped = lacking.filter((group) => !isClosed(group));
  const closedOn = inOrder(closed.flatMap(({ missing }) => missing.filter((host) => running.has(host))));
  const cutOff = failing.length - lacking.length;
  const these = (count: number) =>
    count < failing.length
      ? `${counted(count)} of these groups`
      : count === 1
        ? 'this group'
        : count === 2
          ? 'both groups'
          : `all ${counted(count)} groups`;
  const sentences = [
    stopped.length > 0 && startAdvice(stopped, running, these(stopped.length)),
    closed.length > 0 &&
      `Open ${these(closed.length)} on ${inWords(closedOn, 'and')}: the process is running there, but the group is not. If it has stopped itself, onFailure says why.`,
    cutOff > 0 &&
      `A majority is running for ${these(cutOff)}. Check the network between the hosts, and their load.`,
  ];
  return sentences.filter((sentence) => sentence !== false).join(' ');
}

function startAdvice(groups: readonly Group[], running: ReadonlySet<string>, these: string): string {
  const down = inOrder(groups.flatMap(({ missing }) => missing.filter((host) => !running.has(host))));
  const choices = fewestHosts(groups, down);
  const [first = down] = choices;
  if (choices.length > 1 && first.length === 1)
    return `Restart ${inWords(choices.flat(), 'or')} with its data: one is enough for ${these}.`;
  const whose = first.length === 1 ? 'its' : 'their';
  return `Restart ${inWords(first, 'and')} with ${whose} data: that is enough for ${these}.`;
}

/** All smallest sets of hosts whose restart would give every group a majority. */
function fewestHosts(groups: readonly Group[], down: readonly string[]): readonly (readonly string[])[] {
  if (down.length > MAX_SEARCHED_HOSTS) return [down];
  const kinds = [
    ...new Map(groups.map((group) => [JSON.stringify([group.voters, group.missing]), group])).values(),
  ];
  const helps = (started: readonly string[]) =>
    kinds.every(
      ({ voters, missing }) =>
        spareOf({ voters, missing: missing.filter((host) => !started.includes(host)) }) >= 0,
    );
  const sets = Array.from({ length: 2 ** down.length }, (_, bits) =>
    down.filter((_host, at) => (bits >> at) & 1),
  );
  const helping = sets.filter(helps);
  const least = Math.min(...helping.map(({ length }) => length));
  return helping.filter(({ length }) => length === least);
}

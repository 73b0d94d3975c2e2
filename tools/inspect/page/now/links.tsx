/** The links between the servers. A click cuts a link, or restores it. */

import './links.css';
import { Button } from '../button.tsx';
import { isCut, isLinkCut, toggleLink } from '../controls/cut-off.ts';
import { areActionsPossible } from '../controls/user-commands.ts';
import { termStyle } from '../palette.ts';
import { source, timeline } from '../view-state.ts';
import { cluster, firstLiveMoment, type ServerNow } from './cluster-now.ts';
import { roving, useTabStop } from './roving.ts';
import { curveBetween, pathOf, pointOn, stage, styleAt } from './stage.ts';

/** If more links than this are cut, their labels would hide the links, so a label appears only on hover. */
const MAX_LABELS = 4;

export function Links() {
  useTabStop('links');
  const { moment, servers } = cluster.value;
  const first = source.value?.kind === 'live' ? firstLiveMoment() : moment;
  const flights = timeline.value.flights.seenBetween(first, moment).filter(({ sentIn }) => sentIn !== null);
  const busy = new Set(flights.flatMap(({ from, to }) => [`${from} ${to}`, `${to} ${from}`]));
  const linked = servers.filter(({ isKnown, view }) => isKnown && view !== null);
  const pairs = linked.flatMap((one, index) => linked.slice(index + 1).map((other) => [one, other] as const));
  const cuts = pairs.filter(([one, other]) => isLinkCut(one.id, other.id)).length;
  return (
    <div class={cuts > MAX_LABELS ? 'links' : 'links few-cuts'}>
      {pairs.map(([one, other]) => linkOf(one, other, busy))}
    </div>
  );
}

/** `busy` has the links that carry messages: 'n1 n2'. */
function linkOf(one: ServerNow, other: ServerNow, busy: ReadonlySet<string>) {
  const name = `${one.id} ${other.id}`;
  const [there, back] = [isCut([one.id, other.id]), isCut([other.id, one.id])];
  const isOff = one.role === 'down' || other.role === 'down';
  const uncut = isOff ? 'is-off' : busy.has(name) ? 'is-busy' : '';
  const curve = curveBetween(one.id, other.id);
  const path = pathOf(curve);
  // If only one direction is cut, the label names it.
  const [sign, words] = there === back ? ['', ''] : there ? ['↓', ` to ${other.id}`] : ['↑', ` to ${one.id}`];
  return (
    <Button
      key={name}
      class={`link bare ${there && back ? 'is-broken' : uncut}`}
      data-link={name}
      data-cut={there || back}
      aria-label={`${there || back ? 'Restore' : 'Cut'} the link ${one.id}–${other.id}`}
      disabled={!areActionsPossible()}
      onClick={() => toggleLink(one.id, other.id)}
      {...roving('links')}
    >
      <svg class="lines" aria-hidden="true">
        <path class="hit" d={path} />
        <path class="wire" d={path} />
        {voteOf(one, other, path) ?? voteOf(other, one, path)}
      </svg>
      <b style={styleAt(pointOn(curve, 0.5))}>{stage.value.isSlim ? `✕${sign}` : `cut${words}`}</b>
    </Button>
  );
}

/** During an election, a line joins each voter with its candidate. */
function voteOf(voter: ServerNow, { id, role, term }: ServerNow, path: string) {
  if (role !== 'candidate' || voter.term !== term || voter.view?.votedFor !== id) return null;
  return (
    <path class="vote" data-vote={`${voter.id}->${id}`} d={path} style={termStyle(term)}>
      <title>{`${voter.id} has voted for ${id}`}</title>
    </path>
  );
}

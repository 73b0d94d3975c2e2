/** The messages in flight, and the one that has just arrived. Requests are filled, responses are hollow. */

import './messages.css';
import { useId } from 'preact/hooks';
import { Button, setting } from '../button.tsx';
import { perform } from '../controls/user-commands.ts';
import { termStyle } from '../palette.ts';
import { isPlaying, source, timeline, timelineVersion } from '../view-state.ts';
import { cluster } from './cluster-now.ts';
import { type Arrow, boxBehind, MessageLayout } from './message-layout.ts';
import { liveHeartbeats, liveMessages, type MessageNow, messagesInFlight } from './messages-now.ts';
import { roving, useTabStop } from './roving.ts';
import { curveBetween, pathOf, pointOn, shortened, stage, styleAt } from './stage.ts';

const kindOf = (type: string) => (type.endsWith('Response') ? 'response' : 'request');

/** The first entry: 'x=1 +2'. */
const carriedText = ({ entries: [first = '', ...more] }: MessageNow) =>
  `${shortened(first)}${more.length > 0 ? ` +${more.length}` : ''}`;

const hasLink = ({ from, to }: { readonly from: string | null; readonly to: string | null }) =>
  from !== to && [from, to].every((end) => cluster.value.servers.some(({ id }) => id === end));

export function Messages() {
  useTabStop('messages');
  if (source.value?.kind === 'live' && cluster.value.moment === timeline.value.last)
    return [
      ...liveHeartbeats().filter(hasLink).map(heartbeatOf),
      ...liveMessages().filter(hasLink).map(liveArrowOf),
    ];
  const layout = new MessageLayout();
  const arrival = isPlaying.value ? null : arrivalIn(layout);
  const placed = messagesInFlight()
    .filter(hasLink)
    .map(
      (one) =>
        [one, layout.takeArrow(curveBetween(one.from, one.to), one.fraction, carriedText(one))] as const,
    );
  return (
    <>
      {arrival}
      {placed.map(([one, arrow]) => (
        <Message key={one.key} flight={one} arrow={arrow} hasText={layout.takeBox(arrow, carriedText(one))} />
      ))}
    </>
  );
}

/** Draws the message that the step at the shown moment has received. */
function arrivalIn(layout: MessageLayout) {
  const { from = null, actor: to = null, event } = timeline.value.moment(cluster.value.moment) ?? {};
  if (from === null || to === null || !hasLink({ from, to })) return null;
  const curve = curveBetween(from, to);
  const arrow = layout.takeArrow(curve, Number.POSITIVE_INFINITY);
  return (
    <>
      <svg class="lines" aria-hidden="true">
        <path d={pathOf(curve)} stroke="var(--accent)" stroke-width="2" />
      </svg>
      <span class={`arrival ${kindOf(event?.type ?? '')}`} style={styleAt(arrow)}>
        <Sign angle={arrow.angle} text="" isRejection={false} />
      </span>
    </>
  );
}

/**
 * A live message is animated along the whole link once, because the real one arrives too quickly to be seen.
 */
function liveArrowOf(flight: MessageNow) {
  const { key, from, to, message } = flight;
  const curve = curveBetween(from, to);
  const text = stage.value.isSlim ? '' : carriedText(flight);
  return (
    <span
      key={key}
      class={`message live ${kindOf(message.type)}`}
      data-flight={`${from}->${to} ${message.type}`}
      style={{ offsetPath: `path('${pathOf(curve)}')`, ...termStyle(message.term ?? 0) }}
    >
      <Sign angle={pointOn(curve, 0.5).angle} text={text} isRejection={message.isRejection} />
    </span>
  );
}

/** A heartbeat advances only when the page is redrawn: an endless animation would keep a processor busy. */
function heartbeatOf({ from, to, message }: Pick<MessageNow, 'from' | 'to' | 'message'>) {
  const arrow = pointOn(curveBetween(from, to), 0.56 + 0.07 * (timelineVersion.value % 3));
  return (
    <span key={to} class="arrival heartbeat" style={{ ...styleAt(arrow), ...termStyle(message.term ?? 0) }}>
      <Sign angle={arrow.angle} text={stage.value.isSlim ? '' : 'heartbeat'} isRejection={false} />
    </span>
  );
}

interface MessageProps {
  readonly flight: MessageNow;
  readonly arrow: Arrow;
  /** False if the label of its entries would cover something else. */
  readonly hasText: boolean;
}

const actions = { deliver: 'Deliver now', drop: 'Drop', hold: 'Hold', duplicate: 'Duplicate' };

/** A message in flight, and the actions on it, which open beside it. */
function Message({ flight, arrow, hasText }: MessageProps) {
  const menu = useId();
  const { from, to, message, selection, isHeld } = flight;
  const { type, term, isRejection } = message;
  const name = `${type} from ${from} to ${to}`;
  const carried = carriedText(flight);
  // While a simulation plays, each frame has the exact position.
  const isExact = isPlaying.value && source.value?.kind === 'simulation';
  return (
    <>
      <Button
        class={`message bare ${kindOf(type)}${isHeld ? ' held' : ''}${isExact ? '' : ' glides'}`}
        data-flight={`${from}->${to} ${type}`}
        data-about={kindOf(type)}
        aria-label={`${name}, term ${term ?? 0}${carried && `, with ${carried}`}${isHeld ? ', held' : ''}`}
        style={{ ...styleAt(arrow), ...termStyle(term ?? 0) }}
        popovertarget={menu}
        onClick={setting(isPlaying, false)}
        {...roving('messages')}
      >
        <Sign angle={arrow.angle} text={hasText ? carried : ''} isRejection={isRejection} />
      </Button>
      <div id={menu} class="menu message-actions" role="dialog" aria-label={name} popover="auto">
        <p>{name}</p>
        {source.value?.playground == null ? (
          <p class="quiet">Only a simulation can change single messages.</p>
        ) : (
          Object.entries(isHeld ? { release: 'Release' } : actions).map(([verb, text]) => (
            <Button key={verb} autofocus onClick={() => act(menu, `${verb} ${selection}`)}>
              {text}
            </Button>
          ))
        )}
      </div>
    </>
  );
}

function act(menu: string, command: string): void {
  document.getElementById(menu)?.hidePopover();
  perform(command);
}

/** An arrow, and behind it the entries that it carries. */
const Sign = ({ angle, text, isRejection }: { angle: number; text: string; isRejection: boolean }) => (
  <>
    <svg viewBox="-13 -13 26 26" style={{ rotate: `${angle}rad` }} aria-hidden="true">
      <path class="tail" d="M-38 0H-6" />
      <path class="head" d="M8 0l-14 -7.5v15z" />
      {isRejection ? <path d="M-18 -4.5l9 9m0 -9l-9 9" stroke="var(--ink)" /> : null}
    </svg>
    {text === '' ? null : (
      <span class="carried" style={styleAt(boxBehind(text, angle))}>
        {text}
      </span>
    )}
  </>
);

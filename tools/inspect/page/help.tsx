/** Tooltips, announcements for screen readers, and the help dialog with the legend and all shortcuts. */

import './help.css';
import { useSignal, useSignalEffect } from '@preact/signals';
import { setting } from './button.tsx';
import { Dialog } from './dialog.tsx';
import { clusterKeys, generalKeys } from './keyboard.ts';
import { termStyle } from './palette.ts';
import { run } from './run-state.ts';
import { Tip } from './tip.tsx';
import { isHelpOpen, isMoving, isOtherProgram, openedTimeline, shownMoment } from './view-state.ts';

export const Help = () => (
  <>
    <Tip />
    <Announcements />
    {isHelpOpen.value && <HelpDialog />}
  </>
);

/** Events within this interval are announced together. */
const PAUSE_MS = 600;

/** During playback, only headline events are announced. */
function Announcements() {
  const text = useSignal('');
  useSignalEffect(() => {
    if (!isMoving.value) return;
    // Subscribes to the timeline, so that the effect restarts for another run.
    openedTimeline.value;
    let announced = shownMoment.peek();
    const timer = setInterval(() => {
      const events = run.value.eventsBetween(announced + 1, shownMoment.value, 'headline');
      announced = shownMoment.value;
      if (events.length > 0) text.value = events.map((event) => `${event.text}.`).join(' ');
    }, PAUSE_MS);
    return () => clearInterval(timer);
  });
  return (
    <p class="visually-hidden" role="status">
      {text}
    </p>
  );
}

/** The legend. CSS draws each symbol. */
const signs = {
  leader: 'The leader is filled. The colour is its term.',
  follower: 'A follower is a ring. The arc around it is its election timeout.',
  candidate: 'A candidate has a dashed ring, and asks for votes.',
  down: 'This server is down.',
  committed: 'A filled entry is committed: a leader has it on a majority, and it is never replaced.',
  open: 'An entry that is not committed is outlined. It may still be replaced.',
  arrows: 'A filled arrow is a request, a hollow one a response. A cross means no. Red marks the selection.',
  noop: 'A no-op is an entry without a command. A leader begins its term with it.',
};
const inSigns: Readonly<Record<string, string>> = {
  committed: 'x=1',
  open: 'x=2',
  arrows: '▶ ▷',
  noop: 'no-op',
};

const keyNames: Readonly<Record<string, string>> = {
  ' ': 'space',
  ArrowRight: '→',
  ArrowLeft: '←',
  PageDown: 'Page↓',
  PageUp: 'Page↑',
  Escape: 'Esc',
};

function HelpDialog() {
  const isRaft = !isOtherProgram.value;
  return (
    <Dialog
      class="help"
      title={isRaft ? 'Legend and shortcuts' : 'Shortcuts'}
      onClose={setting(isHelpOpen, false)}
    >
      {isRaft && (
        <ul class="legend" style={termStyle(3)}>
          {Object.entries(signs).map(([sign, text]) => (
            <li key={sign} class="row">
              <span data-sign={sign} aria-hidden="true">
                {inSigns[sign]}
              </span>
              {text}
            </li>
          ))}
        </ul>
      )}
      <div class="keys">
        {Object.entries({ ...generalKeys, ...(isRaft ? clusterKeys : {}) }).map(([subject, keys]) => (
          <section key={subject}>
            <h3>{subject}</h3>
            {keys.map(([key, does]) => (
              <p key={key}>
                <kbd>{keyNames[key] ?? key}</kbd> {does}
              </p>
            ))}
          </section>
        ))}
      </div>
    </Dialog>
  );
}

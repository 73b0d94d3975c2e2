/** The whole keys and values that a step is about. Its description has only their beginning. */

import './step-commands.css';
import { commandsOf, contentOf, LIVE_COMMAND_BYTES } from '../../run/command-contents.ts';
import { bytesOrNone, commandText } from '../../run/entry-text.ts';
import { source, timeline } from '../view-state.ts';
import { requestAt } from './followed-request.ts';

export function StepCommands({ moment }: { readonly moment: number }) {
  const commands = commandsAbout(moment);
  if (commands.length === 0) return null;
  const isCut = (base64: string) => bytesOrNone(base64).length === LIVE_COMMAND_BYTES;
  return (
    <>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard must be able to scroll it. */}
      <pre class="step-commands" tabIndex={0}>
        {commands.map(contentOf).join('\n')}
      </pre>
      {source.value?.kind === 'live' && commands.some(isCut) && (
        <p class="hint-text">
          Only the text in the first {LIVE_COMMAND_BYTES} bytes is shown. A trace file has all.
        </p>
      )}
    </>
  );
}

/** A step that commits a request, or responds to it, shows the command from the step of its arrival. */
function commandsAbout(moment: number): readonly string[] {
  const commandsAt = (number: number) => {
    const step = timeline.value.moment(number);
    return step === null ? [] : commandsOf(step);
  };
  const own = commandsAt(moment);
  const request = own.length > 0 ? null : requestAt(moment);
  if (request === null) return own;
  return commandsAt(request.arrivedIn).filter((base64) => commandText(base64) === request.text);
}

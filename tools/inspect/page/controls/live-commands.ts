/** Sends the user's commands to a live cluster, and shows the error of one. */

import { errorMessage, explainedServer, goTo, timeline } from '../view-state.ts';

/** Sends the commands one at a time, and jumps to the newest moment, to which they apply. */
export async function sendCommands(commands: readonly string[]): Promise<void> {
  errorMessage.value = null;
  goTo(timeline.value.last);
  // The chart of a killed server no longer changes, so show that of the leader, or of its successor.
  if (commands.some((command) => command.startsWith('crash '))) explainedServer.value = null;
  for (const command of commands) {
    const rejection = await rejectionOf(command);
    if (rejection === null) continue;
    errorMessage.value = `Error from ${command}: ${rejection}`;
    return;
  }
}

/** Sends a command to the inspector's server. Resolves with the error message, or with null on success. */
async function rejectionOf(command: string): Promise<string | null> {
  return await fetch('commands', { method: 'POST', body: command }).then(
    async (response) => (response.ok ? null : await response.text()),
    () => 'The inspector does not respond. Check that its process is running.',
  );
}

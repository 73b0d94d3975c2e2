/** The entry point of the web app. */

import './theme.css';
import './base.css';
import { render } from 'preact';
import { App } from './app.tsx';
import { serversAreShown } from './lazy-component.tsx';
import { beginPlayback } from './playback.ts';
import { openAddress, openFiles } from './sources/open.ts';

await openAddress();
render(<App />, document.body);
beginPlayback();
addEventListener('hashchange', openAddress);

// The first key press waits until the shortcuts have loaded.
const keyboard = serversAreShown().then(() => import('./keyboard.ts'));
addEventListener('keydown', async (event) => (await keyboard).takeKey(event));

addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  event.preventDefault();
  void openFiles([...(event.dataTransfer?.files ?? [])]);
});

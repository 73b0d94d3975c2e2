/** The entry point of the web app. */

import './theme.css';
import './base.css';
import { render } from 'preact';
import { App } from './app.tsx';
import { serversAreShown } from './lazy-component.tsx';
import { beginPlayback } from './playback.ts';
import { openAddress, openFiles } from './sources/open.ts';
import { showError } from './view-state.ts';

await openAddress();
render(<App />, document.body);
beginPlayback();
addEventListener('hashchange', openAddress);

// The first key press waits until the shortcuts have loaded.
const keyboard = serversAreShown().then(() => import('./keyboard.ts'));
addEventListener('keydown', async (event) => (await keyboard).takeKey(event));

addEventListener('dragover', (event) => event.preventDefault());
addEventListener('drop', (event) => {
  const files = [...(event.dataTransfer?.files ?? [])];
  if (files.length === 0 && event.target instanceof HTMLInputElement) return;
  event.preventDefault();
  if (files.length > 0) void openFiles(files);
  else showError('Cannot open what you dropped: it is not a file. Drop trace files, such as n1.ndjson.');
});
